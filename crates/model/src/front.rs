//! What stands between an endpoint's clients and the services: TLS at the gateways, and directors in front of those.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::path::PathBuf;

use serde::{Deserialize, Serialize};

use crate::types::HostName;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Tls {
    /// Among the endpoint's; never empty.
    pub ports: Vec<u16>,
    /// Certificate and key on the operator's machine; `None`: the cluster's authority issues one.
    pub files: Option<(PathBuf, PathBuf)>,
    /// Whether plain HTTP at its other ports is sent to the first of these.
    pub redirect: bool,
}

/// How directors spread connections over the gateways.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Lvs {
    pub scheduler: Scheduler,
    /// How long a client stays with its gateway; 0: not at all.
    pub persistence_s: u32,
    /// 1 for the others.
    pub weights: BTreeMap<HostName, u16>,
    /// Who answers instead while fewer than so many gateways do.
    pub sorry: Option<(IpAddr, usize)>,
}

/// An IPVS scheduler: round robin, least connections, their weighted variants, or source hash.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum Scheduler {
    Rr,
    #[default]
    Wrr,
    Lc,
    Wlc,
    Sh,
}

impl Scheduler {
    /// Every choice.
    pub const ALL: [Self; 5] = [Self::Rr, Self::Wrr, Self::Lc, Self::Wlc, Self::Sh];

    /// The choice as it is written in the file.
    pub const fn word(self) -> &'static str {
        match self {
            Self::Rr => "rr",
            Self::Wrr => "wrr",
            Self::Lc => "lc",
            Self::Wlc => "wlc",
            Self::Sh => "sh",
        }
    }
}

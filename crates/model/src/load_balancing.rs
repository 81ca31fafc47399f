//! The layers between an endpoint's clients and the services: TLS at the gateways, and LVS directors in front of them.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::path::PathBuf;

use serde::{Deserialize, Serialize};

use crate::types::HostName;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Tls {
    /// A subset of the endpoint's ports; never empty.
    pub ports: Vec<u16>,
    /// Certificate and key on the operator's machine. With `None`, the cluster's CA issues the certificate.
    pub files: Option<(PathBuf, PathBuf)>,
    /// Whether plain HTTP on the endpoint's other ports is redirected to the first TLS port.
    pub redirect: bool,
}

/// Load balancing settings of the LVS directors.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Lvs {
    pub scheduler: Scheduler,
    /// Session persistence timeout; 0 disables persistence.
    pub persistence_s: u32,
    /// Gateways that are not listed have weight 1.
    pub weights: BTreeMap<HostName, u16>,
    /// The fallback server, and the number of healthy gateways below which it is used.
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
    pub const ALL: [Self; 5] = [Self::Rr, Self::Wrr, Self::Lc, Self::Wlc, Self::Sh];

    /// The name in the cluster file.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Rr => "rr",
            Self::Wrr => "wrr",
            Self::Lc => "lc",
            Self::Wlc => "wlc",
            Self::Sh => "sh",
        }
    }
}

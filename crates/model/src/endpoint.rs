//! Endpoints of the checked cluster: the addresses that clients are given, and who answers there.

use std::net::IpAddr;

use serde::{Deserialize, Serialize};

use crate::front::{Lvs, Tls};
use crate::types::HostName;

/// A stable endpoint: what clients are given instead of a host's name.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Endpoint {
    pub name: String,
    pub kind: EndpointKind,
    /// What connections go through in front of what answers; `None`: the usual (HAProxy in front of the database).
    pub through: Option<Through>,
    /// Ports that clients use; never empty.
    pub ports: Vec<u16>,
    /// Names that every host resolves to this endpoint.
    pub names: Vec<String>,
    /// Who listens at these ports.
    #[serde(default)]
    pub ports_by: Owner,
    /// Who moves the virtual IP; where that is the platform, the ports are its own too.
    #[serde(default)]
    pub address_by: Owner,
    /// Whether gateways pass its connections on: services are published at it, or it has TLS or directors.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub proxied: bool,
    /// Whether the bootstrap pair answers at it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub pair: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tls: Option<Tls>,
    /// There where connections go through LVS.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lvs: Option<Lvs>,
    /// No file asks for it: the address that the endpoint of this name had before, which answers until the names have moved.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub former: bool,
}

/// The tool that manages a resource.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum Owner {
    /// Quorate deploys it.
    #[default]
    Quorate,
    /// The platform's installer deploys it. Quorate avoids conflicts with it and checks it.
    Platform,
}

impl Owner {
    pub(crate) fn is_quorate(&self) -> bool {
        *self == Self::Quorate
    }

    /// Every choice.
    pub const ALL: [Self; 2] = [Self::Quorate, Self::Platform];

    /// The choice as it is written in the file.
    pub const fn word(self) -> &'static str {
        match self {
            Self::Quorate => "quorate",
            Self::Platform => "platform",
        }
    }
}

impl Endpoint {
    /// Tells the endpoint from its former address, where both answer.
    pub fn tag(&self) -> String {
        if self.former { format!("{}-former", self.name) } else { self.name.clone() }
    }
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum EndpointKind {
    Vip(Vip),
    /// An existing load balancer or address outside Quorate's care.
    External {
        address: String,
    },
    /// A DNS name outside Quorate's care.
    Dns {
        name: String,
    },
    /// The address of one host: a name that clients can keep, and nothing that could take over.
    Host {
        host: HostName,
    },
}

/// A balancer in front of an endpoint's servers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum Through {
    /// IPVS directors, which hold the virtual IP and spread connections over all gateways.
    Lvs,
    /// MaxScale in front of Galera.
    Maxscale,
    /// HAProxy: the default for Galera, and optional for a replicated database.
    Haproxy,
}

impl Through {
    /// Every balancer that can be chosen.
    pub const ALL: [Self; 3] = [Self::Lvs, Self::Maxscale, Self::Haproxy];

    /// The balancer as it is written in the file.
    pub const fn word(self) -> &'static str {
        match self {
            Self::Lvs => "lvs",
            Self::Maxscale => "maxscale",
            Self::Haproxy => "haproxy",
        }
    }

    /// Whether it can take clients in at a former address too; the others know one alone.
    pub const fn serves_several_addresses(self) -> bool {
        matches!(self, Self::Haproxy)
    }

    /// The balancer that is written like this.
    pub fn from_word(word: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|t| t.word() == word)
    }
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Vip {
    pub address: IpAddr,
    /// The network that contains the address.
    pub network: String,
    /// Prefix length of that network.
    pub prefix: u8,
    /// 1..=255, unique in the file; chosen from the address when the file names none.
    pub vrid: u8,
    /// Hosts that may hold the address, most preferred first; at least one.
    pub candidates: Vec<HostName>,
}

//! Validated endpoints: the stable addresses that clients connect to.

use std::net::IpAddr;

use serde::{Deserialize, Serialize};

use crate::load_balancing::{Lvs, Tls};
use crate::types::HostName;

/// A stable address that clients use instead of a host name.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Endpoint {
    pub name: String,
    pub kind: EndpointKind,
    /// The balancer in front of the backends. `None` selects the default (HAProxy for the database).
    pub through: Option<BalancerKind>,
    /// Ports that clients use; never empty.
    pub ports: Vec<u16>,
    /// Names that every host resolves to this endpoint.
    pub names: Vec<String>,
    /// The tool that serves the ports.
    #[serde(default)]
    pub ports_by: Owner,
    /// The tool that manages the virtual IP. If that is the platform, it also serves the ports.
    #[serde(default)]
    pub address_by: Owner,
    /// Whether the gateways proxy its connections, because it has published services, TLS or LVS directors.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub proxied: bool,
    /// Whether the bootstrap pair serves it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub pair: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tls: Option<Tls>,
    /// Set if connections go through LVS.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lvs: Option<Lvs>,
    /// Marks the endpoint's previous address, which is served until its DNS names point to the new one. Never set by
    /// the cluster file.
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

    pub const ALL: [Self; 2] = [Self::Quorate, Self::Platform];

    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Quorate => "quorate",
            Self::Platform => "platform",
        }
    }
}

impl Endpoint {
    /// An identifier that distinguishes the endpoint from its previous address while both are served.
    pub fn tag(&self) -> String {
        if self.former { format!("{}-former", self.name) } else { self.name.clone() }
    }
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum EndpointKind {
    Vip(Vip),
    /// An externally managed load balancer or address.
    External {
        address: String,
    },
    /// An externally managed DNS name.
    Dns {
        name: String,
    },
    /// The address of one host. Clients get a stable name, but there is no failover.
    Host {
        host: HostName,
    },
}

/// A balancer in front of an endpoint's servers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "Through")]
pub enum BalancerKind {
    /// IPVS directors, which hold the virtual IP and spread connections over all gateways.
    Lvs,
    /// MaxScale in front of Galera.
    Maxscale,
    /// HAProxy: the default for Galera, and optional for a replicated database.
    Haproxy,
}

impl BalancerKind {
    pub const ALL: [Self; 3] = [Self::Lvs, Self::Maxscale, Self::Haproxy];

    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Lvs => "lvs",
            Self::Maxscale => "maxscale",
            Self::Haproxy => "haproxy",
        }
    }

    /// Whether the balancer can serve an endpoint's previous address in addition to its current one.
    pub const fn serves_several_addresses(self) -> bool {
        matches!(self, Self::Haproxy)
    }

    pub fn from_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|t| t.as_str() == name)
    }
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Vip {
    pub address: IpAddr,
    /// The network that contains the address.
    pub network: String,
    /// Prefix length of that network.
    pub prefix: u8,
    /// The VRRP router ID: 1..=255, unique in the file; derived from the address unless the cluster file sets it.
    pub vrid: u8,
    /// Hosts that may hold the address, most preferred first; at least one.
    pub candidates: Vec<HostName>,
}

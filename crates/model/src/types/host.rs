//! Hosts and their roles.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

use serde::{Deserialize, Serialize};

use super::ssh::Ssh;
use crate::availability::Availability;

/// A host's name as the operator wrote it; unique in the cluster and a valid DNS label.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(transparent)]
pub struct HostName(pub String);

impl HostName {
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl std::fmt::Display for HostName {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.pad(&self.0)
    }
}

impl From<&str> for HostName {
    fn from(s: &str) -> Self {
        Self(s.to_owned())
    }
}

/// A host role.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, schemars::JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum Role {
    /// Control plane; a member of etcd where no host has the role etcd.
    Control,
    /// Member of etcd.
    Etcd,
    /// Receives incoming traffic for applications and the console.
    Gateway,
    /// Balances connections to the database.
    Balancer,
    /// Runs workloads.
    Compute,
    /// Stores shared files.
    Storage,
    /// Builds images.
    Build,
    /// Runs the database server.
    Database,
    /// Serves images, charts, files and packages to the other hosts.
    Bootstrap,
}

impl Role {
    /// Every role, in the order of the documentation.
    pub const ALL: [Self; 9] = [
        Self::Control,
        Self::Etcd,
        Self::Gateway,
        Self::Balancer,
        Self::Compute,
        Self::Storage,
        Self::Build,
        Self::Database,
        Self::Bootstrap,
    ];

    /// The name in the cluster file.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Control => "control",
            Self::Etcd => "etcd",
            Self::Gateway => "gateway",
            Self::Balancer => "balancer",
            Self::Compute => "compute",
            Self::Storage => "storage",
            Self::Build => "build",
            Self::Database => "database",
            Self::Bootstrap => "bootstrap",
        }
    }

    pub fn from_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|r| r.as_str() == name)
    }
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Host {
    pub name: HostName,
    /// The address that the other hosts use; inside one of the networks.
    pub address: IpAddr,
    /// The address that the operator and external clients use, if it differs.
    pub external_address: Option<IpAddr>,
    /// The host's addresses on service networks: at most one on each, and none in a network that has any host's
    /// `address`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub service_addresses: Vec<IpAddr>,
    pub roles: BTreeSet<Role>,
    /// Kind of domain → name, such as rack → a. Hosts that share one may fail together.
    pub failure_domain: BTreeMap<String, String>,
    /// Labels of its Kubernetes node.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub labels: BTreeMap<String, String>,
    /// Taints of its Kubernetes node.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub taints: Vec<crate::Taint>,
    /// The cluster's SSH settings with the host's overrides applied.
    pub ssh: Ssh,
    /// This host's own failure rate and repair time, if the file sets them.
    pub availability: Option<Availability>,
    /// The host to remove after this one has joined. Set only while the file lists both.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub replaces: Option<HostName>,
}

impl Host {
    /// The address that the operator's machine connects to.
    pub fn ssh_address(&self) -> IpAddr {
        self.external_address.unwrap_or(self.address)
    }

    /// MariaDB's `server_id` for replication. It is the last 32 bits of the address, so it does not change when hosts
    /// are added or reordered.
    pub fn server_id(&self) -> u32 {
        server_id(self.address)
    }
}

/// See [`Host::server_id`].
pub(crate) fn server_id(address: IpAddr) -> u32 {
    match address {
        IpAddr::V4(v4) => u32::from(v4),
        IpAddr::V6(v6) => {
            let [.., a, b] = v6.segments();
            u32::from(a) << 16 | u32::from(b)
        }
    }
}

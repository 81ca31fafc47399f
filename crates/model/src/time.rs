//! Time synchronisation.

use serde::{Deserialize, Serialize};

use crate::types::{Cluster, Host, Role};

/// With five sources, clients tolerate two wrong ones. More would only add traffic.
const MAX_SOURCES: usize = 5;

/// Settings of time synchronisation that Quorate manages.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Time {
    /// NTP servers outside the cluster, by name or address.
    pub servers: Vec<String>,
}

impl Cluster {
    /// The time sources of all other hosts: the first control hosts, or the first hosts if none has that role.
    pub fn time_sources(&self) -> Vec<&Host> {
        let has_control_hosts = self.hosts.iter().any(|host| host.roles.contains(&Role::Control));
        let is_eligible =
            |host: &&Host| self.time.is_some() && (!has_control_hosts || host.roles.contains(&Role::Control));
        self.hosts.iter().filter(is_eligible).take(MAX_SOURCES).collect()
    }
}

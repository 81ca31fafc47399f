//! Who keeps the hosts' clocks together.

use serde::{Deserialize, Serialize};

use crate::types::{Cluster, Host, Role};

/// For the hosts that follow them, two of five may be wrong; more only cost packets.
const SOURCES: usize = 5;

/// That Quorate keeps the clocks.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Time {
    /// NTP servers outside the cluster, by name or address.
    pub servers: Vec<String>,
}

impl Cluster {
    /// The hosts that all others take their time from: the control hosts, or the first ones where there are none.
    pub fn time_sources(&self) -> Vec<&Host> {
        let control = self.hosts.iter().any(|host| host.roles.contains(&Role::Control));
        let fit = |host: &&Host| self.time.is_some() && (!control || host.roles.contains(&Role::Control));
        self.hosts.iter().filter(fit).take(SOURCES).collect()
    }
}

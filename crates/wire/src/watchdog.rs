//! Configuration of the watchdog, which restarts hung proxies and removes stray copies of virtual IPs.

use std::collections::{BTreeMap, BTreeSet};
use std::net::{IpAddr, SocketAddr};
use std::path::PathBuf;
use std::time::Duration;

use serde::{Deserialize, Serialize};

/// The watchdog rereads this file for every check, so a change needs no restart.
pub const CONFIGURATION: &str = "/etc/quorate/watchdog.json";

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Config {
    /// The host's own address. Virtual IPs belong on the interface that has it.
    pub address: IpAddr,
    /// The virtual IPs that this host is a candidate for.
    pub virtual_ips: BTreeSet<IpAddr>,
    /// For each virtual IP on a service network, the host's address there, which takes the place of [`Self::address`].
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub service_addresses: BTreeMap<IpAddr, IpAddr>,
    /// The units that are restarted when they hang.
    pub units: BTreeMap<String, Wakeup>,
}

/// Where the watchdog publishes its [`Stalling`] units for the agent.
pub const STALLING_FILE: &str = "/run/quorate/stalling.json";

/// The units that are suspended repeatedly. A restart is no remedy for that, so their virtual IPs move instead.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Stalling {
    pub units: BTreeSet<String>,
    /// On the host's monotonic clock, so that a stopped watchdog does not keep the host out of service.
    pub until: Duration,
}

/// The event that makes an idle worker run, which distinguishes it from a hung one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Wakeup {
    /// Its own timer, at least once a second.
    Timer,
    /// A connection to this socket.
    Unix(PathBuf),
    Tcp(SocketAddr),
}

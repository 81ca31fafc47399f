//! Configuration of the watchdog, which restarts hung proxies and removes stray copies of virtual IPs.

use std::collections::{BTreeMap, BTreeSet};
use std::net::{IpAddr, SocketAddr};
use std::path::PathBuf;

use serde::{Deserialize, Serialize};

/// Read in every round, so a change needs no restart.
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

//! What the operator's program and the hosts must agree on of services that run once: names, places, readings.

use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use crate::service::RUNTIME;

/// Of their keys in etcd.
pub const PREFIX: &str = "quorate/once/";
pub const FENCE_UNIT: &str = "quorate-fence.service";
/// What a brick's fence is told; and the same where the storage is mounted, for keepers and for the mount's watcher.
pub const FENCE: &str = "/etc/quorate/fence.json";
pub const SITE: &str = "/etc/quorate/mount/once.json";

/// The reading of a host that could take over: the one that serves, or nothing.
pub const STANDBY: &str = "standby";
/// The reading of a fence: `SERVICE/HOST` of each that it refuses, with spaces between.
pub const FENCED: &str = "fenced";

const UNIT: (&str, &str) = ("quorate-keeper-", ".service");

/// The unit that holds a service's lease, and starts and stops its server.
pub fn keeper(service: &str) -> String {
    format!("{}{service}{}", UNIT.0, UNIT.1)
}

/// The service's name in such a unit's.
pub fn of_keeper(unit: &str) -> Option<&str> {
    unit.strip_prefix(UNIT.0)?.strip_suffix(UNIT.1)
}

/// The file without which the server's unit does not start.
pub fn permit(service: &str) -> PathBuf {
    Path::new(RUNTIME).join(format!("{service}.permit"))
}

/// What a host leads where the service works there.
pub fn lead(service: &str) -> String {
    format!("service-{service}")
}

/// Hosts whose bricks keep the same files, and how many of them must take a write.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReplicaSet {
    pub bricks: Vec<String>,
    pub quorum: usize,
}

/// What the NFS export's server and its configuration agree on.
pub mod export {
    /// On the loopback address: there alone nfs-ganesha asks for its volume file.
    pub const VOLFILE_PORT: u16 = 24007;
    /// At the top of the volume: the files, and which clients have locks on them.
    pub const FILES: &str = "nfs";
    pub const STATE: &str = ".quorate-nfs.state";
    pub const PID: &str = "/run/quorate-services/ganesha.pid";
}

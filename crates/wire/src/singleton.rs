//! Names, paths and probe result keys of singleton services, which run on one host at a time.

use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use crate::service::RUNTIME;

pub const ETCD_KEY_PREFIX: &str = "quorate/once/";
pub const FENCE_UNIT: &str = "quorate-fence.service";
/// The configuration of the fencing service on a host with a GlusterFS brick.
pub const FENCE_CONFIG: &str = "/etc/quorate/fence.json";
/// Its copy on hosts that mount the storage, read by the lease controllers and the mount monitor.
pub const MOUNT_FENCE_CONFIG: &str = "/etc/quorate/mount/once.json";

/// Probe result key on a standby host. The value is the active host, or empty.
pub const STANDBY: &str = "standby";
/// Probe result key of the fencing service: `SERVICE/HOST` of each fenced instance, separated by spaces.
pub const FENCED: &str = "fenced";

const LEASE_CONTROLLER_UNIT_AFFIXES: (&str, &str) = ("quorate-keeper-", ".service");

/// The lease controller's unit, which holds a service's lease, and starts and stops its server.
pub fn lease_controller_unit(service: &str) -> String {
    format!("{}{service}{}", LEASE_CONTROLLER_UNIT_AFFIXES.0, LEASE_CONTROLLER_UNIT_AFFIXES.1)
}

/// The inverse of [`lease_controller_unit`].
pub fn service_of_lease_controller(unit: &str) -> Option<&str> {
    unit.strip_prefix(LEASE_CONTROLLER_UNIT_AFFIXES.0)?.strip_suffix(LEASE_CONTROLLER_UNIT_AFFIXES.1)
}

/// The file without which the server's unit does not start.
pub fn permit_file(service: &str) -> PathBuf {
    Path::new(RUNTIME).join(format!("{service}.permit"))
}

/// The name of the role that the service's active host has.
pub fn leader_role(service: &str) -> String {
    format!("service-{service}")
}

/// Hosts whose bricks keep the same files, and how many of them must accept a write.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReplicaSet {
    pub bricks: Vec<String>,
    pub quorum: usize,
}

/// Ports and paths of the singleton NFS server that exports the shared storage.
pub mod export {
    /// On the loopback address. nfs-ganesha requests its volume file only there.
    pub const VOLFILE_PORT: u16 = 24007;
    /// In the root of the volume: the exported files, and the record of the clients' locks.
    pub const FILES: &str = "nfs";
    pub const STATE: &str = ".quorate-nfs.state";
    pub const PID: &str = "/run/quorate-services/ganesha.pid";
}

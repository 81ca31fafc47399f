//! Names and paths of the cluster's own NFS server.

use std::path::PathBuf;

use serde::{Deserialize, Serialize};

pub const UNIT: &str = "quorate-nfs.service";
pub const CONFIGURATION_DIR: &str = "/etc/quorate/nfs";
/// Contains a [`Server`].
pub const CONFIGURATION: &str = "/etc/quorate/nfs/server.json";
pub const GANESHA_CONFIGURATION: &str = "/etc/quorate/nfs/ganesha.conf";
/// In the unit's runtime directory.
pub const PID_FILE: &str = "/run/quorate-nfs/ganesha.pid";
/// Allows the next start to create an empty export. Without it, a missing directory means a missing disk.
pub const CREATE_FLAG: &str = "/run/quorate/nfs-create";

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Server {
    pub directory: PathBuf,
}

impl Server {
    /// The exported directory.
    pub fn export_dir(&self) -> PathBuf {
        self.directory.join("files")
    }

    /// The directory that records which clients may reclaim their locks after a restart.
    pub fn recovery_dir(&self) -> PathBuf {
        self.directory.join("recovery")
    }
}

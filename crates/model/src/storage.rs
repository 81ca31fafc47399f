//! Shared storage: its backends and mount points.

use serde::{Deserialize, Serialize};

use crate::types::HostName;

/// The backend of the shared storage.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Storage {
    Glusterfs(Glusterfs),
    /// One NFS server, on the only host with the role `storage`.
    Nfs(NfsServer),
    /// Externally managed storage.
    External {
        address: String,
        /// `None` if the storage is only used in failure calculations.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        export: Option<Export>,
    },
}

/// The cluster's own NFS server.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct NfsServer {
    pub host: HostName,
    /// Contains the exported files and the server's client records.
    pub directory: String,
    /// Whether the files may be on the system or database disk.
    pub system_disk: bool,
    /// Each host has at most one mount.
    pub mounts: Vec<Mount>,
}

/// A directory on an external NFS server, which the hosts mount.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Export {
    pub path: String,
    pub version: NfsVersion,
    /// Mount options in addition to Quorate's defaults.
    pub options: Vec<String>,
    /// Each host has at most one mount.
    pub mounts: Vec<Mount>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum NfsVersion {
    #[serde(rename = "3")]
    V3,
    /// The latest minor version that the server supports.
    #[default]
    #[serde(rename = "4")]
    V4,
    #[serde(rename = "4.0")]
    V40,
    #[serde(rename = "4.1")]
    V41,
    #[serde(rename = "4.2")]
    V42,
}

impl NfsVersion {
    pub const ALL: [Self; 5] = [Self::V3, Self::V4, Self::V40, Self::V41, Self::V42];

    /// The version as in the cluster file and in mount options.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::V3 => "3",
            Self::V4 => "4",
            Self::V40 => "4.0",
            Self::V41 => "4.1",
            Self::V42 => "4.2",
        }
    }
}

impl Storage {
    pub fn mounts(&self) -> &[Mount] {
        match self {
            Self::Glusterfs(Glusterfs { mounts, .. })
            | Self::Nfs(NfsServer { mounts, .. })
            | Self::External { export: Some(Export { mounts, .. }), .. } => mounts,
            Self::External { export: None, .. } => &[],
        }
    }

    /// The data directory on the storage hosts.
    pub fn directory(&self) -> Option<&str> {
        match self {
            Self::Glusterfs(Glusterfs { directory, .. }) | Self::Nfs(NfsServer { directory, .. }) => Some(directory),
            Self::External { .. } => None,
        }
    }

    /// The mount point on this host.
    pub fn mount_on(&self, host: &HostName) -> Option<&str> {
        self.mounts().iter().find(|mount| mount.hosts.contains(host)).map(|mount| mount.path.as_str())
    }
}

/// One GlusterFS volume on all hosts with the role `storage`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Glusterfs {
    /// Copies of each file; 2 or more.
    pub replicas: usize,
    /// Each file is stored on one replica set. Either all sets have an arbiter or none has.
    pub sets: Vec<ReplicaSet>,
    /// Whether the operator accepts the split-brain risk of two replicas without an arbiter.
    pub may_split: bool,
    /// The brick directory on each host.
    pub directory: String,
    /// Whether the operator allows bricks on the system disk.
    pub system_disk: bool,
    pub tls: bool,
    /// Each host has at most one mount.
    pub mounts: Vec<Mount>,
}

/// Hosts that store copies of the same files.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReplicaSet {
    pub copies: Vec<HostName>,
    /// The tie-breaker host. It stores file names and which copy is current, but no content.
    pub arbiter: Option<HostName>,
}

/// A mount point of the shared storage.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Mount {
    pub path: String,
    pub hosts: Vec<HostName>,
}

impl ReplicaSet {
    /// The hosts with a brick, the arbiter last.
    pub fn bricks(&self) -> impl Iterator<Item = &HostName> {
        self.copies.iter().chain(&self.arbiter)
    }
}

impl Glusterfs {
    /// The hosts with a brick. Bricks identify each other by their index in this order.
    pub fn bricks(&self) -> impl Iterator<Item = &HostName> {
        self.sets.iter().flat_map(ReplicaSet::bricks)
    }
}

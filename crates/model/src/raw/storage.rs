//! Shared storage, as it is written.

use schemars::JsonSchema;
use serde::Deserialize;

use super::FilesBackup;
use crate::types::Role;
use crate::yaml::At;

/// Where shared files are kept: exactly one of glusterfs, nfs and external.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(extend("oneOf" = [{"required": ["glusterfs"]}, {"required": ["nfs"]}, {"required": ["external"]}]))]
pub(crate) struct Storage {
    /// GlusterFS on all hosts with the role storage, two or more.
    pub glusterfs: Option<At<Glusterfs>>,
    /// One NFS server on the only host with the role storage. Survives nothing. Deployed by a later version.
    pub nfs: Option<At<Nfs>>,
    /// Storage that somebody else keeps.
    pub external: Option<At<ExternalStorage>>,
    /// Where hosts see the files of GlusterFS or of an export. Default: /grdata on control and compute hosts with Rainbond,
    /// otherwise /shared on the storage hosts, or an export on all hosts. With platform.storageClass, on all nodes too.
    pub mounts: Option<At<Vec<Mount>>>,
    /// Backups of the shared files: true, to where database.backup or platform.backup says; without those, where they go. A
    /// host that makes them must mount the files.
    pub backup: Option<At<FilesBackup>>,
    /// An NFS server in front of GlusterFS, which moves with its address: for containers and Kubernetes.
    pub export: Option<At<OwnExport>>,
}

/// The directory nfs of the shared storage, by NFS 4.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct OwnExport {
    /// An unused address, at which clients mount it.
    pub vip: At<String>,
    /// Hosts that may serve it, all of which mount the storage. Default: the storage hosts that do, or else the first three.
    pub hosts: Option<At<Vec<At<String>>>>,
    /// Who may mount it, as root too: roles, addresses and networks. Default: the roles control, compute and build, and with
    /// Rainbond gateway.
    pub clients: Option<At<Vec<At<String>>>>,
}

/// GlusterFS.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Glusterfs {
    /// On how many hosts each file is kept; the number of storage hosts must be a multiple. Default: 3 where that fits,
    /// otherwise 2.
    #[schemars(range(min = 2, max = 9))]
    pub replicas: Option<At<i64>>,
    /// With two replicas: for each pair of storage hosts a further host, which keeps no content and decides which copy is
    /// current. Chosen by Quorate unless said otherwise. An empty list does without, at the risk of a split-brain.
    pub arbiters: Option<At<Vec<At<String>>>>,
    /// Where each host keeps its brick, on a filesystem of its own; /srv/glusterfs unless said otherwise.
    pub directory: Option<At<String>>,
    /// Whether the copies may lie on the disk of the system or of the database, and fill it.
    pub system_disk: Option<At<bool>>,
    /// Whether hosts prove who they are and encrypt what they send; they do unless said otherwise.
    pub tls: Option<At<bool>>,
}

/// Somebody else's NFS server or NAS.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct ExternalStorage {
    /// Its address or name.
    pub address: At<String>,
    /// The directory that it exports, such as /data. With it the server is checked, mounted and watched; without, it is
    /// only calculated with.
    pub export: Option<At<String>>,
    /// Of NFS: 3, 4.0, 4.1 or 4.2; the latest of version 4 that the server has unless said otherwise.
    #[schemars(extend("type" = ["string", "number", "null"]))]
    pub version: Option<At<String>>,
    /// Further options of the mount, such as noresvport or rsize=1048576.
    pub options: Option<At<Vec<At<String>>>>,
}

/// A place at which hosts see the shared files.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Mount {
    /// An empty directory, or none yet, such as /grdata.
    pub path: At<String>,
    /// On the hosts with one of these roles; on all unless said otherwise.
    #[schemars(with = "Option<Vec<Role>>")]
    pub roles: Option<At<Vec<At<String>>>>,
}

/// One NFS server.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Nfs {}

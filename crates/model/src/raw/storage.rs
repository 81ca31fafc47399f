//! The `storage` section of the cluster file.

use schemars::JsonSchema;
use serde::Deserialize;

use super::FilesBackup;
use crate::types::Role;
use crate::yaml::At;

/// Shared file storage: exactly one of `glusterfs`, `nfs` and `external`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(extend("oneOf" = [{"required": ["glusterfs"]}, {"required": ["nfs"]}, {"required": ["external"]}]))]
pub(crate) struct Storage {
    /// GlusterFS on all storage hosts; requires at least two.
    pub glusterfs: Option<At<Glusterfs>>,
    /// One NFS server on the only storage host; tolerates no failure.
    ///
    /// Example: `{}`
    /// See: docs/deploy/storage.md#deploy-a-single-nfs-server
    pub nfs: Option<At<Nfs>>,
    /// Externally managed NFS server or NAS.
    pub external: Option<At<ExternalStorage>>,
    /// Mount points of the shared storage.
    ///
    /// Default: Rainbond: `/grdata` on control and compute hosts. Otherwise `/shared` on the storage hosts, or on all
    /// hosts with NFS
    pub mounts: Option<At<Vec<Mount>>>,
    /// `true` backs up the shared files to the destination of `database.backup` or `platform.backup`. If neither is
    /// set, specify `to`, `schedule` and `keep` as in `database.backup`. A directory's `host` must be a control host.
    /// The backup host must mount the storage.
    ///
    /// Default: `false`
    /// Example: `true`
    /// See: docs/recover/backups.md#back-up-and-restore-shared-files
    pub backup: Option<At<FilesBackup>>,
    /// NFSv4 export of the GlusterFS directory `nfs`, which fails over with its virtual IP.
    ///
    /// Default: none
    pub export: Option<At<OwnExport>>,
}

/// An NFSv4 export of the `nfs` directory of the shared storage.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct OwnExport {
    /// The address of the NFS export of GlusterFS.
    ///
    /// Example: `10.88.0.106`
    /// See: docs/deploy/storage.md#export-the-volume-over-nfs
    pub vip: At<String>,
    /// Hosts that may serve the export; they must mount the storage.
    ///
    /// Default: storage hosts with a mount, otherwise the first three hosts with one
    /// Example: `[node1, node2]`
    pub hosts: Option<At<Vec<At<String>>>>,
    /// Allowed clients: roles, addresses, networks. Clients have root access.
    ///
    /// Default: `control`, `compute`, `build`; with Rainbond `gateway` too
    /// Example: `[compute, 10.1.0.0/24]`
    pub clients: Option<At<Vec<At<String>>>>,
}

/// GlusterFS.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Glusterfs {
    /// Copies of each file, 2 to 9. The number of storage hosts must be a multiple of it.
    ///
    /// Default: `3` if possible, otherwise `2`
    /// Example: `2`
    #[schemars(range(min = 2, max = 9))]
    pub replicas: Option<At<i64>>,
    /// With two replicas: one arbiter host per pair. `[]` disables arbiters and risks split-brain.
    ///
    /// Default: chosen by Quorate
    /// Example: `[node3]`
    /// See: docs/deploy/storage.md#choose-the-replica-count
    pub arbiters: Option<At<Vec<At<String>>>>,
    /// Brick directory on each host.
    ///
    /// Default: `/srv/glusterfs`
    /// Example: `/data/gluster`
    pub directory: Option<At<String>>,
    /// Allows bricks on the system or database disk.
    ///
    /// Default: `false`
    /// Example: `true`
    pub system_disk: Option<At<bool>>,
    /// Enables mutual TLS.
    ///
    /// Default: `true`
    /// Example: `false`
    /// See: docs/deploy/storage.md#control-access-to-the-bricks
    pub tls: Option<At<bool>>,
}

/// An externally managed NFS server or NAS.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct ExternalStorage {
    /// Name or address of the storage server.
    ///
    /// Example: `nas.example.com`
    pub address: At<String>,
    /// Exported NFS directory, which Quorate checks, mounts and monitors.
    ///
    /// Default: none: the server is used only in calculations
    /// Example: `/data`
    /// See: docs/deploy/storage.md#use-an-existing-nfs-server
    pub export: Option<At<String>>,
    /// NFS version: `3`, `4.0`, `4.1`, `4.2`.
    ///
    /// Default: `4`: the latest minor version that the server supports
    /// Example: `3`
    #[schemars(extend("type" = ["string", "number", "null"]))]
    pub version: Option<At<String>>,
    /// Additional mount options: `noac`, `noresvport`, `resvport`, and with a value `actimeo`, `lookupcache`,
    /// `mountport`, `nconnect`, `port`, `retrans`, `rsize`, `timeo`, `wsize`.
    ///
    /// Default: none
    /// Example: `[noresvport]`
    pub options: Option<At<Vec<At<String>>>>,
}

/// A mount point of the shared storage.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Mount {
    /// Mount point, with `glusterfs`, `nfs` or `external.export`; one per host. The directory must be empty or absent.
    ///
    /// Example: `/srv/files`
    pub path: At<String>,
    /// Roles of the hosts that use this mount.
    ///
    /// Default: all hosts
    /// Example: `[control, compute]`
    #[schemars(with = "Option<Vec<Role>>")]
    pub roles: Option<At<Vec<At<String>>>>,
}

/// One NFS server.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Nfs {
    /// Data directory on the storage host. Its subdirectory `files` is exported.
    ///
    /// Default: `/srv/nfs`
    /// Example: `/data/nfs`
    pub directory: Option<At<String>>,
    /// Allows the files on the system or database disk.
    ///
    /// Default: `false`
    /// Example: `true`
    pub system_disk: Option<At<bool>>,
}

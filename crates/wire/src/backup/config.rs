//! A backup host's configuration and credentials.

use std::net::SocketAddr;
use std::path::PathBuf;

use secret::Secret;
use serde::{Deserialize, Serialize};

/// A host's backup configuration, which the `backup` component writes to [`CONFIG_PATH`]. It contains no secrets.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct BackupConfig {
    pub cluster: String,
    /// This host.
    pub host: String,
    pub target: BackupTarget,
    pub keep: Retention,
    /// Seconds between scheduled backups; 0 if only etcd snapshots are taken.
    pub interval_s: u64,
    /// The backup hosts, in order of preference.
    pub makers: Vec<String>,
    /// The endpoints of etcd, whose snapshots go to the same target.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub etcd: Vec<SocketAddr>,
    /// The Kubernetes control plane nodes that take snapshots of its etcd.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub masters: Vec<String>,
    /// Kubernetes uses the cluster's etcd, so `masters` only store the Kubernetes CAs next to its snapshots.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub shared_etcd: bool,
    /// The backup hosts that also back up the shared files, in order of preference.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub files: Vec<String>,
}

/// The path of the [`BackupConfig`].
pub const CONFIG_PATH: &str = "/etc/quorate/backup/config.json";

/// The path of the [`Credentials`]. Root only.
pub const CREDENTIALS_PATH: &str = "/etc/quorate/backup/credentials.json";

/// Where backups are kept.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum BackupTarget {
    /// A directory of this host.
    Directory { path: PathBuf },
    /// A bucket of an S3-compatible store, addressed by its path.
    S3 {
        endpoint: String,
        bucket: String,
        prefix: String,
        region: String,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        proxy: Option<String>,
    },
}

/// Retention: the last backup is kept from each of the latest `daily` days and `weekly` weeks that have one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Retention {
    pub daily: u32,
    pub weekly: u32,
}

/// The secrets of a backup host. They do not include the decryption key.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Credentials {
    /// The public key that backups are encrypted to.
    pub recipient: String,
    /// The key with which this cluster's hosts authenticate their backups, so that these cannot be forged.
    pub seal: Secret,
    /// Distinguishes this cluster from others with the same name.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cluster: Option<String>,
    /// The key comes from an earlier cluster, so decrypting a backup does not prove which cluster took it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub inherited: bool,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub access_key: Option<Secret>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub secret_key: Option<Secret>,
}

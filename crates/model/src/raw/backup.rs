//! The backup settings of the database and the shared files.

use schemars::JsonSchema;
use serde::de::{Error, MapAccess, Unexpected, Visitor, value::MapAccessDeserializer};
use serde::{Deserialize, Deserializer};

use super::SecretSource;
use crate::yaml::At;

/// Encrypted database backups. The key is generated once and stored on the control hosts and on your machine.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Backup {
    /// Backup destination. Set exactly one of `directory` and `s3`.
    pub to: At<BackupTo>,
    /// Backup schedule in UTC: `hourly`, `every 6h` (a divisor of 24), `daily 02:30` or `weekly sun 02:30`.
    ///
    /// Default: `daily 02:30`
    /// Example: `every 6h`
    pub schedule: Option<At<String>>,
    /// Retention policy. The latest backup and the latest verified backup are always kept.
    pub keep: Option<Keep>,
    /// Minutes between binary log uploads, 1 to 1440. This is the data loss window (RPO) if all database hosts are
    /// lost.
    ///
    /// Default: `5`
    /// Example: `1`
    #[schemars(range(min = 1, max = 1440))]
    #[serde(default, deserialize_with = "super::forms::minutes")]
    pub binlog_every: Option<At<i64>>,
}

/// Backups of the shared files.
#[derive(Debug, JsonSchema)]
#[schemars(untagged)]
pub(crate) enum FilesBackup {
    Alone(Box<FilesAlone>),
    /// Whether to use the destination of the cluster's other backups.
    Beside(bool),
}

/// Encrypted backups of the shared files in a cluster without other backups. The key is stored on the control hosts
/// and on your machine.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct FilesAlone {
    /// Backup destination. Set exactly one of `directory` and `s3`.
    pub to: At<BackupTo>,
    /// Backup schedule as in `database.backup`, at most twice a day.
    ///
    /// Default: `daily 02:30`
    pub schedule: Option<At<String>>,
    /// Retention policy. The latest backup and the latest verified backup are always kept.
    pub keep: Option<Keep>,
}

// Implemented manually, because `untagged` would lose the positions and the name of an invalid key.
impl<'de> Deserialize<'de> for FilesBackup {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(FilesVisitor)
    }
}

struct FilesVisitor;

impl<'de> Visitor<'de> for FilesVisitor {
    type Value = FilesBackup;

    fn expecting(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("a boolean")
    }

    fn visit_bool<E>(self, enabled: bool) -> Result<FilesBackup, E> {
        Ok(FilesBackup::Beside(enabled))
    }

    /// Accepts a quoted boolean, like every other boolean key.
    fn visit_str<E: Error>(self, text: &str) -> Result<FilesBackup, E> {
        crate::yaml::read(text).map(FilesBackup::Beside).map_err(|_| E::invalid_type(Unexpected::Other("text"), &self))
    }

    fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<FilesBackup, A::Error> {
        Box::deserialize(MapAccessDeserializer::new(map)).map(FilesBackup::Alone)
    }
}

/// A backup destination: exactly one of `directory` and `s3`.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(extend("oneOf" = [{"required": ["directory"]}, {"required": ["s3"]}]))]
pub(crate) struct BackupTo {
    /// Directory on the host that creates the backups.
    pub directory: Option<BackupDirectory>,
    /// Bucket in an S3-compatible store.
    pub s3: Option<BackupS3>,
}

/// A directory of a database host; for platform.backup and storage.backup, of a control host.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct BackupDirectory {
    /// Host that has the directory and creates the backups.
    ///
    /// Default: the last database host; for `platform.backup` and `storage.backup`, a control host
    /// Example: `node3`
    pub host: Option<At<String>>,
    /// Absolute path on the backup host; mount remote storage there. System, MariaDB and Quorate directories are
    /// rejected.
    ///
    /// Example: `/mnt/backup`
    pub path: At<String>,
}

/// A bucket of an S3-compatible store.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct BackupS3 {
    /// URL of an S3-compatible store. The hosts must trust its certificate.
    ///
    /// Example: `https://s3.example.com:9000`
    pub endpoint: At<String>,
    /// An existing bucket.
    ///
    /// Example: `db-backups`
    pub bucket: At<String>,
    /// Object key prefix, placed before the cluster name.
    ///
    /// Default: none
    /// Example: `prod`
    pub prefix: Option<At<String>>,
    /// The store's region.
    ///
    /// Default: `us-east-1`
    /// Example: `cn-north-1`
    pub region: Option<At<String>>,
    /// HTTP proxy for the store, without credentials.
    ///
    /// Default: none
    /// Example: `http://proxy.example.com:3128`
    pub proxy: Option<At<String>>,
    /// Source of the access key.
    ///
    /// Example: `{ env: S3_ACCESS }`
    pub access_key_from: At<SecretSource>,
    /// Source of the secret key.
    pub secret_key_from: At<SecretSource>,
}

/// A backup retention policy.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Keep {
    /// Number of days whose last backup is kept, 0 to 366.
    ///
    /// Default: `7`
    /// Example: `14`
    /// See: docs/recover/backups.md#configure-retention
    #[schemars(range(min = 0, max = 366))]
    pub daily: Option<At<i64>>,
    /// Number of weeks whose last backup is kept, 0 to 520.
    ///
    /// Default: `4`
    /// Example: `8`
    #[schemars(range(min = 0, max = 520))]
    pub weekly: Option<At<i64>>,
}

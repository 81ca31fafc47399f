//! Backups of the database and of the shared files, as they are written.

use schemars::JsonSchema;
use serde::de::{Error, MapAccess, Unexpected, Visitor, value::MapAccessDeserializer};
use serde::{Deserialize, Deserializer};

use super::SecretSource;
use crate::yaml::At;

/// Backups of the database. They are encrypted; the key is made once and kept by the control hosts and by you.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Backup {
    /// Where they are kept: exactly one of directory and s3.
    pub to: At<BackupTo>,
    /// When they are made, in UTC: `hourly`, `every 6h`, `daily 02:30` or `weekly sun 02:30`. Default: daily 02:30.
    pub schedule: Option<At<String>>,
    /// How many stay.
    pub keep: Option<Keep>,
    /// Minutes between two times that binary logs are brought over, which is what may be lost with a host; 5 unless said
    /// otherwise.
    #[schemars(range(min = 1, max = 1440))]
    #[serde(default, deserialize_with = "super::forms::minutes")]
    pub binlog_every: Option<At<i64>>,
}

/// Backups of the shared files.
#[derive(Debug, JsonSchema)]
#[schemars(untagged)]
pub(crate) enum FilesBackup {
    Alone(Box<FilesAlone>),
    /// Whether they go with the cluster's other backups.
    Beside(bool),
}

/// Backups of the shared files in a cluster that has no others. They are encrypted; the key is kept by the control hosts and by
/// you.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct FilesAlone {
    /// Where they are kept: exactly one of directory and s3.
    pub to: At<BackupTo>,
    /// When they are made, as in database.backup; twice a day at most. Default: daily 02:30.
    pub schedule: Option<At<String>>,
    /// How many stay.
    pub keep: Option<Keep>,
}

// By hand, for `untagged` would lose the positions, and which key was wrong.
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

    fn visit_bool<E>(self, wanted: bool) -> Result<FilesBackup, E> {
        Ok(FilesBackup::Beside(wanted))
    }

    /// In quotes, as every other boolean of the file may be.
    fn visit_str<E: Error>(self, text: &str) -> Result<FilesBackup, E> {
        crate::yaml::read(text).map(FilesBackup::Beside).map_err(|_| E::invalid_type(Unexpected::Other("text"), &self))
    }

    fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<FilesBackup, A::Error> {
        Box::deserialize(MapAccessDeserializer::new(map)).map(FilesBackup::Alone)
    }
}

/// Where backups are kept: exactly one of directory and s3.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
#[schemars(extend("oneOf" = [{"required": ["directory"]}, {"required": ["s3"]}]))]
pub(crate) struct BackupTo {
    /// A directory of the host that makes them: another machine's disk, mounted there.
    pub directory: Option<BackupDirectory>,
    /// A bucket of an S3-compatible store.
    pub s3: Option<BackupS3>,
}

/// A directory of a database host; for platform.backup and storage.backup, of a control host.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct BackupDirectory {
    /// The host that has it, and makes the backups. Default: the last host with the role database, or the last master.
    pub host: Option<At<String>>,
    /// The absolute path. Quorate's, MariaDB's and the system's own directories are refused.
    pub path: At<String>,
}

/// A bucket of an S3-compatible store.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct BackupS3 {
    /// Where the store answers, such as https://s3.example.com:9000. Its certificate must be known to the hosts.
    pub endpoint: At<String>,
    /// The bucket; it must exist.
    pub bucket: At<String>,
    /// What names in the bucket begin with, before the cluster's name.
    pub prefix: Option<At<String>>,
    /// The store's region; us-east-1 unless said otherwise.
    pub region: Option<At<String>>,
    /// The HTTP proxy through which hosts reach the store, as `http://HOST:PORT`.
    pub proxy: Option<At<String>>,
    /// Where the access key comes from.
    pub access_key_from: At<SecretSource>,
    /// Where the secret key comes from.
    pub secret_key_from: At<SecretSource>,
}

/// How many backups stay. The latest and the latest that was restored for a trial stay in any case.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub(crate) struct Keep {
    /// Days of which the last stays; 7 unless said otherwise.
    #[schemars(range(min = 0, max = 366))]
    pub daily: Option<At<i64>>,
    /// Weeks of which the last stays; 4 unless said otherwise.
    #[schemars(range(min = 0, max = 520))]
    pub weekly: Option<At<i64>>,
}

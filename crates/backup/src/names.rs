//! Object names at the backup target. A binary log's name has its metadata, so a listing is enough to select logs.
//!
//! ```text
//! base/20261120T023000Z-node2.age            the output of mariabackup
//! base/20261120T023000Z-node2.json           its record, written last
//! base/20261120T023000Z-node2.verified       the result of a successful test restore
//! base/20261120T023000Z-node2.failed         it was found damaged, even if it was verified earlier
//! base/20261120T023000Z-node2.begun          its cluster ID; exists during creation and deletion
//! binlog/node2/20261120T023000Z-20261120T023500Z-000017-5f0c91d27a3be846.age     ends with the cluster ID
//! ```

use time::macros::format_description;
use time::{OffsetDateTime, PrimitiveDateTime};

/// Formats a Unix time for an object name.
pub fn format_timestamp(at_s: i64) -> String {
    let format = format_description!("[year][month][day]T[hour][minute][second]Z");
    OffsetDateTime::from_unix_timestamp(at_s).ok().and_then(|t| t.format(format).ok()).unwrap_or_default()
}

/// The inverse of [`format_timestamp`].
pub fn parse_timestamp(text: &str) -> Option<i64> {
    let format = format_description!("[year][month][day]T[hour][minute][second]Z");
    PrimitiveDateTime::parse(text, format).ok().map(|t| t.assume_utc().unix_timestamp())
}

/// The object that marks an encrypted backup of any kind as damaged.
pub fn damage_marker(object: &str) -> String {
    format!("{}.failed", object.strip_suffix(".age").unwrap_or(object))
}

/// A backup's start time and host.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct BackupName {
    pub started_s: i64,
    pub host: String,
}

impl BackupName {
    pub fn parse(text: &str) -> Option<Self> {
        let (time, host) = text.split_once('-')?;
        let is_valid_host = !host.is_empty() && host.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'-');
        Some(Self { started_s: parse_timestamp(time)?, host: is_valid_host.then(|| host.to_owned())? })
    }

    /// The object name for a `kind`: `age`, `json`, `verified`, `failed` or `begun`.
    pub fn object_name(&self, kind: &str) -> String {
        format!("base/{self}.{kind}")
    }

    /// Parses an object name into its backup and its kind.
    pub fn from_object_name(object: &str) -> Option<(Self, &str)> {
        let (name, kind) = object.strip_prefix("base/")?.rsplit_once('.')?;
        Some((Self::parse(name)?, kind))
    }
}

impl std::fmt::Display for BackupName {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}-{}", format_timestamp(self.started_s), self.host)
    }
}

/// One closed binary log of a host.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Binlog {
    pub host: String,
    /// When the server opened it, in seconds since 1970.
    pub from_s: i64,
    /// The number in the server's file name.
    pub sequence: u32,
    /// When the server opened the next log, or stopped logging after an error.
    pub to_s: i64,
    /// The cluster ID, which distinguishes clusters with the same name. Older logs have none.
    pub cluster: Option<String>,
}

impl Binlog {
    pub fn object_name(&self) -> String {
        let cluster = self.cluster.as_ref().map(|c| format!("-{c}")).unwrap_or_default();
        format!(
            "binlog/{}/{}-{}-{:06}{cluster}.age",
            self.host,
            format_timestamp(self.from_s),
            format_timestamp(self.to_s),
            self.sequence
        )
    }

    pub fn from_object_name(object: &str) -> Option<Self> {
        let (host, file) = object.strip_prefix("binlog/")?.split_once('/')?;
        let mut parts = file.strip_suffix(".age")?.splitn(3, '-');
        let (from, to, sequence) = (parts.next()?, parts.next()?, parts.next()?);
        let (sequence, cluster) = sequence.split_once('-').map_or((sequence, None), |(s, c)| (s, Some(c.to_owned())));
        let sequence = sequence.parse().ok()?;
        Some(Self {
            host: host.to_owned(),
            from_s: parse_timestamp(from)?,
            to_s: parse_timestamp(to)?,
            sequence,
            cluster,
        })
    }

    /// Whether the log ends before the oldest backup started, so that no restore can use it. Without any backup, it may
    /// belong to one that is in progress.
    pub fn is_obsolete(&self, oldest_s: Option<i64>) -> bool {
        oldest_s.is_some_and(|oldest| self.to_s < oldest)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_round_trip() {
        let name = BackupName { started_s: 1_795_141_800, host: "db-2".into() };
        assert_eq!(name.to_string(), "20261120T023000Z-db-2");
        assert_eq!(BackupName::parse("20261120T023000Z-db-2"), Some(name.clone()));
        assert_eq!(BackupName::from_object_name(&name.object_name("verified")), Some((name, "verified")));
        let old =
            Binlog { host: "db-2".into(), from_s: 1_795_141_800, to_s: 1_795_142_100, sequence: 17, cluster: None };
        assert_eq!(old.object_name(), "binlog/db-2/20261120T023000Z-20261120T023500Z-000017.age");
        assert_eq!(Binlog::from_object_name(&old.object_name()), Some(old.clone()));
        let new = Binlog { cluster: Some("5f0c".into()), ..old };
        assert_eq!(new.object_name(), "binlog/db-2/20261120T023000Z-20261120T023500Z-000017-5f0c.age");
        assert_eq!(Binlog::from_object_name(&new.object_name()), Some(new));
    }

    #[test]
    fn invalid_names_are_rejected() {
        for text in ["", "x", "20261120T023000Z", "20261120T023000Z-", "20261320T023000Z-a", "20261120T023000Z-../a"] {
            assert_eq!(BackupName::parse(text), None, "{text}");
        }
        for object in ["binlog/a/b.age", "binlog/a/20261120T023000Z-20261120T023500Z-x.age", "base/a.age", ".age"] {
            assert_eq!(Binlog::from_object_name(object), None, "{object}");
        }
    }
}

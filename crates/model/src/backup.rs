//! Backup destinations, schedules and retention.

use std::path::PathBuf;

use serde::{Deserialize, Serialize};

use crate::types::{Cluster, HostName, SecretSource};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Backup {
    pub to: BackupDestination,
    pub schedule: Schedule,
    /// Number of days whose last backup is kept.
    pub daily: u32,
    /// Number of weeks whose last backup is kept.
    pub weekly: u32,
    /// Minutes between binary log uploads, which is the data loss window (RPO).
    pub binlog_every: u32,
    /// The hosts that also back up the shared files, in order of preference.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub files: Vec<HostName>,
}

/// Snapshots of the Kubernetes etcd, in a cluster without database backups.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Snapshots {
    pub to: BackupDestination,
    pub daily: u32,
    pub weekly: u32,
}

/// Backups of the shared files, in a cluster without database backups.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FilesBackup {
    pub to: BackupDestination,
    pub schedule: Schedule,
    pub daily: u32,
    pub weekly: u32,
    /// The control hosts that create the backups, in order of preference.
    pub hosts: Vec<HostName>,
}

impl Cluster {
    /// The destination that all backups and snapshots share.
    pub fn backup_destination(&self) -> Option<&BackupDestination> {
        let database_destination = self.database.as_ref().and_then(|database| Some(&database.backup.as_ref()?.to));
        let kubernetes_destination = || Some(&self.kubernetes.as_ref()?.backup.as_ref()?.to);
        database_destination.or_else(kubernetes_destination).or(self.files_backup.as_ref().map(|files| &files.to))
    }

    /// The kinds of data that are backed up.
    pub fn backup_kinds(&self) -> Vec<&'static str> {
        let kinds = [
            ("database", self.database.as_ref().is_some_and(|d| d.backup.is_some())),
            ("kubernetes", self.kubernetes.as_ref().is_some_and(|k| k.backup.is_some())),
            ("files", self.files_backup.is_some()),
        ];
        kinds.into_iter().filter_map(|(kind, enabled)| enabled.then_some(kind)).collect()
    }

    /// The hosts that back up the shared files, in order of preference.
    pub fn files_backup_hosts(&self) -> &[HostName] {
        let with_database = self.database.as_ref().and_then(|database| Some(&database.backup.as_ref()?.files));
        with_database.or(self.files_backup.as_ref().map(|files| &files.hosts)).map_or(&[], Vec::as_slice)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum BackupDestination {
    /// A directory on the backup host.
    Directory { host: HostName, path: PathBuf },
    /// An S3-compatible bucket. Any `database` host, or otherwise any `control` host, can create the backups.
    S3 {
        /// Without a trailing slash.
        endpoint: String,
        bucket: String,
        /// Without leading or trailing slashes; may be empty.
        prefix: String,
        region: String,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        proxy: Option<String>,
        access_key_from: SecretSource,
        secret_key_from: SecretSource,
    },
}

/// The backup schedule. All times are UTC.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Schedule {
    /// At a fixed interval, starting at midnight. `hours` divides 24.
    Every {
        hours: u8,
    },
    Daily {
        hour: u8,
        minute: u8,
    },
    /// `day` is 0 for Monday.
    Weekly {
        day: u8,
        hour: u8,
        minute: u8,
    },
}

const DAYS: [&str; 7] = ["mon", "tue", "wed", "thu", "fri", "sat", "sun"];

impl Schedule {
    /// Parses `hourly`, `every 6h`, `daily 02:30` or `weekly sun 02:30`.
    pub fn parse(text: &str) -> Option<Self> {
        let words: Vec<&str> = text.split_whitespace().collect();
        match words.as_slice() {
            ["hourly"] => Some(Self::Every { hours: 1 }),
            ["every", every] => {
                let hours = every.strip_suffix('h')?.parse().ok()?;
                (1..=12).contains(&hours).then_some(())?;
                24u8.is_multiple_of(hours).then_some(Self::Every { hours })
            }
            ["daily", at] => parse_time(at).map(|(hour, minute)| Self::Daily { hour, minute }),
            ["weekly", day, at] => {
                let day = DAYS.iter().position(|d| *d == day.to_lowercase())?;
                parse_time(at).map(|(hour, minute)| Self::Weekly { day: day.try_into().unwrap_or(0), hour, minute })
            }
            _ => None,
        }
    }

    /// Seconds between two backups.
    pub fn interval_s(self) -> u64 {
        match self {
            Self::Every { hours } => u64::from(hours) * 3600,
            Self::Daily { .. } => 86_400,
            Self::Weekly { .. } => 7 * 86_400,
        }
    }

    /// The schedule in the syntax of systemd's `OnCalendar=` (systemd.time(7)).
    pub fn on_calendar(self) -> String {
        match self {
            Self::Every { hours } => format!("*-*-* 00/{hours}:00:00 UTC"),
            Self::Daily { hour, minute } => format!("*-*-* {hour:02}:{minute:02}:00 UTC"),
            Self::Weekly { day, hour, minute } => {
                let day = DAYS.get(usize::from(day)).copied().unwrap_or("mon");
                let day = day[..1].to_uppercase() + &day[1..];
                format!("{day} *-*-* {hour:02}:{minute:02}:00 UTC")
            }
        }
    }
}

fn parse_time(text: &str) -> Option<(u8, u8)> {
    let (hour, minute) = text.split_once(':')?;
    let number = |t: &str| (t.len() == 2 && t.bytes().all(|b| b.is_ascii_digit())).then(|| t.parse::<u8>().ok())?;
    let (hour, minute) = (number(hour)?, number(minute)?);
    (hour < 24 && minute < 60).then_some((hour, minute))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn schedules_are_parsed_and_converted_to_systemd_on_calendar() {
        for (text, interval_s, calendar) in [
            ("hourly", 3600, "*-*-* 00/1:00:00 UTC"),
            ("every 6h", 21_600, "*-*-* 00/6:00:00 UTC"),
            ("daily 02:30", 86_400, "*-*-* 02:30:00 UTC"),
            ("weekly Sun 23:05", 604_800, "Sun *-*-* 23:05:00 UTC"),
        ] {
            let schedule = Schedule::parse(text).unwrap();
            assert_eq!((schedule.interval_s(), schedule.on_calendar().as_str()), (interval_s, calendar), "{text}");
        }
        for text in [
            "",
            "daily",
            "daily 24:00",
            "daily 2:30",
            "daily 02:60",
            "weekly 02:30",
            "weekly day 02:30",
            "every 5h",
            "every 24h",
            "every h",
            "02:30",
            "*-*-* 02:30",
        ] {
            assert_eq!(Schedule::parse(text), None, "{text}");
        }
    }
}

//! The timers, configuration and probes that all kinds of backup share.

use std::path::{Path, PathBuf};

use minijinja::context;
use model::{BackupDestination, Cluster, Host};
use wire::backup::{BackupConfig, BackupTarget, CONFIG_PATH, CREDENTIALS_PATH, Retention};
use wire::{FactQuery, Probe, ProbeKind, Resource, UnitEffect, UnitTrigger};

use super::placement::{self, control_plane_backup_hosts, local_backup_dir, settings};
use crate::component::{HealthCheck, HostFacts, Reports};
use crate::shared::{credentials, directory, plain_file, render};

const DIRECTORY: &str = "/etc/quorate/backup";
pub(super) const BACKUP_UNIT: &str = "quorate-backup";
pub(super) const BINLOG_UNIT: &str = "quorate-binlogs";
pub(super) const FILES_JOB: Job = Job {
    unit: "quorate-backup-files",
    subcommand: "files",
    description: "a backup of the shared files",
    timeout: "24h",
};

/// A job that a timer starts.
pub(super) struct Job {
    pub unit: &'static str,
    pub subcommand: &'static str,
    pub description: &'static str,
    /// The systemd timeout.
    pub timeout: &'static str,
}

impl Job {
    pub fn timer(&self) -> Resource {
        Resource::Unit { name: format!("{}.timer", self.unit), enabled: true, active: true }
    }

    /// The service and timer units. `used_dirs` are the operator's directories that the job reads or writes.
    pub fn unit_files(&self, schedule: &str, used_dirs: &[&Path]) -> [Resource; 2] {
        let description = format!("Quorate: {}", self.description);
        // The unit's sandbox must not hide these directories.
        let below = |roots: &[&str]| used_dirs.iter().any(|path| roots.iter().any(|root| path.starts_with(root)));
        let service = context! {
            description => &description, program => wire::PROGRAM, work => self.subcommand, limit => self.timeout,
            homes => below(&["/home", "/root"]), temporary => below(&["/var/tmp"]),
        };
        // Binary log shipping runs every few minutes, so a missed run needs no catch-up.
        let persistent = if self.unit == BINLOG_UNIT { "no" } else { "yes" };
        let timer = context! { description => &description, when => schedule, persistent => persistent };
        let path = |kind: &str| format!("/etc/systemd/system/{}.{kind}", self.unit);
        let restart = UnitTrigger { unit: format!("{}.timer", self.unit), effect: UnitEffect::Restart };
        [
            plain_file(&path("service"), render(include_str!("quorate-backup.service.j2"), service), vec![]),
            plain_file(&path("timer"), render(include_str!("quorate-backup.timer.j2"), timer), vec![restart]),
        ]
    }
}

/// The timer settings for an interval. `OnCalendar` can express only divisors of an hour or a day; other intervals use
/// a monotonic timer.
pub(super) fn timer_interval(minutes: u32) -> String {
    match minutes {
        m if 60 % m == 0 && m < 60 => format!("OnCalendar=*-*-* *:00/{m}:00 UTC"),
        m if m % 60 == 0 && 1440 % m == 0 && m < 1440 => format!("OnCalendar=*-*-* 00/{}:00:00 UTC", m / 60),
        m => format!("OnActiveSec={m}min\nOnUnitActiveSec={m}min"),
    }
}

pub(crate) fn queries(cluster: &Cluster, host: &Host) -> Vec<FactQuery> {
    local_backup_dir(cluster, host).map(|path| FactQuery::Directory(path.to_owned())).into_iter().collect()
}

/// The configuration and credentials for the backup target.
pub(super) fn target_config(at: HostFacts<'_>) -> [Resource; 3] {
    [
        directory(DIRECTORY, "root", "root", 0o700),
        // The operator owns and mounts the backup directory. Quorate manages only its contents.
        Resource::BackupCredentials { path: CREDENTIALS_PATH.into(), credentials: None },
        plain_file(CONFIG_PATH, configuration(at).unwrap_or_default(), vec![]),
    ]
}

fn configuration(at: HostFacts<'_>) -> Option<String> {
    let (cluster, settings) = (at.cluster, settings(at.cluster));
    let kubernetes_retention = || cluster.kubernetes.as_ref()?.backup.as_ref().map(|it| (it.daily, it.weekly));
    let files_retention = cluster.files_backup.as_ref().map(|it| (it.daily, it.weekly));
    let (daily, weekly) = settings.map(|it| (it.daily, it.weekly)).or_else(kubernetes_retention).or(files_retention)?;
    let makers =
        if settings.is_some() { placement::database_hosts(cluster) } else { placement::snapshot_hosts(cluster) };
    let config = BackupConfig {
        cluster: at.cluster.name.clone(),
        host: at.host.name.to_string(),
        target: match cluster.backup_destination()? {
            BackupDestination::Directory { path, .. } => BackupTarget::Directory { path: path.clone() },
            BackupDestination::S3 { endpoint, bucket, prefix, region, proxy, .. } => BackupTarget::S3 {
                endpoint: endpoint.clone(),
                bucket: bucket.clone(),
                prefix: prefix.clone(),
                region: region.clone(),
                proxy: proxy.clone(),
            },
        },
        keep: Retention { daily, weekly },
        interval_s: settings.map_or(0, |it| it.schedule.interval_s()),
        etcd: credentials::etcd_access(cluster).endpoints,
        masters: control_plane_backup_hosts(at.cluster).iter().map(|h| h.name.to_string()).collect(),
        shared_etcd: cluster.shares_etcd(),
        files: cluster.files_backup_hosts().iter().map(ToString::to_string).collect(),
        makers: makers.iter().map(|h| h.name.to_string()).collect(),
    };
    let text = serde_json::to_string_pretty(&config);
    Some(text.map_or_else(|error| error.to_string(), |text| text + "\n"))
}

/// The cluster's subdirectory of the backup directory.
pub(super) fn cluster_backup_dir(cluster: &Cluster) -> Option<PathBuf> {
    match cluster.backup_destination()? {
        BackupDestination::Directory { path, .. } => Some(path.join(&cluster.name)),
        BackupDestination::S3 { .. } => None,
    }
}

pub(super) fn timer_probe(component: &str, unit: &str) -> Probe {
    let unit = format!("{unit}.timer");
    Probe { component: component.to_owned(), name: unit.clone(), kind: ProbeKind::Unit { unit } }
}

/// Omits the timer probes: agents start before the timers are deployed, and would raise false alerts. Agents detect a
/// stopped timer by the age of its last result instead.
pub(super) fn without_timers(probes: Vec<Probe>) -> Vec<(Option<HealthCheck>, Probe)> {
    probes
        .into_iter()
        .filter(|probe| !matches!(probe.kind, ProbeKind::Unit { .. }))
        .map(|probe| (None, probe))
        .collect()
}

/// Whether no backup exists yet. Until the first one is due, the probe passes without this reading.
pub(super) fn has_no_backup_yet(reports: &Reports, component: &str, reading: &str) -> bool {
    let own: Vec<_> = reports.values().flatten().filter(|report| report.component == component).collect();
    !own.is_empty() && own.iter().all(|report| report.ok && !report.readings.contains_key(reading))
}

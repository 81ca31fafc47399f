//! Backups of the database, made by the hosts themselves on systemd's timers, and watched by their age since one was last
//! restored for a trial.
//!
//! Only the hosts that make backups have it: the one whose directory they go to, or all members where they go to a store.

mod files;
mod snapshots;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use minijinja::context;
use model::{Backup as Settings, BackupTo, Cluster, Host, HostName};
use wire::backup::{BackupConfig, BackupTarget, CONFIG, CREDENTIALS, Keep, STATUS};
use wire::{FactQuery, Note, Probe, ProbeKind, ProbeReport, Resource, Touch, UnitEffect};

use crate::component::{At, Component, VerdictName, Words};
use crate::etcd;
use crate::installed::Package;
use crate::shared::files::{directory, plain_file};
use crate::shared::render::render;

pub(crate) use files::Files;
pub(crate) use snapshots::{ID as SNAPSHOTS, Snapshots};

pub struct Backup;

/// The reading that lists empty staging schemas left by interrupted restores.
pub const RESTORE_ORPHANS: &str = "restoreOrphans";

pub(crate) const ID: &str = "backup";
const DIRECTORY: &str = "/etc/quorate/backup";

/// What the file asks for.
pub(crate) fn settings(cluster: &Cluster) -> Option<&Settings> {
    cluster.database.as_ref()?.backup.as_ref()
}

/// The directory that backups go to, on the host that has it.
pub fn kept_in<'c>(cluster: &'c Cluster, host: &Host) -> Option<&'c Path> {
    match cluster.backups_to()? {
        BackupTo::Directory { host: of, path } if *of == host.name => Some(path),
        _ => None,
    }
}

/// The hosts that reach the place of backups and snapshots.
pub fn keepers(cluster: &Cluster) -> Vec<&Host> {
    [Backup.hosts(cluster), Snapshots.hosts(cluster)].concat()
}

/// Those of them that reach Kubernetes' etcd, and have its authorities.
pub fn masters(cluster: &Cluster) -> Vec<&Host> {
    let masters = cluster.masters();
    keepers(cluster).into_iter().filter(|host| masters.iter().any(|master| master.name == host.name)).collect()
}

/// Why Kubernetes, or a part of it, is in no backups.
pub fn unsaved(cluster: &Cluster) -> Option<Note> {
    let why = match cluster.backups_to() {
        None => "none",
        Some(_) if cluster.shares_etcd() => "shared",
        Some(_) => "apart",
    };
    let lacks = cluster.kubernetes.is_some() && masters(cluster).is_empty();
    lacks.then(|| Note::new("preflight-kubernetes-unsaved").with("why", why))
}

/// Why no host has any backups.
pub fn without_keepers(cluster: &Cluster) -> Note {
    unsaved(cluster).unwrap_or_else(|| Note::new("backup-not-asked-for"))
}

/// What it means that these hosts, which are all that have them, are down.
pub fn keepers_down(cluster: &Cluster, hosts: &str) -> Note {
    match cluster.database.as_ref().and_then(|database| database.backup.as_ref()).map(|backup| &backup.to) {
        None => Note::new("kubernetes-snapshots-down").with("hosts", hosts),
        Some(BackupTo::Directory { path, .. }) => {
            Note::new("backup-host-down").with("host", hosts).with("path", path.display())
        }
        Some(BackupTo::S3 { .. }) => Note::new("backup-hosts-down").with("hosts", hosts),
    }
}

/// Whether the servers must write binary logs although nobody replicates from them.
pub(crate) fn wants_binlogs(cluster: &Cluster) -> bool {
    settings(cluster).is_some()
}

impl Component for Backup {
    fn id(&self) -> &'static str {
        ID
    }

    fn words(&self) -> Words {
        Words { english: include_str!("words/en.ftl"), chinese: include_str!("words/zh-CN.ftl") }
    }

    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        match settings(cluster).map(|s| &s.to) {
            Some(BackupTo::Directory { host, .. }) => cluster.host(host).into_iter().collect(),
            Some(BackupTo::S3 { .. }) => cluster.database_members(),
            None => vec![],
        }
    }

    fn queries(&self, cluster: &Cluster, host: &Host) -> Vec<FactQuery> {
        kept_in(cluster, host).map(|path| FactQuery::Directory(path.to_owned())).into_iter().collect()
    }

    fn desired(&self, at: At<'_>) -> Vec<Resource> {
        let Some(settings) = settings(at.cluster) else { return vec![] };
        let mut resources = vec![Resource::package("mariadb-backup")];
        resources.extend(told(at));
        let scheduled = format!("OnCalendar={}", settings.schedule.on_calendar());
        let mut works = vec![
            (Work { unit: TAKE, word: "take", what: "a backup of the database", limit: "12h" }, scheduled.clone()),
            (
                Work { unit: SHIP, word: "ship", what: "the database's binary logs, brought over", limit: "6h" },
                every(settings.binlog_every),
            ),
        ];
        if settings.files.contains(&at.host.name) {
            works.push((FILES, scheduled));
        }
        let mount = at.cluster.storage.as_ref().and_then(|storage| storage.mount_on(&at.host.name));
        for (work, when) in &works {
            let reads = mount.filter(|_| work.unit == FILES.unit).map(Path::new);
            let uses: Vec<_> = kept_in(at.cluster, at.host).into_iter().chain(reads).collect();
            resources.extend(work.files(when, &uses));
        }
        resources.extend(works.iter().map(|(work, _)| work.timer()));
        resources
    }

    fn packages(&self) -> Vec<Package> {
        vec![Package::plain("mariadb-backup")]
    }

    fn after(&self) -> &'static [&'static str] {
        &["names", "identity", "agent", "galera", "mariadb", "replication"]
    }

    fn probes(&self, cluster: &Cluster, host: &Host) -> Vec<Probe> {
        let Some(settings) = settings(cluster) else { return vec![] };
        let mut probes = vec![probe(cluster, settings), timer_probe(ID, TAKE), timer_probe(ID, SHIP)];
        if settings.files.contains(&host.name) {
            probes.push(timer_probe(ID, FILES.unit));
        }
        probes
    }

    fn remarks(&self, _cluster: &Cluster, reports: &BTreeMap<HostName, Vec<ProbeReport>>) -> Vec<Note> {
        none_yet(reports, ID, "latest").then(|| Note::new("backup-none-yet")).into_iter().collect()
    }

    fn watched(&self, cluster: &Cluster, host: &Host) -> Vec<(Option<VerdictName>, Probe)> {
        without_timers(self.probes(cluster, host))
    }

    fn awaits(&self, _cluster: &Cluster, _host: &Host) -> Vec<Probe> {
        // The first backup comes with the first schedule, or when the operator asks for it.
        vec![]
    }
}

/// Until the first backup is due, a probe has nothing to object to, and lacks this reading.
fn none_yet(reports: &BTreeMap<HostName, Vec<ProbeReport>>, component: &str, reading: &str) -> bool {
    let own: Vec<_> = reports.values().flatten().filter(|report| report.component == component).collect();
    !own.is_empty() && own.iter().all(|report| report.ok && !report.readings.contains_key(reading))
}

/// The cluster's own in the directory.
fn folder(cluster: &Cluster) -> Option<PathBuf> {
    match cluster.backups_to()? {
        BackupTo::Directory { path, .. } => Some(path.join(&cluster.name)),
        BackupTo::S3 { .. } => None,
    }
}

/// What a host must know to reach the place.
fn told(at: At<'_>) -> [Resource; 3] {
    [
        directory(DIRECTORY, "root", "root", 0o700),
        // A directory that backups go to is the operator's: its mount, its owner. Only what is below it is ours.
        Resource::BackupCredentials { path: CREDENTIALS.into(), credentials: None },
        plain_file(CONFIG, configuration(at).unwrap_or_default(), vec![]),
    ]
}

fn probe(cluster: &Cluster, settings: &Settings) -> Probe {
    Probe {
        component: ID.to_owned(),
        name: "fresh".to_owned(),
        kind: ProbeKind::Backup {
            status: STATUS.into(),
            interval_s: settings.schedule.interval_s(),
            directory: folder(cluster),
            binlogs_every_s: Some(u64::from(settings.binlog_every) * 60),
        },
    }
}

fn timer_probe(component: &str, unit: &str) -> Probe {
    let unit = format!("{unit}.timer");
    Probe { component: component.to_owned(), name: unit.clone(), kind: ProbeKind::Unit { unit } }
}

/// Agents start before the timers are deployed, and would raise false alerts. They detect a stopped timer by the age of
/// its last result instead.
fn without_timers(probes: Vec<Probe>) -> Vec<(Option<VerdictName>, Probe)> {
    probes
        .into_iter()
        .filter(|probe| !matches!(probe.kind, ProbeKind::Unit { .. }))
        .map(|probe| (None, probe))
        .collect()
}

const TAKE: &str = "quorate-backup";
const SHIP: &str = "quorate-binlogs";
const FILES: Work =
    Work { unit: "quorate-backup-files", word: "files", what: "a backup of the shared files", limit: "24h" };

/// When a timer goes off each so many minutes. The calendar knows only what divides an hour or a day; the rest is counted
/// from one time to the next.
fn every(minutes: u32) -> String {
    match minutes {
        m if 60 % m == 0 && m < 60 => format!("OnCalendar=*-*-* *:00/{m}:00 UTC"),
        m if m % 60 == 0 && 1440 % m == 0 && m < 1440 => format!("OnCalendar=*-*-* 00/{}:00:00 UTC", m / 60),
        m => format!("OnActiveSec={m}min\nOnUnitActiveSec={m}min"),
    }
}

/// One of the things that a timer starts.
struct Work {
    unit: &'static str,
    /// The subcommand.
    word: &'static str,
    what: &'static str,
    /// After which systemd ends it.
    limit: &'static str,
}

impl Work {
    fn timer(&self) -> Resource {
        Resource::Unit { name: format!("{}.timer", self.unit), enabled: true, active: true }
    }

    /// `uses`: the directories of others that it reads or writes.
    fn files(&self, when: &str, uses: &[&Path]) -> [Resource; 2] {
        let description = format!("Quorate: {}", self.what);
        // What is hidden from the service is no place for its backups.
        let below = |roots: &[&str]| uses.iter().any(|path| roots.iter().any(|root| path.starts_with(root)));
        let service = context! {
            description => &description, program => wire::PROGRAM, work => self.word, limit => self.limit,
            homes => below(&["/home", "/root"]), temporary => below(&["/var/tmp"]),
        };
        // Shipping comes again in a few minutes by itself.
        let persistent = if self.unit == SHIP { "no" } else { "yes" };
        let timer = context! { description => &description, when => when, persistent => persistent };
        let path = |kind: &str| format!("/etc/systemd/system/{}.{kind}", self.unit);
        let restart = Touch { unit: format!("{}.timer", self.unit), effect: UnitEffect::Restart };
        [
            plain_file(&path("service"), render(include_str!("quorate-backup.service.j2"), service), vec![]),
            plain_file(&path("timer"), render(include_str!("quorate-backup.timer.j2"), timer), vec![restart]),
        ]
    }
}

fn configuration(at: At<'_>) -> Option<String> {
    let (cluster, settings) = (at.cluster, settings(at.cluster));
    let of_kubernetes = || cluster.kubernetes.as_ref()?.backup.as_ref().map(|it| (it.daily, it.weekly));
    let of_files = cluster.files_backup.as_ref().map(|it| (it.daily, it.weekly));
    let (daily, weekly) = settings.map(|it| (it.daily, it.weekly)).or_else(of_kubernetes).or(of_files)?;
    let makers = if settings.is_some() { Backup.hosts(cluster) } else { Snapshots.hosts(cluster) };
    let config = BackupConfig {
        cluster: at.cluster.name.clone(),
        host: at.host.name.to_string(),
        target: match cluster.backups_to()? {
            BackupTo::Directory { path, .. } => BackupTarget::Directory { path: path.clone() },
            BackupTo::S3 { endpoint, bucket, prefix, region, proxy, .. } => BackupTarget::S3 {
                endpoint: endpoint.clone(),
                bucket: bucket.clone(),
                prefix: prefix.clone(),
                region: region.clone(),
                proxy: proxy.clone(),
            },
        },
        keep: Keep { daily, weekly },
        interval_s: settings.map_or(0, |it| it.schedule.interval_s()),
        etcd: at.cluster.etcd_members().into_iter().map(|host| etcd::client(at.cluster, host)).collect(),
        masters: masters(at.cluster).iter().map(|h| h.name.to_string()).collect(),
        shared_etcd: cluster.shares_etcd(),
        files: cluster.files_makers().iter().map(ToString::to_string).collect(),
        makers: makers.iter().map(|h| h.name.to_string()).collect(),
    };
    let text = serde_json::to_string_pretty(&config);
    Some(text.map_or_else(|error| error.to_string(), |text| text + "\n"))
}

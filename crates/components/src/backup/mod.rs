//! Database backups. The hosts create them on systemd timers, and monitoring tracks the age of the last one that passed
//! a test restore.
//!
//! The component runs on the host with the backup directory, or on all members if the target is S3.

pub(crate) mod files;
mod jobs;
pub(crate) mod placement;
pub(crate) mod snapshots;

use std::path::Path;

use model::{Backup as Settings, Cluster, Host};
use wire::backup::STATUS_PATH;
use wire::{FactQuery, Note, Probe, ProbeKind, Resource};

use crate::component::*;
use crate::shared::ids::{self, BACKUP as ID};
use jobs::{
    BACKUP_UNIT, BINLOG_UNIT, FILES_JOB, Job, cluster_backup_dir, has_no_backup_yet, queries, target_config,
    timer_interval, timer_probe, without_timers,
};
use placement::{database_hosts, local_backup_dir, settings};

pub struct Backup;
declare_component!(Backup, DESCRIPTOR, [Monitoring]);

/// The reading that lists empty staging schemas left by interrupted restores.
pub const RESTORE_ORPHANS: &str = "restoreOrphans";

const DESCRIPTOR: Descriptor = Descriptor {
    messages: Messages { english: include_str!("words/en.ftl"), chinese: include_str!("words/zh-CN.ftl") },
    packages: &[Package::plain("mariadb-backup")],
    order: Order {
        after: &[ids::NAMES, ids::IDENTITY, ids::AGENT, ids::GALERA, ids::MARIADB, ids::REPLICATION],
        ..Order::ANY
    },
    ..Descriptor::stateless(ID, Rollout::NonDisruptive)
};

impl Component for Backup {
    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        database_hosts(cluster)
    }

    fn queries(&self, cluster: &Cluster, host: &Host) -> Vec<FactQuery> {
        queries(cluster, host)
    }

    fn desired(&self, at: HostFacts<'_>) -> Vec<Resource> {
        let Some(settings) = settings(at.cluster) else { return vec![] };
        let mut resources = vec![Resource::package("mariadb-backup")];
        resources.extend(target_config(at));
        let scheduled = format!("OnCalendar={}", settings.schedule.on_calendar());
        let mut jobs = vec![
            (
                Job { unit: BACKUP_UNIT, subcommand: "take", description: "a backup of the database", timeout: "12h" },
                scheduled.clone(),
            ),
            (
                Job {
                    unit: BINLOG_UNIT,
                    subcommand: "ship",
                    description: "the database's binary logs, brought over",
                    timeout: "6h",
                },
                timer_interval(settings.binlog_every),
            ),
        ];
        if settings.files.contains(&at.host.name) {
            jobs.push((FILES_JOB, scheduled));
        }
        let mount = at.cluster.storage.as_ref().and_then(|storage| storage.mount_on(&at.host.name));
        for (job, schedule) in &jobs {
            let source_dir = mount.filter(|_| job.unit == FILES_JOB.unit).map(Path::new);
            let used_dirs: Vec<_> = local_backup_dir(at.cluster, at.host).into_iter().chain(source_dir).collect();
            resources.extend(job.unit_files(schedule, &used_dirs));
        }
        resources.extend(jobs.iter().map(|(job, _)| job.timer()));
        resources
    }
}

impl Monitoring for Backup {
    fn probes(&self, cluster: &Cluster, host: &Host) -> Vec<Probe> {
        let Some(settings) = settings(cluster) else { return vec![] };
        let mut probes = vec![probe(cluster, settings), timer_probe(ID, BACKUP_UNIT), timer_probe(ID, BINLOG_UNIT)];
        if settings.files.contains(&host.name) {
            probes.push(timer_probe(ID, FILES_JOB.unit));
        }
        probes
    }

    fn readiness_probes(&self, _cluster: &Cluster, _host: &Host) -> Vec<Probe> {
        // The first backup runs on schedule, or when the operator requests it.
        vec![]
    }

    fn agent_probes(&self, cluster: &Cluster, host: &Host) -> Vec<(Option<HealthCheck>, Probe)> {
        without_timers(self.probes(cluster, host))
    }

    fn remarks(&self, _cluster: &Cluster, reports: &Reports) -> Vec<Note> {
        has_no_backup_yet(reports, ID, "latest").then(|| Note::new("backup-none-yet")).into_iter().collect()
    }
}

fn probe(cluster: &Cluster, settings: &Settings) -> Probe {
    Probe {
        component: ID.to_owned(),
        name: "fresh".to_owned(),
        kind: ProbeKind::Backup {
            status: STATUS_PATH.into(),
            interval_s: settings.schedule.interval_s(),
            directory: cluster_backup_dir(cluster),
            binlogs_every_s: Some(u64::from(settings.binlog_every) * 60),
        },
    }
}

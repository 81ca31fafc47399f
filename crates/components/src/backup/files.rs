//! Backups of the shared files by control hosts, in a cluster without database backups.

use std::path::Path;

use model::{Cluster, Host};
use wire::{FactQuery, Note, Probe, ProbeKind, Resource};

use super::jobs::{self, FILES_JOB, cluster_backup_dir, has_no_backup_yet, target_config, timer_probe, without_timers};
use super::placement::{self, local_backup_dir};
use crate::component::*;
use crate::shared::ids::{self, FILES_BACKUP as ID};

pub struct Files;
declare_component!(Files, DESCRIPTOR, [Monitoring]);

const DESCRIPTOR: Descriptor = Descriptor {
    order: Order { after: &[ids::NAMES, ids::IDENTITY, ids::AGENT], ..Order::ANY },
    ..Descriptor::stateless(ID, Rollout::NonDisruptive)
};

impl Component for Files {
    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        cluster.files_backup.iter().flat_map(|files| &files.hosts).filter_map(|host| cluster.host(host)).collect()
    }

    fn queries(&self, cluster: &Cluster, host: &Host) -> Vec<FactQuery> {
        jobs::queries(cluster, host)
    }

    fn desired(&self, at: HostFacts<'_>) -> Vec<Resource> {
        let Some(settings) = &at.cluster.files_backup else { return vec![] };
        let mount = at.cluster.storage.as_ref().and_then(|storage| storage.mount_on(&at.host.name));
        let used_dirs: Vec<_> = local_backup_dir(at.cluster, at.host).into_iter().chain(mount.map(Path::new)).collect();
        let config = (!placement::snapshot_hosts(at.cluster).contains(&at.host)).then(|| target_config(at));
        let schedule = format!("OnCalendar={}", settings.schedule.on_calendar());
        config
            .into_iter()
            .flatten()
            .chain(FILES_JOB.unit_files(&schedule, &used_dirs))
            .chain([FILES_JOB.timer()])
            .collect()
    }
}

impl Monitoring for Files {
    fn probes(&self, cluster: &Cluster, _host: &Host) -> Vec<Probe> {
        let probe = |settings: &model::FilesBackup| Probe {
            component: ID.to_owned(),
            name: "fresh".to_owned(),
            kind: ProbeKind::FilesBackup {
                interval_s: settings.schedule.interval_s(),
                directory: cluster_backup_dir(cluster),
            },
        };
        cluster.files_backup.iter().map(probe).chain([timer_probe(ID, FILES_JOB.unit)]).collect()
    }

    fn readiness_probes(&self, _cluster: &Cluster, _host: &Host) -> Vec<Probe> {
        vec![]
    }

    fn agent_probes(&self, cluster: &Cluster, host: &Host) -> Vec<(Option<HealthCheck>, Probe)> {
        without_timers(self.probes(cluster, host))
    }

    fn remarks(&self, _cluster: &Cluster, reports: &Reports) -> Vec<Note> {
        has_no_backup_yet(reports, ID, "files").then(|| Note::new("files-none-yet")).into_iter().collect()
    }
}

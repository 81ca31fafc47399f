//! Backups of the shared files by control hosts, where no database is backed up beside which they could be made.

use std::collections::BTreeMap;
use std::path::Path;

use model::{Cluster, Host, HostName};
use wire::{FactQuery, Note, Probe, ProbeKind, ProbeReport, Resource};

use super::jobs::{self, FILES, folder, none_yet, timer_probe, told, without_timers};
use super::placement::{self, kept_in};
use crate::component::{At, Component, VerdictName};
use crate::shared::ids::FILES_BACKUP as ID;

pub struct Files;

impl Component for Files {
    fn id(&self) -> &'static str {
        ID
    }

    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        cluster.files_backup.iter().flat_map(|files| &files.hosts).filter_map(|host| cluster.host(host)).collect()
    }

    fn queries(&self, cluster: &Cluster, host: &Host) -> Vec<FactQuery> {
        jobs::queries(cluster, host)
    }

    fn desired(&self, at: At<'_>) -> Vec<Resource> {
        let Some(settings) = &at.cluster.files_backup else { return vec![] };
        let mount = at.cluster.storage.as_ref().and_then(|storage| storage.mount_on(&at.host.name));
        let uses: Vec<_> = kept_in(at.cluster, at.host).into_iter().chain(mount.map(Path::new)).collect();
        let told = (!placement::snapshot_hosts(at.cluster).contains(&at.host)).then(|| told(at));
        let when = format!("OnCalendar={}", settings.schedule.on_calendar());
        told.into_iter().flatten().chain(FILES.files(&when, &uses)).chain([FILES.timer()]).collect()
    }

    fn after(&self) -> &'static [&'static str] {
        &["names", "identity", "agent"]
    }

    fn probes(&self, cluster: &Cluster, _host: &Host) -> Vec<Probe> {
        let probe = |settings: &model::FilesBackup| Probe {
            component: ID.to_owned(),
            name: "fresh".to_owned(),
            kind: ProbeKind::FilesBackup { interval_s: settings.schedule.interval_s(), directory: folder(cluster) },
        };
        cluster.files_backup.iter().map(probe).chain([timer_probe(ID, FILES.unit)]).collect()
    }

    fn remarks(&self, _cluster: &Cluster, reports: &BTreeMap<HostName, Vec<ProbeReport>>) -> Vec<Note> {
        none_yet(reports, ID, "files").then(|| Note::new("files-none-yet")).into_iter().collect()
    }

    fn watched(&self, cluster: &Cluster, host: &Host) -> Vec<(Option<VerdictName>, Probe)> {
        without_timers(self.probes(cluster, host))
    }

    fn awaits(&self, _cluster: &Cluster, _host: &Host) -> Vec<Probe> {
        vec![]
    }
}

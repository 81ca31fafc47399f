//! NFS mounts: their configuration, and the check of an external server (R517-7).

use minijinja::context;
use model::{Cluster, Host, PlatformKind};
use wire::query::{self, Query};
use wire::storage::nfs::{CONFIGURATION, Export, ExportCheck, LockTestResult, STATD_UNIT};
use wire::storage::{MOUNT_DIR, MOUNT_UNIT, MOUNT_WATCH_UNIT, nfs_server};
use wire::{FactQuery, Note, Resource, UnitEffect, UnitTrigger};

use super::watcher;
use crate::component::{Finding, HostFacts, Severity};
pub(crate) use crate::shared::nfs::{external, mounted_export};
use crate::shared::{agent_config, directory, plain_file, render};

/// The package that provides NFSv3 locking.
const PACKAGE: &str = "nfs-common";
/// The round-trip time above which preflight warns. Writing a small file takes at least four round trips.
const MAX_ROUND_TRIP_US: u64 = 5_000;

/// The first two hosts that mount the export test each other's locks.
fn export_check(cluster: &Cluster, host: &Host) -> Option<ExportCheck> {
    let pair: Vec<_> = cluster.storage.as_ref()?.mounts().iter().flat_map(|mount| &mount.hosts).take(2).collect();
    let partner = pair.iter().find(|other| ***other != host.name).filter(|_| pair.contains(&&host.name));
    Some(ExportCheck {
        export: external(cluster)?,
        host: host.name.to_string(),
        partner: partner.map(ToString::to_string),
    })
}

fn statd_query() -> Query<bool> {
    query::exists("/usr/sbin/rpc.statd")
}

pub(super) fn queries(cluster: &Cluster, host: &Host) -> Option<Vec<FactQuery>> {
    // The cluster's own server cannot be test-mounted before it is deployed.
    if cluster.nfs_server().is_some() {
        return Some(vec![query::kernel((0, 0), vec!["nfsv4".to_owned()]).into()]);
    }
    Some(vec![FactQuery::Export(export_check(cluster, host)?), statd_query().into()])
}

pub(super) fn findings(at: HostFacts<'_>) -> Vec<Finding> {
    let Some(request) = export_check(at.cluster, at.host) else { return vec![] };
    let finding = |severity, note, of_cluster| Finding { severity, note, is_cluster_wide: of_cluster };
    let found = match at.fact(&query::export(request.clone())) {
        Some(Some(Ok(found))) => found,
        Some(Some(Err(note))) => return vec![finding(Severity::Error, note.clone(), false)],
        _ => return vec![],
    };
    let note = |code: &str| Note::new(code).with("export", request.export.source());
    let mut findings = vec![finding(Severity::Info, note("export-mounts").with("version", &found.version), true)];
    if !found.root_stays {
        let needs_root_access = at.cluster.platform.is_some_and(|platform| platform.kind == PlatformKind::Rainbond);
        findings.push(finding(
            if needs_root_access { Severity::Error } else { Severity::Warning },
            note("export-squashes"),
            false,
        ));
    }
    findings.extend(match (&found.locks, &request.partner) {
        (LockTestResult::Refused(error), _) => {
            Some(finding(Severity::Error, note("export-no-locks").with("error", error), false))
        }
        (LockTestResult::Doubled, _) => Some(finding(Severity::Error, note("export-locks-doubled"), true)),
        (LockTestResult::Exclusive, _) => Some(finding(Severity::Info, note("export-locks"), true)),
        (LockTestResult::Untried, _) => {
            Some(finding(Severity::Warning, note("export-locks-untried").with("unit", STATD_UNIT), true))
        }
        (LockTestResult::Granted, Some(partner)) => {
            Some(finding(Severity::Info, note("export-locks-alone").with("partner", partner), false))
        }
        (LockTestResult::Granted, None) => None,
    });
    // Some servers do not report their size.
    if found.disk.size > 0 && found.disk.is_nearly_full() {
        findings.push(finding(Severity::Warning, note("export-filling").with("used", found.disk.used_percent()), true));
    }
    if found.round_trip_us > MAX_ROUND_TRIP_US {
        findings.push(finding(Severity::Warning, note("export-far").with("ms", found.round_trip_us / 1000), false));
    }
    findings
}

/// The mount's resources, except the states of its two units.
pub(super) fn desired(at: HostFacts<'_>, export: &Export, path: &str) -> Vec<Resource> {
    let restart = || vec![UnitTrigger { unit: MOUNT_UNIT.to_owned(), effect: UnitEffect::Restart }];
    let needs_statd = export.needs_statd();
    let local_server = at.cluster.nfs_server().filter(|server| server.host == at.host.name).map(|_| nfs_server::UNIT);
    let values = context! {
        program => wire::PROGRAM, path, watch => MOUNT_WATCH_UNIT, statd => needs_statd.then_some(STATD_UNIT), local_server,
    };
    let unit = render(include_str!("export.service.j2"), values);
    let package = (needs_statd && at.fact(&statd_query()) != Some(&true)).then(|| Resource::package(PACKAGE));
    let own = [
        directory(MOUNT_DIR, "root", "root", 0o755),
        watcher::configuration(at, MOUNT_DIR),
        plain_file(CONFIGURATION, agent_config::to_json(export), restart()),
        Resource::MountPoint { path: path.into() },
        watcher::unit(Some(MOUNT_UNIT)),
        plain_file(&format!("/etc/systemd/system/{MOUNT_UNIT}"), unit, restart()),
    ];
    package.into_iter().chain(own).collect()
}

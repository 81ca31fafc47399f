//! Checks the disks that engines already use, in a running cluster or for an existing server.

use std::collections::BTreeSet;

use model::{Cluster, Host};
use wire::query::{self, Query};
use wire::{Disk, Note, ProbeKind};

use super::{Check, Severity};

/// Queries the directories whose disk usage the host's components probe.
pub(super) fn queries(cluster: &Cluster, host: &Host) -> Vec<Query<Option<Disk>>> {
    let probes = crate::health::probes(cluster, host);
    let directories: BTreeSet<_> = probes
        .into_iter()
        .filter_map(|p| match p.kind {
            ProbeKind::Disk { directory } => Some(directory),
            _ => None,
        })
        .collect();
    directories.into_iter().map(query::disk).collect()
}

pub(super) fn check(check: &mut Check<'_>) {
    for (host, facts) in check.hosts() {
        let mut reported = BTreeSet::new();
        for query in queries(check.cluster, host) {
            let Some(Some(disk)) = facts.get(&query) else { continue };
            // Several engines on one disk are one finding.
            if disk.is_nearly_full() && reported.insert(&disk.mount) {
                let note = Note::new("preflight-disk-filling").with("mount", disk.mount.display());
                let logs = disk.logs >> 20;
                let note = note.with("logs", if logs == 0 { "none".to_owned() } else { logs.to_string() });
                let note = note.with("used", disk.used_percent()).with("free", disk.free >> 20);
                check.add_for_host(Severity::Warning, host, note);
            }
        }
    }
}

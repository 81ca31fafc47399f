//! Checks that the backup directory would outlive the data that it protects.

use std::collections::BTreeMap;

use components::local_backup_directory;
use model::{Cluster, HostName};
use wire::{Facts, Note, query};

use super::{Check, Severity};

/// systemd deletes old files in this directory (tmpfiles.d(5)).
const AUTO_CLEANED_DIRECTORY: &str = "/var/tmp";

pub(super) fn check(check: &mut Check<'_>) {
    for (host, facts) in check.hosts() {
        let Some(path) = local_backup_directory(check.cluster, host) else { continue };
        let warn = |code: &str| Note::new(code).with("path", path.display());
        if path.starts_with(AUTO_CLEANED_DIRECTORY) {
            check.add_for_host(Severity::Warning, host, warn("preflight-backup-cleared"));
        }
        match facts.get(&query::directory(path)) {
            Some(directory) if !directory.exists => {
                check.add_for_host(Severity::Warning, host, warn("preflight-backup-missing"));
            }
            Some(directory) if directory.own_disk => {
                check.add_for_host(Severity::Warning, host, warn("preflight-backup-own-disk"));
            }
            _ => {}
        }
    }
}

/// A note for the first reachable host that lacks the backup directory.
pub fn missing_backup_directory(cluster: &Cluster, facts: &BTreeMap<HostName, Facts>) -> Option<Note> {
    cluster.hosts.iter().find_map(|host| {
        let path = local_backup_directory(cluster, host)?;
        let missing = !facts.get(&host.name)?.get(&query::directory(path))?.exists;
        missing.then(|| Note::new("plan-backup-missing").with("host", &host.name).with("path", path.display()))
    })
}

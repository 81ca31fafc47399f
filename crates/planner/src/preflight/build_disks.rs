//! Build hosts should use SSDs (R517-5). Only a warning, because virtual disks often report themselves as rotational.

use model::reserved::IMAGE_DIRECTORIES;
use model::{Host, Role};
use wire::query::{self, Query};
use wire::{Disk, Note};

use super::{Check, Severity};

pub(super) fn queries(host: &Host) -> Vec<Query<Option<Disk>>> {
    if host.roles.contains(&Role::Build) { IMAGE_DIRECTORIES.map(query::disk).into() } else { vec![] }
}

pub(super) fn check(check: &mut Check<'_>) {
    for (host, facts) in check.hosts() {
        let disk = queries(host).into_iter().find_map(|query| facts.get(&query)?.as_ref());
        if let Some(disk) = disk.filter(|disk| disk.rotational) {
            let note = Note::new("preflight-build-disk-rotational").with("mount", disk.mount.display());
            check.add_for_host(Severity::Warning, host, note);
        }
    }
}

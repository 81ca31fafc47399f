//! What keeps an image of the engines from running on a host, whatever its distribution is called.

use std::path::Path;

use wire::engines::ENGINES;
use wire::query::{self, Output, Query};
use wire::{FactQuery, Facts, Note};

use super::Severity;

/// The oldest systemd that runs a unit in an image as it is written here.
const SYSTEMD: u32 = 239;
const FAPOLICYD_RULES: &str = "/etc/fapolicyd/rules.d/25-quorate.rules";
const FAPOLICYD: &str = "fapolicyd.service";
const MOUNTS: &str = "/proc/self/mounts";

fn systemd_version() -> Query<Output> {
    query::printed(["systemctl", "--version"].map(str::to_owned).to_vec(), None)
}

pub(super) fn queries() -> [FactQuery; 4] {
    [
        systemd_version().into(),
        query::file(MOUNTS).into(),
        query::unit(FAPOLICYD).into(),
        query::exists(FAPOLICYD_RULES).into(),
    ]
}

pub(super) fn obstacles(facts: &Facts) -> impl Iterator<Item = (Severity, Note)> {
    let refuses = facts.get(&query::unit(FAPOLICYD)).is_some_and(|unit| unit.active == "active")
        && facts.get(&query::exists(FAPOLICYD_RULES)) != Some(&true);
    let systemd = facts.get(&systemd_version()).and_then(|printed| too_old(printed.as_ref().ok()?));
    let mounts = facts.get(&query::file(MOUNTS)).and_then(|table| noexec(table.as_ref()?));
    let errors = systemd.into_iter().chain(mounts);
    errors.map(|note| (Severity::Error, note)).chain(refuses.then(|| (Severity::Warning, fapolicyd())))
}

fn too_old(printed: &str) -> Option<Note> {
    let version: u32 = printed.split_whitespace().nth(1)?.split(|c: char| !c.is_ascii_digit()).next()?.parse().ok()?;
    (version < SYSTEMD).then(|| Note::new("preflight-systemd-old").with("version", version).with("oldest", SYSTEMD))
}

fn noexec(table: &str) -> Option<Note> {
    let mounts = table.lines().filter_map(|line| line.split(' ').nth(1).zip(line.split(' ').nth(3)));
    let above = mounts.filter(|(point, _)| Path::new(ENGINES).starts_with(point));
    let (point, options) = above.max_by_key(|(point, _)| point.len())?;
    options.split(',').any(|option| option == "noexec").then(|| Note::new("preflight-noexec").with("mount", point))
}

fn fapolicyd() -> Note {
    let allow =
        format!("printf 'allow perm=any all : dir=%s/\\n' {ENGINES} {} {}", wire::engines::PROGRAMS, wire::HELPER_DIR);
    Note::new("preflight-fapolicyd").with("lines", format!("{allow} > {FAPOLICYD_RULES}\nfagenrules --load"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_mount_counts_that_the_image_would_lie_on() {
        let refused = |table: &str| noexec(table).map(|note| note.to_string());
        let table = "a / ext4 rw 0 0\nb /op ext4 noexec 0 0\nc /opt xfs rw,noexec 0 0\n";
        assert_eq!(refused(table).unwrap(), "preflight-noexec mount=/opt");
        assert_eq!(refused(&format!("{table}d /opt/quorate xfs rw 0 0\n")), None);
        assert_eq!(refused(&table.replace("/opt", "/tmp")), None);
    }
}

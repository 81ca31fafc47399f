//! Checks whether a host can run an engine image, regardless of its distribution.

use std::path::Path;

use model::Cluster;
use wire::engines::IMAGES_DIR;
use wire::query::{self, Output, Query};
use wire::{FactQuery, Facts, Note};

/// The oldest systemd that supports Quorate's units for an engine image.
const MIN_SYSTEMD_VERSION: u32 = 239;
const FAPOLICYD_RULES: &str = "/etc/fapolicyd/rules.d/25-quorate.rules";
const FAPOLICYD_UNIT: &str = "fapolicyd.service";
const MOUNTS: &str = "/proc/self/mounts";

fn systemd_version() -> Query<Output> {
    query::printed(["systemctl", "--version"].map(str::to_owned).to_vec(), None)
}

pub(crate) fn queries() -> [FactQuery; 4] {
    [
        systemd_version().into(),
        query::file(MOUNTS).into(),
        query::unit(FAPOLICYD_UNIT).into(),
        query::file(FAPOLICYD_RULES).into(),
    ]
}

pub(crate) fn incompatibilities(facts: &Facts) -> impl Iterator<Item = Note> {
    let systemd = facts.get(&systemd_version()).and_then(|printed| systemd_version_error(printed.as_ref().ok()?));
    let mounts = facts.get(&query::file(MOUNTS)).and_then(|table| noexec_error(table.as_ref()?));
    systemd.into_iter().chain(mounts)
}

fn systemd_version_error(printed: &str) -> Option<Note> {
    let version: u32 = printed.split_whitespace().nth(1)?.split(|c: char| !c.is_ascii_digit()).next()?.parse().ok()?;
    (version < MIN_SYSTEMD_VERSION)
        .then(|| Note::new("preflight-systemd-old").with("version", version).with("oldest", MIN_SYSTEMD_VERSION))
}

fn noexec_error(table: &str) -> Option<Note> {
    let mounts = table.lines().filter_map(|line| line.split(' ').nth(1).zip(line.split(' ').nth(3)));
    let ancestors = mounts.filter(|(point, _)| Path::new(IMAGES_DIR).starts_with(point));
    let (point, options) = ancestors.max_by_key(|(point, _)| point.len())?;
    options.split(',').any(|option| option == "noexec").then(|| Note::new("preflight-noexec").with("mount", point))
}

/// A warning with the rules that a running fapolicyd needs, unless it has all of them.
pub(crate) fn fapolicyd_warning(cluster: &Cluster, facts: &Facts) -> Option<Note> {
    facts.get(&query::unit(FAPOLICYD_UNIT)).filter(|unit| unit.active == "active")?;
    let directories =
        [&[IMAGES_DIR, wire::engines::BIN_DIR, wire::HELPER_DIR], components::binary_directories(cluster)].concat();
    let rules = facts.get(&query::file(FAPOLICYD_RULES)).and_then(Option::as_deref).unwrap_or_default();
    if directories.iter().all(|directory| rules.contains(&format!("dir={directory}/"))) {
        return None;
    }
    let allow = format!("printf 'allow perm=any all : dir=%s/\\n' {}", directories.join(" "));
    Some(Note::new("preflight-fapolicyd").with("lines", format!("{allow} > {FAPOLICYD_RULES}\nfagenrules --load")))
}

#[cfg(test)]
mod tests {
    use wire::Fact;
    use wire::facts::UnitFacts;

    use super::*;

    #[test]
    fn fapolicyd_must_also_allow_the_binaries_of_kubernetes() {
        let kubernetes = model::parse(include_str!("../../../examples/kubernetes.yaml")).unwrap();
        let plain = Cluster { kubernetes: None, ..kubernetes.clone() };
        let warning = |cluster, directories: &[&str]| {
            let rules = directories.iter().map(|it| format!("allow perm=any all : dir={it}/\n")).collect();
            let unit = UnitFacts { active: "active".to_owned(), ..UnitFacts::default() };
            let answers = [
                (FactQuery::from(query::unit(FAPOLICYD_UNIT)).key(), Fact::Unit(unit)),
                (FactQuery::from(query::file(FAPOLICYD_RULES)).key(), Fact::File(Some(rules))),
            ];
            fapolicyd_warning(cluster, &Facts { answers: answers.into(), ..Facts::default() })
                .map(|note| note.to_string())
        };
        let all = [IMAGES_DIR, wire::engines::BIN_DIR, wire::HELPER_DIR, wire::kubernetes::RELEASES, "/opt/cni/bin"];
        assert!(warning(&plain, &[]).is_some());
        assert_eq!(warning(&plain, &all[..3]), None);
        assert!(warning(&kubernetes, &all[..3]).unwrap().contains(&all.join(" ")));
        assert_eq!(warning(&kubernetes, &all), None);
        assert_eq!(fapolicyd_warning(&kubernetes, &Facts::default()), None);
    }

    #[test]
    fn noexec_is_checked_on_the_mount_of_the_image() {
        let refused = |table: &str| noexec_error(table).map(|note| note.to_string());
        let table = "a / ext4 rw 0 0\nb /op ext4 noexec 0 0\nc /opt xfs rw,noexec 0 0\n";
        assert_eq!(refused(table).unwrap(), "preflight-noexec mount=/opt");
        assert_eq!(refused(&format!("{table}d /opt/quorate xfs rw 0 0\n")), None);
        assert_eq!(refused(&table.replace("/opt", "/tmp")), None);
    }
}

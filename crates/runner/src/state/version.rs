//! Compares this binary's version with the hosts' records before a change. Each host also checks every request.

use std::collections::BTreeMap;

use model::HostName;
use wire::version::VersionRecord;
use wire::{Facts, Note};

/// Fails if this binary is too old to change one of the hosts.
pub fn require_may_change(facts: &BTreeMap<HostName, Facts>) -> Result<(), Note> {
    require_records_allow_change(records(facts))
}

pub(crate) fn require_records_allow_change<'r>(records: impl Iterator<Item = &'r VersionRecord>) -> Result<(), Note> {
    let current = VersionRecord::current();
    newest_first(records).into_iter().try_for_each(|recorded| current.require_may_change(recorded))
}

/// A warning if `apply` would downgrade one of the hosts, or upgrade the cluster from Quorate 0.1.
pub fn change_warning(facts: &BTreeMap<HostName, Facts>) -> Option<Note> {
    match newest_first(records(facts)).first() {
        Some(newest) => VersionRecord::current().downgrade_warning(newest),
        None => facts.values().any(|facts| facts.state.is_some()).then(|| Note::new("version-upgrade-final")),
    }
}

fn records(facts: &BTreeMap<HostName, Facts>) -> impl Iterator<Item = &VersionRecord> {
    facts.values().filter_map(|facts| facts.version.as_ref())
}

fn newest_first<'r>(records: impl Iterator<Item = &'r VersionRecord>) -> Vec<&'r VersionRecord> {
    let mut records: Vec<_> = records.collect();
    records.sort_by(|one, other| other.version.cmp(&one.version));
    records
}

//! Compares this binary's version with the hosts' records before a change. Each host also checks every request.

use std::collections::BTreeMap;

use model::HostName;
use wire::version::VersionRecord;
use wire::{Facts, Note};

/// Fails if this binary is too old to change one of the hosts.
pub fn require_may_change(facts: &BTreeMap<HostName, Facts>) -> Result<(), Note> {
    let current = VersionRecord::current();
    newest_first(facts).into_iter().try_for_each(|recorded| current.require_may_change(recorded))
}

/// A warning if `apply` would downgrade one of the hosts, or upgrade the cluster from Quorate 0.1.
pub fn change_warning(facts: &BTreeMap<HostName, Facts>) -> Option<Note> {
    match newest_first(facts).first() {
        Some(newest) => VersionRecord::current().downgrade_warning(newest),
        None => facts.values().any(|facts| facts.state.is_some()).then(|| Note::new("version-upgrade-final")),
    }
}

fn newest_first(facts: &BTreeMap<HostName, Facts>) -> Vec<&VersionRecord> {
    let mut records: Vec<_> = facts.values().filter_map(|facts| facts.version.as_ref()).collect();
    records.sort_by(|one, other| other.version.cmp(&one.version));
    records
}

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

/// A warning if a later version last changed one of the hosts.
pub fn downgrade_warning(facts: &BTreeMap<HostName, Facts>) -> Option<Note> {
    VersionRecord::current().downgrade_warning(newest_first(facts).first()?)
}

fn newest_first(facts: &BTreeMap<HostName, Facts>) -> Vec<&VersionRecord> {
    let mut records: Vec<_> = facts.values().filter_map(|facts| facts.version.as_ref()).collect();
    records.sort_by(|one, other| other.version.cmp(&one.version));
    records
}

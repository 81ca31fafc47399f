//! Derives the entries for roles that are acquired, moved and released.

use std::collections::HashMap;

use wire::Note;
use wire::history::{Event, Record};

use super::Records;
use super::causes::POLLING_MS;
use super::entry::{Entry, Kind};
use crate::WRITER;

/// A role release and an acquisition within this time count as one move.
const MOVE_MS: i64 = 30_000;

/// The times at which each host became unreachable (`true`) or reachable.
struct Reachability<'a>(HashMap<&'a str, Vec<(i64, bool)>>);

impl<'a> Reachability<'a> {
    fn new(observed: &'a [Entry]) -> Self {
        let mut changes: HashMap<_, Vec<_>> = HashMap::new();
        for entry in observed.iter().filter(|entry| matches!(entry.kind, Kind::HostUnreachable | Kind::HostReachable)) {
            let Some(host) = entry.host.as_deref() else { continue };
            changes.entry(host).or_default().push((entry.at_ms, entry.kind == Kind::HostUnreachable));
        }
        Self(changes)
    }

    /// Looks ahead, because keepalived reacts before the recorders do.
    fn is_unreachable(&self, host: &str, at_ms: i64) -> bool {
        let Some(changes) = self.0.get(host) else { return false };
        let known = changes.partition_point(|(changed_ms, _)| *changed_ms <= at_ms + POLLING_MS);
        changes[..known].last().is_some_and(|(_, is_unreachable)| *is_unreachable)
    }
}

/// `observed` has the entries about hosts, sorted by time.
pub(super) fn entries(records: &Records<'_>, observed: &[Entry]) -> Vec<Entry> {
    let reachability = Reachability::new(observed);
    let mut entries: Vec<Option<Entry>> = Vec::new();
    let mut holders: HashMap<&str, &str> = HashMap::new();
    let mut releases: HashMap<&str, usize> = HashMap::new();
    // For a virtual IP, the host that also has it on the other side of a partition.
    let mut duplicates: HashMap<&str, &str> = HashMap::new();
    for &Record { at_ms, host, event } in &records.sorted {
        let is_unreachable = |host: &str| reachability.is_unreachable(host, *at_ms);
        let entry = |kind, note, role: &str, host: &str| Some(role_entry(*at_ms, kind, note, role).with_host(host));
        let moved = |role: &str, from: &str, to: &str| {
            let kind = if role == WRITER { Kind::Failover } else { Kind::RoleAcquired };
            entry(kind, Note::new("history-role-moved").with("from", from).with("to", to), role, to)
        };
        match event {
            Event::Booted => duplicates.retain(|_, duplicate| duplicate != host),
            Event::RoleHeld(role) if duplicates.get(role.as_str()) != Some(&host.as_str()) => {
                holders.insert(role, host);
            }
            Event::RoleAcquired(role) => {
                let previous = holders.get(role.as_str()).copied().filter(|previous| previous != host);
                let unreleased = previous.filter(|_| role.starts_with("vip-") && !releases.contains_key(role.as_str()));
                if let Some(holder) = unreleased.filter(|holder| is_unreachable(host) && !is_unreachable(holder)) {
                    duplicates.insert(role, host);
                    let note = Note::new("history-address-duplicated").with("host", host).with("holder", holder);
                    entries.push(entry(Kind::RoleAcquired, note, role, host));
                    continue;
                }
                duplicates.remove(role.as_str());
                duplicates.extend(unreleased.map(|previous| (role.as_str(), previous)));
                if let Some(index) = releases.remove(role.as_str()) {
                    entries[index].take_if(|release| at_ms - release.at_ms <= MOVE_MS);
                }
                holders.insert(role, host);
                entries.push(match previous {
                    Some(previous) => moved(role, previous, host),
                    None => entry(Kind::RoleAcquired, Note::new("history-role-acquired").with("to", host), role, host),
                });
            }
            // The entry for the other host's acquisition covers this.
            Event::RoleReleased(role) if holders.get(role.as_str()).is_some_and(|holder| holder != host) => {
                duplicates.retain(|name, duplicate| (*name, *duplicate) != (role, host));
            }
            // When a partition ends, either of the two hosts may keep the address.
            Event::RoleReleased(role) => match duplicates.remove(role.as_str()).filter(|it| !is_unreachable(it)) {
                Some(successor) => {
                    holders.insert(role, successor);
                    entries.push(moved(role, host, successor));
                }
                None => {
                    holders.insert(role, host);
                    releases.insert(role, entries.len());
                    let note = Note::new("history-role-released").with("from", host);
                    entries.push(entry(Kind::RoleReleased, note, role, host));
                }
            },
            _ => {}
        }
    }
    entries.into_iter().flatten().collect()
}

fn role_entry(at_ms: i64, kind: Kind, note: Note, role: &str) -> Entry {
    let note = match role.strip_prefix("vip-") {
        Some(endpoint) => note.with("type", "address").with("name", endpoint),
        None if role == WRITER => note.with("type", WRITER),
        None => note.with("type", "other").with("component", role_component(role)),
    };
    Entry::new(at_ms, kind, note.with("role", role)).with_component(&role_component(role))
}

fn role_component(role: &str) -> String {
    match role.split_once('-') {
        Some(("vip", _)) => components::VIP.to_owned(),
        Some(("service", name)) => components::service_leaf(name),
        _ if role == WRITER => model::Capability::Database.id().to_owned(),
        _ => role.to_owned(),
    }
}

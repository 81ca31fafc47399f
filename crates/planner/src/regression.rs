//! Checks that a cluster has recovered from a host's reboot. A cluster that was degraded before may stay degraded.

use model::HostName;
use wire::{HEALING, Note};

use crate::health::{CapabilityHealth, ComponentHealth, Health, MAINTENANCE_CODE, State};
use crate::pending::RUN_IN_PROGRESS;

/// The capabilities, components and hosts that are worse `now` than `before` the reboot of `rebooted`.
///
/// Notes are compared by code, because their arguments contain times, counts and the hosts of active roles.
pub fn after_reboot(before: &Health, now: &Health, rebooted: &HostName) -> Vec<String> {
    let was_reached = |host: &HostName| before.hosts.iter().any(|previous| previous.host == *host && previous.reached);
    let mut worse = worse_capabilities(&before.capabilities, &now.capabilities);
    for component in &now.components {
        let previous = before.components.iter().find(|previous| previous.component == component.component);
        // If the host was not probed before, no fault of its members is known to be old.
        if !has_rejoined(previous.filter(|_| was_reached(rebooted)), component, rebooted)
            || others_are_worse(previous, component, rebooted)
        {
            worse.push(component.component.clone());
        }
    }
    let missing = now.hosts.iter().filter(|it| !it.reached && (it.host == *rebooted || was_reached(&it.host)));
    worse.extend(missing.map(|it| it.host.to_string()));
    let pending = now.owed.iter().filter(|note| note.code != RUN_IN_PROGRESS && !has_code(&before.owed, note));
    worse.extend(pending.map(|note| note.code.clone()));
    worse
}

fn has_code<'n>(notes: impl IntoIterator<Item = &'n Note>, note: &Note) -> bool {
    notes.into_iter().any(|other| other.code == note.code)
}

/// Services are compared separately: one that is down would otherwise hide all others of its capability.
fn worse_capabilities(before: &[CapabilityHealth], now: &[CapabilityHealth]) -> Vec<String> {
    let mut worse = Vec::new();
    for it in now {
        let previous =
            before.iter().find(|previous| previous.capability == it.capability && previous.service == it.service);
        let is_worse = previous.map_or(it.state != State::Healthy, |previous| {
            let has_new_note = it.notes.iter().any(|note| !has_code(&previous.notes, note));
            it.state > previous.state
                || it.margin < previous.margin
                || (previous.state == State::Degraded && has_new_note)
        });
        let parts = worse_capabilities(previous.map_or(&[], |previous| previous.parts.as_slice()), &it.parts);
        if is_worse && parts.is_empty() {
            worse.push(components::Subject { capability: it.capability, service: it.service.clone() }.id());
        }
        worse.extend(parts);
    }
    worse
}

fn notes_on<'c>(component: &'c ComponentHealth, host: &'c HostName) -> impl Iterator<Item = &'c Note> {
    component.notes.iter().filter(move |(on, _)| on == host).map(|(_, note)| note)
}

/// Whether the member on the rebooted host works, or has only the faults that it had before.
fn has_rejoined(previous: Option<&ComponentHealth>, now: &ComponentHealth, host: &HostName) -> bool {
    // Healing and maintenance are temporary, so the next reboot waits for them even if they began before this one.
    if notes_on(now, host).any(|note| [HEALING, MAINTENANCE_CODE].contains(&note.code.as_str())) {
        return false;
    }
    let only_old_notes =
        notes_on(now, host).all(|note| previous.is_some_and(|previous| has_code(notes_on(previous, host), note)));
    match (previous.is_some_and(|previous| previous.failed.contains(host)), now.failed.contains(host)) {
        (false, true) => false,
        (true, false) => true,
        _ => only_old_notes,
    }
}

/// Whether the members on the other hosts have new faults. Warnings are counted across hosts, because some belong to an
/// active role and move with it.
fn others_are_worse(previous: Option<&ComponentHealth>, now: &ComponentHealth, rebooted: &HostName) -> bool {
    let (failed, notes) =
        previous.map(|previous| (previous.failed.as_slice(), previous.notes.as_slice())).unwrap_or_default();
    let is_compared = |host: &HostName| host != rebooted && !failed.contains(host);
    let warnings = || now.notes.iter().filter(|(host, _)| is_compared(host)).map(|(_, note)| &note.code);
    let count_before = |code: &String| notes.iter().filter(|(_, note)| note.code == *code).count();
    now.failed.iter().any(is_compared)
        || warnings().any(|code| warnings().filter(|other| *other == code).count() > count_before(code))
}

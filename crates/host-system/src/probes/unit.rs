//! Probes whether systemd reports a unit as active.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use net::probes::{PROBE_TIMEOUT, ProbeResult};
use wire::{Note, UnitFacts, code};

use crate::{command, processes, systemd};

/// How long an "active" result is cached while the unit's processes keep running, so that a daemon need not start
/// `systemctl` in every probe round. A unit that stops loses its processes, and is queried again immediately.
const CACHE_TTL: Duration = Duration::from_secs(30);

/// The same for a comparison's result. It only has to last until the probes of a run without changes, and must not hide
/// a stopping unit from the guard.
const COMPARISON_TTL: Duration = Duration::from_secs(1);

/// Active units, with the invocation ID and the time at which the entry expires.
static ACTIVE: Mutex<BTreeMap<String, (String, Instant)>> = Mutex::new(BTreeMap::new());

pub fn probe_active(unit: &str) -> ProbeResult {
    // Read before systemd is queried, so that its reply is about this invocation or a later one.
    let invocation_id = running_invocation(unit);
    if is_cached(unit, invocation_id.as_deref()) {
        return ProbeResult::passed().with_reading("state", "active");
    }
    let result =
        assess_state(unit, active_state(unit), || invocation_id.is_some() && running_invocation(unit) == invocation_id);
    // Also after a timeout: starting `systemctl` in every round would keep a busy host busy.
    if let Some(invocation_id) = invocation_id.filter(|_| result.ok) {
        lock().insert(unit.to_owned(), (invocation_id, Instant::now() + CACHE_TTL));
    }
    result
}

/// Like [`systemd::units`], and caches the active units, so that later probes need no query of their own.
pub fn query_and_cache(units: &[&str]) -> BTreeMap<String, UnitFacts> {
    let invocations: Vec<_> = units.iter().filter_map(|unit| Some((*unit, running_invocation(unit)?))).collect();
    let facts = systemd::units(units);
    for (unit, invocation_id) in invocations {
        if facts.get(unit).is_some_and(|facts| facts.active == "active") {
            lock().insert(unit.to_owned(), (invocation_id, Instant::now() + COMPARISON_TTL));
        }
    }
    facts
}

/// Evaluates `systemctl`'s reply. Without one, passes if the unit `kept_running`: it had processes of the same
/// invocation before and after the query.
fn assess_state(unit: &str, state: Result<String, crate::Error>, kept_running: impl FnOnce() -> bool) -> ProbeResult {
    match state {
        Ok(state) if state == "active" => ProbeResult::passed().with_reading("state", state),
        Ok(state) => ProbeResult::failed(Note::new("unit-not-active").with("unit", unit).with("state", &state))
            .with_reading("state", state),
        Err(error) => {
            assess_without_state(kept_running(), Note::new(code::UNIT_UNKNOWN).with("unit", unit).with("error", error))
        }
    }
}

/// The result of a unit probe that has not returned at all.
pub fn timed_out(unit: &str) -> ProbeResult {
    assess_without_state(running_invocation(unit).is_some(), Note::new(code::PROBE_HANGS))
}

/// On a busy host, `systemctl` can miss the deadline while the daemon serves clients.
fn assess_without_state(has_processes: bool, why: Note) -> ProbeResult {
    if has_processes { ProbeResult::passed() } else { ProbeResult::failed(why) }
}

pub fn probe_active_if_installed(unit: &str, configuration: &Path) -> ProbeResult {
    match configuration.try_exists() {
        Ok(false) => ProbeResult::passed().with_reading(wire::NOT_INSTALLED, "yes"),
        _ => probe_active(unit),
    }
}

/// The unit's invocation ID; `None` if the unit has no processes or the ID is unknown.
fn running_invocation(unit: &str) -> Option<String> {
    let invocation = systemd::invocation(unit)?;
    processes::has_processes(unit).then(|| invocation.to_string_lossy().into_owned())
}

fn is_cached(unit: &str, invocation_id: Option<&str>) -> bool {
    lock()
        .get(unit)
        .is_some_and(|(cached_id, expires)| invocation_id == Some(cached_id.as_str()) && Instant::now() < *expires)
}

fn lock() -> std::sync::MutexGuard<'static, BTreeMap<String, (String, Instant)>> {
    ACTIVE.lock().unwrap_or_else(PoisonError::into_inner)
}

pub fn active_state(unit: &str) -> Result<String, crate::Error> {
    // `is-active` exits with an error for every state except "active", so only its output is used.
    command::run("systemctl", &["is-active", "--", unit], PROBE_TIMEOUT).map(|o| o.stdout.trim().to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_unit_that_is_not_installed_passes_the_probe() {
        let probe = |path: &str| probe_active_if_installed("quorate-no-such.service", Path::new(path));
        let missing = probe("/no/such/configuration");
        assert!(missing.ok && missing.note.is_none() && missing.readings.contains_key(wire::NOT_INSTALLED));
        assert!(!probe("/").ok);
    }

    #[test]
    fn running_processes_pass_the_probe_only_if_systemctl_fails() {
        let unanswered = || Err(crate::Error::Other("timed out".to_owned()));
        assert!(assess_state("a.service", unanswered(), || true).ok);
        assert_eq!(assess_state("a.service", unanswered(), || false).note.unwrap().code, "unit-unknown");
        assert!(!assess_state("a.service", Ok("deactivating".to_owned()), || true).ok);
    }

    #[test]
    fn a_cached_unit_state_is_invalid_after_a_restart_or_the_ttl() {
        lock().insert("kept.service".to_owned(), ("0a1b".to_owned(), Instant::now() + CACHE_TTL));
        assert!(is_cached("kept.service", Some("0a1b")));
        // Restarted, ended, or another unit.
        assert!(!is_cached("kept.service", Some("77")));
        assert!(!is_cached("kept.service", None));
        assert!(!is_cached("other.service", Some("0a1b")));
        lock().insert("kept.service".to_owned(), ("0a1b".to_owned(), Instant::now()));
        assert!(!is_cached("kept.service", Some("0a1b")));
    }
}

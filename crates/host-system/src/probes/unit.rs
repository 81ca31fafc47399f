//! Whether a unit runs, by systemd's word.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use net::probes::{LIMIT, ProbeResult};
use wire::{Note, code};

use crate::{command, processes, systemd};

/// So long systemd's "active" stands for processes that go on running: a daemon that looks again and again need not start
/// a program each time. A unit that ends loses its processes and is asked about at once.
const STANDS: Duration = Duration::from_secs(30);

/// Units that passed the probe: for which start, and when.
static ACTIVE: Mutex<BTreeMap<String, (String, Instant)>> = Mutex::new(BTreeMap::new());

pub fn active(unit: &str) -> ProbeResult {
    // Before systemd is asked: what it says is at least of this start.
    let start = invocation(unit);
    if known(unit, start.as_deref()) {
        return ProbeResult::good().reading("state", "active");
    }
    let result = judge(unit, state(unit), || start.is_some() && invocation(unit) == start);
    // Also after a timeout: starting `systemctl` in every round would keep a busy host busy.
    if let Some(start) = start.filter(|_| result.ok) {
        lock().insert(unit.to_owned(), (start, Instant::now()));
    }
    result
}

/// `kept_running`: whether the unit had processes of the same invocation before and after the query.
fn judge(unit: &str, state: Result<String, crate::Error>, kept_running: impl FnOnce() -> bool) -> ProbeResult {
    match state {
        Ok(state) if state == "active" => ProbeResult::good().reading("state", state),
        Ok(state) => ProbeResult::bad(Note::new("unit-not-active").with("unit", unit).with("state", &state))
            .reading("state", state),
        Err(error) => unanswered(kept_running(), Note::new(code::UNIT_UNKNOWN).with("unit", unit).with("error", error)),
    }
}

/// The result of a unit probe that has not returned at all.
pub fn timed_out(unit: &str) -> ProbeResult {
    unanswered(invocation(unit).is_some(), Note::new(code::PROBE_HANGS))
}

/// On a busy host, `systemctl` can miss the deadline while the daemon serves clients.
fn unanswered(has_processes: bool, why: Note) -> ProbeResult {
    if has_processes { ProbeResult::good() } else { ProbeResult::bad(why) }
}

pub fn active_if_installed(unit: &str, configuration: &Path) -> ProbeResult {
    match configuration.try_exists() {
        Ok(false) => ProbeResult::good().reading(wire::NOT_INSTALLED, "yes"),
        _ => active(unit),
    }
}

/// The start of the unit that its processes are of; `None` where it has none, or that is not known.
fn invocation(unit: &str) -> Option<String> {
    let invocation = systemd::invocation(unit)?;
    processes::runs(unit).then(|| invocation.to_string_lossy().into_owned())
}

fn known(unit: &str, start: Option<&str>) -> bool {
    lock().get(unit).is_some_and(|(of, at)| start == Some(of.as_str()) && at.elapsed() < STANDS)
}

fn lock() -> std::sync::MutexGuard<'static, BTreeMap<String, (String, Instant)>> {
    ACTIVE.lock().unwrap_or_else(PoisonError::into_inner)
}

/// systemd's ActiveState.
pub fn state(unit: &str) -> Result<String, crate::Error> {
    // It ends with a failure for everything but "active": only its word counts.
    command::run("systemctl", &["is-active", "--", unit], LIMIT).map(|o| o.stdout.trim().to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_unit_must_run_only_once_it_is_installed() {
        let probe = |path: &str| active_if_installed("quorate-no-such.service", Path::new(path));
        let missing = probe("/no/such/configuration");
        assert!(missing.ok && missing.note.is_none() && missing.readings.contains_key(wire::NOT_INSTALLED));
        assert!(!probe("/").ok);
    }

    #[test]
    fn running_processes_decide_only_if_systemd_does_not_answer() {
        let unanswered = || Err(crate::Error::Damaged("timed out".to_owned()));
        assert!(judge("a.service", unanswered(), || true).ok);
        assert_eq!(judge("a.service", unanswered(), || false).note.unwrap().code, "unit-unknown");
        assert!(!judge("a.service", Ok("deactivating".to_owned()), || true).ok);
    }

    #[test]
    fn systemds_word_stands_for_one_start() {
        lock().insert("kept.service".to_owned(), ("0a1b".to_owned(), Instant::now()));
        assert!(known("kept.service", Some("0a1b")));
        // Restarted, ended, or another unit.
        assert!(!known("kept.service", Some("77")));
        assert!(!known("kept.service", None));
        assert!(!known("other.service", Some("0a1b")));
        if let Some(long_ago) = Instant::now().checked_sub(STANDS) {
            lock().insert("kept.service".to_owned(), ("0a1b".to_owned(), long_ago));
            assert!(!known("kept.service", Some("0a1b")));
        }
    }
}

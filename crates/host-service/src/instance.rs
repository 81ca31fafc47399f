//! A service's instance on this host: whether it is healthy, and whether the gateways may send traffic to it.
//!
//! An instance is out of service from before its start until its check has passed, and again from before its stop. Its
//! unit's [`crate::hooks`] record that, regardless of who starts or stops it.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use host_system::command;
use host_system::probes::unit;
use net::probes::{PROBE_TIMEOUT, ProbeResult, health_check, http, nfs};
use wire::service::{Check, DRAINING, RUNTIME, SLOW, Spec, name_from_unit, spare_name, spec_file};
use wire::{AWAITED, Note, SEEN_DIR};

use crate::condition::{CheckHistory, Condition, Outcome};

/// A closed local port refuses a connection within this time.
const REFUSAL_TIMEOUT: Duration = Duration::from_millis(20);

/// The check history of each service.
static HISTORIES: Mutex<BTreeMap<String, CheckHistory>> = Mutex::new(BTreeMap::new());

pub(crate) fn runtime_file(name: &str, extension: &str) -> PathBuf {
    Path::new(RUNTIME).join(format!("{name}.{extension}"))
}

pub(crate) fn read_spec(path: &Path) -> Option<Spec> {
    host_system::json_file::read(path)
}

/// The spec of the running version, even if the next one is already installed.
pub(crate) fn spec(name: &str) -> Option<Spec> {
    let written = read_spec(&spec_file(name))?;
    written.unit.as_ref().and_then(|_| read_spec(&runtime_file(name, "json"))).or(Some(written))
}

/// Runs a health check. `unit_name` is the unit for `Check::Runs`.
pub(crate) fn run_check(check: &Check, unit_name: Option<&str>) -> Result<(), Note> {
    let result = match check {
        Check::Http { address, path, host } => return http::check_health(*address, path, host.as_deref()),
        // Use a half-open probe: a completed connection would add a line to the server's log each time.
        Check::Tcp(address) if net::probe_ports(&[*address].into(), PROBE_TIMEOUT).into_values().any(|open| open) => {
            return Ok(());
        }
        Check::Tcp(address) => return Err(Note::new("service-port-silent").with("address", address)),
        Check::Nfs(address) => return nfs::check_null_call(*address),
        Check::Command(argv) => return run_health_command(argv),
        Check::Session { address, tls, exchange } => {
            return health_check::check_session(*address, tls.as_ref(), exchange);
        }
        Check::All(checks) => return checks.iter().try_for_each(|check| run_check(check, unit_name)),
        Check::Runs => unit_name.map(unit::probe_active),
    };
    match result.and_then(|result| result.note) {
        // The unit's own note gives advice, and so does the note that quotes this one.
        Some(note) if note.code == "unit-not-active" => Err(Note::new("service-not-running")),
        note => note.map_or(Ok(()), Err),
    }
}

/// A failure quotes the command's output, or its exit status if it printed nothing.
fn run_health_command(argv: &[String]) -> Result<(), Note> {
    let words: Vec<_> = argv.iter().map(|word| wire::shell::quote(word)).collect();
    let failed = Note::new("service-command-fails").with("command", words.join(" "));
    let output = match command::run_argv_unprivileged(argv, PROBE_TIMEOUT) {
        Ok(output) => output,
        Err(error) => return Err(failed.with("said", error)),
    };
    let printed = net::sanitize_line(&format!("{}{}", output.stderr, output.stdout));
    match output.code {
        Some(0) => Ok(()),
        _ if !printed.trim().is_empty() => Err(failed.with("said", printed)),
        Some(code) => Err(failed.with_note("said", &Note::new("command-exit-status").with("status", code))),
        None => Err(failed.with_note("said", &Note::new("command-killed"))),
    }
}

/// Like [`run_check`], but the ports that the gateways connect to must also be open.
pub(crate) fn check_ready(check: &Check, published: &[SocketAddr]) -> Result<(), Note> {
    run_check(check, None)?;
    published.iter().try_for_each(|address| run_check(&Check::Tcp(*address), None))
}

/// The unit that runs a temporary instance of this unit's service, if the service has a spare port.
pub fn temporary_unit(unit: &str) -> Option<String> {
    read_spec(&spec_file(&spare_name(name_from_unit(unit)?)))?.unit
}

/// The server unit that a lease controller's unit manages.
pub fn server_unit_of_controller(unit: &str) -> Option<String> {
    read_spec(&spec_file(wire::singleton::service_of_lease_controller(unit)?))?.unit
}

/// Whether the running server passes its health check.
pub(crate) fn is_healthy(name: &str) -> bool {
    spec(name).is_some_and(|spec| run_check(&spec.check, spec.unit.as_deref()).is_ok())
}

/// Whether all published ports refuse connections immediately. The ports of a busy server time out instead.
pub fn refuses_connections(name: &str) -> bool {
    let ports: BTreeSet<_> = spec(name).into_iter().flat_map(|spec| spec.published).collect();
    let started = Instant::now();
    !ports.is_empty()
        && !net::probe_ports(&ports, REFUSAL_TIMEOUT).into_values().any(|open| open)
        && started.elapsed() < REFUSAL_TIMEOUT
}

pub(crate) fn probe_instance(name: &str, is_agent: bool) -> ProbeResult {
    let Some(spec) = spec(name) else { return ProbeResult::failed(Note::new("service-missing").with("service", name)) };
    let started = Instant::now();
    let passed = run_check(&spec.check, spec.unit.as_deref());
    let outcome = match passed {
        Ok(()) => Outcome::Passed,
        Err(_) if started.elapsed() > PROBE_TIMEOUT * 9 / 10 => Outcome::TimedOut,
        Err(_) => Outcome::Failed,
    };
    let unhealthy = |why: &Note| {
        let unit_name = spec.unit.as_deref().unwrap_or("none");
        ProbeResult::failed(
            Note::new("service-unwell").with("service", name).with("unit", unit_name).with_note("why", why),
        )
    };
    if spec.unit.is_some() && runtime_file(name, "out").exists() {
        // Discard the previous process's history.
        histories().remove(name);
        return unhealthy(&passed.err().unwrap_or_else(|| Note::new("service-out"))).with_reading(DRAINING, "yes");
    }
    let marker = Path::new(SEEN_DIR).join(format!("service-{name}"));
    let has_never_passed = spec.unit.is_none() && !marker.exists();
    let condition = histories().entry(name.to_owned()).or_default().record(outcome, Instant::now());
    match passed {
        Ok(()) => {
            if has_never_passed
                && is_agent
                && let Err(error) = fs::File::create(&marker)
            {
                tracing::warn!(%error, path = %marker.display(), "cannot record the service's first successful health check");
            }
            ProbeResult::passed()
        }
        Err(_) if has_never_passed => ProbeResult::passed().with_reading(AWAITED, "yes"),
        Err(why) => match condition {
            Condition::Delayed if is_agent => ProbeResult::passed(),
            Condition::Delayed | Condition::Slow => {
                unhealthy(&why).with_reading(SLOW, "yes").with_reading(DRAINING, "yes")
            }
            Condition::Hung => unhealthy(&why).with_reading(SLOW, "yes"),
            Condition::Healthy | Condition::Failed => unhealthy(&why),
        },
    }
}

fn histories() -> MutexGuard<'static, BTreeMap<String, CheckHistory>> {
    HISTORIES.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Rejects a new check that a healthy, externally managed server fails. It would take every instance out of service.
pub fn check_refusal(name: &str, check: &Check, published: &[SocketAddr]) -> Option<Note> {
    let present = spec(name).filter(|present| present.check != *check || present.published != published)?;
    run_check(&present.check, present.unit.as_deref()).ok()?;
    Some(
        Note::new("service-check-refused")
            .with("service", name)
            .with_note("why", &check_ready(check, published).err()?),
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_failed_health_command_reports_its_output_or_else_its_exit_status() {
        for (script, code, reason) in [
            ("exit 3", Some("command-exit-status"), "command-exit-status status=3"),
            ("kill -9 $$", Some("command-killed"), "command-killed"),
            ("echo full; exit 3", None, "full"),
        ] {
            let check = Check::Command(["/bin/sh", "-c", script].map(str::to_owned).into());
            let note = run_check(&check, None).unwrap_err();
            assert_eq!(note.args["said"], reason);
            assert_eq!(note.inner("said").map(|said| said.code).as_deref(), code);
            assert_eq!(note.args["command"], format!("/bin/sh -c '{script}'"));
        }
    }
}

//! User services on a host: health checks, unit hooks, and services that run on one host at a time.
//!
//! An instance is checked on its own host. The health check is deployed with the instance, so a faulty new check cannot
//! disable old instances during a rollout. Gateways get the result from the agent and probe only the port. Draining and
//! readiness waits are unit hooks, so they also apply to manual restarts.

mod condition;
pub mod hooks;
mod instance;
pub mod singleton;
mod start_failure;
mod stopped;

use net::probes::ProbeResult;
use wire::service::{Check, SPARE_MARKER, spare_name, spec_file};
use wire::{Note, code};

pub use instance::{check_refusal, refuses_connections, server_unit_of_controller, temporary_unit};
use instance::{probe_instance, read_spec, runtime_file};
pub use start_failure::StartFailure;

pub fn probe(name: &str, is_agent: bool) -> ProbeResult {
    let result = stopped::probe(name).unwrap_or_else(|| probe_server(name, is_agent));
    // Only `status` compares accounts; the agent would read them twice a second.
    match (!is_agent).then(|| host_system::accounts::users().remove(&wire::service::account(name))).flatten() {
        Some(id) => result.with_reading(wire::service::ACCOUNT, id),
        None => result,
    }
}

/// The result of a probe that timed out. If the check only queries systemd, the unit's processes are checked instead.
pub fn timed_out(name: &str) -> ProbeResult {
    let is_in_service = !runtime_file(name, "out").exists();
    let spec = instance::spec(name).filter(|spec| is_in_service && !spec.once && matches!(spec.check, Check::Runs));
    match spec.and_then(|spec| spec.unit) {
        Some(unit) => host_system::probes::unit::timed_out(&unit),
        None => ProbeResult::failed(Note::new(code::PROBE_HANGS)),
    }
}

fn probe_server(name: &str, is_agent: bool) -> ProbeResult {
    if let Some(spec) = read_spec(&spec_file(name)).filter(|spec| spec.once) {
        return crate::singleton::state::probe(name, &spec.unit.unwrap_or_default(), || probe_instance(name, is_agent));
    }
    let (result, spare) = (probe_instance(name, is_agent), spare_name(name));
    match ["json", "out"].map(|extension| runtime_file(&spare, extension).exists()) {
        [false, _] => result,
        [true, is_draining] => result.with_reading(SPARE_MARKER, if is_draining { "drain" } else { "ready" }),
    }
}

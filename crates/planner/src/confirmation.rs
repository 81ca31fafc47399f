//! Decides when a round of probes is enough to allow or refuse a disruptive operation.
//!
//! The quorum guard protects only services that are up. A probe that times out on a busy host makes a working service
//! look down, so the guard would allow the outage that it should prevent.

use std::time::Duration;

use model::HostName;

use crate::health::ClusterReports;
use crate::slow_hosts::timed_out;

/// How long probes must keep timing out before their component counts as down.
pub const CONFIRMATION_TIMEOUT: Duration = Duration::from_secs(20);

/// Tracks the probe rounds that lead to one decision.
#[derive(Debug, Default)]
pub struct Confirmation {
    has_refused: bool,
}

impl Confirmation {
    /// Returns the verdict of `guard`, or `None` if another round is needed. `elapsed` counts from the first round.
    pub fn decide<E>(
        &mut self,
        elapsed: Duration,
        seen: ClusterReports<'_>,
        guard: impl Fn(ClusterReports<'_>) -> Result<(), E>,
    ) -> Option<Result<(), E>> {
        match guard(seen) {
            Ok(()) => (elapsed >= CONFIRMATION_TIMEOUT || !relies_on_timeouts(seen, guard)).then_some(Ok(())),
            // A probe also fails during a leader election, so a refusal that follows from a failure needs two rounds.
            Err(refusal) => {
                let is_final = self.has_refused || seen.reports.values().flatten().all(|report| report.ok);
                self.has_refused = true;
                is_final.then_some(Err(refusal))
            }
        }
    }
}

/// Whether `guard` would refuse if the probes that timed out had passed, either on one host or on all.
fn relies_on_timeouts<E>(seen: ClusterReports<'_>, guard: impl Fn(ClusterReports<'_>) -> Result<(), E>) -> bool {
    let slow: Vec<&HostName> =
        seen.reports.iter().filter(|(_, reports)| reports.iter().any(timed_out)).map(|(host, _)| host).collect();
    let refuses_if_passed = |hosts: &[&HostName]| {
        let mut reports = seen.reports.clone();
        for report in reports.iter_mut().filter(|(host, _)| hosts.contains(host)).flat_map(|(_, own)| own) {
            report.ok |= timed_out(report);
        }
        guard(ClusterReports { reports: &reports, ..seen }).is_err()
    };
    slow.chunks(1).any(refuses_if_passed) || (slow.len() > 1 && refuses_if_passed(&slow))
}

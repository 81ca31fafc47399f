//! Distinguishes slow hosts from faults, so that a command waits longer only for slow hosts.
//!
//! On a slow host, probes time out but pass occasionally. A fault fails the same probe in every round.

use std::collections::BTreeMap;
use std::time::Duration;

use model::HostName;
use wire::ProbeReport;

use crate::Step;

pub const MAX_EXTENDED_WAIT: Duration = Duration::from_secs(300);
/// How long a probe may keep failing after its last pass.
const RELAPSE_TIMEOUT: Duration = Duration::from_secs(120);
/// How long a timeout explains other failures, such as those of the election that it has caused.
const RECOVERY_PERIOD: Duration = Duration::from_secs(20);
/// A probe that failed after this many milliseconds may have run out of time.
const SLOW_MS: u64 = 450;

type Reports = BTreeMap<HostName, Vec<ProbeReport>>;
/// The host, the component and the probe's name.
type ProbeKey = (HostName, String, String);

/// Tracks probe results while a command waits for the cluster. All times count from the start of that wait.
pub struct SlowHosts {
    first_pass_timeout: Duration,
    last_pass: BTreeMap<ProbeKey, Duration>,
    last_timeout: Option<(HostName, Duration)>,
}

impl SlowHosts {
    /// A probe that has not passed within `first_pass_timeout` is a fault.
    pub fn new(first_pass_timeout: Duration) -> Self {
        Self { first_pass_timeout, last_pass: BTreeMap::new(), last_timeout: None }
    }

    /// Records the probes of these completed steps as passed.
    #[must_use]
    pub fn with_completed_steps(mut self, steps: &[Step]) -> Self {
        for step in steps {
            for probe in &step.awaits {
                self.last_pass.insert((step.host.clone(), probe.component.clone(), probe.name.clone()), Duration::ZERO);
            }
        }
        self
    }

    /// Records a round of probes. Returns a slow host if another round is worthwhile.
    pub fn observe(&mut self, now: Duration, reports: &Reports) -> Option<HostName> {
        let mut has_fault = false;
        for (key, report) in keyed(reports) {
            if timed_out(report) {
                self.last_timeout = Some((key.0.clone(), now));
            }
            if report.ok {
                self.last_pass.insert(key, now);
            } else {
                has_fault |=
                    now >= self.last_pass.get(&key).map_or(self.first_pass_timeout, |at| *at + RELAPSE_TIMEOUT);
            }
        }
        let (host, at) = self.last_timeout.as_ref()?;
        (!has_fault && now < MAX_EXTENDED_WAIT.min(*at + RECOVERY_PERIOD)).then(|| host.clone())
    }

    /// Whether a slow host explains a timeout of this round: the probe has passed earlier, or the host was also slow to
    /// pass a probe of another component.
    pub fn explains_timeout(&self, reports: &Reports) -> bool {
        keyed(reports).filter(|(_, report)| timed_out(report)).any(|(key, report)| {
            let is_slow =
                |other: &ProbeReport| other.ok && other.took_ms >= SLOW_MS && other.component != report.component;
            self.last_pass.contains_key(&key) || reports[&key.0].iter().any(is_slow)
        })
    }
}

pub(crate) fn timed_out(report: &ProbeReport) -> bool {
    !report.ok && report.took_ms >= SLOW_MS
}

fn keyed(reports: &Reports) -> impl Iterator<Item = (ProbeKey, &ProbeReport)> {
    reports.iter().flat_map(|(host, own)| {
        own.iter().map(move |report| ((host.clone(), report.component.clone(), report.name.clone()), report))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// One character for each probe: `.` passes, `t` times out, `x` fails at once, `s` is a slow pass of another
    /// component.
    fn round(results: &str) -> Reports {
        let report = |(number, result): (usize, char)| ProbeReport {
            component: if result == 's' { "queue" } else { "cache" }.into(),
            name: number.to_string(),
            ok: matches!(result, '.' | 's'),
            note: None,
            readings: BTreeMap::new(),
            took_ms: if matches!(result, 't' | 's') { 1000 } else { 3 },
        };
        BTreeMap::from([(HostName::from("a"), results.chars().enumerate().map(report).collect())])
    }

    #[test]
    fn only_intermittent_timeouts_extend_a_wait() {
        for (case, rounds, expected) in [
            ("a stopped service", vec![(0, "x.")], false),
            ("a first timeout", vec![(1, "t.")], true),
            ("a hung service", vec![(1, "t."), (45, "t.")], false),
            ("alternating timeouts", vec![(1, "t."), (30, ".t"), (60, "t.")], true),
            ("a fault on a slow host", vec![(1, "x."), (45, "xt")], false),
            ("a failure just after a timeout", vec![(40, "t."), (50, ".x")], true),
            ("a failure long after a timeout", vec![(40, "t."), (60, ".x")], false),
            ("a service that hangs later", vec![(1, ".."), (121, "t.")], false),
            ("a host that stays slow", vec![(290, ".t"), (300, "t.")], false),
        ] {
            let (mut slow, mut waits) = (SlowHosts::new(Duration::from_secs(45)), false);
            for (seconds, results) in rounds {
                waits = slow.observe(Duration::from_secs(seconds), &round(results)).is_some();
            }
            assert_eq!(waits, expected, "{case}");
        }
    }

    #[test]
    fn a_timeout_is_explained_by_an_earlier_pass_or_by_other_slow_probes() {
        let mut slow = SlowHosts::new(Duration::ZERO);
        slow.observe(Duration::ZERO, &round(".t"));
        for (results, expected) in
            [("t.", true), (".t", false), ("x.", false), ("..", false), ("st", true), ("sx", false)]
        {
            assert_eq!(slow.explains_timeout(&round(results)), expected, "{results}");
        }
    }
}

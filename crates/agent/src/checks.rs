//! Verdicts that are derived from a list of probes, such as those of the gateway and the load balancer.

use std::sync::Arc;
use std::time::{Duration, Instant};

use host::probes::PROBER;
use net::probes::ProbeScheduler;
use wire::{Note, Probe, ProbeReport};

use crate::board::{Board, ProbeRound};
use crate::{Error, worker};

/// The intervals between probe rounds, after a passing and after a failing one.
#[derive(Clone, Copy)]
pub struct ProbeIntervals {
    passing: Duration,
    failing: Duration,
}

/// Short, because these verdicts trigger failover and clients may be waiting for recovery.
pub const VERDICT_INTERVALS: ProbeIntervals =
    ProbeIntervals { passing: Duration::from_millis(500), failing: Duration::from_millis(200) };
pub const METRIC_INTERVALS: ProbeIntervals =
    ProbeIntervals { passing: Duration::from_millis(1500), failing: Duration::from_millis(1500) };
/// For a verdict without probes, which only has to stay fresh. Most hosts of a large cluster have only such verdicts.
const IDLE_INTERVALS: ProbeIntervals =
    ProbeIntervals { passing: Duration::from_secs(1), failing: Duration::from_secs(1) };

/// Starts the probe thread. Without probes, the verdict always fails.
pub fn start(name: &'static str, probes: &[Probe], intervals: ProbeIntervals, board: &Arc<Board>) -> Result<(), Error> {
    let intervals = if probes.is_empty() { IDLE_INTERVALS } else { intervals };
    let (mut rounds, board) = (ProbeScheduler::new(PROBER, probes), Arc::clone(board));
    worker::start(name, move || {
        loop {
            let started = Instant::now();
            let answer = evaluate(name, rounds.run());
            let next = started + if answer.ok { intervals.passing } else { intervals.failing };
            board.publish(name, answer);
            std::thread::sleep(next.saturating_duration_since(Instant::now()));
        }
    })
}

/// Passes only if all probes pass. The first failed probe supplies the note.
pub fn evaluate(name: &str, reports: Vec<ProbeReport>) -> ProbeRound {
    let (ok, note) = match reports.iter().find(|r| !r.ok) {
        _ if reports.is_empty() => (false, Some(Note::new("agent-not-here").with("verdict", name))),
        Some(failed) => (false, failed.note.clone()),
        None => (true, reports.iter().find_map(|r| r.note.clone())),
    };
    ProbeRound { ok, note, reports, ..ProbeRound::default() }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn report(ok: bool, note: Option<&str>) -> ProbeReport {
        ProbeReport {
            component: "gateway".into(),
            name: "x".into(),
            ok,
            note: note.map(Note::new),
            readings: [].into(),
            took_ms: 1,
        }
    }

    #[test]
    fn a_verdict_passes_only_if_all_its_probes_pass() {
        let evaluate = |reports: &[ProbeReport]| {
            let answer = evaluate("gateway", reports.to_vec());
            (answer.ok, answer.note.map(|n| n.code).unwrap_or_default())
        };
        assert_eq!(evaluate(&[report(true, None)]), (true, String::new()));
        assert_eq!(evaluate(&[report(true, None), report(false, Some("http-silent"))]), (false, "http-silent".into()));
        assert_eq!(evaluate(&[report(true, Some("odd"))]), (true, "odd".into()));
        // This host does not run the component.
        assert_eq!(evaluate(&[]), (false, "agent-not-here".into()));
    }
}

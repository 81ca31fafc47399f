//! Verdicts that are a list of probes: the gateway, the balancer.

use std::sync::Arc;
use std::time::{Duration, Instant};

use host::probes::PROBER;
use net::probes::Rounds;
use wire::{Note, Probe, ProbeReport};

use crate::board::{Answer, Board};
use crate::{Error, worker};

/// Between two looks.
#[derive(Clone, Copy)]
pub struct Pace {
    yes: Duration,
    no: Duration,
}

/// For a verdict that somebody acts on at once, and for whose "yes" somebody may be waiting.
pub const VERDICT: Pace = Pace { yes: Duration::from_millis(500), no: Duration::from_millis(200) };
/// For a metric.
pub const METRIC: Pace = Pace { yes: Duration::from_millis(1500), no: Duration::from_millis(1500) };
/// For a verdict without probes, which only has to stay fresh. Most hosts of a large cluster have no others.
const IDLE: Pace = Pace { yes: Duration::from_secs(1), no: Duration::from_secs(1) };

/// Starts looking; where there is nothing to look at, the verdict is a lasting "no".
pub fn start(name: &'static str, probes: &[Probe], pace: Pace, board: &Arc<Board>) -> Result<(), Error> {
    let pace = if probes.is_empty() { IDLE } else { pace };
    let (mut rounds, board) = (Rounds::new(PROBER, probes), Arc::clone(board));
    worker::start(name, move || {
        loop {
            let begun = Instant::now();
            let answer = judge(name, rounds.run());
            let next = begun + if answer.ok { pace.yes } else { pace.no };
            board.publish(name, answer);
            std::thread::sleep(next.saturating_duration_since(Instant::now()));
        }
    })
}

/// All probes must be well; the first that is not says why.
pub fn judge(name: &str, reports: Vec<ProbeReport>) -> Answer {
    let (ok, note) = match reports.iter().find(|r| !r.ok) {
        _ if reports.is_empty() => (false, Some(Note::new("agent-not-here").with("verdict", name))),
        Some(failed) => (false, failed.note.clone()),
        None => (true, reports.iter().find_map(|r| r.note.clone())),
    };
    Answer { ok, note, reports, ..Answer::default() }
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
    fn all_probes_must_be_well() {
        let judge = |reports: &[ProbeReport]| {
            let answer = judge("gateway", reports.to_vec());
            (answer.ok, answer.note.map(|n| n.code).unwrap_or_default())
        };
        assert_eq!(judge(&[report(true, None)]), (true, String::new()));
        assert_eq!(judge(&[report(true, None), report(false, Some("http-silent"))]), (false, "http-silent".into()));
        assert_eq!(judge(&[report(true, Some("odd"))]), (true, "odd".into()));
        // A verdict on something that this host does not have.
        assert_eq!(judge(&[]), (false, "agent-not-here".into()));
    }
}

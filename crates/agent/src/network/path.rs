//! Classifies the network path to one peer from the results of its probes. No I/O.
//!
//! Time is counted in rounds, so a paused or starved host sees no outage.

use std::collections::VecDeque;
use std::time::Duration;

use net::Handshake;
use wire::network::{Impairment, PathState};

pub(super) const ROUND_INTERVAL: Duration = Duration::from_millis(250);
const ROUNDS_PER_SECOND: usize = 4;
/// Probes per round, normally and after a recent loss.
const NORMAL_PROBES: usize = 2;
const BURST_PROBES: usize = 4;
const LOSS_WINDOW: usize = 10 * ROUNDS_PER_SECOND;
/// A path is lossy if this many rounds in `LOSS_WINDOW` have a loss, which is about 5 % of the probes.
const MIN_LOSSY_ROUNDS: usize = 8;
/// This many consecutive unanswered rounds are an outage, not packet loss.
const OUTAGE_ROUNDS: usize = 2;
/// A longer outage is a failure that the failover mechanisms handle.
const MAX_FLAP_ROUNDS: usize = 8 * ROUNDS_PER_SECOND;
const MIN_FLAPS: usize = 3;
const FLAP_WINDOW: usize = 60 * ROUNDS_PER_SECOND;
/// A path without an outage for this long has stopped flapping.
const STABLE_ROUNDS: usize = 20 * ROUNDS_PER_SECOND;
/// This many consecutive dropped full-size segments indicate an MTU black hole.
const MIN_DROPPED_SEGMENTS: usize = 3;

#[derive(Clone, Copy, Debug)]
struct Round {
    sent: usize,
    lost: usize,
}

impl Round {
    fn is_unanswered(self) -> bool {
        self.lost == self.sent
    }
}

#[derive(Debug, Default)]
pub(super) struct Path {
    /// Newest first.
    rounds: VecDeque<Round>,
    dropped_segments: usize,
}

impl Path {
    /// The number of probes for the next round.
    pub(super) fn probe_count(&self) -> usize {
        if self.rounds.iter().take(LOSS_WINDOW).any(|round| round.lost > 0) { BURST_PROBES } else { NORMAL_PROBES }
    }

    pub(super) fn record_round(&mut self, results: &[Handshake]) {
        let lost = results.iter().filter(|result| **result == Handshake::Unanswered).count();
        // The host responds again but its agent is not listening yet, so the outage was a reboot.
        if self.is_unreachable() && results.iter().all(|result| *result == Handshake::Refused) {
            *self = Self::default();
        }
        self.rounds.push_front(Round { sent: results.len(), lost });
        self.rounds.truncate(FLAP_WINDOW);
        // Dropped segments indicate a black hole only while small packets arrive and the segment test can be repeated.
        if !results.contains(&Handshake::Accepted) || (lost > 0 && self.dropped_segments < MIN_DROPPED_SEGMENTS) {
            self.dropped_segments = 0;
        }
    }

    pub(super) fn record_segment(&mut self, dropped: bool) {
        self.dropped_segments = if dropped { self.dropped_segments.saturating_add(1) } else { 0 };
    }

    pub(super) fn is_unreachable(&self) -> bool {
        self.rounds.iter().take(OUTAGE_ROUNDS).all(|round| round.is_unanswered())
    }

    pub(super) fn state(&self) -> PathState {
        let rounds: Vec<Round> = self.rounds.iter().copied().collect();
        let (mut age, mut flap_ages, mut samples) = (0, Vec::new(), Vec::<Round>::new());
        for run in rounds.chunk_by(|a, b| a.is_unanswered() && b.is_unanswered()) {
            if run.len() < OUTAGE_ROUNDS {
                samples.extend(run.iter().filter(|_| age < LOSS_WINDOW));
            } else if run.len() <= MAX_FLAP_ROUNDS && age > 0 && age + run.len() < rounds.len() {
                flap_ages.push(age);
            }
            age += run.len();
        }
        let lossy = samples.iter().filter(|round| round.lost > 0).count();
        if lossy >= MIN_LOSSY_ROUNDS {
            // Rounds from before the first loss would understate it.
            let affected = samples.iter().rev().skip_while(|round| round.lost == 0);
            let (lost, sent) = affected.fold((0, 0), |(lost, sent), round| (lost + round.lost, sent + round.sent));
            PathState::Impaired(Impairment::Loss(u8::try_from(100 * lost / sent).unwrap_or(100)))
        } else if self.dropped_segments >= MIN_DROPPED_SEGMENTS {
            PathState::Impaired(Impairment::Mtu)
        } else if flap_ages.len() >= MIN_FLAPS && flap_ages.iter().any(|age| *age < STABLE_ROUNDS) {
            PathState::Impaired(Impairment::Flapping)
        } else if self.is_unreachable() {
            PathState::Unreachable
        } else if samples.len() < MIN_LOSSY_ROUNDS
            || lossy > 1
            || self.dropped_segments > 0
            || (flap_ages.len() > 1 && flap_ages.iter().any(|age| *age < STABLE_ROUNDS))
        {
            PathState::Uncertain
        } else {
            PathState::Clean
        }
    }
}

#[cfg(test)]
mod tests {
    use Impairment::{Flapping, Loss, Mtu};
    use PathState::{Clean, Impaired, Uncertain, Unreachable};

    use super::*;

    /// Events: a digit is a round that lost that many of four probes, `r` a refused round, `M` a dropped segment, and
    /// `m` a delivered segment.
    fn state(events: &str) -> PathState {
        let mut path = Path::default();
        for event in "0".repeat(LOSS_WINDOW).chars().chain(events.chars()) {
            match (event, event.to_digit(10)) {
                (_, Some(lost)) => path.record_round(
                    &[0, 1, 2, 3].map(|probe| if probe < lost { Handshake::Unanswered } else { Handshake::Accepted }),
                ),
                ('r', _) => path.record_round(&[Handshake::Refused]),
                _ => path.record_segment(event == 'M'),
            }
        }
        path.state()
    }

    #[test]
    fn only_partial_or_repeated_failures_impair_a_path() {
        let (up, down) = (|seconds| "0000".repeat(seconds), |seconds| "4444".repeat(seconds));
        let flaps = |count| (down(2) + &up(2)).repeat(count);
        for (case, events, expected) in [
            ("one lost packet", "010".to_owned(), Clean),
            ("a few lost packets", "10101".to_owned(), Uncertain),
            ("random loss", "1021011211".to_owned(), Impaired(Loss(25))),
            ("loss in bursts", "4000".repeat(8), Impaired(Loss(25))),
            ("repaired loss", "1".repeat(20) + &up(10), Clean),
            ("dead host or firewall", down(90), Unreachable),
            ("one short partition", flaps(1), Clean),
            ("two short partitions", flaps(2), Uncertain),
            ("flapping", flaps(3), Impaired(Flapping)),
            ("flapping, and down now", flaps(3) + &down(1), Impaired(Flapping)),
            ("flapping has ended", flaps(3) + &up(20), Clean),
            ("long partitions", (down(10) + &up(3)).repeat(4), Clean),
            ("quick reboots", (down(2) + "r" + &up(3)).repeat(4), Clean),
            ("stopped agent", "r".repeat(50), Clean),
            ("black hole", "M0M0M0".to_owned(), Impaired(Mtu)),
            ("repaired black hole", "M0M0M0m".to_owned(), Clean),
            ("segments fall to random loss", "M1M1M1".to_owned(), Uncertain),
            ("a host behind a black hole dies", "MMM44".to_owned(), Unreachable),
        ] {
            assert_eq!(state(&events), expected, "{case}");
        }
    }
}

//! Detects a member that makes no progress. A stuck member is restarted, but a slow one must not be, because it would
//! repeat the same work and never finish.

use std::time::Duration;

use super::{STUCK_TIMEOUT, State};

/// A member's progress in applying the writes that it has missed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CatchUp {
    pub committed: Option<u64>,
    /// It is applying a write. Altering a large table takes as long as it did on the other members.
    pub applying: bool,
}

/// A member's last observed state, and since when it is unchanged.
#[derive(Clone, Copy, Debug, Default)]
pub struct ProgressTracker(Option<((State, Option<CatchUp>), Duration)>);

impl ProgressTracker {
    /// Records an observation, and returns whether there has been no progress for [`STUCK_TIMEOUT`].
    pub fn is_stuck(&mut self, state: State, catching_up: Option<CatchUp>, now: Duration) -> bool {
        let (seen, is_applying) = ((state, catching_up), catching_up.is_some_and(|c| c.applying));
        let since = self.0.filter(|(before, _)| *before == seen && !is_applying).map_or(now, |(_, since)| since);
        self.0 = Some((seen, since));
        now.saturating_sub(since) >= STUCK_TIMEOUT
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The first second of ten minutes in which a member outside the primary component counts as stuck.
    fn first_stuck_second(seen: impl Fn(u64) -> Option<CatchUp>) -> Option<u64> {
        let mut tracker = ProgressTracker::default();
        (0..600).find(|s| tracker.is_stuck(State::Outside, seen(*s), Duration::from_secs(*s)))
    }

    #[test]
    fn a_member_that_catches_up_is_stuck_only_without_progress() {
        let at = |committed, applying| Some(CatchUp { committed: Some(committed), applying });
        assert_eq!(first_stuck_second(|_| None), Some(20));
        assert_eq!(first_stuck_second(|s| at(s, false)), None, "many writes");
        assert_eq!(first_stuck_second(|_| at(7, true)), None, "one long write");
        assert_eq!(first_stuck_second(|s| at(s.min(100), false)), Some(120), "its donor is gone");
    }
}

//! Decides when a Galera writer whose data may have diverged hands its role to an intact member. No I/O.

use std::time::Duration;

/// Long enough for the writer to resign. Afterwards, the election still prefers the other members.
const HANDOVER_DURATION: Duration = Duration::from_secs(4);
/// If a successor looks fit but cannot write, the role returns, and each new attempt interrupts clients.
const RETRY_INTERVAL: Duration = Duration::from_secs(600);

#[derive(Debug, Default)]
pub(super) struct Handover {
    /// The start of the last attempt, and its successor.
    last: Option<(Duration, String)>,
}

impl Handover {
    /// Starts a handover to `successor`, if there is one and the retry interval has passed.
    pub(super) fn update(&mut self, successor: Option<String>, now: Duration) {
        if self.last.as_ref().is_none_or(|(started, _)| now.saturating_sub(*started) >= RETRY_INTERVAL) {
            self.last = successor.map(|host| (now, host));
        }
    }

    /// The successor, while a handover is in progress.
    pub(super) fn successor(&self, now: Duration) -> Option<String> {
        self.last.clone().filter(|(started, _)| now.saturating_sub(*started) < HANDOVER_DURATION).map(|(_, host)| host)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_handover_is_not_retried_before_the_retry_interval() {
        let mut handover = Handover::default();
        for (seconds, available, expected, case) in [
            (0, None, None, "no intact member is available"),
            (1, Some("b"), Some("b"), "the handover starts"),
            (4, None, Some("b"), "this host no longer counts as the writer, but must still resign"),
            (5, None, None, "it can be elected again"),
            (20, Some("b"), None, "the role has returned"),
            (601, Some("c"), Some("c"), "the next attempt"),
        ] {
            let now = Duration::from_secs(seconds);
            handover.update(available.map(str::to_owned), now);
            assert_eq!(handover.successor(now).as_deref(), expected, "{case}");
        }
    }
}

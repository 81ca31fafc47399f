//! The events so far, and which channels have still to get each. No I/O.
//!
//! Events are only added and debts only struck out, so two ledgers can be merged in any order, also after a partition.
//!
//! Notifiers coordinate without a quorum, because they matter most when quorum is lost. The first responding notifier
//! records events, and all send in clock-based slots.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use wire::Note;

use crate::smtp::MailState;

/// So many are kept, for a channel that is away for long.
const KEPT: usize = 100;
/// Seconds for which one notifier may send. All others stay silent meanwhile, and have heard of it when their turn comes.
pub const TURN_S: u64 = 12;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum State {
    Healthy,
    Degraded,
    Lost,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Event {
    /// Counts up; only the sides of a partition give the same number twice.
    pub number: u64,
    pub seen_from: String,
    /// Seconds since 1970.
    pub at_s: i64,
    pub state: State,
    /// The names of all that is wrong since.
    pub alerts: BTreeSet<String>,
    /// The subject, then what there is to say.
    pub notes: Vec<Note>,
    /// The channels that there were, and those of them that have not taken it yet.
    pub channels: BTreeSet<String>,
    pub owed: BTreeSet<String>,
    /// Tells apart where mails went, without naming anybody.
    #[serde(default)]
    pub mailed: u64,
}

impl Event {
    fn key(&self) -> (u64, i64, &str) {
        (self.number, self.at_s, &self.seen_from)
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ledger {
    /// The oldest first.
    events: Vec<Event>,
    #[serde(default)]
    pub mail: MailState,
}

impl Ledger {
    pub fn last(&self) -> Option<&Event> {
        self.events.last()
    }

    /// Whether the last event reported nothing but the end of this alert.
    pub fn last_only_cleared(&self, alert: &str) -> bool {
        let [.., before, last] = &self.events[..] else { return false };
        before.alerts.contains(alert) && before.alerts.symmetric_difference(&last.alerts).eq([alert])
    }

    /// Gives it the next number, and owes it to its channels.
    pub fn add(&mut self, event: Event) {
        let number = self.last().map_or(1, |last| last.number.saturating_add(1));
        self.merge(Self { events: vec![Event { number, owed: event.channels.clone(), ..event }], ..Self::default() });
        // An outage, or a corrected password, must not wait for the backoff.
        self.mail.retry_now();
    }

    pub fn merge(&mut self, other: Self) {
        self.mail = std::mem::take(&mut self.mail).max(other.mail);
        for event in other.events {
            match self.events.binary_search_by(|known| known.key().cmp(&event.key())) {
                Ok(place) => self.events[place].owed.retain(|channel| event.owed.contains(channel)),
                Err(place) => self.events.insert(place, event),
            }
        }
        self.events.drain(..self.events.len().saturating_sub(KEPT));
    }

    /// The oldest event that a channel has not taken.
    pub fn owed(&self, channel: &str) -> Option<&Event> {
        self.events.iter().find(|event| event.owed.contains(channel))
    }

    /// The latest event in the place of all that a channel is owed, if there are others: it says how many.
    pub fn instead(&self, channel: &str) -> Option<Event> {
        let (before, latest) =
            self.events.iter().filter(|event| event.owed.contains(channel)).enumerate().skip(1).last()?;
        let mut latest = latest.clone();
        latest.notes.push(Note::new("event-dropped").with("count", before));
        Some(latest)
    }

    /// The channel has taken that event.
    pub fn taken(&mut self, channel: &str) {
        self.events.iter_mut().any(|event| event.owed.remove(channel));
    }
}

/// Whether this notifier may begin to send now, as the one in `place` of so many that answer. Turns go round by the clock, so
/// one that has no way out keeps no message back.
pub fn has_turn(place: usize, of: usize, now_s: u64) -> bool {
    /// The rest of a turn is for the sending, and for clocks that differ.
    const BEGINS_S: u64 = 4;
    now_s % TURN_S < BEGINS_S && (now_s / TURN_S) % of.max(1) as u64 == place as u64
}

#[cfg(test)]
mod tests {
    use super::*;

    fn event(host: &str, at_s: i64) -> Event {
        let channels = ["email", "webhook"].map(str::to_owned).into();
        let (alerts, owed) = Default::default();
        Event {
            number: 0,
            seen_from: host.to_owned(),
            at_s,
            state: State::Lost,
            alerts,
            notes: vec![],
            channels,
            owed,
            mailed: 0,
        }
    }

    #[test]
    fn after_a_partition_nothing_is_lost_and_nothing_is_sent_again() {
        let mut one = Ledger::default();
        one.add(event("a", 1));
        one.taken("email");
        let mut other = one.clone();
        one.add(event("a", 5));
        other.add(event("b", 6));
        other.taken("webhook");
        other.taken("email");
        let before = one.clone();
        one.merge(other.clone());
        other.merge(before);
        assert_eq!(one, other);
        let mut sent = |channel| {
            let next = || one.owed(channel).map(|event| event.at_s).inspect(|_| one.taken(channel));
            std::iter::from_fn(next).collect::<Vec<_>>()
        };
        assert_eq!((sent("email"), sent("webhook")), (vec![5], vec![5, 6]));
    }

    #[test]
    fn a_message_in_the_place_of_others_says_how_many_they_were() {
        let mut ledger = Ledger::default();
        (1..=3).for_each(|at_s| ledger.add(event("a", at_s)));
        let said = |ledger: &Ledger| ledger.instead("email").map(|event| (event.at_s, event.notes[0].to_string()));
        assert_eq!(said(&ledger), Some((3, "event-dropped count=2".to_owned())));
        (1..=2).for_each(|_| ledger.taken("email"));
        assert_eq!(said(&ledger), None);
    }

    #[test]
    fn one_sends_at_a_time_and_each_gets_its_turn() {
        let senders = |second| (0..3).filter(move |place| has_turn(*place, 3, second));
        assert!((0..100).all(|second| senders(second).count() <= 1));
        assert_eq!((0..3 * TURN_S).flat_map(senders).collect::<BTreeSet<_>>(), [0, 1, 2].into());
    }
}

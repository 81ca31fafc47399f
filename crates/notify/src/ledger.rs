//! The ledger: a replicated log of events, with the channels to which each is still undelivered. No I/O.
//!
//! Events are only added and pending deliveries only removed, so ledgers can be merged in any order, even after a
//! partition.
//!
//! Notifiers coordinate without a quorum, because they matter most when quorum is lost. The first responding notifier
//! records events, and all send in clock-based slots.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use wire::Note;

use crate::smtp::MailState;

/// The number of events that are retained for a channel that is unreachable for a long time.
const MAX_EVENTS: usize = 100;
/// The length of a turn: a time slot in which only one notifier sends. The others learn of its deliveries before their
/// own turn.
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
    /// A sequence number. Duplicates occur only across a network partition.
    pub number: u64,
    /// The host that recorded the event.
    pub seen_from: String,
    /// Seconds since 1970.
    pub at_s: i64,
    pub state: State,
    /// The names of all alerts that were firing.
    pub alerts: BTreeSet<String>,
    /// The subject, followed by the lines of the body.
    pub notes: Vec<Note>,
    /// The channels that were configured at the time.
    pub channels: BTreeSet<String>,
    /// The channels that have not accepted the event yet.
    #[serde(rename = "owed")]
    pub pending_channels: BTreeSet<String>,
    /// A hash of the mail server and the recipients, which detects changes without revealing addresses.
    #[serde(default, rename = "mailed")]
    pub mail_settings_hash: u64,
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

    /// Assigns the next sequence number, and marks the event as pending for its channels.
    pub fn add(&mut self, event: Event) {
        let number = self.last().map_or(1, |last| last.number.saturating_add(1));
        self.merge(Self {
            events: vec![Event { number, pending_channels: event.channels.clone(), ..event }],
            ..Self::default()
        });
        // An outage, or a corrected password, must not wait for the backoff.
        self.mail.retry_now();
    }

    pub fn merge(&mut self, other: Self) {
        self.mail = std::mem::take(&mut self.mail).max(other.mail);
        for event in other.events {
            match self.events.binary_search_by(|known| known.key().cmp(&event.key())) {
                Ok(index) => {
                    self.events[index].pending_channels.retain(|channel| event.pending_channels.contains(channel))
                }
                Err(index) => self.events.insert(index, event),
            }
        }
        self.events.drain(..self.events.len().saturating_sub(MAX_EVENTS));
    }

    /// The oldest event that is pending for a channel.
    pub fn oldest_pending(&self, channel: &str) -> Option<&Event> {
        self.events.iter().find(|event| event.pending_channels.contains(channel))
    }

    /// If several events are pending for a channel, returns the latest one with a note that counts the others.
    pub fn substitute(&self, channel: &str) -> Option<Event> {
        let (before, latest) =
            self.events.iter().filter(|event| event.pending_channels.contains(channel)).enumerate().skip(1).last()?;
        let mut latest = latest.clone();
        latest.notes.push(Note::new("event-dropped").with("count", before));
        Some(latest)
    }

    /// Marks the channel's oldest pending event as delivered.
    pub fn mark_delivered(&mut self, channel: &str) {
        self.events.iter_mut().any(|event| event.pending_channels.remove(channel));
    }
}

/// Whether the notifier at `index` among the `count` responding ones may start sending. Turns rotate by the clock, so a
/// notifier without outbound connectivity cannot block delivery.
pub fn has_turn(index: usize, count: usize, now_s: u64) -> bool {
    /// The rest of a turn allows for the delivery and for clock skew.
    const START_WINDOW_S: u64 = 4;
    now_s % TURN_S < START_WINDOW_S && (now_s / TURN_S) % count.max(1) as u64 == index as u64
}

#[cfg(test)]
mod tests {
    use super::*;

    fn event(host: &str, at_s: i64) -> Event {
        let channels = ["email", "webhook"].map(str::to_owned).into();
        let (alerts, pending_channels) = Default::default();
        Event {
            number: 0,
            seen_from: host.to_owned(),
            at_s,
            state: State::Lost,
            alerts,
            notes: vec![],
            channels,
            pending_channels,
            mail_settings_hash: 0,
        }
    }

    #[test]
    fn merging_after_a_partition_loses_no_event_and_resends_none() {
        let mut one = Ledger::default();
        one.add(event("a", 1));
        one.mark_delivered("email");
        let mut other = one.clone();
        one.add(event("a", 5));
        other.add(event("b", 6));
        other.mark_delivered("webhook");
        other.mark_delivered("email");
        let before = one.clone();
        one.merge(other.clone());
        other.merge(before);
        assert_eq!(one, other);
        let mut sent = |channel| {
            let next = || one.oldest_pending(channel).map(|event| event.at_s).inspect(|_| one.mark_delivered(channel));
            std::iter::from_fn(next).collect::<Vec<_>>()
        };
        assert_eq!((sent("email"), sent("webhook")), (vec![5], vec![5, 6]));
    }

    #[test]
    fn the_latest_pending_event_reports_how_many_earlier_ones_are_dropped() {
        let mut ledger = Ledger::default();
        (1..=3).for_each(|at_s| ledger.add(event("a", at_s)));
        let substitute =
            |ledger: &Ledger| ledger.substitute("email").map(|event| (event.at_s, event.notes[0].to_string()));
        assert_eq!(substitute(&ledger), Some((3, "event-dropped count=2".to_owned())));
        (1..=2).for_each(|_| ledger.mark_delivered("email"));
        assert_eq!(substitute(&ledger), None);
    }

    #[test]
    fn notifiers_send_one_at_a_time_and_each_gets_a_turn() {
        let senders = |second| (0..3).filter(move |index| has_turn(*index, 3, second));
        assert!((0..100).all(|second| senders(second).count() <= 1));
        assert_eq!((0..3 * TURN_S).flat_map(senders).collect::<BTreeSet<_>>(), [0, 1, 2].into());
    }
}

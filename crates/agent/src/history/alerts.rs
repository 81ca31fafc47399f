//! Copies alert events into the history from the notifier's state file (ledger), which keeps only the latest hundred.

use std::collections::BTreeSet;
use std::time::SystemTime;

use components::notify::EVENT_LOG_FILE;
use serde::Deserialize;
use wire::Note;
use wire::history::{Event, Topic};

#[derive(Default, Deserialize)]
struct Ledger {
    events: Vec<Notification>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Notification {
    number: u64,
    seen_from: String,
    at_s: i64,
    alerts: BTreeSet<String>,
    /// The subject, followed by the findings. The first finding is the likely cause.
    notes: Vec<Note>,
}

pub struct AlertReader {
    /// The time and number of the latest event that was copied.
    pub last: (i64, u64),
    modified: Option<SystemTime>,
}

impl AlertReader {
    pub fn starting_after(last: (i64, u64)) -> Self {
        Self { last, modified: None }
    }

    pub fn poll(&mut self, host: &str, correction_ms: i64) -> Vec<(i64, Event)> {
        let modified = std::fs::metadata(EVENT_LOG_FILE).and_then(|file| file.modified()).ok();
        if std::mem::replace(&mut self.modified, modified) == modified {
            return vec![];
        }
        self.take_new(host_system::json_file::read(EVENT_LOG_FILE).unwrap_or_default(), host, correction_ms)
    }

    fn take_new(&mut self, ledger: Ledger, host: &str, correction_ms: i64) -> Vec<(i64, Event)> {
        let (last_s, last_number) = self.last;
        // Compare both: a lost ledger resets the event number, and a clock correction can reduce the time.
        let is_new =
            |event: &Notification| event.seen_from == host && (event.at_s > last_s || event.number > last_number);
        let mut events = Vec::new();
        for event in ledger.events.into_iter().filter(is_new) {
            self.last = (self.last.0.max(event.at_s), self.last.1.max(event.number));
            let note = match &event.notes[..] {
                [] => continue,
                [subject] => Note::new("history-alert").with_note("subject", subject),
                [subject, first, ..] => {
                    Note::new("history-alert-finding").with_note("subject", subject).with_note("finding", first)
                }
            };
            let note = note.with("alerts", Vec::from_iter(event.alerts).join(", "));
            let at_ms = event.at_s.saturating_mul(1000).saturating_add(correction_ms);
            events.push((at_ms, Event::Notice { topic: Topic::Alert, component: None, note }));
        }
        events
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_host_that_raised_an_alert_copies_it_and_only_once() {
        let text = r#"{"events":[{"number":1,"seenFrom":"a","atS":5,"alerts":["X"],"notes":[{"code":"event-down"}]},{"number":2,"seenFrom":"b","atS":9,"alerts":[],"notes":[{"code":"event-well"}]}]}"#;
        let mut alerts = AlertReader::starting_after((0, 0));
        let mut times =
            || Vec::from_iter(alerts.take_new(serde_json::from_str(text).unwrap(), "a", 7).iter().map(|it| it.0));
        assert_eq!((times(), times()), (vec![5007], vec![]));
    }
}

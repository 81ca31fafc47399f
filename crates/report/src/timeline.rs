//! The wording of the history's entries, in the terminal and in the web console. Text from hosts is escaped.

use history::read::{Entry, Incident, Kind};
use messages::Texts;
use wire::Note;
use wire::text::printable;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Emphasis {
    Bad,
    Warning,
    Good,
    Notable,
    Plain,
}

pub fn emphasis(kind: Kind) -> Emphasis {
    match kind {
        Kind::OutageStarted | Kind::HostUnreachable => Emphasis::Bad,
        Kind::MemberFailed
        | Kind::AgentUnresponsive
        | Kind::Fault
        | Kind::NotRecorded
        | Kind::WritesStopped
        | Kind::WritesBlocked => Emphasis::Warning,
        Kind::OutageEnded | Kind::HostReachable | Kind::MemberRecovered | Kind::HealingEnded => Emphasis::Good,
        Kind::ActionStarted | Kind::ActionEnded | Kind::Exec | Kind::Failover => Emphasis::Notable,
        _ => Emphasis::Plain,
    }
}

/// The text of an entry, with its duration.
pub fn entry(entry: &Entry, texts: &Texts) -> String {
    with_duration(event(&entry.note, texts), entry, texts)
}

/// The text of an entry's note.
pub fn event(note: &Note, texts: &Texts) -> String {
    let text = texts.note(note);
    // The advice that follows a probe's finding is outdated when the history is read.
    let has_advice =
        ["history-member-failed-because", "history-failover", "history-writes-blocked", "history-alert-finding"]
            .contains(&note.code.as_str());
    let end = [". ", "。", "\n"].iter().filter_map(|mark| text.find(mark)).min().filter(|_| has_advice);
    printable(&text[..end.unwrap_or(text.len())]).into_owned()
}

/// Appends the entry's duration to the text of its note.
pub fn with_duration(mut message: String, entry: &Entry, texts: &Texts) -> String {
    match (entry.kind, entry.duration_ms.map(|ms| crate::duration::text(ms, texts))) {
        (Kind::Failover, Some(duration)) => message += &texts.get("history-downtime", &[("duration", duration)]),
        (_, Some(duration)) => message.extend([" (", &duration, ")"]),
        (_, None) => {}
    }
    message
}

/// The cause of an incident, with its host.
pub fn cause(incident: &Incident, texts: &Texts) -> String {
    let cause = &incident.cause;
    let host = cause.host.as_ref().filter(|_| !cause.note.args.contains_key("host"));
    host.map(|host| format!("{}: ", printable(host))).unwrap_or_default() + &entry(cause, texts)
}

//! The output of `quorate history`: events and incidents. All text comes from hosts, so it is escaped.

use std::collections::BTreeMap;
use std::fmt::Write;

use anstyle::Style;
use messages::Texts;
use model::Cluster;
use ops::history::{Entry, Incident, Kind, Report, Timeline, duration_text};
use report::timeline::{self, Emphasis};
use serde::Serialize;
use wire::Note;
use wire::history::DAY_MS;
use wire::text::printable;

use super::time::format_time;
use super::{BAD, BOLD, DIM, GOOD, WARN, warning};

/// Lines per write. A write for each line would dominate the run time.
const LINES_PER_WRITE: usize = 1000;

pub fn warn_unreachable<T>(report: &Report<T>, texts: &Texts) {
    report.unreachable.iter().for_each(|(host, error)| warning(&ops::history::unreachable_warning(host, error), texts));
}

pub struct Printer<'a> {
    texts: &'a Texts,
    host_width: usize,
    /// A cache of translations: a long history has few distinct messages.
    messages: BTreeMap<Note, String>,
}

#[derive(Serialize)]
struct JsonEntry<'a> {
    time: String,
    #[serde(flatten)]
    entry: &'a Entry,
    message: String,
}

impl<'a> Printer<'a> {
    pub fn new(texts: &'a Texts, cluster: &Cluster) -> Self {
        let host_width = cluster.hosts.iter().map(|host| host.name.as_str().len()).max().unwrap_or(0);
        Self { texts, host_width, messages: BTreeMap::new() }
    }

    pub fn show(&mut self, report: &Report<Timeline>) {
        warn_unreachable(report, self.texts);
        let Timeline { events, incidents, truncated } = &report.content;
        if *truncated {
            eprintln!("{DIM}{}{DIM:#}", self.texts.get("history-truncated", &[("count", events.len().to_string())]));
        } else if events.is_empty() {
            eprintln!("{}", self.texts.plain("history-empty"));
        }
        self.lines(events, !incidents.is_empty());
        let mut text = String::new();
        for incident in incidents {
            self.incident(&mut text, incident);
        }
        print!("{text}");
    }

    pub fn lines(&mut self, entries: &[Entry], with_incidents: bool) {
        let mark_width = if with_incidents { "#HHMMSS  ".len() } else { 0 };
        for batch in entries.chunks(LINES_PER_WRITE) {
            let mut text = String::new();
            for entry in batch {
                let mark = entry
                    .incident
                    .filter(|_| with_incidents)
                    .map(|id| format!("#{}", incident_number(id)))
                    .unwrap_or_default();
                let (time, host) = (format_time(entry.at_ms), printable(entry.host.as_deref().unwrap_or("-")));
                let (style, width, message) = (style(entry.kind), self.host_width, self.message(entry));
                let _ = writeln!(text, "{time}  {mark:mark_width$}{host:width$}  {style}{message}{style:#}");
            }
            print!("{text}");
        }
    }

    fn incident(&mut self, text: &mut String, incident: &Incident) {
        let texts = self.texts;
        let state = match incident.ended_ms {
            Some(ended_ms) => {
                texts.get("incident-resolved", &[("duration", duration_text(ended_ms - incident.started_ms))])
            }
            None => texts.plain("incident-open"),
        };
        let title =
            [("number", incident_number(incident.id)), ("time", format_time(incident.started_ms)), ("state", state)];
        let _ = writeln!(text, "\n{BOLD}{}{BOLD:#}", texts.get("incident-title", &title));
        let cause = timeline::cause(incident, texts);
        let mut details = vec![texts.get("incident-cause", &[("cause", cause)])];
        details
            .extend(incident.during.as_ref().map(|it| texts.get("incident-during", &[("action", self.message(it))])));
        details.extend(incident.planned.then(|| texts.plain("incident-planned")));
        details.extend(incident.outages.iter().map(|outage| {
            let subject = ("subject", printable(&texts.subject(&outage.component)).into_owned());
            match outage.duration_ms {
                Some(ms) => texts.get("incident-outage", &[subject, ("duration", duration_text(ms))]),
                None => texts.get("incident-outage-open", &[subject]),
            }
        }));
        text.extend(details.iter().flat_map(|line| ["  ", line, "\n"]));
    }

    fn message(&mut self, entry: &Entry) -> String {
        let message = self.messages.get(&entry.note).cloned().unwrap_or_else(|| {
            let message = timeline::event(&entry.note, self.texts);
            self.messages.insert(entry.note.clone(), message.clone());
            message
        });
        timeline::with_duration(message, entry, self.texts)
    }

    fn with_message<'e>(&mut self, entry: &'e Entry) -> JsonEntry<'e> {
        JsonEntry { time: format_time(entry.at_ms), entry, message: self.message(entry) }
    }

    pub fn json(&mut self, report: &Report<Timeline>) {
        #[derive(Serialize)]
        struct Json<'a> {
            events: Vec<JsonEntry<'a>>,
            incidents: &'a [Incident],
            truncated: bool,
        }
        let Timeline { events, incidents, truncated } = &report.content;
        let events = events.iter().map(|entry| self.with_message(entry)).collect();
        let content = Json { events, incidents, truncated: *truncated };
        super::json(&Report { cluster: report.cluster.clone(), content, unreachable: report.unreachable.clone() });
    }

    pub fn json_lines(&mut self, entries: &[Entry]) {
        for entry in entries {
            crate::output::document(serde_json::to_string(&self.with_message(entry)).unwrap_or_default());
        }
    }
}

/// The incident's start time as HHMMSS, so that its number does not depend on the filter.
fn incident_number(id: i64) -> String {
    let second = id.rem_euclid(DAY_MS) / 1000;
    format!("{:02}{:02}{:02}", second / 3600, second / 60 % 60, second % 60)
}

fn style(kind: Kind) -> Style {
    match timeline::emphasis(kind) {
        Emphasis::Bad => BAD,
        Emphasis::Warning => WARN,
        Emphasis::Good => GOOD,
        Emphasis::Notable => BOLD,
        Emphasis::Plain => Style::new(),
    }
}

//! The result of `quorate history` in the types of the API.

use history::read::{Entry, Filter, Incident, Outage, Timeline};
use messages::Texts;
use ops::history::{Report, unreachable_warning};
use report::timeline::{self, Emphasis};
use wire::Note;
use wire::history::DAY_MS;

use super::{MAX_TIME_MS, non_empty, page_size};
use crate::api::{HistoryEntry, HistoryQuery, HistoryView, IncidentView, Message, Named, OutageView, Tone};

const DEFAULT_PERIOD_MS: i64 = 7 * DAY_MS;

pub(super) fn filter(query: HistoryQuery, now_ms: i64) -> Filter {
    Filter {
        since_ms: Some(query.since_ms.unwrap_or(now_ms.saturating_sub(DEFAULT_PERIOD_MS)).clamp(0, MAX_TIME_MS)),
        until_ms: None,
        hosts: non_empty(query.host).into_iter().collect(),
        components: non_empty(query.component).into_iter().collect(),
        limit: Some(page_size(query.limit)),
    }
}

pub(super) fn view(report: &Report<Timeline>, limit: Option<usize>, texts: &Texts) -> HistoryView {
    // A full page already tells the client that there may be more.
    let is_incomplete = report.content.truncated && limit.is_none_or(|limit| report.content.events.len() < limit);
    let unreachable = report.unreachable.iter().map(|(host, why)| unreachable_warning(host, why));
    let warnings = unreachable.chain(is_incomplete.then(|| Note::new("console-history-incomplete")));
    let lacks_hosts = !report.unreachable.is_empty();
    HistoryView {
        incidents: report.content.incidents.iter().rev().map(|it| incident(it, lacks_hosts, texts)).collect(),
        entries: report.content.events.iter().rev().map(|it| entry(it, texts)).collect(),
        warnings: warnings.map(|note| Message::from_note(&note, texts)).collect(),
    }
}

fn incident(incident: &Incident, lacks_hosts: bool, texts: &Texts) -> IncidentView {
    let outage = |outage: &Outage| OutageView {
        capability: Named { id: outage.component.clone(), title: texts.subject(&outage.component) },
        started_ms: outage.started_ms,
        duration_ms: outage.duration_ms,
    };
    IncidentView {
        id: incident.id,
        started_ms: incident.started_ms,
        ended_ms: incident.ended_ms,
        cause: timeline::cause(incident, texts),
        during: incident.during.as_ref().map(|command| timeline::entry(command, texts)),
        planned: incident.planned,
        outages: incident.outages.iter().map(outage).collect(),
        hosts: incident.hosts.iter().cloned().collect(),
        // The hosts have copied each other's records of earlier incidents.
        partial: lacks_hosts && incident.ended_ms.is_none(),
    }
}

fn entry(entry: &Entry, texts: &Texts) -> HistoryEntry {
    let named = |id: &String| match components::by_leaf(id) {
        Some(_) => Named::component(id, texts),
        None => Named { id: id.clone(), title: texts.subject(id) },
    };
    HistoryEntry {
        at_ms: entry.at_ms,
        kind: serde_json::to_value(entry.kind).unwrap_or_default().as_str().unwrap_or_default().to_owned(),
        tone: match timeline::emphasis(entry.kind) {
            Emphasis::Bad => Tone::Bad,
            Emphasis::Warning => Tone::Warning,
            Emphasis::Good => Tone::Good,
            Emphasis::Notable | Emphasis::Plain => Tone::Info,
        },
        host: entry.host.clone(),
        component: entry.component.as_ref().map(named),
        text: timeline::entry(entry, texts),
        incident: entry.incident,
    }
}

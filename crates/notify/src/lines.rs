//! Arranges the alarms as the lines of a message: the causes, their impact, and then the next step. No I/O.

use std::collections::{BTreeMap, BTreeSet};

use wire::{Note, code};

use crate::alarms::{Alarms, MAINTENANCE_ALERT, Severity};

/// The maximum number of values that one line lists.
const MAX_LISTED: usize = 20;

/// The place of a line in a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Section {
    /// The most likely cause of everything else.
    UnreachableHosts,
    /// A fault of a host that explains its failed members, such as a full disk.
    HostFault,
    Cause,
    Outage,
    /// Also the loss of a component that clients do not need. Omitted during an outage.
    Redundancy,
    /// Neither a cause nor an impact, such as a host in maintenance.
    Remark,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Line {
    section: Section,
    note: Note,
    /// The name and value of an argument of `note`. Lines with the same note are merged, and list their values.
    listed: Option<(&'static str, String)>,
}

impl Line {
    pub fn new(section: Section, note: Note) -> Self {
        Self { section, note, listed: None }
    }

    pub fn on_host(section: Section, note: Note, host: &str) -> Self {
        Self { section, note, listed: Some(("hosts", host.to_owned())) }
    }

    pub fn of_component(section: Section, code: &str, component: &str) -> Self {
        Self { section, note: Note::new(code), listed: Some(("componentList", component.to_owned())) }
    }
}

pub fn message_lines(alarms: &Alarms) -> Vec<Note> {
    let mut groups: BTreeMap<(Section, &Note), BTreeSet<&(&str, String)>> = BTreeMap::new();
    for line in alarms.values().flat_map(|alarm| &alarm.lines) {
        groups.entry((line.section, &line.note)).or_default().extend(&line.listed);
    }
    if alarms.values().any(|alarm| alarm.severity == Severity::Outage) {
        groups.retain(|(section, _), _| *section != Section::Redundancy);
    }
    let merged: Vec<_> = groups.into_iter().map(|((section, note), listed)| (section, merge(note, &listed))).collect();
    let mut lines: Vec<_> = merged.iter().map(|(section, note)| labelled(*section, note)).collect();
    if lines.is_empty() && !alarms.is_empty() {
        // Symptoms can outlast the alarm that reported their cause.
        let names: Vec<_> = alarms.keys().map(String::as_str).collect();
        lines.push(Note::new("event-alerts").with("alerts", names.join(", ")));
    }
    if alarms.keys().any(|name| name.starts_with(MAINTENANCE_ALERT)) && alarms.values().all(|a| a.hold_s.is_none()) {
        lines.push(Note::new("event-only-maintenance"));
    }
    let first_step = merged.first().and_then(|(_, cause)| first_step(cause));
    lines.extend((!alarms.is_empty()).then(|| first_step.unwrap_or_else(|| Note::new("event-advice"))));
    lines
}

fn merge(note: &Note, listed: &BTreeSet<&(&str, String)>) -> Note {
    let values = listed.iter().take(MAX_LISTED).map(|(_, value)| value.as_str());
    let values: Vec<_> = values.chain((listed.len() > MAX_LISTED).then_some("…")).collect();
    listed.first().map_or_else(|| note.clone(), |(name, _)| note.clone().with(name, values.join(", ")))
}

fn labelled(section: Section, note: &Note) -> Note {
    match section {
        Section::UnreachableHosts | Section::HostFault | Section::Cause => Note::new("event-cause"),
        Section::Outage | Section::Redundancy => Note::new("event-impact"),
        Section::Remark => return note.clone(),
    }
    .with_note("line", note)
}

/// The remedy for a cause that has one. Other causes state theirs, or need the details that only `status` has.
fn first_step(cause: &Note) -> Option<Note> {
    let code = match cause.code.as_str() {
        code::EVENT_SILENT => "event-step-hosts",
        "event-disk-full" => "event-step-disk",
        "event-network" => "event-step-network",
        "event-failed" => "event-step-logs",
        "event-stopped" => {
            let (_, service) = cause.args.get("component")?.split_once('/')?;
            return Some(Note::new("event-step-start").with("service", service));
        }
        _ => return None,
    };
    let mut step = Note { args: cause.args.clone(), ..Note::new(code) };
    // `component` is translated, and the command needs its identifier.
    step.args.extend(cause.args.get("component").map(|id| ("id".to_owned(), id.clone())));
    Some(step)
}

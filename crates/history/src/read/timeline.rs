//! Derives the deduplicated, ordered timeline entries from the records.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use serde::Serialize;
use wire::Note;
use wire::history::{Action, Event, HostState, Outcome, Record, Topic, ViewReason};

use super::causes::POLLING_MS;
use super::entry::{Entry, Filter, Kind};
use super::incidents::{self, Incident};
use super::merged_views::{OUTAGE_MERGE_MS, Views, for_each_period};
use super::planned::mark_maintenance;
use super::spans::{Span, spans};
use super::stalls::{Stall, stalls};
use super::{Records, causes, roles};
use crate::AGENT_DETECTION_MS;

/// A shorter gap in the observation, such as a restart of the only agent, gets no entry.
const MIN_REPORTED_GAP_MS: i64 = 30_000;
/// A host that keeps recording for this long after it became unreachable is partitioned, not down.
const STILL_RUNNING_MS: i64 = 2000;

#[derive(Clone, Debug, Default, Serialize)]
pub struct Timeline {
    pub events: Vec<Entry>,
    /// The incidents that the events belong to.
    pub incidents: Vec<Incident>,
    /// Whether the limit omitted earlier events.
    pub truncated: bool,
}

pub fn timeline(records: &Records<'_>, filter: &Filter) -> Timeline {
    let spans = spans(records);
    let stalls = stalls(records, &spans);
    let mut events = from_views(&spans, &stalls);
    let actions = from_actions(records);
    let in_order = |role| order_before_effect(order_after_cause(role, &events, &actions), &events);
    let roles: Vec<_> = roles::entries(records, &events).into_iter().map(in_order).collect();
    events.extend(roles);
    events.extend(stalls.iter().map(Stall::entry));
    events.extend(actions);
    events.extend(records.sorted.iter().enumerate().filter_map(|(index, record)| from_record(index, record)));
    events.sort_by_key(|entry| (entry.at_ms, entry.kind));
    events.iter_mut().filter(|entry| causes::affects_primary(entry)).for_each(|entry| fill_note_args(entry, records));
    let commands = causes::running_commands(&events);
    causes::attach_causes(&mut events, &commands);
    mark_maintenance(&mut events, &spans);
    let mut incidents = incidents::group(&mut events, &commands, filter);
    for Incident { during, cause, started_ms, .. } in &mut incidents {
        during.iter_mut().chain([cause]).for_each(|start| causes::mark_unfinished(start, *started_ms, &events));
    }
    events.retain(|entry| filter.matches(entry));
    let excess = filter.limit.map_or(0, |limit| events.len().saturating_sub(limit));
    events.drain(..excess);
    let shown: BTreeSet<i64> = events.iter().filter_map(|entry| entry.incident).collect();
    incidents.retain(|incident| shown.contains(&incident.id));
    let causes = incidents.iter_mut().map(|incident| &mut incident.cause);
    events.iter_mut().chain(causes).for_each(|entry| fill_note_args(entry, records));
    Timeline { events, incidents, truncated: excess > 0 }
}

/// Delays a role move to the host loss that caused it: a virtual IP moves before the recorders detect the loss.
/// `observed` is sorted by time.
fn order_after_cause(role: Entry, observed: &[Entry], actions: &[Entry]) -> Entry {
    let later = &observed[observed.partition_point(|entry| entry.at_ms <= role.at_ms)..];
    let mut following = later.iter().take_while(|entry| entry.at_ms - role.at_ms <= POLLING_MS);
    let loss =
        following.find(|entry| entry.kind == Kind::HostUnreachable && entry.host.as_deref() == role.argument("from"));
    // If a command succeeded in between, it moved the role, and the host was stopped afterwards.
    let mut successes = actions.iter().filter(|action| action.note.code == "history-action-succeeded");
    let loss = loss.filter(|loss| !successes.any(|success| (role.at_ms..=loss.at_ms).contains(&success.at_ms)));
    Entry { at_ms: loss.map_or(role.at_ms, |loss| loss.at_ms), ..role }
}

/// Backdates a failover to the end of its outage: a new primary can commit before its agent records the role.
fn order_before_effect(role: Entry, observed: &[Entry]) -> Entry {
    let earlier = observed[..observed.partition_point(|entry| entry.at_ms <= role.at_ms)].iter().rev();
    let mut recent = earlier.take_while(|entry| role.kind == Kind::Failover && role.at_ms - entry.at_ms <= POLLING_MS);
    let end = recent.find(|entry| entry.component == role.component).filter(|entry| entry.kind == Kind::OutageEnded);
    Entry { at_ms: end.map_or(role.at_ms, |end| end.at_ms), ..role }
}

/// Adds the deferred arguments to a note. Member events dominate a long history and their notes are expensive to build,
/// so this is done only on demand.
fn fill_note_args(entry: &mut Entry, records: &Records<'_>) {
    let (component, reason) = match entry.deferred_record.take().map(|index| &records.sorted[index].event) {
        Some(Event::MemberFailed { component, reason }) => (component, reason.as_ref()),
        Some(Event::MemberRecovered { component, .. }) => (component, None),
        _ => return,
    };
    let note = std::mem::replace(&mut entry.note, Note::new("history-member-failed")).with("component", component);
    entry.note = reason.into_iter().fold(note, |note, reason| note.with_note("reason", reason));
}

fn from_record(index: usize, record: &Record) -> Option<Entry> {
    let entry = |kind, note| Entry::new(record.at_ms, kind, note).with_host(&record.host);
    Some(match &record.event {
        Event::Booted => entry(Kind::HostBooted, Note::new("history-booted")),
        Event::MemberFailed { component, reason } => {
            let note = match reason {
                Some(_) => Note::new("history-member-failed-because"),
                None => Note::new("history-member-failed"),
            };
            Entry { deferred_record: Some(index), ..entry(Kind::MemberFailed, note).with_component(component) }
        }
        Event::MemberRecovered { component, down_ms } => {
            let note = Note::new("history-member-recovered");
            Entry {
                deferred_record: Some(index),
                ..entry(Kind::MemberRecovered, note).with_component(component).with_duration(Some(*down_ms))
            }
        }
        Event::WritesBlocked(reason) => {
            let note = Note::new("history-writes-blocked").with_note("reason", reason);
            entry(Kind::WritesBlocked, note).with_component(model::Capability::Database.id())
        }
        Event::Exec(action) => entry(Kind::Exec, with_action_args(Note::new("history-exec"), action)),
        Event::Notice { topic, component, note } => {
            let kind = match topic {
                Topic::Backup => Kind::Backup,
                Topic::Alert => Kind::Alert,
                Topic::Fault => Kind::Fault,
                Topic::Repair => Kind::Repair,
            };
            Entry { component: component.clone(), ..entry(kind, note.clone()) }
        }
        _ => return None,
    })
}

fn with_action_args(note: Note, action: &Action) -> Note {
    note.with("action", &action.id)
        .with("operator", &action.operator)
        .with("address", action.address.as_deref().unwrap_or("-"))
        .with("command", &action.command)
}

fn from_actions(records: &Records<'_>) -> Vec<Entry> {
    let mut starts: HashMap<&str, (&Action, Vec<i64>)> = HashMap::new();
    let mut ends: HashMap<&str, (&Action, i64, Outcome)> = HashMap::new();
    for record in &records.sorted {
        match &record.event {
            Event::ActionStarted(action) => starts.entry(&action.id).or_insert((action, vec![])).1.push(record.at_ms),
            Event::ActionEnded { action, outcome } => drop(ends.insert(&action.id, (action, record.at_ms, *outcome))),
            _ => {}
        }
    }
    // Several hosts record the start, possibly before any agent has corrected their clocks.
    let started_ms = |id: &str| starts.get(id).map(|(_, times)| times[(times.len() - 1) / 2]);
    let started = starts.values().filter_map(|(action, _)| {
        let note = with_action_args(Note::new("history-action-started"), action);
        Some(Entry::new(started_ms(&action.id)?, Kind::ActionStarted, note))
    });
    let ended = ends.values().map(|&(action, at_ms, outcome)| {
        let note = match outcome {
            Outcome::Succeeded => Note::new("history-action-succeeded"),
            Outcome::Degraded => Note::new("history-action-degraded"),
            Outcome::Down => Note::new("history-action-down"),
            Outcome::Failed => Note::new("history-action-failed"),
            Outcome::Interrupted => Note::new("history-action-interrupted"),
        };
        let start_ms = started_ms(&action.id);
        let at_ms = at_ms.max(start_ms.unwrap_or(at_ms));
        Entry::new(at_ms, Kind::ActionEnded, with_action_args(note, action))
            .with_duration(start_ms.map(|start_ms| at_ms - start_ms))
    });
    started.chain(ended).collect()
}

/// The ongoing host failures, outages and healing, each with its start time unless that precedes the records.
struct OpenConditions<'s, 'a> {
    spans: &'s [Span<'a>],
    entries: Vec<Entry>,
    now_ms: i64,
    /// The end of the previous period in which a recorder observed.
    observed_until_ms: Option<i64>,
    /// Whether conditions that are found now began before the first record.
    predates_records: bool,
    hosts: BTreeMap<&'a str, (HostState, Option<i64>)>,
    /// For each outage, whether it has its own entry, and its start time.
    outages: BTreeMap<&'a str, (bool, Option<i64>)>,
    healing: BTreeMap<&'a (String, String), Option<i64>>,
}

fn from_views(spans: &[Span<'_>], stalls: &[Stall<'_>]) -> Vec<Entry> {
    let (hosts, outages, healing) = Default::default();
    let mut open = OpenConditions {
        spans,
        entries: vec![],
        now_ms: 0,
        observed_until_ms: None,
        predates_records: true,
        hosts,
        outages,
        healing,
    };
    // The recorders write their daily views at slightly different times, so wait for all of them, not just the first.
    let first = spans.first().filter(|span| span.view.origin == ViewReason::Daily);
    let settled_ms = first.map_or(i64::MIN, |span| span.from_ms + STILL_RUNNING_MS);
    for_each_period(spans, stalls, |from_ms, until_ms, views| {
        (open.now_ms, open.predates_records) = (from_ms, from_ms <= settled_ms);
        if until_ms <= settled_ms {
            return;
        }
        if views.spans.is_empty() {
            return open.update_outages(views);
        }
        open.update_hosts(views);
        open.update_outages(views);
        open.update_healing(views);
        if let Some(gap_ms) =
            open.observed_until_ms.replace(until_ms).filter(|gap_ms| from_ms - gap_ms >= MIN_REPORTED_GAP_MS)
        {
            let entry = Entry::new(gap_ms, Kind::NotRecorded, Note::new("history-not-recorded"));
            open.entries.push(entry.with_duration(Some(from_ms - gap_ms)));
        }
    });
    let mut entries = open.entries;
    entries.sort_by_key(|entry| entry.at_ms);
    // A host loss and its outage are voted on separately, so the loss can get a later time. Backdate it to the outage.
    for index in 0..entries.len() {
        let Entry { at_ms, kind: Kind::HostUnreachable, .. } = entries[index] else { continue };
        let recent = entries[..index].iter().rev().take_while(|entry| at_ms - entry.at_ms <= POLLING_MS);
        let outages =
            recent.take_while(|entry| entry.kind != Kind::HostReachable).filter(|it| it.kind == Kind::OutageStarted);
        entries[index].at_ms = outages.last().map_or(at_ms, |outage| outage.at_ms);
    }
    entries.sort_by_key(|entry| entry.at_ms);
    entries
}

impl<'a> OpenConditions<'_, 'a> {
    /// Adds the entry that begins a condition, and returns its time.
    fn begin(&mut self, entry: Entry) -> Option<i64> {
        self.entries.extend((!self.predates_records).then_some(entry));
        (!self.predates_records).then_some(self.now_ms)
    }

    fn end(&mut self, entry: Entry, since_ms: Option<i64>) {
        self.entries.push(entry.with_duration(since_ms.map(|since_ms| self.now_ms - since_ms)));
    }

    fn update_hosts(&mut self, views: &Views<'a>) {
        let listed: BTreeSet<&str> = views.all().flat_map(|view| view.hosts.keys()).map(String::as_str).collect();
        for host in listed.iter().chain(self.hosts.keys()).copied().collect::<BTreeSet<_>>() {
            let Some(state) = views.host_state(host) else { continue };
            let (before, since_ms) = self.hosts.get(host).copied().unwrap_or((HostState::Reachable, None));
            let now_ms = self.now_ms;
            let entry = |kind, note: Note| Entry::new(now_ms, kind, note.with("host", host)).with_host(host);
            match (before, state) {
                // Stop tracking a removed host once no recorder lists it, because its name may be reused.
                (HostState::Removed, _) if !listed.contains(host) => drop(self.hosts.remove(host)),
                (HostState::Removed, _) => {}
                (_, HostState::Removed) => {
                    let removals = views.all().filter(|view| view.hosts.get(host) == Some(&state));
                    let at_ms = removals.filter_map(|view| view.removed_ms).min().unwrap_or(now_ms);
                    let at_ms = at_ms.max(since_ms.unwrap_or(at_ms));
                    // The recorders report the same removal at different times.
                    let is_removal = |it: &&Entry| it.kind == Kind::HostRemoved && it.host.as_deref() == Some(host);
                    if self
                        .entries
                        .iter()
                        .rfind(is_removal)
                        .is_none_or(|it| (at_ms - it.at_ms).abs() > MIN_REPORTED_GAP_MS)
                    {
                        self.begin(Entry { at_ms, ..entry(Kind::HostRemoved, Note::new("history-host-removed")) });
                    }
                    self.hosts.insert(host, (state, None));
                }
                (HostState::Unreachable | HostState::Unresponsive, HostState::Reachable) => {
                    self.end(entry(Kind::HostReachable, Note::new("history-host-reachable")), since_ms);
                    self.hosts.remove(host);
                }
                (HostState::Reachable, HostState::Unresponsive) => {
                    let at_ms = self.first_missed_poll_ms(views, host).unwrap_or(now_ms);
                    let unresponsive = entry(Kind::AgentUnresponsive, Note::new("history-agent-unresponsive"));
                    let since_ms = self.begin(Entry { at_ms, ..unresponsive }).and(Some(at_ms));
                    self.hosts.insert(host, (state, since_ms));
                }
                (HostState::Reachable | HostState::Unresponsive, HostState::Unreachable) => {
                    let note = match self.kept_recording(views, host) {
                        true => Note::new("history-host-partitioned"),
                        false => Note::new("history-host-unreachable"),
                    };
                    let at_ms = self.unobserved_loss_ms(views, host).unwrap_or(now_ms);
                    let began_ms = self.begin(Entry { at_ms, ..entry(Kind::HostUnreachable, note) }).and(Some(at_ms));
                    self.hosts.insert(host, (state, since_ms.or(began_ms)));
                }
                // A host that boots is unresponsive for a moment before it is reachable.
                _ => {}
            }
        }
    }

    /// The time since which all remaining recorders have seen this host's agent as unresponsive, if that is recent. A
    /// recorder that is lost before it confirms the stopped agent delays the vote until its last view ends.
    fn first_missed_poll_ms(&self, views: &Views<'a>, host: &str) -> Option<i64> {
        let earlier = &self.spans[..self.spans.partition_point(|span| span.from_ms <= self.now_ms)];
        let starts = views.spans.keys().filter_map(|recorder| {
            let own = earlier.iter().rev().filter(|span| span.recorder == *recorder);
            let missed = own.take_while(|span| span.view.hosts.get(host) == Some(&HostState::Unresponsive));
            missed.map(|span| span.from_ms).min()
        });
        let previous =
            self.entries.iter().rfind(|it| it.kind == Kind::HostReachable && it.host.as_deref() == Some(host));
        starts.max().filter(|ms| self.now_ms - ms <= AGENT_DETECTION_MS && previous.is_none_or(|it| it.at_ms < *ms))
    }

    /// When a lost host stopped recording, if it had outlived the recorders that now report the loss. They date it
    /// to their own return, which is later than its symptoms. A long gap has its own entry, which explains both.
    fn unobserved_loss_ms(&self, views: &Views<'a>, host: &str) -> Option<i64> {
        let gap_ms = self.observed_until_ms.filter(|ms| (1..MIN_REPORTED_GAP_MS).contains(&(self.now_ms - ms)))?;
        let earlier = &self.spans[..self.spans.partition_point(|span| span.from_ms < gap_ms)];
        let last = earlier.iter().rfind(|span| span.recorder == host)?;
        let outlived_reporters = views.spans.keys().all(|recorder| last.view.hosts.contains_key(*recorder));
        (last.is_final && last.until_ms == gap_ms && outlived_reporters).then_some(gap_ms)
    }

    fn kept_recording(&self, views: &Views<'a>, host: &str) -> bool {
        let later_ms = self.now_ms + STILL_RUNNING_MS;
        let following = &self.spans[self.spans.partition_point(|span| span.from_ms <= self.now_ms)..];
        let mut own =
            views.spans.get(host).into_iter().chain(following.iter().take_while(|span| span.from_ms <= later_ms));
        own.any(|span| span.recorder == host && span.until_ms > later_ms)
    }

    fn update_outages(&mut self, views: &Views<'a>) {
        let (subjects, now_ms) = (views.up_by_capability(), self.now_ms);
        for (&subject, &works) in &subjects {
            let entry = |kind, note: Note| {
                let id = subject.split_once('/').map_or(subject.to_owned(), |(_, name)| components::service_leaf(name));
                Entry::new(now_ms, kind, note.with(components::AFFECTED, &id)).with_component(&id)
            };
            match (works, self.outages.get(subject).copied()) {
                (false, None)
                    if let Some(end) =
                        self.take_recent_end(&entry(Kind::OutageEnded, Note::new("history-outage-ended"))) =>
                {
                    self.outages.insert(subject, (true, end.duration_ms.map(|duration_ms| end.at_ms - duration_ms)));
                }
                (false, None) => {
                    // A capability is down whenever one of its services is, and that entry is more precise.
                    let is_part =
                        |other: &str| other.split_once('/').is_some_and(|(capability, _)| capability == subject);
                    let has_entry = !subjects.iter().any(|(other, works)| !works && is_part(other));
                    let started = entry(Kind::OutageStarted, Note::new("history-outage-started"));
                    let since_ms = if has_entry { self.begin(started) } else { None };
                    self.outages.insert(subject, (has_entry, since_ms));
                }
                (true, Some((has_entry, since_ms))) => {
                    self.outages.remove(subject);
                    if has_entry {
                        self.end(entry(Kind::OutageEnded, Note::new("history-outage-ended")), since_ms);
                    }
                }
                _ => {}
            }
        }
    }

    /// Removes a very recent entry with the same note as `end`, so that two close outages are merged.
    fn take_recent_end(&mut self, end: &Entry) -> Option<Entry> {
        let mut recent =
            self.entries.iter().enumerate().rev().take_while(|(_, it)| end.at_ms - it.at_ms < OUTAGE_MERGE_MS);
        let (index, _) = recent.find(|(_, it)| it.note == end.note)?;
        Some(self.entries.remove(index))
    }

    fn update_healing(&mut self, views: &Views<'a>) {
        let listed = views.all().flat_map(|view| &view.healing);
        for member in listed.chain(self.healing.keys().copied()).collect::<BTreeSet<_>>() {
            let ((component, host), now_ms) = (member, self.now_ms);
            let entry = |kind, note: Note| {
                Entry::new(now_ms, kind, note.with("component", component)).with_host(host).with_component(component)
            };
            match (views.is_healing(member), self.healing.get(member).copied()) {
                (true, None) => {
                    let since_ms = self.begin(entry(Kind::HealingStarted, Note::new("history-healing-started")));
                    self.healing.insert(member, since_ms);
                }
                // An unreachable host reports nothing about its member, which does not mean that the healing has ended.
                (false, Some(since_ms)) if !self.hosts.contains_key(host.as_str()) => {
                    self.healing.remove(member);
                    self.end(entry(Kind::HealingEnded, Note::new("history-healing-ended")), since_ms);
                }
                _ => {}
            }
        }
    }
}

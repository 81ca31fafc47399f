//! Groups related entries into incidents, and finds the cause of each incident and failover.

use std::collections::{BTreeMap, HashMap};

use serde::Serialize;
use wire::Note;

use super::entry::{Entry, Kind};

/// An unresolved incident takes in what happens this soon after its latest entry.
const RELATED_MS: i64 = 60_000;
/// The same for one that is resolved.
const AFTERMATH_MS: i64 = 10_000;
/// Notifications wait for up to five minutes.
const ALERT_DELAY_MS: i64 = 360_000;
/// Hosts detect one event at different times, so a cause can be dated this much later than its effect.
const DETECTION_MS: i64 = 3000;
/// For how long a command without a recorded end counts as running.
const ABANDONED_MS: i64 = 600_000;

#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Incident {
    /// The time of its first entry, made unique.
    pub id: i64,
    pub started_ms: i64,
    /// `None` while a host, member or capability has not recovered.
    pub ended_ms: Option<i64>,
    pub cause: Entry,
    /// The operator's command that was running when it began.
    pub during: Option<Entry>,
    pub outages: Vec<Outage>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Outage {
    pub component: String,
    pub started_ms: i64,
    /// `None` while it lasts.
    pub duration_ms: Option<i64>,
}

/// The kind of the entry that begins a condition, with its host and component.
type Condition<'a> = (Kind, Option<&'a str>, Option<&'a str>);

/// The condition that an entry begins (`true`) or ends.
fn condition(entry: &Entry) -> Option<(Condition<'_>, bool)> {
    let (kind, begins) = match entry.kind {
        Kind::HostUnreachable | Kind::AgentUnresponsive => (Kind::HostUnreachable, true),
        Kind::HostReachable | Kind::HostRemoved => (Kind::HostUnreachable, false),
        Kind::MemberFailed | Kind::OutageStarted | Kind::HealingStarted => (entry.kind, true),
        Kind::MemberRecovered => (Kind::MemberFailed, false),
        Kind::OutageEnded => (Kind::OutageStarted, false),
        Kind::HealingEnded => (Kind::HealingStarted, false),
        _ => return None,
    };
    Some(((kind, entry.host.as_deref(), entry.component.as_deref()), begins))
}

#[derive(Default)]
struct Group {
    /// Indices of entries.
    members: Vec<usize>,
    unresolved: usize,
    latest_ms: i64,
    resolved_ms: i64,
    during: Option<usize>,
}

/// Sets the incident of each entry, and completes those of failovers.
pub(super) fn group(entries: &mut [Entry]) -> Vec<Incident> {
    let (groups, failovers) = assign(entries);
    for (place, cause) in failovers {
        explain_failover(entries, place, cause);
    }
    let mut incidents: Vec<Incident> = Vec::new();
    for group in groups {
        let Some(mut incident) = summarize(entries, &group) else { continue };
        incident.id = incident.id.max(incidents.last().map_or(0, |last| last.id + 1));
        group.members.iter().for_each(|place| entries[*place].incident = Some(incident.id));
        incidents.push(incident);
    }
    incidents
}

/// Also returns each failover with its cause, as indices of entries.
fn assign(entries: &[Entry]) -> (Vec<Group>, Vec<(usize, Option<usize>)>) {
    let results = entries.iter().filter(|entry| entry.kind == Kind::ActionEnded);
    let action_ends: HashMap<_, _> = results.map(|entry| (entry.argument("action"), entry.at_ms)).collect();
    let (mut groups, mut failovers) = (Vec::<Group>::new(), Vec::new());
    // The group and the first entry of each open condition.
    let mut open: BTreeMap<Condition<'_>, (usize, usize)> = BTreeMap::new();
    // A failover can complete after its cause has ended, as when a partition heals.
    let mut ended: Vec<(Condition<'_>, usize, i64)> = Vec::new();
    let (mut current, mut action) = (None::<usize>, None::<(usize, i64)>);
    for (place, entry) in entries.iter().enumerate() {
        let host = entry.host.as_deref();
        if entry.kind == Kind::ActionStarted {
            let end_ms = action_ends.get(&entry.argument("action")).copied().unwrap_or(entry.at_ms + ABANDONED_MS);
            action = Some((place, end_ms + DETECTION_MS));
        }
        let running = action.filter(|(_, end_ms)| entry.at_ms <= *end_ms).map(|(place, _)| place);
        ended.retain(|(.., ended_ms)| entry.at_ms - ended_ms <= AFTERMATH_MS);
        if entry.kind == Kind::Failover {
            let recent = ended.iter().map(|(key, first, _)| (key, *first));
            let of_previous =
                open.iter().map(|(key, (_, first))| (key, *first)).chain(recent).filter(|((kind, host, _), _)| {
                    *host == entry.argument("from") && [Kind::HostUnreachable, Kind::MemberFailed].contains(kind)
                });
            let causes = of_previous.map(|(_, first)| first).filter(|first| is_database_cause(&entries[*first]));
            failovers.push((place, causes.min_by_key(|first| (entries[*first].kind, *first)).or(running)));
        }
        let within = |limit_ms: i64| current.filter(|group| entry.at_ms - groups[*group].latest_ms <= limit_ms);
        let related = within(RELATED_MS).filter(|group| groups[*group].unresolved > 0).or(within(AFTERMATH_MS));
        // The loss of a host is no aftermath of an incident from which everything has recovered.
        let is_over = |group: &usize| groups[*group].unresolved == 0 && groups[*group].resolved_ms > 0;
        let related = related.filter(|group| entry.kind != Kind::HostUnreachable || !is_over(group));
        let of_host = || open.get(&(Kind::HostUnreachable, host, None)).map(|(group, _)| *group);
        let condition = condition(entry);
        let (group, may_begin) = match (condition, entry.kind) {
            (Some((key, false)), _) => (open.get(&key).map(|(group, _)| *group), false),
            (Some((key, true)), _) => (open.get(&key).map(|(group, _)| *group).or(related), true),
            (None, Kind::HostBooted) => (of_host().or(related), true),
            (None, Kind::Fault) => (related.filter(|group| groups[*group].unresolved > 0), true),
            (None, Kind::Alert) => (within(ALERT_DELAY_MS), false),
            (None, Kind::Failover | Kind::RoleAcquired | Kind::RoleReleased | Kind::Repair) => (related, false),
            (None, _) => continue,
        };
        let Some(number) = group.or(may_begin.then_some(groups.len())) else { continue };
        if number == groups.len() {
            groups.push(Group { during: running, ..Group::default() });
        }
        match condition {
            Some((key, true)) if !open.contains_key(&key) => {
                open.insert(key, (number, place));
                groups[number].unresolved += 1;
            }
            Some((key, false)) => {
                // The members on a removed host never recover.
                let ends =
                    |other: &Condition<'_>| *other == key || (entry.kind == Kind::HostRemoved && other.1 == host);
                for (key, (group, first)) in open.extract_if(.., |other, _| ends(other)) {
                    ended.push((key, first, entry.at_ms));
                    groups[group].unresolved -= 1;
                    groups[group].resolved_ms = entry.at_ms;
                }
            }
            _ => {}
        }
        groups[number].members.push(place);
        if entry.kind != Kind::Alert {
            (groups[number].latest_ms, current) = (entry.at_ms, Some(number));
        }
    }
    (groups, failovers)
}

/// A failed backup or service on the previous primary is no reason for a failover.
fn is_database_cause(entry: &Entry) -> bool {
    let component = entry.component.as_deref();
    component.is_none_or(|id| ["galera", "replication", "mariadb", "etcd"].contains(&id))
}

fn explain_failover(entries: &mut [Entry], place: usize, cause: Option<usize>) {
    let at_ms = entries[place].at_ms;
    let nearby = entries[..place].iter().rev().take_while(|entry| at_ms - entry.at_ms <= DETECTION_MS);
    let following = entries[place..].iter().take_while(|entry| entry.at_ms - at_ms <= RELATED_MS);
    let covers = |entry: &&Entry| {
        (entry.kind, &entry.component) == (Kind::OutageEnded, &entries[place].component)
            && entry.duration_ms.is_some_and(|duration_ms| entry.at_ms - duration_ms <= at_ms)
    };
    let duration_ms = following.chain(nearby).find(covers).and_then(|outage| outage.duration_ms);
    let cause = cause.map(|cause| entries[cause].note.clone());
    let entry = &mut entries[place];
    entry.duration_ms = duration_ms;
    if let Some(cause) = cause {
        let args = std::mem::take(&mut entry.note.args);
        entry.note = Note { args, ..Note::new("history-failover") }.with_note("cause", &cause);
    }
}

/// `None` if members only restarted during an operator's command.
fn summarize(entries: &[Entry], group: &Group) -> Option<Incident> {
    let members = || group.members.iter().map(|place| &entries[*place]);
    let notable = |entry: &Entry| matches!(entry.kind, Kind::OutageStarted | Kind::Fault);
    if group.during.is_some() && group.unresolved == 0 && !members().any(notable) {
        return None;
    }
    let started_ms = members().next()?.at_ms;
    let cause =
        members().take_while(|entry| entry.at_ms - started_ms <= DETECTION_MS).min_by_key(|entry| entry.kind)?;
    let mut outages: Vec<Outage> = Vec::new();
    for entry in members() {
        match (entry.kind, &entry.component) {
            (Kind::OutageStarted, Some(component)) => {
                outages.push(Outage { component: component.clone(), started_ms: entry.at_ms, duration_ms: None });
            }
            (Kind::OutageEnded, Some(component)) => {
                let outage = outages.iter_mut().rfind(|outage| outage.component == *component);
                outage.into_iter().for_each(|outage| outage.duration_ms = entry.duration_ms);
            }
            _ => {}
        }
    }
    Some(Incident {
        id: started_ms,
        started_ms,
        ended_ms: (group.unresolved == 0).then_some(group.resolved_ms.max(started_ms)),
        cause: cause.clone(),
        during: group.during.map(|place| entries[place].clone()),
        outages,
    })
}

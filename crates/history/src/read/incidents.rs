//! Groups related entries into incidents, and finds the cause of each.

use std::collections::BTreeMap;

use serde::Serialize;

use super::causes::DETECTION_MS;
use super::entry::{Entry, Filter, Kind};

/// An unresolved incident takes in what happens this soon after its latest entry.
const RELATED_MS: i64 = 60_000;
/// The same for one that is resolved.
const AFTERMATH_MS: i64 = 10_000;
/// What fails this soon after a boot has not started yet.
const STARTUP_MS: i64 = 20_000;
/// Notifications wait for up to five minutes.
const ALERT_DELAY_MS: i64 = 360_000;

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
pub(super) type Condition<'a> = (Kind, Option<&'a str>, Option<&'a str>);

/// The condition that an entry begins (`true`) or ends.
pub(super) fn condition(entry: &Entry) -> Option<(Condition<'_>, bool)> {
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

/// Returns the incidents with an entry that the filter selects, and marks their entries.
/// `commands` has the command that was running at each.
pub(super) fn group(entries: &mut [Entry], commands: &[Option<usize>], filter: &Filter) -> Vec<Incident> {
    let groups = assign(entries, commands);
    let mut incidents: Vec<Incident> = Vec::new();
    for group in groups {
        if !group.members.iter().any(|place| filter.matches(&entries[*place])) {
            continue;
        }
        let Some(mut incident) = summarize(entries, &group, commands) else { continue };
        incident.id = incident.id.max(incidents.last().map_or(0, |last| last.id + 1));
        group.members.iter().for_each(|place| entries[*place].incident = Some(incident.id));
        incidents.push(incident);
    }
    incidents
}

fn assign(entries: &[Entry], commands: &[Option<usize>]) -> Vec<Group> {
    let (mut groups, mut current) = (Vec::<Group>::new(), None::<usize>);
    // The group of each open condition.
    let mut open: BTreeMap<Condition<'_>, usize> = BTreeMap::new();
    // The group and time of each host's latest boot.
    let mut boots: BTreeMap<Option<&str>, (usize, i64)> = BTreeMap::new();
    for (place, entry) in entries.iter().enumerate() {
        let host = entry.host.as_deref();
        let within = |limit_ms: i64| current.filter(|group| entry.at_ms - groups[*group].latest_ms <= limit_ms);
        let related = within(RELATED_MS).filter(|group| groups[*group].unresolved > 0).or(within(AFTERMATH_MS));
        // The loss of a host continues an incident of hosts, but is no effect of a member's earlier failure.
        let may_lose_host = |group: &usize| {
            let Group { members, unresolved, resolved_ms, .. } = &groups[*group];
            let first = &entries[members[0]];
            match first.kind {
                Kind::Fault | Kind::HostUnreachable => *unresolved > 0 || *resolved_ms == 0,
                // Hosts that have not come back.
                Kind::NotRecorded | Kind::HostBooted => *resolved_ms == 0,
                _ => entry.at_ms - first.at_ms <= DETECTION_MS,
            }
        };
        let related = related.filter(|group| entry.kind != Kind::HostUnreachable || may_lose_host(group));
        let of_host = || open.get(&(Kind::HostUnreachable, host, None)).copied();
        let starting =
            boots.get(&host).filter(|(_, ms)| entry.kind != Kind::HostUnreachable && entry.at_ms - ms <= STARTUP_MS);
        let of_boot = starting.map(|(group, _)| *group);
        let condition = condition(entry);
        let (group, may_begin) = match (condition, entry.kind) {
            (Some((key, false)), _) => (open.get(&key).copied(), false),
            (Some((key, true)), _) => (open.get(&key).copied().or(of_boot).or(related), true),
            (None, Kind::HostBooted) => (of_host().or(related), true),
            (None, Kind::Fault) => (related.filter(|group| groups[*group].unresolved > 0), true),
            (None, Kind::NotRecorded) => (None, true),
            (None, Kind::Alert) => (within(ALERT_DELAY_MS), false),
            (None, Kind::Failover | Kind::RoleAcquired | Kind::RoleReleased | Kind::Repair) => (related, false),
            (None, _) => continue,
        };
        let Some(number) = group.or(may_begin.then_some(groups.len())) else { continue };
        if number == groups.len() {
            groups.push(Group { during: commands[place], ..Group::default() });
        }
        match condition {
            Some((key, true)) if !open.contains_key(&key) => {
                open.insert(key, number);
                groups[number].unresolved += 1;
            }
            Some((key, false)) => {
                // The members on a removed host never recover.
                let ends =
                    |other: &Condition<'_>| *other == key || (entry.kind == Kind::HostRemoved && other.1 == host);
                for (_, group) in open.extract_if(.., |other, _| ends(other)) {
                    groups[group].unresolved -= 1;
                    groups[group].resolved_ms = entry.at_ms;
                }
            }
            _ => {}
        }
        groups[number].members.push(place);
        boots.extend((entry.kind == Kind::HostBooted).then_some((host, (number, entry.at_ms))));
        if entry.kind != Kind::Alert {
            let gap_ms = entry.duration_ms.filter(|_| entry.kind == Kind::NotRecorded).unwrap_or(0);
            (groups[number].latest_ms, current) = (groups[number].latest_ms.max(entry.at_ms + gap_ms), Some(number));
        }
    }
    groups
}

/// `None` if members only restarted during an operator's command.
fn summarize(entries: &[Entry], group: &Group, commands: &[Option<usize>]) -> Option<Incident> {
    let members = || group.members.iter().map(|place| &entries[*place]);
    let notable = |entry: &Entry| matches!(entry.kind, Kind::OutageStarted | Kind::Fault);
    let in_time = |place: &usize| commands[*place] == group.during || condition(&entries[*place]).is_none();
    if group.during.is_some() && group.unresolved == 0 && group.members.iter().all(in_time) && !members().any(notable) {
        return None;
    }
    let started_ms = members().next()?.at_ms;
    let cause =
        members().take_while(|entry| entry.at_ms - started_ms <= DETECTION_MS).min_by_key(|entry| entry.kind)?;
    let during = group.during.map(|place| &entries[place]);
    // Without a failure to blame, the command has caused it.
    let is_planned = cause.note.code == "history-member-stopped" || cause.kind > Kind::MemberFailed;
    let (cause, during) = during.filter(|_| is_planned).map_or((cause, during), |command| (command, None));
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
        ended_ms: (group.unresolved == 0).then_some(group.latest_ms),
        cause: cause.clone(),
        during: during.cloned(),
        outages,
    })
}

//! Groups related entries into incidents, and finds the cause of each.

use std::collections::{BTreeMap, BTreeSet};

use model::Capability;
use serde::Serialize;
use wire::Note;

use super::causes::{DETECTION_SKEW_MS, is_unexplained_stall, with_entry_args, write_outage_cause};
use super::entry::{Entry, Filter, Kind};
use super::planned::has_unplanned_failure;

/// An unresolved incident is active for this long after its latest entry.
const ACTIVE_WINDOW_MS: i64 = 60_000;
/// A resolved incident is active for this long after its latest entry.
const RESOLVED_WINDOW_MS: i64 = 10_000;
/// Hosts that are lost this close together are assumed to share a cause, such as a partition or a power failure.
const SIMULTANEOUS_MS: i64 = 10_000;
/// A member that fails this soon after a boot is still starting.
const STARTUP_MS: i64 = 20_000;
/// How late an alert can join an incident. Notifications are delayed by up to five minutes.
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
    /// It began on a host in maintenance, and includes no unplanned failure. Its outages count like any others.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub planned: bool,
    pub outages: Vec<Outage>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Outage {
    pub component: String,
    pub started_ms: i64,
    /// `None` while the outage is ongoing.
    pub duration_ms: Option<i64>,
}

/// An ongoing problem, identified by the kind, host and component of the entry that begins it.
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
    entry_indices: Vec<usize>,
    unresolved: usize,
    latest_ms: i64,
    resolved_ms: i64,
    /// New failures count as its symptoms until this time.
    symptoms_until_ms: i64,
    command: Option<usize>,
}

impl Group {
    fn is_active(&self, at_ms: i64) -> bool {
        at_ms - self.latest_ms <= if self.unresolved > 0 { ACTIVE_WINDOW_MS } else { RESOLVED_WINDOW_MS }
    }

    /// Whether the group is resolved and a later command is running. The group does not explain that command's
    /// failures.
    fn is_superseded_by(&self, command: Option<usize>) -> bool {
        self.unresolved == 0 && self.resolved_ms != 0 && command > self.command
    }

    /// Whether `command` started after the group began, and the group has had no fault, lost host or new outage since.
    fn is_unrelated_to(&self, entries: &[Entry], command: Option<usize>) -> bool {
        command.filter(|start| *start > self.entry_indices[0]).is_some_and(|start| {
            let mut since = self.entry_indices.iter().rev().take_while(|index| **index > start);
            !since
                .any(|index| matches!(entries[*index].kind, Kind::Fault | Kind::HostUnreachable | Kind::OutageStarted))
        })
    }

    /// A resolved group explains only repeated failures of its components, and late symptoms on the host where it
    /// began. A host that returns from a boot or a drill can also disturb the members that it rejoins, but not their
    /// links.
    fn explains_failure(&self, entries: &[Entry], failure: &Entry) -> bool {
        let rejoins =
            || self.entry_indices.iter().any(|index| matches!(entries[*index].kind, Kind::HostBooted | Kind::Fault));
        self.unresolved > 0
            || self.resolved_ms == 0
            || entries[self.entry_indices[0]].host == failure.host
            || self.entry_indices.iter().rev().any(|index| entries[*index].component == failure.component)
            || (failure.component.as_deref() != Some(crate::NETWORK) && rejoins())
    }

    /// A lost host starts a new incident, unless the group's first entry explains the loss.
    fn explains_loss(&self, entries: &[Entry], loss: &Entry) -> bool {
        let (first, at_ms) = (&entries[self.entry_indices[0]], loss.at_ms);
        match first.kind {
            Kind::Fault => self.unresolved > 0 || self.resolved_ms == 0,
            Kind::HostUnreachable => self.unresolved > 0 && at_ms - first.at_ms <= SIMULTANEOUS_MS,
            // The host has not returned after a gap in the recording.
            _ if self.entry_indices.iter().any(|index| entries[*index].kind == Kind::NotRecorded) => {
                self.resolved_ms == 0
            }
            Kind::HostBooted if first.host != loss.host => self.resolved_ms == 0,
            _ => at_ms - first.at_ms <= DETECTION_SKEW_MS,
        }
    }

    /// A repeated entry does not extend the symptom window, or a flapping member would absorb every later failure.
    fn add(&mut self, index: usize, entry: &Entry, is_repeated: bool) {
        self.entry_indices.push(index);
        if entry.kind == Kind::Alert {
            return;
        }
        let end_ms = entry.at_ms + entry.duration_ms.filter(|_| entry.kind == Kind::NotRecorded).unwrap_or(0);
        self.latest_ms = self.latest_ms.max(end_ms);
        let window_ms = match entry.kind {
            // Each fault of a drill, and each gap in the recording, has symptoms of its own.
            Kind::Fault | Kind::NotRecorded => ACTIVE_WINDOW_MS,
            _ if is_repeated => return,
            _ if self.entry_indices.len() == 1 => ACTIVE_WINDOW_MS,
            Kind::HostUnreachable | Kind::HostReachable | Kind::HostBooted | Kind::OutageStarted => ACTIVE_WINDOW_MS,
            Kind::MemberFailed | Kind::Failover | Kind::Repair | Kind::OutageEnded => RESOLVED_WINDOW_MS,
            _ => return,
        };
        self.symptoms_until_ms = self.symptoms_until_ms.max(end_ms + window_ms);
    }
}

/// Returns the incidents with an entry that the filter selects, and sets the incident ID of their entries. `commands`
/// has the running command for each entry.
pub(super) fn group(entries: &mut [Entry], commands: &[Option<usize>], filter: &Filter) -> Vec<Incident> {
    let groups = assign_groups(entries, commands);
    let mut incidents: Vec<Incident> = Vec::new();
    for group in groups {
        if !group.entry_indices.iter().any(|index| filter.matches(&entries[*index])) {
            continue;
        }
        let Some(mut incident) = summarize(entries, &group, commands) else { continue };
        incident.id = incident.id.max(incidents.last().map_or(0, |last| last.id + 1));
        group.entry_indices.iter().for_each(|index| entries[*index].incident = Some(incident.id));
        incidents.push(incident);
    }
    incidents
}

fn assign_groups(entries: &[Entry], commands: &[Option<usize>]) -> Vec<Group> {
    let (mut groups, mut recent) = (Vec::<Group>::new(), BTreeSet::<usize>::new());
    // The group of each open condition.
    let mut open: BTreeMap<Condition<'_>, usize> = BTreeMap::new();
    // The group and time of the latest entry of each kind, host and component.
    let mut seen: BTreeMap<Condition<'_>, (usize, i64)> = BTreeMap::new();
    for (index, entry) in entries.iter().enumerate() {
        let (host, at_ms) = (entry.host.as_deref(), entry.at_ms);
        let identity = (entry.kind, host, entry.component.as_deref());
        recent.retain(|group| at_ms - groups[*group].latest_ms <= ALERT_DELAY_MS);
        let is_active = |group: &usize| groups[*group].is_active(at_ms);
        let accepts_failures = |group: &usize| is_active(group) && !groups[*group].is_superseded_by(commands[index]);
        let accepts_symptoms = |group: &usize| accepts_failures(group) && at_ms <= groups[*group].symptoms_until_ms;
        // The newest incident comes first, so that the events of an older one do not divert its symptoms.
        let accepting = recent.iter().copied().rfind(accepts_symptoms);
        let active = accepting.or_else(|| recent.iter().copied().rfind(is_active));
        let loss_group = |host| open.get(&(Kind::HostUnreachable, host, None)).copied();
        let host_group = || loss_group(host).or_else(|| open.get(&(Kind::AgentUnresponsive, host, None)).copied());
        let seen_within = |key, limit_ms: i64| seen.get(&key).filter(|it| at_ms - it.1 <= limit_ms).map(|it| it.0);
        let boot_group = || seen_within((Kind::HostBooted, host, None), STARTUP_MS);
        let flapping = || seen_within(identity, ACTIVE_WINDOW_MS).filter(accepts_failures);
        let is_related = |group: &usize| !groups[*group].is_unrelated_to(entries, commands[index]);
        let precedes_unexplained_loss = || {
            let mut following = entries[index..].iter().take_while(|it| it.at_ms - at_ms <= DETECTION_SKEW_MS);
            let loss = following
                .find(|it| it.note.code == "history-host-unreachable" && loss_group(it.host.as_deref()).is_none());
            loss.zip(accepting).is_some_and(|(loss, group)| !groups[group].explains_loss(entries, loss))
        };
        let condition = condition(entry);
        let (group, may_begin) = match (condition, entry.kind) {
            (_, Kind::HostReachable) => (host_group(), false),
            // A host that is renamed, or removed while it runs, has failed members although it was never lost.
            (_, Kind::HostRemoved) => {
                (host_group().or_else(|| open.iter().find(|it| it.0.1 == host).map(|it| *it.1)), false)
            }
            (Some((key, false)), _) => (open.get(&key).copied(), false),
            (Some(_), _) if open.contains_key(&identity) => (open.get(&identity).copied(), false),
            (_, Kind::HostUnreachable) => {
                let explaining = accepting.filter(|group| groups[*group].explains_loss(entries, entry));
                // A host with a faulty link also reports healthy hosts as unreachable.
                let mut links = open.iter().filter(|(key, _)| key.2 == Some(crate::NETWORK)).map(|(_, group)| *group);
                let link_group = links.next().filter(|_| entry.note.code == "history-host-partitioned");
                (host_group().filter(accepts_symptoms).or(explaining).or(link_group), true)
            }
            (_, Kind::MemberFailed) => {
                let explaining = accepting.filter(|group| groups[*group].explains_failure(entries, entry));
                (boot_group().or(explaining).or_else(flapping), true)
            }
            (_, Kind::HealingStarted) => (boot_group().or(active), true),
            // An outage dates from the last heartbeat, so it can precede the loss that causes it.
            (_, Kind::OutageStarted) if precedes_unexplained_loss() => (None, true),
            (Some(_), _) => (boot_group().or(accepting).or_else(flapping), true),
            (None, Kind::HostBooted) => (host_group().or(accepting.filter(is_related)), true),
            (None, Kind::Fault) => (accepting.filter(|group| groups[*group].unresolved > 0), true),
            // An outage dates from the last heartbeat, so it can begin just before the recording stops.
            (None, Kind::NotRecorded) => (
                accepting.filter(|group| at_ms - entries[groups[*group].entry_indices[0]].at_ms <= DETECTION_SKEW_MS),
                true,
            ),
            (None, Kind::WritesStopped | Kind::WritesBlocked) => (active, false),
            (None, Kind::Alert) => (recent.iter().copied().max_by_key(|group| groups[*group].latest_ms), false),
            (None, Kind::Failover | Kind::RoleAcquired | Kind::RoleReleased | Kind::Repair) => {
                let is_reaction = entry.kind == Kind::Repair
                    || entry.note.code == "history-failover"
                    || open.contains_key(&(Kind::OutageStarted, None, entry.component.as_deref()));
                (loss_group(entry.argument("from")).or(active.filter(|group| is_reaction || is_related(group))), false)
            }
            (None, _) => continue,
        };
        let Some(group_index) = group.or(may_begin.then_some(groups.len())) else { continue };
        if group_index == groups.len() {
            groups.push(Group { command: commands[index], ..Group::default() });
        }
        match condition {
            Some((_, true)) if !open.contains_key(&identity) => {
                open.insert(identity, group_index);
                groups[group_index].unresolved += 1;
            }
            Some((key, false)) => {
                let ends = |other: &Condition<'_>| match entry.kind {
                    // The members on a removed host never recover.
                    Kind::HostRemoved => other.1 == host,
                    Kind::HostReachable => *other == key || *other == (Kind::AgentUnresponsive, host, None),
                    _ => *other == key,
                };
                for (_, group) in open.extract_if(.., |other, _| ends(other)) {
                    groups[group].unresolved -= 1;
                    groups[group].resolved_ms = at_ms;
                }
            }
            _ => {}
        }
        let is_repeated = seen.insert(identity, (group_index, at_ms)).is_some_and(|(group, _)| group == group_index);
        groups[group_index].add(index, entry, is_repeated);
        recent.insert(group_index);
    }
    groups
}

/// `None` if members only restarted during an operator's command.
fn summarize(entries: &[Entry], group: &Group, commands: &[Option<usize>]) -> Option<Incident> {
    let members = || group.entry_indices.iter().map(|index| &entries[*index]);
    let is_notable = |entry: &Entry| matches!(entry.kind, Kind::OutageStarted | Kind::Fault);
    let is_within_command = |index: &usize| commands[*index] == group.command || condition(&entries[*index]).is_none();
    if group.command.is_some()
        && group.unresolved == 0
        && group.entry_indices.iter().all(is_within_command)
        && !members().any(is_notable)
    {
        return None;
    }
    let started_ms = members().next()?.at_ms;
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
    // A host that is lost can boot again within seconds.
    let rank = |entry: &&Entry| if entry.kind == Kind::HostBooted { Kind::HostUnreachable } else { entry.kind };
    let first = members().take_while(|entry| entry.at_ms - started_ms <= DETECTION_SKEW_MS).min_by_key(rank)?;
    let mut during = group.command.map(|index| &entries[index]);
    // If no failure explains the incident, the command caused it.
    let by_command = first.note.code == "history-member-stopped" || first.kind > Kind::MemberFailed;
    let cause = during.take_if(|_| by_command).map_or_else(|| unplanned_cause(entries, first, &outages), Entry::clone);
    Some(Incident {
        id: started_ms,
        started_ms,
        ended_ms: (group.unresolved == 0).then_some(group.latest_ms.max(group.resolved_ms)),
        cause,
        during: during.cloned(),
        planned: first.in_maintenance && !has_unplanned_failure(&Vec::from_iter(members())),
        outages,
    })
}

fn unplanned_cause(entries: &[Entry], first: &Entry, outages: &[Outage]) -> Entry {
    let mut database_outages = outages.iter().filter(|outage| outage.component == Capability::Database.id());
    let explain = |outage: &Outage| {
        let end_ms = outage.started_ms + outage.duration_ms.unwrap_or(ACTIVE_WINDOW_MS).min(ACTIVE_WINDOW_MS);
        write_outage_cause(entries, outage.started_ms..=end_ms, Some(first))
    };
    let mut explained =
        database_outages.next().filter(|it| it.started_ms - first.at_ms <= DETECTION_SKEW_MS).and_then(explain);
    // A short stall ends before the agent looks for the responsible session.
    if explained.is_some_and(is_unexplained_stall) {
        explained = database_outages.filter_map(explain).find(|entry| entry.kind == Kind::WritesBlocked).or(explained);
    }
    let mut cause = explained.unwrap_or(first).clone();
    if cause.kind == Kind::OutageStarted {
        cause.note = with_entry_args(&cause, Note::new("history-cause-unknown"));
    }
    cause
}

#[cfg(test)]
mod tests;

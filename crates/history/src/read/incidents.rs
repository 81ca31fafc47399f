//! Groups related entries into incidents, and finds the cause of each.

use std::collections::{BTreeMap, BTreeSet};

use model::Capability;
use serde::Serialize;
use wire::Note;

use super::causes::{DETECTION_SKEW_MS, POLLING_MS, is_unexplained_stall, with_entry_args, write_outage_cause};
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
    /// The hosts of its entries, including those that a filter or limit omits.
    #[serde(skip)]
    pub hosts: BTreeSet<String>,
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

    /// Whether a host returns in this group, from a boot or a drill.
    fn has_rejoining_host(&self, entries: &[Entry]) -> bool {
        self.entry_indices.iter().any(|index| matches!(entries[*index].kind, Kind::HostBooted | Kind::Fault))
    }

    /// Whether the group began during a command that has ended, and nothing that it left behind explains `failure`.
    /// `unresolved` has the group's open conditions. Any component may depend on a host or an engine, but none is
    /// assumed to depend on a service.
    fn has_ended_with_command<'a>(
        &self,
        entries: &[Entry],
        command: Option<usize>,
        mut unresolved: impl Iterator<Item = Condition<'a>>,
        failure: &Entry,
    ) -> bool {
        let is_same_component = |it: &Entry| condition(it).is_some() && it.component == failure.component;
        self.command.is_some_and(|start| command != Some(start))
            && unresolved.all(|(_, _, id)| id.is_some_and(|id| components::is_part(id, components::SERVICE)))
            && !self.entry_indices.iter().rev().any(|index| is_same_component(&entries[*index]))
            && !self.has_rejoining_host(entries)
    }

    /// A resolved group explains only repeated failures of its components, and late symptoms on the host where it
    /// began. A host that returns from a boot or a drill can also disturb the members that it rejoins, but not their
    /// links.
    fn explains_failure(&self, entries: &[Entry], failure: &Entry) -> bool {
        self.unresolved > 0
            || self.resolved_ms == 0
            || entries[self.entry_indices[0]].host == failure.host
            || self.entry_indices.iter().rev().any(|index| entries[*index].component == failure.component)
            || (failure.component.as_deref() != Some(crate::NETWORK) && self.has_rejoining_host(entries))
    }

    /// A lost host or a gap in the recording starts a new incident, unless the group's first entry explains it.
    fn explains_loss(&self, entries: &[Entry], loss: &Entry) -> bool {
        let (first, at_ms) = (&entries[self.entry_indices[0]], loss.at_ms);
        let gap = self.entry_indices.iter().map(|index| &entries[*index]).rfind(|it| it.kind == Kind::NotRecorded);
        match first.kind {
            _ if loss.kind == Kind::NotRecorded => at_ms - first.at_ms <= DETECTION_SKEW_MS,
            Kind::Fault => self.unresolved > 0 || self.resolved_ms == 0,
            Kind::HostUnreachable => self.unresolved > 0 && at_ms - first.at_ms <= SIMULTANEOUS_MS,
            // The host has not returned after a gap in the recording.
            _ if let Some(gap) = gap => {
                self.resolved_ms == 0 || at_ms <= gap.at_ms + gap.duration_ms.unwrap_or(0) + DETECTION_SKEW_MS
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

/// The host loss or gap in the recording that follows `symptom`. An outage dates from the last heartbeat, and a member
/// can notice a loss before the recorders' next poll.
fn following_loss<'a>(
    symptom: &Entry,
    later: &'a [Entry],
    is_reachable: impl Fn(Option<&'a str>) -> bool,
) -> Option<&'a Entry> {
    let lead_ms = if symptom.kind == Kind::OutageStarted { DETECTION_SKEW_MS } else { POLLING_MS };
    later.iter().take_while(|it| it.at_ms - symptom.at_ms <= lead_ms).find(|it| {
        it.kind == Kind::NotRecorded || (it.note.code == "history-host-unreachable" && is_reachable(it.host.as_deref()))
    })
}

fn assign_groups<'a>(entries: &'a [Entry], commands: &[Option<usize>]) -> Vec<Group> {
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
        let agent_group = |host| open.get(&(Kind::AgentUnresponsive, host, None)).copied();
        let host_group = || loss_group(host).or_else(|| agent_group(host));
        let seen_within = |key, limit_ms: i64| seen.get(&key).filter(|it| at_ms - it.1 <= limit_ms).map(|it| it.0);
        let boot_group = || seen_within((Kind::HostBooted, host, None), STARTUP_MS);
        let flapping = || seen_within(identity, ACTIVE_WINDOW_MS).filter(accepts_failures);
        let is_related = |group: &usize| !groups[*group].is_unrelated_to(entries, commands[index]);
        let explaining_loss = |loss: &'a Entry| {
            let own = agent_group(loss.host.as_deref()).filter(accepts_symptoms);
            own.or(accepting.filter(|group| groups[*group].explains_loss(entries, loss)))
        };
        let imminent_loss = || following_loss(entry, &entries[index..], |host| loss_group(host).is_none());
        let explaining_symptom = || {
            accepting.filter(|group| {
                let unresolved = open.iter().filter(|it| it.1 == group).map(|it| *it.0);
                !groups[*group].has_ended_with_command(entries, commands[index], unresolved, entry)
            })
        };
        // The incident of this host's agent, if the agent is only now recording again.
        let resumed_agent_group = || {
            let stopped = seen.get(&(Kind::AgentUnresponsive, host, None))?.0;
            let answered = seen_within((Kind::HostReachable, host, None), DETECTION_SKEW_MS);
            agent_group(host).or(answered.filter(|group| *group == stopped))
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
                // A host with a faulty link also reports healthy hosts as unreachable.
                let mut links = open.iter().filter(|(key, _)| key.2 == Some(crate::NETWORK)).map(|(_, group)| *group);
                let link_group = links.next().filter(|_| entry.note.code == "history-host-partitioned");
                (explaining_loss(entry).or(link_group), true)
            }
            (_, Kind::MemberFailed | Kind::OutageStarted) if let Some(loss) = imminent_loss() => {
                (boot_group().or_else(|| explaining_loss(loss)), true)
            }
            (_, Kind::MemberFailed) => {
                let explaining = explaining_symptom().filter(|group| groups[*group].explains_failure(entries, entry));
                // The member failed at an unknown time since its agent stopped, so any later loss can be the cause.
                let losses = open.iter().filter(|it| it.0.0 == Kind::HostUnreachable).map(|it| *it.1);
                let unobserved = resumed_agent_group().map(|agent| losses.chain(explaining).fold(agent, usize::max));
                (boot_group().or(unobserved).or(explaining).or_else(flapping), true)
            }
            (_, Kind::HealingStarted) => (boot_group().or(active), true),
            (Some(_), _) => (boot_group().or_else(explaining_symptom).or_else(flapping), true),
            (None, Kind::HostBooted) => (host_group().or(accepting.filter(is_related)), true),
            (None, Kind::Fault) => (accepting.filter(|group| groups[*group].unresolved > 0), true),
            (None, Kind::NotRecorded) => (explaining_loss(entry), true),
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
        hosts: members().filter_map(|entry| entry.host.clone()).collect(),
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

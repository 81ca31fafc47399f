//! Decides how Galera members start: bootstrap, join, recover or wait.
//!
//! A running primary component is always joined. Without one, nothing starts until every member is reachable, because
//! an unreachable member may be serving. If no member has ever been in a cluster, all are seeded together. Otherwise
//! the member with the highest position bootstraps and the others join it.

use failover::galera::{Position, bootstrap_candidates};
use model::{Host, HostName};
use wire::facts::GaleraPosition;
use wire::{Note, Resource, query};

use super::group::{BOOTSTRAP_ENV_FILE, BOOTSTRAP_OPTION, LEGACY_TIMEOUT_OPTION, settings_path};
use crate::component::{COPY_TIMEOUT_S, ClusterFacts, MembershipPlan, Start};
use crate::database::mode;
use crate::database::server::UNIT;

/// How long a member may wait for reachable peers before it counts as stuck: the saved views differ, and only a new
/// bootstrap helps. After a power cut of all members, the cluster re-forms by itself within a few seconds.
const STUCK_MS: u64 = failover::galera::STUCK_TIMEOUT.as_millis() as u64;

/// Timeout in seconds for the members to form a cluster, which normally takes one or two. If a member fails meanwhile,
/// the others keep waiting and the run's next pass retries.
const FORM_TIMEOUT_S: u64 = 45;

fn position<'a>(view: ClusterFacts<'a>, host: &HostName) -> Option<&'a GaleraPosition> {
    view.fact(host, &query::galera())
}

/// The members that answered, in the order of the cluster file.
pub(super) fn reachable_members<'a>(view: ClusterFacts<'a>) -> Vec<(&'a Host, &'a GaleraPosition)> {
    members(view).into_iter().filter_map(|host| Some((host, position(view, &host.name)?))).collect()
}

/// Whether a cluster can be bootstrapped from this member's data.
pub(super) fn can_bootstrap(position: &GaleraPosition) -> bool {
    position.formed && !position.given_up
}

fn members<'a>(view: ClusterFacts<'a>) -> Vec<&'a Host> {
    mode::galera_members(view.cluster)
}

/// Decides how each reachable member starts.
pub fn decide(view: ClusterFacts<'_>) -> MembershipPlan {
    let members = members(view);
    let absent = view.unreachable_hosts(&members);
    let reached = reachable_members(view);
    let mut settings = members.iter().filter_map(|host| view.fact(&host.name, &super::settings_file())?.as_ref());
    let has_former_timeouts = settings.any(|text| text.contains(LEGACY_TIMEOUT_OPTION));
    let mut remarks = Vec::from_iter(has_former_timeouts.then(|| Note::new("plan-galera-timeouts")));
    let starts = if reached.iter().any(|(_, p)| p.primary) {
        join(view, &reached)
    } else if let Some(leader) = view.recover_with {
        let most_advanced_host = most_advanced(leader, &reached);
        remarks.push(Note::new("plan-galera-recovers").with("host", most_advanced_host));
        remarks.extend(
            (most_advanced_host != leader)
                .then(|| Note::new("plan-galera-ahead").with("host", most_advanced_host).with("named", leader)),
        );
        recover_with(most_advanced_host, &reached)
    } else if !absent.is_empty() {
        let names: Vec<_> = absent.iter().map(|h| h.name.as_str()).collect();
        same_start_for_all(
            &reached,
            &Start::Deferred(Note::new("galera-bootstrap-needs-all").with("absent", names.join(", "))),
        )
    } else if reached.iter().all(|(_, p)| !p.formed) {
        match former_single_server(view, &reached) {
            Some(host) => {
                remarks.push(Note::new("plan-galera-grows").with("host", &host));
                // Stopping the unit deletes the start flag, so stop it first.
                let stop_unit = Resource::Unit { name: UNIT.to_owned(), enabled: true, active: false };
                join_in_order(&host, vec![stop_unit, bootstrap_flag()], &reached)
            }
            None => seed_all(&members, &reached),
        }
    } else if reached.iter().any(|(_, p)| is_waiting(p)) {
        restart_stuck(&reached)
    } else {
        recover(view, &reached)
    };
    // The writer restarts last, so that clients fail over only once.
    let writer = reached.iter().find_map(|(_, p)| p.writer.as_deref()).map(HostName::from);
    MembershipPlan { starts, disrupted_last: writer, remarks, ..MembershipPlan::default() }
}

/// A member's start timeout. One that joins a serving cluster may need a full state transfer. Members that only wait
/// for each other copy nothing: they connect quickly or are stuck.
pub fn start_timeout_s(view: ClusterFacts<'_>, host: &HostName, start: &Start) -> Option<u64> {
    let joins_later = match start {
        Start::WithFlags { after, .. } => !after.is_empty(),
        Start::Plain => false,
        _ => return None,
    };
    let serves = |h: &&Host| h.name != *host && position(view, &h.name).is_some_and(|p| p.primary);
    Some(if joins_later || members(view).iter().any(serves) { COPY_TIMEOUT_S } else { FORM_TIMEOUT_S })
}

pub(super) type ReachableMembers<'a> = [(&'a Host, &'a GaleraPosition)];
type Starts = std::collections::BTreeMap<HostName, Start>;

fn same_start_for_all(reached: &ReachableMembers<'_>, start: &Start) -> Starts {
    reached.iter().map(|(host, _)| (host.name.clone(), start.clone())).collect()
}

pub(super) fn is_waiting(position: &GaleraPosition) -> bool {
    position.unit_active && !position.running
}

/// The refusal for a server that has never been a member and has schemas of its own.
fn foreign_data_refusal((host, position): &(&Host, &GaleraPosition)) -> Option<Note> {
    let schemas = &position.foreign_schemas;
    let note = || Note::new("galera-foreign-data").with("hosts", &host.name).with("schemas", schemas.join(", "));
    (!position.formed && !schemas.is_empty()).then(note)
}

/// Joins every member to the running primary component, whose data replaces the member's own.
fn join(view: ClusterFacts<'_>, reached: &ReachableMembers<'_>) -> Starts {
    // An interrupted state transfer looks like foreign data, but can only be on a host configured as a member.
    let settings = format!("file:{}", settings_path());
    let is_configured = |host: &Host| view.facts.get(&host.name).is_some_and(|f| f.owned.contains(&settings));
    // New members join one at a time: each votes before it has data, and aborts if its state transfer stalls.
    let mut joining: Vec<HostName> = vec![];
    let mut start = |member: &(&Host, &GaleraPosition)| match foreign_data_refusal(member) {
        Some(note) if !is_configured(member.0) => Start::Refused(note),
        _ if member.1.formed || member.1.primary => Start::Plain,
        _ => {
            let after = joining.clone();
            joining.push(member.0.name.clone());
            if after.is_empty() { Start::Plain } else { Start::WithFlags { flags: vec![], after } }
        }
    };
    reached.iter().map(|member| (member.0.name.clone(), start(member))).collect()
}

/// The host that an earlier cluster file ran as a single server. Its data seeds the cluster.
fn former_single_server(view: ClusterFacts<'_>, reached: &ReachableMembers<'_>) -> Option<HostName> {
    let mut with_data = reached.iter().filter(|(_, p)| !p.foreign_schemas.is_empty());
    let (host, _) = with_data.next()?;
    (with_data.next().is_none() && view.has_ever_started(&host.name, UNIT)).then(|| host.name.clone())
}

/// A new cluster: every member is seeded and all start together.
fn seed_all(members: &[&Host], reached: &ReachableMembers<'_>) -> Starts {
    if let Some(first) = reached.iter().find_map(foreign_data_refusal) {
        let refusal = |member| Start::Refused(foreign_data_refusal(member).unwrap_or_else(|| first.clone()));
        return reached.iter().map(|member| (member.0.name.clone(), refusal(member))).collect();
    }
    let names: Vec<String> = members.iter().map(|h| h.name.to_string()).collect();
    let seed = |host: &Host| Resource::GaleraSeed { member: host.name.to_string(), members: names.clone(), seed: None };
    reached
        .iter()
        .map(|(host, _)| (host.name.clone(), Start::WithFlags { flags: vec![seed(host)], after: vec![] }))
        .collect()
}

/// Handles members that wait for each other, as after a power cut. Stuck ones are killed, so that one can bootstrap.
fn restart_stuck(reached: &ReachableMembers<'_>) -> Starts {
    let stuck = reached.iter().filter(|(_, p)| is_waiting(p)).all(|(_, p)| p.waiting_ms > STUCK_MS);
    reached
        .iter()
        .map(|(host, position)| {
            let start = match (stuck, is_waiting(position)) {
                (true, true) => Start::Prepare(vec![Resource::Kill { unit: UNIT.to_owned() }]),
                (true, false) => Start::Deferred(Note::new("galera-recovery-follows")),
                (false, _) => Start::Plain,
            };
            (host.name.clone(), start)
        })
        .collect()
}

/// The `named` member, or a reachable one that is ahead of it: `--recover-with` abandons only unreachable members.
fn most_advanced<'a>(named: &'a HostName, reached: &ReachableMembers<'a>) -> &'a HostName {
    let eligible = || reached.iter().filter(|(_, p)| can_bootstrap(p) && p.seqno.is_some());
    let Some((_, own)) = eligible().find(|(host, _)| host.name == *named) else { return named };
    let ahead = eligible().filter(|(_, p)| p.uuid == own.uuid && p.seqno > own.seqno);
    ahead.max_by_key(|(_, p)| p.seqno).map_or(named, |(host, _)| &host.name)
}

/// `--recover-with`: stops the active members, then bootstraps from `leader`.
fn recover_with(leader: &HostName, reached: &ReachableMembers<'_>) -> Starts {
    if !reached.iter().any(|(host, p)| host.name == *leader && can_bootstrap(p)) {
        return same_start_for_all(
            reached,
            &Start::Refused(Note::new("galera-recover-with-unfit").with("host", leader)),
        );
    }
    if reached.iter().any(|(_, p)| p.unit_active) {
        let start = |p: &GaleraPosition| match (p.unit_active, p.running) {
            // A non-primary member still answers, has its data open, and stops gracefully.
            (true, true) => {
                Start::Prepare(vec![Resource::Unit { name: UNIT.to_owned(), enabled: true, active: false }])
            }
            (true, false) => Start::Prepare(vec![Resource::Kill { unit: UNIT.to_owned() }]),
            (false, _) => Start::Deferred(Note::new("galera-recovery-follows")),
        };
        return reached.iter().map(|(host, p)| (host.name.clone(), start(p))).collect();
    }
    bootstrap_from(leader, true, reached)
}

/// No member is running: the one with the highest position bootstraps, and the others join it.
fn recover(view: ClusterFacts<'_>, reached: &ReachableMembers<'_>) -> Starts {
    match bootstrap_member(view, reached) {
        Err(note) => same_start_for_all(reached, &Start::Deferred(note)),
        Ok(leader) => bootstrap_from(&leader, false, reached),
    }
}

fn bootstrap_from(leader: &HostName, anew: bool, reached: &ReachableMembers<'_>) -> Starts {
    join_in_order(leader, vec![Resource::GaleraLead { member: leader.to_string(), anew }, bootstrap_flag()], reached)
}

fn bootstrap_flag() -> Resource {
    Resource::Flag { path: BOOTSTRAP_ENV_FILE.into(), content: BOOTSTRAP_OPTION.to_owned() }
}

/// Starts `leader` with `flags`. The others join one at a time, because a view change can abort a member that is
/// catching up.
fn join_in_order(leader: &HostName, flags: Vec<Resource>, reached: &ReachableMembers<'_>) -> Starts {
    let followers = reached.iter().map(|(host, _)| &host.name).filter(|name| *name != leader);
    let mut before = vec![leader.clone()];
    let mut starts = Starts::from([(leader.clone(), Start::WithFlags { flags, after: vec![] })]);
    for follower in followers {
        starts.insert(follower.clone(), Start::WithFlags { flags: vec![], after: before.clone() });
        before.push(follower.clone());
    }
    starts
}

/// The member with the latest writes. A tie goes to the first in the cluster file.
pub(super) fn bootstrap_member(view: ClusterFacts<'_>, reached: &ReachableMembers<'_>) -> Result<HostName, Note> {
    let positions: Vec<_> = reached
        .iter()
        .map(|(host, p)| {
            let known = view.has_ever_started(&host.name, UNIT);
            let (uuid, seqno) = (p.uuid.clone(), p.seqno);
            (host.name.clone(), Position { uuid, seqno, formed: p.formed, given_up: p.given_up, known })
        })
        .collect();
    let named: Vec<_> = positions.iter().map(|(name, position)| (name.as_str(), position)).collect();
    bootstrap_candidates(&named).map(|chosen| HostName::from(chosen.first().copied().unwrap_or_default()))
}

/// The member on which accounts are created: one that is in the primary component, or will be.
pub fn account_host(view: ClusterFacts<'_>) -> Option<HostName> {
    let members = members(view);
    if let Some(host) = members.iter().find(|h| position(view, &h.name).is_some_and(|p| p.primary)) {
        return Some(host.name.clone());
    }
    let starts = decide(view).starts;
    let bootstraps = |start: &Start| matches!(start, Start::WithFlags { flags, .. } if !flags.is_empty());
    members
        .iter()
        .find(|h| starts.get(&h.name).is_some_and(bootstraps))
        .or_else(|| members.iter().find(|h| starts.get(&h.name) == Some(&Start::Plain)))
        .map(|h| h.name.clone())
}

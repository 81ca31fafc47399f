//! Decides whether and where a replicated database is bootstrapped.
//!
//! The agents choose the primary of an existing database, using the replication record in etcd. This module adds the
//! knowledge that they lack: that every database host was checked, and none has data that a bootstrap would replace.

use model::HostName;
use wire::database::replication::{BOOTSTRAP_FLAG, MemberState};
use wire::facts::ReplicaFacts;
use wire::{Note, Resource, query};

use crate::component::{ClusterFacts, MembershipPlan, Start};
use crate::database::mode;
use crate::database::server::UNIT;

pub(crate) fn facts<'a>(view: ClusterFacts<'a>, host: &HostName) -> Option<&'a ReplicaFacts> {
    view.fact(host, &query::replication()).map(Box::as_ref)
}

/// The server's schemas, if they do not belong to the replicated database. The agent must not touch them.
pub(crate) fn foreign_schemas(facts: &ReplicaFacts) -> Option<Vec<String>> {
    (!facts.data && !facts.foreign_schemas.is_empty()).then(|| facts.foreign_schemas.clone())
}

fn foreign_data_refusal(host: &HostName, schemas: &[String]) -> Start {
    Start::Refused(Note::new("replication-foreign-data").with("hosts", host).with("schemas", schemas.join(", ")))
}

/// The host whose agent reports that it is the primary.
pub(super) fn primary(view: ClusterFacts<'_>) -> Option<HostName> {
    let members = mode::replication_members(view.cluster);
    let is_primary = |f: &ReplicaFacts| f.agent.as_ref().is_some_and(|a| a.state == MemberState::Primary);
    members.iter().find(|h| facts(view, &h.name).is_some_and(is_primary)).map(|h| h.name.clone())
}

/// Whether some member knows a primary, from which a replica may need a full copy.
pub(super) fn has_known_primary(view: ClusterFacts<'_>) -> bool {
    let leader = |f: &ReplicaFacts| f.agent.as_ref().is_some_and(|a| a.leader.is_some());
    view.facts.keys().any(|host| facts(view, host).is_some_and(leader))
}

fn reachable_members(view: ClusterFacts<'_>) -> Vec<(&HostName, &ReplicaFacts)> {
    mode::replication_members(view.cluster).into_iter().filter_map(|h| Some((&h.name, facts(view, &h.name)?))).collect()
}

/// The host that an earlier cluster file ran as a single server. Its data seeds the replicas.
pub(crate) fn former_single_server(view: ClusterFacts<'_>) -> Option<HostName> {
    let reached = reachable_members(view);
    if reached.iter().any(|(_, facts)| facts.agent.as_ref().is_some_and(|agent| agent.record.is_some())) {
        return None;
    }
    let mut with_data = reached.iter().filter(|(_, facts)| foreign_schemas(facts).is_some());
    let (host, _) = with_data.next()?;
    (with_data.next().is_none() && view.has_ever_started(host, UNIT)).then(|| (*host).clone())
}

/// Decides how each reachable member starts.
pub(crate) fn decide(view: ClusterFacts<'_>) -> MembershipPlan {
    let (members, reached) = (mode::replication_members(view.cluster), reachable_members(view));
    let agents = || reached.iter().filter_map(|(_, f)| f.agent.as_ref());
    let recorded = agents().any(|a| a.record.is_some());
    let unrecorded = !recorded && agents().any(|a| a.coordinated);
    // While etcd is being recovered, the agents' cached records are unreliable. A later pass reads the record from
    // etcd.
    let etcd_recovers = view.recover_with.is_some() && !agents().any(|a| a.coordinated);
    let with_data: Vec<&str> = reached.iter().filter(|(_, f)| f.data).map(|(h, _)| h.as_str()).collect();
    let absent: Vec<&str> = view.unreachable_hosts(&members).iter().map(|h| h.name.as_str()).collect();
    let single = former_single_server(view);
    let foreign = |host: &HostName, facts| foreign_schemas(facts).filter(|_| single.as_ref() != Some(host));
    let foreign_refusal = reached.iter().find_map(|(host, f)| Some(foreign_data_refusal(host, &foreign(host, f)?)));

    let mut membership = MembershipPlan { disrupted_last: primary(view), ..MembershipPlan::default() };
    if let Some(host) = &single {
        membership.remarks.push(Note::new("plan-single-replicated").with("host", host));
    }
    let initial_member = single.clone().or_else(|| reached.first().map(|(host, _)| (*host).clone()));
    for (host, facts) in &reached {
        let start = if let Some(schemas) = foreign(host, facts) {
            foreign_data_refusal(host, &schemas)
        } else if etcd_recovers && !with_data.is_empty() {
            Start::Deferred(Note::new("replication-after-etcd"))
        } else if recorded {
            Start::Plain
        } else if !with_data.is_empty() {
            if unrecorded {
                Start::Deferred(Note::new("replication-no-record").with("hosts", with_data.join(", ")))
            } else {
                // No agent has reached etcd yet, and they do nothing until they do.
                Start::Plain
            }
        } else if !absent.is_empty() {
            Start::Deferred(Note::new("replication-founding-needs-all").with("absent", absent.join(", ")))
        } else if let Some(refusal) = &foreign_refusal {
            refusal.clone()
        } else if initial_member.as_ref() == Some(*host) {
            Start::WithFlags {
                flags: vec![Resource::Flag { path: BOOTSTRAP_FLAG.into(), content: String::new() }],
                after: vec![],
            }
        } else {
            Start::WithFlags { flags: vec![], after: initial_member.iter().cloned().collect() }
        };
        membership.starts.insert((*host).clone(), start);
    }
    let unread = reached.iter().find(|(_, facts)| facts.data && facts.log_position().is_none());
    if let Some((host, _)) = unread.filter(|_| unrecorded && view.recover_with.is_some()) {
        // A host whose log position is unknown may have writes that no other host has.
        let note = Note::new("replication-log-unread").with("host", host);
        membership.starts.values_mut().for_each(|start| *start = Start::Deferred(note.clone()));
    } else if let Some((host, _)) =
        view.recover_with.filter(|_| unrecorded).and_then(|named| most_advanced(named, &reached))
    {
        // The log positions decide, whichever host the operator named.
        let flag = Resource::Flag { path: BOOTSTRAP_FLAG.into(), content: String::new() };
        membership.starts = reached.iter().map(|(host, _)| ((*host).clone(), Start::Plain)).collect();
        membership.after_start.insert(host.clone(), vec![flag]);
        membership.remarks.push(Note::new("plan-database-recovers").with("host", host));
    }
    membership
}

/// The host with the most advanced log. A diverged replica comes last, unless the operator has named it.
fn most_advanced<'a>(named: &HostName, reached: &[(&'a HostName, &'a ReplicaFacts)]) -> Option<(&'a HostName, u64)> {
    let with_data = reached.iter().filter(|(_, facts)| facts.data);
    let logs = with_data.filter_map(|(host, facts)| Some((*host, facts.log_position()?)));
    let diverged =
        |host: &HostName| reached.iter().any(|(h, f)| *h == host && f.agent.as_ref().is_some_and(|a| a.has_bad_data()));
    // A tie goes to the first in the cluster file.
    logs.rev().max_by_key(|(host, log)| (*host == named || !diverged(host), *log))
}

/// The host on which schemas and accounts are created: the current or future primary.
pub(super) fn account_host(view: ClusterFacts<'_>) -> Option<HostName> {
    // During a failover there is no primary, but missing resources must still be reported as missing.
    let last = || {
        let members = mode::replication_members(view.cluster);
        let record = members.iter().find_map(|h| facts(view, &h.name)?.agent.as_ref()?.record.as_ref());
        let last = record.map(|r| HostName::from(r.primary.as_str())).filter(|h| view.facts.contains_key(h));
        last.or_else(|| {
            record.and_then(|_| members.iter().find(|h| view.facts.contains_key(&h.name))).map(|h| h.name.clone())
        })
    };
    primary(view).or_else(last).or_else(|| {
        let starts = decide(view).starts;
        let bootstraps = |start: &Start| matches!(start, Start::WithFlags { flags, .. } if !flags.is_empty());
        // Data left by a rolled-back cluster: its primary is known only once it runs, and has that cluster's passwords.
        let serves = |start: &Start| matches!(start, Start::Plain);
        let first = |predicate: &dyn Fn(&Start) -> bool| {
            starts.iter().find(|(_, s)| predicate(s)).map(|(host, _)| host.clone())
        };
        first(&bootstraps).or_else(|| first(&serves))
    })
}

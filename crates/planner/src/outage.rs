//! Predicts the outage that stopping hosts causes, and decides whether an operator may accept it.
//!
//! An outage is acceptable if it ends by starting the hosts again. That holds for stateless components, and for data
//! with a single copy, for which no other host can take over. It does not hold for a replicated group that loses its
//! quorum: the stopped hosts may have the only copy of acknowledged writes, and recovering without them discards those.

use std::collections::BTreeSet;

use components::{AFFECTED, Capability, Losses, Requirement, Rule, Subject, is_part, requirements, scopes};
use model::{Cluster, HostName};
use wire::{Note, TAKEOVER_REQUIRES};

use crate::reports::{ClusterReports, is_link_unconfirmed};

/// Why hosts cannot simply be stopped.
#[derive(Clone, Debug, PartialEq)]
pub struct Refusal {
    pub note: Note,
    pub cause: Cause,
}

#[derive(Clone, Debug, PartialEq)]
pub enum Cause {
    /// An operation or a state that must end first, such as a restore or a read-only etcd.
    Busy,
    /// These subjects have replicated data, and would lose their quorum or their last current copy.
    Replicas(BTreeSet<Subject>),
    /// An outage that the operator may accept.
    Outage(Outage),
}

impl Refusal {
    pub fn busy(note: Note) -> Box<Self> {
        Box::new(Self { note, cause: Cause::Busy })
    }
}

/// An outage that lasts until the stopped hosts are back. The default is none.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Outage {
    /// Everything that goes down, including the dependents of `causes`.
    pub subjects: BTreeSet<Subject>,
    causes: Vec<Requirement>,
}

impl Outage {
    /// The subjects whose data has no other copy.
    pub fn unreplicated_subjects(&self) -> BTreeSet<Subject> {
        self.causes.iter().filter(|cause| cause.stateful).map(|cause| cause.subject.clone()).collect()
    }

    /// Whether an [active role](crate::health::held_roles) may have no other host to move to.
    pub fn has_no_failover_target(&self, cluster: &Cluster, role: &str) -> bool {
        let stops = |cause: &Requirement| match role.split_once('-') {
            Some(("vip", name)) => {
                cluster.endpoint(name).map(components::capability_of) == Some(cause.subject.capability)
            }
            Some(("service", name)) => {
                cause.rule.leaves().iter().any(|(leaf, _)| *leaf == components::service_leaf(name))
            }
            _ if components::by_id(role).is_some() => cause.component == role,
            // The writer of a replicated database must always move.
            _ => cause.stateful && cause.subject.capability == Capability::Database,
        };
        self.causes.iter().any(stops)
    }
}

/// Adds subjects to a note, as its argument `capabilities`.
pub fn describe(note: Note, subjects: &BTreeSet<Subject>) -> Note {
    let (mut capabilities, affected): (Vec<_>, Vec<_>) = subjects.iter().map(|s| (s.capability.id(), s.id())).unzip();
    capabilities.dedup();
    let note = note.with("capabilities", capabilities.join(", "));
    if affected == capabilities { note } else { note.with(AFFECTED, affected.join(", ")) }
}

/// Refuses to stop `hosts` if a working capability would go down. The hosts `in_maintenance` count as stopped too, but
/// an acceptable outage that involves none of `hosts` is no reason to refuse.
pub fn check(seen: ClusterReports<'_>, hosts: &[HostName], in_maintenance: &[HostName]) -> Result<(), Box<Refusal>> {
    let stopped = [hosts, in_maintenance].concat();
    crate::pause::guard(seen, &|_, host| hosts.contains(host)).map_err(Refusal::busy)?;
    crate::degraded_coordination::guard(seen, &|_, host| stopped.contains(host)).map_err(Refusal::busy)?;
    let is_in_doubt = |c: &str, h: &HostName| {
        // If a silent link failure cannot be located, the only working link may be that of a stopped host.
        let may_be_cut =
            is_link_unconfirmed(seen, c, h) && stopped.iter().any(|host| is_link_unconfirmed(seen, c, host));
        may_be_cut || stopped.iter().any(|host| seen.is_poor_substitute(c, h, host))
    };
    let is_lost = |rule: &Rule| {
        let settled = seen.effective_rule(rule);
        // Replicas that each lack different writes still serve together, until one of them stops.
        let leaves = rule.leaves();
        let touched = |component: &str| leaves.iter().any(|(c, h)| *c == component && stopped.contains(h));
        let up_after = |c: &str, h: &HostName| {
            !stopped.contains(h)
                && !is_in_doubt(c, h)
                && can_take_over(seen, c, h)
                && if touched(c) { seen.is_up(c, h) } else { seen.is_running(c, h) }
        };
        settled.holds(Losses::AtOnce, &|c, h| seen.is_running(c, h)) && !settled.holds(Losses::AtOnce, &up_after)
    };
    let is_relevant =
        |r: &Requirement| is_replicated(r) || r.rule.leaves().iter().any(|(_, host)| hosts.contains(host));
    let lost: Vec<_> = requirements(seen.cluster).into_iter().filter(|r| is_relevant(r) && is_lost(&r.rule)).collect();
    if lost.is_empty() {
        return Ok(());
    }
    let subjects = with_dependents(seen.cluster, &lost.iter().map(|r| &r.subject).collect::<Vec<_>>(), &is_lost);
    let leaves: Vec<_> = lost.iter().flat_map(|r| r.rule.leaves()).collect();
    let down = |h: &&model::Host| {
        !stopped.contains(&h.name)
            && leaves.iter().any(|(c, l)| **l == h.name && (!seen.is_up(c, l) || is_in_doubt(c, l)))
    };
    let down: Vec<_> = seen.cluster.hosts.iter().filter(down).map(|h| h.name.as_str()).collect();
    let down = if down.is_empty() { "none".to_owned() } else { down.join(", ") };
    let note = describe(Note::new("stop-loses"), &subjects).with("down", down);
    let replicated: BTreeSet<_> = lost.iter().filter(|r| is_replicated(r)).map(|r| r.subject.clone()).collect();
    let cause = if replicated.is_empty() {
        Cause::Outage(Outage { subjects, causes: lost })
    } else {
        Cause::Replicas(replicated)
    };
    Err(Box::new(Refusal { note, cause }))
}

/// The subjects that would go down: the `causes`, and those that depend on them and whose whole rule `is_lost`.
pub(crate) fn with_dependents(
    cluster: &Cluster,
    causes: &[&Subject],
    is_lost: &dyn Fn(&Rule) -> bool,
) -> BTreeSet<Subject> {
    let dependents = scopes(cluster).into_iter().filter(|scope| {
        causes.iter().any(|cause| cause.service.is_none() && scope.dependencies.contains(&cause.capability))
            && is_lost(&scope.rule)
    });
    dependents.map(|scope| scope.subject).chain(causes.iter().copied().cloned()).collect()
}

/// Whether a requirement describes data on more than one host. An arbitrator or a witness counts: it has a vote.
fn is_replicated(requirement: &Requirement) -> bool {
    let leaves = requirement.rule.leaves();
    let members = leaves.iter().filter(|(leaf, _)| is_part(leaf, requirement.component));
    let members: BTreeSet<_> = members.map(|(_, host)| *host).chain(requirement.rule.leader_candidates()).collect();
    requirement.stateful && members.len() > 1
}

/// An asynchronous replica cannot take over while the synchronous one does not work.
fn can_take_over(seen: ClusterReports<'_>, component: &str, host: &HostName) -> bool {
    let reports = seen.reports.get(host).into_iter().flatten().filter(|r| r.component == component);
    let mut prerequisites = reports.filter_map(|r| r.readings.get(TAKEOVER_REQUIRES));
    prerequisites.all(|hosts| hosts.split(',').any(|other| seen.is_up(component, &other.into())))
}

//! The state of etcd's members, from the cluster file, their disks and etcd's member list.

use model::{Host, HostName};
use wire::facts::EtcdMember;
use wire::{EtcdChange, Note, Resource};

use super::instance::Etcd;
use super::split_brain::{self, MemberList};
use crate::component::ClusterFacts;

pub(super) struct Group<'a> {
    pub etcd: Etcd,
    pub view: ClusterFacts<'a>,
    /// The members in the cluster file.
    pub members: Vec<&'a Host>,
    /// The members with data that is not known to belong to another cluster.
    pub with_data: Vec<&'a Host>,
    /// The source member of an unfinished restore or recovery, which serves only local clients.
    pub local_only: Option<&'a Host>,
    /// The members that belong to a cluster other than the surviving one.
    pub in_other_cluster: Vec<&'a HostName>,
    /// The split-brain refusal, if two clusters have a quorum and the operator has not chosen one.
    pub split_brain: Option<Note>,
    /// The member list of a running member. It includes peers that the member cannot reach.
    pub member_list: Option<&'a [EtcdMember]>,
}

/// The state of one host's member.
pub(super) enum MemberState<'a> {
    /// etcd has another host under this name, or at this address.
    IdentityConflict(Note),
    Unreachable,
    /// A member whose data directory is intact.
    Member {
        learner: bool,
    },
    /// A new host, or one that has lost its data, with its former member.
    Joining(Option<&'a EtcdMember>),
    /// The data is gone, and no member list is available.
    DataLost,
    /// The host is not known to have ever had data.
    Uninitialized,
}

impl<'a> Group<'a> {
    pub fn new(etcd: Etcd, view: ClusterFacts<'a>) -> Self {
        let members = etcd.members(view.cluster);
        let listed = |host: &Host| view.fact(&host.name, &etcd.members_query(view.cluster, host))?.as_deref().ok();
        let lists: Vec<_> = members.iter().filter_map(|h| Some((*h, listed(h)?))).collect();
        let working = split_brain::with_quorum(&lists);
        let chosen = working.iter().find(|(host, _)| Some(&host.name) == view.recover_with);
        let surviving = chosen.or(working.first());
        let known = surviving.or(lists.first()).map(|(_, known)| *known);
        let is_other_cluster =
            |(_, own): &&MemberList<'_>| surviving.is_some_and(|(_, known)| !split_brain::is_same_cluster(own, known));
        let rival = working.iter().find(is_other_cluster).filter(|_| chosen.is_none());
        let split = working
            .first()
            .zip(rival)
            .map(|((one, _), (other, _))| split_brain::split_brain_note(&one.name, &other.name));
        let in_other_cluster: Vec<_> = lists.iter().filter(is_other_cluster).map(|(host, _)| &host.name).collect();
        let has_data = |h: &&Host| {
            view.fact(&h.name, &etcd.data_query(view.cluster)) == Some(&true)
                && !in_other_cluster.contains(&&h.name)
                && etcd.damage_note(view, &h.name).is_none()
        };
        let is_local_only =
            |h: &&Host| etcd.local_only_query().is_some_and(|query| view.fact(&h.name, &query) == Some(&true));
        let (local_only, populated): (Vec<_>, Vec<_>) =
            members.iter().copied().filter(has_data).partition(is_local_only);
        let mut group = Self {
            etcd,
            view,
            members,
            with_data: populated,
            local_only: None,
            in_other_cluster: in_other_cluster.clone(),
            split_brain: split,
            member_list: known,
        };
        // If the others have a quorum without the local-only member, its data belongs to another cluster.
        if !local_only.is_empty() && !group.has_voter_majority() {
            group.with_data = group.members.iter().copied().filter(has_data).collect();
            group.local_only = local_only.first().copied();
        }
        group
    }

    fn listed_members(&self) -> impl Iterator<Item = &'a EtcdMember> + use<'a> {
        self.member_list.into_iter().flatten()
    }

    fn is_reachable(&self, host: &HostName) -> bool {
        self.view.facts.contains_key(host)
    }

    pub fn member_state(&self, host: &Host) -> MemberState<'a> {
        if let Some(refusal) = self.member_list.and_then(|known| self.identity_refusal(host, known)) {
            return MemberState::IdentityConflict(refusal);
        }
        let member = self.listed_members().find(|m| has_name_of(m, host));
        // The member has been added, but has not started yet.
        let expected = self.listed_members().any(|m| m.name.is_empty() && self.has_peer_url(m, host));
        let has_data = self.with_data.iter().any(|h| h.name == host.name);
        match self.member_list {
            _ if !self.is_reachable(&host.name) => MemberState::Unreachable,
            None if has_data => MemberState::Member { learner: false },
            None if self.view.has_ever_started(&host.name, self.etcd.unit()) => MemberState::DataLost,
            None => MemberState::Uninitialized,
            Some(_) if has_data && (member.is_some() || expected) => {
                MemberState::Member { learner: member.is_some_and(|m| m.learner) }
            }
            Some(_) if member.is_none_or(|m| !m.client_urls.is_empty()) => MemberState::Joining(member),
            // An initial member that has not started yet.
            Some(_) => MemberState::Uninitialized,
        }
    }

    /// The member with this name, if a recovery can start from it. Damaged data qualifies only if no reachable member has
    /// intact data.
    pub fn recovery_source(&self, name: &HostName) -> Option<&'a Host> {
        let last_copy = self.with_data.is_empty() && self.etcd.damage_note(self.view, name).is_some();
        let candidates = if last_copy { &self.members } else { &self.with_data };
        candidates.iter().copied().find(|host| host.name == *name)
    }

    /// The members that are not in the cluster file.
    pub fn unknown_members(&self) -> Vec<String> {
        let is_declared = |m: &&EtcdMember| self.members.iter().any(|h| has_name_of(m, h) || self.has_peer_url(m, h));
        self.listed_members().filter(|m| !is_declared(m) && !m.name.is_empty()).map(|m| m.name.clone()).collect()
    }

    /// Removes learners that are unreachable or not in the file. etcd allows one learner, so they block other joins.
    pub fn remove_stale_learners(&self) -> Vec<Resource> {
        let can_join = |m: &&EtcdMember| {
            self.members.iter().any(|h| (has_name_of(m, h) || self.has_peer_url(m, h)) && self.is_reachable(&h.name))
        };
        let endpoints: Vec<_> = self.with_data.iter().map(|h| self.etcd.client_address(self.view.cluster, h)).collect();
        let removal = |m: &EtcdMember| {
            let change = EtcdChange::Leave { peer_url: m.peer_urls.first()?.clone() };
            Some(self.etcd.membership_change(m.name.clone(), endpoints.clone(), change))
        };
        self.listed_members().filter(|m| m.learner && !can_join(m)).filter_map(removal).collect()
    }

    /// Removes the other voters that have lost their data, because etcd adds no member while a voter is missing.
    pub fn remove_dataless_voters(&self, joining: &Host) -> Vec<Resource> {
        let has_lost_data = |h: &&&Host| {
            h.name != joining.name && matches!(self.member_state(h), MemberState::Joining(Some(m)) if !m.learner)
        };
        let removal =
            |h: &&Host| self.change(h, EtcdChange::Leave { peer_url: self.etcd.peer_url(self.view.cluster, h) });
        self.members.iter().filter(has_lost_data).map(removal).collect()
    }

    /// The members in join order: existing learners first.
    pub fn join_order(&self) -> Vec<&'a Host> {
        let is_learner =
            |h: &&Host| self.listed_members().any(|m| m.learner && (has_name_of(m, h) || self.has_peer_url(m, h)));
        let (first, then): (Vec<_>, Vec<_>) = self.members.iter().copied().partition(is_learner);
        [first, then].concat()
    }

    /// Whether the voters with data form a quorum.
    pub fn has_voter_majority(&self) -> bool {
        let votes = self.listed_members().filter(|m| !m.learner).count();
        let voters_with_data =
            self.with_data.iter().filter(|h| self.listed_members().any(|m| has_name_of(m, h) && !m.learner)).count();
        voters_with_data * 2 > votes
    }

    /// Voters that cannot be reached: etcd adds members only while all existing ones are connected.
    pub fn unreachable_voters(&self) -> Vec<&'a str> {
        let reached = |m: &&EtcdMember| self.members.iter().any(|h| has_name_of(m, h) && self.is_reachable(&h.name));
        self.listed_members().filter(|m| !m.learner && !reached(m)).map(|m| m.name.as_str()).collect()
    }

    /// Whether the quorum is lost. If no member answers, those with data may still be starting, so they count as
    /// voters.
    pub fn lost_quorum(&self) -> bool {
        let starting = self.with_data.len() - usize::from(self.local_only.is_some());
        if self.member_list.is_some() {
            self.local_only.is_some() || !self.has_voter_majority()
        } else {
            starting * 2 <= self.members.len()
        }
    }

    /// Whether a quorum may have formed before. If so, only a running quorum can tell whether a member has ever voted.
    pub fn may_have_had_quorum(&self) -> bool {
        let absent = self.view.unreachable_hosts(&self.members).len();
        self.with_data.len() + absent > self.members.len() / 2
            || self.members.iter().any(|h| self.view.has_ever_started(&h.name, self.etcd.unit()))
    }

    /// A change to a host's member, sent through the other members that have data.
    pub fn change(&self, host: &Host, change: EtcdChange) -> Resource {
        let endpoints = self
            .with_data
            .iter()
            .filter(|h| h.name != host.name)
            .map(|h| self.etcd.client_address(self.view.cluster, h))
            .collect();
        self.etcd.membership_change(host.name.to_string(), endpoints, change)
    }

    fn has_peer_url(&self, member: &EtcdMember, host: &Host) -> bool {
        member.peer_urls.contains(&self.etcd.peer_url(self.view.cluster, host))
    }

    /// The refusal if the host's name or address differs from its member's.
    fn identity_refusal(&self, host: &Host, known: &[EtcdMember]) -> Option<Note> {
        let note = match known.iter().find(|m| has_name_of(m, host)) {
            Some(member) if self.has_peer_url(member, host) => return None,
            Some(member) => Note::new("etcd-member-moved").with("was", member.peer_urls.join(", ")),
            None => {
                let at_address = known.iter().find(|m| self.has_peer_url(m, host) && !m.name.is_empty())?;
                Note::new("etcd-member-renamed").with("was", &at_address.name)
            }
        };
        Some(note.with("host", &host.name).with("address", host.address))
    }
}

fn has_name_of(member: &EtcdMember, host: &Host) -> bool {
    member.name == host.name.as_str()
}

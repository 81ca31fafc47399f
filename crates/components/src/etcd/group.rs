//! What is known of etcd's members: by the file, by their disks, and by etcd itself.

use model::{Host, HostName};
use wire::facts::EtcdMember;
use wire::{EtcdChange, Note, Resource};

use super::apart::{self, Word};
use super::instance::Etcd;
use crate::component::ClusterFacts;

pub(super) struct Group<'a> {
    pub etcd: Etcd,
    pub view: ClusterFacts<'a>,
    /// Of the file.
    pub members: Vec<&'a Host>,
    /// Those that have data, of this cluster as far as is known.
    pub populated: Vec<&'a Host>,
    /// One that was to go on alone, in a restore or a recovery that has not ended.
    pub local_only: Option<&'a Host>,
    /// Those that run in another cluster than the one which goes on.
    pub astray: Vec<&'a HostName>,
    /// That there are two clusters which both work, and the operator has not said which one goes on.
    pub split: Option<Note>,
    /// By the word of a member that runs. It lists the others also when it has lost them.
    pub known: Option<&'a [EtcdMember]>,
}

/// What a host's member is.
pub(super) enum Case<'a> {
    /// etcd has another host under this name, or at this address.
    Other(Note),
    Away,
    /// It has its data, and goes on with them.
    Member {
        learner: bool,
    },
    /// It comes again, or has lost the data of the member that it was.
    Newcomer(Option<&'a EtcdMember>),
    /// Its data are gone, and nobody can say what it was.
    Emptied,
    /// It has never had any, as far as anybody knows.
    Blank,
}

impl<'a> Group<'a> {
    pub fn of(etcd: Etcd, view: ClusterFacts<'a>) -> Self {
        let members = etcd.members(view.cluster);
        let listed = |host: &Host| view.fact(&host.name, &etcd.members_query(view.cluster, host))?.as_deref().ok();
        let words: Vec<_> = members.iter().filter_map(|h| Some((*h, listed(h)?))).collect();
        let working = apart::with_quorum(&words);
        let chosen = working.iter().find(|(host, _)| Some(&host.name) == view.recover_with);
        let goes_on = chosen.or(working.first());
        let known = goes_on.or(words.first()).map(|(_, known)| *known);
        let of_another = |(_, own): &&Word<'_>| goes_on.is_some_and(|(_, known)| !apart::same(own, known));
        let rival = working.iter().find(of_another).filter(|_| chosen.is_none());
        let split =
            working.first().zip(rival).map(|((one, _), (other, _))| apart::two_clusters(&one.name, &other.name));
        let astray: Vec<_> = words.iter().filter(of_another).map(|(host, _)| &host.name).collect();
        let has_data = |h: &&Host| {
            view.fact(&h.name, &etcd.data_query(view.cluster)) == Some(&true)
                && !astray.contains(&&h.name)
                && etcd.damage(view, &h.name).is_none()
        };
        let is_local_only =
            |h: &&Host| etcd.local_only_query().is_some_and(|query| view.fact(&h.name, &query) == Some(&true));
        let (local_only, populated): (Vec<_>, Vec<_>) =
            members.iter().copied().filter(has_data).partition(is_local_only);
        let mut group = Self { etcd, view, members, populated, local_only: None, astray: astray.clone(), split, known };
        // Beside others that went on without it, its data are those of another cluster.
        if !local_only.is_empty() && !group.agrees() {
            group.populated = group.members.iter().copied().filter(has_data).collect();
            group.local_only = local_only.first().copied();
        }
        group
    }

    fn all(&self) -> impl Iterator<Item = &'a EtcdMember> + use<'a> {
        self.known.into_iter().flatten()
    }

    fn reached(&self, host: &HostName) -> bool {
        self.view.facts.contains_key(host)
    }

    pub fn case(&self, host: &Host) -> Case<'a> {
        if let Some(refusal) = self.known.and_then(|known| self.other_identity(host, known)) {
            return Case::Other(refusal);
        }
        let member = self.all().find(|m| is(m, host));
        // It has been let in, and has not come up yet.
        let expected = self.all().any(|m| m.name.is_empty() && self.is_at(m, host));
        let has_data = self.populated.iter().any(|h| h.name == host.name);
        match self.known {
            _ if !self.reached(&host.name) => Case::Away,
            None if has_data => Case::Member { learner: false },
            None if self.view.came_up(&host.name, self.etcd.unit()) => Case::Emptied,
            None => Case::Blank,
            Some(_) if has_data && (member.is_some() || expected) => {
                Case::Member { learner: member.is_some_and(|m| m.learner) }
            }
            Some(_) if member.is_none_or(|m| !m.client_urls.is_empty()) => Case::Newcomer(member),
            // An initial member that has not started yet.
            Some(_) => Case::Blank,
        }
    }

    /// The member with this name, if a recovery can start from it. Damaged data qualifies only if no reachable member has
    /// intact data.
    pub fn recovery_source(&self, name: &HostName) -> Option<&'a Host> {
        let last_copy = self.populated.is_empty() && self.etcd.damage(self.view, name).is_some();
        let candidates = if last_copy { &self.members } else { &self.populated };
        candidates.iter().copied().find(|host| host.name == *name)
    }

    /// Members that the file does not name.
    pub fn strangers(&self) -> Vec<String> {
        let named = |m: &&EtcdMember| self.members.iter().any(|h| is(m, h) || self.is_at(m, h));
        self.all().filter(|m| !named(m) && !m.name.is_empty()).map(|m| m.name.clone()).collect()
    }

    /// etcd lets one in at a time: one that does not come, or is away, is in the way of others.
    pub fn in_the_way(&self) -> Vec<Resource> {
        let comes =
            |m: &&EtcdMember| self.members.iter().any(|h| (is(m, h) || self.is_at(m, h)) && self.reached(&h.name));
        let through: Vec<_> = self.populated.iter().map(|h| self.etcd.client(self.view.cluster, h)).collect();
        let leaves = |m: &EtcdMember| {
            let change = EtcdChange::Leave { peer_url: m.peer_urls.first()?.clone() };
            Some(self.etcd.member(m.name.clone(), through.clone(), change))
        };
        self.all().filter(|m| m.learner && !comes(m)).filter_map(leaves).collect()
    }

    /// etcd lets nobody in while a member with a vote is missing: these take away the votes of other hosts that lost their data.
    pub fn dead_votes(&self, joining: &Host) -> Vec<Resource> {
        let emptied =
            |h: &&&Host| h.name != joining.name && matches!(self.case(h), Case::Newcomer(Some(m)) if !m.learner);
        let leaves =
            |h: &&Host| self.change(h, EtcdChange::Leave { peer_url: self.etcd.peer_url(self.view.cluster, h) });
        self.members.iter().filter(emptied).map(leaves).collect()
    }

    /// In the order in which they join: who was let in before, and has no vote yet, comes first.
    pub fn in_order(&self) -> Vec<&'a Host> {
        let let_in = |h: &&Host| self.all().any(|m| m.learner && (is(m, h) || self.is_at(m, h)));
        let (first, then): (Vec<_>, Vec<_>) = self.members.iter().copied().partition(let_in);
        [first, then].concat()
    }

    /// Whether those that have data and a vote can agree to others.
    pub fn agrees(&self) -> bool {
        let votes = self.all().filter(|m| !m.learner).count();
        let agree = self.populated.iter().filter(|h| self.all().any(|m| is(m, h) && !m.learner)).count();
        agree * 2 > votes
    }

    /// Voters that cannot be reached: etcd takes new members only while every present one is connected.
    pub fn away(&self) -> Vec<&'a str> {
        let reached = |m: &&EtcdMember| self.members.iter().any(|h| is(m, h) && self.reached(&h.name));
        self.all().filter(|m| !m.learner && !reached(m)).map(|m| m.name.as_str()).collect()
    }

    /// Whether most members are gone. Where nobody answers, members with data may only be starting: as many as would be a
    /// quorum are left to form it.
    pub fn lost_quorum(&self) -> bool {
        let starting = self.populated.len() - usize::from(self.local_only.is_some());
        if self.known.is_some() {
            self.local_only.is_some() || !self.agrees()
        } else {
            starting * 2 <= self.members.len()
        }
    }

    /// With a quorum of data somewhere, only the running quorum can say whether a member ever voted.
    pub fn may_have_had_quorum(&self) -> bool {
        let absent = self.view.absent(&self.members).len();
        self.populated.len() + absent > self.members.len() / 2
            || self.members.iter().any(|h| self.view.came_up(&h.name, self.etcd.unit()))
    }

    /// What becomes of a host's member, with the word of the others that have data.
    pub fn change(&self, host: &Host, change: EtcdChange) -> Resource {
        let through = self
            .populated
            .iter()
            .filter(|h| h.name != host.name)
            .map(|h| self.etcd.client(self.view.cluster, h))
            .collect();
        self.etcd.member(host.name.to_string(), through, change)
    }

    fn is_at(&self, member: &EtcdMember, host: &Host) -> bool {
        member.peer_urls.contains(&self.etcd.peer_url(self.view.cluster, host))
    }

    /// Why a host is not the member that the file takes it for.
    fn other_identity(&self, host: &Host, known: &[EtcdMember]) -> Option<Note> {
        let note = match known.iter().find(|m| is(m, host)) {
            Some(member) if self.is_at(member, host) => return None,
            Some(member) => Note::new("etcd-member-moved").with("was", member.peer_urls.join(", ")),
            None => {
                let here = known.iter().find(|m| self.is_at(m, host) && !m.name.is_empty())?;
                Note::new("etcd-member-renamed").with("was", &here.name)
            }
        };
        Some(note.with("host", &host.name).with("address", host.address))
    }
}

fn is(member: &EtcdMember, host: &Host) -> bool {
    member.name == host.name.as_str()
}

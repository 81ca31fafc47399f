//! Simulates etcd's membership rules: refuses what etcd refuses, and detects the loss of an acknowledged log.

use std::collections::{BTreeMap, BTreeSet};

use model::HostName;
use wire::EtcdChange;

pub const UNIT: &str = "etcd.service";

/// A member as the cluster knows it.
#[derive(Clone, Debug)]
pub struct Peer {
    pub id: u64,
    /// Empty for an added member until its first start.
    pub name: String,
    pub started: bool,
    pub url: String,
    pub learner: bool,
}

/// The cluster and the member ID of the log on a machine's disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Data {
    pub cluster: usize,
    pub id: u64,
}

#[derive(Clone, Debug, Default)]
pub struct Machine {
    pub off: bool,
    pub running: bool,
    /// It runs an older binary or configuration than the host has.
    pub restart_pending: bool,
    pub data: Option<Data>,
    /// One-time options for the next start.
    pub start_options: Option<String>,
    /// The units that were seen to work.
    pub came_up: BTreeSet<&'static str>,
    /// The resources created on it, by key.
    pub resources: BTreeMap<String, String>,
}

#[derive(Clone, Debug, Default)]
pub struct World {
    pub machines: BTreeMap<HostName, Machine>,
    /// For each cluster: the member list that it was bootstrapped with, and its current members.
    pub clusters: Vec<(String, Vec<Peer>)>,
    /// The clusters that have accepted a write. There must be at most one.
    pub formed: BTreeSet<usize>,
    last_id: u64,
}

/// The error is that of etcd or systemd.
pub type Outcome = Result<(), String>;

impl World {
    pub fn is_alive(&self, cluster: usize, peer: &Peer) -> bool {
        let hosts_peer = |m: &Machine| !m.off && m.running && m.data == Some(Data { cluster, id: peer.id });
        self.machines.values().any(hosts_peer)
    }

    pub fn has_quorum(&self, cluster: usize) -> bool {
        let voters: Vec<_> = self.clusters[cluster].1.iter().filter(|p| !p.learner).collect();
        voters.iter().filter(|p| self.is_alive(cluster, p)).count() * 2 > voters.len()
    }

    /// The cluster of a running member, if it has a quorum.
    pub fn serving_cluster(&self, host: &HostName) -> Option<usize> {
        let machine = self.machines.get(host).filter(|m| !m.off && m.running)?;
        machine.data.map(|data| data.cluster).filter(|cluster| self.has_quorum(*cluster))
    }

    pub fn stop(&mut self, host: &HostName) {
        let machine = self.machines.get_mut(host).unwrap();
        (machine.running, machine.start_options) = (false, None);
    }

    /// `members` is the initial cluster from the host's configuration file.
    pub fn start(&mut self, host: &HostName, url: &str, members: &str) -> Outcome {
        let machine = self.machines.get_mut(host).unwrap();
        let flag = machine.start_options.take();
        let data = match (machine.data, flag) {
            (Some(data), _) => {
                if !self.clusters[data.cluster].1.iter().any(|p| p.id == data.id) {
                    return Err("it was removed for good".to_owned());
                }
                data
            }
            (None, None) => return Err("it has no data, and nobody has let it in".to_owned()),
            (None, Some(flag)) if flag.contains("CLUSTER_STATE=new") => self.bootstrap(host, url, members),
            (None, Some(_)) => {
                let find_peer = |(number, (_, peers)): (usize, &(String, Vec<Peer>))| {
                    let peer = peers.iter().find(|p| p.url == url && p.name.is_empty())?;
                    Some(Data { cluster: number, id: peer.id })
                };
                self.clusters.iter().enumerate().find_map(find_peer).ok_or("no cluster expects it")?
            }
        };
        let (machine, peers) = (self.machines.get_mut(host).unwrap(), &mut self.clusters[data.cluster].1);
        (machine.data, machine.running, machine.restart_pending) = (Some(data), true, false);
        peers.iter_mut().filter(|p| p.id == data.id).for_each(|p| (p.name, p.started) = (host.to_string(), true));
        if self.has_quorum(data.cluster) {
            self.formed.insert(data.cluster);
        }
        Ok(())
    }

    /// A static bootstrap: members that start with the same list form one cluster, and the list determines their IDs.
    fn bootstrap(&mut self, host: &HostName, url: &str, members: &str) -> Data {
        let known = self.clusters.iter().position(|(list, _)| list == members);
        let cluster = known.unwrap_or_else(|| {
            let mut peers = Vec::new();
            for member in members.split(',') {
                let (name, url) = member.split_once('=').unwrap();
                self.last_id += 1;
                peers.push(Peer {
                    id: self.last_id,
                    name: name.to_owned(),
                    started: false,
                    url: url.to_owned(),
                    learner: false,
                });
            }
            self.clusters.push((members.to_owned(), peers));
            self.clusters.len() - 1
        });
        let peer = self.clusters[cluster].1.iter().find(|p| p.url == url);
        let peer = peer.unwrap_or_else(|| panic!("{host} founds a cluster of which it is no member"));
        let lost_its_log = self.formed.contains(&cluster) && peer.started;
        assert!(!lost_its_log, "the vote of {host} came back without the log that it had acknowledged");
        Data { cluster, id: peer.id }
    }

    /// Applies a membership change through any host in `endpoints`.
    pub fn change(&mut self, member: &HostName, endpoints: &[HostName], change: &EtcdChange) -> Outcome {
        let cluster = endpoints.iter().find_map(|host| self.serving_cluster(host)).ok_or("no quorum answers")?;
        match change {
            EtcdChange::Join { peer_url, .. } => self.join(cluster, member, peer_url)?,
            EtcdChange::Vote => {
                let ready = |p: &Peer| p.name == member.as_str() && self.is_alive(cluster, p);
                let index = self.clusters[cluster].1.iter().position(ready).ok_or("the learner has not caught up")?;
                self.clusters[cluster].1[index].learner = false;
            }
            EtcdChange::Leave { peer_url } => {
                let leaves = |p: &&Peer| if p.name.is_empty() { p.url == *peer_url } else { p.name == member.as_str() };
                let all: Vec<u64> = self.clusters[cluster].1.iter().filter(leaves).map(|p| p.id).collect();
                all.into_iter().try_for_each(|id| self.remove(cluster, id))?;
            }
            EtcdChange::Forget { .. }
            | EtcdChange::Open
            | EtcdChange::Disarm
            | EtcdChange::Disconnect { .. }
            | EtcdChange::StartRedirected { .. }
            | EtcdChange::UpdatePeers { .. }
            | EtcdChange::RenameHost { .. }
            | EtcdChange::AcceptDamaged
            | EtcdChange::Restore { .. }
            | EtcdChange::SetAside { .. } => {}
        }
        Ok(())
    }

    fn join(&mut self, cluster: usize, member: &HostName, url: &str) -> Outcome {
        let is_same_member = |p: &&Peer| p.name == member.as_str() || p.url == url;
        let former: Vec<u64> = self.clusters[cluster]
            .1
            .iter()
            .filter(is_same_member)
            .filter(|p| !p.name.is_empty())
            .map(|p| p.id)
            .collect();
        former.into_iter().try_for_each(|id| self.remove(cluster, id))?;
        if !self.clusters[cluster].1.iter().any(|p| p.url == url) {
            let peers = &self.clusters[cluster].1;
            if peers.iter().any(|p| p.learner) {
                return Err("too many learners".to_owned());
            }
            if !peers.iter().all(|p| self.is_alive(cluster, p)) {
                return Err("unhealthy cluster: not all members are connected".to_owned());
            }
            self.last_id += 1;
            let peer =
                Peer { id: self.last_id, name: String::new(), started: false, url: url.to_owned(), learner: true };
            self.clusters[cluster].1.push(peer);
        }
        let machine = self.machines.get_mut(member).unwrap();
        (machine.data, machine.start_options) = (None, Some("ETCD_INITIAL_CLUSTER_STATE=existing\n".to_owned()));
        Ok(())
    }

    fn remove(&mut self, cluster: usize, id: u64) -> Outcome {
        let remaining: Vec<&Peer> = self.clusters[cluster].1.iter().filter(|p| p.id != id && !p.learner).collect();
        if remaining.iter().filter(|p| self.is_alive(cluster, p)).count() * 2 <= remaining.len() {
            return Err("the members that are left would have no quorum".to_owned());
        }
        self.clusters[cluster].1.retain(|p| p.id != id);
        for machine in self.machines.values_mut().filter(|m| m.data == Some(Data { cluster, id })) {
            machine.running = false;
        }
        Ok(())
    }

    /// There is at most one cluster, and the logs of a majority of its voters exist on some disk.
    pub fn assert_invariants(&self) {
        assert!(self.formed.len() <= 1, "there are {} clusters", self.formed.len());
        for cluster in &self.formed {
            let voters: Vec<_> = self.clusters[*cluster].1.iter().filter(|p| !p.learner).collect();
            let kept =
                |p: &&&Peer| self.machines.values().any(|m| m.data == Some(Data { cluster: *cluster, id: p.id }));
            let kept = voters.iter().filter(kept).count();
            assert!(kept * 2 > voters.len(), "{kept} of {} votes have their logs: {voters:?}", voters.len());
        }
    }
}

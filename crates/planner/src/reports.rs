//! The probe results of all hosts, and the state of each member derived from them. Health and the guards use this.

use std::collections::{BTreeMap, BTreeSet};

use components::{Component, Losses, REDUCED_GROUP_CODE, Rule};
use model::{Cluster, HostName};
use wire::network::UNREACHABLE_PEERS;
use wire::{AWAITED, BEHIND, HOLDS_COPY, NOT_JOINED, Note, ProbeReport, code};

/// The results of one probe round.
#[derive(Clone, Copy)]
pub struct ClusterReports<'a> {
    pub cluster: &'a Cluster,
    /// The reports of every reachable host.
    pub reports: &'a BTreeMap<HostName, Vec<ProbeReport>>,
    /// The unreachable hosts, each with the reason.
    pub absent: &'a BTreeMap<HostName, Note>,
    /// While virtual IPs change: the cluster with both old and new addresses ([`crate::vip_change::overlap_cluster`]).
    pub overlap: Option<&'a Cluster>,
}

impl ClusterReports<'_> {
    /// Whether a component works on a host and is current enough to take over from another member.
    pub fn is_up(&self, component: &str, host: &HostName) -> bool {
        self.is_running(component, host) && !self.is_behind(component, host)
    }

    /// The hosts with a faulty link, and both ends of a faulty path. Their members may pass their probes, but a quorum
    /// that needs them is unstable.
    pub(crate) fn impaired_hosts(&self) -> BTreeSet<&str> {
        self.reports.iter().flat_map(|(host, reports)| impaired_according_to(host, reports)).collect()
    }

    /// The hosts on the smaller side of a network partition: each is cut off from at least as many hosts as those are.
    /// One broken path is not a partition.
    pub fn isolated_hosts(&self) -> BTreeSet<&HostName> {
        let mut misses: BTreeMap<&str, BTreeSet<&str>> = BTreeMap::new();
        for (host, reports) in self.reports {
            misses.insert(host.as_str(), reports.iter().flat_map(|it| it.list(UNREACHABLE_PEERS)).collect());
        }
        let cut_off_from = |host: &str| -> Vec<&str> {
            let is_mutual = |peer: &&str| misses.get(peer).is_some_and(|missed| missed.contains(host));
            misses.get(host).into_iter().flatten().copied().filter(is_mutual).collect()
        };
        let cuts: BTreeMap<_, _> = misses.keys().map(|host| (*host, cut_off_from(host))).collect();
        let is_isolated = |peers: &Vec<&str>| {
            peers.len() > usize::from(self.reports.len() > 2) && peers.iter().all(|it| cuts[it].len() <= peers.len())
        };
        self.reports.keys().filter(|host| is_isolated(&cuts[host.as_str()])).collect()
    }

    /// Whether the member on `host` is impaired, while `stopped` has a reliable member of the same stateful group.
    pub(crate) fn is_poor_substitute(&self, component: &str, host: &HostName, stopped: &HostName) -> bool {
        let is_member = || self.reports.get(stopped).into_iter().flatten().any(|report| report.component == component);
        let only_host_is_impaired = || {
            let impaired = self.impaired_hosts();
            impaired.contains(host.as_str()) && !impaired.contains(stopped.as_str())
        };
        components::by_leaf(component).is_some_and(|it| it.data_unit().is_some())
            && is_member()
            && self.is_up(component, stopped)
            && only_host_is_impaired()
    }

    /// The availability rule for the groups' current members. A group that is growing, or whose other members left
    /// gracefully, has a quorum with fewer members than the cluster file implies, and then needs all of them.
    pub(crate) fn effective_rule(&self, rule: &Rule) -> Rule {
        let up = |c: &str, h: &HostName| self.is_up(c, h);
        let reduced = |r: &ProbeReport| {
            r.readings.contains_key(NOT_JOINED) || r.note.as_ref().is_some_and(|note| note.code == REDUCED_GROUP_CODE)
        };
        let has_quorum = |(component, host): (&str, &HostName)| {
            up(component, host)
                && self.reports.get(host).into_iter().flatten().any(|r| r.component == component && reduced(r))
        };
        match rule {
            Rule::All(of) => Rule::All(of.iter().map(|rule| self.effective_rule(rule)).collect()),
            Rule::Quorum { of, .. }
                if !rule.holds(Losses::Settled, &up) && rule.leaves().into_iter().any(has_quorum) =>
            {
                Rule::All(of.iter().filter(|member| member.holds(Losses::AtOnce, &up)).cloned().collect())
            }
            _ => rule.as_settled(&up),
        }
    }

    /// Whether a working member only reports that the unreachable hosts are missing from its group.
    pub(crate) fn is_explained_by_absent_hosts(&self, note: &Note) -> bool {
        let number = |name: &str| note.args.get(name).and_then(|value| value.parse::<usize>().ok());
        let voters = self.cluster.database_members().into_iter().chain(self.cluster.arbitrator());
        let absent = voters.filter(|host| !self.reports.contains_key(&host.name)).count();
        note.code == REDUCED_GROUP_CODE
            && number("size").zip(number("members")).is_some_and(|(size, all)| size + absent >= all)
    }

    /// Whether other members report that this host's copy of the data lacks writes.
    fn is_behind(&self, component: &str, host: &HostName) -> bool {
        let mut own = self.reports.get(host).into_iter().flatten();
        let mut lagging = self.reports.values().flatten().flat_map(|r| r.list(BEHIND));
        own.any(|r| r.component == component && r.readings.contains_key(HOLDS_COPY))
            && lagging.any(|name| name == host.as_str())
    }

    /// Whether a component works on a host: the host is reachable, and all of the component's probes there passed. A
    /// component without probes, such as one from another installer, counts as working if its host is reachable.
    pub fn is_running(&self, component: &str, host: &HostName) -> bool {
        self.reports.get(host).is_some_and(|reports| {
            let mut results = reports.iter().filter(|r| r.component == component).peekable();
            match results.peek() {
                Some(_) => results.all(|r| r.ok && !(r.readings.contains_key(AWAITED) && self.is_installed(&r.name))),
                None => !self.has_probes(component, host),
            }
        })
    }

    /// Whether this probe has found another installer's server on any host. From then on, clients depend on it.
    pub(crate) fn is_installed(&self, probe: &str) -> bool {
        self.reports.values().flatten().any(|r| r.name == probe && !r.readings.contains_key(AWAITED))
    }

    /// Whether an external dependency works for at least one host that probes it. True if it is not probed.
    pub(crate) fn external_works(&self, dependency: &str) -> bool {
        let mut monitored = components::monitored_external_dependencies(self.cluster)
            .into_iter()
            .filter(|(event, _)| event == dependency);
        monitored.all(|(_, id)| {
            let hosts = components::by_id(id).map(|c| c.hosts(self.cluster)).unwrap_or_default();
            hosts.iter().any(|h| self.is_up(id, &h.name))
        })
    }

    /// Whether a component has probes on a host.
    fn has_probes(&self, component: &str, host: &HostName) -> bool {
        let host = self.cluster.host(host);
        match (components::by_leaf(component), host) {
            (Some(definition), Some(host)) => is_probed(definition, component, self.cluster, host),
            _ => true,
        }
    }
}

/// The hosts that the network warnings of one host implicate.
pub(crate) fn impaired_according_to<'a>(
    host: &'a HostName,
    reports: &'a [ProbeReport],
) -> impl Iterator<Item = &'a str> {
    let warnings = reports.iter().filter_map(|report| report.note.as_ref());
    warnings.flat_map(|note| wire::network::suspect_hosts(note, host.as_str()))
}

/// Whether a component, or its part `leaf` (such as one service), has probes on a host.
pub(crate) fn is_probed(component: &dyn Component, leaf: &str, cluster: &Cluster, host: &model::Host) -> bool {
    component.monitoring().probes(cluster, host).iter().any(|probe| leaf == component.id() || probe.component == leaf)
}

/// Whether `component` is a link on which the host reaches no peer, and no third host shows whose link has failed.
pub(crate) fn is_link_unconfirmed(seen: ClusterReports<'_>, component: &str, host: &HostName) -> bool {
    let reports = seen.reports.get(host).into_iter().flatten().filter(|r| r.component == component);
    reports.filter_map(|r| r.note.as_ref()).any(|note| note.code == code::LINK_UNCONFIRMED)
}

//! How many hosts each workload can lose, and what happens when it loses more.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use model::{Capability, Cluster, HostName};
use serde::Serialize;
use wire::Note;
use wire::placement::{self, Constraint, Inventory, Node, Pod, Quorum, QuorumBasis};

use super::collector::DEPLOYMENT;
use super::scope::{self, Scope};

/// The effect of losing hosts on a workload, in increasing severity.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum Effect {
    /// Unavailable until its pods are rescheduled.
    Interrupted,
    /// Unavailable until the hosts return.
    Down,
    QuorumLost,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Placement {
    /// Prominent workloads come first, ordered by increasing margin.
    pub workloads: Vec<Workload>,
    /// Errors from reading the API.
    pub notes: Vec<Note>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Workload {
    pub namespace: String,
    pub name: String,
    pub kind: String,
    pub scope: Scope,
    /// The capability that depends on it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub capability: Option<Capability>,
    pub replicas: usize,
    /// The ready pods on each reachable host. A node that is not in the cluster file has its name in Kubernetes.
    pub ready: BTreeMap<String, usize>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub quorum: Option<Quorum>,
    pub constraints: BTreeSet<Constraint>,
    /// How many more hosts can fail without any effect; `None` if it is unavailable now.
    pub margin: Option<usize>,
    /// The margin if all its scheduled pods were ready.
    pub full_margin: Option<usize>,
    /// The worst effect of losing one host more than `margin`.
    pub effect: Option<Effect>,
    /// The hosts whose loss alone has an effect.
    pub critical_hosts: Vec<String>,
    /// Of `ready`, the pods that can be rescheduled.
    #[serde(skip)]
    movable: BTreeMap<String, usize>,
}

impl Placement {
    /// Pods on the `absent` hosts count as not ready, which Kubernetes may not have noticed yet.
    pub fn assess(cluster: &Cluster, inventory: Inventory, absent: &[&HostName]) -> Self {
        let host = |node: &Node| {
            let mut hosts = cluster.hosts.iter();
            let by_address = hosts.find(|host| node.addresses.contains(&host.address.to_string()));
            by_address.map(|host| (node.name.clone(), host.name.to_string()))
        };
        let hosts: BTreeMap<String, String> = inventory.nodes.iter().filter_map(host).collect();
        let assess = |mut workload: placement::Workload| {
            for pod in &mut workload.pods {
                pod.node = pod.node.take().map(|node| hosts.get(&node).cloned().unwrap_or(node));
                pod.ready &= !absent.iter().any(|host| pod.node.as_deref() == Some(host.as_str()));
            }
            Workload::assess(cluster, workload)
        };
        let mut workloads: Vec<_> = inventory.workloads.into_iter().map(assess).collect();
        workloads.sort_by_key(|it| (!it.is_prominent(), it.margin, Reverse(it.effect), it.scope));
        Self { workloads, notes: inventory.gaps }
    }

    pub fn unreadable(why: &Note) -> Self {
        Self { workloads: vec![], notes: vec![Note::new("placement-unreadable").with_note("why", why)] }
    }
}

impl Workload {
    fn assess(cluster: &Cluster, workload: placement::Workload) -> Self {
        let placement::Workload { namespace, name, kind, pods, quorum } = workload;
        let (scope, capability) = scope::classify(cluster, &namespace, &name);
        let needs = quorum.map_or(1, |quorum| quorum.needs);
        let ready = count_by_host(&pods, |pod| pod.ready);
        let workload = Self {
            namespace,
            name,
            kind,
            scope,
            capability,
            replicas: pods.len().max(quorum.map_or(0, |quorum| quorum.members)),
            quorum,
            constraints: pods.iter().filter_map(|pod| pod.constraint).collect(),
            margin: margin(&ready, needs),
            full_margin: margin(&count_by_host(&pods, |_| true), needs),
            effect: None,
            critical_hosts: vec![],
            movable: count_by_host(&pods, |pod| pod.ready && pod.constraint.is_none()),
            ready,
        };
        let Some(spare) = workload.margin else { return workload };
        let by_load = by_load(&workload.ready);
        let single_host_effects =
            by_load.iter().filter_map(|host| Some(((*host).to_owned(), workload.effect_of(&[*host])?)));
        let single_host_effects: BTreeMap<String, Effect> = single_host_effects.collect();
        let effect = single_host_effects.values().copied().max().or_else(|| workload.effect_of(by_load.get(..=spare)?));
        Self { effect, critical_hosts: single_host_effects.into_keys().collect(), ..workload }
    }

    /// `NAMESPACE/NAME`.
    pub fn id(&self) -> String {
        format!("{}/{}", self.namespace, self.name)
    }

    /// Whether `node ok-to-stop` refuses a stop that would break its quorum.
    pub fn is_protected(&self) -> bool {
        self.quorum.is_some_and(|quorum| match quorum.basis {
            QuorumBasis::Annotation => true,
            // The budget of a stateless service protects its capacity.
            QuorumBasis::DisruptionBudget if self.kind == DEPLOYMENT => false,
            _ => self.scope != Scope::Other,
        })
    }

    /// Whether it is reported individually by default.
    pub fn is_prominent(&self) -> bool {
        self.scope != Scope::Other || self.is_protected()
    }

    /// Whether it is unavailable, or the loss of one host affects it.
    pub fn is_at_risk(&self) -> bool {
        self.margin.is_none_or(|margin| margin == 0)
    }

    /// The ready pods that remain without these hosts.
    pub fn ready_without(&self, hosts: &[&str]) -> usize {
        self.ready.iter().filter(|(host, _)| !hosts.contains(&host.as_str())).map(|(_, pods)| pods).sum()
    }

    /// The effect of stopping these hosts; `None` if the workload keeps its current level of service.
    pub fn effect_of(&self, stopped: &[&str]) -> Option<Effect> {
        let (now, remaining) = (self.ready_without(&[]), self.ready_without(stopped));
        let levels = self.quorum.map_or([1, 1], |quorum| [quorum.needs, quorum.needs_for_reads]);
        let needs = levels.into_iter().find(|needs| now >= *needs).filter(|needs| remaining < *needs)?;
        let moving: usize =
            self.movable.iter().filter(|(host, _)| stopped.contains(&host.as_str())).map(|it| it.1).sum();
        let recovers = remaining + moving >= needs;
        Some(match self.quorum.map(|quorum| quorum.basis) {
            None | Some(QuorumBasis::DisruptionBudget) if recovers => Effect::Interrupted,
            None => Effect::Down,
            // A group without a quorum cannot admit a replacement.
            Some(_) => Effect::QuorumLost,
        })
    }

    /// Explains the margin: the quorum or the distribution of replicas, and the constraint that pins its pods.
    pub fn reasons(&self) -> Vec<Note> {
        let ready = self.ready_without(&[]);
        let shape = match self.quorum {
            Some(Quorum { basis, needs, needs_for_reads, .. }) => Some(
                match basis {
                    QuorumBasis::Minio => Note::new("placement-minio").with("reads", needs_for_reads),
                    QuorumBasis::Etcd => Note::new("placement-etcd"),
                    QuorumBasis::Annotation => Note::new("placement-declared"),
                    QuorumBasis::DisruptionBudget => Note::new("placement-budget"),
                }
                .with("needs", needs),
            ),
            None if self.replicas == 1 => Some(Note::new("placement-single")),
            None if ready == 1 => Some(Note::new("placement-one-ready")),
            None => (self.ready.len() == 1).then(|| Note::new("placement-colocated")),
        };
        let constraint = self.constraints.first().map(|constraint| match constraint {
            Constraint::LocalVolume => Note::new("placement-local-volume"),
            Constraint::Pinned => Note::new("placement-pinned"),
            Constraint::HostPath => Note::new("placement-host-path"),
            Constraint::NoController => Note::new("placement-no-controller"),
            Constraint::StatefulSet => Note::new("placement-stateful-set"),
        });
        shape.into_iter().chain(constraint).collect()
    }
}

fn count_by_host(pods: &[Pod], include: impl Fn(&Pod) -> bool) -> BTreeMap<String, usize> {
    let mut hosts = BTreeMap::new();
    for host in pods.iter().filter(|pod| include(pod)).filter_map(|pod| pod.node.clone()) {
        *hosts.entry(host).or_default() += 1;
    }
    hosts
}

/// The hosts, those with the most pods first.
fn by_load(pods: &BTreeMap<String, usize>) -> Vec<&str> {
    let mut hosts: Vec<_> = pods.iter().collect();
    hosts.sort_by_key(|(_, pods)| Reverse(**pods));
    hosts.into_iter().map(|(host, _)| host.as_str()).collect()
}

/// How many hosts can fail while `needs` pods remain. In the worst case, the hosts with the most pods fail first.
fn margin(pods: &BTreeMap<String, usize>, needs: usize) -> Option<usize> {
    let mut counts: Vec<usize> = pods.values().copied().collect();
    counts.sort_unstable();
    let mut sum = 0;
    let last_needed = counts.iter().position(|count| {
        sum += count;
        sum >= needs
    })?;
    Some(counts.len() - last_needed - 1)
}

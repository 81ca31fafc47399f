//! Evaluates the availability rules on each side of a network partition.
//!
//! A capability works for the clients of a side if that side satisfies its rule. If both sides do, both may serve at
//! once. That is harmless for stateless capabilities, and impossible for stateful ones, whose rules require a quorum.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::Arc;

use components::{Capability, Losses, Rule};
use model::{Cluster, HostName};
use serde::{Serialize, Serializer};

/// The capabilities that are available on each side of a partition.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct PartitionOutcome {
    /// The display name of the isolated side: `rack a`, or its hosts.
    pub name: String,
    /// The isolated hosts.
    pub near: Vec<HostName>,
    pub far: AllHostsExcept,
    pub capabilities: Vec<CapabilityBySide>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct CapabilityBySide {
    pub capability: Capability,
    /// For clients on the side that is cut off.
    pub near: bool,
    /// For all other clients.
    pub far: bool,
}

/// All hosts except some. Explicit lists for thousands of partitions of a large cluster would not fit into memory.
#[derive(Clone, Debug, PartialEq)]
pub struct AllHostsExcept {
    all: Arc<[HostName]>,
    without: BTreeSet<HostName>,
}

impl AllHostsExcept {
    pub fn iter(&self) -> impl Iterator<Item = &HostName> {
        self.all.iter().filter(|h| !self.without.contains(*h))
    }
}

impl Serialize for AllHostsExcept {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(self.iter())
    }
}

/// Evaluates every capability on both sides of a partition that isolates `near`.
pub fn sides(cluster: &Cluster, name: &str, near: &BTreeSet<HostName>) -> PartitionOutcome {
    PartitionEvaluator::new(cluster, &BTreeSet::new()).isolate(name.to_owned(), near.clone())
}

/// One partition per failure domain that is not the whole cluster, sorted by kind and name.
pub fn domain_partitions(cluster: &Cluster) -> Vec<PartitionOutcome> {
    domain_partitions_without(cluster, &BTreeSet::new())
}

/// Like [`domain_partitions`], with hosts that have already failed and count on neither side.
pub(crate) fn domain_partitions_without(cluster: &Cluster, failed: &BTreeSet<HostName>) -> Vec<PartitionOutcome> {
    let mut domains: BTreeMap<(&String, &String), BTreeSet<HostName>> = BTreeMap::new();
    for host in &cluster.hosts {
        for domain in &host.failure_domain {
            domains.entry(domain).or_default().insert(host.name.clone());
        }
    }
    let mut cuts = PartitionEvaluator::new(cluster, failed);
    domains
        .into_iter()
        .filter(|(_, members)| members.len() < cluster.hosts.len())
        .map(|((kind, name), members)| cuts.isolate(format!("{kind} {name}"), members))
        .collect()
}

/// Evaluates partitions of one cluster incrementally. The cost depends on the isolated hosts, not on the cluster's
/// size.
struct PartitionEvaluator {
    hosts: Arc<[HostName]>,
    all_up: Formulas,
    all_down: Formulas,
}

impl PartitionEvaluator {
    fn new(cluster: &Cluster, failed: &BTreeSet<HostName>) -> Self {
        let rules = components::capabilities(cluster);
        let hosts = cluster.hosts.iter().map(|h| h.name.clone()).collect();
        let (mut all, mut none) = (Formulas::new(&rules, true), Formulas::new(&rules, false));
        all.set_hosts(failed, false);
        for formulas in [&mut all, &mut none] {
            formulas.leaves.retain(|host, _| !failed.contains(host));
        }
        Self { hosts, all_up: all, all_down: none }
    }

    fn isolate(&mut self, name: String, members: BTreeSet<HostName>) -> PartitionOutcome {
        let (near, far) = (self.all_down.evaluate_toggled(&members), self.all_up.evaluate_toggled(&members));
        let both = near.into_iter().zip(far);
        let capabilities =
            both.map(|((capability, near), (_, far))| CapabilityBySide { capability, near, far }).collect();
        let near = self.hosts.iter().filter(|h| members.contains(*h)).cloned().collect();
        PartitionOutcome {
            name,
            near,
            far: AllHostsExcept { all: Arc::clone(&self.hosts), without: members },
            capabilities,
        }
    }
}

/// A node of a formula. It holds if at least `threshold` of its inputs do.
struct Node {
    parent: Option<usize>,
    threshold: usize,
    true_inputs: usize,
}

/// The capabilities' formulas, evaluated with all hosts in the state `up`. Individual hosts can be toggled.
struct Formulas {
    nodes: Vec<Node>,
    /// The root node of each capability.
    roots: Vec<(Capability, usize)>,
    /// The leaf nodes of each host.
    leaves: HashMap<HostName, Vec<usize>>,
    up: bool,
}

impl Formulas {
    fn new(rules: &[(Capability, Rule)], up: bool) -> Self {
        let mut formulas = Self { nodes: Vec::new(), roots: Vec::new(), leaves: HashMap::new(), up };
        for (capability, rule) in rules {
            let top = formulas.add(rule, None);
            formulas.roots.push((*capability, top));
        }
        formulas
    }

    fn add(&mut self, rule: &Rule, parent: Option<usize>) -> usize {
        let index = self.nodes.len();
        // A partition is a simultaneous loss. A leaf is a node with one input.
        let inner = rule.threshold(Losses::AtOnce);
        self.nodes.push(Node { parent, threshold: inner.map_or(1, |(needs, _)| needs), true_inputs: 0 });
        let holding = match (rule, inner) {
            (Rule::Up { host, .. }, _) => {
                self.leaves.entry(host.clone()).or_default().push(index);
                usize::from(self.up)
            }
            (_, Some((_, of))) => of
                .iter()
                .filter(|rule| {
                    let input = self.add(rule, Some(index));
                    self.holds(input)
                })
                .count(),
            // External dependencies are assumed to work.
            (_, None) => 1,
        };
        self.nodes[index].true_inputs = holding;
        index
    }

    fn holds(&self, index: usize) -> bool {
        self.nodes[index].true_inputs >= self.nodes[index].threshold
    }

    /// Evaluates each capability with these hosts temporarily toggled.
    fn evaluate_toggled(&mut self, hosts: &BTreeSet<HostName>) -> Vec<(Capability, bool)> {
        self.set_hosts(hosts, !self.up);
        let found = self.roots.iter().map(|(capability, top)| (*capability, self.holds(*top))).collect();
        self.set_hosts(hosts, self.up);
        found
    }

    fn set_hosts(&mut self, hosts: &BTreeSet<HostName>, up: bool) {
        let leaves: Vec<usize> = hosts.iter().filter_map(|h| self.leaves.get(h)).flatten().copied().collect();
        for leaf in leaves {
            let mut next = Some(leaf);
            while let Some(index) = next {
                let before = self.holds(index);
                let holding = &mut self.nodes[index].true_inputs;
                *holding = if up { *holding + 1 } else { *holding - 1 };
                // Propagate to the parent only after a change.
                next = self.nodes[index].parent.filter(|_| self.holds(index) != before);
            }
        }
    }
}

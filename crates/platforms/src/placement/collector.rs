//! Reduces API objects to an [`Inventory`] one at a time, so that a host never holds more than one page of them.

use std::collections::BTreeMap;

use serde_json::Value;
use wire::Note;
use wire::placement::{self, Constraint, Inventory, Pod, Quorum, QuorumBasis, Source, Workload};

use super::minio;
use super::object::{count, has_labels, items, meets_requirements, text};
use super::scheduling::{Node, is_pinned};
use super::volumes::Volumes;

/// On a pod template: `majority`, or the number of members that must be ready.
const QUORUM_ANNOTATION: &str = "quorate.dev/quorum";
const PROBE_LABEL: &str = "quorate.dev/probe";
/// The label with which the etcd operator, and Cloudpods' copy of it, group their pods.
const ETCD_LABEL: &str = "etcd_cluster";
pub(super) const DEPLOYMENT: &str = "Deployment";
const STATEFUL_SET: &str = "StatefulSet";
const DAEMON_SET: &str = "DaemonSet";
const BARE_POD: &str = "Pod";

/// A workload's quorum rule, derived from one pod. Some rules need the number of pods, which is known only at the end.
#[derive(Clone, Copy)]
enum QuorumRule {
    Fixed(Quorum),
    Majority(QuorumBasis),
    AtLeast(usize),
    /// A PodDisruptionBudget lets this many pods be unavailable.
    AllBut(usize),
}

impl QuorumRule {
    fn resolve(self, members: usize) -> Option<Quorum> {
        let (basis, needs) = match self {
            Self::Fixed(quorum) => return Some(quorum),
            Self::Majority(basis) => (basis, members / 2 + 1),
            Self::AtLeast(needs) => (QuorumBasis::Annotation, needs),
            Self::AllBut(spare) => (QuorumBasis::DisruptionBudget, members.saturating_sub(spare)),
        };
        // Any workload needs one pod. That counts as a protected quorum only with an annotation.
        (needs > 1 || basis == QuorumBasis::Annotation).then_some(Quorum {
            basis,
            members,
            needs,
            needs_for_reads: needs,
        })
    }
}

struct Budget {
    selector: Value,
    max_unavailable: usize,
}

#[derive(Default)]
struct Group {
    pods: Vec<Pod>,
    rule: Option<QuorumRule>,
}

/// Builds an [`Inventory`]. Add the nodes first, then volumes and PodDisruptionBudgets, and the pods last.
pub struct Collector {
    nodes: Vec<Node>,
    volumes: Volumes,
    /// By namespace.
    budgets: BTreeMap<String, Vec<Budget>>,
    /// By namespace, name and kind.
    groups: BTreeMap<[String; 3], Group>,
    inventory: Inventory,
}

impl Collector {
    pub fn new(source: &Source) -> Self {
        Self {
            nodes: vec![],
            volumes: Volumes::new(source.shared_paths.clone()),
            budgets: BTreeMap::new(),
            groups: BTreeMap::new(),
            inventory: Inventory::default(),
        }
    }

    pub fn add_node(&mut self, object: &Value) {
        let node = Node::new(object);
        let addresses = items(&object["status"]["addresses"]).map(|it| text(&it["address"]).to_owned()).collect();
        self.inventory.nodes.push(placement::Node { name: node.name.clone(), addresses });
        self.nodes.push(node);
    }

    pub fn add_volume(&mut self, volume: &Value) {
        self.volumes.add(volume, &self.nodes);
    }

    pub fn add_budget(&mut self, budget: &Value) {
        // The disruption controller has already resolved percentages and `maxUnavailable`.
        let [expected, desired] = ["expectedPods", "desiredHealthy"].map(|key| count(&budget["status"][key]));
        if expected > 0 {
            let entry = Budget {
                selector: budget["spec"]["selector"].clone(),
                max_unavailable: expected.saturating_sub(desired),
            };
            self.budgets.entry(text(&budget["metadata"]["namespace"]).to_owned()).or_default().push(entry);
        }
    }

    /// Records that some kind of object could not be listed.
    pub fn add_list_error(&mut self, gap: Note) {
        self.inventory.gaps.push(gap);
    }

    pub fn add_pod(&mut self, pod: &Value) {
        let Some((kind, name)) = workload_of(pod) else { return };
        let is_terminating = !pod["metadata"]["deletionTimestamp"].is_null();
        if is_terminating && kind == DEPLOYMENT {
            // Its replacement exists already.
            return;
        }
        let by_kind = match kind {
            DAEMON_SET => Some(Constraint::Pinned),
            BARE_POD => Some(Constraint::NoController),
            STATEFUL_SET => Some(Constraint::StatefulSet),
            _ => None,
        };
        let pinned = is_pinned(pod, &self.nodes).then_some(Constraint::Pinned);
        let is_ready = items(&pod["status"]["conditions"]).any(|it| it["type"] == "Ready" && it["status"] == "True");
        let entry = Pod {
            node: pod["spec"]["nodeName"].as_str().map(printable),
            ready: is_ready && !is_terminating,
            constraint: [self.volumes.constraint(pod), pinned, by_kind].into_iter().flatten().min(),
        };
        let rule = self.quorum_rule(pod, kind);
        let group = self.groups.entry([text(&pod["metadata"]["namespace"]), name, kind].map(printable)).or_default();
        group.pods.push(entry);
        group.rule = group.rule.or(rule);
    }

    fn quorum_rule(&self, pod: &Value, kind: &str) -> Option<QuorumRule> {
        let (metadata, containers) = (&pod["metadata"], &pod["spec"]["containers"]);
        if let Some(declared) = metadata["annotations"][QUORUM_ANNOTATION].as_str() {
            let needs = declared.parse::<usize>().ok().filter(|needs| *needs > 0);
            return Some(needs.map_or(QuorumRule::Majority(QuorumBasis::Annotation), QuorumRule::AtLeast));
        }
        if let Some(quorum) = items(containers).find_map(minio::quorum) {
            return Some(QuorumRule::Fixed(quorum));
        }
        let image = text(&containers[0]["image"]).rsplit('/').next().and_then(|last| last.split([':', '@']).next());
        if metadata["labels"][ETCD_LABEL].is_string() || (kind == STATEFUL_SET && image == Some("etcd")) {
            return Some(QuorumRule::Majority(QuorumBasis::Etcd));
        }
        let selects = |budget: &&Budget| {
            has_labels(&metadata["labels"], &budget.selector["matchLabels"])
                && meets_requirements(&metadata["labels"], &budget.selector["matchExpressions"])
        };
        let budgets = self.budgets.get(text(&metadata["namespace"]))?;
        budgets.iter().filter(selects).map(|budget| budget.max_unavailable).min().map(QuorumRule::AllBut)
    }

    pub fn finish(self) -> Inventory {
        let has_several_nodes = self.nodes.len() > 1;
        let workload = |([namespace, name, kind], Group { pods, rule }): ([String; 3], Group)| {
            // A DaemonSet's pod serves only its own node, unless the DaemonSet is confined to a single node.
            if kind == DAEMON_SET && !(has_several_nodes && pods.len() == 1) {
                return None;
            }
            let quorum = rule.and_then(|rule| rule.resolve(pods.len()));
            Some(Workload { namespace, name, kind, pods, quorum })
        };
        Inventory { workloads: self.groups.into_iter().filter_map(workload).collect(), ..self.inventory }
    }
}

/// The kind and name of a pod's workload; `None` for static pods, probes and pods that run to completion.
fn workload_of(pod: &Value) -> Option<(&str, &str)> {
    let (metadata, labels) = (&pod["metadata"], &pod["metadata"]["labels"]);
    if !metadata["namespace"].is_string()
        || !labels[PROBE_LABEL].is_null()
        || !metadata["annotations"]["kubernetes.io/config.mirror"].is_null()
        || ["Succeeded", "Failed"].contains(&text(&pod["status"]["phase"]))
    {
        return None;
    }
    let owner = items(&metadata["ownerReferences"]).find(|owner| owner["controller"] == true);
    let owner = owner.map(|owner| (text(&owner["kind"]), text(&owner["name"])));
    match (owner, labels[ETCD_LABEL].as_str()) {
        (Some(("Job", _)), _) => None,
        (Some(("ReplicaSet", name)), _) => {
            let deployment = name.strip_suffix(text(&labels["pod-template-hash"])).and_then(|it| it.strip_suffix('-'));
            Some(deployment.map_or(("ReplicaSet", name), |name| (DEPLOYMENT, name)))
        }
        (Some((STATEFUL_SET, _)), _) | (Some(_), None) => owner,
        (_, Some(cluster)) => Some(("EtcdCluster", cluster)),
        // A one-off task, such as Rancher's Helm operations, whose sidecar keeps the pod running afterwards.
        (None, None) if ["Never", "OnFailure"].contains(&text(&pod["spec"]["restartPolicy"])) => None,
        (None, None) => Some((BARE_POD, text(&metadata["name"]))),
    }
}

/// Sanitises a name, because the API server does not validate the names in owner references.
fn printable(name: &str) -> String {
    name.chars().filter(char::is_ascii_graphic).take(253).collect()
}

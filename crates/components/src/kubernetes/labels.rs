//! The labels and taints that the cluster file gives to nodes.

use std::collections::{BTreeMap, BTreeSet};

use model::{Cluster, Host, PlatformKind, Role, is_label_value};
use wire::Note;
use wire::kubernetes::{ApiFacts, NodeLabels, NodeOperation, ObservedLabels, Taint};

use super::nodes::roles;
use crate::component::ClusterFacts;

/// Rainbond's operator finds candidates for its gateways and builders by these labels, with an empty value (R517-5).
const RAINBOND_LABELS: [(Role, &str); 2] = [(Role::Gateway, "rainbond.io/gateway"), (Role::Build, "rainbond.io/chaos")];

pub(super) fn desired_labels(cluster: &Cluster, host: &Host) -> NodeLabels {
    let mut labels = BTreeMap::new();
    for kind in ["region", "zone"] {
        let name = host.failure_domain.get(kind).filter(|name| is_label_value(name));
        labels.extend(name.map(|name| (format!("topology.kubernetes.io/{kind}"), name.clone())));
    }
    if cluster.platform.is_some_and(|platform| platform.kind == PlatformKind::Rainbond) {
        let own = RAINBOND_LABELS.into_iter().filter(|(role, _)| host.roles.contains(role));
        labels.extend(own.map(|(_, label)| (label.to_owned(), String::new())));
    }
    labels.extend(host.labels.clone());
    let taint = |model::Taint { key, value, effect }| Taint { key, value, effect };
    NodeLabels { labels, taints: host.taints.iter().cloned().map(taint).collect() }
}

/// The value of the kubelet's `--register-with-taints`.
pub(super) fn registration_taints(cluster: &Cluster, host: &Host) -> String {
    let role_taint =
        (!roles(cluster, host).worker).then(|| "node-role.kubernetes.io/control-plane:NoSchedule".to_owned());
    role_taint
        .into_iter()
        .chain(desired_labels(cluster, host).taints.iter().map(Taint::to_string))
        .collect::<Vec<_>>()
        .join(",")
}

fn entries(node: &NodeLabels) -> BTreeSet<String> {
    let labels = node.labels.iter().map(|(key, value)| format!("{key}={value}"));
    labels.chain(node.taints.iter().map(Taint::to_string)).collect()
}

/// Lists the labels and taints that a node gains (`+`) and loses (`-`).
fn changes(node: &str, observed_labels: &ObservedLabels, wanted: &NodeLabels) -> Option<Note> {
    let (recorded, present, wanted) =
        (entries(&observed_labels.recorded), entries(&observed_labels.present), entries(wanted));
    let removed = recorded.difference(&wanted).map(|entry| format!("-{entry}"));
    let all: Vec<_> = removed.chain(wanted.difference(&present).map(|entry| format!("+{entry}"))).collect();
    (!all.is_empty()).then(|| Note::new("plan-kubernetes-labels").with("host", node).with("changes", all.join(", ")))
}

/// The work for nodes that differ from the cluster file, with remarks on changes to registered nodes and on taints that
/// evict pods. `api` is `None` if no API server answered.
pub(super) fn plan(view: ClusterFacts<'_>, api: Option<&ApiFacts>) -> (Vec<NodeOperation>, Vec<Note>) {
    let (mut work, mut remarks, unlabelled) = (Vec::new(), Vec::new(), ObservedLabels::default());
    for host in view.cluster.nodes() {
        let (node, wanted) = (host.name.to_string(), desired_labels(view.cluster, host));
        let registered = api.and_then(|api| api.labels.get(&node));
        let facts = view.fact(&host.name, &wire::query::kubernetes());
        let observed_labels = registered.unwrap_or(&unlabelled);
        if (registered.is_none() && facts.is_none())
            || (observed_labels.recorded == wanted && observed_labels.present == wanted)
        {
            continue;
        }
        remarks.extend(registered.and_then(|observed_labels| changes(&node, observed_labels, &wanted)));
        if registered.is_some() || facts.is_some_and(|facts| facts.kubelet_runs) {
            let evicting =
                wanted.taints.difference(&observed_labels.present.taints).filter(|taint| taint.effect == "NoExecute");
            let remark = |taint| Note::new("plan-kubernetes-taint-evicts").with("host", &node).with("taint", taint);
            remarks.extend(evicting.map(remark));
        }
        work.push(NodeOperation::Labels { node, wanted });
    }
    (work, remarks)
}

#[cfg(test)]
mod tests {
    use super::*;

    const EXAMPLE: &str = include_str!("../../../../examples/kubernetes.yaml");

    fn cluster(keys: &str) -> Cluster {
        model::parse(&EXAMPLE.replacen("[compute]", &format!("[compute], {keys}"), 1)).unwrap()
    }

    #[test]
    fn zones_and_rainbond_roles_become_labels() {
        let labels = |cluster: &Cluster, host: usize| desired_labels(cluster, &cluster.hosts[host]).labels;
        assert_eq!(labels(&cluster("failureDomain: { zone: a }"), 3)["topology.kubernetes.io/zone"], "a");
        let explicit = cluster("failureDomain: { zone: a }, labels: { topology.kubernetes.io/zone: b }");
        assert_eq!(labels(&explicit, 3)["topology.kubernetes.io/zone"], "b");
        assert!(labels(&cluster("failureDomain: { zone: 'a b', rack: c }"), 3).is_empty());
        let rainbond = model::parse(include_str!("../../../../examples/rainbond-5.17-kubernetes.yaml")).unwrap();
        assert!(
            RAINBOND_LABELS.iter().all(|(_, label)| labels(&rainbond, 0).get(*label).is_some_and(String::is_empty))
        );
    }

    #[test]
    fn the_plan_lists_added_and_removed_labels_and_taints() {
        let [before, after] = ["labels: { a: x, b: x }", "labels: { b: x }, taints: ['c=d:NoSchedule']"]
            .map(cluster)
            .map(|cluster| desired_labels(&cluster, &cluster.hosts[3]));
        let observed_labels = ObservedLabels { recorded: before.clone(), present: before };
        assert_eq!(changes("node4", &observed_labels, &after).unwrap().args["changes"], "-a=x, +c=d:NoSchedule");
    }

    #[test]
    fn taint_changes_and_drift_are_planned_with_an_eviction_warning() {
        let (tainted, plain) = (cluster("taints: ['a=b:NoExecute']"), cluster("taints: []"));
        let (applied, none) = (desired_labels(&tainted, &tainted.hosts[3]), NodeLabels::default());
        for (cluster, recorded, present, expected) in [
            (&tainted, &none, &none, (1, 2)),
            (&tainted, &applied, &applied, (0, 0)),
            (&tainted, &applied, &none, (1, 2)),
            (&plain, &applied, &applied, (1, 1)),
            (&plain, &none, &none, (0, 0)),
        ] {
            let observed = ObservedLabels { recorded: recorded.clone(), present: present.clone() };
            let api = ApiFacts { labels: [("node4".to_owned(), observed)].into(), ..ApiFacts::default() };
            let (work, remarks) =
                plan(ClusterFacts { cluster, facts: &BTreeMap::new(), recover_with: None }, Some(&api));
            assert_eq!((work.len(), remarks.len()), expected, "{recorded:?} {present:?}");
        }
    }
}

//! Kubelet serving certificates, and when the API servers begin to verify them.
//!
//! `apply` issues the first one. The kubelet requests its successors, which the control plane nodes approve.

use model::Host;
use wire::Note;
use wire::kubernetes::{NodeFacts, NodeOperation};
use wire::registry::abbreviated_list;

use super::nodes::reachable_nodes;
use crate::component::ClusterFacts;

pub(super) const VERIFY_FLAG: &str = "kubelet-certificate-authority";

/// The work that gives a node its certificates, if it lacks one. It precedes all changes to the control plane.
pub(super) fn enrolment(host: &Host, facts: &NodeFacts) -> Option<NodeOperation> {
    let (node, address, rolling) = (host.name.to_string(), Some(host.address), facts.self_signed && facts.kubelet_runs);
    (!facts.enrolled).then_some(NodeOperation::Enrol { node, address, rolling, serving: None, issued: None })
}

/// The unreachable nodes for which verification is postponed: they may return with a self-signed certificate.
fn awaited_nodes(view: ClusterFacts<'_>) -> Vec<String> {
    let deployed: Vec<_> = reachable_nodes(view, view.cluster.control_plane_nodes())
        .filter_map(|(_, facts)| facts.master.as_ref())
        .collect();
    if deployed.is_empty() || deployed.iter().any(|node| node.kubeadm.contains(VERIFY_FLAG)) {
        return vec![];
    }
    let absent = view.cluster.nodes().into_iter().filter(|host| !view.facts.contains_key(&host.name));
    absent.map(|host| host.name.to_string()).collect()
}

pub(super) fn are_verified(view: ClusterFacts<'_>) -> bool {
    awaited_nodes(view).is_empty()
}

pub(super) fn remarks(view: ClusterFacts<'_>) -> impl Iterator<Item = Note> {
    let self_signed = reachable_nodes(view, view.cluster.nodes()).filter(|(_, facts)| facts.self_signed);
    let self_signed: Vec<_> = self_signed.map(|(host, _)| host.name.to_string()).collect();
    let note =
        |code, hosts: Vec<String>| (!hosts.is_empty()).then(|| Note::new(code).with("hosts", abbreviated_list(&hosts)));
    let migration = note("plan-kubelet-certificates", self_signed);
    migration.into_iter().chain(note("plan-kubelet-verification-postponed", awaited_nodes(view)))
}

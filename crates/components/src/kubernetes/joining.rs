//! Which hosts become nodes in this run, and how.

use model::{EndpointKind, Host};
use wire::Resource;
use wire::kubernetes::NodeOperation;

use super::nodes::{operation_resource, reachable_nodes, roles};
use super::{configuration, labels};
use crate::component::ClusterFacts;

/// In a new cluster, the control plane node that bootstraps it.
fn initial_member(view: ClusterFacts<'_>) -> Option<&Host> {
    let nodes = || reachable_nodes(view, view.cluster.control_plane_nodes());
    nodes().next().map(|(host, _)| host).filter(|_| nodes().all(|(_, facts)| facts.master.is_none()))
}

/// Whether this is an additional control plane node of a new cluster. As with `kubeadm join`, the next one starts once
/// it has registered. Its API server starts in parallel with the add-ons, because no client needs it yet.
pub(super) fn follows_initial_member(view: ClusterFacts<'_>, node: &Host) -> bool {
    view.facts.contains_key(&node.name)
        && initial_member(view).is_some_and(|initial_member| initial_member.name != node.name)
}

/// Whether the endpoint routes to a running API server, or to the one that will start first.
fn endpoint_serves(view: ClusterFacts<'_>) -> bool {
    let leads_to = |node: &Host| match view.cluster.endpoint(model::CONTROL).map(|endpoint| &endpoint.kind) {
        Some(EndpointKind::Vip(vip)) => vip.candidates.contains(&node.name),
        Some(EndpointKind::Host { host }) => *host == node.name,
        _ => true,
    };
    let answering =
        reachable_nodes(view, view.cluster.control_plane_nodes()).filter(|(_, facts)| facts.cluster.is_some());
    answering.map(|(host, _)| host).chain(initial_member(view)).any(leads_to)
}

/// Registers a new node. kube-proxy needs the endpoint, so a host that cannot reach it must get no pods.
///
/// While no API server answers, no host counts as new: its kubelet may be needed to start one. A control plane node
/// does not wait for an endpoint that may depend on it.
pub(super) fn registration(view: ClusterFacts<'_>, host: &Host) -> Option<Resource> {
    let known = reachable_nodes(view, view.cluster.control_plane_nodes()).find_map(|(_, facts)| facts.cluster.as_ref());
    let new = match known {
        Some(known) => !known.kubelets.values().any(|nodes| nodes.contains(host.name.as_str())),
        None => initial_member(view).is_some_and(|initial_member| initial_member.name != host.name),
    };
    let (node, endpoint) = (host.name.to_string(), configuration::endpoint(view.cluster));
    let (roles, taints) = (roles(view.cluster, host), labels::desired_labels(view.cluster, host).taints);
    (new && (!roles.master || endpoint_serves(view)))
        .then(|| operation_resource(NodeOperation::Register { node, endpoint, roles, taints }))
}

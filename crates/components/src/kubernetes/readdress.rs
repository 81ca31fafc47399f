//! Changes the addresses of Kubernetes nodes. Their names cannot change.

use model::Cluster;
use wire::host_move::{HostMove, names};
use wire::kubernetes::NodeOperation;
use wire::{Note, query};

use super::nodes::{operation_resource, roles};
use super::{configuration, failover, kubelet_certificates};
use crate::component::{ClusterFacts, Relocation};

/// Refuses to rename a node, because a Node object's name is immutable and pods and local volumes are bound to it. Also
/// refuses to change the pod and Service CIDRs.
pub(super) fn refusal(before: &Cluster, after: &Cluster, moves: &[HostMove]) -> Option<Note> {
    let (current, wanted) = (before.kubernetes.as_ref()?, after.kubernetes.as_ref()?);
    let is_node = |host: &&HostMove| before.nodes().iter().any(|node| node.name.as_str() == host.former_name);
    if let Some(host) = moves.iter().filter(is_node).find(|host| host.is_renamed()) {
        return Some(Note::new("kubernetes-renamed").with("was", &host.former_name));
    }
    let ranges = [("podNetwork", current.pods, wanted.pods), ("serviceNetwork", current.services, wanted.services)];
    let (key, current, _) = ranges.into_iter().find(|(_, current, wanted)| current != wanted)?;
    Some(Note::new("kubernetes-fixed").with("key", key).with("was", current))
}

pub(super) fn plan(view: ClusterFacts<'_>, moves: &[HostMove]) -> Relocation {
    let mut relocation = Relocation::default();
    let Some(kubernetes) = &view.cluster.kubernetes else { return relocation };
    let (verifies, timing) = (kubelet_certificates::are_verified(view), failover::timing(view, kubernetes));
    let mut nodes = view.moved(&view.cluster.nodes(), moves);
    nodes.retain(|(at, _)| at.fact(&query::kubernetes()).is_some_and(|facts| facts.kubelet.is_some()));
    for (at, _) in &nodes {
        let config = roles(view.cluster, at.host)
            .master
            .then(|| configuration::control_plane_node(*at, kubernetes, verifies, timing));
        let work = NodeOperation::Readdress { node: at.host.name.to_string(), master: config };
        relocation.before_stop.push((at.host.name.clone(), vec![operation_resource(work)]));
    }
    if !nodes.is_empty() {
        let hosts = names(nodes.iter().map(|(_, host)| *host));
        relocation.remarks.push(Note::new("relocation-kubernetes").with("hosts", hosts));
    }
    relocation
}

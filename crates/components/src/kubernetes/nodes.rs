//! Node facts, roles, and the resources and probes that the Kubernetes components share.

use model::{Cluster, Host, HostName};
use wire::kubernetes::{NodeFacts, NodeOperation, PKI, secret_name};
use wire::{Probe, ProbeKind, Resource, UnitTrigger, query};

use crate::component::ClusterFacts;
use crate::shared::secret_resource;

/// The reachable hosts among these, with their node facts.
pub(super) fn reachable_nodes<'c>(
    view: ClusterFacts<'c>,
    hosts: Vec<&'c Host>,
) -> impl Iterator<Item = (&'c Host, &'c NodeFacts)> {
    hosts.into_iter().filter_map(move |host| Some((host, view.fact(&host.name, &query::kubernetes())?.as_ref())))
}

pub(super) fn contains_host(hosts: &[&Host], name: &HostName) -> bool {
    hosts.iter().any(|host| host.name == *name)
}

pub(super) fn roles(cluster: &Cluster, host: &Host) -> wire::kubernetes::Roles {
    wire::kubernetes::Roles {
        master: contains_host(&cluster.control_plane_nodes(), &host.name),
        worker: contains_host(&cluster.workers(), &host.name),
    }
}

pub(super) fn operation_resource(work: NodeOperation) -> Resource {
    Resource::Kubernetes(work)
}

/// Wraps a probe so that the node daemon runs it, and the agent reads the result from a file.
pub(super) fn delegated(probe: Probe) -> Probe {
    let path = format!("/run/quorate-{}-{}.json", probe.component, probe.name).into();
    Probe { kind: ProbeKind::Delegated { path, kind: Box::new(probe.kind) }, ..probe }
}

/// A CA's certificate or key file.
pub(super) fn pki_file(name: &str) -> Resource {
    pki_file_in(PKI, name, vec![])
}

pub(super) fn pki_file_in(directory: &str, name: &str, touches: Vec<UnitTrigger>) -> Resource {
    secret_resource(
        format!("{directory}/{name}"),
        "root",
        if name.ends_with("key") { 0o600 } else { 0o644 },
        &secret_name(name),
        vec![],
        touches,
    )
}

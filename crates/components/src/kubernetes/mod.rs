//! Kubernetes, in the order in which its parts come: what every node needs, the masters, the kubelets, what exists once.
//!
//! Its authorities are secrets of the cluster, so every master is made alike, from the file alone: none is the first, and no
//! host needs a token. kubeadm writes the manifests and the add-ons of its own release.

mod addons;
pub mod authorities;
mod balancer;
mod configuration;
mod grpc_proxy;
mod image;
mod joining;
mod kubelet;
mod masters;
mod mirrors;
mod runtime;
mod skew;
mod volumes;

use model::{Cluster, Host, HostName};
use wire::kubernetes::{NodeFacts, PKI, Work, secret};
use wire::{Probe, ProbeKind, Resource, Touch, UnitEffect, query};

use crate::component::ClusterFacts;

pub(crate) use addons::Addons;
pub use balancer::BALANCER;
pub(crate) use balancer::{Balancer, UNIT as BALANCER_UNIT};
pub use configuration::{endpoint, kubeconfig};
pub(crate) use grpc_proxy::{GrpcProxy, UNIT as GRPC_PROXY_UNIT, halt as halt_grpc_proxies};
pub(crate) use kubelet::Kubelet;
pub use kubelet::PORT as KUBELET_PORT;
pub(crate) use masters::Masters;
pub(crate) use runtime::Runtime;

/// The control plane.
pub const ID: &str = "kubernetes";
/// Its etcd.
pub const ETCD: &str = crate::etcd::OF_KUBERNETES;
/// What comes last.
pub(crate) const ADDONS: &str = addons::ID;
/// All of its components.
pub const COMPONENTS: [&str; 8] =
    [runtime::ID, balancer::ID, ETCD, ID, kubelet::ID, addons::ID, crate::backup::SNAPSHOTS, grpc_proxy::ID];

/// Those of these hosts that were reached, with what they have.
fn seen<'c>(view: ClusterFacts<'c>, hosts: Vec<&'c Host>) -> impl Iterator<Item = (&'c Host, &'c NodeFacts)> {
    hosts.into_iter().filter_map(move |host| Some((host, view.fact(&host.name, &query::kubernetes())?.as_ref())))
}

fn among(hosts: &[&Host], name: &HostName) -> bool {
    hosts.iter().any(|host| host.name == *name)
}

fn roles(cluster: &Cluster, host: &Host) -> wire::kubernetes::Roles {
    wire::kubernetes::Roles {
        master: among(&cluster.masters(), &host.name),
        worker: among(&cluster.workers(), &host.name),
    }
}

fn act(work: Work) -> Resource {
    Resource::Kubernetes(work)
}

fn running(unit: &str) -> Resource {
    Resource::Unit { name: unit.to_owned(), enabled: true, active: true }
}

fn touch(unit: &str, effect: UnitEffect) -> Vec<Touch> {
    vec![Touch { unit: unit.to_owned(), effect }]
}

fn probe(component: &str, name: &str, kind: ProbeKind) -> Probe {
    Probe { component: component.to_owned(), name: name.to_owned(), kind }
}

/// The agent's view of a probe that the node daemon runs for it.
fn delegated(probe: Probe) -> Probe {
    let path = format!("/run/quorate-{}-{}.json", probe.component, probe.name).into();
    Probe { kind: ProbeKind::Delegated { path, kind: Box::new(probe.kind) }, ..probe }
}

/// A certificate or a key of an authority.
fn pki_file(name: &str) -> Resource {
    pki_file_in(PKI, name, vec![])
}

fn pki_file_in(directory: &str, name: &str, touches: Vec<Touch>) -> Resource {
    Resource::SecretFile {
        path: format!("{directory}/{name}").into(),
        owner: "root".to_owned(),
        group: "root".to_owned(),
        mode: if name.ends_with("key") { 0o600 } else { 0o644 },
        secret: secret(name),
        around: None,
        pieces: vec![],
        touches,
        value: None,
    }
}

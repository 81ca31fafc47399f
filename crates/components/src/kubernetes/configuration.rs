//! kubeadm's configuration, in the API version of each release, and client kubeconfigs.

use std::net::SocketAddr;

use minijinja::context;
use model::{Cluster, EndpointKind, Host, Kubernetes, NetworkPlugin};
use wire::kubernetes::{ControlPlaneNode, FailoverTiming};

use super::control_plane::{self, Pod};
use crate::component::HostFacts;
use crate::etcd::instance::Etcd;
use crate::shared::{credentials, render};

/// The API servers' port, which is the endpoint's.
pub(super) fn port(cluster: &Cluster) -> u16 {
    cluster.endpoint(model::CONTROL).and_then(|endpoint| endpoint.ports.first().copied()).unwrap_or(Kubernetes::PORT)
}

pub(super) fn api_server_address(cluster: &Cluster, node: &Host) -> SocketAddr {
    SocketAddr::new(node.address, port(cluster))
}

fn endpoint_host(cluster: &Cluster) -> Option<String> {
    Some(match &cluster.endpoint(model::CONTROL)?.kind {
        EndpointKind::Vip(vip) => vip.address.to_string(),
        EndpointKind::Host { host } => cluster.host(host)?.address.to_string(),
        EndpointKind::External { address: name } | EndpointKind::Dns { name } => name.to_ascii_lowercase(),
    })
}

/// The API endpoint for clients, as `HOST:PORT`.
pub fn endpoint(cluster: &Cluster) -> String {
    let (host, port) = (endpoint_host(cluster).unwrap_or_default(), port(cluster));
    if host.contains(':') { format!("[{host}]:{port}") } else { format!("{host}:{port}") }
}

/// A kubeconfig from the CA, the user's certificate and its key, each in Base64.
pub fn kubeconfig(cluster: &str, server: &str, user: &str, [ca, certificate, key]: [String; 3]) -> String {
    let user = serde_json::Value::from(user).to_string();
    render(include_str!("kubeconfig.j2"), context! { cluster, server, user, ca, certificate, key })
}

fn kubeadm_api_version(kubernetes: &Kubernetes) -> &'static str {
    match kubernetes.minor {
        ..22 => "v1beta2",
        22..31 => "v1beta3",
        _ => "v1beta4",
    }
}

/// The add-ons' configuration. They are applied again when it changes.
pub(super) fn addons_configuration(cluster: &Cluster, kubernetes: &Kubernetes) -> String {
    cluster_configuration(cluster, kubernetes, &[])
}

/// A YAML string that the kubelet passes to the container unchanged. The kubelet expands `$(NAME)` in a command, and
/// `$$` to `$`.
fn quoted(value: &str) -> String {
    serde_json::Value::from(value.replace('$', "$$")).to_string()
}

/// kubeadm's `ClusterConfiguration`, which is the same on all control plane nodes.
fn cluster_configuration(cluster: &Cluster, kubernetes: &Kubernetes, pods: &[Pod]) -> String {
    let component = |pod: &Pod| {
        let flags: Vec<_> = pod.flags.iter().map(|(name, value)| (quoted(name), quoted(value))).collect();
        let volumes: Vec<_> = pod.volumes.iter().map(|volume| serde_json::json!(volume).to_string()).collect();
        (pod.key, flags, volumes)
    };
    let components: Vec<_> = pods.iter().map(component).collect();
    let etcd = Etcd::used_by_kubernetes(cluster);
    render(
        include_str!("kubeadm.yaml.j2"),
        context! {
            api => kubeadm_api_version(kubernetes), cluster => cluster.name.as_str(), version => kubernetes.version(), programs => components,
            endpoint => endpoint(cluster), repository => kubernetes.image_repository.as_str(),
            pods => kubernetes.pods.to_string(), services => kubernetes.services.to_string(),
            bridge => kubernetes.plugin == NetworkPlugin::Bridge,
            etcd_port => etcd.ports(cluster)[0], etcd_certificates => etcd.certificate_dir(),
        },
    )
}

pub(super) fn control_plane_node(
    at: HostFacts<'_>,
    kubernetes: &Kubernetes,
    verifies_kubelets: bool,
    timing: FailoverTiming,
) -> ControlPlaneNode {
    let HostFacts { cluster, host, .. } = at;
    let values = context! {
        api => kubeadm_api_version(kubernetes), name => host.name.as_str(), address => host.address.to_string(), port => port(cluster),
    };
    let names = cluster.endpoint(model::CONTROL).into_iter().flat_map(|endpoint| &endpoint.names);
    let mut subjects = credentials::subject_alt_names(at);
    subjects.extend(endpoint_host(cluster).into_iter().chain(names.map(|name| name.to_ascii_lowercase())));
    subjects.push(kubernetes.service_ip(1).to_string());
    subjects
        .extend(["", ".default", ".default.svc", ".default.svc.cluster.local"].map(|rest| format!("kubernetes{rest}")));
    subjects.sort();
    subjects.dedup();
    let mut etcd_subjects = if kubernetes.shares_etcd { vec![] } else { credentials::subject_alt_names(at) };
    let common_name = format!("{}.{}", host.name, cluster.name);
    etcd_subjects.sort_by_key(|subject| *subject != common_name);
    let (pods, settings) = (control_plane::pods(kubernetes, verifies_kubelets, timing), &kubernetes.control_plane);
    let components = [&settings.api_server, &settings.controller_manager, &settings.scheduler];
    ControlPlaneNode {
        cluster: cluster.name.clone(),
        version: kubernetes.version(),
        kubeadm: cluster_configuration(cluster, kubernetes, &pods)
            + &render(include_str!("kubeadm-master.yaml.j2"), values),
        address: api_server_address(cluster, host),
        failover: timing,
        endpoint: endpoint(cluster),
        subjects,
        etcd_subjects,
        files: pods.into_iter().flat_map(|pod| pod.files).collect(),
        mounts: components.into_iter().flat_map(|component| component.mounts.clone()).collect(),
    }
}

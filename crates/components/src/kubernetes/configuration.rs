//! What kubeadm is told, in the form that each release reads, and what clients are.

use std::net::SocketAddr;

use minijinja::context;
use model::{Cluster, EndpointKind, Host, Kubernetes, NetworkPlugin};
use wire::kubernetes::{CLIENT_CA, CLIENT_SIGNER, Master, PKI};

use crate::component::At;
use crate::etcd::instance::Etcd;
use crate::shared::{credentials, render};

/// The API servers' port, which is the endpoint's.
pub(super) fn port(cluster: &Cluster) -> u16 {
    cluster.endpoint(model::CONTROL).and_then(|endpoint| endpoint.ports.first().copied()).unwrap_or(Kubernetes::PORT)
}

pub(super) fn server(cluster: &Cluster, master: &Host) -> SocketAddr {
    SocketAddr::new(master.address, port(cluster))
}

fn place(cluster: &Cluster) -> Option<String> {
    Some(match &cluster.endpoint(model::CONTROL)?.kind {
        EndpointKind::Vip(vip) => vip.address.to_string(),
        EndpointKind::Host { host } => cluster.host(host)?.address.to_string(),
        EndpointKind::External { address: name } | EndpointKind::Dns { name } => name.to_ascii_lowercase(),
    })
}

/// Where clients come, as `HOST:PORT`.
pub fn endpoint(cluster: &Cluster) -> String {
    let (place, port) = (place(cluster).unwrap_or_default(), port(cluster));
    if place.contains(':') { format!("[{place}]:{port}") } else { format!("{place}:{port}") }
}

/// A kubeconfig. `data`: the authority, the user's certificate and its key, each in Base64.
pub fn kubeconfig(cluster: &str, server: &str, user: &str, [ca, certificate, key]: [String; 3]) -> String {
    let user = serde_json::Value::from(user).to_string();
    render(include_str!("kubeconfig.j2"), context! { cluster, server, user, ca, certificate, key })
}

fn api(kubernetes: &Kubernetes) -> &'static str {
    match kubernetes.minor {
        ..22 => "v1beta2",
        22..31 => "v1beta3",
        _ => "v1beta4",
    }
}

type Flags = Vec<(&'static str, String)>;

/// What the add-ons are made of: where it changes, they are applied again.
pub(super) fn of_addons(cluster: &Cluster, kubernetes: &Kubernetes) -> String {
    of_cluster(cluster, kubernetes, vec![], vec![])
}

/// The part that is the same on all masters.
fn of_masters(cluster: &Cluster, kubernetes: &Kubernetes) -> String {
    let accepted = ("client-ca-file", format!("{PKI}/{CLIENT_CA}.crt"));
    let signs =
        ["cluster-signing-cert-file", "cluster-signing-key-file"].map(|f| (f, format!("{PKI}/{CLIENT_SIGNER}")));
    of_cluster(cluster, kubernetes, vec![accepted.clone()], [accepted].into_iter().chain(signs).collect())
}

fn of_cluster(cluster: &Cluster, kubernetes: &Kubernetes, mut of_server: Flags, of_controllers: Flags) -> String {
    // It calls itself not ready for so long before it ends: the address and the balancers have left it by then.
    of_server.push(("shutdown-delay-duration", "5s".to_owned()));
    of_server.extend((kubernetes.minor >= 27).then(|| ("shutdown-watch-termination-grace-period", "2s".to_owned())));
    let programs = [("apiServer", of_server), ("controllerManager", of_controllers)];
    let etcd = Etcd::under_kubernetes(cluster);
    render(
        include_str!("kubeadm.yaml.j2"),
        context! {
            api => api(kubernetes), cluster => cluster.name.as_str(), version => kubernetes.version(), programs,
            endpoint => endpoint(cluster), repository => kubernetes.image_repository.as_str(),
            pods => kubernetes.pods.to_string(), services => kubernetes.services.to_string(),
            bridge => kubernetes.plugin == NetworkPlugin::Bridge,
            etcd_port => etcd.listens(cluster)[0], etcd_certificates => etcd.certificates(),
        },
    )
}

pub(super) fn master(at: At<'_>, kubernetes: &Kubernetes) -> Master {
    let At { cluster, host, .. } = at;
    let values = context! {
        api => api(kubernetes), name => host.name.as_str(), address => host.address.to_string(), port => port(cluster),
    };
    let names = cluster.endpoint(model::CONTROL).into_iter().flat_map(|endpoint| &endpoint.names);
    let mut subjects = credentials::subjects(at);
    subjects.extend(place(cluster).into_iter().chain(names.map(|name| name.to_ascii_lowercase())));
    subjects.push(kubernetes.service(1).to_string());
    subjects
        .extend(["", ".default", ".default.svc", ".default.svc.cluster.local"].map(|rest| format!("kubernetes{rest}")));
    subjects.sort();
    subjects.dedup();
    let mut etcd_subjects = if kubernetes.shares_etcd { vec![] } else { credentials::subjects(at) };
    let common_name = format!("{}.{}", host.name, cluster.name);
    etcd_subjects.sort_by_key(|subject| *subject != common_name);
    Master {
        cluster: cluster.name.clone(),
        version: kubernetes.version(),
        kubeadm: of_masters(cluster, kubernetes) + &render(include_str!("kubeadm-master.yaml.j2"), values),
        address: server(cluster, host),
        endpoint: endpoint(cluster),
        subjects,
        etcd_subjects,
    }
}

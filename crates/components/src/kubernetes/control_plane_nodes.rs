//! The control plane: API server, controller manager and scheduler, as static pods.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};

use model::{Cluster, EndpointKind, Host, HostName};
use wire::encryption::KEYRING;
use wire::kubernetes::{
    CA_STEMS, Check, ETCD_CA, ETCD_QUOTA, ETCD_QUOTA_WARNING_PERCENT, ETCD_SIZE, FORMER_CAS, FRONT_PROXY_CA, KUBELET,
    NodeOperation, PAUSE_IMAGE, PKI, TOKEN_SIGNING_KEYS, minor, secret_name,
};
use wire::maintenance::Drain;
use wire::{FactQuery, Note, Probe, ProbeKind, Resource, code, reading};

use super::authorities::{self, rotation};
use super::nodes::{contains_host, operation_resource, pki_file, reachable_nodes};
use super::{configuration, encryption, failover, joining, kubelet_certificates, skew};
use crate::backup::placement;
use crate::component::ca::ComponentCas;
use crate::component::*;
use crate::etcd::instance::Etcd;
use crate::shared::ids::{self, KUBE_ETCD, KUBERNETES as ID};
use crate::shared::{directory, probe, running_unit};

pub struct ControlPlaneNodes;
declare_component!(ControlPlaneNodes, DESCRIPTOR, [Preflight, Membership, Disruption, FailureModel, Monitoring]);

/// The components that run alongside the API server, with the loopback ports of their health endpoints.
pub const HEALTH_PORTS: [(&str, u16); 2] = [
    ("kube-controller-manager", model::Kubernetes::CONTROLLER_MANAGER_PORT),
    ("kube-scheduler", model::Kubernetes::SCHEDULER_PORT),
];
const EXPIRY_METRIC: &str = "quorate_kubernetes_certificate_seconds_left";
const ETCD_SIZE_METRIC: &str = "quorate_kubernetes_etcd_size_bytes";
const ETCD_QUOTA_METRIC: &str = "quorate_kubernetes_etcd_quota_bytes";
/// The local etcd member's address that needs no client certificate.
const LOCAL_ETCD_MEMBER: SocketAddr =
    SocketAddr::new(IpAddr::V4(Ipv4Addr::LOCALHOST), model::reserved::KUBE_ETCD_PORTS[2]);
pub(super) const KUBERNETES_CAS: ComponentCas = ComponentCas {
    names: &CA_STEMS,
    generate_missing: authorities::ensure_cas,
    certificate: |secrets, stem| Some(authorities::authority(secrets, stem)?.certificate),
    issue: authorities::issue_for,
    exposed_to: rotation::known_to,
    advance: rotation::advance,
    rotation_refusal: |name| {
        name.starts_with(&secret_name("")).then(|| Note::new("kubernetes-secret-stays").with("name", name))
    },
    add_encryption_key: encryption::start_rotation,
    retire_encryption_keys: encryption::retire_keys,
    incomplete_key_rotation: encryption::incomplete_rotation,
};

fn quota_probe() -> Probe {
    probe(ID, "quota", ProbeKind::Kubernetes(Check::Quota { address: LOCAL_ETCD_MEMBER }))
}

fn health_probes() -> [Probe; 2] {
    HEALTH_PORTS
        .map(|(name, port)| probe(ID, name, ProbeKind::Kubernetes(Check::Healthy { program: name.to_owned(), port })))
}

const DESCRIPTOR: Descriptor = Descriptor {
    messages: Messages { english: include_str!("words/en.ftl"), chinese: include_str!("words/zh-CN.ftl") },
    order: Order {
        after: &[ids::CONTAINERD, ids::KUBE_BALANCER, KUBE_ETCD, ids::ETCD],
        // If any node cannot get the release, no control plane node is disrupted.
        after_everywhere: &[ids::CONTAINERD],
        after_configuring: &[ids::KUBELET],
        needs_bundle: true,
        ..Order::ANY
    },
    processes: &["kube-apiserver", "kube-controller", "kube-scheduler"],
    metrics: &[
        Metric {
            name: EXPIRY_METRIC,
            help: "Seconds until the API server certificate expires.",
            reading: reading::SECONDS_LEFT,
        },
        Metric { name: ETCD_SIZE_METRIC, help: "Size of the Kubernetes etcd database in bytes.", reading: ETCD_SIZE },
        Metric { name: ETCD_QUOTA_METRIC, help: "Kubernetes etcd storage quota in bytes.", reading: ETCD_QUOTA },
    ],
    cas: Some(KUBERNETES_CAS),
    ..Descriptor::stateless(ID, Rollout::OneByOne)
};

impl Component for ControlPlaneNodes {
    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        cluster.control_plane_nodes()
    }

    fn queries(&self, _cluster: &Cluster, _host: &Host) -> Vec<FactQuery> {
        vec![skew::installed_etcd().into()]
    }

    fn desired(&self, _at: HostFacts<'_>) -> Vec<Resource> {
        let keys = CA_STEMS.map(|stem| format!("{stem}.key"));
        // The other two CA certificates are already installed on every node.
        let certificates = [FRONT_PROXY_CA, ETCD_CA].map(|stem| format!("{stem}.crt"));
        let pod_files = TOKEN_SIGNING_KEYS.into_iter().chain([FORMER_CAS, KEYRING]).map(str::to_owned);
        let files = certificates.into_iter().chain(keys).chain(pod_files).map(|name| pki_file(&name));
        ["/etc/kubernetes", PKI].map(|path| directory(path, "root", "root", 0o755)).into_iter().chain(files).collect()
    }

    fn ports(&self, cluster: &Cluster, _host: &Host) -> Vec<Port> {
        let own = HEALTH_PORTS.map(|(_, port)| Port::Tcp(port, Caller::Host));
        std::iter::once(Port::Tcp(configuration::port(cluster), Caller::Clients)).chain(own).collect()
    }
}

impl Preflight for ControlPlaneNodes {
    fn extra_queries(&self, _cluster: &Cluster, _host: &Host) -> Vec<FactQuery> {
        vec![skew::available_etcd().into()]
    }

    fn host_findings(&self, at: HostFacts<'_>) -> Vec<Finding> {
        let etcd_too_old = skew::available_etcd_refusal(at).map(|note| Finding {
            severity: Severity::Error,
            note,
            is_cluster_wide: false,
        });
        let shared =
            || Finding { severity: Severity::Warning, note: Note::new("kubernetes-shares"), is_cluster_wide: true };
        etcd_too_old.into_iter().chain(at.cluster.shares_etcd().then(shared)).collect()
    }

    fn file_findings(&self, cluster: &Cluster) -> Vec<(Severity, Note)> {
        let severity = if cluster.backup_destination().is_some() { Severity::Warning } else { Severity::Info };
        placement::kubernetes_not_backed_up(cluster).map(|note| (severity, note)).into_iter().collect()
    }
}

impl Membership for ControlPlaneNodes {
    fn plan(&self, view: ClusterFacts<'_>) -> MembershipPlan {
        let (cluster, mut membership) = (view.cluster, MembershipPlan::default());
        let Some(kubernetes) = &cluster.kubernetes else { return membership };
        let mut last_new = None;
        let timing = failover::timing(view, kubernetes);
        membership.remarks.extend(failover::remark(view, timing));
        membership.remarks.extend(failover::unfenced_volumes_plan_note(view, timing));
        for (host, node_facts) in reachable_nodes(view, cluster.control_plane_nodes()) {
            let Some(facts) = view.facts.get(&host.name) else { continue };
            let at = HostFacts { cluster, host, facts };
            // New nodes start one at a time, so that a failure on the first new node is not repeated on the others.
            if node_facts.master.is_none()
                && let Some(before) = last_new.replace(host.name.clone())
            {
                membership.starts.insert(host.name.clone(), Start::WithFlags { flags: vec![], after: vec![before] });
            }
            if let Some(note) = skew::etcd_refusal(at) {
                membership.starts.insert(host.name.clone(), Start::Refused(note));
            }
            let node =
                configuration::control_plane_node(at, kubernetes, kubelet_certificates::are_verified(view), timing);
            let (write_key, switches_key) = encryption::write_key(view, node_facts);
            if !node_facts.whole || switches_key || node_facts.master.as_ref() != Some(&node) {
                // The kubelet runs the static pods, and is itself changed only after them.
                let kubelet = joining::registration(view, host).into_iter().chain([running_unit(KUBELET)]);
                let work = if joining::follows_initial_member(view, host) {
                    operation_resource(NodeOperation::Join { master: node })
                } else {
                    operation_resource(NodeOperation::Master {
                        master: node,
                        restarts: node_facts.master.is_some(),
                        write_key,
                    })
                };
                membership
                    .after_start
                    .insert(host.name.clone(), kubelet.filter(|_| !node_facts.kubelet_runs).chain([work]).collect());
            }
        }
        membership.remarks.extend(encryption::remarks(view));
        match (skew::check_upgrade(view, kubernetes), reachable_nodes(view, cluster.control_plane_nodes()).next()) {
            (Err(note), Some((first, _))) => {
                membership.starts.insert(first.name.clone(), Start::Refused(note));
            }
            (Ok(Some(from)), _) => {
                // In a rollback, no kubelet has changed yet.
                let drains = if minor(&from) < Some(kubernetes.minor) { "yes" } else { "no" };
                let note = Note::new(code::PLAN_KUBERNETES_VERSION).with("from", from).with("to", kubernetes.version());
                membership.remarks.push(note.with("seconds", kubernetes.drain_s).with("drains", drains));
            }
            _ => {}
        }
        if kubernetes.shares_etcd
            && reachable_nodes(view, cluster.control_plane_nodes()).all(|(_, node_facts)| node_facts.master.is_none())
        {
            membership.remarks.push(Note::new("kubernetes-shares"));
        }
        membership
    }

    fn remove_member(&self, cluster: &Cluster, leaving: &HostName) -> Vec<Resource> {
        contains_host(&cluster.nodes(), leaving)
            .then(|| operation_resource(NodeOperation::Leave { node: leaving.to_string() }))
            .into_iter()
            .collect()
    }
}

impl Disruption for ControlPlaneNodes {
    fn drains(&self, cluster: &Cluster, hosts: &[HostName]) -> Vec<(HostName, Drain)> {
        let is_stopping = |host: &&Host| hosts.contains(&host.name);
        // If all workers stop, no pod can move and no disruption budget can be met.
        let nodes = if cluster.workers().iter().all(is_stopping) { vec![] } else { cluster.nodes() };
        nodes.into_iter().filter(is_stopping).map(|node| (node.name.clone(), Drain::Pods)).collect()
    }
}

impl FailureModel for ControlPlaneNodes {
    fn rules(&self, cluster: &Cluster) -> Vec<(Capability, Rule)> {
        let Some(endpoint) = cluster.endpoint(model::CONTROL).filter(|_| cluster.kubernetes.is_some()) else {
            return vec![];
        };
        // An API server uses only the etcd member on its own host.
        let member = Etcd::used_by_kubernetes(cluster).id();
        let serves = |host: &HostName, with: Option<&str>| {
            Rule::All([ID, member].into_iter().chain(with).map(|part| Rule::up(part, host)).collect())
        };
        let any = match &endpoint.kind {
            EndpointKind::Vip(vip) => vip.candidates.iter().map(|host| serves(host, Some(ids::VIP))).collect(),
            EndpointKind::Host { host } => vec![serves(host, None)],
            EndpointKind::External { .. } | EndpointKind::Dns { .. } => {
                cluster.control_plane_nodes().iter().map(|host| serves(&host.name, None)).collect()
            }
        };
        vec![(Capability::Control, Rule::Any(any))]
    }
}

impl Monitoring for ControlPlaneNodes {
    fn probes(&self, cluster: &Cluster, host: &Host) -> Vec<Probe> {
        let writes = Check::Writes { address: configuration::api_server_address(cluster, host) };
        std::iter::once(probe(ID, "api", ProbeKind::Kubernetes(writes)))
            .chain(health_probes())
            .chain([quota_probe()])
            .collect()
    }

    fn agent_probes(&self, cluster: &Cluster, host: &Host) -> Vec<(Option<HealthCheck>, Probe)> {
        let serves = ProbeKind::Kubernetes(Check::Serves { address: configuration::api_server_address(cluster, host) });
        // A stopped etcd member fails the check at once, unlike one that is in an election.
        let member = ProbeKind::Listens { address: LOCAL_ETCD_MEMBER };
        let expiry = probe(ID, "certificate", ProbeKind::Expiry { certificate: format!("{PKI}/apiserver.crt").into() });
        let health_checks = [probe(ID, "api", serves), probe(ID, "etcd", member)].map(|probe| (Some(ID), probe));
        health_checks
            .into_iter()
            .chain(health_probes().into_iter().chain([expiry, quota_probe()]).map(|probe| (None, probe)))
            .collect()
    }

    /// Checks scheduling, volume binding and DNS. Only `status` runs them, because any other caller would have to wait
    /// for the scheduler's election or for a pod.
    fn status_probes(&self, cluster: &Cluster) -> Vec<(&'static str, Probe)> {
        let Some(kubernetes) = &cluster.kubernetes else { return vec![] };
        let image = format!("{}/{PAUSE_IMAGE}", kubernetes.image_repository);
        let checks = [("pod", Check::Schedules { image }), ("dns", Check::Resolves)];
        let volumes = kubernetes.storage_class.clone().map(|class| ("volumes", Check::Binds { class }));
        checks
            .into_iter()
            .chain(volumes)
            .chain([("pod-failover", Check::NoBlockedPods)])
            .map(|(name, check)| (name, probe(ID, name, ProbeKind::Kubernetes(check))))
            .collect()
    }

    fn status_remark(&self, reports: &ReportByHost) -> Option<Note> {
        failover::eviction_withheld_note(reports).or_else(|| failover::unfenced_volumes_status_note(reports))
    }

    fn alert_rules(&self, cluster: &Cluster) -> Vec<AlertRule> {
        let nearly_full = format!("{ETCD_SIZE_METRIC} * 100 >= {ETCD_QUOTA_METRIC} * {ETCD_QUOTA_WARNING_PERCENT}");
        let rules = [
            AlertRule::advisory("certificate", 3600, format!("{EXPIRY_METRIC} < {}", 60 * 86_400)),
            AlertRule::warning("quota", 60, nearly_full),
        ];
        rules.into_iter().filter(|_| cluster.kubernetes.is_some()).collect()
    }

    fn remarks(&self, cluster: &Cluster, _reports: &Reports) -> Vec<Note> {
        placement::kubernetes_not_backed_up(cluster).into_iter().collect()
    }
}

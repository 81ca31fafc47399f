//! The kubelet of every node. It is upgraded after the control plane, because it must not be newer than an API server.

use std::collections::BTreeMap;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};

use minijinja::context;
use model::{Cluster, Host, HostName};
use wire::engines::Image;
use wire::host_move::HostMove;
use wire::kubernetes::{
    CLIENT_CA, CURRENT, Check, KUBELET, KUBELET_CONFIG, KUBELET_IDENTITY, KUBELET_VERSION, NodeOperation, PKI,
    RELEASES, minor,
};
use wire::registry::abbreviated_list;
use wire::{FactQuery, Fault, Note, Probe, ProbeKind, Resource, UnitEffect, query};

use super::balancer::{self, BALANCER};
use super::nodes::{contains_host, operation_resource, pki_file_in, reachable_nodes, roles};
use super::{image, joining, kubelet_certificates, kubelet_settings, labels, readdress, runtime};
use crate::component::*;
use crate::shared::ids::{self, KUBELET as ID};
use crate::shared::{directory, images, probe, render, running_unit, trigger};

pub struct Kubelet;
declare_component!(Kubelet, DESCRIPTOR, [Preflight, Membership, Disruption, FailureModel, Monitoring]);

pub const PORT: u16 = model::Kubernetes::KUBELET_PORT;
const HEALTH_PORT: u16 = model::reserved::KUBELET_HEALTH_PORT;
pub const HEALTH_ADDRESS: SocketAddr = SocketAddr::new(IpAddr::V4(Ipv4Addr::LOCALHOST), HEALTH_PORT);
const RESOLV_CONF: &str = "/etc/resolv.conf";
const SYSTEMD_RESOLV_CONF: &str = "/run/systemd/resolve/resolv.conf";
const FALLBACK_RESOLV_CONF: &str = "/etc/quorate/kubernetes/resolv.conf";
const CONFIG_FILE: &str = "/etc/quorate/kubernetes/kubelet.yaml";
/// The unit file's line with the taints. It matters only when the node registers, so a change of it restarts nothing.
const TAINTS_LINE: &str = "  --register-with-taints=";

fn file_content<'a>(at: HostFacts<'a>, path: &str) -> &'a str {
    at.fact(&query::file(path)).and_then(Option::as_deref).unwrap_or_default()
}

/// The first resolver file whose servers a pod can reach. CoreDNS does not start without a server, or with a loopback
/// one.
fn resolver(at: HostFacts<'_>) -> &'static str {
    let usable = |path: &&str| {
        let servers: Vec<_> =
            file_content(at, path).lines().filter_map(|line| line.strip_prefix("nameserver")).collect();
        !servers.is_empty() && servers.iter().all(|it| !it.trim().starts_with("127.") && it.trim() != "::1")
    };
    [RESOLV_CONF, SYSTEMD_RESOLV_CONF].into_iter().find(usable).unwrap_or(FALLBACK_RESOLV_CONF)
}

fn health_probe() -> Probe {
    probe(ID, "healthy", ProbeKind::Kubernetes(Check::Kubelet { address: HEALTH_ADDRESS }))
}

const DESCRIPTOR: Descriptor = Descriptor {
    order: Order {
        after: &[ids::CONTAINERD, ids::KUBE_BALANCER],
        after_everywhere: &[ids::KUBERNETES],
        needs_bundle: true,
        ..Order::ANY
    },
    processes: &["kubelet"],
    files_installed_on_restart: &[CONFIG_FILE],
    ..Descriptor::stateless(ID, Rollout::OneByOne)
};

impl Component for Kubelet {
    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        cluster.nodes()
    }

    fn queries(&self, _cluster: &Cluster, _host: &Host) -> Vec<FactQuery> {
        [RESOLV_CONF, SYSTEMD_RESOLV_CONF].map(|path| FactQuery::File(path.into())).to_vec()
    }

    fn desired(&self, at: HostFacts<'_>) -> Vec<Resource> {
        let Some(kubernetes) = &at.cluster.kubernetes else { return vec![] };
        let values = context! {
            name => at.host.name.as_str(), address => at.host.address.to_string(), pki => PKI, health => HEALTH_PORT,
            release => format!("{RELEASES}/{CURRENT}"), balancer => BALANCER.to_string(), identity => KUBELET_IDENTITY,
            dns => kubernetes.service_ip(10).to_string(), resolver => resolver(at), minor => kubernetes.minor,
            taints => labels::registration_taints(at.cluster, at.host), lease_s => super::failover::NODE_LEASE_S,
            ciphers => super::control_plane::CIPHER_SUITES.join(", "),
        };
        let text = |template| render(template, values.clone());
        let file = |path: &str, content, mode| Resource::File {
            path: path.into(),
            content,
            owner: "root".to_owned(),
            group: "root".to_owned(),
            mode,
            touches: trigger(KUBELET, UnitEffect::Restart),
            later: Vec::from_iter(path.ends_with(KUBELET).then(|| TAINTS_LINE.to_owned())),
        };
        let mut resources = ["/etc/kubernetes", PKI, "/etc/quorate/kubernetes"]
            .map(|path| directory(path, "root", "root", 0o755))
            .to_vec();
        resources.extend(super::registries::accounts(at.cluster));
        resources.extend(
            (resolver(at) == FALLBACK_RESOLV_CONF)
                .then(|| file(FALLBACK_RESOLV_CONF, text(include_str!("resolv.conf.j2")), 0o644)),
        );
        resources.extend([
            // Restart the kubelet, because some releases take a minute to reload the CA.
            pki_file_in(PKI, &format!("{CLIENT_CA}.crt"), trigger(KUBELET, UnitEffect::Restart)),
            file(
                CONFIG_FILE,
                kubelet_settings::merge(&text(include_str!("kubelet.yaml.j2")), &kubernetes.kubelet),
                0o600,
            ),
            file(KUBELET_CONFIG, text(include_str!("kubelet.conf.j2")), 0o600),
            file(&format!("/etc/systemd/system/{KUBELET}"), text(include_str!("kubelet.service.j2")), 0o600),
            running_unit(KUBELET),
        ]);
        resources
    }

    fn desired_in_image(&self, at: HostFacts<'_>, image: &Image, _packages: &[Package]) -> Option<Vec<Resource>> {
        let mut resources = self.desired(at);
        if image::has_runtime(image) {
            images::add_settings(&mut resources, KUBELET, &image::path_setting());
        }
        Some(resources)
    }

    fn ports(&self, _cluster: &Cluster, _host: &Host) -> Vec<Port> {
        vec![Port::Tcp(PORT, Caller::Peers), Port::Tcp(HEALTH_PORT, Caller::Host)]
    }
}

impl Preflight for Kubelet {
    fn extra_queries(&self, _cluster: &Cluster, _host: &Host) -> Vec<FactQuery> {
        vec![FactQuery::File("/proc/swaps".into())]
    }

    fn host_findings(&self, at: HostFacts<'_>) -> Vec<Finding> {
        let swaps = file_content(at, "/proc/swaps").lines().count() > 1;
        let finding =
            || Finding { severity: Severity::Warning, note: Note::new("kubernetes-swap"), is_cluster_wide: false };
        swaps.then(finding).into_iter().collect()
    }

    fn relocation_refusal(&self, before: &Cluster, after: &Cluster, moves: &[HostMove]) -> Option<Note> {
        readdress::refusal(before, after, moves)
    }

    fn change_refusal(&self, before: &Cluster, after: &Cluster) -> Option<Note> {
        kubelet_settings::change_refusal(before, after)
    }
}

impl Membership for Kubelet {
    fn relocation(&self, view: ClusterFacts<'_>, moves: &[HostMove]) -> Result<Relocation, Note> {
        Ok(readdress::plan(view, moves))
    }

    fn plan(&self, view: ClusterFacts<'_>) -> MembershipPlan {
        let mut membership = MembershipPlan::default();
        let Some(kubernetes) = &view.cluster.kubernetes else { return membership };
        let workers = view.cluster.workers();
        membership.remarks.extend(kubelet_certificates::remarks(view));
        for (host, facts) in reachable_nodes(view, view.cluster.nodes()) {
            // On a control plane node, the control plane's step starts the kubelet.
            if !facts.kubelet_runs
                && !roles(view.cluster, host).master
                && let Some(registration) = joining::registration(view, host)
            {
                membership
                    .starts
                    .insert(host.name.clone(), Start::WithFlags { flags: vec![registration], after: vec![] });
            }
            let Some(running_version) =
                facts.kubelet.as_ref().filter(|it| facts.switching || **it != kubernetes.version())
            else {
                continue;
            };
            // Pods survive a patch upgrade, and those of the only worker cannot move.
            let drain = minor(running_version) != Some(kubernetes.minor)
                && (workers.len() > 1 || !contains_host(&workers, &host.name));
            membership.after_start.insert(
                host.name.clone(),
                vec![operation_resource(NodeOperation::Kubelet { version: kubernetes.version(), drain })],
            );
            // Finish a node that was left drained before draining another.
            if facts.switching {
                membership.upgraded_first.push((host.name.clone(), KUBELET.to_owned()));
            }
        }
        membership
    }
}

impl Disruption for Kubelet {
    fn also_disrupts(&self, cluster: &Cluster, host: &HostName, change: &Resource) -> Option<&'static str> {
        let switches = matches!(change, Resource::Kubernetes(NodeOperation::Kubelet { .. }));
        (switches && contains_host(&cluster.control_plane_nodes(), host)).then_some(ids::KUBERNETES)
    }
}

impl FailureModel for Kubelet {
    fn rules(&self, cluster: &Cluster) -> Vec<(Capability, Rule)> {
        // Running pods do not need the control plane.
        let up: Vec<_> = cluster.workers().iter().map(|host| Rule::up(ID, &host.name)).collect();
        if up.is_empty() { vec![] } else { vec![(Capability::Workloads, Rule::Any(up))] }
    }

    fn failure_modes(&self, _cluster: &Cluster, _host: &Host, _part: &str) -> Vec<Fault> {
        unit_failures(KUBELET, None)
    }
}

impl Monitoring for Kubelet {
    fn probes(&self, _cluster: &Cluster, _host: &Host) -> Vec<Probe> {
        // Without containerd the node starts no pod, long before it is reported as not ready.
        let runtime = probe(ID, "runtime", ProbeKind::Unit { unit: crate::shared::units::CONTAINERD.to_owned() });
        vec![health_probe(), probe(ID, "ready", ProbeKind::Kubernetes(Check::Ready)), runtime]
    }

    fn readiness_probes(&self, cluster: &Cluster, _host: &Host) -> Vec<Probe> {
        // The kubelet rejects some settings, such as excessive reservations, only after it has reported itself healthy.
        if cluster.kubernetes.as_ref().is_some_and(|kubernetes| !kubernetes.kubelet.is_empty()) {
            let stable = Check::KubeletStable { address: HEALTH_ADDRESS };
            return vec![probe(ID, "healthy", ProbeKind::Kubernetes(stable))];
        }
        // A node is ready only with its network plugin, which may come with the add-ons.
        vec![health_probe()]
    }

    fn agent_probes(&self, cluster: &Cluster, host: &Host) -> Vec<(Option<HealthCheck>, Probe)> {
        // Without containerd and the balancer, a node starts no pod, including the control plane's.
        let component = if self.has_member_alerts(cluster, host) { ID } else { ids::KUBERNETES };
        let dependencies =
            runtime::Runtime.probes(cluster, host).into_iter().chain(balancer::Balancer.probes(cluster, host));
        let relabel = |probe: Probe| Probe {
            component: component.to_owned(),
            name: format!("{}-{}", probe.component, probe.name),
            ..probe
        };
        dependencies.chain([health_probe()]).map(|probe| (None, relabel(probe))).collect()
    }

    fn has_member_alerts(&self, cluster: &Cluster, host: &Host) -> bool {
        roles(cluster, host).worker
    }

    fn remarks(&self, _cluster: &Cluster, reports: &Reports) -> Vec<Note> {
        let mut versions: BTreeMap<&String, Vec<String>> = BTreeMap::new();
        let mut unknown = Vec::new();
        for (host, reports) in reports {
            if let Some(version) = reports.iter().find_map(|report| report.readings.get(KUBELET_VERSION)) {
                versions.entry(version).or_default().push(host.to_string());
            } else if reports.iter().any(|report| report.component == ID && report.name == "ready" && report.ok) {
                unknown.push(host.to_string());
            }
        }
        // A list of versions must not suggest that the other nodes run no kubelet.
        let unknown = (!versions.is_empty() && !unknown.is_empty())
            .then(|| Note::new("kubernetes-kubelets-unknown").with("hosts", abbreviated_list(&unknown)));
        let version_note = |(version, hosts): (&String, Vec<String>)| {
            Note::new("kubernetes-kubelets").with("version", version).with("hosts", abbreviated_list(&hosts))
        };
        versions.into_iter().map(version_note).chain(unknown).collect()
    }
}

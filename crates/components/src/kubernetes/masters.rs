//! The control plane: API server, controller manager and scheduler on every master, as static pods.

use std::net::Ipv4Addr;

use model::{Cluster, EndpointKind, Host, HostName};
use wire::kubernetes::{AUTHORITIES, Check, ETCD_PORTS, KUBELET, PKI, SIGNING, Work};
use wire::{FactQuery, Note, Probe, ProbeKind, Resource};

use super::{ID, act, among, balancer, configuration, kubelet, pki_file, probe, running, runtime, seen, skew};
use crate::component::{
    At, Caller, ClusterFacts, Component, Finding, Membership, Metric, Port, Rollout, Severity, Start, Verdict, Watch,
    Words,
};
use crate::etcd::OF_KUBERNETES;
use crate::files::directory;
use crate::rule::{Capability, Rule};
use crate::vip;

pub struct Masters;

const HELPERS: [(&str, u16); 2] = [("kube-controller-manager", 10257), ("kube-scheduler", 10259)];
const SECONDS_LEFT: &str = "quorate_kubernetes_certificate_seconds_left";

fn helpers() -> [Probe; 2] {
    HELPERS
        .map(|(name, port)| probe(ID, name, ProbeKind::Kubernetes(Check::Healthy { program: name.to_owned(), port })))
}

impl Component for Masters {
    fn id(&self) -> &'static str {
        ID
    }

    fn words(&self) -> Words {
        Words { english: include_str!("words/en.ftl"), chinese: include_str!("words/zh-CN.ftl") }
    }

    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        cluster.masters()
    }

    fn queries(&self, _cluster: &Cluster, _host: &Host) -> Vec<FactQuery> {
        vec![skew::installed_etcd()]
    }

    fn checks(&self, _cluster: &Cluster, _host: &Host) -> Vec<FactQuery> {
        vec![skew::offered_etcd()]
    }

    fn findings(&self, at: At<'_>) -> Vec<Finding> {
        let finding = |note| Finding { severity: Severity::Error, note, of_cluster: false };
        skew::etcd_to_come(at).map(finding).into_iter().collect()
    }

    fn desired(&self, _at: At<'_>) -> Vec<Resource> {
        let authorities = AUTHORITIES.iter().flat_map(|stem| ["crt", "key"].map(|kind| format!("{stem}.{kind}")));
        // Every node has the first.
        let files = authorities.skip(1).chain(SIGNING.map(str::to_owned)).map(|name| pki_file(&name));
        ["/etc/kubernetes", PKI].map(|path| directory(path, "root", "root", 0o755)).into_iter().chain(files).collect()
    }

    fn after(&self) -> &'static [&'static str] {
        &[runtime::ID, balancer::ID, OF_KUBERNETES]
    }

    fn after_everywhere(&self) -> &'static [&'static str] {
        // A release that one node cannot get disturbs no master.
        &[runtime::ID]
    }

    fn after_configuring(&self) -> &'static [&'static str] {
        &[kubelet::ID]
    }

    fn membership(&self, view: ClusterFacts<'_>) -> Membership {
        let (cluster, mut membership) = (view.cluster, Membership::default());
        let Some(kubernetes) = &cluster.kubernetes else { return membership };
        for (host, has) in seen(view, cluster.masters()) {
            let Some(facts) = view.facts.get(&host.name) else { continue };
            let at = At { cluster, host, facts };
            if let Some(note) = skew::etcd(at) {
                membership.starts.insert(host.name.clone(), Start::Refused(note));
            }
            let master = configuration::master(at, kubernetes);
            if !has.whole || has.master.as_ref() != Some(&master) {
                // The kubelet runs the static pods, and is itself changed only after them.
                let kubelet = (!has.kubelet_runs).then(|| running(KUBELET));
                let work = act(Work::Master { master, restarts: has.master.is_some() });
                membership.then.insert(host.name.clone(), kubelet.into_iter().chain([work]).collect());
            }
        }
        match (skew::upgrade(view, kubernetes), seen(view, cluster.masters()).next()) {
            (Err(note), Some((first, _))) => {
                membership.starts.insert(first.name.clone(), Start::Refused(note));
            }
            (Ok(Some(from)), _) => {
                let note = Note::new("plan-kubernetes-version").with("from", from).with("to", kubernetes.version());
                membership.remarks.push(note.with("seconds", kubernetes.drain_s));
            }
            _ => {}
        }
        membership
    }

    fn farewell(&self, cluster: &Cluster, leaving: &HostName) -> Vec<Resource> {
        among(&cluster.nodes(), leaving).then(|| act(Work::Leave { node: leaving.to_string() })).into_iter().collect()
    }

    fn rollout(&self) -> Rollout {
        Rollout::OneByOne
    }

    fn rules(&self, cluster: &Cluster) -> Vec<(Capability, Rule)> {
        let Some(endpoint) = cluster.endpoint(model::CONTROL).filter(|_| cluster.kubernetes.is_some()) else {
            return vec![];
        };
        // An API server works with the member of etcd on its own host alone.
        let serves = |host: &HostName, with: Option<&str>| {
            Rule::All([ID, OF_KUBERNETES].into_iter().chain(with).map(|part| Rule::up(part, host)).collect())
        };
        let any = match &endpoint.kind {
            EndpointKind::Vip(vip) => vip.candidates.iter().map(|host| serves(host, Some(vip::ID))).collect(),
            EndpointKind::Host { host } => vec![serves(host, None)],
            EndpointKind::External { .. } | EndpointKind::Dns { .. } => {
                cluster.masters().iter().map(|host| serves(&host.name, None)).collect()
            }
        };
        vec![(Capability::Control, Rule::Any(any))]
    }

    fn probes(&self, cluster: &Cluster, host: &Host) -> Vec<Probe> {
        let writes = Check::Writes { address: configuration::server(cluster, host) };
        std::iter::once(probe(ID, "api", ProbeKind::Kubernetes(writes))).chain(helpers()).collect()
    }

    fn watched(&self, cluster: &Cluster, host: &Host) -> Vec<(Option<Verdict>, Probe)> {
        let serves = ProbeKind::Kubernetes(Check::Serves { address: configuration::server(cluster, host) });
        // A member that has ended is not waited for like one that elects.
        let member = ProbeKind::Listens { address: (Ipv4Addr::LOCALHOST, ETCD_PORTS[2]).into() };
        let expiry = probe(ID, "certificate", ProbeKind::Expiry { certificate: format!("{PKI}/apiserver.crt").into() });
        let verdict = [probe(ID, "api", serves), probe(ID, "etcd", member)].map(|probe| (Some(ID), probe));
        verdict.into_iter().chain(helpers().into_iter().chain([expiry]).map(|probe| (None, probe))).collect()
    }

    fn metrics(&self) -> &'static [Metric] {
        &[Metric {
            name: SECONDS_LEFT,
            help: "How long the API server's certificate is valid yet.",
            reading: "secondsLeft",
        }]
    }

    fn watches(&self, cluster: &Cluster) -> Vec<Watch> {
        let expression = format!("{SECONDS_LEFT} < {}", 60 * 86_400);
        let watch = Watch { name: "certificate", expression, hold_s: 3600, critical: false };
        cluster.kubernetes.as_ref().map(|_| watch).into_iter().collect()
    }

    fn ports(&self, cluster: &Cluster, _host: &Host) -> Vec<Port> {
        let own = HELPERS.map(|(_, port)| Port::Tcp(port, Caller::Host));
        std::iter::once(Port::Tcp(configuration::port(cluster), Caller::Clients)).chain(own).collect()
    }

    fn processes(&self) -> &'static [&'static str] {
        &["kube-apiserver", "kube-controller", "kube-scheduler"]
    }
}

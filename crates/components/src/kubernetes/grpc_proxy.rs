//! etcd's grpc-proxy on the workers, for platforms that expect it there (R51-21). Its own key gives full access to the
//! Kubernetes etcd, so it requires client certificates.

use minijinja::context;
use model::{Cluster, Host};
use wire::kubernetes::ETCD_CA;
use wire::resource::Certificate;
use wire::{FactQuery, Note, Probe, ProbeKind, Resource, UnitEffect, query};

use super::balancer::{ETCD_BEHIND_PROXY, WORKERS_ETCD};
use super::nodes::{contains_host, delegated};
use crate::component::*;
use crate::etcd::instance;
use crate::shared::ids::{self, KUBE_ETCD_PROXY as ID};
use crate::shared::units::KUBE_ETCD_PROXY as UNIT;
use crate::shared::{credentials, directory, placement, plain_file, probe, render, running_unit, trigger};

pub struct GrpcProxy;
declare_component!(GrpcProxy, DESCRIPTOR, [Preflight, Membership, Monitoring]);

const CERTIFICATE_DIR: &str = "/etc/quorate/kube-etcd-proxy";
const PACKAGED_UNIT: &str = instance::UNITS[0];

/// Whether the host is a member of the cluster's own etcd, which the packaged unit then runs on other ports.
fn is_etcd_member(cluster: &Cluster, host: &Host) -> bool {
    contains_host(&cluster.etcd_members(), &host.name)
}

const DESCRIPTOR: Descriptor = Descriptor {
    packages: instance::PACKAGES,
    order: Order {
        // On an etcd member, the package is upgraded with that member's restart.
        after: &[ids::KUBE_BALANCER, ids::ETCD, ids::KUBE_ETCD],
        needs_bundle: true,
        ..Order::ANY
    },
    // HAProxy listens on the port until the proxy replaces it.
    processes: &["etcd", "haproxy"],
    ..Descriptor::stateless(ID, Rollout::OneByOne)
};

impl Component for GrpcProxy {
    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        placement::grpc_proxy_hosts(cluster)
    }

    fn queries(&self, _cluster: &Cluster, _host: &Host) -> Vec<FactQuery> {
        vec![FactQuery::Unit(PACKAGED_UNIT.to_owned())]
    }

    fn desired(&self, at: HostFacts<'_>) -> Vec<Resource> {
        let restart = || trigger(UNIT, UnitEffect::Restart);
        let [listen, members] = [WORKERS_ETCD, ETCD_BEHIND_PROXY].map(|address| address.to_string());
        let unsupported_arch = instance::unsupported_arch(at.facts.architecture);
        let values = context! { listen, members, unsupported_arch, folder => CERTIFICATE_DIR };
        let unit = render(include_str!("grpc-proxy.service.j2"), values);
        let mut resources =
            DESCRIPTOR.packages.iter().map(|package| Resource::package(package.name)).collect::<Vec<_>>();
        resources.extend([
            directory(CERTIFICATE_DIR, "root", "etcd", 0o755),
            Resource::Certificate(Certificate {
                subjects: vec![WORKERS_ETCD.ip().to_string(), "localhost".to_owned()],
                authority: Some(ETCD_CA.to_owned()),
                // The proxy starts only with an empty common name.
                ..credentials::certificate(at, (CERTIFICATE_DIR, "proxy"), "etcd", String::new(), restart())
            }),
            plain_file(&format!("/etc/systemd/system/{UNIT}"), unit, restart()),
        ]);
        if !is_etcd_member(at.cluster, at.host) {
            let drop_in_dir = format!("/etc/systemd/system/{PACKAGED_UNIT}.d");
            let disabling_drop_in =
                render(include_str!("packaged-etcd.conf.j2"), context! { folder => CERTIFICATE_DIR });
            resources.push(directory(&drop_in_dir, "root", "root", 0o755));
            resources.push(plain_file(&format!("{drop_in_dir}/quorate-off.conf"), disabling_drop_in, vec![]));
        }
        resources.push(running_unit(UNIT));
        resources
    }

    fn ports(&self, _cluster: &Cluster, _host: &Host) -> Vec<Port> {
        vec![Port::Tcp(WORKERS_ETCD.port(), Caller::Host)]
    }
}

impl Preflight for GrpcProxy {
    fn change_refusal(&self, before: &Cluster, after: &Cluster) -> Option<Note> {
        // The obsolete grpc-proxy would be removed last, so HAProxy would find the port in use.
        let (current, wanted) = before.kubernetes.as_ref().zip(after.kubernetes.as_ref())?;
        (current.grpc_proxy && wanted.etcd_proxy && !wanted.grpc_proxy)
            .then(|| Note::new("kubernetes-proxy-goes-first"))
    }
}

impl Membership for GrpcProxy {
    fn plan(&self, view: ClusterFacts<'_>) -> MembershipPlan {
        let runs = |host: &&Host| {
            let unit = view.fact(&host.name, &query::unit(PACKAGED_UNIT));
            !is_etcd_member(view.cluster, host) && unit.is_some_and(|unit| unit.active == "active")
        };
        let refused = |host: &Host| (host.name.clone(), Start::Refused(Note::new("kubernetes-proxy-beside-etcd")));
        let starts = self.hosts(view.cluster).into_iter().filter(runs).map(refused).collect();
        MembershipPlan { starts, ..MembershipPlan::default() }
    }
}

impl Monitoring for GrpcProxy {
    fn probes(&self, _cluster: &Cluster, _host: &Host) -> Vec<Probe> {
        let files = [("cacert", "ca.crt"), ("cert", "proxy.crt"), ("key", "proxy.key")];
        let mut run = vec!["etcdctl".to_owned(), format!("--endpoints=https://{WORKERS_ETCD}")];
        run.extend(files.map(|(flag, file)| format!("--{flag}={CERTIFICATE_DIR}/{file}")));
        run.extend(["--write-out=json", "get", "health"].map(str::to_owned));
        vec![probe(ID, "reads", ProbeKind::Prints { run, text: "\"revision\"".to_owned(), input: None })]
    }

    fn readiness_probes(&self, _cluster: &Cluster, _host: &Host) -> Vec<Probe> {
        // etcd may start later.
        vec![probe(ID, "listens", ProbeKind::Listens { address: WORKERS_ETCD })]
    }

    fn agent_probes(&self, cluster: &Cluster, host: &Host) -> Vec<(Option<HealthCheck>, Probe)> {
        // The agent cannot read the proxy's key.
        self.probes(cluster, host).into_iter().map(|probe| (None, delegated(probe))).collect()
    }

    fn has_member_alerts(&self, _cluster: &Cluster, _host: &Host) -> bool {
        // Each proxy serves only its own node.
        false
    }

    fn alert_rules(&self, cluster: &Cluster) -> Vec<AlertRule> {
        let expression = format!("quorate_probe_ok{{component=\"{ID}\"}} == 0");
        let down = AlertRule::warning("down", 300, expression);
        self.hosts(cluster).first().map(|_| down).into_iter().collect()
    }
}

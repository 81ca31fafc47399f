//! HAProxy on every node, between its kubelet and the ready API servers, so that no node depends on the virtual IP or
//! waits for a hung API server. It can also proxy the Kubernetes etcd.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};

use minijinja::context;
use model::reserved::{KUBE_BALANCER_PORT, KUBE_ETCD_PORTS, KUBE_PROXIED_ETCD_PORT};
use model::{Cluster, Host};
use wire::{Probe, ProbeKind, Resource, UnitEffect};

use super::configuration;
use super::nodes::{pki_file_in, roles};
use crate::component::*;
use crate::shared::ids::KUBE_BALANCER as ID;
use crate::shared::units::KUBE_BALANCER as UNIT;
use crate::shared::{directory, packages, plain_file, probe, render, running_unit, trigger};

pub struct Balancer;
declare_component!(Balancer, DESCRIPTOR, [Monitoring]);

/// The local address at which every node reaches the ready API servers.
pub const BALANCER: SocketAddr = SocketAddr::new(IpAddr::V4(Ipv4Addr::LOCALHOST), KUBE_BALANCER_PORT);
/// The Kubernetes etcd's address on a worker, if the cluster file enables it (R51-21).
pub(super) const WORKERS_ETCD: SocketAddr = SocketAddr::new(BALANCER.ip(), model::ETCD_PORTS[0]);
pub(super) const ETCD_BEHIND_PROXY: SocketAddr = SocketAddr::new(BALANCER.ip(), KUBE_PROXIED_ETCD_PORT);
const CONFIG_DIR: &str = "/etc/quorate/kubernetes";
const CONFIG_FILE: &str = "/etc/quorate/kubernetes/haproxy.cfg";

/// The address of the TCP proxy to the Kubernetes etcd, for the platform or for the grpc-proxy.
fn etcd_proxy(cluster: &Cluster, host: &Host) -> Option<SocketAddr> {
    let wanted = cluster.kubernetes.as_ref().filter(|it| it.etcd_proxy && roles(cluster, host).worker)?;
    Some(if wanted.grpc_proxy { ETCD_BEHIND_PROXY } else { WORKERS_ETCD })
}

const DESCRIPTOR: Descriptor = Descriptor {
    packages: &[packages::HAPROXY],
    order: Order { needs_bundle: true, ..Order::ANY },
    processes: &["haproxy"],
    ..Descriptor::stateless(ID, Rollout::OneByOne)
};

impl Component for Balancer {
    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        cluster.nodes()
    }

    fn desired(&self, at: HostFacts<'_>) -> Vec<Resource> {
        let server = |node: &Host| (node.name.to_string(), node.address.to_string());
        let mut servers: Vec<_> = at.cluster.control_plane_nodes().into_iter().map(server).collect();
        servers.sort();
        let values = context! {
            servers, port => configuration::port(at.cluster), bind => BALANCER.to_string(), pki => CONFIG_DIR, configuration => CONFIG_FILE,
            etcd => etcd_proxy(at.cluster, at.host).map(|address| address.to_string()), etcd_port => KUBE_ETCD_PORTS[0],
        };
        let file =
            |path: &str, template, effect| plain_file(path, render(template, values.clone()), trigger(UNIT, effect));
        vec![
            Resource::package("haproxy"),
            directory(CONFIG_DIR, "root", "root", 0o755),
            // A separate copy, because HAProxy reads it only once.
            pki_file_in(CONFIG_DIR, "ca.crt", trigger(UNIT, UnitEffect::Reload)),
            file(CONFIG_FILE, include_str!("haproxy.cfg.j2"), UnitEffect::Reload),
            file(&format!("/etc/systemd/system/{UNIT}"), include_str!("balancer.service.j2"), UnitEffect::Restart),
            running_unit(UNIT),
        ]
    }

    fn ports(&self, cluster: &Cluster, host: &Host) -> Vec<Port> {
        [BALANCER].into_iter().chain(etcd_proxy(cluster, host)).map(|it| Port::Tcp(it.port(), Caller::Host)).collect()
    }
}

impl Monitoring for Balancer {
    fn probes(&self, _cluster: &Cluster, _host: &Host) -> Vec<Probe> {
        vec![probe(ID, "listens", ProbeKind::Listens { address: BALANCER })]
    }

    fn has_member_alerts(&self, _cluster: &Cluster, _host: &Host) -> bool {
        // The kubelet's alerts cover the balancer.
        false
    }
}

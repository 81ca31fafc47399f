//! nginx as the platform's gateway. It serves a page that names the platform until servers stand behind it.

use std::net::SocketAddr;

use minijinja::context;
use model::{Cluster, EndpointKind, Host};
use wire::{Fault, Probe, ProbeKind, Resource, Touch, UnitEffect};

use crate::component::{Addresses, At, Caller, Component, Port, Rollout, Verdict, Words, unit_failures};
use crate::installed::Package;
use crate::render::render;
use crate::rule::{Capability, Rule};

pub struct Gateway;

pub(crate) const ID: &str = "gateway";
const UNIT: &str = "nginx.service";

impl Component for Gateway {
    fn id(&self) -> &'static str {
        ID
    }

    fn words(&self) -> Words {
        Words { english: include_str!("words/en.ftl"), chinese: include_str!("words/zh-CN.ftl") }
    }

    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        if left_to_platform(cluster) { vec![] } else { cluster.gateways() }
    }

    fn desired(&self, at: At<'_>) -> Vec<Resource> {
        let mut addresses = vec![at.host.address];
        addresses.extend(at.cluster.vips().filter(|(e, _)| e.name == model::PLATFORM).map(|(_, vip)| vip.address));
        let listens: Vec<_> = addresses
            .iter()
            .flat_map(|a| ports(at.cluster).into_iter().map(move |p| SocketAddr::new(*a, p).to_string()))
            .collect();
        vec![
            Resource::package("nginx-light"),
            Resource::File {
                path: "/etc/nginx/conf.d/quorate.conf".into(),
                content: render(
                    include_str!("nginx.conf.j2"),
                    context! { cluster => at.cluster.name.as_str(), host => at.host.name.as_str(), listens },
                ),
                owner: "root".to_owned(),
                group: "root".to_owned(),
                mode: 0o644,
                touches: vec![Touch { unit: UNIT.to_owned(), effect: UnitEffect::Reload }],
                later: vec![],
            },
            Resource::Unit { name: UNIT.to_owned(), enabled: true, active: true },
        ]
    }

    fn packages(&self) -> Vec<Package> {
        vec![Package {
            units: &[UNIT],
            accounts: "u www-data - \"Web server\" /var/www\n",
            directories: "d /var/lib/nginx 0755 root root -\nd /var/log/nginx 0755 www-data root -\n",
            configuration: &["nginx"],
            ..Package::plain("nginx-light")
        }]
    }

    fn after(&self) -> &'static [&'static str] {
        &["kernel"]
    }

    fn rollout(&self) -> Rollout {
        Rollout::OneByOne
    }

    fn rules(&self, cluster: &Cluster) -> Vec<(Capability, Rule)> {
        match cluster.endpoint(model::PLATFORM).map(|e| &e.kind) {
            _ if left_to_platform(cluster) => return vec![],
            // With a virtual IP in front, the virtual IP says where a gateway is needed.
            Some(EndpointKind::Vip(_)) => return vec![],
            // Clients know one gateway alone.
            Some(EndpointKind::Host { host }) => return vec![(Capability::Ingress, Rule::up(ID, host))],
            Some(EndpointKind::External { .. } | EndpointKind::Dns { .. }) | None => {}
        }
        let up: Vec<_> = self.hosts(cluster).iter().map(|h| Rule::up(ID, &h.name)).collect();
        if up.is_empty() { vec![] } else { vec![(Capability::Ingress, Rule::Any(up))] }
    }

    fn failures(&self, _cluster: &Cluster, _host: &Host) -> Vec<Fault> {
        unit_failures(UNIT, None)
    }

    fn probes(&self, cluster: &Cluster, host: &Host) -> Vec<Probe> {
        ports(cluster)
            .into_iter()
            .map(|port| Probe {
                component: ID.to_owned(),
                name: format!("http-{port}"),
                kind: answers(cluster, host, port),
            })
            .collect()
    }

    fn watched(&self, cluster: &Cluster, host: &Host) -> Vec<(Option<Verdict>, Probe)> {
        self.probes(cluster, host).into_iter().map(|probe| (Some(ID), probe)).collect()
    }

    fn addresses(&self, _cluster: &Cluster) -> Addresses {
        Addresses { serves: true, leads: true, places: false }
    }

    fn ports(&self, cluster: &Cluster, _host: &Host) -> Vec<Port> {
        ports(cluster).into_iter().map(|port| Port::Tcp(port, Caller::Clients)).collect()
    }

    fn processes(&self) -> &'static [&'static str] {
        &["nginx"]
    }
}

/// Whether it is the gateway that answers at a port of a host.
pub(crate) fn answers(cluster: &Cluster, host: &Host, port: u16) -> ProbeKind {
    let (address, contains) = (SocketAddr::new(host.address, port), format!("{} {}", cluster.name, host.name));
    ProbeKind::Http { address, path: "/healthz".to_owned(), contains }
}

fn left_to_platform(cluster: &Cluster) -> bool {
    cluster.left_to_platform().any(|endpoint| endpoint.name == model::PLATFORM)
}

fn ports(cluster: &Cluster) -> Vec<u16> {
    cluster.endpoint(model::PLATFORM).map_or_else(|| vec![80], |e| e.ports.clone())
}

//! The watchdog, on hosts with a proxy or a virtual IP. It is separate from the agent because it needs root, and
//! because it must work while the agent is down.

use std::collections::BTreeMap;
use std::net::SocketAddr;

use minijinja::context;
use model::{Cluster, Host, Owner};
use wire::watchdog::{CONFIGURATION, Config, Wakeup};
use wire::{Resource, Touch, UnitEffect};

use crate::component::Component;
use crate::files::plain_file;
use crate::gateway::{self, page, proxy};
use crate::render::render;
use crate::{balancer, bootstrap, kubernetes, vip};

const UNIT: &str = "quorate-watchdog.service";

/// `None` if the host needs no watchdog.
pub(super) fn config(cluster: &Cluster, host: &Host) -> Option<Config> {
    let runs = |component: &dyn Component| component.hosts(cluster).iter().any(|other| other.name == host.name);
    let port = |port: u16| Wakeup::Tcp(SocketAddr::new(host.address, port));
    let has_page = gateway::has_page(cluster, host);
    let units = [
        (vip::UNIT, runs(&vip::Vip).then_some(Wakeup::Timer)),
        (balancer::UNIT, runs(&balancer::Balancer).then(|| Wakeup::Unix(balancer::SOCKET.into()))),
        (proxy::UNIT, (runs(&gateway::Gateway) && !has_page).then(|| Wakeup::Unix(proxy::SOCKET.into()))),
        (page::UNIT, page::ports(cluster).first().copied().filter(|_| has_page).map(port)),
        (bootstrap::WEB_UNIT, bootstrap::service(cluster).filter(|_| runs(&bootstrap::Pair)).map(|it| port(it.port))),
        (kubernetes::BALANCER_UNIT, runs(&kubernetes::Balancer).then_some(Wakeup::Tcp(kubernetes::BALANCER))),
    ];
    let units: BTreeMap<_, _> =
        units.into_iter().filter_map(|(unit, wakeup)| Some((unit.to_owned(), wakeup?))).collect();
    let of_endpoints = cluster
        .vips()
        .filter(|(endpoint, vip)| endpoint.address_by == Owner::Quorate && vip.candidates.contains(&host.name))
        .map(|(_, vip)| vip.address);
    let services = cluster.services.iter().filter(|service| service.hosts().contains(&host.name));
    let virtual_ips = of_endpoints.chain(services.filter_map(|service| Some(service.vip?.addr()))).collect();
    let config = Config { address: host.address, virtual_ips, units };
    (!config.units.is_empty() || !config.virtual_ips.is_empty()).then_some(config)
}

pub(super) fn touch() -> Touch {
    Touch { unit: UNIT.to_owned(), effect: UnitEffect::Restart }
}

pub(super) fn desired(config: &Config) -> Vec<Resource> {
    let unit = render(include_str!("quorate-watchdog.service.j2"), context! { program => wire::PROGRAM });
    vec![
        plain_file(CONFIGURATION, super::config::text(config), vec![]),
        plain_file(&format!("/etc/systemd/system/{UNIT}"), unit, vec![touch()]),
        Resource::Unit { name: UNIT.to_owned(), enabled: true, active: true },
    ]
}

//! The watchdog, on hosts with a proxy or a virtual IP. It is separate from the agent because it needs root, and
//! because it must work while the agent is down.

use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;

use minijinja::context;
use model::{Cluster, Host, Owner, Service, Vip};
use wire::watchdog::{CONFIGURATION, Config, Wakeup};
use wire::{NOT_INSTALLED, Note, Probe, ProbeKind, ProbeReport, Resource, UnitEffect, UnitTrigger};

use crate::component::*;
use crate::database::balancer;
use crate::gateway::{page, placement, proxy};
use crate::registry::pair;
use crate::shared::ids::WATCHDOG as ID;
use crate::shared::memo::runs_on;
use crate::shared::placement::named_hosts;
use crate::shared::{agent_config, ids, links, plain_file, render, unit_with_file, units};
use crate::{kubernetes, vip};

pub struct Watchdog;
declare_component!(Watchdog, DESCRIPTOR, [Monitoring]);

const UNIT: &str = "quorate-watchdog.service";

fn endpoint_vips(cluster: &Cluster) -> impl Iterator<Item = &Vip> {
    cluster.vips().filter(|(endpoint, _)| endpoint.address_by == Owner::Quorate).map(|(_, vip)| vip)
}

/// Whether a stall of this watched unit affects the clients of a virtual IP whose health check is `verdict`.
pub fn vip_depends_on_unit(verdict: &str, unit: &str) -> bool {
    matches!(
        (verdict, unit),
        (_, vip::UNIT)
            | (ids::BALANCER, units::BALANCER)
            | (ids::GATEWAY, units::GATEWAY | page::UNIT)
            | (ids::BOOTSTRAP, units::BOOTSTRAP)
    )
}

/// `None` if the host needs no watchdog.
pub(crate) fn config(cluster: &Cluster, host: &Host) -> Option<Config> {
    let includes_host = |hosts: Vec<&Host>| hosts.iter().any(|other| other.name == host.name);
    if !runs_on(&Watchdog, cluster, host) {
        return None;
    }
    let port = |port: u16| Wakeup::Tcp(SocketAddr::new(host.address, port));
    let has_page = placement::has_page(cluster, host);
    let units = [
        (vip::UNIT, includes_host(vip::hosts(cluster)).then_some(Wakeup::Timer)),
        (units::BALANCER, runs_on(&balancer::Balancer, cluster, host).then(|| Wakeup::Unix(balancer::SOCKET.into()))),
        (
            units::GATEWAY,
            (includes_host(placement::hosts(cluster)) && !has_page).then(|| Wakeup::Unix(proxy::SOCKET.into())),
        ),
        (page::UNIT, page::ports(cluster).first().copied().filter(|_| has_page).map(port)),
        (
            units::BOOTSTRAP,
            pair::service(cluster).filter(|_| includes_host(cluster.bootstrap_hosts())).map(|it| port(it.port)),
        ),
        (units::KUBE_BALANCER, includes_host(cluster.nodes()).then_some(Wakeup::Tcp(kubernetes::BALANCER))),
    ];
    let units: BTreeMap<_, _> =
        units.into_iter().filter_map(|(unit, wakeup)| Some((unit.to_owned(), wakeup?))).collect();
    let endpoint_addresses =
        endpoint_vips(cluster).filter(|vip| vip.candidates.contains(&host.name)).map(|vip| vip.address);
    let services = cluster.services.iter().filter(|service| service.hosts().contains(&host.name));
    let virtual_ips: BTreeSet<_> =
        endpoint_addresses.chain(services.filter_map(|service| Some(service.vip?.addr()))).collect();
    let service_addresses = links::service_addresses(cluster, host, virtual_ips.iter().copied());
    Some(Config { address: host.address, virtual_ips, service_addresses, units })
}

pub(crate) fn restart_trigger() -> UnitTrigger {
    UnitTrigger { unit: UNIT.to_owned(), effect: UnitEffect::Restart }
}

/// The watchdog's resources. They are deployed with the agent, because both run the same binary.
pub(crate) fn desired(config: &Config) -> Vec<Resource> {
    let unit = render(include_str!("quorate-watchdog.service.j2"), context! { program => wire::PROGRAM });
    let mut resources = vec![plain_file(CONFIGURATION, agent_config::to_json(config), vec![])];
    resources.extend(unit_with_file(UNIT, unit, UnitEffect::Restart));
    resources
}

fn probe(kind: ProbeKind) -> Probe {
    Probe { component: ID.to_owned(), name: "runs".to_owned(), kind }
}

const DESCRIPTOR: Descriptor = Descriptor {
    messages: Messages { english: include_str!("words/en.ftl"), chinese: include_str!("words/zh-CN.ftl") },
    deployed_with: Some(ids::AGENT),
    ..Descriptor::stateless(ID, Rollout::NonDisruptive)
};

/// The watchdog has no failure rules and no health check, because clients do not depend on it.
impl Component for Watchdog {
    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        let proxies =
            [balancer::Balancer.hosts(cluster), placement::hosts(cluster), cluster.bootstrap_hosts(), cluster.nodes()];
        let names = proxies.into_iter().flatten().map(|host| &host.name);
        let vip_candidates = endpoint_vips(cluster).flat_map(|vip| &vip.candidates);
        let service_hosts = cluster.services.iter().filter(|service| service.vip.is_some()).flat_map(Service::hosts);
        named_hosts(cluster, names.chain(vip_candidates).chain(service_hosts))
    }
}

impl Monitoring for Watchdog {
    fn probes(&self, _cluster: &Cluster, _host: &Host) -> Vec<Probe> {
        // A host that an older release deployed has no watchdog until the next `apply`.
        vec![probe(ProbeKind::UnitIfInstalled { unit: UNIT.to_owned(), configuration: CONFIGURATION.into() })]
    }

    fn readiness_probes(&self, _cluster: &Cluster, _host: &Host) -> Vec<Probe> {
        vec![]
    }

    fn agent_probes(&self, _cluster: &Cluster, _host: &Host) -> Vec<(Option<HealthCheck>, Probe)> {
        vec![(None, probe(ProbeKind::Unit { unit: UNIT.to_owned() }))]
    }

    fn has_member_alerts(&self, _cluster: &Cluster, _host: &Host) -> bool {
        false
    }

    fn alert_rules(&self, _cluster: &Cluster) -> Vec<AlertRule> {
        let expression = format!("quorate_probe_ok{{component=\"{ID}\"}} == 0");
        vec![AlertRule::warning("down", 120, expression)]
    }

    fn remarks(&self, _cluster: &Cluster, reports: &Reports) -> Vec<Note> {
        let missing = |report: &ProbeReport| report.component == ID && report.readings.contains_key(NOT_INSTALLED);
        let hosts: Vec<_> =
            reports.iter().filter(|(_, all)| all.iter().any(missing)).map(|(host, _)| host.as_str()).collect();
        if hosts.is_empty() {
            vec![]
        } else {
            vec![Note::new("watchdog-not-installed").with("hosts", hosts.join(", "))]
        }
    }
}

//! The gateways, where clients come in: a [`proxy`] in front of the services, or a [`page`] while nothing is published.

pub(crate) mod certificates;
pub(crate) mod page;
pub(crate) mod placement;
pub(crate) mod proxy;
mod real_server;

use std::collections::BTreeMap;

use model::{Cluster, EndpointKind, Host, HostName};
use wire::{Fault, Note, Probe, ProbeKind, ProbeReport, Resource};

use crate::behind;
use crate::component::{
    Addresses, At, Caller, Capability, Component, Metric, Package, Port, Rollout, Rule, VerdictName, Watch, Words,
    unit_failures,
};
use crate::shared::ids::{self, GATEWAY as ID};
use crate::shared::{services, units};
use placement::{hosts, left_to_platform};
use proxy::probe;

pub struct Gateway;

/// The unit that serves, and the other one.
fn units(cluster: &Cluster) -> [&'static str; 2] {
    if placement::uses_proxy(cluster) { [units::GATEWAY, page::UNIT] } else { [page::UNIT, units::GATEWAY] }
}

impl Component for Gateway {
    fn id(&self) -> &'static str {
        ID
    }

    fn words(&self) -> Words {
        Words { english: include_str!("words/en.ftl"), chinese: include_str!("words/zh-CN.ftl") }
    }

    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        hosts(cluster)
    }

    fn desired(&self, at: At<'_>) -> Vec<Resource> {
        let [serving, other] = units(at.cluster);
        let mut resources = if placement::uses_proxy(at.cluster) { proxy::desired(at) } else { page::desired(at) };
        resources.extend(real_server::desired(at));
        // It has the ports, and as a leftover it would go only after this one runs.
        let former = Resource::Unit { name: other.to_owned(), enabled: false, active: false };
        let ours = at.facts.owned.contains(&former.key()) && !services::runs(at.cluster, at.host, other);
        resources.extend(ours.then_some(former));
        resources.push(Resource::Unit { name: serving.to_owned(), enabled: true, active: true });
        resources
    }

    fn packages(&self) -> Vec<Package> {
        vec![page::PACKAGE]
    }

    fn after(&self) -> &'static [&'static str] {
        &["kernel"]
    }

    fn before(&self) -> &'static [&'static str] {
        &[ids::VIP]
    }

    fn after_replacing(&self) -> &'static [&'static str] {
        // A version that is rolled back keeps its routes.
        &[ids::SERVICE]
    }

    fn rollout(&self) -> Rollout {
        Rollout::OneByOne
    }

    fn rules(&self, cluster: &Cluster) -> Vec<(Capability, Rule)> {
        let any = |hosts: Vec<&Host>| {
            (!hosts.is_empty()).then(|| Rule::Any(hosts.iter().map(|h| Rule::up(ID, &h.name)).collect()))
        };
        let rule = |endpoint: &model::Endpoint| match &endpoint.kind {
            // With a virtual IP in front, the virtual IP says where a gateway is needed.
            EndpointKind::Vip(_) => None,
            // Clients know one gateway alone.
            EndpointKind::Host { host } => Some(Rule::up(ID, host)),
            EndpointKind::External { .. } | EndpointKind::Dns { .. } => any(cluster.gateways()),
        };
        if !placement::uses_proxy(cluster) && cluster.endpoint(model::PLATFORM).is_none() {
            return any(cluster.gateways()).map(|rule| (Capability::Ingress, rule)).into_iter().collect();
        }
        let served =
            cluster.endpoints.iter().filter(|e| e.proxied || (e.name == model::PLATFORM && !left_to_platform(cluster)));
        served.filter_map(|endpoint| Some((behind(endpoint), rule(endpoint)?))).collect()
    }

    fn failures(&self, cluster: &Cluster, _host: &Host) -> Vec<Fault> {
        unit_failures(units(cluster)[0], None)
    }

    fn probes(&self, cluster: &Cluster, host: &Host) -> Vec<Probe> {
        if placement::uses_proxy(cluster) {
            return proxy::probes(cluster, host);
        }
        page::ports(cluster)
            .into_iter()
            .map(|port| probe(format!("http-{port}"), page::answers(cluster, host, port)))
            .collect()
    }

    fn watched(&self, cluster: &Cluster, host: &Host) -> Vec<(Option<VerdictName>, Probe)> {
        // A connection twice a second would be passed on to the servers, and fill their logs.
        let quiet = self
            .probes(cluster, host)
            .into_iter()
            .filter(|p| !matches!(p.kind, ProbeKind::Listens { .. } | ProbeKind::HaproxyBackends { .. }));
        quiet.map(|p| ((!matches!(p.kind, ProbeKind::Expiry { .. })).then_some(ID), p)).collect()
    }

    fn metrics(&self) -> &'static [Metric] {
        &[certificates::LEFT]
    }

    fn remarks(&self, _cluster: &Cluster, reports: &BTreeMap<HostName, Vec<ProbeReport>>) -> Vec<Note> {
        reports.values().flatten().filter(|r| r.component == ID).filter_map(certificates::ending).collect()
    }

    fn watches(&self, cluster: &Cluster) -> Vec<Watch> {
        certificates::watch(cluster).into_iter().collect()
    }

    fn addresses(&self, _cluster: &Cluster) -> Addresses {
        Addresses { serves: true, leads: true, places: false }
    }

    fn ports(&self, cluster: &Cluster, host: &Host) -> Vec<Port> {
        let ports = if placement::uses_proxy(cluster) {
            proxy::ports(cluster, host).into_keys().collect()
        } else {
            page::ports(cluster)
        };
        ports.into_iter().map(|port| Port::Tcp(port, Caller::Clients)).collect()
    }

    fn processes(&self) -> &'static [&'static str] {
        &["nginx", "haproxy"]
    }
}

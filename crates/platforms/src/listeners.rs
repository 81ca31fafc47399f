//! The platform's own servers, on the ports that the cluster file assigns to the platform. Quorate probes and models
//! them, but never deploys them.

use std::net::SocketAddr;
use std::path::Path;

use model::{Cluster, Endpoint, EndpointKind, Host, HostName, Owner};
use wire::{AWAITED, Note, Probe, ProbeKind, ProbeReport};

use super::installer::{served_endpoints, serves};
use crate::component::*;
use crate::shared::Catalog;
use crate::shared::gateway_page as page;
use crate::shared::ids::{ENDPOINT, LISTENERS as ID};

pub struct Listeners(pub Catalog);
declare_component!(Listeners, DESCRIPTOR, [FailureModel, Monitoring]);

/// The name of the probe for one port of an endpoint.
pub fn listener_probe_name(endpoint: &Endpoint, port: u16) -> String {
    format!("listens-{}-{port}", endpoint.name)
}

fn listener_probes(catalog: Catalog, cluster: &Cluster, host: &Host, notes: bool) -> Vec<Probe> {
    let probe = |endpoint: &Endpoint, port: u16| {
        let (address, seen) = (SocketAddr::new(host.address, port), Path::new(wire::SEEN_DIR).join(port.to_string()));
        Probe {
            component: ID.to_owned(),
            name: listener_probe_name(endpoint, port),
            kind: ProbeKind::Expected { address, seen, notes, ours: Box::new(page::health_probe(cluster, host, port)) },
        }
    };
    served_endpoints(catalog, cluster, host)
        .flat_map(|endpoint| endpoint.ports.iter().map(move |port| probe(endpoint, *port)))
        .collect()
}

/// Probes of whether the host holds the virtual IPs that the platform manages.
fn holder_probes(catalog: Catalog, cluster: &Cluster, host: &Host) -> Vec<Probe> {
    let holds = |endpoint: &Endpoint| match &endpoint.kind {
        EndpointKind::Vip(vip) if endpoint.address_by == Owner::Platform => Some(Probe {
            component: ENDPOINT.to_owned(),
            name: format!("holds-{}", endpoint.tag()),
            kind: ProbeKind::Holds { address: vip.address },
        }),
        _ => None,
    };
    served_endpoints(catalog, cluster, host).filter_map(holds).collect()
}

const DESCRIPTOR: Descriptor = Descriptor::stateless(ID, Rollout::NonDisruptive);

impl Component for Listeners {
    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        cluster.hosts.iter().filter(|host| served_endpoints(self.0, cluster, host).next().is_some()).collect()
    }

    fn deployable(&self, _cluster: &Cluster, _host: &Host) -> Deployable {
        Deployable::External
    }

    fn ports(&self, cluster: &Cluster, host: &Host) -> Vec<Port> {
        served_endpoints(self.0, cluster, host)
            .flat_map(|endpoint| &endpoint.ports)
            .map(|port| Port::ExternalTcp(*port, Caller::Clients))
            .collect()
    }
}

impl FailureModel for Listeners {
    fn rules(&self, cluster: &Cluster) -> Vec<(Capability, Rule)> {
        // If Quorate manages the virtual IP, its rule already covers the listeners.
        let is_managed_vip = |e: &&Endpoint| matches!(e.kind, EndpointKind::Vip(_)) && e.address_by == Owner::Quorate;
        let rule = |endpoint: &Endpoint| {
            let up: Vec<_> =
                cluster.hosts.iter().filter(|h| serves(self.0, endpoint, h)).map(|h| Rule::up(ID, &h.name)).collect();
            (!up.is_empty()).then(|| (self.0.endpoint_capability(endpoint), Rule::Any(up)))
        };
        cluster.platform_served_endpoints().filter(|e| !is_managed_vip(e)).filter_map(rule).collect()
    }
}

impl Monitoring for Listeners {
    fn probes(&self, cluster: &Cluster, host: &Host) -> Vec<Probe> {
        listener_probes(self.0, cluster, host, false).into_iter().chain(holder_probes(self.0, cluster, host)).collect()
    }

    fn readiness_probes(&self, _cluster: &Cluster, _host: &Host) -> Vec<Probe> {
        vec![]
    }

    fn agent_probes(&self, cluster: &Cluster, host: &Host) -> Vec<(Option<HealthCheck>, Probe)> {
        // The platform needs its address in order to start, so a host may hold it even if nothing listens there. The
        // agents compare reachability and elect the best host.
        let own_address = Probe {
            component: ID.to_owned(),
            name: "here".to_owned(),
            kind: ProbeKind::Holds { address: host.address },
        };
        let probes =
            listener_probes(self.0, cluster, host, true).into_iter().chain(holder_probes(self.0, cluster, host));
        probes.map(|probe| (None, probe)).chain([(Some(ID), own_address)]).collect()
    }

    fn cross_host_faults(&self, _cluster: &Cluster, reports: &Reports) -> Vec<(HostName, Note)> {
        let is_not_installed = |report: &ProbeReport| report.readings.contains_key(AWAITED);
        let is_installed_elsewhere =
            |r: &ProbeReport| reports.values().flatten().any(|other| other.name == r.name && !is_not_installed(other));
        let missing_ports = |(host, reports): (&HostName, &Vec<ProbeReport>)| {
            let missing =
                reports.iter().filter(|r| r.component == ID && is_not_installed(r) && is_installed_elsewhere(r));
            let ports: Vec<_> = missing.filter_map(|r| r.name.rsplit('-').next()).collect();
            (!ports.is_empty()).then(|| (host.clone(), Note::new("listeners-not-yet").with("ports", ports.join(", "))))
        };
        reports.iter().filter_map(missing_ports).collect()
    }
}

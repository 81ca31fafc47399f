//! The bootstrap pair. On each of two equal hosts, a registry and nginx serve one generation of images, charts, files
//! and packages, and a sync daemon keeps it current and intact. The content comes from `quorate bootstrap push`, not
//! from a plan.

mod architectures;
pub(crate) mod containerd;
pub(crate) mod dns;
pub(crate) mod pair;
pub mod resolvers;
pub(crate) mod servers;
mod sources;

use std::net::IpAddr;

use model::{Cluster, EndpointKind, Host};
use wire::engines::Image;
use wire::registry::{
    ANSWERED_BY, Check, DAMAGED, DIRECTORY, NO_REVERSE_DNS, ON_STANDBY, SERVED_GENERATION, abbreviated_list,
};
use wire::{FactQuery, Facts, Fault, Note, Probe, ProbeKind, ProbeReport, Resource, code};

pub(crate) use self::servers::REGISTRY_UNIT;
use crate::component::*;
use crate::gateway::page;
use crate::shared::units::BOOTSTRAP as WEB_UNIT;
use crate::shared::{Catalog, ids, probe};
use pair::accepts_uploads;

pub use crate::shared::ids::{BOOTSTRAP as ID, SOURCES};
pub use architectures::{ArchitectureGaps, architecture_gaps};
pub use pair::{repository_prefix, service};
pub use sources::{Sources, fetch_by_name_probe};

pub(crate) struct BootstrapPair(pub Catalog);
declare_component!(BootstrapPair, DESCRIPTOR, [Preflight, Membership, Disruption, FailureModel, Monitoring]);

const STANDBY_METRIC: Metric = Metric {
    name: "quorate_bootstrap_standby_seconds",
    help: "Seconds since the bootstrap endpoint moved to the standby; 0 if it is not on the standby.",
    reading: ON_STANDBY,
};
/// How long the standby may serve without an alert. DaoCloud's guide requires a prompt failback to the primary (DCE-1).
const STANDBY_LIMIT_S: u64 = 3600;

/// Fetches one artifact of each kind from a host of the pair. Can run on any host (DCE-11, DCE-14).
pub fn fetch_probe(cluster: &Cluster, from: &Host) -> Option<Probe> {
    let check = Check::Serves { service: service(cluster)?, address: from.address };
    Some(probe(ID, &format!("serves-{}", from.name), ProbeKind::Bootstrap(check)))
}

/// Reports the result of the sync daemon's integrity check.
pub fn integrity_probe() -> Probe {
    probe(ID, "whole", ProbeKind::Bootstrap(Check::Whole))
}

pub fn remarks(cluster: &Cluster, reports: &Reports) -> Vec<Note> {
    let reading = |name| reports.values().flatten().filter_map(move |report| report.readings.get(name));
    let mut notes = Vec::new();
    if reading(SERVED_GENERATION).next().is_some() && reading(SERVED_GENERATION).all(|number| number == "0") {
        let packages = cluster.bootstrap.as_ref().is_some_and(|pair| pair.packages);
        notes.push(Note::new(code::BOOTSTRAP_EMPTY).with("packages", packages));
    }
    let by_name = || reports.values().flatten().filter(|report| report.component == SOURCES);
    let is_load_balanced = cluster
        .bootstrap_pair_endpoint()
        .is_some_and(|endpoint| matches!(endpoint.kind, EndpointKind::External { .. }));
    if let [primary, standby] = cluster.bootstrap_hosts()[..]
        && !is_load_balanced
        && by_name().any(|report| report.readings.get(ANSWERED_BY) == Some(&standby.name.0))
    {
        let seconds = reading(ON_STANDBY).filter_map(|seconds| seconds.parse::<u64>().ok()).max().filter(|s| *s > 0);
        let minutes = seconds.map_or_else(|| "none".to_owned(), |seconds| (seconds / 60).to_string());
        let note = Note::new(code::BOOTSTRAP_ON_STANDBY).with("standby", &standby.name).with("primary", &primary.name);
        notes.push(note.with("minutes", minutes).with("seconds", seconds.unwrap_or(0)));
    }
    let lacks_reverse_dns = |(_, reports): &(_, &Vec<ProbeReport>)| {
        reports.iter().any(|report| report.readings.contains_key(NO_REVERSE_DNS))
    };
    let hosts: Vec<_> = reports.iter().filter(lacks_reverse_dns).map(|(host, _)| host.to_string()).collect();
    notes.extend(reading(NO_REVERSE_DNS).next().map(|address| {
        Note::new("bootstrap-nameless").with("address", address).with("hosts", abbreviated_list(&hosts))
    }));
    notes
}

/// The DNS servers on which the sync daemons update the name, and its TTL in seconds.
pub fn name_servers(cluster: &Cluster) -> Option<(Vec<IpAddr>, u32)> {
    let dns = dns::settings(cluster)?;
    let own = || cluster.bootstrap_hosts().iter().map(|host| host.address).collect();
    Some((dns.server.as_ref().map_or_else(own, |server| vec![server.address]), dns.ttl_s))
}

/// The effect of a cluster file change on the pair's clients.
pub fn client_impact(before: &Cluster, after: &Cluster) -> Option<Note> {
    let old = service(before)?;
    match service(after) {
        None => Some(Note::new("plan-bootstrap-ends").with("name", old).with("directory", DIRECTORY)),
        Some(new) if new != old => Some(Note::new("plan-bootstrap-renamed").with("name", old).with("new", new)),
        Some(_) => match (&before.bootstrap_hosts()[..], &after.bootstrap_hosts()[..]) {
            ([_, _], [_]) => Some(Note::new("plan-bootstrap-alone")),
            ([_, standby], [primary, _]) if standby.name == primary.name => {
                Some(Note::new("plan-bootstrap-primary").with("host", &primary.name))
            }
            _ => None,
        },
    }
}

/// Warns if the pair's DNS servers change, because only the operator can update resolvers and delegations.
pub fn name_servers_change(before: &Cluster, after: &Cluster) -> Option<Note> {
    let own = |cluster| dns::unit(cluster).and(name_servers(cluster)).map(|(addresses, _)| addresses);
    let listed = |all: &[IpAddr]| all.iter().map(IpAddr::to_string).collect::<Vec<_>>().join(", ");
    let old = own(before)?;
    let Some(new) = own(after) else { return Some(Note::new("plan-bootstrap-no-resolvers").with("was", listed(&old))) };
    let differ = old.len() != new.len() || old.iter().any(|address| !new.contains(address));
    differ.then(|| Note::new("plan-bootstrap-resolvers").with("was", listed(&old)).with("now", listed(&new)))
}

/// A port conflict with another component on this host (DCE-15).
fn port_conflict(pair: &BootstrapPair, cluster: &Cluster, host: &Host) -> Option<Note> {
    let number = |port| match port {
        Port::Tcp(port, _) | Port::ExternalTcp(port, _) => Some(port),
        Port::Udp(_) | Port::Vrrp => None,
    };
    let own: Vec<u16> = pair.ports(cluster, host).into_iter().filter_map(number).collect();
    pair.0.on_host(cluster, host).filter(|other| other.id() != ID).find_map(|other| {
        let port = other.ports(cluster, host).into_iter().filter_map(number).find(|port| own.contains(port))?;
        Some(Note::new("bootstrap-port-clash").with("port", port).with("component", other.id()))
    })
}

/// Reports an nginx or BIND that Quorate does not manage on one of the pair's ports. Preflight would accept it by its
/// process name, and two BINDs would even share the port.
fn foreign_listener(pair: &BootstrapPair, HostFacts { cluster, host, facts }: HostFacts<'_>) -> Option<Note> {
    let own = pair.ports(cluster, host);
    let conflicts = |found: &&wire::facts::ListeningSocket| {
        let bound = found.address.is_unspecified() || found.address == host.address || cluster.is_vip(found.address);
        let is_foreign = !found.unit.is_empty() && !facts.owned.contains(&format!("unit:{}", found.unit));
        bound && is_foreign && own.iter().any(|port| matches!(port, Port::Tcp(port, _) if *port == found.port))
    };
    let found = facts.listening.iter().find(conflicts)?;
    Some(
        Note::new("bootstrap-port-taken")
            .with("port", found.port)
            .with("process", &found.process)
            .with("unit", &found.unit),
    )
}

const DESCRIPTOR: Descriptor = Descriptor {
    messages: Messages { english: include_str!("words/en.ftl"), chinese: include_str!("words/zh-CN.ftl") },
    packages: &[page::PACKAGE, servers::REGISTRY, dns::PACKAGES[0], dns::PACKAGES[1]],
    order: Order {
        after: &[ids::KERNEL, ids::AGENT],
        // A host that restarts for a new peer waits until the peer serves, and must not block the peer's agent.
        after_everywhere: &[ids::AGENT],
        before: &[ids::VIP],
        ..Order::ANY
    },
    processes: &["nginx", "docker-registry", "named"],
    metrics: &[
        Metric {
            name: "quorate_bootstrap_generation",
            help: "Bundle generation served by this host.",
            reading: SERVED_GENERATION,
        },
        Metric {
            name: "quorate_bootstrap_damaged",
            help: "Number of images and files on this host with a corrupt or missing blob.",
            reading: DAMAGED,
        },
        STANDBY_METRIC,
    ],
    ..Descriptor::stateless(ID, Rollout::OneByOne)
};

impl Component for BootstrapPair {
    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        cluster.bootstrap_hosts()
    }

    fn queries(&self, cluster: &Cluster, _host: &Host) -> Vec<FactQuery> {
        servers::queries().chain(dns::queries(cluster)).collect()
    }

    fn desired(&self, at: HostFacts<'_>) -> Vec<Resource> {
        let Some(service) = service(at.cluster) else { return vec![] };
        let mut resources = servers::desired(at, &service);
        resources.extend(dns::desired(at, &service));
        // Units come last. Among them, stops precede starts.
        resources.sort_by_key(|resource| match resource {
            Resource::Unit { active, .. } => Some(*active),
            _ => None,
        });
        resources
    }

    fn in_use(&self, facts: &Facts) -> Vec<String> {
        // Cleaning up these resources would stop units that the administrator has started since.
        let had_page = facts.owned.contains(&format!("file:{}", page::CONFIGURATION));
        let units =
            [servers::PACKAGED_REGISTRY_UNIT, dns::PACKAGED_UNIT].into_iter().chain((!had_page).then_some(page::UNIT));
        units.map(|unit| format!("unit:{unit}")).collect()
    }

    fn ports(&self, cluster: &Cluster, _host: &Host) -> Vec<Port> {
        let web = service(cluster).map(|service| Port::Tcp(service.port, Caller::Clients));
        let dns_ports = dns::unit(cluster).map(|_| [Port::Tcp(dns::PORT, Caller::Clients), Port::Udp(dns::PORT)]);
        web.into_iter()
            .chain([Port::Tcp(servers::REGISTRY_PORT, Caller::Host)])
            .chain(dns_ports.into_iter().flatten())
            .collect()
    }

    fn secrets(&self, cluster: &Cluster) -> Vec<&'static str> {
        let upload = accepts_uploads(cluster).then_some(model::Bootstrap::UPLOAD_PASSWORD_SECRET);
        dns::settings(cluster).map(|_| model::Bootstrap::DNS_KEY_SECRET).into_iter().chain(upload).collect()
    }
}

impl Preflight for BootstrapPair {
    fn image_refusal(&self, at: HostFacts<'_>, image: &Image) -> Option<Note> {
        dns::missing_package_refusal(at, image)
    }
}

impl Membership for BootstrapPair {
    fn plan(&self, view: ClusterFacts<'_>) -> MembershipPlan {
        let refused = |host: &Host| {
            let at = HostFacts { cluster: view.cluster, host, facts: view.facts.get(&host.name)? };
            Some((
                host.name.clone(),
                Start::Refused(port_conflict(self, view.cluster, host).or_else(|| foreign_listener(self, at))?),
            ))
        };
        MembershipPlan {
            starts: view.cluster.bootstrap_hosts().into_iter().filter_map(refused).collect(),
            ..MembershipPlan::default()
        }
    }
}

impl Disruption for BootstrapPair {
    fn vip_roles(&self, cluster: &Cluster) -> VipRoles {
        VipRoles { serves: cluster.bootstrap.is_some(), redirects: cluster.bootstrap.is_some(), assigns: false }
    }
}

impl FailureModel for BootstrapPair {
    fn rules(&self, cluster: &Cluster) -> Vec<(Capability, Rule)> {
        let rule = cluster.bootstrap_pair_endpoint().and_then(|endpoint| match &endpoint.kind {
            // The virtual IP's rule covers the hosts behind it.
            EndpointKind::Vip(_) => None,
            EndpointKind::Host { host } => Some(Rule::up(ID, host)),
            EndpointKind::External { .. } | EndpointKind::Dns { .. } => {
                Some(Rule::Any(cluster.bootstrap_hosts().iter().map(|host| Rule::up(ID, &host.name)).collect()))
            }
        });
        rule.map(|rule| (Capability::Artifacts, rule)).into_iter().collect()
    }

    fn failure_modes(&self, _cluster: &Cluster, _host: &Host, _part: &str) -> Vec<Fault> {
        unit_failures(WEB_UNIT, None)
    }
}

impl Monitoring for BootstrapPair {
    fn probes(&self, cluster: &Cluster, host: &Host) -> Vec<Probe> {
        let sync_daemon = probe(ID, "keeper", ProbeKind::Unit { unit: servers::SYNC_DAEMON_UNIT.to_owned() });
        let disk = probe(ID, "room", ProbeKind::Disk { directory: DIRECTORY.into() });
        let dns_server = dns::unit(cluster).map(|unit| probe(ID, "dns", ProbeKind::Unit { unit: unit.to_owned() }));
        fetch_probe(cluster, host).into_iter().chain([integrity_probe(), sync_daemon, disk]).chain(dns_server).collect()
    }

    fn readiness_probes(&self, cluster: &Cluster, host: &Host) -> Vec<Probe> {
        // A new host's initial sync has no time limit.
        let started =
            |service| probe(ID, "started", ProbeKind::Bootstrap(Check::Started { service, address: host.address }));
        service(cluster).map(started).into_iter().collect()
    }

    fn agent_probes(&self, cluster: &Cluster, host: &Host) -> Vec<(Option<HealthCheck>, Probe)> {
        // A full disk or a damaged blob does not fail the health check: a degraded host is better than none.
        let is_health_check =
            |probe: &Probe| matches!(probe.kind, ProbeKind::Bootstrap(Check::Serves { .. } | Check::Stands));
        let all =
            self.probes(cluster, host).into_iter().chain([probe(ID, "stands", ProbeKind::Bootstrap(Check::Stands))]);
        all.map(|probe| (is_health_check(&probe).then_some(ID), probe)).collect()
    }

    fn alert_rules(&self, cluster: &Cluster) -> Vec<AlertRule> {
        let expression = format!("max({}) > {STANDBY_LIMIT_S}", STANDBY_METRIC.name);
        let standby = AlertRule::advisory("standby", 60, expression);
        cluster.bootstrap_hosts().get(1).map(|_| standby).into_iter().collect()
    }

    fn remarks(&self, cluster: &Cluster, reports: &Reports) -> Vec<Note> {
        if cluster.bootstrap.is_some() { remarks(cluster, reports) } else { vec![] }
    }
}

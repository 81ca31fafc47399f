//! The cluster file's services. Those with `run` are deployed one host at a time, and rolled back if a version fails.
//! The others are probed if they have a health check, and are always part of the availability rules.

mod accounts;
pub(crate) mod conflicts;
mod container;
mod health;
pub(crate) mod image;
mod paths;
mod prerequisites;
mod server;
pub mod stopped;
mod time_zone;
pub mod uploads;
pub(crate) mod values;

use std::collections::BTreeSet;

pub use image::service_packages;
use model::{Cluster, Host, HostName, Route, Run, Runtime, Service, ServicePlacement};
use values::ServiceInstance;
use wire::database::time_zone::{ZONEINFO, needs_file};
use wire::engines::Image;
use wire::maintenance::Drain;
use wire::query::{self, Query};
use wire::service::{DIRECTORY, Spec, spec_file};
use wire::singleton::STANDBY;
use wire::{AWAITED, Fact, FactQuery, Facts, Fault, Note, Probe, ProbeKind, ProbeReport, Resource};

use crate::component::*;
use crate::gateway::proxy;
use crate::shared::ids::{self, MOUNT, SERVICE as ID, service_leaf as leaf};
use crate::shared::links::with_links;
use crate::shared::placement::named_hosts;
use crate::shared::services::{self, with_health_check};
use crate::shared::{Catalog, cgroups, directory};
use crate::singleton::lease_controller;
use crate::storage::ganesha;

/// The drain time of a service that Quorate does not start, and that therefore has no `drainSeconds`.
const UNMANAGED_DRAIN_S: u32 = 10;

pub struct Services(pub Catalog);
declare_component!(Services, DESCRIPTOR, [Preflight, Membership, Disruption, FailureModel, Monitoring]);

/// The enabled unit of the service with this rule leaf; `None` for other leaves.
pub fn unit(cluster: &Cluster, part: &str) -> Option<String> {
    let name = part.strip_prefix(ID)?.strip_prefix('/')?;
    cluster.services.iter().find(|service| service.name == name).and_then(services::enabled_unit)
}

fn probe(service: &Service, notes: bool) -> Probe {
    let kind = ProbeKind::Service { name: service.name.clone(), notes };
    Probe { component: leaf(&service.name), name: format!("serves-{}", service.name), kind }
}

/// The hosts on which an unmanaged service has never worked, and whether it has worked on any other.
fn hosts_awaiting_install<'r>(service: &Service, reports: &'r Reports) -> (Vec<&'r HostName>, bool) {
    let leaf = leaf(&service.name);
    let service_reports =
        reports.iter().filter_map(|(host, reports)| Some((host, reports.iter().find(|r| r.component == leaf)?)));
    let (not_yet, installed): (Vec<_>, Vec<_>) =
        service_reports.partition(|(_, report)| report.readings.contains_key(AWAITED));
    (not_yet.into_iter().map(|(host, _)| host).collect(), !installed.is_empty())
}

/// Each route of a service with the hosts whose gateway reaches none of its servers, although some work.
pub fn unreachable_routes<'s, 'r>(service: &'s Service, reports: &'r Reports) -> Vec<(&'s Route, Vec<&'r HostName>)> {
    let leaf = leaf(&service.name);
    let idle = |r: &ProbeReport| [AWAITED, STANDBY].iter().any(|reading| r.readings.contains_key(*reading));
    let works = reports.values().flatten().any(|r| r.component == leaf && r.ok && !idle(r));
    let cut_off_gateways = |route: usize| {
        let lacks = |reports: &[ProbeReport]| works && reports.iter().any(|r| proxy::lacks_servers(r, service, route));
        reports.iter().filter(|(_, reports)| lacks(reports)).map(|(host, _)| host).collect()
    };
    service.routes.iter().zip(1..).map(|(route, n)| (route, cut_off_gateways(n))).collect()
}

/// A service on this host whose memory is limited.
fn memory_limited_service<'c>(cluster: &'c Cluster, host: &'c Host) -> Option<&'c Service> {
    with_health_check(cluster, host).find(|service| service.run.as_ref().is_some_and(|run| run.memory_mib.is_some()))
}

/// The time zones that services on this host need a file for, each with the query for it.
fn zone_files<'c>(cluster: &'c Cluster, host: &'c Host) -> impl Iterator<Item = (&'c String, Query<bool>)> {
    let zones = with_health_check(cluster, host).filter_map(|service| service.run.as_ref()?.time_zone.as_ref());
    zones.filter(|zone| needs_file(zone)).map(|zone| (zone, query::exists(format!("{ZONEINFO}/{zone}"))))
}

/// The resources of all services on a host; `server_resources` returns those of one server.
fn resources(at: HostFacts<'_>, server_resources: impl Fn(ServiceInstance<'_>) -> Vec<Resource>) -> Vec<Resource> {
    let HostFacts { cluster, host, .. } = at;
    let mut resources = Vec::new();
    for service in with_health_check(cluster, host) {
        let wanted = server_resources(ServiceInstance::new(cluster, host, service));
        for resource in std::iter::once(directory(DIRECTORY, "root", "root", 0o755)).chain(wanted) {
            if !resources.contains(&resource) {
                resources.push(resource);
            }
        }
    }
    uploads::keep_moved(&mut resources);
    if with_health_check(cluster, host).any(Service::is_export) {
        resources.push(ganesha::packaged_unit_disabled());
    }
    let units = with_health_check(cluster, host).filter_map(services::enabled_unit);
    resources.extend(units.map(|name| Resource::Unit { name, enabled: true, active: true }));
    // An interrupted run may have left a spare server running.
    let on_spare_port = with_health_check(cluster, host)
        .filter_map(|service| ServiceInstance::new(cluster, host, service).on_spare_port());
    resources.extend(on_spare_port.filter_map(server::unit_of).map(|name| Resource::Unit {
        name,
        enabled: false,
        active: false,
    }));
    resources
}

const DESCRIPTOR: Descriptor = Descriptor {
    messages: Messages { english: include_str!("words/en.ftl"), chinese: include_str!("words/zh-CN.ftl") },
    packages: &[ganesha::GLUSTER.package],
    order: Order {
        after: &[ids::NAMES, ids::AGENT, MOUNT],
        // The endpoints that services use must be reachable, and a former service on the same port must be removed.
        after_everywhere: &[ids::VIP, ids::LEFTOVERS, ids::FENCE],
        needs_bundle: true,
        ..Order::ANY
    },
    rolls_back: true,
    ..Descriptor::stateless(ID, Rollout::OneByOne)
};

impl Component for Services {
    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        named_hosts(cluster, cluster.services.iter().flat_map(Service::hosts))
    }

    fn parts<'c>(&self, cluster: &'c Cluster) -> Vec<(String, Vec<&'c Host>)> {
        let part = |service: &'c Service| (leaf(&service.name), named_hosts(cluster, service.hosts().iter()));
        cluster.services.iter().map(part).collect()
    }

    fn deployable(&self, cluster: &Cluster, host: &Host) -> Deployable {
        if with_health_check(cluster, host).next().is_some() { Deployable::Supported } else { Deployable::External }
    }

    fn queries(&self, cluster: &Cluster, host: &Host) -> Vec<FactQuery> {
        let service_queries = |service: &Service| {
            let spec = FactQuery::File(spec_file(&service.name));
            match &service.run {
                Some(run) => {
                    let instance = ServiceInstance::new(cluster, host, service);
                    let servers = std::iter::once(instance).chain(instance.on_spare_port());
                    let own = std::iter::once(spec)
                        .chain(servers.map(|instance| uploads::index_query(&instance.name()).into()))
                        .chain(lease_controller::queries(service))
                        .chain(time_zone::depends_on_host(service).then_some(FactQuery::TimeZone))
                        .chain(service.is_export().then(|| ganesha::GLUSTER.installed_query().into()));
                    own.chain(run.runtime().into_iter().flat_map(container::queries)).collect()
                }
                None => {
                    let instance = ServiceInstance::new(cluster, host, service);
                    vec![FactQuery::ServiceCheck {
                        name: service.name.clone(),
                        check: health::check(instance),
                        published: server::published_addresses(instance),
                    }]
                }
            }
        };
        with_health_check(cluster, host).flat_map(service_queries).collect()
    }

    fn desired(&self, at: HostFacts<'_>) -> Vec<Resource> {
        resources(at, |instance| server::desired(at, instance))
    }

    fn desired_in_image(&self, at: HostFacts<'_>, image: &Image, packages: &[Package]) -> Option<Vec<Resource>> {
        Some(resources(at, |instance| image::desired(at, instance, image, packages)))
    }

    fn agreement(&self, view: ClusterFacts<'_>) -> Agreement {
        let mut agreement = accounts::agreement(view);
        agreement.warnings.extend(view.cluster.services.iter().filter_map(|service| time_zone::warning(view, service)));
        stopped::preserve(view, &mut agreement);
        agreement
    }

    fn in_use(&self, facts: &Facts) -> Vec<String> {
        let spec = |fact: &Fact| match fact {
            Fact::File(Some(text)) => serde_json::from_str::<Spec>(text).ok(),
            _ => None,
        };
        facts
            .answers
            .values()
            .filter_map(spec)
            .flat_map(|spec| spec.files)
            .map(|path| format!("file:{}", path.display()))
            .chain(uploads::directories_in_use(facts))
            .collect()
    }

    fn ports(&self, cluster: &Cluster, host: &Host) -> Vec<Port> {
        let service_ports = |service: &Service| {
            let caller =
                if service.routes.is_empty() || service.vip.is_some() { Caller::Clients } else { Caller::Peers };
            let kind = if service.run.is_some() { Port::Tcp } else { Port::ExternalTcp };
            let volfile = service.is_export().then_some(Port::Tcp(wire::singleton::export::VOLFILE_PORT, Caller::Host));
            service.all_ports().map(|port| kind(port, caller)).chain(volfile).collect::<Vec<_>>()
        };
        with_health_check(cluster, host).flat_map(service_ports).collect()
    }
}

impl Preflight for Services {
    fn extra_queries(&self, cluster: &Cluster, host: &Host) -> Vec<FactQuery> {
        let limits = memory_limited_service(cluster, host).into_iter().flat_map(|_| cgroups::queries());
        limits
            .chain(zone_files(cluster, host).map(|(_, query)| query.into()))
            .chain(prerequisites::queries(cluster, host))
            .collect()
    }

    fn host_findings(&self, at: HostFacts<'_>) -> Vec<Finding> {
        let missing_controllers = memory_limited_service(at.cluster, at.host)
            .and_then(|service| cgroups::missing_controllers_note(at, &["memory"], &leaf(&service.name)));
        let zones = zone_files(at.cluster, at.host).filter(|(_, query)| at.fact(query) == Some(&false));
        let zones =
            zones.map(|(zone, _)| Note::new("preflight-zone-missing").with("zone", zone).with("host", &at.host.name));
        missing_controllers
            .into_iter()
            .chain(zones)
            .chain(prerequisites::missing_prerequisite_warnings(at))
            .map(|note| Finding { severity: Severity::Warning, note, is_cluster_wide: false })
            .collect()
    }

    fn image_refusal(&self, at: HostFacts<'_>, image: &Image) -> Option<Note> {
        image::refusal(at, image)
    }

    fn change_refusal(&self, before: &Cluster, after: &Cluster) -> Option<Note> {
        lease_controller::conversion_refusal(before, after)
    }
}

impl Membership for Services {
    fn plan(&self, view: ClusterFacts<'_>) -> MembershipPlan {
        let cluster = view.cluster;
        let start = |host: &Host| {
            let runs = || with_health_check(cluster, host).filter(|service| service.run.is_some());
            let new = runs().filter_map(services::enabled_unit).all(|unit| !view.has_ever_started(&host.name, &unit));
            // The first server creates its tables alone. Hosts wait only for earlier hosts, so there is no cycle.
            let earlier = cluster.hosts.iter().take_while(|other| other.name != host.name).map(|other| &other.name);
            let first = |service: &Service| earlier.clone().find(|other| service.hosts().contains(other)).cloned();
            let after: Vec<_> = runs().filter(|service| new && service.uses_database()).filter_map(first).collect();
            let login = values::login_check(cluster).filter(|_| new && runs().any(Service::uses_database));
            let refusal = |at| {
                conflicts::find_on_host(self.0, at)
                    .or_else(|| runs().find_map(|s| uploads::missing_source_refusal(at, s)))
                    .or_else(|| {
                        runs().find_map(|s| {
                            container::missing_runtime(at, s).or_else(|| lease_controller::running_unit_refusal(at, s))
                        })
                    })
            };
            match view.facts.get(&host.name).and_then(|facts| refusal(HostFacts { cluster, host, facts })) {
                Some(note) => Start::Refused(note),
                None if after.is_empty() && login.is_none() => Start::Plain,
                None => Start::WithFlags { flags: login.into_iter().collect(), after },
            }
        };
        let hosts = self.hosts(cluster).into_iter().filter(|host| with_health_check(cluster, host).next().is_some());
        let active_singletons = |host| {
            with_health_check(cluster, host).filter(move |service| lease_controller::may_run_on(view, host, service))
        };
        let first = hosts.clone().flat_map(|host| {
            active_singletons(host).map(|s| (host.name.clone(), wire::singleton::lease_controller_unit(&s.name)))
        });
        let first = first.collect();
        MembershipPlan {
            starts: hosts.map(|host| (host.name.clone(), start(host))).collect(),
            upgraded_first: first,
            ..MembershipPlan::default()
        }
    }

    fn start_timeout_s(&self, view: ClusterFacts<'_>, host: &HostName, _start: &Start) -> Option<u64> {
        // One start each for the spare server, the new version, and a rollback to the former version.
        let runs = with_health_check(view.cluster, view.cluster.host(host)?).filter_map(|service| service.run.as_ref());
        let starts = |run: &Run| 2 + u64::from(run.spare_port.is_some());
        Some(runs.map(|run| starts(run) * u64::from(run.start_s + run.drain_s + 120)).sum::<u64>() + 300)
    }
}

impl Disruption for Services {
    fn restarts_transparently(&self, cluster: &Cluster) -> bool {
        cluster.services.iter().filter_map(|service| service.run.as_ref()).all(|run| run.spare_port.is_some())
    }

    fn drains(&self, cluster: &Cluster, hosts: &[HostName]) -> Vec<(HostName, Drain)> {
        // A singleton is moved by its lease controller, and the last instances keep serving until they are stopped.
        let moves = |it: &&Service| !it.is_singleton() && it.hosts().iter().any(|other| !hosts.contains(other));
        let drain = |host: &Host| {
            let published = || services::published(cluster, host).filter(moves);
            let limit_s = published().map(|it| it.run.as_ref().map_or(UNMANAGED_DRAIN_S, |run| run.drain_s)).max()?;
            let ports = published().flat_map(|service| &service.routes).map(|route| route.port).collect();
            Some((host.name.clone(), Drain::Connections { ports, limit_s }))
        };
        hosts.iter().filter_map(|host| drain(cluster.host(host)?)).collect()
    }
}

impl FailureModel for Services {
    fn rules(&self, cluster: &Cluster) -> Vec<(Capability, Rule)> {
        let rule = |service: &model::Service| match &service.place {
            ServicePlacement::Hosts { hosts, needs } => {
                // Each service fails independently, so each has leaves of its own.
                let leaf = leaf(&service.name);
                let serves = |host| match service.uses_storage() {
                    true => Rule::All(vec![Rule::up(&leaf, host), Rule::up(MOUNT, host)]),
                    false => Rule::up(&leaf, host),
                };
                let database = cluster.vips().filter(|(e, _)| e.name == model::DATABASE && service.uses_database());
                let vips: Vec<_> =
                    database.map(|(_, vip)| vip.address).chain(service.vip.map(|it| it.addr())).collect();
                let mut up: Vec<_> = hosts.iter().map(|host| with_links(serves(host), cluster, host, &vips)).collect();
                match (up.len(), *needs) {
                    (1, _) => up.remove(0),
                    (_, 1) => Rule::Any(up),
                    (_, needs) => Rule::AtLeast { k: needs, of: up },
                }
            }
            ServicePlacement::External { address } => Rule::Outside(format!("{}: {address}", service.name)),
        };
        cluster.services.iter().map(|s| (s.capability, rule(s))).collect()
    }

    fn dependencies(&self, cluster: &Cluster) -> Vec<(Capability, Capability)> {
        let endpoints = cluster.routes().filter_map(|(s, route)| {
            Some((s.capability, self.0.endpoint_capability(cluster.endpoint(&route.endpoint)?)))
        });
        let data = cluster.services.iter().filter(|s| s.uses_database()).map(|s| (s.capability, Capability::Database));
        let files = cluster.services.iter().filter(|s| s.uses_storage()).map(|s| (s.capability, Capability::Storage));
        let lease =
            cluster.services.iter().filter(|s| s.is_singleton()).map(|s| (s.capability, Capability::Coordination));
        endpoints.chain(data).chain(files).chain(lease).collect()
    }

    fn failure_modes(&self, cluster: &Cluster, host: &Host, part: &str) -> Vec<Fault> {
        let Some(service) = with_health_check(cluster, host).find(|service| leaf(&service.name) == part) else {
            return vec![];
        };
        let mut failures = services::enabled_unit(service).map(|unit| unit_failures(&unit, None)).unwrap_or_default();
        // A Docker container keeps running without its client, and systemd kills a frozen lease controller.
        if service.is_singleton() || service.run.as_ref().and_then(Run::runtime) == Some(Runtime::Docker) {
            failures.retain(|fault| !matches!(fault, Fault::Freeze { .. }));
        }
        failures
    }
}

impl Monitoring for Services {
    fn probes(&self, cluster: &Cluster, host: &Host) -> Vec<Probe> {
        with_health_check(cluster, host).map(|service| probe(service, false)).collect()
    }

    fn readiness_probes(&self, _cluster: &Cluster, _host: &Host) -> Vec<Probe> {
        // A unit has started only when its check has passed, and a failure of another service on the host must not fail
        // this step.
        vec![]
    }

    fn agent_probes(&self, cluster: &Cluster, host: &Host) -> Vec<(Option<HealthCheck>, Probe)> {
        with_health_check(cluster, host).map(|service| (Some(ID), probe(service, true))).collect()
    }

    fn alert_rules(&self, cluster: &Cluster) -> Vec<AlertRule> {
        // Standbys pass their probes, so counting members does not show that none of them serves.
        let expression = "max by (component) (quorate_service_active) == 0".to_owned();
        let rule = AlertRule::outage("inactive", 60, expression);
        cluster.services.iter().any(Service::is_singleton).then_some(rule).into_iter().collect()
    }

    fn cross_host_faults(&self, cluster: &Cluster, reports: &Reports) -> Vec<(HostName, Note)> {
        let not_installed = |service: &Service| {
            let (not_yet, installed) = hosts_awaiting_install(service, reports);
            let note = Note::new("service-not-yet").with("service", &service.name).with("part", leaf(&service.name));
            not_yet.into_iter().filter(move |_| installed).map(move |host| (host.clone(), note.clone()))
        };
        let cut_off = |service: &Service| {
            let gateways: BTreeSet<_> =
                unreachable_routes(service, reports).into_iter().flat_map(|(_, hosts)| hosts).collect();
            let note =
                Note::new("service-not-reached").with("service", &service.name).with("part", leaf(&service.name));
            gateways.into_iter().map(|host| (host.clone(), note.clone())).collect::<Vec<_>>()
        };
        cluster.services.iter().flat_map(|service| not_installed(service).chain(cut_off(service))).collect()
    }

    fn remarks(&self, cluster: &Cluster, reports: &Reports) -> Vec<Note> {
        let is_not_installed = |service: &&Service| matches!(hosts_awaiting_install(service, reports), (hosts, false) if !hosts.is_empty());
        let awaited = cluster
            .services
            .iter()
            .filter(is_not_installed)
            .map(|s| Note::new("service-awaited").with("service", &s.name));
        let active_host_note = |s: &Service| {
            Some(
                Note::new("once-runs-on")
                    .with("service", &s.name)
                    .with("host", lease_controller::active_host(s, reports)?),
            )
        };
        awaited
            .chain(cluster.services.iter().filter(|s| s.is_singleton()).filter_map(active_host_note))
            .chain(accounts::remarks(cluster, reports))
            .collect()
    }
}

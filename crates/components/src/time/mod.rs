//! chrony on every host. A few hosts are the site's time sources: they follow external servers if one answers, and each
//! other otherwise (chrony's orphan mode). All other hosts follow them, so the clocks agree even without external
//! servers.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};

use minijinja::context;
use model::{Cluster, Engines, Host};
use wire::probe::{CLOCK_AHEAD, STRATUM};
use wire::query::{self, Query, Versions};
use wire::service::{Escape, SecretPiece};
use wire::{FactQuery, Note, Probe, ProbeKind, Resource, UnitEffect, UnitTrigger};

use crate::component::*;
use crate::shared::ids::{self, TIME as ID};
use crate::shared::units::TIME as UNIT;
use crate::shared::{directory, images, plain_file, render, secret_resource};

pub struct Time;
declare_component!(Time, DESCRIPTOR, [Preflight, Membership, Monitoring]);

const PORT: u16 = 123;
/// AppArmor lets chronyd read its configuration only here.
const DIRECTORY: &str = "/etc/chrony";
const ACCOUNT: &str = "_chrony";
/// The secret with which the hosts authenticate NTP packets.
const NTP_KEY_SECRET: &str = "time/key";
/// The stratum of a source that follows no server. Servers at or above it are ignored, and local servers often use 10.
const ORPHAN_STRATUM: u8 = 13;
const STRATUM_METRIC: &str = "quorate_clock_stratum";
/// Time services that Debian starts by default.
const DEBIAN_TIME_UNITS: [&str; 2] = ["chrony.service", "systemd-timesyncd.service"];
/// Time services of other distributions, or installed by an administrator.
const OTHER_TIME_UNITS: [&str; 5] =
    ["chronyd.service", "ntp.service", "ntpd.service", "ntpsec.service", "openntpd.service"];
/// Packages that apt would remove for chrony.
const CONFLICTING_PACKAGES: [&str; 4] = ["systemd-timesyncd", "ntpsec", "ntp", "openntpd"];

const PACKAGE: Package = Package {
    units: &[UNIT],
    programs: &["chronyc"],
    accounts: "u _chrony - \"Chrony daemon\" /var/lib/chrony\n",
    directories: "d /var/lib/chrony 0750 _chrony _chrony\n",
    ..Package::plain("chrony")
};

fn replaced_units() -> impl Iterator<Item = &'static str> {
    DEBIAN_TIME_UNITS.into_iter().chain(OTHER_TIME_UNITS)
}

fn container_query() -> Query<bool> {
    query::exists("/run/systemd/container")
}

/// A container shares its host's clock, and must not set it.
fn is_container(at: HostFacts<'_>) -> bool {
    at.fact(&container_query()) == Some(&true)
}

fn conflicting_packages_query() -> Query<Versions> {
    query::packages(CONFLICTING_PACKAGES.map(str::to_owned).into())
}

fn is_source(cluster: &Cluster, host: &Host) -> bool {
    cluster.time_sources().iter().any(|source| source.name == host.name)
}

/// The addresses of the time sources, except the host itself.
fn other_sources(cluster: &Cluster, host: &Host) -> Vec<IpAddr> {
    cluster.time_sources().into_iter().filter(|source| source.name != host.name).map(|source| source.address).collect()
}

/// The address of a host's own chronyd.
fn chronyd_address(cluster: &Cluster, host: &Host) -> IpAddr {
    if is_source(cluster, host) { host.address } else { Ipv4Addr::LOCALHOST.into() }
}

fn external_servers(cluster: &Cluster) -> &[String] {
    cluster.time.as_ref().map_or(&[], |time| &time.servers)
}

const DESCRIPTOR: Descriptor = Descriptor {
    messages: Messages { english: include_str!("words/en.ftl"), chinese: include_str!("words/zh-CN.ftl") },
    packages: &[PACKAGE],
    order: Order { after: &[ids::FIREWALL], prepares_host: true, ..Order::ANY },
    metrics: &[
        Metric {
            name: "quorate_clock_ahead_seconds",
            help: "Clock offset from the site's time sources in seconds; positive if this host is ahead.",
            reading: CLOCK_AHEAD,
        },
        Metric { name: STRATUM_METRIC, help: "NTP stratum of this host.", reading: STRATUM },
    ],
    ..Descriptor::stateless(ID, Rollout::NonDisruptive)
};

impl Component for Time {
    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        cluster.hosts.iter().filter(|_| cluster.time.is_some()).collect()
    }

    fn queries(&self, _cluster: &Cluster, _host: &Host) -> Vec<FactQuery> {
        vec![container_query().into(), conflicting_packages_query().into()]
    }

    fn desired(&self, at: HostFacts<'_>) -> Vec<Resource> {
        let (cluster, source) = (at.cluster, is_source(at.cluster, at.host));
        let restart = || vec![UnitTrigger { unit: UNIT.to_owned(), effect: UnitEffect::Restart }];
        let mut networks: Vec<_> = cluster.networks.iter().map(|network| network.cidr.to_string()).collect();
        networks.retain(|_| source);
        let text = |template: &str, first: bool| {
            let values = context! {
                first, source, networks => networks.clone(), directory => DIRECTORY, account => ACCOUNT, orphan => ORPHAN_STRATUM, container => is_container(at),
                servers => if source { external_servers(cluster).to_vec() } else { vec![] }, own => chronyd_address(cluster, at.host).to_string(),
                replaced => replaced_units().collect::<Vec<_>>().join(" "),
                others => other_sources(cluster, at.host).iter().map(IpAddr::to_string).collect::<Vec<_>>(),
            };
            render(template, values)
        };
        let path = |name: &str| format!("{DIRECTORY}/{name}");
        let key = secret_resource(
            path("quorate.keys"),
            ACCOUNT,
            0o640,
            NTP_KEY_SECRET,
            vec![
                SecretPiece::Text("1 SHA256 ASCII:".to_owned()),
                SecretPiece::Secret(NTP_KEY_SECRET.to_owned(), Escape::None),
                SecretPiece::Text("\n".to_owned()),
            ],
            restart(),
        );
        let settings = include_str!("chrony.conf.j2");
        let mut resources = vec![
            Resource::package(PACKAGE.name),
            directory(DIRECTORY, "root", "root", 0o755),
            key,
            plain_file(&path("quorate.conf"), text(settings, false), restart()),
            plain_file(&path("quorate-start.conf"), text(settings, true), vec![]),
            plain_file(
                &format!("/etc/systemd/system/{UNIT}"),
                text(include_str!("quorate-time.service.j2"), false),
                restart(),
            ),
        ];
        // Each replaced time service is stopped explicitly, so that `destroy` knows which one to start again.
        resources.extend(replaced_units().map(|unit| Resource::Unit {
            name: unit.to_owned(),
            enabled: false,
            active: false,
        }));
        resources.push(Resource::Unit { name: UNIT.to_owned(), enabled: true, active: true });
        resources
    }

    fn ports(&self, cluster: &Cluster, host: &Host) -> Vec<Port> {
        is_source(cluster, host).then_some(Port::Udp(PORT)).into_iter().collect()
    }

    fn secrets(&self, cluster: &Cluster) -> Vec<&'static str> {
        cluster.time.iter().map(|_| NTP_KEY_SECRET).collect()
    }
}

impl Preflight for Time {
    fn extra_queries(&self, _cluster: &Cluster, _host: &Host) -> Vec<FactQuery> {
        replaced_units().map(|unit| FactQuery::Unit(unit.to_owned())).collect()
    }

    fn host_findings(&self, at: HostFacts<'_>) -> Vec<Finding> {
        let is_active = |unit: &&str| at.fact(&query::unit(*unit)).is_some_and(|unit| unit.active == "active");
        let replaced = replaced_units().find(is_active).filter(|_| external_servers(at.cluster).is_empty());
        let replaced = replaced.map(|unit| (Severity::Warning, Note::new("time-replaces").with("unit", unit)));
        let shared_clock = is_container(at).then(|| (Severity::Info, Note::new("time-container")));
        replaced
            .into_iter()
            .chain(shared_clock)
            .map(|(severity, note)| Finding { severity, note, is_cluster_wide: false })
            .collect()
    }
}

impl Membership for Time {
    fn plan(&self, view: ClusterFacts<'_>) -> MembershipPlan {
        let refused = |host: &Host| {
            let from_image = match &view.cluster.engines {
                Some(engines) => matches!(engines, Engines::Image { .. }),
                None => images::uses_image(&view.facts.get(&host.name)?.owned),
            };
            let installed = view.fact(&host.name, &conflicting_packages_query())?;
            let note = Note::new("time-rival").with("package", installed.keys().next().filter(|_| !from_image)?);
            Some(Start::Refused(note.with("lines", "apt-get install chrony")))
        };
        // Hosts restart in parallel: clocks keep running meanwhile, and a host with a new key syncs only when its
        // sources have it too.
        let start = |host: &Host| {
            let sources = view.cluster.time_sources().into_iter().map(|source| source.name.clone());
            let after = sources.filter(|_| !is_source(view.cluster, host)).collect();
            (host.name.clone(), refused(host).unwrap_or(Start::WithFlags { flags: vec![], after }))
        };
        MembershipPlan {
            starts: self.hosts(view.cluster).into_iter().map(start).collect(),
            ..MembershipPlan::default()
        }
    }
}

impl Monitoring for Time {
    fn probes(&self, cluster: &Cluster, host: &Host) -> Vec<Probe> {
        let ntp_address = |address| SocketAddr::new(address, PORT);
        let kind = ProbeKind::Clock {
            own: ntp_address(chronyd_address(cluster, host)),
            sources: other_sources(cluster, host).into_iter().map(ntp_address).collect(),
        };
        vec![Probe { component: ID.to_owned(), name: "agrees".to_owned(), kind }]
    }

    fn alert_rules(&self, cluster: &Cluster) -> Vec<AlertRule> {
        let expression = format!("min({STRATUM_METRIC}) >= {ORPHAN_STRATUM}");
        let orphan_mode = AlertRule::advisory("alone", 3600, expression);
        (!external_servers(cluster).is_empty()).then_some(orphan_mode).into_iter().collect()
    }

    fn remarks(&self, cluster: &Cluster, reports: &Reports) -> Vec<Note> {
        let best = reports.values().flatten().filter_map(|r| r.number::<u8>(STRATUM)).min();
        let is_in_orphan_mode =
            !external_servers(cluster).is_empty() && best.is_some_and(|stratum| stratum >= ORPHAN_STRATUM);
        is_in_orphan_mode
            .then(|| Note::new("time-alone").with("servers", external_servers(cluster).join(", ")))
            .into_iter()
            .collect()
    }
}

//! The Galera arbitrator (garbd): a voter without data, which lets the survivor of two members keep the quorum.
//!
//! Like the members, it saves its view, so the cluster re-forms by itself after a full outage. It can neither bootstrap
//! a cluster nor be a donor, but it can keep a group alive that all members have left gracefully. A returning member
//! then exits at once, because Galera takes the protocol version from the present members and an arbitrator alone has
//! none. A separate unit dissolves such a group.

use std::net::SocketAddr;

use minijinja::context;
use model::{Cluster, Host};
use wire::{AGENT_PORT, Fault, Probe, ProbeKind, Resource, UnitEffect, UnitTrigger};

use super::galera::group;
use super::mode;
use crate::component::*;
use crate::shared::ids::{self, ARBITRATOR as ID};
use crate::shared::{credentials, directory, plain_file, probe, render};

pub struct Arbitrator;
declare_component!(Arbitrator, DESCRIPTOR, [FailureModel, Monitoring]);

const UNIT: &str = "quorate-arbitrator.service";
/// Dissolves a group in which only the arbitrator remains.
const LONE_ARBITRATOR_UNIT: &str = "quorate-arbitrator-alone";
/// Stops an arbitrator that has left its group but has not exited.
const WATCH_UNIT: &str = "quorate-arbitrator-watch.service";
/// The distribution's own unit, which its package enables.
const PACKAGED_UNIT: &str = "garb.service";
const ACCOUNT: &str = "quorate-arbitrator";
const CERTIFICATE_DIR: &str = "/etc/quorate/arbitrator";
const CERTIFICATE_NAME: &str = "arbitrator";
/// The directory under `/var/lib` that holds the saved view.
const STATE_DIRECTORY: &str = "quorate-arbitrator";

const DESCRIPTOR: Descriptor = Descriptor {
    messages: Messages { english: include_str!("words/en.ftl"), chinese: include_str!("words/zh-CN.ftl") },
    packages: &[Package { units: &[UNIT], ..Package::plain("galera-arbitrator-4") }],
    order: Order {
        after: &[ids::NAMES, ids::IDENTITY],
        // A saved view is restored only if every connected node is in it, so a bootstrap would have to wait until the
        // arbitrator gives up.
        after_everywhere: &[ids::GALERA],
        ..Order::ANY
    },
    processes: &["garbd"],
    ..Descriptor::stateless(ID, Rollout::OneByOne)
};

impl Component for Arbitrator {
    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        cluster.arbitrator().into_iter().collect()
    }

    fn desired(&self, at: HostFacts<'_>) -> Vec<Resource> {
        let restart = |unit: &str| vec![UnitTrigger { unit: unit.to_owned(), effect: UnitEffect::Restart }];
        let members: Vec<_> = at.cluster.database_members().iter().map(|h| h.address.to_string()).collect();
        let listen = SocketAddr::new(at.host.address, group::GROUP_PORT).to_string();
        let configuration = render(
            include_str!("garbd.cnf.j2"),
            context! {
                cluster => at.cluster.name.as_str(), members => members.join(","), listen, times => group::TIMING_OPTIONS,
                encryption => group::encryption_options(CERTIFICATE_DIR, CERTIFICATE_NAME), state => STATE_DIRECTORY,
            },
        );
        let unit = |template: &str| {
            let port = group::GROUP_PORT;
            render(template, context! { account => ACCOUNT, state => STATE_DIRECTORY, unit => UNIT, port })
        };
        let path = |name: &str| format!("/etc/systemd/system/{name}");
        let (path_unit, service_unit) =
            (format!("{LONE_ARBITRATOR_UNIT}.path"), format!("{LONE_ARBITRATOR_UNIT}.service"));
        vec![
            Resource::package("galera-arbitrator-4"),
            Resource::User { name: ACCOUNT.to_owned() },
            directory(CERTIFICATE_DIR, "root", ACCOUNT, 0o755),
            Resource::Certificate(credentials::certificate(
                at,
                (CERTIFICATE_DIR, CERTIFICATE_NAME),
                ACCOUNT,
                format!("{}.{}", at.host.name, at.cluster.name),
                restart(UNIT),
            )),
            plain_file(&format!("{CERTIFICATE_DIR}/garbd.cnf"), configuration, restart(UNIT)),
            plain_file(&path(UNIT), unit(include_str!("quorate-arbitrator.service.j2")), restart(UNIT)),
            plain_file(&path(&service_unit), unit(include_str!("quorate-arbitrator-alone.service.j2")), vec![]),
            plain_file(&path(&path_unit), unit(include_str!("quorate-arbitrator-alone.path.j2")), restart(&path_unit)),
            plain_file(
                &path(WATCH_UNIT),
                unit(include_str!("quorate-arbitrator-watch.service.j2")),
                restart(WATCH_UNIT),
            ),
            Resource::Unit { name: PACKAGED_UNIT.to_owned(), enabled: false, active: false },
            Resource::Unit { name: UNIT.to_owned(), enabled: true, active: true },
            Resource::Unit { name: path_unit, enabled: true, active: true },
            Resource::Unit { name: WATCH_UNIT.to_owned(), enabled: true, active: true },
        ]
    }

    fn ports(&self, _cluster: &Cluster, _host: &Host) -> Vec<Port> {
        vec![Port::Tcp(group::GROUP_PORT, Caller::Peers)]
    }
}

impl FailureModel for Arbitrator {
    fn failure_modes(&self, _cluster: &Cluster, _host: &Host, _part: &str) -> Vec<Fault> {
        unit_failures(UNIT, None)
    }
}

impl Monitoring for Arbitrator {
    fn probes(&self, cluster: &Cluster, _host: &Host) -> Vec<Probe> {
        let members = mode::galera_members(cluster);
        let agents = members.iter().map(|h| SocketAddr::new(h.address, AGENT_PORT)).collect();
        vec![probe(ID, "vote", ProbeKind::Arbitrator { unit: UNIT.to_owned(), agents })]
    }

    fn readiness_probes(&self, _cluster: &Cluster, _host: &Host) -> Vec<Probe> {
        // Joining depends on the members, which may still be bootstrapping.
        let kind = ProbeKind::Unit { unit: UNIT.to_owned() };
        vec![Probe { component: ID.to_owned(), name: "unit".to_owned(), kind }]
    }
}

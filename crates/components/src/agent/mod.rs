//! The agent: a small daemon on every host that answers the health checks of HAProxy and keepalived, such as whether
//! the local database is the writer or the local gateway is serving.

pub(crate) mod forwarder;
mod network;
pub(crate) mod recovery;

use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;

use minijinja::context;
use model::{Cluster, DatabaseMode, Host, HostName};
use wire::{AGENT_PORT, Fault, Probe, ProbeKind, Resource, UnitEffect, UnitTrigger};

use crate::component::*;
use crate::database::galera::group;
use crate::database::replication::{self, membership};
use crate::database::{external, maxscale, mode, server};
use crate::platform::installer;
use crate::reach::{self, external_balancer, published};
use crate::registry::servers;
use crate::shared::agent_config::{self, Config};
use crate::shared::credentials::{self, AGENT_CERTIFICATE_DIR, agent_certificate};
use crate::shared::ids::{self, AGENT as ID, ENDPOINT};
use crate::shared::units::AGENT as UNIT;
use crate::shared::{Catalog, directory, memo, placement, plain_file, probe, render, services};
use crate::{link, notify, watchdog};

pub struct Agent(pub Catalog);
declare_component!(Agent, DESCRIPTOR, [Membership, Disruption, FailureModel, Monitoring]);

pub const CONFIGURATION: &str = "/etc/quorate/agent.json";
/// The hardware watchdog's timeout on a host that manages a replicated database: systemd must respond within it. It is
/// much longer than the lease, and longer than load can stall PID 1.
const WATCHDOG_TIMEOUT_S: u32 = 20;

const DESCRIPTOR: Descriptor = Descriptor {
    messages: Messages { english: include_str!("words/en.ftl"), chinese: include_str!("words/zh-CN.ftl") },
    order: Order {
        after: &[ids::NAMES, ids::IDENTITY],
        // The agent controls a replicated database's server, which must be installed but not started by its package.
        after_configuring: &[ids::REPLICATION],
        ..Order::ANY
    },
    gauges: &[Gauge::new(
        "quorate_network_impaired",
        "Whether packet loss, an MTU black hole or flapping is attributed to this host.",
    )],
    // The agent's refusals come from the database's membership plan.
    refusals_are_per_host: false,
    // systemd keeps the socket for the next agent.
    processes: &["quorate", "systemd"],
    ..Descriptor::stateless(ID, Rollout::OneByOne)
};

impl Component for Agent {
    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        cluster.hosts.iter().collect()
    }

    fn desired(&self, at: HostFacts<'_>) -> Vec<Resource> {
        let restart = || vec![UnitTrigger { unit: UNIT.to_owned(), effect: UnitEffect::Restart }];
        let file = |path: &str, content: String| plain_file(path, content, restart());
        let runs_recovery = recovery::runs_on(at.cluster, at.host);
        let has_external_servers = installer::served_endpoints(self.0, at.cluster, at.host).next().is_some()
            || services::has_unmanaged(at.cluster, at.host);
        let runs_forwarder = forwarder::runs_on(at.cluster, at.host);
        let mut binary_triggers = restart();
        binary_triggers.extend(runs_forwarder.then(forwarder::restart_trigger));
        binary_triggers.extend(runs_recovery.then(recovery::restart_trigger));
        binary_triggers.extend(notify::restart_trigger(at.cluster, at.host));
        let watchdog = watchdog::config(at.cluster, at.host);
        binary_triggers.extend(watchdog.is_some().then(watchdog::restart_trigger));
        let mut resources = vec![
            Resource::User { name: credentials::AGENT_ACCOUNT.to_owned() },
            directory(AGENT_CERTIFICATE_DIR, "root", credentials::AGENT_ACCOUNT, 0o750),
            Resource::Certificate(credentials::certificate(
                at,
                (AGENT_CERTIFICATE_DIR, "agent"),
                credentials::AGENT_ACCOUNT,
                format!("agent.{}.{}", at.host.name, at.cluster.name),
                restart(),
            )),
            Resource::Program { touches: binary_triggers },
            file(CONFIGURATION, configuration(self.0, at)),
            file(
                "/etc/systemd/system/quorate-agent.service",
                render(
                    include_str!("quorate-agent.service.j2"),
                    context! {
                        replicated => replication::agent_settings(at).is_some(), data_dir => server::DATA_DIR,
                        reset_s => WATCHDOG_TIMEOUT_S, notes => has_external_servers,
                        witness => servers::witness_settings(at).is_some(),
                    },
                ),
            ),
        ];
        // The agent's account owns these files, so it must be created first.
        resources.extend(external::probe_files(at.cluster, at.host));
        resources.extend(maxscale::password_file(at.cluster, at.host));
        // The agent uses the forwarder only if that already listens.
        if runs_forwarder {
            resources.extend(forwarder::desired());
        }
        resources.push(Resource::Unit { name: UNIT.to_owned(), enabled: true, active: true });
        if runs_recovery {
            resources.extend(recovery::desired(at));
        }
        resources.extend(notify::desired(at));
        resources.extend(watchdog.iter().flat_map(watchdog::desired));
        resources
    }

    fn ports(&self, cluster: &Cluster, host: &Host) -> Vec<Port> {
        let forwarder = forwarder::runs_on(cluster, host).then(|| Port::Tcp(forwarder::ADDRESS.port(), Caller::Host));
        std::iter::once(Port::Tcp(AGENT_PORT, Caller::Peers)).chain(forwarder).collect()
    }
}

impl Membership for Agent {
    fn plan(&self, view: ClusterFacts<'_>) -> MembershipPlan {
        // An agent must not take over a server whose data is not from this cluster.
        if !mode::is_replicated(view.cluster) {
            return MembershipPlan::default();
        }
        let foreign =
            |host: &HostName| membership::facts(view, host).is_some_and(|f| membership::foreign_schemas(f).is_some());
        let mut starts = membership::decide(view).starts;
        // The agent stops a former single server, which must then become the primary at once.
        let former_single = membership::former_single_server(view);
        starts.retain(|host, start| match start {
            Start::Refused(_) => foreign(host),
            Start::Deferred(_) => former_single.as_ref() == Some(host),
            _ => false,
        });
        MembershipPlan {
            starts,
            start_prerequisites: former_single.map(|_| &[ids::ETCD][..]),
            ..MembershipPlan::default()
        }
    }
}

impl Disruption for Agent {
    /// A primary keeps its lease while its agent is restarted.
    fn restarts_transparently(&self, cluster: &Cluster) -> bool {
        cluster.database.as_ref().is_some_and(|d| matches!(d.mode, DatabaseMode::Replication(_)))
    }

    fn vip_roles(&self, cluster: &Cluster) -> VipRoles {
        // A replicated database's primary holds its own virtual IP. The agents need not know other addresses yet.
        let moves = mode::primary_vips(cluster).any(|(endpoint, _)| endpoint.former);
        VipRoles { assigns: true, serves: moves, redirects: false }
    }
}

impl FailureModel for Agent {
    fn failure_modes(&self, _cluster: &Cluster, _host: &Host, _part: &str) -> Vec<Fault> {
        unit_failures(UNIT, None)
    }
}

impl Monitoring for Agent {
    fn probes(&self, cluster: &Cluster, host: &Host) -> Vec<Probe> {
        // Every host probes the published endpoints, under a separate component name so that a failed endpoint does not
        // count against every agent.
        let mut probes = self.readiness_probes(cluster, host);
        probes.extend(
            published(self.0, cluster)
                .into_iter()
                .filter(|p| !placement::cannot_probe(cluster, p.endpoint, host))
                .map(|p| p.probe),
        );
        probes.extend(external_balancer::backend_probes_from(self.0, cluster, Some(host)));
        if !network::peers(self.0, cluster, host).is_empty() {
            probes.push(probe(ID, wire::network::PROBE, ProbeKind::NetworkQuality));
        }
        // A member that refuses writes still votes but cannot be the writer, like a member without its agent.
        if mode::galera_members(cluster).iter().any(|h| h.name == host.name) {
            probes.push(probe(ID, "writable", ProbeKind::GaleraWritable));
        }
        probes
    }

    fn readiness_probes(&self, _cluster: &Cluster, host: &Host) -> Vec<Probe> {
        vec![probe(ID, "answers", ProbeKind::Agent { address: SocketAddr::new(host.address, AGENT_PORT) })]
    }

    fn agent_probes(&self, _cluster: &Cluster, _host: &Host) -> Vec<(Option<HealthCheck>, Probe)> {
        // Reading the agent's metrics already proves that it answers.
        vec![]
    }

    fn alert_rules(&self, cluster: &Cluster) -> Vec<AlertRule> {
        // Any probe warning makes `status` report a degraded cluster. A missing Galera member has alerts of its own.
        let expression = format!("quorate_probe_warning{{code!=\"{}\"}} == 1", group::REDUCED_GROUP_CODE);
        let mut rules = vec![AlertRule::warning("warning", 300, expression)];
        if cluster.hosts.len() >= network::MIN_GROUP_SIZE {
            let expression = "quorate_network_impaired == 1".to_owned();
            rules.push(AlertRule::warning("network-impaired", 30, expression));
        }
        if cluster.database_members().len() > 1 {
            let expression = format!("max({}) == 1", wire::database::pause::METRIC);
            rules.push(AlertRule::warning("failover-paused", 60, expression));
        }
        rules
    }
}

/// The agent's configuration: the same probes that `status` uses, grouped by the health check that they decide.
fn configuration(catalog: Catalog, at: HostFacts<'_>) -> String {
    let components: Vec<_> = catalog.on_host(at.cluster, at.host).collect();
    let mut probes: BTreeMap<Option<HealthCheck>, Vec<Probe>> = BTreeMap::new();
    for (verdict, probe) in components.iter().flat_map(|c| c.monitoring().agent_probes(at.cluster, at.host)) {
        // The agent tests its own reachability, database contents need root, and an interface note is not a metric.
        let is_excluded = matches!(
            probe.kind,
            ProbeKind::Reached { .. }
                | ProbeKind::Schemas { .. }
                | ProbeKind::CutOffLoads
                | ProbeKind::Import
                | ProbeKind::TimeZone
                | ProbeKind::Interface { .. }
        );
        // `reach` probes the published ports.
        let is_port = probe.component == ENDPOINT && !matches!(probe.kind, ProbeKind::Holds { .. });
        if !is_port && !is_excluded {
            probes.entry(verdict).or_default().push(probe);
        }
    }
    let reach = reach::agent_settings(catalog, at.cluster, at.host);
    probes.entry(None).or_default().extend(reach::balancer_probes(catalog, at.cluster).filter(|_| reach.is_some()));
    // Define the health checks of components on other hosts too. They answer that this host lacks the component.
    let first_host_probes =
        |c: &&dyn Component| c.hosts(at.cluster).first().map(|host| c.monitoring().agent_probes(at.cluster, host));
    let all_health_checks = memo::get(at.cluster, "agent.verdicts", || {
        catalog.all().iter().filter_map(first_host_probes).flatten().map(|(verdict, _)| verdict).collect::<Vec<_>>()
    });
    let health_checks: BTreeSet<HealthCheck> =
        all_health_checks.iter().chain(probes.keys()).copied().flatten().collect();
    let mut take_probes = |verdict| probes.remove(&verdict).unwrap_or_default();
    let metric = |id: &str, m: &Metric| agent_config::Metric {
        component: id.to_owned(),
        name: m.name.to_owned(),
        help: m.help.to_owned(),
        reading: m.reading.to_owned(),
    };
    let writer = |h: &&Host| agent_config::Writer { name: h.name.to_string(), address: h.address };
    let reserve = server::reserved_login(at.cluster, at.host).map(|(address, account)| {
        let (ca, certificate, key) = agent_certificate();
        agent_config::ReservedAccess { address, account: account.to_owned(), ca, certificate, key }
    });
    agent_config::to_json(&Config {
        host: at.host.name.to_string(),
        cluster: at.cluster.name.to_string(),
        listen: SocketAddr::new(at.host.address, AGENT_PORT),
        database: take_probes(Some(model::DATABASE)),
        writers: mode::galera_members(at.cluster).iter().map(writer).collect(),
        replication: replication::agent_settings(at),
        reach,
        links: link::monitored_links(at.cluster, at.host),
        network_peers: network::peers(catalog, at.cluster, at.host),
        reserve,
        bootstrap_witness: servers::witness_settings(at),
        behind_maxscale: mode::uses_maxscale(at.cluster),
        maxscale: maxscale::settings(at.cluster, at.host),
        verdicts: health_checks
            .into_iter()
            .filter(|verdict| *verdict != model::DATABASE)
            .map(|verdict| (verdict.to_owned(), take_probes(Some(verdict))))
            .collect(),
        others: take_probes(None),
        metrics: components.iter().flat_map(|c| c.descriptor().metrics.iter().map(|m| metric(c.id(), m))).collect(),
    })
}

//! An example component with a package, a file, a unit, a port and a probe.

use components::installed::Package;
use components::{
    AlertRule, Caller, Capability, Component, Descriptor, FailureModel, HealthCheck, HostFacts, Messages, Metric,
    Monitoring, Order, Port, Rollout, Rule, plain_file, render, unit_failures,
};
use minijinja::context;
use model::{Cluster, Host, Role};
use wire::{Fault, Probe, ProbeKind, Resource, UnitEffect, UnitTrigger};

pub struct Cache;
components::declare_component!(Cache, DESCRIPTOR, [FailureModel, Monitoring]);

const ID: &str = "cache";
const UNIT: &str = "redis-server.service";
const PORT: u16 = 6379;

const DESCRIPTOR: Descriptor = Descriptor {
    messages: Messages { english: include_str!("words/en.ftl"), chinese: include_str!("words/zh-CN.ftl") },
    packages: &[Package {
        units: &[UNIT],
        programs: &["redis-cli"],
        // The accounts and directories that the package's install scripts create, for hosts that use an engine image.
        accounts: "u redis - \"Redis\" /var/lib/redis\n",
        directories: "d /etc/redis 0755 root root -\nd /var/lib/redis 0750 redis redis -\n",
        ..Package::plain("redis-server")
    }],
    order: Order { before_everywhere: &[components::SERVICE], ..Order::ANY },
    endpoints: &[(ID, Capability::Ingress)],
    processes: &["redis-server"],
    metrics: &[Metric { name: "quorate_cache_items", help: "Number of cached entries.", reading: "items" }],
    ..Descriptor::stateless(ID, Rollout::OneByOne)
};

impl Component for Cache {
    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        cluster.hosts.iter().filter(|h| h.roles.contains(&Role::Gateway)).collect()
    }

    fn desired(&self, host_facts: HostFacts<'_>) -> Vec<Resource> {
        let content = render(
            include_str!("redis.conf.j2"),
            context! { address => host_facts.host.address.to_string(), port => PORT },
        );
        let restart = UnitTrigger { unit: UNIT.to_owned(), effect: UnitEffect::Restart };
        vec![
            Resource::package("redis-server"),
            plain_file("/etc/redis/redis.conf", content, vec![restart]),
            Resource::Unit { name: UNIT.to_owned(), enabled: true, active: true },
        ]
    }

    fn ports(&self, _cluster: &Cluster, _host: &Host) -> Vec<Port> {
        vec![Port::Tcp(PORT, Caller::Peers)]
    }
}

impl FailureModel for Cache {
    fn rules(&self, cluster: &Cluster) -> Vec<(Capability, Rule)> {
        // The component affects users because it has an endpoint. Without one, it would have no rule.
        let up = |host: &&Host| Rule::Up { component: ID.to_owned(), host: host.name.clone() };
        vec![(Capability::Ingress, Rule::Any(self.hosts(cluster).iter().map(up).collect()))]
    }

    fn failure_modes(&self, _cluster: &Cluster, _host: &Host, _part: &str) -> Vec<Fault> {
        unit_failures(UNIT, None)
    }
}

impl Monitoring for Cache {
    fn probes(&self, _cluster: &Cluster, host: &Host) -> Vec<Probe> {
        let count = "return 'items=' .. redis.call('dbsize')";
        let run = ["redis-cli", "-h", &host.address.to_string(), "eval", count, "0"].map(str::to_owned).to_vec();
        let kind = ProbeKind::Prints { run, text: "items=".to_owned(), input: None };
        vec![Probe { component: ID.to_owned(), name: "answers".to_owned(), kind }]
    }

    fn agent_probes(&self, cluster: &Cluster, host: &Host) -> Vec<(Option<HealthCheck>, Probe)> {
        self.probes(cluster, host).into_iter().map(|probe| (Some(ID), probe)).collect()
    }

    fn alert_rules(&self, _cluster: &Cluster) -> Vec<AlertRule> {
        let expression = "quorate_cache_items > 1000000".to_owned();
        vec![AlertRule::warning("full", 60, expression)]
    }
}

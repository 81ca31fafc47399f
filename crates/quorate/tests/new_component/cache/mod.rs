//! A component as its author would write it: a package, a file, a unit, a port, a probe.

use components::installed::Package;
use components::{At, Caller, Capability, Component, Metric, Port, Rollout, Rule, VerdictName, Watch, Words};
use model::{Cluster, Host, Role};
use wire::{Fault, Probe, ProbeKind, Resource, Touch, UnitEffect};

pub struct Cache;

const ID: &str = "cache";
const UNIT: &str = "memcached.service";
const PORT: u16 = 11211;

impl Component for Cache {
    fn id(&self) -> &'static str {
        ID
    }

    fn words(&self) -> Words {
        Words { english: include_str!("words/en.ftl"), chinese: include_str!("words/zh-CN.ftl") }
    }

    fn hosts<'c>(&self, cluster: &'c Cluster) -> Vec<&'c Host> {
        cluster.hosts.iter().filter(|h| h.roles.contains(&Role::Gateway)).collect()
    }

    fn desired(&self, at: At<'_>) -> Vec<Resource> {
        let (address, port) = (at.host.address.to_string(), PORT.to_string());
        let content = include_str!("memcached.conf").replace("{{ address }}", &address).replace("{{ port }}", &port);
        vec![
            Resource::package("memcached"),
            Resource::File {
                path: "/etc/memcached.conf".into(),
                content,
                owner: "root".to_owned(),
                group: "root".to_owned(),
                mode: 0o644,
                touches: vec![Touch { unit: UNIT.to_owned(), effect: UnitEffect::Restart }],
                later: vec![],
            },
            Resource::Unit { name: UNIT.to_owned(), enabled: true, active: true },
        ]
    }

    fn packages(&self) -> Vec<Package> {
        vec![Package { units: &[UNIT], programs: &["memcached-tool"], ..Package::plain("memcached") }]
    }

    fn before_everywhere(&self) -> &'static [&'static str] {
        &[components::SERVICE]
    }

    fn rollout(&self) -> Rollout {
        Rollout::OneByOne
    }

    fn rules(&self, cluster: &Cluster) -> Vec<(Capability, Rule)> {
        let up = |host: &&Host| Rule::Up { component: ID.to_owned(), host: host.name.clone() };
        vec![(Capability::Ingress, Rule::Any(self.hosts(cluster).iter().map(up).collect()))]
    }

    fn failures(&self, _cluster: &Cluster, _host: &Host) -> Vec<Fault> {
        vec![Fault::Stop { unit: UNIT.to_owned() }]
    }

    fn probes(&self, _cluster: &Cluster, host: &Host) -> Vec<Probe> {
        let run = ["memcached-tool", &format!("{}:{PORT}", host.address), "stats"].map(str::to_owned).to_vec();
        let kind = ProbeKind::Prints { run, text: "uptime".to_owned(), input: None };
        vec![Probe { component: ID.to_owned(), name: "answers".to_owned(), kind }]
    }

    fn watched(&self, cluster: &Cluster, host: &Host) -> Vec<(Option<VerdictName>, Probe)> {
        self.probes(cluster, host).into_iter().map(|probe| (Some(ID), probe)).collect()
    }

    fn endpoints(&self) -> &'static [(&'static str, Capability)] {
        &[(ID, Capability::Ingress)]
    }

    fn metrics(&self) -> &'static [Metric] {
        &[Metric { name: "quorate_cache_items", help: "Entries that it holds.", reading: "curr_items" }]
    }

    fn watches(&self, _cluster: &Cluster) -> Vec<Watch> {
        let expression = "quorate_cache_items > 1000000".to_owned();
        vec![Watch { name: "full", expression, hold_s: 60, critical: false }]
    }

    fn ports(&self, _cluster: &Cluster, _host: &Host) -> Vec<Port> {
        vec![Port::Tcp(PORT, Caller::Peers)]
    }

    fn processes(&self) -> &'static [&'static str] {
        &["memcached"]
    }
}

//! Clusters with parts that Quorate does not deploy, either because another installer does or because it cannot yet.

use crate::common;

use components::{Capability, Deployable, HostFacts, Order};
use model::Cluster;
use wire::Resource;

const CLOUDPODS_4: &str = include_str!("../../../examples/cloudpods-4.yaml");
const CLOUDPODS_5: &str = include_str!("../../../examples/cloudpods-5.yaml");
const BALANCED: &str = include_str!("../../../examples/replication-balanced.yaml");
const RANCHER: &str = include_str!("../../../examples/rancher-1.6.yaml");
const RAINBOND: &str = include_str!("../../../examples/rainbond-5.17.yaml");

fn parse(text: &str) -> Cluster {
    model::parse(text).unwrap_or_else(|problems| panic!("{problems}"))
}

/// The hosts that a component runs on.
fn hosts(cluster: &Cluster, component: &str) -> String {
    let hosts = components::by_id(component).unwrap().hosts(cluster);
    hosts.iter().map(|h| h.name.as_str()).collect::<Vec<_>>().join(" ")
}

/// Every resource of every component.
fn resources(cluster: &Cluster) -> Vec<(&'static str, Resource)> {
    let mut found = Vec::new();
    for host in &cluster.hosts {
        let facts = common::facts(host);
        for component in components::all().iter().filter(|c| c.hosts(cluster).iter().any(|h| h.name == host.name)) {
            let desired = component.desired(HostFacts { cluster, host, facts: &facts });
            found.extend(desired.into_iter().map(|r| (component.id(), r)));
        }
    }
    found
}

#[test]
fn a_single_host_database_has_a_hosts_entry_and_no_balancer() {
    let cluster = parse(&CLOUDPODS_4.replace(" by: platform,", ""));
    assert_eq!(hosts(&cluster, "mariadb"), "node4");
    assert_eq!(hosts(&cluster, "balancer"), "", "clients connect directly");
    assert_eq!(hosts(&cluster, "vip"), "node1 node2 node3", "the platform's address alone");
    assert_eq!(hosts(&cluster, "etcd"), "node1 node2 node3");
    let named = resources(&cluster).into_iter().find_map(|(_, r)| match r {
        Resource::Block { content, .. } => content.lines().find(|l| l.contains("db.example.com")).map(str::to_owned),
        _ => None,
    });
    assert_eq!(named.as_deref(), Some("10.88.0.14 database.cloudpods-4 db.example.com"));
}

#[test]
fn components_of_other_installers_are_never_deployed() {
    for text in [CLOUDPODS_4, RAINBOND] {
        let cluster = parse(text);
        assert!(components::undeployable(&cluster).is_empty());
        for component in components::all() {
            let elsewhere = ["platform", "compute", "service", "outside", "listeners"].contains(&component.id());
            for host in component.hosts(&cluster) {
                let expected = if elsewhere { Deployable::External } else { Deployable::Supported };
                assert_eq!(component.deployable(&cluster, host), expected, "{}", component.id());
            }
        }
        let others = resources(&cluster).into_iter().find(|(c, _)| ["platform", "compute", "service"].contains(c));
        assert_eq!(others, None);
    }
}

#[test]
fn kubernetes_without_a_version_is_not_deployable() {
    let cluster = parse(&CLOUDPODS_4.replace("cloudpods, version: 3.11.9", "kubernetes").replace(" by: platform,", ""));
    let later: Vec<_> = components::undeployable(&cluster).iter().map(|(c, hosts)| (c.id(), hosts.len())).collect();
    assert_eq!(later, [("platform", 3), ("compute", 3)]);
}

#[test]
fn a_replicated_database_needs_no_keepalived_or_balancer_by_default() {
    let cluster = parse(&CLOUDPODS_5.replace(" by: platform,", ""));
    assert_eq!(hosts(&cluster, "replication"), "db1 db2");
    assert_eq!(hosts(&cluster, "vip"), "node1 node2 node3");
    assert_eq!(
        (hosts(&cluster, "balancer"), hosts(&cluster, "galera"), hosts(&cluster, "mariadb")),
        Default::default()
    );
}

#[test]
fn a_replicated_database_gets_balancers_on_request() {
    let cluster = parse(BALANCED);
    assert_eq!((hosts(&cluster, "balancer"), hosts(&cluster, "vip")), ("node4 node5".into(), "node4 node5".into()));
    let piloted = resources(&cluster).into_iter().any(|(_, r)| matches!(r, Resource::Piloted { address: Some(_), .. }));
    assert!(!piloted, "no agent holds the address of the database");
    let ports = components::by_id("balancer").unwrap().ports(&cluster, cluster.host(&"node4".into()).unwrap());
    assert_eq!(ports, [components::Port::Tcp(3306, components::Caller::Clients); 2]);
    let probes =
        components::by_id("balancer").unwrap().monitoring().probes(&cluster, cluster.host(&"node4".into()).unwrap());
    assert_eq!(probes.iter().map(|p| p.name.as_str()).collect::<Vec<_>>(), ["writer", "reader"]);
}

#[test]
fn capabilities_include_their_transitive_dependencies() {
    use Capability::{Control, Coordination, Database, Ingress, Reads, Workloads};
    let foundation = |text: &str, capability| {
        components::with_dependencies(&parse(text), capability).into_iter().collect::<Vec<_>>()
    };
    assert_eq!(foundation(CLOUDPODS_5, Control), [Control, Coordination, Database, Ingress]);
    assert_eq!(foundation(CLOUDPODS_5, Database), [Coordination, Database], "replication needs etcd's quorum");
    assert_eq!(foundation(BALANCED, Reads), [Coordination, Reads], "a replica without a source gets no reads");
    assert_eq!(foundation(CLOUDPODS_4, Database), [Database]);
    assert_eq!(foundation(RANCHER, Control), [Control, Database, Ingress], "Rancher 1.6 keeps nothing in etcd");
    assert_eq!(foundation(RANCHER, Workloads), [Workloads]);
    // With an address of its own, the control plane does not need the gateways.
    let own = CLOUDPODS_5.replace(
        "- { name: database,",
        "- { name: control, vip: 10.88.0.102, ports: [6443] }\n    - { name: database,",
    );
    assert_eq!(foundation(&own, Control), [Control, Coordination, Database]);
}

#[test]
fn capability_rules_refer_only_to_hosts_that_run_the_component() {
    for text in [CLOUDPODS_4, CLOUDPODS_5, BALANCED, RANCHER, RAINBOND] {
        let cluster = parse(text);
        for (capability, rule) in components::capabilities(&cluster) {
            for (leaf, host) in rule.leaves() {
                let component = components::by_leaf(leaf).unwrap_or_else(|| panic!("{leaf}"));
                let runs = component.hosts(&cluster).iter().any(|h| h.name == *host);
                assert!(runs, "{}: {leaf} does not run on {host}", capability.id());
            }
        }
    }
}

/// A misspelt identifier would silently impose no order.
#[test]
fn ordering_constraints_refer_to_existing_components() {
    for component in components::all() {
        let Order {
            before,
            before_everywhere,
            after,
            after_everywhere,
            after_configuring,
            after_upgrade_of: after_replacing,
            ..
        } = component.descriptor().order;
        for id in [before, before_everywhere, after, after_everywhere, after_configuring, after_replacing].concat() {
            assert!(components::by_id(id).is_some(), "{} names {id}", component.id());
        }
    }
}

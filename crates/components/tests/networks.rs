//! Host configuration and refusals for virtual IPs on a service network.

use crate::common::facts;
use components::{ClusterFacts, HostFacts, Start};
use model::{Cluster, Preset};
use wire::{Resource, Traffic};

fn cluster(replacements: &[(&str, &str)]) -> Cluster {
    let example = model::preset(Preset::Networks).to_owned();
    model::parse(&replacements.iter().fold(example, |text, (from, to)| text.replace(from, to))).unwrap()
}

/// The content of a file on the first host.
fn file(cluster: &Cluster, wanted: &str) -> String {
    let (host, facts) = (&cluster.hosts[0], &facts(&cluster.hosts[0]));
    let mut all = components::components_on_host(cluster, host)
        .flat_map(|component| component.desired(HostFacts { cluster, host, facts }));
    let content = |resource| match resource {
        Resource::File { path, content, .. } if path.ends_with(wanted) => Some(content),
        _ => None,
    };
    all.find_map(content).unwrap()
}

#[test]
fn each_vip_and_its_vrrp_traffic_use_the_interface_of_its_network() {
    let mixed = cluster(&[("replication:", "galera:"), ("10.88.1.101", "10.88.0.101")]);
    let settings = file(&mixed, "keepalived.conf");
    let instances: Vec<_> = settings.split("\nvrrp_instance ").skip(1).collect();
    assert_eq!(instances.len(), 2);
    for (instance, (interface, network)) in instances.iter().zip([("bond0.1", "10.88.1"), ("ens3", "10.88.0")]) {
        let expected = [
            format!("interface {interface}\n"),
            format!("unicast_src_ip {network}.11\n"),
            format!(" {network}.12\n"),
            format!("/32 dev {interface}\n"),
        ];
        assert!(expected.iter().all(|line| instance.contains(line)), "{instance}");
    }
    assert!(file(&mixed, "keepalived.service.d/quorate.conf").contains("del 10.88.1.100/32 dev bond0.1\n"));

    let agent: components::agent_config::Config = serde_json::from_str(&file(&cluster(&[]), "agent.json")).unwrap();
    assert_eq!(agent.replication.unwrap().vip.unwrap().interface, "bond0.1");
    let links: Vec<_> = agent.links.iter().map(|link| format!("{} {}", link.address, link.peers["node3"])).collect();
    assert_eq!(links, ["10.88.1.11 10.88.1.13", "10.88.0.11 10.88.0.13"]);
}

#[test]
fn the_service_network_gets_no_cluster_port_and_no_brick_access() {
    let storage = ("  database:\n", "  storage: { glusterfs: { tls: false } }\n  database:\n");
    let cluster = cluster(&[("gateway, database]", "gateway, database, storage]"), storage]);
    let peer = "10.88.1.12".parse().unwrap();
    let openings = components::firewall_rules(&cluster, &cluster.hosts[0]).into_iter();
    let admitted: Vec<_> =
        openings.filter(|opening| opening.from.contains(&peer)).map(|opening| opening.what).collect();
    assert_eq!(admitted, [Traffic::Vrrp, Traffic::Tcp([wire::AGENT_PORT].into())]);
    assert!(file(&cluster, "brick.vol").contains("brick.allow 10.88.0.0/24\n"));
}

#[test]
fn a_host_without_its_service_address_is_refused() {
    let cluster = cluster(&[]);
    let mut facts: std::collections::BTreeMap<_, _> =
        cluster.hosts.iter().map(|h| (h.name.clone(), facts(h))).collect();
    facts.get_mut(&"node2".into()).unwrap().interfaces.pop();
    let view = ClusterFacts { cluster: &cluster, facts: &facts, recover_with: None };
    let starts = components::by_id(components::LINK).unwrap().membership().plan(view).starts;
    assert_eq!(starts.len(), 1);
    assert!(matches!(&starts[&"node2".into()], Start::Refused(note) if note.code == "link-address-missing"));
}

#[test]
fn gateways_bind_a_shared_lvs_port_once_on_each_network() {
    let director =
        "    - { name: lb1, address: 10.88.0.21, serviceAddresses: [10.88.1.21], roles: [balancer] }\n  endpoints:\n";
    let shop = "- { name: shop, vip: 10.88.1.102, ports: [80], through: lvs }\n    - { name: database, vip";
    for platform in ["vip: 10.88.0.100, through: lvs", "vip: 10.88.1.100, through: lvs"] {
        let edits = [("  endpoints:\n", director), ("vip: 10.88.1.100", platform), ("- { name: database, vip", shop)];
        let settings = file(&cluster(&edits), "gateway/haproxy.cfg");
        for address in ["10.88.0.11", "10.88.1.11"] {
            assert_eq!(settings.matches(&format!("bind {address}:80 ")).count(), 1, "{settings}");
        }
    }
}

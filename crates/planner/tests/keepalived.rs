//! Every keepalived configuration defines what it references, including those used while a virtual IP changes.

use std::collections::BTreeSet;

use model::{Cluster, Host};
use planner::vip_change::{overlap_cluster, overlap_steps};
use wire::{Facts, Resource};

/// Combinations of gateway roles and endpoint options, with virtual IPs that end in these numbers.
fn variants(platform: u8, database: u8) -> Vec<Cluster> {
    let mut clusters = Vec::new();
    for gateways in [&[1, 2, 3][..], &[1, 2], &[3]] {
        let host = |n: u8| {
            let gateway = if gateways.contains(&n) { ", gateway" } else { "" };
            format!("{{ name: node{n}, address: 10.88.0.1{n}, roles: [control, database{gateway}] }}")
        };
        let hosts = [1, 2, 3].map(host).join(", ");
        for platform_options in ["", ", vrid: 7", ", tls: {}"] {
            for database_options in [
                "",
                ", through: haproxy, ports: [3309]",
                ", through: haproxy, ports: [3309], candidates: [node2, node3]",
            ] {
                let text = format!(
                    "apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata: {{ name: demo }}
spec:
  ssh: {{ user: root }}
  networks: [{{ name: lan, cidr: 10.88.0.0/24 }}]
  hosts: [{hosts}]
  endpoints:
    - {{ name: platform, vip: 10.88.0.{platform}{platform_options} }}
    - {{ name: database, vip: 10.88.0.{database}{database_options} }}
  database: {{ replication: {{}} }}
"
                );
                clusters.push(model::parse(&text).unwrap());
            }
        }
    }
    clusters
}

fn configuration(cluster: &Cluster, host: &Host) -> String {
    let facts = Facts::default();
    let resources = components::by_id("vip").unwrap().desired(components::HostFacts { cluster, host, facts: &facts });
    let content = resources.into_iter().find_map(|resource| match resource {
        Resource::File { path, content, .. } if path.ends_with("keepalived.conf") => Some(content),
        _ => None,
    });
    content.unwrap()
}

fn assert_complete(cluster: &Cluster) {
    for host in components::by_id("vip").unwrap().hosts(cluster) {
        let text = configuration(cluster, host);
        let words: Vec<&str> = text.split_whitespace().filter(|word| *word != "{").collect();
        let values = |keyword: &str| words.windows(2).filter(|w| w[0] == keyword).map(|w| w[1]).collect::<Vec<_>>();
        let distinct = |keyword: &str| values(keyword).into_iter().collect::<BTreeSet<_>>();
        assert!(!values("track_script").is_empty(), "{text}");
        let blocks = words.split(|word| *word == "track_script").skip(1);
        let tracked: BTreeSet<_> = blocks.flat_map(|it| it.iter().copied().take_while(|word| *word != "}")).collect();
        assert_eq!(tracked, distinct("vrrp_script"), "{text}");
        for keyword in ["vrrp_script", "vrrp_instance", "virtual_router_id", "virtual_ipaddress"] {
            assert_eq!(values(keyword).len(), distinct(keyword).len(), "duplicate {keyword}: {text}");
        }
    }
}

/// keepalived's check scripts query the agents, which must already know the endpoint unless they are updated first.
fn assert_agents_can_answer(before: &Cluster, transition: &Cluster) {
    if overlap_steps(transition).only.contains(&"agent".to_owned()) {
        return;
    }
    let known = components::by_id("vip").unwrap().monitoring().elections(before);
    for former in transition.endpoints.iter().filter(|e| e.former) {
        let (_, new) = transition.vips().find(|(e, _)| e.name == former.name && !e.former).unwrap();
        let name = format!("vip-{}", former.name);
        let mut agents = known.iter().filter(|choice| choice.name == name).flat_map(|choice| &choice.candidates);
        assert!(agents.any(|agent| new.candidates.iter().any(|host| host.as_str() == agent.host)), "{transition:?}");
    }
}

#[test]
fn keepalived_configs_have_no_undefined_or_duplicate_names() {
    let edited = [variants(110, 101), variants(100, 111), variants(110, 111)].concat();
    edited.iter().for_each(assert_complete);
    let mut transitions = 0;
    for before in variants(100, 101) {
        for transition in edited.iter().filter_map(|after| overlap_cluster(&before, after)) {
            assert_complete(&transition);
            assert_agents_can_answer(&before, &transition);
            transitions += 1;
        }
    }
    assert!(transitions > 500, "{transitions}");
}

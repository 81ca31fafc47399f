//! The agent parses the configuration that the `agent` component renders, with no missing or extra fields.

#![allow(clippy::unwrap_used, clippy::panic)] // helpers of tests, not only the tests themselves

use components::HostFacts;
use model::{Cluster, Host, Preset};
use wire::{Facts, Interface, Resource};

fn rendered_config(cluster: &Cluster, host: &Host) -> String {
    let interfaces = vec![Interface { name: "ens3".to_owned(), addresses: vec![(host.address, 24)] }];
    let facts = Facts { interfaces, ..Facts::default() };
    let desired = components::by_id("agent").unwrap().desired(HostFacts { cluster, host, facts: &facts });
    let file = |resource: Resource| match resource {
        Resource::File { path, content, .. } if path.ends_with(agent::CONFIG_FILE) => Some(content),
        _ => None,
    };
    desired.into_iter().find_map(file).unwrap()
}

#[test]
fn the_rendered_configuration_round_trips() {
    let replicated = include_str!("../../../examples/replication-balanced.yaml");
    for text in [model::preset(Preset::Single), model::preset(Preset::FiveNode), replicated] {
        let cluster = model::parse(text).unwrap();
        for host in &cluster.hosts {
            let text = rendered_config(&cluster, host);
            let config: agent::Config = serde_json::from_str(&text).unwrap();
            let written: serde_json::Value = serde_json::from_str(&text).unwrap();
            assert_eq!(written, serde_json::to_value(&config).unwrap(), "{} {}", cluster.name, host.name);
        }
    }
}

//! Alertmanager's inhibition rules for the exported alerts.

use std::collections::BTreeSet;

use model::{Cluster, HostName};
use serde_json::{Value, json};
use survival::inhibition::{Inhibition, Scope, inhibitions};

/// The `inhibit_rules` section of Alertmanager's configuration, with one rule on each line.
pub fn alertmanager(cluster: &Cluster) -> String {
    let rules = inhibitions(cluster).into_iter().map(|it| format!("  - {}\n", rule(&it, &cluster.name)));
    format!("inhibit_rules:\n{}", rules.collect::<String>())
}

fn rule(Inhibition { sources, scope, targets }: &Inhibition, cluster: &str) -> Value {
    // Names of alerts and hosts need no escaping.
    let matchers = |names: &BTreeSet<String>| {
        let names = Vec::from_iter(names.iter().map(String::as_str)).join("|");
        vec![format!("cluster=\"{cluster}\""), format!("alertname=~\"{names}\"")]
    };
    let mut source = matchers(sources);
    if let Scope::Hosts(hosts) = scope {
        source.push(format!("host=~\"{}\"", Vec::from_iter(hosts.iter().map(HostName::as_str)).join("|")));
    }
    let equal = if *scope == Scope::SameHost { &["cluster", "instance"][..] } else { &["cluster"] };
    json!({ "source_matchers": source, "target_matchers": matchers(targets), "equal": equal })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_rule_is_limited_to_its_cluster_and_to_the_hosts_of_its_scope() {
        let text = alertmanager(&model::parse(model::preset(model::Preset::ThreeNode)).unwrap());
        let rules: Vec<Value> = text.lines().skip(1).map(|line| serde_json::from_str(&line[4..]).unwrap()).collect();
        for matchers in rules.iter().flat_map(|rule| [&rule["source_matchers"], &rule["target_matchers"]]) {
            assert_eq!(matchers[0], "cluster=\"demo\"");
        }
        let with_source =
            |name| rules.iter().find(|rule| rule["source_matchers"][1].to_string().contains(name)).unwrap();
        assert_eq!(with_source("HostUnreachable")["source_matchers"][2], "host=~\"node1|node2|node3\"");
        assert_eq!(with_source("DiskFull")["equal"], json!(["cluster", "instance"]));
    }
}

//! The rules that allow forwarding for the pod network, in the syntax of each firewall.
//!
//! They allow everything from pods, but connections to pods only from the nodes and through Services. Other machines on the
//! network therefore cannot reach a pod by adding a route.

use std::collections::BTreeSet;
use std::net::IpAddr;

use wire::{FirewallRule, Traffic};

/// Each pod network, with the nodes that may connect to it.
pub fn networks(openings: &[FirewallRule]) -> impl Iterator<Item = (&String, &BTreeSet<IpAddr>)> {
    openings.iter().filter_map(|opening| match &opening.what {
        Traffic::Pods(network) => Some((network, &opening.from)),
        _ => None,
    })
}

/// The match expression of each rule.
pub fn nftables(openings: &[FirewallRule]) -> Vec<String> {
    let rules = |(pods, nodes)| {
        [
            format!("ip saddr {{ {} }} ip daddr {pods}", join_set(nodes, ", ")),
            format!("ip daddr {pods} ct status dnat"),
            format!("ip daddr {pods} ct state established,related"),
            format!("ip saddr {pods}"),
        ]
    };
    networks(openings).flat_map(rules).collect()
}

/// The match arguments of each rule.
pub fn iptables(openings: &[FirewallRule]) -> Vec<String> {
    let rules = |(pods, nodes)| {
        [
            format!("-s {pods}"),
            format!("-d {pods} -m conntrack --ctstate RELATED,ESTABLISHED,DNAT"),
            format!("-s {} -d {pods}", join_set(nodes, ",")),
        ]
    };
    networks(openings).flat_map(rules).collect()
}

/// ufw accepts replies by itself, and kube-proxy accepts NodePort traffic in the same chain.
pub fn ufw(openings: &[FirewallRule]) -> Vec<String> {
    let mut rules = Vec::new();
    for (pods, nodes) in networks(openings) {
        rules.push(format!("route allow from {pods}"));
        rules.extend(nodes.iter().map(|node| format!("route allow from {node} to {pods}")));
    }
    rules
}

pub fn join_set<T: ToString>(items: &BTreeSet<T>, separator: &str) -> String {
    items.iter().map(T::to_string).collect::<Vec<_>>().join(separator)
}

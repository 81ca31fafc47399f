//! Firewall frontends, which own a host's rules, and the commands that add persistent rules to each.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

use ipnet::IpNet;
use serde::{Deserialize, Serialize};
use wire::{FirewallRule, Traffic};

use super::ingress;
use super::packet::{IP_IN_IP, Packet, VRRP};
use super::pod_rules::{self, join_set};
use super::rules::Table;

/// The comment that marks Quorate's rules, in frontends that support comments.
pub const RULE_COMMENT: &str = "quorate";

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Frontend {
    Firewalld,
    Ufw,
    /// Rules that were loaded by iptables, by hand or by netfilter-persistent.
    Iptables,
    Nftables,
    /// The DROP policy that Docker sets on the FORWARD chain of iptables.
    Docker,
}

impl Frontend {
    pub fn detect(table: &Table) -> Self {
        let has = |prefix: &str| table.chains.keys().any(|c| c.starts_with(prefix));
        match table.name.as_str() {
            "inet firewalld" => Self::Firewalld,
            "ip filter" | "ip6 filter" if has("ufw") => Self::Ufw,
            "ip filter" | "ip6 filter" if has("INPUT_ZONES") => Self::Firewalld,
            "ip filter" | "ip6 filter" if has("INPUT") => Self::Iptables,
            _ => Self::Nftables,
        }
    }

    /// The frontend that owns the chain that blocks a packet.
    pub fn of_blocking_chain(table: &Table, chain: &str, packet: &Packet) -> Self {
        let has_docker = chain == "FORWARD" && table.chains.contains_key("DOCKER");
        match Self::detect(table) {
            Self::Iptables if has_docker && table.falls_through_to_policy(chain, packet) => Self::Docker,
            frontend => frontend,
        }
    }

    pub fn name(self) -> &'static str {
        match self {
            Self::Firewalld => "firewalld",
            Self::Ufw => "ufw",
            Self::Iptables => "iptables",
            Self::Nftables => "nftables",
            Self::Docker => "Docker",
        }
    }
}

/// The commands that change firewalld's runtime and permanent configuration. A reload would drop VRRP and health checks
/// for long enough to move a virtual IP.
pub fn runtime_and_permanent(arguments: &str) -> [String; 2] {
    ["", " --permanent"].map(|scope| format!("firewall-cmd{scope} {}", arguments.trim_start()))
}

/// The chains or zones to which accept rules must be added.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RuleLocation {
    /// The chains that block traffic, as (table, chain) in the syntax of `nft`.
    pub chains: BTreeSet<(String, String)>,
    /// The firewalld zone of the interface on which the other hosts connect; `None` is the default zone.
    pub zone: Option<String>,
    /// The zone and subnet of each service network's interface.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub service_zones: Vec<(Option<String>, IpNet)>,
    /// The chains that block forwarded traffic.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub forward_chains: BTreeSet<(String, String)>,
    /// firewalld is older than 0.9, which introduced policies.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub lacks_policies: bool,
    /// Quorate's policies that firewalld already has.
    #[serde(skip)]
    pub loaded_policies: BTreeSet<String>,
}

impl RuleLocation {
    pub fn all_chains(&self) -> impl Iterator<Item = &(String, String)> {
        self.chains.union(&self.forward_chains)
    }
}

/// nftables commands that insert accept rules at the top of the blocking chains.
pub fn nft_insert_commands(openings: &[FirewallRule], place: &RuleLocation) -> Vec<String> {
    let mut rules = Vec::new();
    for (table, chain) in &place.forward_chains {
        let insertion = |matcher| format!("insert rule {table} {chain} {matcher} accept comment \"{RULE_COMMENT}\"");
        rules.extend(pod_rules::nftables(openings).into_iter().map(insertion));
    }
    for (table, chain) in &place.chains {
        for opening in openings {
            let matcher = match &opening.what {
                Traffic::Tcp(ports) => format!("tcp dport {{ {} }}", join_set(ports, ", ")),
                Traffic::Udp(ports) => format!("udp dport {{ {} }}", join_set(ports, ", ")),
                Traffic::Vrrp => format!("meta l4proto {VRRP}"),
                Traffic::IpInIp => format!("meta l4proto {IP_IN_IP}"),
                Traffic::PodsToHost(network) => format!("ip saddr {network}"),
                Traffic::Pods(_) => continue,
            };
            for from in by_family(&opening.from) {
                let from = match from.first() {
                    None => String::new(),
                    Some(first) => {
                        let family = if first.is_ipv4() { "ip" } else { "ip6" };
                        format!("{family} saddr {{ {} }} ", join_set(&from, ", "))
                    }
                };
                rules.push(format!("insert rule {table} {chain} {from}{matcher} accept comment \"{RULE_COMMENT}\""));
            }
        }
    }
    rules
}

/// The ufw arguments for each rule. ufw persists a rule, and removes it given `delete` and the same arguments.
pub fn ufw_rules(openings: &[FirewallRule]) -> Vec<Vec<String>> {
    let rule = |from: &str, traffic: &Traffic| match traffic {
        Traffic::Tcp(ports) => format!("allow proto tcp from {from} to any port {}", join_set(ports, ",")),
        Traffic::Udp(ports) => format!("allow proto udp from {from} to any port {}", join_set(ports, ",")),
        Traffic::Vrrp => format!("allow proto vrrp from {from}"),
        Traffic::PodsToHost(network) => format!("allow from {network}"),
        Traffic::IpInIp | Traffic::Pods(_) => String::new(),
    };
    let lines =
        lines_per_source(openings, |from, traffic| rule(&from.map_or("any".to_owned(), |a| a.to_string()), traffic));
    let lines = lines.into_iter().filter(|line| !line.is_empty()).chain(pod_rules::ufw(openings));
    lines.map(|l| l.split(' ').map(str::to_owned).collect()).collect()
}

/// firewalld's rich rules for each zone; `None` is the default zone.
pub fn rules_by_zone(openings: &[FirewallRule], place: &RuleLocation) -> BTreeMap<Option<String>, Vec<String>> {
    let mut zones = BTreeMap::from([(place.zone.clone(), rich_rules(openings))]);
    for (zone, subnet) in &place.service_zones {
        let arriving: Vec<_> = openings.iter().filter(|it| ingress::applies_to_subnet(it, *subnet)).cloned().collect();
        let rules = zones.entry(zone.clone()).or_default();
        let new: Vec<_> = rich_rules(&arriving).into_iter().filter(|rule| !rules.contains(rule)).collect();
        rules.extend(new);
    }
    zones
}

/// Whether a result of [`rules_by_zone`] has a rule in a zone. The `default` zone may appear both by name and as `None`.
pub fn has_rule(zones: &BTreeMap<Option<String>, Vec<String>>, zone: Option<&str>, default: &str, rule: &str) -> bool {
    let mut same = zones.iter().filter(|(name, _)| name.as_deref().unwrap_or(default) == zone.unwrap_or(default));
    same.any(|(_, rules)| rules.iter().any(|it| it == rule))
}

pub fn rich_rules(openings: &[FirewallRule]) -> Vec<String> {
    let rules = lines_per_source(openings, |from, traffic| {
        let from = from.map_or_else(String::new, |address| {
            let family = if address.is_ipv4() { "ipv4" } else { "ipv6" };
            format!("family=\"{family}\" source address=\"{address}\" ")
        });
        let matchers: Vec<String> = match traffic {
            Traffic::Tcp(ports) => ports.iter().map(|p| format!("port port=\"{p}\" protocol=\"tcp\"")).collect(),
            Traffic::Udp(ports) => ports.iter().map(|p| format!("port port=\"{p}\" protocol=\"udp\"")).collect(),
            Traffic::Vrrp => vec!["protocol value=\"vrrp\"".to_owned()],
            Traffic::IpInIp => vec![format!("protocol value=\"{IP_IN_IP}\"")],
            // A zone's rules cover neither forwarding nor the pods' interfaces.
            Traffic::Pods(_) | Traffic::PodsToHost(_) => vec![],
        };
        matchers.iter().map(|matcher| format!("rule {from}{matcher} accept")).collect::<Vec<_>>().join("\n")
    });
    rules.iter().flat_map(|r| r.lines()).map(str::to_owned).collect()
}

pub fn iptables_commands(openings: &[FirewallRule]) -> Vec<String> {
    let mut lines = Vec::new();
    for opening in openings {
        let matcher = match &opening.what {
            Traffic::Tcp(ports) => format!("-p tcp -m multiport --dports {}", join_set(ports, ",")),
            Traffic::Udp(ports) => format!("-p udp -m multiport --dports {}", join_set(ports, ",")),
            Traffic::Vrrp => format!("-p {VRRP}"),
            Traffic::IpInIp => format!("-p {IP_IN_IP}"),
            Traffic::PodsToHost(network) => format!("-s {network}"),
            Traffic::Pods(_) => continue,
        };
        for from in by_family(&opening.from) {
            let program = if from.first().is_some_and(IpAddr::is_ipv6) { "ip6tables" } else { "iptables" };
            let from = if from.is_empty() { String::new() } else { format!("-s {} ", join_set(&from, ",")) };
            lines.push(format!("{program} -I INPUT {from}{matcher} -j ACCEPT"));
        }
    }
    lines
        .extend(pod_rules::iptables(openings).iter().map(|matcher| format!("iptables -I FORWARD {matcher} -j ACCEPT")));
    lines
}

/// One line for each required rule and source address; `None` means any source.
fn lines_per_source(openings: &[FirewallRule], line: impl Fn(Option<&IpAddr>, &Traffic) -> String) -> Vec<String> {
    let mut lines = Vec::new();
    for opening in openings {
        if opening.from.is_empty() {
            lines.push(line(None, &opening.what));
        }
        lines.extend(opening.from.iter().map(|address| line(Some(address), &opening.what)));
    }
    lines
}

/// Groups addresses by family, because a rule covers only one. A single empty set means any source.
fn by_family(from: &BTreeSet<IpAddr>) -> Vec<BTreeSet<IpAddr>> {
    if from.is_empty() {
        return vec![BTreeSet::new()];
    }
    let (v4, v6): (BTreeSet<IpAddr>, BTreeSet<IpAddr>) = from.iter().partition(|a| a.is_ipv4());
    [v4, v6].into_iter().filter(|kind| !kind.is_empty()).collect()
}

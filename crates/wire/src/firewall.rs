//! The traffic that a host must accept, and the part of it that its firewall blocks.

use std::collections::BTreeSet;
use std::net::IpAddr;

use serde::{Deserialize, Serialize};

/// Reading key of a firewall probe: `no` if the rules could not be listed in time.
pub const INSPECTED: &str = "inspected";

/// A firewall rule: traffic that a host must accept.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct FirewallRule {
    pub what: Traffic,
    /// The allowed sources. If empty, any source.
    pub from: BTreeSet<IpAddr>,
    /// Whether the cluster may work without it, as with a port that only some network plugins use.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub optional: bool,
}

impl FirewallRule {
    pub fn required(what: Traffic, from: BTreeSet<IpAddr>) -> Self {
        Self { what, from, optional: false }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Traffic {
    /// New connections to these ports.
    Tcp(BTreeSet<u16>),
    Udp(BTreeSet<u16>),
    /// VRRP between the holders of virtual IPs (IP protocol 112).
    Vrrp,
    /// IP-in-IP tunnels (IP protocol 4).
    IpInIp,
    /// Forwarding for this pod network: everything from it, and connections to it from [`FirewallRule::from`].
    Pods(String),
    /// Connections from this pod network to the host itself.
    PodsToHost(String),
}

/// The required rules whose traffic a host's firewall blocks.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct BlockedTraffic {
    /// The tool that manages the rules: `nftables`, `ufw`, `firewalld`, `iptables` or `Docker`.
    pub by: String,
    pub refused: Vec<FirewallRule>,
    /// The commands that allow this traffic, for the operator to copy.
    pub lines: Vec<String>,
    /// Whether Quorate can add persistent rules to this firewall.
    pub manageable: bool,
}

impl BlockedTraffic {
    /// See [`describe_ports`].
    pub fn describe_ports(&self) -> String {
        describe_ports(&self.refused)
    }

    /// The refused ports and tunnels that only some network plugins use, formatted by [`describe_ports`].
    pub fn plugin_traffic(&self) -> Option<String> {
        let is_for_plugin =
            |it: &&FirewallRule| it.optional && matches!(it.what, Traffic::Tcp(_) | Traffic::Udp(_) | Traffic::IpInIp);
        let rules: Vec<_> = self.refused.iter().filter(is_for_plugin).cloned().collect();
        (!rules.is_empty()).then(|| describe_ports(&rules))
    }

    /// Whether it blocks traffic between cluster hosts, and not only from clients.
    pub fn blocks_cluster_traffic(&self) -> bool {
        self.refused.iter().any(|o| !o.from.is_empty() && !o.optional)
    }
}

/// The ports and protocols of firewall rules, for a message: `2379, 2380, 123/udp, VRRP, 10.244.0.0/16 (FORWARD)`.
pub fn describe_ports(rules: &[FirewallRule]) -> String {
    let (mut ports, mut udp) = (BTreeSet::new(), BTreeSet::<u16>::new());
    let mut others = Vec::new();
    for rule in rules {
        match &rule.what {
            Traffic::Tcp(more) => ports.extend(more),
            Traffic::Udp(more) => udp.extend(more),
            Traffic::Vrrp => others.push("VRRP".to_owned()),
            Traffic::IpInIp => others.push("IP-in-IP".to_owned()),
            Traffic::Pods(network) => others.push(format!("{network} (FORWARD)")),
            Traffic::PodsToHost(network) => others.push(format!("{network} (INPUT)")),
        }
    }
    let ports = ports.iter().map(u16::to_string).chain(udp.iter().map(|port| format!("{port}/udp")));
    ports.chain(others).collect::<Vec<_>>().join(", ")
}

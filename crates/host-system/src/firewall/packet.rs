//! The packets against which firewall rules are evaluated.

use std::collections::BTreeSet;
use std::net::IpAddr;

use ipnet::IpNet;
use wire::kubernetes::BRIDGE;
use wire::{FirewallRule, Traffic};

pub const IP_IN_IP: u8 = 4;
pub const TCP: u8 = 6;
pub const UDP: u8 = 17;
pub const VRRP: u8 = 112;

/// Name prefixes of the interfaces behind which network plugins attach pods.
const POD_INTERFACES: [&str; 7] = [BRIDGE, "cni", "cali", "cilium", "lxc", "kube-", "veth"];
/// Name prefixes of the bridges of other container and VM managers, which carry no pod traffic.
const FOREIGN_BRIDGES: [&str; 3] = ["docker", "podman", "virbr"];
/// Pods use arbitrary ports. This port represents them, because no rule is likely to match it.
const ANY_PORT: u16 = 9;

/// An incoming packet: the first of a connection, or one of a connectionless protocol.
#[derive(Clone, Copy, Debug)]
pub struct Packet {
    /// `None` for an unknown source.
    pub source: Option<IpAddr>,
    /// The host sends the packet to itself.
    pub local: bool,
    pub v6: bool,
    pub protocol: u8,
    /// `None` for VRRP.
    pub port: Option<u16>,
    /// Set for pod traffic. Without a `source`, it comes from any address of the pod network.
    pub pod: Option<PodPacket>,
}

/// Whether a rule or condition matches the packet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Match {
    Yes,
    No,
    Unknown,
}

impl From<bool> for Match {
    fn from(yes: bool) -> Self {
        if yes { Self::Yes } else { Self::No }
    }
}

impl std::ops::Not for Match {
    type Output = Self;

    fn not(self) -> Self {
        match self {
            Self::Yes => Self::No,
            Self::No => Self::Yes,
            Self::Unknown => Self::Unknown,
        }
    }
}

#[derive(Clone, Copy, Debug)]
pub struct PodPacket {
    network: IpNet,
    path: PodRoute,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum PodRoute {
    /// From another node to a local pod.
    Inbound,
    /// From a local pod to a pod on another node.
    Outbound,
    /// From a local pod to the host.
    ToHost,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Side {
    In,
    Out,
}

/// The first packets of the connections that a rule for pod traffic allows; `None` for other rules.
pub fn pod_packets(opening: &FirewallRule, own: &BTreeSet<IpAddr>) -> Option<Vec<Packet>> {
    let (Traffic::Pods(network) | Traffic::PodsToHost(network)) = &opening.what else { return None };
    let network = network.parse().ok()?;
    let packet = |path, source, (protocol, port)| Packet {
        source,
        local: false,
        v6: false,
        protocol,
        port: Some(port),
        pod: Some(PodPacket { network, path }),
    };
    let (tcp, dns) = ((TCP, ANY_PORT), (UDP, net::dns::PORT));
    if matches!(opening.what, Traffic::PodsToHost(_)) {
        return Some(vec![packet(PodRoute::ToHost, None, tcp)]);
    }
    let from_pods = [PodRoute::Inbound, PodRoute::Outbound]
        .into_iter()
        .flat_map(|path| [tcp, dns].map(|to| packet(path, None, to)));
    // API servers call webhooks, and kube-proxy masquerades NodePort traffic, with a node's address.
    let from_nodes = opening.from.difference(own).map(|node| packet(PodRoute::Inbound, Some(*node), tcp));
    Some(from_pods.chain(from_nodes).collect())
}

impl PodPacket {
    pub fn is_forwarded(&self) -> bool {
        self.path != PodRoute::ToHost
    }

    /// Whether a pod's address is in one of these networks. That is unknown if they cover only some pods.
    pub fn is_within(&self, networks: &[IpNet]) -> Match {
        if networks.iter().any(|network| network.contains(&self.network)) {
            Match::Yes
        } else if networks.iter().any(|network| self.network.contains(network)) {
            Match::Unknown
        } else {
            Match::No
        }
    }

    /// Whether the packet passes one of these interfaces. Never `Yes`, because the network plugin is unknown.
    pub fn uses_interface(&self, side: Side, names: &[String]) -> Match {
        let faces_pod = (side == Side::Out) == (self.path == PodRoute::Inbound);
        let possible =
            |name: &String| if faces_pod { may_be_pod_interface(name) } else { name != BRIDGE && !is_foreign(name) };
        if names.iter().any(possible) { Match::Unknown } else { Match::No }
    }
}

fn may_be_pod_interface(name: &str) -> bool {
    let wildcard = name.strip_suffix(['+', '*']);
    POD_INTERFACES
        .iter()
        .any(|prefix| name.starts_with(prefix) || wildcard.is_some_and(|stem| prefix.starts_with(stem)))
}

fn is_foreign(name: &str) -> bool {
    let is_docker_network =
        name.strip_prefix("br-").is_some_and(|id| id.len() == 12 && id.bytes().all(|c| c.is_ascii_hexdigit()));
    name == "lo" || is_docker_network || FOREIGN_BRIDGES.iter().any(|prefix| name.starts_with(prefix))
}

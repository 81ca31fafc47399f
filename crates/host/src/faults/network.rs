//! Drops packets on this host, with dedicated nftables tables that are deleted when the fault is undone.
//!
//! ARP bypasses IP rules, so there are two table families: an isolated host must not answer ARP for its virtual IP.
//! Packets that a peer sends from a virtual IP are matched by MAC address. Only the receiver can drop broadcast and
//! multicast packets selectively, so a partition must be injected on both sides. keepalived's gratuitous ARP uses a
//! packet socket and bypasses the ARP family too, so a fully isolated host also drops it at netdev egress (Linux 5.16
//! or later).

use std::collections::BTreeSet;
use std::net::{IpAddr, Ipv4Addr, UdpSocket};
use std::time::Duration;
use std::{fs, thread};

use host_system::addresses::interface_of;
use host_system::command::{self, DEFAULT_TIMEOUT};
use host_system::network::{self, ArpEntry};
use host_system::{Error, procfs};
use retry::Retry;
use wire::Note;
use wire::fault::{Cut, Direction, FLAP_CYCLE};

use super::{PREFIX, not_undone_error, object_name};

/// How long to wait for the peers' MAC addresses.
const ARP_TIMEOUT: Duration = Duration::from_millis(300);
const SSH_PORT: u16 = 22;
/// The priority of the nftables hooks: before connection tracking and all other rules.
const PRIORITY: i32 = -300;

/// An SSH connection that is exempt from the network partition.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct SshPath {
    operator: IpAddr,
    /// This host's address and port as the operator reaches them.
    local_address: IpAddr,
    port: u16,
    /// The next hop on this host's segment: the operator's machine itself, or a router.
    next_hop: IpAddr,
}

pub fn require_nft() -> Result<(), Error> {
    match command::run("nft", &["--version"], DEFAULT_TIMEOUT) {
        Ok(output) if output.success() => Ok(()),
        _ => Err(Error::Noted(Note::new("fault-no-nft"))),
    }
}

pub fn drop_packets(id: &str, cut: &Cut) -> Result<(), Error> {
    let ssh_paths = cut.except_ssh_of.map(ssh_paths).unwrap_or_default();
    load(id, &ruleset(&object_name(id), cut, &ssh_paths, &mac_addresses(&cut.from), None))?;
    drop_outgoing_arp(id, cut, &ssh_paths);
    Ok(())
}

/// Drops the selected packets from the peers, except SSH: a peer may be the operator's bastion.
pub fn impair(id: &str, selector: &str, peers: &[IpAddr]) -> Result<(), Error> {
    let ssh = format!("tcp dport {} accept", ssh_connection().map_or(SSH_PORT, |(_, _, port)| port));
    let rule = |peer: &IpAddr| format!("{} saddr {peer} {selector} drop", if peer.is_ipv4() { "ip" } else { "ip6" });
    let rules: Vec<_> = std::iter::once(ssh).chain(peers.iter().map(rule)).collect();
    let table = format!("table inet {} {{\n{}}}\n", object_name(id), chain("incoming", "prerouting", &rules));
    command::run_checked("nft", &[&table], DEFAULT_TIMEOUT).map(drop)
}

/// Isolates the host once, briefly.
pub fn flap(id: &str, except_ssh_of: Option<IpAddr>) -> Result<(), Error> {
    drop_packets(id, &Cut { from: vec![], direction: Direction::Both, except_ssh_of })?;
    thread::sleep(FLAP_CYCLE.0);
    remove_tables(id)
}

/// The interface that has a service address, provided that cluster traffic uses another interface.
pub fn dedicated_interface(address: IpAddr, cluster_address: IpAddr) -> Result<String, Error> {
    let own = interface_of(address).filter(|name| Some(name) != interface_of(cluster_address).as_ref());
    own.ok_or_else(|| Error::Noted(Note::new("fault-no-own-link").with("address", address)))
}

/// Drops all packets on one interface.
pub fn cut_link(id: &str, interface: &str, except_ssh_of: Option<IpAddr>) -> Result<(), Error> {
    let all = Cut { from: vec![], direction: Direction::Both, except_ssh_of };
    let ssh_paths = except_ssh_of.map(ssh_paths).unwrap_or_default();
    load(id, &ruleset(&object_name(id), &all, &ssh_paths, &[], Some(interface)))?;
    // Best effort, as in `drop_outgoing_arp`: an older kernel has no egress hook.
    let _ =
        command::run("nft", &[&egress_ruleset(&object_name(id), &[interface.to_owned()], &ssh_paths)], DEFAULT_TIMEOUT);
    Ok(())
}

/// Isolates this host completely, including SSH.
pub fn isolate(id: &str) -> Result<(), Error> {
    let all = Cut { from: vec![], direction: Direction::Both, except_ssh_of: None };
    load(id, &ruleset(&object_name(id), &all, &[], &[], None))?;
    drop_outgoing_arp(id, &all, &[]);
    Ok(())
}

fn load(id: &str, rules: &str) -> Result<(), Error> {
    command::run_checked("nft", &[rules], DEFAULT_TIMEOUT)?;
    if tables()?.iter().filter(|t| t.ends_with(&format!(" {}", object_name(id)))).count() >= 2 {
        return Ok(());
    }
    Err(Error::Other(format!("nftables accepted the tables {} but does not list them", object_name(id))))
}

/// Drops the outgoing ARP packets of a fully isolated host at egress. An older kernel has no such hook; the cut then
/// still works, except that keepalived's gratuitous ARP gets out.
fn drop_outgoing_arp(id: &str, cut: &Cut, ssh_paths: &[SshPath]) {
    let interfaces: Vec<String> = fs::read_dir("/sys/class/net")
        .into_iter()
        .flatten()
        .flatten()
        .map(|entry| entry.file_name().to_string_lossy().into_owned())
        .filter(|interface| interface != "lo")
        .collect();
    if cut.from.is_empty() && cut.direction != Direction::In && !interfaces.is_empty() {
        let _ = command::run("nft", &[&egress_ruleset(&object_name(id), &interfaces, ssh_paths)], DEFAULT_TIMEOUT);
    }
}

fn egress_ruleset(table: &str, interfaces: &[String], ssh_paths: &[SshPath]) -> String {
    let devices: Vec<String> = interfaces.iter().map(|i| format!("\"{i}\"")).collect();
    let mut rules: Vec<String> = ssh_paths
        .iter()
        .filter(|k| k.local_address.is_ipv4() && k.next_hop.is_ipv4())
        .map(|k| format!("arp saddr ip {} arp daddr ip {} accept", k.local_address, k.next_hop))
        .collect();
    rules.push("ether type arp drop".to_owned());
    let rules: String = rules.iter().map(|r| format!("    {r}\n")).collect();
    let devices = nft_set(&devices);
    format!(
        "table netdev {table} {{\n  chain outgoing {{\n    type filter hook egress devices = {devices} priority \
         {PRIORITY}; policy accept;\n{rules}  }}\n}}\n"
    )
}

/// Deletes the fault's tables, if any, and verifies that they are gone.
pub fn remove_tables(id: &str) -> Result<(), Error> {
    let is_fault_table = |table: &String| table.ends_with(&format!(" {}", object_name(id)));
    for table in tables()?.iter().filter(|t| is_fault_table(t)) {
        command::run_checked("nft", &[&format!("delete table {table}")], DEFAULT_TIMEOUT)?;
    }
    tables()?.into_iter().find(is_fault_table).map_or(Ok(()), |table| Err(not_undone_error(format!("table {table}"))))
}

/// The tables of all faults, each with its family. Without nftables there are none.
pub fn tables() -> Result<Vec<String>, Error> {
    if require_nft().is_err() {
        return Ok(vec![]);
    }
    let output = command::run_checked("nft", &["list", "tables"], DEFAULT_TIMEOUT)?;
    let tables = output.stdout.lines().filter_map(|l| l.trim().strip_prefix("table "));
    Ok(tables.filter(|t| t.split(' ').nth(1).is_some_and(|n| n.starts_with(PREFIX))).map(str::to_owned).collect())
}

/// The operator's SSH paths to this host: from the address in the request, and the connection that carried the request.
/// They differ behind a bastion or NAT.
fn ssh_paths(operator: IpAddr) -> Vec<SshPath> {
    let mut paths = BTreeSet::new();
    let port = match ssh_connection() {
        Some((client, own, port)) => {
            paths.insert((client, own, port));
            port
        }
        None => SSH_PORT,
    };
    if let Some(own) = own_address_towards(operator) {
        paths.insert((operator, own, port));
    }
    paths
        .into_iter()
        .map(|(operator, own, port)| SshPath { operator, local_address: own, port, next_hop: next_hop(operator) })
        .collect()
}

/// `SSH_CONNECTION` of this process or of an ancestor, because sudo removes it from the helper's environment.
fn ssh_connection() -> Option<(IpAddr, IpAddr, u16)> {
    let mut ancestry = procfs::ancestry().take_while(|pid| *pid > 1);
    ancestry.find_map(|pid| parse_connection(&procfs::environment_variable(pid, "SSH_CONNECTION")?))
}

/// Parses `SSH_CONNECTION`: client address and port, then server address and port.
fn parse_connection(text: &str) -> Option<(IpAddr, IpAddr, u16)> {
    let fields: Vec<&str> = text.split(' ').collect();
    let [client, _, own, port] = fields.as_slice() else { return None };
    Some((client.parse().ok()?, own.parse().ok()?, port.parse().ok()?))
}

fn own_address_towards(peer: IpAddr) -> Option<IpAddr> {
    let any: IpAddr =
        if peer.is_ipv4() { Ipv4Addr::UNSPECIFIED.into() } else { std::net::Ipv6Addr::UNSPECIFIED.into() };
    let socket = UdpSocket::bind((any, 0)).ok()?;
    // Sends nothing; the kernel only selects the route.
    socket.connect((peer, 9)).ok()?;
    Some(socket.local_addr().ok()?.ip())
}

fn next_hop(peer: IpAddr) -> IpAddr {
    let gateway = || {
        let route = command::run_checked("ip", &["route", "get", &peer.to_string()], DEFAULT_TIMEOUT).ok()?.stdout;
        let mut words = route.split_whitespace();
        words.find(|w| *w == "via")?;
        words.next()?.parse().ok()
    };
    gateway().unwrap_or(peer)
}

/// The MAC addresses that belong exclusively to peers on this host's segment.
fn mac_addresses(peers: &[IpAddr]) -> Vec<String> {
    let peers: BTreeSet<IpAddr> = peers.iter().copied().filter(IpAddr::is_ipv4).collect();
    let Ok(socket) = UdpSocket::bind((Ipv4Addr::UNSPECIFIED, 0)) else { return vec![] };
    for peer in &peers {
        // A packet to the discard port makes the kernel resolve an unknown neighbour.
        let _ = socket.send_to(&[], (*peer, 9));
    }
    let retry = Retry::new(ARP_TIMEOUT, Duration::from_millis(10));
    let (_, macs) = retry.until(|| exclusive_macs(&network::arp_table(), &peers), |(known, _)| *known == peers.len());
    macs
}

/// The number of peers in the ARP table, and the MAC addresses that only peers have. This excludes a router that
/// answers for a peer.
fn exclusive_macs(table: &[ArpEntry], peers: &BTreeSet<IpAddr>) -> (usize, Vec<String>) {
    let resolved = table.iter().filter_map(|entry| Some((entry.address, entry.mac.as_ref()?)));
    let (peer_entries, others): (Vec<_>, Vec<_>) = resolved.partition(|(address, _)| peers.contains(address));
    let macs = peer_entries.iter().map(|(_, mac)| *mac).filter(|mac| others.iter().all(|(_, other)| other != mac));
    (peer_entries.len(), macs.cloned().collect::<BTreeSet<_>>().into_iter().collect())
}

/// The nftables script. Its table names are new, so it replaces no existing rules. `interface` limits a full isolation
/// to one interface.
fn ruleset(table: &str, cut: &Cut, ssh_paths: &[SshPath], macs: &[String], interface: Option<&str>) -> String {
    let (v4, v6): (Vec<IpAddr>, Vec<IpAddr>) = cut.from.iter().copied().partition(|a| a.is_ipv4());
    let mut input = vec!["iifname \"lo\" accept".to_owned()];
    let mut output = vec!["oifname \"lo\" accept".to_owned()];
    let (mut arp_input, mut arp_output) = (vec![], vec![]);
    for SshPath { operator, local_address: own, port, next_hop: next } in ssh_paths {
        let family = if operator.is_ipv4() { "ip" } else { "ip6" };
        input.push(format!("{family} saddr {operator} {family} daddr {own} tcp dport {port} accept"));
        output.push(format!("{family} saddr {own} {family} daddr {operator} tcp sport {port} accept"));
        if next.is_ipv4() {
            // Only for the SSH address, not for a virtual IP that this host may hold.
            arp_input.push(format!("arp saddr ip {next} arp daddr ip {own} accept"));
            arp_output.push(format!("arp saddr ip {own} arp daddr ip {next} accept"));
        } else {
            let neighbours = "icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } accept";
            input.push(neighbours.to_owned());
            output.push(neighbours.to_owned());
        }
    }
    if cut.from.is_empty() {
        let (incoming, outgoing) = ("iifname", "oifname");
        for (rules, key) in
            [(&mut input, incoming), (&mut output, outgoing), (&mut arp_input, incoming), (&mut arp_output, outgoing)]
        {
            rules.push(interface.map_or_else(|| "drop".to_owned(), |name| format!("{key} \"{name}\" drop")));
        }
    }
    for (family, addresses) in [("ip", &v4), ("ip6", &v6)].into_iter().filter(|(_, a)| !a.is_empty()) {
        let set = nft_set(addresses);
        input.push(format!("{family} saddr {set} drop"));
        output.push(format!("{family} daddr {set} drop"));
    }
    if !v4.is_empty() {
        arp_input.push(format!("arp saddr ip {} drop", nft_set(&v4)));
        arp_output.push(format!("arp daddr ip {} drop", nft_set(&v4)));
    }
    if !macs.is_empty() {
        let set = nft_set(macs);
        input.push(format!("ether saddr {set} drop"));
        arp_input.push(format!("arp saddr ether {set} drop"));
    }
    match cut.direction {
        Direction::Both => {}
        Direction::In => (output, arp_output) = (vec![], vec![]),
        Direction::Out => (input, arp_input) = (vec![], vec![]),
    }
    // Not "input" and "output", so that forwarded packets are dropped as well.
    let ip = [chain("incoming", "prerouting", &input), chain("outgoing", "postrouting", &output)].concat();
    let arp = [chain("incoming", "input", &arp_input), chain("outgoing", "output", &arp_output)].concat();
    format!("table inet {table} {{\n{ip}}}\ntable arp {table} {{\n{arp}}}\n")
}

fn chain(name: &str, hook: &str, rules: &[String]) -> String {
    let rules: String = rules.iter().map(|r| format!("    {r}\n")).collect();
    if rules.is_empty() {
        return String::new();
    }
    format!("  chain {name} {{\n    type filter hook {hook} priority {PRIORITY}; policy accept;\n{rules}  }}\n")
}

fn nft_set(elements: &[impl ToString]) -> String {
    format!("{{ {} }}", elements.iter().map(ToString::to_string).collect::<Vec<_>>().join(", "))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ip(text: &str) -> IpAddr {
        text.parse().unwrap()
    }

    #[test]
    fn all_traffic_is_dropped_except_the_operators_ssh() {
        let cut = Cut { from: vec![], direction: Direction::Both, except_ssh_of: Some(ip("10.0.0.1")) };
        let ssh_paths =
            [SshPath { operator: ip("10.0.0.1"), local_address: ip("10.0.0.11"), port: 22, next_hop: ip("10.0.0.1") }];
        let expected = "\
table inet t {
  chain incoming {
    type filter hook prerouting priority -300; policy accept;
    iifname \"lo\" accept
    ip saddr 10.0.0.1 ip daddr 10.0.0.11 tcp dport 22 accept
    drop
  }
  chain outgoing {
    type filter hook postrouting priority -300; policy accept;
    oifname \"lo\" accept
    ip saddr 10.0.0.11 ip daddr 10.0.0.1 tcp sport 22 accept
    drop
  }
}
table arp t {
  chain incoming {
    type filter hook input priority -300; policy accept;
    arp saddr ip 10.0.0.1 arp daddr ip 10.0.0.11 accept
    drop
  }
  chain outgoing {
    type filter hook output priority -300; policy accept;
    arp saddr ip 10.0.0.11 arp daddr ip 10.0.0.1 accept
    drop
  }
}
";
        assert_eq!(ruleset("t", &cut, &ssh_paths, &[], None), expected);
    }

    #[test]
    fn an_inbound_partition_does_not_drop_outgoing_packets() {
        let from = vec![ip("10.0.0.12"), ip("fd00::2")];
        let cut = Cut { from, direction: Direction::In, except_ssh_of: None };
        let text = ruleset("t", &cut, &[], &["02:00:00:00:00:01".into()], None);
        let expected = "\
table inet t {
  chain incoming {
    type filter hook prerouting priority -300; policy accept;
    iifname \"lo\" accept
    ip saddr { 10.0.0.12 } drop
    ip6 saddr { fd00::2 } drop
    ether saddr { 02:00:00:00:00:01 } drop
  }
}
table arp t {
  chain incoming {
    type filter hook input priority -300; policy accept;
    arp saddr ip { 10.0.0.12 } drop
    arp saddr ether { 02:00:00:00:00:01 } drop
  }
}
";
        assert_eq!(text, expected);
    }

    #[test]
    fn a_link_fault_drops_packets_on_one_interface_only() {
        let cut = Cut { from: vec![], direction: Direction::Both, except_ssh_of: None };
        let text = ruleset("t", &cut, &[], &[], Some("bond0.7"));
        let drops: Vec<_> = text.lines().map(str::trim).filter(|line| line.ends_with("drop")).collect();
        assert_eq!(drops, ["iifname \"bond0.7\" drop", "oifname \"bond0.7\" drop"].repeat(2));
    }

    #[test]
    fn the_mac_of_a_proxy_arp_router_is_not_blocked() {
        let table = [
            ("10.0.0.12", Some("02:00:00:00:00:12")),
            ("10.0.0.13", None),
            ("10.0.0.14", Some("02:00:00:00:00:fe")),
            ("10.0.0.254", Some("02:00:00:00:00:fe")),
        ]
        .map(|(address, mac)| ArpEntry { address: ip(address), mac: mac.map(str::to_owned) });
        let peers = ["10.0.0.12", "10.0.0.13", "10.0.0.14"].map(ip).into();
        assert_eq!(exclusive_macs(&table, &peers), (2, vec!["02:00:00:00:00:12".to_owned()]));
    }

    #[test]
    fn ssh_connection_variable_is_parsed() {
        assert_eq!(parse_connection("10.0.0.1 51000 10.0.0.11 2222"), Some((ip("10.0.0.1"), ip("10.0.0.11"), 2222)));
        assert_eq!(parse_connection("10.0.0.1"), None);
    }
}

//! The host firewall: detects which required traffic it blocks, and adds rules that allow it. An *opening* is a
//! `FirewallRule`: traffic that the cluster needs to be allowed.
//!
//! The active rules are inspected, not the units that load them: those of ufw and nftables exit after loading, and
//! rules may have been loaded by hand. In nftables an accept ends only its own chain and a drop anywhere is final, so a
//! separate table cannot allow anything. Rules are therefore added to the operator's chains, through the frontend that
//! owns them.

mod commands;
mod docker;
mod external_clients;
mod frontends;
mod ingress;
mod iptables;
mod manage;
mod nft;
mod nftables_file;
mod packet;
mod pod_rules;
mod policies;
mod rules;

use std::collections::BTreeSet;
use std::net::IpAddr;

use net::probes::ProbeResult;
use wire::facts::Interface;
use wire::{BlockedTraffic, FirewallRule, HOSTS_ONLY_PREFIX, Note, Traffic};

pub use manage::{apply, ensure_manageable, observe, revert};

use crate::command::{self, DEFAULT_TIMEOUT};
use frontends::{Frontend, RuleLocation};
use packet::{IP_IN_IP, Packet, TCP, UDP, VRRP};
use rules::Table;

/// The traffic that a firewall blocks, and the chains or zones that block it.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Blocked {
    frontend: Frontend,
    refused: Vec<FirewallRule>,
    location: RuleLocation,
}

/// Evaluates the kernel's active rules; `None` if they block none of the openings.
pub fn blocked_traffic(openings: &[FirewallRule]) -> Option<BlockedTraffic> {
    find_blocked(openings).map(to_blocked_traffic)
}

fn to_blocked_traffic(blocked: Blocked) -> BlockedTraffic {
    BlockedTraffic {
        by: blocked.frontend.name().to_owned(),
        lines: blocked.frontend.allow_commands(&blocked.refused, &blocked.location),
        manageable: manage::is_manageable(&blocked),
        refused: blocked.refused,
    }
}

/// [`blocked_traffic`] as a probe. It also reports client ports that are open only to the cluster's hosts.
pub fn probe_allowed(openings: &[FirewallRule], vips: &[IpAddr]) -> ProbeResult {
    let (tables, interfaces) = (active_tables(), crate::addresses::interfaces());
    let own = addresses(&interfaces);
    let in_zone = |blocked| with_zone(blocked, &interfaces, openings);
    let mut seen = ingress::evaluate_per_interface(&tables, &interfaces, openings)
        .map(in_zone)
        .map(to_blocked_traffic)
        .map_or_else(ProbeResult::passed, |refusal| {
            let note = Note::new("firewall-refuses").with("by", &refusal.by).with("what", refusal.describe_ports());
            ProbeResult::failed(note.with("lines", refusal.lines.join("\n")))
        });
    let cluster_addresses = openings.iter().flat_map(|o| &o.from).chain(vips).chain(&own).copied().collect();
    for (port, blocked) in external_clients::cluster_only_ports(&tables, &cluster_addresses, openings) {
        let blocked = in_zone(blocked);
        let lines = blocked.frontend.allow_commands(&blocked.refused, &blocked.location);
        seen = seen.with_reading(&format!("{HOSTS_ONLY_PREFIX}{port}"), lines.join("\n"));
    }
    seen
}

fn describe_blocked(blocked: &Blocked) -> String {
    wire::firewall::describe_ports(&blocked.refused)
}

fn find_blocked(openings: &[FirewallRule]) -> Option<Blocked> {
    let interfaces = crate::addresses::interfaces();
    Some(with_zone(ingress::evaluate_per_interface(&active_tables(), &interfaces, openings)?, &interfaces, openings))
}

fn addresses(interfaces: &[Interface]) -> BTreeSet<IpAddr> {
    interfaces.iter().flat_map(|i| &i.addresses).map(|(address, _)| *address).collect()
}

/// For firewalld, adds the zones of the interfaces on which the other hosts connect.
fn with_zone(mut blocked: Blocked, interfaces: &[Interface], openings: &[FirewallRule]) -> Blocked {
    if blocked.frontend == Frontend::Firewalld {
        let zone = |arrival: ingress::Ingress<'_>| {
            let output = command::run_checked(
                "firewall-cmd",
                &[&format!("--get-zone-of-interface={}", arrival.interface)],
                DEFAULT_TIMEOUT,
            );
            (output.ok().map(|o| o.stdout.trim().to_owned()).filter(|zone| !zone.is_empty()), arrival.subnet)
        };
        let mut zones = ingress::ingress_interfaces(interfaces, openings).into_iter().map(zone);
        blocked.location.zone = zones.next().and_then(|(zone, _)| zone);
        blocked.location.service_zones = zones.collect();
        blocked.location.lacks_policies = policies::are_unsupported(openings);
        blocked.location.loaded_policies = policies::loaded(openings, &blocked.location);
    }
    blocked
}

/// The active filter tables. Those of iptables are read with `iptables-save`, because nft cannot decode all their
/// rules.
fn active_tables() -> Vec<Table> {
    let stdout_of = |program: &str, args: &[&str]| {
        command::run(program, args, DEFAULT_TIMEOUT).map(|o| o.stdout).unwrap_or_default()
    };
    let ruleset = stdout_of("nft", &["-j", "list", "ruleset"]);
    // iptables stores its tables either in nftables or in the legacy backend, which lists them in `/proc`.
    let none_in_nft = ruleset.contains("\"nftables\"") && !ruleset.contains("\"table\"");
    let has_legacy_tables = |list: &str| match std::fs::read(list) {
        Ok(names) => !names.is_empty(),
        Err(error) => error.kind() != std::io::ErrorKind::NotFound,
    };
    if none_in_nft && !["/proc/net/ip_tables_names", "/proc/net/ip6_tables_names"].into_iter().any(has_legacy_tables) {
        return vec![];
    }
    let legacy: Vec<Table> = [("iptables-save", false), ("ip6tables-save", true)]
        .into_iter()
        .filter_map(|(program, v6)| iptables::parse_filter_table(&stdout_of(program, &[]), v6))
        .collect();
    let mut tables = nft::parse_tables(&ruleset);
    tables.retain(|t| legacy.iter().all(|l| l.name != t.name));
    tables.extend(legacy);
    tables
}

/// Clients are assumed to use the same address family as the hosts.
fn uses_ipv6(openings: &[FirewallRule]) -> bool {
    openings.iter().flat_map(|o| &o.from).any(IpAddr::is_ipv6)
}

fn evaluate_tables(tables: &[Table], own: &BTreeSet<IpAddr>, openings: &[FirewallRule]) -> Option<Blocked> {
    let v6 = uses_ipv6(openings);
    let mut place = RuleLocation::default();
    let mut frontend = None;
    // If several firewalls block traffic, only the first is reported until it has been opened.
    let mut refuses = |packet: Packet| {
        let mut refused = false;
        for table in tables {
            let Some(chain) = table.blocking_chain(&packet) else { continue };
            let owner = Frontend::of_blocking_chain(table, chain, &packet);
            // ufw has no syntax for this protocol, and Calico inserts an iptables rule for it.
            if packet.protocol == IP_IN_IP && matches!(owner, Frontend::Ufw | Frontend::Iptables) {
                continue;
            }
            if *frontend.get_or_insert(owner) == owner {
                let forwarded = packet.pod.is_some_and(|pod| pod.is_forwarded());
                let chains = if forwarded { &mut place.forward_chains } else { &mut place.chains };
                chains.insert((table.name.clone(), chain.to_owned()));
                refused = true;
            }
        }
        refused
    };
    let mut refused = Vec::new();
    for opening in openings {
        if let Some(packets) = packet::pod_packets(opening, own) {
            // Each packet may be refused by another chain, so all are evaluated.
            if packets.into_iter().filter(|packet| refuses(*packet)).count() > 0 {
                refused.push(opening.clone());
            }
            continue;
        }
        // Only blocked sources need a rule.
        let mut from = BTreeSet::new();
        let mut refuses_any = |protocol: u8, port: Option<u16>| {
            let packet = |source: Option<IpAddr>| Packet {
                source,
                local: source.is_some_and(|s| own.contains(&s)),
                v6,
                protocol,
                port,
                pod: None,
            };
            let mut refused = opening.from.is_empty() && refuses(packet(None));
            for source in &opening.from {
                if refuses(packet(Some(*source))) {
                    from.insert(*source);
                    refused = true;
                }
            }
            refused
        };
        let mut blocked_ports = |protocol: u8, ports: &BTreeSet<u16>| {
            let ports: BTreeSet<u16> =
                ports.iter().copied().filter(|port| refuses_any(protocol, Some(*port))).collect();
            (!ports.is_empty()).then_some(ports)
        };
        let what = match &opening.what {
            Traffic::Tcp(ports) => blocked_ports(TCP, ports).map(Traffic::Tcp),
            Traffic::Udp(ports) => blocked_ports(UDP, ports).map(Traffic::Udp),
            Traffic::Vrrp => refuses_any(VRRP, None).then_some(Traffic::Vrrp),
            Traffic::IpInIp => refuses_any(IP_IN_IP, None).then_some(Traffic::IpInIp),
            Traffic::Pods(_) | Traffic::PodsToHost(_) => None,
        };
        refused.extend(what.map(|what| FirewallRule { what, from, optional: opening.optional }));
    }
    Some(Blocked { frontend: frontend?, refused, location: place })
}

#[cfg(test)]
mod pod_tests;
#[cfg(test)]
mod tests;

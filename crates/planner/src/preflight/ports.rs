//! Checks for ports that another process uses or a firewall blocks.

use std::collections::{BTreeMap, BTreeSet};
use std::net::{IpAddr, Ipv4Addr};

use components::Port;
use model::{Cluster, Host};
use wire::facts::ListeningSocket;
use wire::query::{self, Query};
use wire::{BlockedTraffic, Facts, Note};

use super::{Check, Severity};

pub(super) fn check(check: &mut Check<'_>) {
    // The cluster's current processes are no conflict: they are removed if the file no longer needs them.
    let before = super::applied(check.facts.values());
    for (host, facts) in check.hosts() {
        let mut ports = needed_ports(check.cluster, host);
        if let Some(before) = &before
            && let Some(old_host) = before.host(&host.name)
        {
            for (port, processes) in needed_ports(before, old_host) {
                ports.entry(port).or_default().extend(processes);
            }
        }
        check_listeners(check, host, facts, &ports);
        check_firewall(check, host, facts);
    }
}

/// The ports that an existing host needs now, and did not need in `before`.
pub(super) fn new_ports(cluster: &Cluster, host: &Host, before: &Cluster) -> BTreeMap<u16, BTreeSet<&'static str>> {
    let Some(old_ports) = before.host(&host.name).map(|old_host| needed_ports(before, old_host)) else {
        return BTreeMap::new();
    };
    needed_ports(cluster, host).into_iter().filter(|(port, _)| !old_ports.contains_key(port)).collect()
}

/// Reports other processes that listen on the newly needed ports.
pub(super) fn check_new_ports(check: &mut Check<'_>) {
    let Some(before) = super::applied(check.facts.values()) else { return };
    for (host, facts) in check.hosts() {
        check_listeners(check, host, facts, &new_ports(check.cluster, host, &before));
    }
}

/// Maps each port of the host's components to the processes that are expected on it.
fn needed_ports(cluster: &Cluster, host: &Host) -> BTreeMap<u16, BTreeSet<&'static str>> {
    let mut ports: BTreeMap<u16, BTreeSet<&'static str>> = BTreeMap::new();
    for component in components::components_on_host(cluster, host) {
        for port in component.ports(cluster, host) {
            if let Port::Tcp(port, _) = port {
                ports.entry(port).or_default().extend(component.descriptor().processes);
            }
        }
    }
    ports
}

/// Reports listeners on a component's ports: an error for an unrelated process, and information for an engine that
/// Quorate will take over.
fn check_listeners(check: &mut Check<'_>, host: &Host, facts: &Facts, ports: &BTreeMap<u16, BTreeSet<&'static str>>) {
    let mut conflicts: BTreeSet<(u16, &str)> = BTreeSet::new();
    let mut engines: BTreeMap<&str, BTreeSet<u16>> = BTreeMap::new();
    for listening in facts.listening.iter().filter(|l| has_conflicting_address(check.cluster, host, l)) {
        let Some(expected) = ports.get(&listening.port) else { continue };
        let process = listening.process.as_str();
        // The process names of a service are unknown, so match its unit.
        let is_own_service = || {
            components::is_health_checked_unit(check.cluster, host, &listening.unit)
                || wire::service::name_from_unit(&listening.unit).is_some_and(|name| {
                    facts.owned.contains(&format!("unit:{}", wire::singleton::lease_controller_unit(name)))
                })
        };
        if expected.is_empty() && (facts.owned.contains(&format!("unit:{}", listening.unit)) || is_own_service()) {
            continue;
        }
        if expected.contains(process) {
            engines.entry(process).or_default().insert(listening.port);
        } else if facts.root && !(process.is_empty() && check.is_cluster_member(facts)) {
            // Without root, process names are unavailable. Missing root is reported separately.
            conflicts.insert((listening.port, process));
        }
    }
    for (port, process) in conflicts {
        let process = if process.is_empty() { "?" } else { process };
        check.add_for_host(
            Severity::Error,
            host,
            Note::new("preflight-port-taken").with("port", port).with("process", process),
        );
    }
    if !check.is_cluster_member(facts) {
        for (process, ports) in engines {
            let note = Note::new("preflight-engine-runs").with("process", process).with("ports", join_ports(ports));
            check.add_for_host(Severity::Info, host, note);
        }
    }
}

/// Whether a listener uses an address that components bind.
fn has_conflicting_address(cluster: &Cluster, host: &Host, listening: &ListeningSocket) -> bool {
    let address = listening.address;
    let bound = |address: IpAddr| host.own_addresses().any(|own| own == address) || cluster.is_vip(address);
    // systemd-resolved has a loopback address of its own.
    let loopback = address.is_loopback() && (address.is_ipv6() || address == Ipv4Addr::LOCALHOST);
    address.is_unspecified() || loopback || bound(address)
}

/// Queries which required traffic the host's firewall blocks.
pub(super) fn query(cluster: &Cluster, host: &Host) -> Query<Option<BlockedTraffic>> {
    query::firewall(components::firewall_rules(cluster, host))
}

fn check_firewall(check: &mut Check<'_>, host: &Host, facts: &Facts) {
    let Some(Some(blocked)) = facts.get(&query(check.cluster, host)) else { return };
    let note = |code: &str| Note::new(code).with("by", &blocked.by).with("what", blocked.describe_ports());
    if check.cluster.firewall == model::Firewall::Managed && blocked.manageable {
        let finding = match blocked.plugin_traffic() {
            Some(traffic) => note("preflight-firewall-plugin-managed").with("traffic", traffic),
            None => note("preflight-firewall-managed"),
        };
        check.add_for_host(Severity::Info, host, finding);
        return;
    }
    // Blocked traffic between hosts prevents groups from forming. If only clients are blocked, they still form.
    let is_managed = check.cluster.firewall == model::Firewall::Managed;
    let step_would_fail = is_managed && blocked.refused.iter().any(|opening| !opening.optional);
    let severity =
        if blocked.blocks_cluster_traffic() || step_would_fail { Severity::Error } else { Severity::Warning };
    let finding = match blocked.plugin_traffic() {
        _ if is_managed => note("preflight-firewall-unmanaged"),
        Some(traffic) => note("preflight-firewall-plugin").with("traffic", traffic),
        None => note("preflight-firewall"),
    };
    check.add_for_host(severity, host, finding.with("lines", blocked.lines.join("\n")));
}

fn join_ports(ports: impl IntoIterator<Item = impl ToString>) -> String {
    ports.into_iter().map(|p| p.to_string()).collect::<Vec<_>>().join(", ")
}

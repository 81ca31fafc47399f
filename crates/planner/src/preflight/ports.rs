//! Ports: taken by others, or shut by a firewall.

use std::collections::{BTreeMap, BTreeSet};
use std::net::{IpAddr, Ipv4Addr};

use components::Port;
use model::{Cluster, Host};
use wire::facts::Listening;
use wire::query::{self, Query};
use wire::{Facts, Note, Refusal};

use super::{Check, Severity};

pub(super) fn check(check: &mut Check<'_>) {
    // What the cluster runs today goes when the file no longer asks for it.
    let before = super::applied(check.facts.values());
    for (host, facts) in check.hosts() {
        let mut ports = needed(check.cluster, host);
        if let Some(before) = &before
            && let Some(was) = before.host(&host.name)
        {
            for (port, processes) in needed(before, was) {
                ports.entry(port).or_default().extend(processes);
            }
        }
        taken(check, host, facts, &ports);
        firewall(check, host, facts);
    }
}

/// The ports that a host of the cluster is to listen on from now on.
pub(super) fn new_ones(cluster: &Cluster, host: &Host, before: &Cluster) -> BTreeMap<u16, BTreeSet<&'static str>> {
    let Some(had) = before.host(&host.name).map(|was| needed(before, was)) else { return BTreeMap::new() };
    needed(cluster, host).into_iter().filter(|(port, _)| !had.contains_key(port)).collect()
}

/// Strangers at those.
pub(super) fn newly_taken(check: &mut Check<'_>) {
    let Some(before) = super::applied(check.facts.values()) else { return };
    for (host, facts) in check.hosts() {
        taken(check, host, facts, &new_ones(check.cluster, host, &before));
    }
}

/// The ports that the host's components listen on → the processes that may be found there.
fn needed(cluster: &Cluster, host: &Host) -> BTreeMap<u16, BTreeSet<&'static str>> {
    let mut ports: BTreeMap<u16, BTreeSet<&'static str>> = BTreeMap::new();
    for component in components::on(cluster, host) {
        for port in component.ports(cluster, host) {
            if let Port::Tcp(port, _) = port {
                ports.entry(port).or_default().extend(component.descriptor().processes);
            }
        }
    }
    ports
}

/// Listeners in the way of a component: an error if the process is a stranger, worth knowing if it is an engine that
/// Quorate did not set up and will.
fn taken(check: &mut Check<'_>, host: &Host, facts: &Facts, ports: &BTreeMap<u16, BTreeSet<&'static str>>) {
    let mut strangers: BTreeSet<(u16, &str)> = BTreeSet::new();
    let mut engines: BTreeMap<&str, BTreeSet<u16>> = BTreeMap::new();
    for listening in facts.listening.iter().filter(|l| in_the_way(check.cluster, host, l)) {
        let Some(expected) = ports.get(&listening.port) else { continue };
        let process = listening.process.as_str();
        // Nobody knows what a service's processes are called.
        let named = || {
            components::service_runs(check.cluster, host, &listening.unit)
                || wire::service::of_unit(&listening.unit)
                    .is_some_and(|name| facts.owned.contains(&format!("unit:{}", wire::singleton::keeper(name))))
        };
        if expected.is_empty() && (facts.owned.contains(&format!("unit:{}", listening.unit)) || named()) {
            continue;
        }
        if expected.contains(process) {
            engines.entry(process).or_default().insert(listening.port);
        } else if facts.root && !(process.is_empty() && check.is_ours(facts)) {
            // Without root no process has a name, and that is a finding of its own.
            strangers.insert((listening.port, process));
        }
    }
    for (port, process) in strangers {
        let process = if process.is_empty() { "?" } else { process };
        check.on(Severity::Error, host, Note::new("preflight-port-taken").with("port", port).with("process", process));
    }
    if !check.is_ours(facts) {
        for (process, ports) in engines {
            let note = Note::new("preflight-engine-runs").with("process", process).with("ports", list(ports));
            check.on(Severity::Info, host, note);
        }
    }
}

/// Whether a listener keeps a component from its port: one on an address that no component binds does not.
fn in_the_way(cluster: &Cluster, host: &Host, listening: &Listening) -> bool {
    let address = listening.address;
    let bound = |address: IpAddr| host.own_addresses().any(|own| own == address) || cluster.is_vip(address);
    // systemd-resolved has a loopback address of its own.
    let loopback = address.is_loopback() && (address.is_ipv6() || address == Ipv4Addr::LOCALHOST);
    address.is_unspecified() || loopback || bound(address)
}

/// What the host's firewall refuses of what the host must let in.
pub(super) fn query(cluster: &Cluster, host: &Host) -> Query<Option<Refusal>> {
    query::firewall(components::openings(cluster, host))
}

fn firewall(check: &mut Check<'_>, host: &Host, facts: &Facts) {
    let Some(Some(refusal)) = facts.get(&query(check.cluster, host)) else { return };
    let note = |code: &str| Note::new(code).with("by", &refusal.by).with("what", refusal.what());
    if check.cluster.firewall == model::Firewall::Managed && refusal.manageable {
        let finding = match refusal.plugin_traffic() {
            Some(traffic) => note("preflight-firewall-plugin-managed").with("traffic", traffic),
            None => note("preflight-firewall-managed"),
        };
        check.on(Severity::Info, host, finding);
        return;
    }
    // Without each other's word no group comes about; without clients there is nobody to see that it has.
    let asked = check.cluster.firewall == model::Firewall::Managed;
    let step_would_fail = asked && refusal.refused.iter().any(|opening| !opening.optional);
    let severity = if refusal.parts_hosts() || step_would_fail { Severity::Error } else { Severity::Warning };
    let finding = match refusal.plugin_traffic() {
        _ if asked => note("preflight-firewall-unmanaged"),
        Some(traffic) => note("preflight-firewall-plugin").with("traffic", traffic),
        None => note("preflight-firewall"),
    };
    check.on(severity, host, finding.with("lines", refusal.lines.join("\n")));
}

fn list(ports: impl IntoIterator<Item = impl ToString>) -> String {
    ports.into_iter().map(|p| p.to_string()).collect::<Vec<_>>().join(", ")
}

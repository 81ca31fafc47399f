//! Whether clients can reach the endpoints, according to probes from other machines rather than a host's own status.

mod balancer;

use std::collections::{BTreeMap, BTreeSet};

use components::release::login_endpoint;
use components::{
    FENCE, MOUNT, PublishedPort, RELEASE, capability_of, gateways_of, link_leaf_for_vip, listener_probe_name,
    published, unreachable_routes,
};
use model::{Capability, Endpoint, EndpointKind, HostName, Owner, Service};
use wire::platform::login;
use wire::{HOSTS_ONLY_PREFIX, Note, ProbeReport, code, reading};

use crate::finding::Finding;
use crate::reports::{ClusterReports, is_link_unconfirmed};

/// Findings for the endpoints of these capabilities and for the relevant services. `from_operator` has the probe
/// results of the operator's machine, if any.
pub(crate) fn findings(
    seen: ClusterReports<'_>,
    from_operator: &[ProbeReport],
    foundation: &BTreeSet<Capability>,
    relevant: &dyn Fn(&Service) -> bool,
) -> Vec<Finding> {
    let mut published_ports = published(seen.cluster);
    let mut endpoints: Vec<&Endpoint> = published_ports.iter().map(|p| p.endpoint).collect();
    endpoints.dedup();
    let expected =
        |e: &Endpoint, port| e.ports_by == Owner::Quorate || seen.is_installed(&listener_probe_name(e, port));
    let is_not_installed = |e: &Endpoint| !e.ports.iter().any(|port| expected(e, *port));
    published_ports.retain(|p| expected(p.endpoint, p.address.port));
    endpoints.retain(|e| {
        foundation.contains(&capability_of(e)) && !(e.address_by == Owner::Platform && is_not_installed(e))
    });
    let found = endpoints.into_iter().flat_map(|e| {
        with_former_address(seen, from_operator, e, endpoint_findings(seen, from_operator, e, &published_ports))
    });
    let services = seen.cluster.services.iter().filter(|service| relevant(service));
    let found = found.chain(services.flat_map(|s| [route_finding(seen, s), singleton_finding(seen, s)]).flatten());
    let found = found.chain(foundation.contains(&Capability::Storage).then(|| mount_finding(seen)).flatten());
    let found =
        found.chain(foundation.contains(&Capability::Artifacts).then(|| bootstrap_source_finding(seen)).flatten());
    let found = found.chain(foundation.contains(&Capability::Platform).then(|| login_finding(seen)).flatten());
    let remarks = seen.cluster.platform_served_endpoints().filter(|e| is_not_installed(e) && !seen.reports.is_empty());
    found.chain(remarks.map(|e| Finding::Remark(Note::new(code::PLATFORM_AWAITED).with("endpoint", &e.name)))).collect()
}

/// Shared storage is lost if no host can write to it, even if its bricks are healthy.
fn mount_finding(seen: ClusterReports<'_>) -> Option<Finding> {
    let mounts = components::hosts_of(seen.cluster, MOUNT);
    let all_fail = !mounts.is_empty() && !mounts.iter().any(|host| seen.is_running(MOUNT, &host.name));
    all_fail.then(|| Finding::Lost(Note::new("mounts-all-fail")))
}

/// The bootstrap pair (two hosts that serve images and packages) is lost if no host reaches it by name. A probe that
/// hangs on a dead resolver may still succeed.
fn bootstrap_source_finding(seen: ClusterReports<'_>) -> Option<Finding> {
    let mut results =
        seen.reports.values().flatten().filter(|r| r.component == components::registry::SOURCES).peekable();
    let fails = |r: &ProbeReport| !r.ok && r.note.as_ref().is_some_and(|note| note.code != code::PROBE_HANGS);
    (results.peek().is_some() && results.all(fails)).then(|| Finding::Lost(Note::new("bootstrap-nowhere")))
}

/// Each host's login probe reaches the pods on that host. Users reach those on the holder of the endpoint's address.
fn login_finding(seen: ClusterReports<'_>) -> Option<Finding> {
    let note_of = |host: &HostName| {
        seen.reports.get(host)?.iter().filter(|report| report.component == RELEASE).find_map(|it| it.note.as_ref())
    };
    let fails =
        |host: &HostName| note_of(host).is_some_and(|it| [login::FAILED, login::DOWN].contains(&it.code.as_str()));
    // If no host can log in, the capability's rule reports the outage.
    if !seen.reports.keys().any(|host| seen.is_running(RELEASE, host)) {
        return None;
    }
    let holders = login_endpoint(seen.cluster).map(|endpoint| holders(seen, endpoint)).unwrap_or_default();
    if !holders.is_empty() && holders.iter().all(|holder| fails(&holder.as_str().into())) {
        return Some(Finding::Lost(Note::new("platform-logins-holder").with("hosts", holders.join(", "))));
    }
    // `ok` with a note means that no login succeeded recently, or that a replica is missing.
    let is_unstable = |host: &HostName| fails(host) || (seen.is_running(RELEASE, host) && note_of(host).is_some());
    seen.reports.keys().any(is_unstable).then(|| Finding::Degraded(Note::new("platform-logins-unsteady")))
}

/// A singleton is lost without an active instance. A standby can take over from a lost host only if fencing works.
fn singleton_finding(seen: ClusterReports<'_>, service: &Service) -> Option<Finding> {
    if !service.is_singleton() {
        return None;
    }
    if components::active_host(service, seen.reports).is_none() {
        return Some(Finding::Lost(Note::new("once-nowhere").with("service", &service.name)));
    }
    let fences = components::hosts_of(seen.cluster, FENCE);
    fences
        .iter()
        .any(|h| seen.reports.contains_key(&h.name) && !seen.is_up(FENCE, &h.name))
        .then_some(Finding::Tolerates(0))
}

/// A service with working servers is lost if the gateways that clients use reach none of them.
fn route_finding(seen: ClusterReports<'_>, service: &Service) -> Option<Finding> {
    let cut_off = |(route, failing): (&model::Route, Vec<&HostName>)| {
        let endpoint = seen.cluster.endpoint(&route.endpoint)?;
        let uses_all_gateways =
            endpoint.lvs.is_some() || !matches!(endpoint.kind, EndpointKind::Vip(_) | EndpointKind::Host { .. });
        let gateways: Vec<String> = match uses_all_gateways {
            true => gateways_of(seen.cluster, endpoint)
                .filter(|h| seen.reports.contains_key(h))
                .map(HostName::to_string)
                .collect(),
            false => holders(seen, endpoint),
        };
        let all_fail =
            !gateways.is_empty() && gateways.iter().all(|gateway| failing.iter().any(|h| h.as_str() == gateway));
        all_fail.then_some(gateways)
    };
    let routes: Vec<_> = unreachable_routes(service, seen.reports).into_iter().map(cut_off).collect();
    let gateways = routes.iter().flatten().next()?.join(", ");
    let note = Note::new("service-cut-off").with("service", &service.name).with("hosts", gateways);
    Some(if routes.iter().all(Option::is_some) { Finding::Lost(note) } else { Finding::Degraded(note) })
}

/// While an address moves, clients are served at the former one until the new one answers.
fn with_former_address(
    seen: ClusterReports<'_>,
    from_operator: &[ProbeReport],
    endpoint: &Endpoint,
    found: Vec<Finding>,
) -> Vec<Finding> {
    let lost = |found: &[Finding]| found.iter().any(|f| matches!(f, Finding::Lost(_)));
    let Some(overlap) = seen.overlap.filter(|_| lost(&found)) else { return found };
    let all = published(overlap);
    let former = |p: &&PublishedPort<'_>| p.endpoint.former && p.endpoint.name == endpoint.name;
    match all.iter().find(former) {
        Some(published_port) if !lost(&endpoint_findings(seen, from_operator, published_port.endpoint, &all)) => {
            let note = Note::new("endpoint-at-former").with("endpoint", &endpoint.name);
            vec![Finding::Degraded(note.with("address", &published_port.address.host))]
        }
        _ => found,
    }
}

fn endpoint_findings(
    seen: ClusterReports<'_>,
    from_operator: &[ProbeReport],
    endpoint: &Endpoint,
    all: &[PublishedPort<'_>],
) -> Vec<Finding> {
    let holders = holders(seen, endpoint);
    let note = |code: &str| Note::new(code).with("endpoint", &endpoint.name);
    if matches!(endpoint.kind, EndpointKind::External { .. }) {
        return balancer::findings(seen, from_operator, endpoint, all);
    }
    if holders.is_empty() {
        // If the endpoint is one host's own address, that host is already reported as unreachable.
        let EndpointKind::Vip(vip) = &endpoint.kind else { return vec![] };
        let unreachable_candidates: Vec<_> =
            vip.candidates.iter().filter(|c| !seen.reports.contains_key(c)).map(HostName::as_str).collect();
        let is_reachable = |published_port: &PublishedPort<'_>| {
            let all_reports = seen.reports.values().map(Vec::as_slice).chain([from_operator]);
            all_reports.flatten().any(|report| report.name == published_port.probe.name && report.ok)
        };
        let mut ports = all.iter().filter(|p| p.endpoint.tag() == endpoint.tag()).peekable();
        // The holder is a host that the operator cannot reach.
        if !unreachable_candidates.is_empty() && ports.peek().is_some() && ports.all(is_reachable) {
            return vec![Finding::Degraded(
                note("vip-holder-unasked").with("hosts", unreachable_candidates.join(", ")),
            )];
        }
        return vec![Finding::Lost(note("vip-no-holder"))];
    }
    let mut findings = Vec::new();
    if holders.len() > 1 {
        findings.push(Finding::Degraded(note("vip-several-holders").with("hosts", holders.join(", "))));
    }
    // Ports in the same state are reported together.
    let mut ports: BTreeMap<PortState, Vec<String>> = BTreeMap::new();
    for published_port in all.iter().filter(|p| p.endpoint.tag() == endpoint.tag()) {
        let state = match port_state(seen, from_operator, published_port, &holders) {
            PortState::NotFromOperator => missing_firewall_rules(seen, published_port, &holders)
                .map_or(PortState::NotFromOperator, PortState::HostsOnly),
            PortState::HolderOnly(hosts) => non_firewall_cause(seen, published_port, &holders, &hosts)
                .map_or(PortState::HolderOnly(hosts), PortState::HolderOnlyBecause),
            PortState::PartlyReachable(hosts) => non_firewall_cause(seen, published_port, &holders, &hosts)
                .map_or(PortState::PartlyReachable(hosts), PortState::PartlyReachableBecause),
            PortState::Blocked if may_be_cut_off(seen, published_port, &holders) => {
                PortState::HolderOnlyBecause((LINK_SUSPECT, String::new()))
            }
            state => state,
        };
        ports.entry(state).or_default().push(published_port.address.port.to_string());
    }
    findings.extend(standby_findings(seen, from_operator, endpoint, all, &holders));
    let holder = holders.join(", ");
    findings.extend(ports.into_iter().filter_map(|(state, ports)| {
        let port_note = |code: &str| note(code).with("holder", &holder).with("ports", ports.join(", "));
        Some(match state {
            PortState::Reachable => return None,
            PortState::Unresponsive => Finding::Lost(note("endpoint-silent").with("holder", &holder)),
            PortState::Blocked => Finding::Lost(port_note("endpoint-shut")),
            PortState::HolderOnly(hosts) => {
                Finding::Lost(port_note("endpoint-unreached").with("hosts", hosts.join(", ")))
            }
            PortState::PartlyReachable(hosts) => {
                Finding::Degraded(port_note("endpoint-missed").with("hosts", hosts.join(", ")))
            }
            PortState::HolderOnlyBecause((code, hosts)) => Finding::Lost(port_note(code).with("hosts", hosts)),
            PortState::PartlyReachableBecause((code, hosts)) => Finding::Degraded(port_note(code).with("hosts", hosts)),
            PortState::HostsOnly(lines) => Finding::Lost(port_note("endpoint-hosts-only").with("lines", lines)),
            PortState::NotFromOperator => Finding::Remark(port_note("endpoint-not-from-here")),
        })
    }));
    findings
}

/// Reports standby hosts of a virtual IP whose firewall would block clients. No probe can test this before a failover.
fn standby_findings(
    seen: ClusterReports<'_>,
    from_operator: &[ProbeReport],
    endpoint: &Endpoint,
    all: &[PublishedPort<'_>],
    holders: &[String],
) -> Vec<Finding> {
    let EndpointKind::Vip(vip) = &endpoint.kind else { return vec![] };
    let ports = || all.iter().filter(|p| p.endpoint.tag() == endpoint.tag());
    // If the operator's machine passes a firewall that admits only cluster hosts, it is a cluster host. The clients may
    // be too.
    let admits_operator = |published_port: &PublishedPort<'_>| {
        missing_firewall_rules(seen, published_port, holders).is_some()
            && from_operator.iter().any(|r| r.name == published_port.probe.name && r.ok)
    };
    if from_operator.is_empty() || ports().any(admits_operator) {
        return vec![];
    }
    let standbys: Vec<_> = vip
        .candidates
        .iter()
        .filter(|h| seen.reports.contains_key(h))
        .map(HostName::to_string)
        .filter(|h| !holders.contains(h))
        .collect();
    let blocked = |host: &String| {
        let lines: Vec<_> = ports()
            .filter_map(|published_port| missing_firewall_rules(seen, published_port, std::slice::from_ref(host)))
            .collect();
        let note = Note::new("endpoint-standby-hosts-only").with("endpoint", &endpoint.name).with("holder", host);
        (!lines.is_empty()).then(|| Finding::Degraded(note.with("lines", lines.join("\n"))))
    };
    let mut findings: Vec<_> = standbys.iter().filter_map(blocked).collect();
    if !findings.is_empty() {
        findings.push(Finding::Tolerates(standbys.len() - findings.len()));
    }
    findings
}

/// The firewall rules that would admit clients, if the holders admit only cluster hosts and no host uses the endpoint.
fn missing_firewall_rules(
    seen: ClusterReports<'_>,
    published_port: &PublishedPort<'_>,
    holders: &[String],
) -> Option<String> {
    if components::used_by_hosts(seen.cluster, published_port.endpoint) {
        return None;
    }
    let reading = format!("{HOSTS_ONLY_PREFIX}{}", published_port.address.port);
    let lines =
        |host: &String| seen.reports.get(&HostName::from(host.as_str()))?.iter().find_map(|r| r.readings.get(&reading));
    holders.iter().map(lines).collect::<Option<Vec<_>>>()?.first().map(|lines| (*lines).clone())
}

/// The hosts that hold the endpoint's address now.
fn holders(seen: ClusterReports<'_>, endpoint: &Endpoint) -> Vec<String> {
    let name = format!("holds-{}", endpoint.tag());
    let holds = |reports: &[ProbeReport]| reports.iter().any(|r| r.name == name && r.holds_vip());
    match &endpoint.kind {
        EndpointKind::Host { host } => seen.reports.get(host).map(|_| host.to_string()).into_iter().collect(),
        _ => seen.reports.iter().filter(|(_, reports)| holds(reports)).map(|(host, _)| host.to_string()).collect(),
    }
}

/// The code of a note, and the affected hosts.
type Cause = (&'static str, String);

const LINK_SUSPECT: &str = "endpoint-link";

/// Whether a holder reaches no peer on the service network of this address.
fn may_be_cut_off(seen: ClusterReports<'_>, published_port: &PublishedPort<'_>, holders: &[String]) -> bool {
    holders.iter().map(|holder| HostName::from(holder.as_str())).any(|host| {
        let link = published_port
            .address
            .socket_addr()
            .and_then(|address| link_leaf_for_vip(seen.cluster, &host, address.ip()));
        link.is_some_and(|link| is_link_unconfirmed(seen, &link, &host))
    })
}

/// Why the `failed` hosts get no answer, if the evidence points away from a firewall.
fn non_firewall_cause(
    seen: ClusterReports<'_>,
    published_port: &PublishedPort<'_>,
    holders: &[String],
    failed: &[String],
) -> Option<Cause> {
    let report = |host: &String, name: &str| seen.reports.get(&host.as_str().into())?.iter().find(|r| r.name == name);
    let is_impaired = |host| report(host, wire::network::PROBE).is_some_and(|r| r.note.is_some());
    let connected = |host| {
        report(host, &published_port.probe.name).is_some_and(|r| r.readings.contains_key(wire::reachability::CONNECTED))
    };
    let code = if holders.iter().any(is_impaired) || failed.iter().all(is_impaired) {
        "endpoint-network"
    } else if failed.iter().all(connected) {
        "endpoint-rejects"
    } else {
        may_be_cut_off(seen, published_port, holders).then_some(LINK_SUSPECT)?
    };
    Some((code, failed.join(", ")))
}

/// The reachability of one port of an endpoint.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum PortState {
    Reachable,
    /// Not even the holder gets a reply.
    Unresponsive,
    /// No other host could probe it in this round, and the other hosts' agents reach none of its holders.
    Blocked,
    /// Only the holder gets a reply. Lists the hosts that get none.
    HolderOnly(Vec<String>),
    /// These hosts get no reply, but other clients do.
    PartlyReachable(Vec<String>),
    /// Like `HolderOnly`, for a known cause other than a firewall.
    HolderOnlyBecause(Cause),
    /// Like `PartlyReachable`, for a known cause other than a firewall.
    PartlyReachableBecause(Cause),
    /// The hosts get a reply, but the holder's firewall blocks all other clients. Has the rules that would admit them.
    HostsOnly(String),
    NotFromOperator,
}

fn port_state(
    seen: ClusterReports<'_>,
    from_operator: &[ProbeReport],
    published_port: &PublishedPort<'_>,
    holders: &[String],
) -> PortState {
    let probe = published_port.probe.name.as_str();
    // A host whose service link is down reaches no holder, which is reported as the fault of that link.
    let is_cut_off = |host: &HostName| {
        let link = published_port
            .address
            .socket_addr()
            .and_then(|address| link_leaf_for_vip(seen.cluster, host, address.ip()));
        link.is_some_and(|link| !seen.is_up(&link, host)) && !holders.iter().any(|holder| holder == host.as_str())
    };
    let probe_ok = |reports: &[ProbeReport]| reports.iter().find(|r| r.name == probe).map(|r| r.ok);
    let results = seen
        .reports
        .iter()
        .filter(|(host, _)| !is_cut_off(host))
        .filter_map(|(host, reports)| Some((host.to_string(), probe_ok(reports)?)));
    let (own, others): (Vec<_>, Vec<_>) = results.partition(|(host, _)| holders.contains(host));
    let (succeeded, failed): (Vec<_>, Vec<_>) = others.into_iter().partition(|(_, ok)| *ok);
    let failed: Vec<String> = failed.into_iter().map(|(host, _)| host).collect();
    let reports_blocked = |host: &String| {
        let mut reports = seen.reports.get(&HostName::from(host.as_str())).into_iter().flatten();
        reports.any(|r| r.list(reading::BLOCKED_PROBES).any(|name| name == probe))
    };
    let blocked = holders.iter().all(reports_blocked);
    let (holder_ok, from_operator) = (own.iter().any(|(_, ok)| *ok), probe_ok(from_operator));
    match (failed.is_empty(), succeeded.is_empty()) {
        (true, true) if !holder_ok && from_operator != Some(true) => PortState::Unresponsive,
        // Hosts that cannot reach each other may all hold the address.
        (true, true) if blocked && from_operator != Some(true) => PortState::Blocked,
        (false, true) if from_operator != Some(true) => {
            if holder_ok {
                PortState::HolderOnly(failed)
            } else {
                PortState::Unresponsive
            }
        }
        (false, _) => PortState::PartlyReachable(failed),
        (true, _) if from_operator == Some(false) => PortState::NotFromOperator,
        (true, _) => PortState::Reachable,
    }
}

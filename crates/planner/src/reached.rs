//! Who gets an answer where clients come: what a host says of itself does not count.

mod balancer;

use std::collections::{BTreeMap, BTreeSet};

use components::{FENCE, MOUNT, Published, behind, gateways_of, link_to, listener, published, routes_cut_off};
use model::{Capability, Endpoint, EndpointKind, HostName, Owner, Service};
use wire::{HOSTS_ONLY, Note, ProbeReport, code};

use crate::health::ClusterReports;
use crate::outage::is_unconfirmed;

/// What follows for whoever needs the endpoint.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Finding {
    /// Nobody gets an answer.
    Lost(Note),
    /// Some do not, or it is to be looked at.
    Wrong(Note),
    /// So many further hosts may fail at most until nobody gets one.
    Tolerates(usize),
    /// Only the operator's machine does not: it may be in another network.
    Remark(Note),
}

/// The endpoints in front of these capabilities, and the relevant services; `here` is what the operator's machine saw, as far as it
/// tried.
pub(crate) fn findings(
    seen: ClusterReports<'_>,
    here: &[ProbeReport],
    foundation: &BTreeSet<Capability>,
    relevant: &dyn Fn(&Service) -> bool,
) -> Vec<Finding> {
    let mut all = published(seen.cluster);
    let mut endpoints: Vec<&Endpoint> = all.iter().map(|p| p.endpoint).collect();
    endpoints.dedup();
    let expected = |e: &Endpoint, port| e.ports_by == Owner::Quorate || seen.installed(&listener(e, port));
    let awaited = |e: &Endpoint| !e.ports.iter().any(|port| expected(e, *port));
    all.retain(|p| expected(p.endpoint, p.address.port));
    endpoints.retain(|e| foundation.contains(&behind(e)) && !(e.address_by == Owner::Platform && awaited(e)));
    let found = endpoints.into_iter().flat_map(|e| moving(seen, here, e, of_endpoint(seen, here, e, &all)));
    let services = seen.cluster.services.iter().filter(|service| relevant(service));
    let found = found.chain(services.flat_map(|s| [of_service(seen, s), of_once(seen, s)]).flatten());
    let found = found.chain(foundation.contains(&Capability::Storage).then(|| of_mounts(seen)).flatten());
    let found = found.chain(foundation.contains(&Capability::Artifacts).then(|| of_sources(seen)).flatten());
    let found = found.chain(foundation.contains(&Capability::Platform).then(|| crate::login::finding(seen)).flatten());
    let remarks = seen.cluster.left_to_platform().filter(|e| awaited(e) && !seen.reports.is_empty());
    found.chain(remarks.map(|e| Finding::Remark(Note::new(code::PLATFORM_AWAITED).with("endpoint", &e.name)))).collect()
}

/// The shared storage is lost where no host can write it, whatever its bricks say.
fn of_mounts(seen: ClusterReports<'_>) -> Option<Finding> {
    let mounts = components::hosts_of(seen.cluster, MOUNT);
    let none = !mounts.is_empty() && !mounts.iter().any(|host| seen.runs(MOUNT, &host.name));
    none.then(|| Finding::Lost(Note::new("mounts-all-fail")))
}

/// The bootstrap pair is lost where its name leads no host to it. Who waits for a dead resolver may still get there.
fn of_sources(seen: ClusterReports<'_>) -> Option<Finding> {
    let mut tried = seen.reports.values().flatten().filter(|r| r.component == components::registry::SOURCES).peekable();
    let fails = |r: &ProbeReport| !r.ok && r.note.as_ref().is_some_and(|note| note.code != code::PROBE_HANGS);
    (tried.peek().is_some() && tried.all(fails)).then(|| Finding::Lost(Note::new("bootstrap-nowhere")))
}

/// Standbys serve nobody, and take over from a host that is lost only through the fences.
fn of_once(seen: ClusterReports<'_>, service: &Service) -> Option<Finding> {
    if !service.runs_once() {
        return None;
    }
    if components::served_by(service, seen.reports).is_none() {
        return Some(Finding::Lost(Note::new("once-nowhere").with("service", &service.name)));
    }
    let fences = components::hosts_of(seen.cluster, FENCE);
    fences
        .iter()
        .any(|h| seen.reports.contains_key(&h.name) && !seen.up(FENCE, &h.name))
        .then_some(Finding::Tolerates(0))
}

/// A service whose servers work is lost where the gateways that clients come to reach none of them.
fn of_service(seen: ClusterReports<'_>, service: &Service) -> Option<Finding> {
    let cut_off = |(route, lacking): (&model::Route, Vec<&HostName>)| {
        let endpoint = seen.cluster.endpoint(&route.endpoint)?;
        let spread =
            endpoint.lvs.is_some() || !matches!(endpoint.kind, EndpointKind::Vip(_) | EndpointKind::Host { .. });
        let gateways: Vec<String> = match spread {
            true => gateways_of(seen.cluster, endpoint)
                .filter(|h| seen.reports.contains_key(h))
                .map(HostName::to_string)
                .collect(),
            false => holders(seen, endpoint),
        };
        let all = !gateways.is_empty() && gateways.iter().all(|gateway| lacking.iter().any(|h| h.as_str() == gateway));
        all.then_some(gateways)
    };
    let routes: Vec<_> = routes_cut_off(service, seen.reports).into_iter().map(cut_off).collect();
    let gateways = routes.iter().flatten().next()?.join(", ");
    let note = Note::new("service-cut-off").with("service", &service.name).with("hosts", gateways);
    Some(if routes.iter().all(Option::is_some) { Finding::Lost(note) } else { Finding::Wrong(note) })
}

/// While an address moves, clients are served at the former one until the new one answers.
fn moving(seen: ClusterReports<'_>, here: &[ProbeReport], endpoint: &Endpoint, found: Vec<Finding>) -> Vec<Finding> {
    let lost = |found: &[Finding]| found.iter().any(|f| matches!(f, Finding::Lost(_)));
    let Some(between) = seen.moving.filter(|_| lost(&found)) else { return found };
    let all = published(between);
    let former = |p: &&Published<'_>| p.endpoint.former && p.endpoint.name == endpoint.name;
    match all.iter().find(former) {
        Some(place) if !lost(&of_endpoint(seen, here, place.endpoint, &all)) => {
            let note = Note::new("endpoint-at-former").with("endpoint", &endpoint.name);
            vec![Finding::Wrong(note.with("address", &place.address.host))]
        }
        _ => found,
    }
}

fn of_endpoint(
    seen: ClusterReports<'_>,
    here: &[ProbeReport],
    endpoint: &Endpoint,
    all: &[Published<'_>],
) -> Vec<Finding> {
    let holders = holders(seen, endpoint);
    let note = |code: &str| Note::new(code).with("endpoint", &endpoint.name);
    if matches!(endpoint.kind, EndpointKind::External { .. }) {
        return balancer::findings(seen, here, endpoint, all);
    }
    if holders.is_empty() {
        // Of one host's own address it is said elsewhere that the host is away.
        let EndpointKind::Vip(vip) = &endpoint.kind else { return vec![] };
        let unasked: Vec<_> =
            vip.candidates.iter().filter(|c| !seen.reports.contains_key(c)).map(HostName::as_str).collect();
        let answers = |place: &Published<'_>| {
            let told = seen.reports.values().map(Vec::as_slice).chain([here]);
            told.flatten().any(|report| report.name == place.probe.name && report.ok)
        };
        let mut ports = all.iter().filter(|p| p.endpoint.tag() == endpoint.tag()).peekable();
        // Clients are served by a host that the operator cannot ask.
        if !unasked.is_empty() && ports.peek().is_some() && ports.all(answers) {
            return vec![Finding::Wrong(note("vip-holder-unasked").with("hosts", unasked.join(", ")))];
        }
        return vec![Finding::Lost(note("vip-no-holder"))];
    }
    let mut findings = Vec::new();
    if holders.len() > 1 {
        findings.push(Finding::Wrong(note("vip-several-holders").with("hosts", holders.join(", "))));
    }
    // Ports with the same fate are said once.
    let mut ports: BTreeMap<Fate, Vec<String>> = BTreeMap::new();
    for place in all.iter().filter(|p| p.endpoint.tag() == endpoint.tag()) {
        let fate = match fate(seen, here, place, &holders) {
            Fate::NotFromHere => hosts_only(seen, place, &holders).map_or(Fate::NotFromHere, Fate::HostsOnly),
            Fate::Unreached(by) => explained(seen, place, &holders, &by).map_or(Fate::Unreached(by), Fate::LostBecause),
            Fate::Missed(by) => explained(seen, place, &holders, &by).map_or(Fate::Missed(by), Fate::MissedBecause),
            Fate::Shut if may_be_cut_off(seen, place, &holders) => Fate::LostBecause((LINK_IN_DOUBT, String::new())),
            fate => fate,
        };
        ports.entry(fate).or_default().push(place.address.port.to_string());
    }
    findings.extend(of_standbys(seen, here, endpoint, all, &holders));
    let holder = holders.join(", ");
    findings.extend(ports.into_iter().filter_map(|(fate, ports)| {
        let at = |code: &str| note(code).with("holder", &holder).with("ports", ports.join(", "));
        Some(match fate {
            Fate::Well => return None,
            Fate::Silent => Finding::Lost(note("endpoint-silent").with("holder", &holder)),
            Fate::Shut => Finding::Lost(at("endpoint-shut")),
            Fate::Unreached(by) => Finding::Lost(at("endpoint-unreached").with("hosts", by.join(", "))),
            Fate::Missed(by) => Finding::Wrong(at("endpoint-missed").with("hosts", by.join(", "))),
            Fate::LostBecause((code, by)) => Finding::Lost(at(code).with("hosts", by)),
            Fate::MissedBecause((code, by)) => Finding::Wrong(at(code).with("hosts", by)),
            Fate::HostsOnly(lines) => Finding::Lost(at("endpoint-hosts-only").with("lines", lines)),
            Fate::NotFromHere => Finding::Remark(at("endpoint-not-from-here")),
        })
    }));
    findings
}

/// Hosts that may get a virtual IP, and would let no client in there. Nobody can try that before they have it.
fn of_standbys(
    seen: ClusterReports<'_>,
    here: &[ProbeReport],
    endpoint: &Endpoint,
    all: &[Published<'_>],
    holders: &[String],
) -> Vec<Finding> {
    let EndpointKind::Vip(vip) = &endpoint.kind else { return vec![] };
    let places = || all.iter().filter(|p| p.endpoint.tag() == endpoint.tag());
    // Whoever gets in past such rules is on one of the hosts, and so may the clients be.
    let within = |place: &Published<'_>| {
        hosts_only(seen, place, holders).is_some() && here.iter().any(|r| r.name == place.probe.name && r.ok)
    };
    if here.is_empty() || places().any(within) {
        return vec![];
    }
    let standbys: Vec<_> = vip
        .candidates
        .iter()
        .filter(|h| seen.reports.contains_key(h))
        .map(HostName::to_string)
        .filter(|h| !holders.contains(h))
        .collect();
    let shut = |host: &String| {
        let lines: Vec<_> = places().filter_map(|place| hosts_only(seen, place, std::slice::from_ref(host))).collect();
        let note = Note::new("endpoint-standby-hosts-only").with("endpoint", &endpoint.name).with("holder", host);
        (!lines.is_empty()).then(|| Finding::Wrong(note.with("lines", lines.join("\n"))))
    };
    let mut findings: Vec<_> = standbys.iter().filter_map(shut).collect();
    if !findings.is_empty() {
        findings.push(Finding::Tolerates(standbys.len() - findings.len()));
    }
    findings
}

/// The lines that would let clients in, where the holders' filters let in the hosts alone and these are no clients.
fn hosts_only(seen: ClusterReports<'_>, place: &Published<'_>, holders: &[String]) -> Option<String> {
    if components::used_by_hosts(seen.cluster, place.endpoint) {
        return None;
    }
    let reading = format!("{HOSTS_ONLY}{}", place.address.port);
    let lines =
        |host: &String| seen.reports.get(&HostName::from(host.as_str()))?.iter().find_map(|r| r.readings.get(&reading));
    holders.iter().map(lines).collect::<Option<Vec<_>>>()?.first().map(|lines| (*lines).clone())
}

/// Who has the endpoint's address now.
pub(crate) fn holders(seen: ClusterReports<'_>, endpoint: &Endpoint) -> Vec<String> {
    let name = format!("holds-{}", endpoint.tag());
    let holds = |reports: &[ProbeReport]| {
        reports.iter().any(|r| r.name == name && r.readings.get("holds").is_some_and(|h| h == "yes"))
    };
    match &endpoint.kind {
        EndpointKind::Host { host } => seen.reports.get(host).map(|_| host.to_string()).into_iter().collect(),
        _ => seen.reports.iter().filter(|(_, reports)| holds(reports)).map(|(host, _)| host.to_string()).collect(),
    }
}

/// The code of a note, and the affected hosts.
type Cause = (&'static str, String);

const LINK_IN_DOUBT: &str = "endpoint-link";

/// Whether a holder reaches no peer on the service network of this address.
fn may_be_cut_off(seen: ClusterReports<'_>, place: &Published<'_>, holders: &[String]) -> bool {
    holders.iter().map(|holder| HostName::from(holder.as_str())).any(|host| {
        let link = place.address.literal().and_then(|address| link_to(seen.cluster, &host, address.ip()));
        link.is_some_and(|link| is_unconfirmed(seen, &link, &host))
    })
}

/// Why the `failed` hosts get no answer, if the evidence points away from a firewall.
fn explained(seen: ClusterReports<'_>, place: &Published<'_>, holders: &[String], failed: &[String]) -> Option<Cause> {
    let report = |host: &String, name: &str| seen.reports.get(&host.as_str().into())?.iter().find(|r| r.name == name);
    let is_impaired = |host| report(host, wire::network::PROBE).is_some_and(|r| r.note.is_some());
    let connected =
        |host| report(host, &place.probe.name).is_some_and(|r| r.readings.contains_key(wire::reach::CONNECTED));
    let code = if holders.iter().any(is_impaired) || failed.iter().all(is_impaired) {
        "endpoint-network"
    } else if failed.iter().all(connected) {
        "endpoint-rejects"
    } else {
        may_be_cut_off(seen, place, holders).then_some(LINK_IN_DOUBT)?
    };
    Some((code, failed.join(", ")))
}

/// How one port fares.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Fate {
    Well,
    /// Not even its holder gets an answer.
    Silent,
    /// Nobody else could try it now, and the agents of the other hosts get through to none of its holders.
    Shut,
    /// Its holder gets one, and nobody else: not these hosts.
    Unreached(Vec<String>),
    /// These hosts get none.
    Missed(Vec<String>),
    /// Like `Unreached`, for a known cause other than a firewall.
    LostBecause(Cause),
    /// Like `Missed`, for such a cause.
    MissedBecause(Cause),
    /// The hosts get one, and the holder's filter lets nobody else in; what opens it.
    HostsOnly(String),
    NotFromHere,
}

fn fate(seen: ClusterReports<'_>, here: &[ProbeReport], place: &Published<'_>, holders: &[String]) -> Fate {
    let probe = place.probe.name.as_str();
    // A host whose service link is down reaches no holder, which is reported as the fault of that link.
    let is_cut_off = |host: &HostName| {
        let link = place.address.literal().and_then(|address| link_to(seen.cluster, host, address.ip()));
        link.is_some_and(|link| !seen.up(&link, host)) && !holders.iter().any(|holder| holder == host.as_str())
    };
    let answered = |reports: &[ProbeReport]| reports.iter().find(|r| r.name == probe).map(|r| r.ok);
    let tried = seen
        .reports
        .iter()
        .filter(|(host, _)| !is_cut_off(host))
        .filter_map(|(host, reports)| Some((host.to_string(), answered(reports)?)));
    let (own, others): (Vec<_>, Vec<_>) = tried.partition(|(host, _)| holders.contains(host));
    let (answered_to, missed): (Vec<_>, Vec<_>) = others.into_iter().partition(|(_, ok)| *ok);
    let missed: Vec<String> = missed.into_iter().map(|(host, _)| host).collect();
    let told_shut = |host: &String| {
        let mut reports = seen.reports.get(&HostName::from(host.as_str())).into_iter().flatten();
        reports.any(|r| r.readings.get("shut").is_some_and(|all| all.split(' ').any(|name| name == probe)))
    };
    let shut = holders.iter().all(told_shut);
    let (itself, here) = (own.iter().any(|(_, ok)| *ok), answered(here));
    match (missed.is_empty(), answered_to.is_empty()) {
        (true, true) if !itself && here != Some(true) => Fate::Silent,
        // Hosts that do not hear each other may all hold the address.
        (true, true) if shut && here != Some(true) => Fate::Shut,
        (false, true) if here != Some(true) => {
            if itself {
                Fate::Unreached(missed)
            } else {
                Fate::Silent
            }
        }
        (false, _) => Fate::Missed(missed),
        (true, _) if here == Some(false) => Fate::NotFromHere,
        (true, _) => Fate::Well,
    }
}

use std::collections::BTreeMap;
use std::net::SocketAddr;

use proptest::prelude::*;

use super::*;
use crate::reach::blocked_vip::{find_successor, is_vip_blocked};

/// Judges with no host in maintenance.
fn evaluate(election: &ElectionGroup, me: &str, reports: &[ReachReport]) -> Evidence {
    super::evaluate(election, me, reports, &BTreeSet::new())
}

const HOSTS: [&str; 3] = ["a", "b", "c"];
const PORTS: [u16; 2] = [80, 443];

fn endpoint(host: &str, port: u16) -> SocketAddr {
    let number = HOSTS.iter().position(|h| *h == host).unwrap();
    format!("10.0.0.{}:{port}", number + 1).parse().unwrap()
}

fn election(hosts: &[&str]) -> ElectionGroup {
    let candidate = |h: &&str| Candidate { host: (*h).to_owned(), doors: PORTS.map(|p| endpoint(h, p)).into() };
    let candidates = hosts.iter().map(candidate).collect();
    ElectionGroup { name: "vip-platform".into(), verdict: "gateway".into(), address: None, by_ports: false, candidates }
}

/// The reports of these hosts. Every probe succeeds unless `shut(source, target, port)` is true.
fn reports(hosts: &[&str], shut: &dyn Fn(&str, &str, u16) -> bool) -> Vec<ReachReport> {
    let report_of = |host: &&str| {
        let all = HOSTS.iter().flat_map(|of| PORTS.map(|port| (*of, port)));
        let tried: BTreeMap<_, _> = all.map(|(of, port)| (endpoint(of, port), !shut(host, of, port))).collect();
        ReachReport {
            host: (*host).to_owned(),
            tried,
            fit: ["vip-platform".to_owned()].into(),
            ..ReachReport::default()
        }
    };
    hosts.iter().map(report_of).collect()
}

/// A firewall on these hosts that blocks all other hosts.
fn filtered(hosts: &'static [&str]) -> impl Fn(&str, &str, u16) -> bool {
    move |by, of, _| by != of && hosts.contains(&of)
}

fn yield_to(by: &str) -> Evidence {
    Evidence::YieldTo(by.to_owned())
}

#[test]
fn an_unreachable_host_yields_to_a_reachable_one() {
    let all = election(&HOSTS);
    let with = |reports: &[ReachReport]| HOSTS.map(|me| evaluate(&all, me, reports));
    let reached = || Evidence::Reached;
    assert_eq!(with(&reports(&HOSTS, &filtered(&[]))), [reached(), reached(), reached()]);
    assert_eq!(with(&reports(&HOSTS, &filtered(&["a"]))), [yield_to("b"), reached(), reached()]);
    assert_eq!(with(&reports(&HOSTS, &filtered(&["a", "b"]))), [yield_to("c"), yield_to("c"), reached()]);
    assert_eq!(
        with(&reports(&HOSTS, &filtered(&["a", "b", "c"]))),
        [reached(), reached(), reached()],
        "clients may get in"
    );
}

#[test]
fn a_host_yields_only_to_a_strict_superset_of_its_reachable_ports() {
    let evaluate = |shut: &dyn Fn(&str, &str, u16) -> bool| evaluate(&election(&HOSTS), "a", &reports(&HOSTS, shut));
    assert_eq!(evaluate(&|by, of, port| by != of && of == "a" && port == 443), yield_to("b"));
    let each_another = |by: &str, of: &str, port| by != of && port == if of == "a" { 443 } else { 80 };
    assert_eq!(evaluate(&each_another), Evidence::Reached);
}

#[test]
fn two_hosts_evaluate_each_other() {
    let pair = election(&["a", "b"]);
    let evaluate = |me, reports: &[ReachReport]| evaluate(&pair, me, reports);
    let seen = reports(&["a", "b"], &filtered(&["a"]));
    assert_eq!((evaluate("a", &seen), evaluate("b", &seen)), (yield_to("b"), Evidence::Reached));
    // Neither host reaches the other, so the peer may be the one that is cut off.
    let cut = reports(&["a", "b"], &filtered(&["a", "b"]));
    assert_eq!(evaluate("a", &cut), Evidence::Reached);
}

#[test]
fn a_host_without_peer_probes_does_not_yield() {
    let all = election(&HOSTS);
    assert_eq!(evaluate(&all, "a", &reports(&["a"], &filtered(&["a"]))), Evidence::Nothing);
    // Agents of an earlier release reply, but have probed nothing.
    let mut seen = reports(&HOSTS, &filtered(&["a"]));
    seen.iter_mut().filter(|t| t.host != "a").for_each(|t| t.tried.clear());
    assert_eq!(evaluate(&all, "a", &seen), Evidence::Nothing);
}

#[test]
fn a_host_in_maintenance_yields_if_another_can_serve() {
    let in_maintenance = |hosts: &[&str]| hosts.iter().map(|h| (*h).to_owned()).collect::<BTreeSet<_>>();
    let with = |reports: &[ReachReport], of: &[&str]| {
        HOSTS.map(|me| super::evaluate(&election(&HOSTS), me, reports, &in_maintenance(of)))
    };
    let reached = || Evidence::Reached;
    let all = reports(&HOSTS, &filtered(&[]));
    assert_eq!(with(&all, &["a"]), [yield_to("b"), reached(), reached()]);
    assert_eq!(with(&all, &["a", "b"]), [yield_to("c"), yield_to("c"), reached()]);
    assert_eq!(with(&all, &HOSTS), [reached(), reached(), reached()], "somebody must");
    // The other hosts are unreachable, and a host in maintenance is better than none.
    assert_eq!(with(&reports(&HOSTS, &filtered(&["b", "c"])), &["a"]), [reached(), yield_to("a"), yield_to("a")]);
}

#[test]
fn a_port_that_peers_do_not_probe_yet_is_ignored() {
    let mut seen = reports(&HOSTS, &filtered(&[]));
    seen.iter_mut().filter(|t| t.host != "a").for_each(|t| t.tried.retain(|endpoint, _| endpoint.port() == 80));
    assert_eq!(evaluate(&election(&HOSTS), "a", &seen), Evidence::Reached);
}

#[test]
fn one_witness_that_gets_through_is_enough() {
    let only_c = |by: &str, of: &str, _| of == "a" && by == "b";
    assert_eq!(evaluate(&election(&HOSTS), "a", &reports(&HOSTS, &only_c)), Evidence::Reached);
}

#[test]
fn no_host_yields_to_an_unfit_host() {
    let mut seen = reports(&HOSTS, &filtered(&["a"]));
    seen.iter_mut().filter(|t| t.host == "b").for_each(|t| t.fit.clear());
    assert_eq!(evaluate(&election(&HOSTS), "a", &seen), yield_to("c"));
    seen.iter_mut().for_each(|t| t.fit.clear());
    assert_eq!(evaluate(&election(&HOSTS), "a", &seen), Evidence::Reached);
}

#[test]
fn ports_without_a_listener_are_no_evidence() {
    // The database of this host is down; the balancer, at the virtual address, is not.
    let down = |_: &str, of: &str, _| of == "a";
    assert_eq!(evaluate(&election(&HOSTS), "a", &reports(&HOSTS, &down)), Evidence::Nothing);
}

#[test]
fn a_port_is_unreachable_only_if_all_peer_probes_fail() {
    let seen = |shut: &dyn Fn(&str, &str, u16) -> bool, hosts: &[&str]| {
        is_port_reachable(endpoint("a", 80), "a", &reports(hosts, shut))
    };
    assert_eq!(seen(&filtered(&["b"]), &HOSTS), Some(true));
    assert_eq!(seen(&filtered(&["a"]), &HOSTS), Some(false));
    assert_eq!(seen(&filtered(&["a"]), &["a"]), None);
    assert_eq!(seen(&|_, of, _| of == "a", &HOSTS), None, "nothing listens");
}

fn candidacies(evidence: &[(u64, Evidence)]) -> Vec<Candidacy> {
    let mut tracker = CandidacyTracker::new(&election(&HOSTS));
    let step = |(at, evidence): &(u64, Evidence)| {
        tracker.observe(evidence.clone(), Duration::from_secs(*at));
        tracker.candidacy.clone()
    };
    evidence.iter().map(step).collect()
}

#[test]
fn a_candidacy_changes_once_the_evidence_has_lasted() {
    use Candidacy::{Eligible, Unknown};
    use Evidence::{Nothing, Reached};
    let yields = || Candidacy::Yields("b".to_owned());
    let out = || yield_to("b");
    assert_eq!(
        candidacies(&[(0, Reached), (1, out()), (3, out()), (4, out())]),
        [Eligible, Eligible, Eligible, yields()]
    );
    assert_eq!(
        candidacies(&[(0, Reached), (1, out()), (3, Reached), (4, out())]),
        [Eligible, Eligible, Eligible, Eligible]
    );
    // Started behind a filter: it never takes the address.
    assert_eq!(candidacies(&[(0, out()), (1, out()), (3, out())]), [Unknown, Unknown, yields()]);
    // Started alone: it becomes eligible after a short wait.
    assert_eq!(candidacies(&[(0, Nothing), (2, Nothing), (3, Nothing)]), [Unknown, Unknown, Eligible]);
    // Its server has just started, and the peers' reports predate that.
    assert_eq!(candidacies(&[(0, Nothing), (3, out()), (4, Reached)]), [Unknown, Unknown, Eligible]);
    // The filter is gone, or the host that it yielded to.
    let back = [(0, out()), (3, out()), (4, Reached), (6, Nothing), (7, Reached)];
    assert_eq!(candidacies(&back), [Unknown, yields(), yields(), yields(), Eligible]);
    assert_eq!(CandidacyTracker::new(&election(&["a"])).candidacy, Eligible, "nobody else could have it");
}

#[test]
fn a_host_that_starts_without_reports_waits_while_another_serves_the_address() {
    use Candidacy::{Eligible, Isolated, Unknown};
    use Evidence::{Nothing, Reached, ServedElsewhere};
    let place: SocketAddr = "10.0.0.100:80".parse().unwrap();
    let election = ElectionGroup { address: Some(place.ip()), ..election(&HOSTS) };
    for (reporting, is_open, holds, expected) in [
        (&HOSTS[..1], true, false, ServedElsewhere),
        (&HOSTS[..1], false, false, Nothing),
        (&HOSTS[..1], true, true, Nothing),
        (&HOSTS[..2], true, false, Reached),
    ] {
        let mut reports = reports(reporting, &|_, _, _| false);
        reports[0].tried.insert(place, is_open);
        reports[0].leads.extend(holds.then(|| election.name.clone()));
        assert_eq!(evaluate(&election, "a", &reports), expected, "{reporting:?} {is_open} {holds}");
    }
    let fails_over = [(0, Nothing), (1, ServedElsewhere), (9, Nothing), (11, ServedElsewhere), (12, Nothing)];
    assert_eq!(candidacies(&fails_over), [Unknown, Isolated, Isolated, Isolated, Isolated]);
    assert_eq!(candidacies(&[(0, ServedElsewhere), (9, Nothing), (12, Nothing)]), [Isolated, Isolated, Eligible]);
    assert_eq!(candidacies(&[(0, ServedElsewhere), (1, Reached)]), [Isolated, Eligible]);
    assert_eq!(
        candidacies(&[(0, Reached), (1, ServedElsewhere), (9, ServedElsewhere)]),
        [Eligible, Eligible, Eligible]
    );
}

#[test]
fn leaving_maintenance_discards_earlier_evidence() {
    let mut tracker = CandidacyTracker::new(&election(&HOSTS));
    let mut take = |at, returns| {
        if returns {
            tracker.stop_yielding();
        }
        tracker.observe(yield_to("b"), Duration::from_secs(at));
        tracker.candidacy.clone()
    };
    assert_eq!(take(0, false), Candidacy::Unknown);
    // The peers' latest probes may predate the start of its servers.
    assert_eq!(take(2, true), Candidacy::Unknown);
    assert_eq!(take(4, false), Candidacy::Unknown);
    assert_eq!(take(5, false), Candidacy::Yields("b".to_owned()));
}

proptest! {
    /// For any reachability, health and maintenance state, at least one fit host does not yield.
    #[test]
    fn at_least_one_fit_host_does_not_yield(
        shut in prop::collection::vec(any::<bool>(), 18),
        fit in prop::collection::vec(any::<bool>(), 3),
        rests in prop::collection::vec(any::<bool>(), 3),
    ) {
        let avoided = HOSTS.iter().zip(&rests).filter(|(_, rests)| **rests).map(|(host, _)| (*host).to_owned()).collect();
        let place = |host: &str| HOSTS.iter().position(|h| *h == host).unwrap();
        let blocked = |by: &str, of: &str, port| {
            by != of && shut[place(by) * 6 + place(of) * 2 + usize::from(port == 443)]
        };
        let mut seen = reports(&HOSTS, &blocked);
        for report in &mut seen {
            if !fit[place(&report.host)] {
                report.fit.clear();
            }
        }
        let stays = |host: &&str| {
            fit[place(host)] && !matches!(super::evaluate(&election(&HOSTS), host, &seen, &avoided), Evidence::YieldTo(_))
        };
        prop_assert!(!fit.contains(&true) || HOSTS.iter().any(stays));
    }
}

#[test]
fn an_outdated_host_releases_an_address_that_has_moved() {
    let address = |text: &str| text.parse().unwrap();
    let election = |a: &str| ElectionGroup { address: Some(address(a)), ..election(&HOSTS) };
    let report = |host: &str, generation, vip: &str, of: &[&str]| ReachReport {
        host: host.into(),
        generation,
        addresses: [(address(vip), of.iter().map(|h| (*h).to_owned()).collect())].into(),
        ..ReachReport::default()
    };
    let (old, new) = ("10.0.0.100", "10.0.0.110");
    let others = [report("b", 3, new, &HOSTS), report("c", 2, old, &HOSTS)];
    assert_eq!(outdated(&election(old), "a", 2, &others), Some(3));
    assert_eq!(outdated(&election(old), "a", 0, &others), Some(3), "its generation was never noted");
    assert_eq!(outdated(&election(new), "a", 2, &others), None, "still its own: it serves better than none");
    assert_eq!(outdated(&election(new), "a", 2, &[report("b", 3, new, &["b", "c"])]), Some(3), "no candidate any more");
    assert_eq!(outdated(&election(old), "a", 3, &others), None, "as new as the others");
    assert_eq!(outdated(&election(old), "a", 2, &[]), None, "nobody tells");
    assert_eq!(outdated(&ElectionGroup { address: None, ..election(old) }, "a", 2, &others), None, "no address");
}

#[test]
fn the_platform_address_moves_only_to_a_host_with_a_listener() {
    let theirs = ElectionGroup { by_ports: true, ..election(&HOSTS) };
    let with =
        |listens: &[&str]| HOSTS.map(|me| evaluate(&theirs, me, &reports(&HOSTS, &|_, of, _| !listens.contains(&of))));
    assert_eq!(with(&[]), [Evidence::Reached, Evidence::Reached, Evidence::Reached]);
    assert_eq!(with(&["c"]), [yield_to("c"), yield_to("c"), Evidence::Reached]);
}

#[test]
fn a_holder_with_a_blocked_virtual_ip_backs_off_exponentially() {
    let place: SocketAddr = "10.0.0.100:80".parse().unwrap();
    let election = ElectionGroup { address: Some(place.ip()), ..election(&HOSTS) };
    let shut = |doors: &'static [&str], reach: [bool; 3]| {
        let mut seen = reports(&HOSTS, &filtered(doors));
        for (report, open) in seen.iter_mut().zip(reach) {
            report.tried.insert(place, open);
        }
        is_vip_blocked(&election, election.address.unwrap(), "a", &seen)
    };
    assert!(shut(&[], [true, false, false]) && !shut(&[], [true, false, true]));
    assert!(!shut(&["a"], [true, false, false]), "packet filters that admit clients alone");
    assert_eq!(find_successor(&election, "a", &reports(&["a", "c"], &filtered(&[]))), Some(yield_to("c")));
    assert_eq!(find_successor(&election, "a", &reports(&["a"], &filtered(&[]))), None);

    let mut backoff = VipBackoff::default();
    let is_shut = |second| (0..9).contains(&second) || (20..35).contains(&second) || (200..215).contains(&second);
    let barred: Vec<u64> = (0..1000).filter(|s| backoff.observe(is_shut(*s), Duration::from_secs(*s))).collect();
    assert_eq!(barred, (30..150).chain(210..690).collect::<Vec<_>>());
}

#[test]
fn only_a_sole_holder_becomes_the_incumbent() {
    let election = ElectionGroup {
        name: "vip".into(),
        verdict: String::new(),
        address: None,
        by_ports: false,
        candidates: vec![],
    };
    let mut tracker = CandidacyTracker::new(&election);
    for (reporting, holders, expected, case) in [
        ("a", "a", false, "it claims the address while it is isolated"),
        ("abc", "ab", false, "it joins another holder"),
        ("ac", "a", true, "it takes over from a dead host"),
        ("abc", "ab", true, "another host claims the address too"),
        ("abc", "b", false, "it has released the address"),
    ] {
        let report = |host: char| ReachReport {
            host: host.to_string(),
            leads: holders.contains(host).then(|| election.name.clone()).into_iter().collect(),
            ..ReachReport::default()
        };
        tracker.track_incumbency(&election.name, "a", &reporting.chars().map(report).collect::<Vec<_>>());
        assert_eq!(tracker.incumbent, expected, "{case}");
    }
}

#[test]
fn a_stalling_host_yields_only_while_it_has_a_successor() {
    let election = ElectionGroup {
        name: "vip".into(),
        verdict: String::new(),
        address: None,
        by_ports: false,
        candidates: vec![],
    };
    let mut tracker = CandidacyTracker::new(&election);
    assert!(tracker.avoid_stalls(Some("b".into())) && tracker.candidacy == Candidacy::Yields("b".into()));
    assert!(!tracker.avoid_stalls(None) && tracker.candidacy == Candidacy::Eligible);
    tracker.yield_to("c".into());
    assert!(!tracker.avoid_stalls(None) && tracker.candidacy == Candidacy::Yields("c".into()), "another reason stays");
}

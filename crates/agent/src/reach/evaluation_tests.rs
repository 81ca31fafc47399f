use std::collections::BTreeMap;
use std::net::SocketAddr;

use proptest::prelude::*;

use super::*;
use crate::reach::blocked_vip::{find_successor, is_vip_blocked};

/// Evaluates with no host in maintenance.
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

/// The reports of these hosts. Every probe succeeds unless `is_blocked(source, target, port)` is true.
fn reports(hosts: &[&str], is_blocked: &dyn Fn(&str, &str, u16) -> bool) -> Vec<ReachReport> {
    let report_of = |host: &&str| {
        let all = HOSTS.iter().flat_map(|target| PORTS.map(|port| (*target, port)));
        let tried: BTreeMap<_, _> =
            all.map(|(target, port)| (endpoint(target, port), !is_blocked(host, target, port))).collect();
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
fn firewalled_hosts(hosts: &'static [&str]) -> impl Fn(&str, &str, u16) -> bool {
    move |source, target, _| source != target && hosts.contains(&target)
}

fn yield_to(host: &str) -> Evidence {
    Evidence::YieldTo(host.to_owned())
}

#[test]
fn an_unreachable_host_yields_to_a_reachable_one() {
    let all = election(&HOSTS);
    let with = |reports: &[ReachReport]| HOSTS.map(|me| evaluate(&all, me, reports));
    let reached = || Evidence::Reachable;
    assert_eq!(with(&reports(&HOSTS, &firewalled_hosts(&[]))), [reached(), reached(), reached()]);
    assert_eq!(with(&reports(&HOSTS, &firewalled_hosts(&["a"]))), [yield_to("b"), reached(), reached()]);
    assert_eq!(with(&reports(&HOSTS, &firewalled_hosts(&["a", "b"]))), [yield_to("c"), yield_to("c"), reached()]);
    assert_eq!(
        with(&reports(&HOSTS, &firewalled_hosts(&["a", "b", "c"]))),
        [reached(), reached(), reached()],
        "the firewalls may admit only clients"
    );
}

#[test]
fn a_host_yields_only_to_a_strict_superset_of_its_reachable_ports() {
    let evaluate =
        |is_blocked: &dyn Fn(&str, &str, u16) -> bool| evaluate(&election(&HOSTS), "a", &reports(&HOSTS, is_blocked));
    assert_eq!(evaluate(&|source, target, port| source != target && target == "a" && port == 443), yield_to("b"));
    let disjoint_ports =
        |source: &str, target: &str, port| source != target && port == if target == "a" { 443 } else { 80 };
    assert_eq!(evaluate(&disjoint_ports), Evidence::Reachable);
}

#[test]
fn with_two_candidates_a_host_yields_only_if_the_fault_is_asymmetric() {
    let pair = election(&["a", "b"]);
    let evaluate = |me, reports: &[ReachReport]| evaluate(&pair, me, reports);
    let peer_reports = reports(&["a", "b"], &firewalled_hosts(&["a"]));
    assert_eq!((evaluate("a", &peer_reports), evaluate("b", &peer_reports)), (yield_to("b"), Evidence::Reachable));
    // Neither host reaches the other, so the fault may be the peer's.
    let partitioned = reports(&["a", "b"], &firewalled_hosts(&["a", "b"]));
    assert_eq!(evaluate("a", &partitioned), Evidence::Reachable);
}

#[test]
fn a_host_without_peer_probes_does_not_yield() {
    let all = election(&HOSTS);
    assert_eq!(evaluate(&all, "a", &reports(&["a"], &firewalled_hosts(&["a"]))), Evidence::Inconclusive);
    // Agents of an earlier release reply, but have probed nothing.
    let mut peer_reports = reports(&HOSTS, &firewalled_hosts(&["a"]));
    peer_reports.iter_mut().filter(|report| report.host != "a").for_each(|report| report.tried.clear());
    assert_eq!(evaluate(&all, "a", &peer_reports), Evidence::Inconclusive);
}

#[test]
fn a_host_in_maintenance_yields_if_another_can_serve() {
    let in_maintenance = |hosts: &[&str]| hosts.iter().map(|h| (*h).to_owned()).collect::<BTreeSet<_>>();
    let with = |reports: &[ReachReport], maintained: &[&str]| {
        HOSTS.map(|me| super::evaluate(&election(&HOSTS), me, reports, &in_maintenance(maintained)))
    };
    let reached = || Evidence::Reachable;
    let all = reports(&HOSTS, &firewalled_hosts(&[]));
    assert_eq!(with(&all, &["a"]), [yield_to("b"), reached(), reached()]);
    assert_eq!(with(&all, &["a", "b"]), [yield_to("c"), yield_to("c"), reached()]);
    assert_eq!(with(&all, &HOSTS), [reached(), reached(), reached()], "one host must serve");
    // The other hosts are unreachable, and a host in maintenance is better than none.
    assert_eq!(
        with(&reports(&HOSTS, &firewalled_hosts(&["b", "c"])), &["a"]),
        [reached(), yield_to("a"), yield_to("a")]
    );
}

#[test]
fn a_port_that_peers_do_not_probe_yet_is_ignored() {
    let mut peer_reports = reports(&HOSTS, &firewalled_hosts(&[]));
    peer_reports
        .iter_mut()
        .filter(|report| report.host != "a")
        .for_each(|report| report.tried.retain(|endpoint, _| endpoint.port() == 80));
    assert_eq!(evaluate(&election(&HOSTS), "a", &peer_reports), Evidence::Reachable);
}

#[test]
fn a_host_is_reachable_if_any_peer_reaches_it() {
    let only_c = |source: &str, target: &str, _| target == "a" && source == "b";
    assert_eq!(evaluate(&election(&HOSTS), "a", &reports(&HOSTS, &only_c)), Evidence::Reachable);
}

#[test]
fn no_host_yields_to_an_unfit_host() {
    let mut peer_reports = reports(&HOSTS, &firewalled_hosts(&["a"]));
    peer_reports.iter_mut().filter(|report| report.host == "b").for_each(|report| report.fit.clear());
    assert_eq!(evaluate(&election(&HOSTS), "a", &peer_reports), yield_to("c"));
    peer_reports.iter_mut().for_each(|report| report.fit.clear());
    assert_eq!(evaluate(&election(&HOSTS), "a", &peer_reports), Evidence::Reachable);
}

#[test]
fn ports_without_a_listener_are_ignored() {
    // This host's database is down, but the load balancer at the virtual IP is up.
    let down = |_: &str, target: &str, _| target == "a";
    assert_eq!(evaluate(&election(&HOSTS), "a", &reports(&HOSTS, &down)), Evidence::Inconclusive);
}

#[test]
fn a_port_is_unreachable_only_if_all_peer_probes_fail() {
    let reachability = |is_blocked: &dyn Fn(&str, &str, u16) -> bool, hosts: &[&str]| {
        is_port_reachable(endpoint("a", 80), "a", &reports(hosts, is_blocked))
    };
    assert_eq!(reachability(&firewalled_hosts(&["b"]), &HOSTS), Some(true));
    assert_eq!(reachability(&firewalled_hosts(&["a"]), &HOSTS), Some(false));
    assert_eq!(reachability(&firewalled_hosts(&["a"]), &["a"]), None);
    assert_eq!(reachability(&|_, target, _| target == "a", &HOSTS), None, "nothing listens");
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
fn a_candidacy_changes_only_after_the_confirmation_delay() {
    use Candidacy::{Eligible, Unknown};
    use Evidence::{Inconclusive, Reachable};
    let yields = || Candidacy::Yields("b".to_owned());
    let unreachable = || yield_to("b");
    assert_eq!(
        candidacies(&[(0, Reachable), (1, unreachable()), (3, unreachable()), (4, unreachable())]),
        [Eligible, Eligible, Eligible, yields()]
    );
    assert_eq!(
        candidacies(&[(0, Reachable), (1, unreachable()), (3, Reachable), (4, unreachable())]),
        [Eligible, Eligible, Eligible, Eligible]
    );
    // The host starts behind a firewall, and never takes the address.
    assert_eq!(
        candidacies(&[(0, unreachable()), (1, unreachable()), (3, unreachable())]),
        [Unknown, Unknown, yields()]
    );
    // The host starts alone, and becomes eligible after a short wait.
    assert_eq!(candidacies(&[(0, Inconclusive), (2, Inconclusive), (3, Inconclusive)]), [Unknown, Unknown, Eligible]);
    // Its server has just started, and the peers' reports predate that.
    assert_eq!(candidacies(&[(0, Inconclusive), (3, unreachable()), (4, Reachable)]), [Unknown, Unknown, Eligible]);
    // The firewall rule is removed, or the preferred host fails.
    let recovery = [(0, unreachable()), (3, unreachable()), (4, Reachable), (6, Inconclusive), (7, Reachable)];
    assert_eq!(candidacies(&recovery), [Unknown, yields(), yields(), yields(), Eligible]);
    assert_eq!(CandidacyTracker::new(&election(&["a"])).candidacy, Eligible, "a sole candidate is eligible");
}

#[test]
fn a_host_that_starts_isolated_does_not_claim_a_vip_that_is_in_use() {
    use Candidacy::{Eligible, Isolated, Unknown};
    use Evidence::{Inconclusive, Reachable, ServedElsewhere};
    let vip_port: SocketAddr = "10.0.0.100:80".parse().unwrap();
    let election = ElectionGroup { address: Some(vip_port.ip()), ..election(&HOSTS) };
    for (reporting, is_open, holds, expected) in [
        (&HOSTS[..1], true, false, ServedElsewhere),
        (&HOSTS[..1], false, false, Inconclusive),
        (&HOSTS[..1], true, true, Inconclusive),
        (&HOSTS[..2], true, false, Reachable),
    ] {
        let mut reports = reports(reporting, &|_, _, _| false);
        reports[0].tried.insert(vip_port, is_open);
        reports[0].leads.extend(holds.then(|| election.name.clone()));
        assert_eq!(evaluate(&election, "a", &reports), expected, "{reporting:?} {is_open} {holds}");
    }
    let fails_over =
        [(0, Inconclusive), (1, ServedElsewhere), (9, Inconclusive), (11, ServedElsewhere), (12, Inconclusive)];
    assert_eq!(candidacies(&fails_over), [Unknown, Isolated, Isolated, Isolated, Isolated]);
    assert_eq!(
        candidacies(&[(0, ServedElsewhere), (9, Inconclusive), (12, Inconclusive)]),
        [Isolated, Isolated, Eligible]
    );
    assert_eq!(candidacies(&[(0, ServedElsewhere), (1, Reachable)]), [Isolated, Eligible]);
    assert_eq!(
        candidacies(&[(0, Reachable), (1, ServedElsewhere), (9, ServedElsewhere)]),
        [Eligible, Eligible, Eligible]
    );
}

#[test]
fn leaving_maintenance_restarts_the_confirmation_delay() {
    let mut tracker = CandidacyTracker::new(&election(&HOSTS));
    let mut observe = |at, leaves_maintenance| {
        if leaves_maintenance {
            tracker.stop_yielding();
        }
        tracker.observe(yield_to("b"), Duration::from_secs(at));
        tracker.candidacy.clone()
    };
    assert_eq!(observe(0, false), Candidacy::Unknown);
    // The peers' latest probes may predate the start of its servers.
    assert_eq!(observe(2, true), Candidacy::Unknown);
    assert_eq!(observe(4, false), Candidacy::Unknown);
    assert_eq!(observe(5, false), Candidacy::Yields("b".to_owned()));
}

proptest! {
    /// For any reachability, health and maintenance state, at least one fit host does not yield.
    #[test]
    fn at_least_one_fit_host_does_not_yield(
        is_blocked in prop::collection::vec(any::<bool>(), 18),
        fit in prop::collection::vec(any::<bool>(), 3),
        in_maintenance in prop::collection::vec(any::<bool>(), 3),
    ) {
        let avoided = HOSTS.iter().zip(&in_maintenance).filter(|(_, in_maintenance)| **in_maintenance).map(|(host, _)| (*host).to_owned()).collect();
        let index = |host: &str| HOSTS.iter().position(|h| *h == host).unwrap();
        let blocked = |source: &str, target: &str, port| {
            source != target && is_blocked[index(source) * 6 + index(target) * 2 + usize::from(port == 443)]
        };
        let mut peer_reports = reports(&HOSTS, &blocked);
        for report in &mut peer_reports {
            if !fit[index(&report.host)] {
                report.fit.clear();
            }
        }
        let is_eligible = |host: &&str| {
            fit[index(host)] && !matches!(super::evaluate(&election(&HOSTS), host, &peer_reports, &avoided), Evidence::YieldTo(_))
        };
        prop_assert!(!fit.contains(&true) || HOSTS.iter().any(is_eligible));
    }
}

#[test]
fn a_host_with_an_outdated_generation_releases_a_reassigned_vip() {
    let address = |text: &str| text.parse().unwrap();
    let election = |a: &str| ElectionGroup { address: Some(address(a)), ..election(&HOSTS) };
    let report = |host: &str, generation, vip: &str, candidates: &[&str]| ReachReport {
        host: host.into(),
        generation,
        addresses: [(address(vip), candidates.iter().map(|h| (*h).to_owned()).collect())].into(),
        ..ReachReport::default()
    };
    let (old, new) = ("10.0.0.100", "10.0.0.110");
    let others = [report("b", 3, new, &HOSTS), report("c", 2, old, &HOSTS)];
    assert_eq!(newer_generation(&election(old), "a", 2, &others), Some(3));
    assert_eq!(newer_generation(&election(old), "a", 0, &others), Some(3), "its generation was never recorded");
    assert_eq!(newer_generation(&election(new), "a", 2, &others), None, "the address is still assigned to it");
    assert_eq!(
        newer_generation(&election(new), "a", 2, &[report("b", 3, new, &["b", "c"])]),
        Some(3),
        "no candidate any more"
    );
    assert_eq!(newer_generation(&election(old), "a", 3, &others), None, "as new as the others");
    assert_eq!(newer_generation(&election(old), "a", 2, &[]), None, "no reports");
    assert_eq!(
        newer_generation(&ElectionGroup { address: None, ..election(old) }, "a", 2, &others),
        None,
        "no address"
    );
}

#[test]
fn the_platform_vip_moves_only_to_a_host_with_a_listener() {
    let external = ElectionGroup { by_ports: true, ..election(&HOSTS) };
    let with = |listens: &[&str]| {
        HOSTS.map(|me| evaluate(&external, me, &reports(&HOSTS, &|_, target, _| !listens.contains(&target))))
    };
    assert_eq!(with(&[]), [Evidence::Reachable, Evidence::Reachable, Evidence::Reachable]);
    assert_eq!(with(&["c"]), [yield_to("c"), yield_to("c"), Evidence::Reachable]);
}

#[test]
fn a_holder_with_a_blocked_virtual_ip_backs_off_exponentially() {
    let vip_port: SocketAddr = "10.0.0.100:80".parse().unwrap();
    let election = ElectionGroup { address: Some(vip_port.ip()), ..election(&HOSTS) };
    let is_blocked = |firewalled: &'static [&str], reach: [bool; 3]| {
        let mut peer_reports = reports(&HOSTS, &firewalled_hosts(firewalled));
        for (report, open) in peer_reports.iter_mut().zip(reach) {
            report.tried.insert(vip_port, open);
        }
        is_vip_blocked(&election, election.address.unwrap(), "a", &peer_reports)
    };
    assert!(is_blocked(&[], [true, false, false]) && !is_blocked(&[], [true, false, true]));
    assert!(!is_blocked(&["a"], [true, false, false]), "packet filters that admit clients alone");
    assert_eq!(find_successor(&election, "a", &reports(&["a", "c"], &firewalled_hosts(&[]))), Some(yield_to("c")));
    assert_eq!(find_successor(&election, "a", &reports(&["a"], &firewalled_hosts(&[]))), None);

    let mut backoff = VipBackoff::default();
    let is_blocked_at = |second| (0..9).contains(&second) || (20..35).contains(&second) || (200..215).contains(&second);
    let yielding_seconds: Vec<u64> =
        (0..1000).filter(|s| backoff.observe(is_blocked_at(*s), Duration::from_secs(*s))).collect();
    assert_eq!(yielding_seconds, (30..150).chain(210..690).collect::<Vec<_>>());
}

#[test]
fn only_the_sole_vip_holder_becomes_the_incumbent() {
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
    assert!(!tracker.avoid_stalls(None) && tracker.candidacy == Candidacy::Yields("c".into()), "other causes remain");
}

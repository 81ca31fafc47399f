use std::collections::BTreeMap;
use std::net::SocketAddr;

use proptest::prelude::*;

use super::*;
use crate::reach::bar::{address_shut, instead};

/// Nobody is in maintenance.
fn judge(choice: &Choice, me: &str, told: &[ReachReport]) -> Evidence {
    super::judge(choice, me, told, &BTreeSet::new())
}

const HOSTS: [&str; 3] = ["a", "b", "c"];
const PORTS: [u16; 2] = [80, 443];

fn door(host: &str, port: u16) -> SocketAddr {
    let number = HOSTS.iter().position(|h| *h == host).unwrap();
    format!("10.0.0.{}:{port}", number + 1).parse().unwrap()
}

fn choice(hosts: &[&str]) -> Choice {
    let candidate = |h: &&str| Candidate { host: (*h).to_owned(), doors: PORTS.map(|p| door(h, p)).into() };
    let candidates = hosts.iter().map(candidate).collect();
    Choice { name: "vip-platform".into(), verdict: "gateway".into(), address: None, by_ports: false, candidates }
}

/// What the agents of these hosts tell: each reaches everything but what `shut` says of it (who, whose, which port).
fn told(hosts: &[&str], shut: &dyn Fn(&str, &str, u16) -> bool) -> Vec<ReachReport> {
    let tell = |host: &&str| {
        let all = HOSTS.iter().flat_map(|of| PORTS.map(|port| (*of, port)));
        let tried: BTreeMap<_, _> = all.map(|(of, port)| (door(of, port), !shut(host, of, port))).collect();
        ReachReport {
            host: (*host).to_owned(),
            tried,
            fit: ["vip-platform".to_owned()].into(),
            ..ReachReport::default()
        }
    };
    hosts.iter().map(tell).collect()
}

/// A packet filter on these hosts: nobody else gets through.
fn filtered(hosts: &'static [&str]) -> impl Fn(&str, &str, u16) -> bool {
    move |by, of, _| by != of && hosts.contains(&of)
}

fn outdone(by: &str) -> Evidence {
    Evidence::Outdone(by.to_owned())
}

#[test]
fn a_host_that_nobody_reaches_leaves_the_address_to_one_that_is_reached() {
    let all = choice(&HOSTS);
    let with = |told: &[ReachReport]| HOSTS.map(|me| judge(&all, me, told));
    let reached = || Evidence::Reached;
    assert_eq!(with(&told(&HOSTS, &filtered(&[]))), [reached(), reached(), reached()]);
    assert_eq!(with(&told(&HOSTS, &filtered(&["a"]))), [outdone("b"), reached(), reached()]);
    assert_eq!(with(&told(&HOSTS, &filtered(&["a", "b"]))), [outdone("c"), outdone("c"), reached()]);
    assert_eq!(
        with(&told(&HOSTS, &filtered(&["a", "b", "c"]))),
        [reached(), reached(), reached()],
        "clients may get in"
    );
}

#[test]
fn one_port_that_is_shut_counts_unless_the_others_lack_another_one() {
    let judge = |shut: &dyn Fn(&str, &str, u16) -> bool| judge(&choice(&HOSTS), "a", &told(&HOSTS, shut));
    assert_eq!(judge(&|by, of, port| by != of && of == "a" && port == 443), outdone("b"));
    let each_another = |by: &str, of: &str, port| by != of && port == if of == "a" { 443 } else { 80 };
    assert_eq!(judge(&each_another), Evidence::Reached);
}

#[test]
fn two_hosts_judge_each_other() {
    let pair = choice(&["a", "b"]);
    let judge = |me, told: &[ReachReport]| judge(&pair, me, told);
    let seen = told(&["a", "b"], &filtered(&["a"]));
    assert_eq!((judge("a", &seen), judge("b", &seen)), (outdone("b"), Evidence::Reached));
    // The other one reaches nobody, and nobody reaches it: it is the one that is cut off.
    let cut = told(&["a", "b"], &filtered(&["a", "b"]));
    assert_eq!(judge("a", &cut), Evidence::Reached);
}

#[test]
fn who_hears_nobody_keeps_what_it_has() {
    let all = choice(&HOSTS);
    assert_eq!(judge(&all, "a", &told(&["a"], &filtered(&["a"]))), Evidence::Nothing);
    // Older agents answer, and tried nothing.
    let mut seen = told(&HOSTS, &filtered(&["a"]));
    seen.iter_mut().filter(|t| t.host != "a").for_each(|t| t.tried.clear());
    assert_eq!(judge(&all, "a", &seen), Evidence::Nothing);
}

#[test]
fn a_host_in_maintenance_leaves_what_another_one_can_answer() {
    let resting = |hosts: &[&str]| hosts.iter().map(|h| (*h).to_owned()).collect::<BTreeSet<_>>();
    let with =
        |told: &[ReachReport], of: &[&str]| HOSTS.map(|me| super::judge(&choice(&HOSTS), me, told, &resting(of)));
    let reached = || Evidence::Reached;
    let all = told(&HOSTS, &filtered(&[]));
    assert_eq!(with(&all, &["a"]), [outdone("b"), reached(), reached()]);
    assert_eq!(with(&all, &["a", "b"]), [outdone("c"), outdone("c"), reached()]);
    assert_eq!(with(&all, &HOSTS), [reached(), reached(), reached()], "somebody must");
    // The others are reached by nobody: better somebody works here than that nobody answers.
    assert_eq!(with(&told(&HOSTS, &filtered(&["b", "c"])), &["a"]), [reached(), outdone("a"), outdone("a")]);
}

#[test]
fn a_port_that_the_others_do_not_try_yet_is_not_shut() {
    let mut seen = told(&HOSTS, &filtered(&[]));
    seen.iter_mut().filter(|t| t.host != "a").for_each(|t| t.tried.retain(|door, _| door.port() == 80));
    assert_eq!(judge(&choice(&HOSTS), "a", &seen), Evidence::Reached);
}

#[test]
fn one_witness_that_gets_through_is_enough() {
    let only_c = |by: &str, of: &str, _| of == "a" && by == "b";
    assert_eq!(judge(&choice(&HOSTS), "a", &told(&HOSTS, &only_c)), Evidence::Reached);
}

#[test]
fn nobody_yields_to_a_host_that_could_not_answer() {
    let mut seen = told(&HOSTS, &filtered(&["a"]));
    seen.iter_mut().filter(|t| t.host == "b").for_each(|t| t.fit.clear());
    assert_eq!(judge(&choice(&HOSTS), "a", &seen), outdone("c"));
    seen.iter_mut().for_each(|t| t.fit.clear());
    assert_eq!(judge(&choice(&HOSTS), "a", &seen), Evidence::Reached);
}

#[test]
fn where_nothing_listens_nothing_is_judged() {
    // The database of this host is down; the balancer, at the virtual address, is not.
    let down = |_: &str, of: &str, _| of == "a";
    assert_eq!(judge(&choice(&HOSTS), "a", &told(&HOSTS, &down)), Evidence::Nothing);
}

#[test]
fn a_port_is_shut_when_all_who_tried_say_so() {
    let seen = |shut: &dyn Fn(&str, &str, u16) -> bool, hosts: &[&str]| let_in(door("a", 80), "a", &told(hosts, shut));
    assert_eq!(seen(&filtered(&["b"]), &HOSTS), Some(true));
    assert_eq!(seen(&filtered(&["a"]), &HOSTS), Some(false));
    assert_eq!(seen(&filtered(&["a"]), &["a"]), None);
    assert_eq!(seen(&|_, of, _| of == "a", &HOSTS), None, "nothing listens");
}

fn opinions(evidence: &[(u64, Evidence)]) -> Vec<Opinion> {
    let mut resolve = Resolve::new(&choice(&HOSTS));
    let step = |(at, evidence): &(u64, Evidence)| {
        resolve.take(evidence.clone(), Duration::from_secs(*at));
        resolve.opinion.clone()
    };
    evidence.iter().map(step).collect()
}

#[test]
fn an_opinion_changes_once_the_evidence_has_lasted() {
    use Evidence::{Nothing, Reached};
    use Opinion::{Stands, Unknown};
    let yields = || Opinion::Yields("b".to_owned());
    let out = || outdone("b");
    assert_eq!(opinions(&[(0, Reached), (1, out()), (3, out()), (4, out())]), [Stands, Stands, Stands, yields()]);
    assert_eq!(opinions(&[(0, Reached), (1, out()), (3, Reached), (4, out())]), [Stands, Stands, Stands, Stands]);
    // Started behind a filter: it never takes the address.
    assert_eq!(opinions(&[(0, out()), (1, out()), (3, out())]), [Unknown, Unknown, yields()]);
    // Started alone: after a moment it goes on.
    assert_eq!(opinions(&[(0, Nothing), (2, Nothing), (3, Nothing)]), [Unknown, Unknown, Stands]);
    // Its server has just started, and the others' word is from before that.
    assert_eq!(opinions(&[(0, Nothing), (3, out()), (4, Reached)]), [Unknown, Unknown, Stands]);
    // The filter is gone, or the host that it yielded to.
    let back = [(0, out()), (3, out()), (4, Reached), (6, Nothing), (7, Reached)];
    assert_eq!(opinions(&back), [Unknown, yields(), yields(), yields(), Stands]);
    assert_eq!(Resolve::new(&choice(&["a"])).opinion, Stands, "nobody else could have it");
}

#[test]
fn a_host_that_starts_without_reports_waits_while_another_serves_the_address() {
    use Evidence::{Nothing, Reached, ServedElsewhere};
    use Opinion::{Isolated, Stands, Unknown};
    let place: SocketAddr = "10.0.0.100:80".parse().unwrap();
    let choice = Choice { address: Some(place.ip()), ..choice(&HOSTS) };
    for (reporting, is_open, holds, expected) in [
        (&HOSTS[..1], true, false, ServedElsewhere),
        (&HOSTS[..1], false, false, Nothing),
        (&HOSTS[..1], true, true, Nothing),
        (&HOSTS[..2], true, false, Reached),
    ] {
        let mut reports = told(reporting, &|_, _, _| false);
        reports[0].tried.insert(place, is_open);
        reports[0].leads.extend(holds.then(|| choice.name.clone()));
        assert_eq!(judge(&choice, "a", &reports), expected, "{reporting:?} {is_open} {holds}");
    }
    let fails_over = [(0, Nothing), (1, ServedElsewhere), (9, Nothing), (11, ServedElsewhere), (12, Nothing)];
    assert_eq!(opinions(&fails_over), [Unknown, Isolated, Isolated, Isolated, Isolated]);
    assert_eq!(opinions(&[(0, ServedElsewhere), (9, Nothing), (12, Nothing)]), [Isolated, Isolated, Stands]);
    assert_eq!(opinions(&[(0, ServedElsewhere), (1, Reached)]), [Isolated, Stands]);
    assert_eq!(opinions(&[(0, Reached), (1, ServedElsewhere), (9, ServedElsewhere)]), [Stands, Stands, Stands]);
}

#[test]
fn what_spoke_against_a_host_in_maintenance_is_forgotten_when_it_returns() {
    let mut resolve = Resolve::new(&choice(&HOSTS));
    let mut take = |at, returns| {
        if returns {
            resolve.stand();
        }
        resolve.take(outdone("b"), Duration::from_secs(at));
        resolve.opinion.clone()
    };
    assert_eq!(take(0, false), Opinion::Unknown);
    // The others' latest look may be from before its servers had started.
    assert_eq!(take(2, true), Opinion::Unknown);
    assert_eq!(take(4, false), Opinion::Unknown);
    assert_eq!(take(5, false), Opinion::Yields("b".to_owned()));
}

proptest! {
    /// Whatever gets through from whom to whom, and whoever tells: somebody who could answer stays.
    #[test]
    fn never_do_all_yield(
        shut in prop::collection::vec(any::<bool>(), 18),
        fit in prop::collection::vec(any::<bool>(), 3),
        rests in prop::collection::vec(any::<bool>(), 3),
    ) {
        let resting = HOSTS.iter().zip(&rests).filter(|(_, rests)| **rests).map(|(host, _)| (*host).to_owned()).collect();
        let place = |host: &str| HOSTS.iter().position(|h| *h == host).unwrap();
        let blocked = |by: &str, of: &str, port| {
            by != of && shut[place(by) * 6 + place(of) * 2 + usize::from(port == 443)]
        };
        let mut seen = told(&HOSTS, &blocked);
        for told in &mut seen {
            if !fit[place(&told.host)] {
                told.fit.clear();
            }
        }
        let stays = |host: &&str| {
            fit[place(host)] && !matches!(super::judge(&choice(&HOSTS), host, &seen, &resting), Evidence::Outdone(_))
        };
        prop_assert!(!fit.contains(&true) || HOSTS.iter().any(stays));
    }
}

#[test]
fn an_address_that_has_moved_is_left_alone_by_who_missed_that() {
    let address = |text: &str| text.parse().unwrap();
    let choice = |a: &str| Choice { address: Some(address(a)), ..choice(&HOSTS) };
    let told = |host: &str, generation, vip: &str, of: &[&str]| ReachReport {
        host: host.into(),
        generation,
        addresses: [(address(vip), of.iter().map(|h| (*h).to_owned()).collect())].into(),
        ..ReachReport::default()
    };
    let (old, new) = ("10.0.0.100", "10.0.0.110");
    let others = [told("b", 3, new, &HOSTS), told("c", 2, old, &HOSTS)];
    assert_eq!(outdated(&choice(old), "a", 2, &others), Some(3));
    assert_eq!(outdated(&choice(old), "a", 0, &others), Some(3), "its generation was never noted");
    assert_eq!(outdated(&choice(new), "a", 2, &others), None, "still its own: it serves better than none");
    assert_eq!(outdated(&choice(new), "a", 2, &[told("b", 3, new, &["b", "c"])]), Some(3), "no candidate any more");
    assert_eq!(outdated(&choice(old), "a", 3, &others), None, "as new as the others");
    assert_eq!(outdated(&choice(old), "a", 2, &[]), None, "nobody tells");
    assert_eq!(outdated(&Choice { address: None, ..choice(old) }, "a", 2, &others), None, "no address");
}

#[test]
fn the_platforms_address_goes_where_it_listens_and_stays_where_it_listens_nowhere() {
    let theirs = Choice { by_ports: true, ..choice(&HOSTS) };
    let with = |listens: &[&str]| HOSTS.map(|me| judge(&theirs, me, &told(&HOSTS, &|_, of, _| !listens.contains(&of))));
    assert_eq!(with(&[]), [Evidence::Reached, Evidence::Reached, Evidence::Reached]);
    assert_eq!(with(&["c"]), [outdone("c"), outdone("c"), Evidence::Reached]);
}

#[test]
fn a_holder_that_is_reached_at_its_own_address_alone_is_barred_for_ever_longer() {
    let place: SocketAddr = "10.0.0.100:80".parse().unwrap();
    let choice = Choice { address: Some(place.ip()), ..choice(&HOSTS) };
    let shut = |doors: &'static [&str], reach: [bool; 3]| {
        let mut told = told(&HOSTS, &filtered(doors));
        for (report, open) in told.iter_mut().zip(reach) {
            report.tried.insert(place, open);
        }
        address_shut(&choice, choice.address.unwrap(), "a", &told)
    };
    assert!(shut(&[], [true, false, false]) && !shut(&[], [true, false, true]));
    assert!(!shut(&["a"], [true, false, false]), "packet filters that admit clients alone");
    assert_eq!(instead(&choice, "a", &told(&["a", "c"], &filtered(&[]))), Some(outdone("c")));
    assert_eq!(instead(&choice, "a", &told(&["a"], &filtered(&[]))), None);

    let mut bar = Bar::default();
    let is_shut = |second| (0..9).contains(&second) || (20..35).contains(&second) || (200..215).contains(&second);
    let barred: Vec<u64> = (0..1000).filter(|s| bar.take(is_shut(*s), Duration::from_secs(*s))).collect();
    assert_eq!(barred, (30..150).chain(210..690).collect::<Vec<_>>());
}

#[test]
fn only_a_sole_holder_becomes_the_incumbent() {
    let choice =
        Choice { name: "vip".into(), verdict: String::new(), address: None, by_ports: false, candidates: vec![] };
    let mut resolve = Resolve::new(&choice);
    for (reporting, holders, expected, case) in [
        ("a", "a", false, "it claims the address while it is isolated"),
        ("abc", "ab", false, "it joins another holder"),
        ("ac", "a", true, "it takes over from a dead host"),
        ("abc", "ab", true, "another host claims the address too"),
        ("abc", "b", false, "it has released the address"),
    ] {
        let report = |host: char| ReachReport {
            host: host.to_string(),
            leads: holders.contains(host).then(|| choice.name.clone()).into_iter().collect(),
            ..ReachReport::default()
        };
        resolve.track_incumbency(&choice.name, "a", &reporting.chars().map(report).collect::<Vec<_>>());
        assert_eq!(resolve.incumbent, expected, "{case}");
    }
}

#[test]
fn a_stalling_host_yields_only_while_it_has_a_successor() {
    let choice =
        Choice { name: "vip".into(), verdict: String::new(), address: None, by_ports: false, candidates: vec![] };
    let mut resolve = Resolve::new(&choice);
    assert!(resolve.avoid_stalls(Some("b".into())) && resolve.opinion == Opinion::Yields("b".into()));
    assert!(!resolve.avoid_stalls(None) && resolve.opinion == Opinion::Stands);
    resolve.yield_to("c".into());
    assert!(!resolve.avoid_stalls(None) && resolve.opinion == Opinion::Yields("c".into()), "another reason stays");
}

//! Takeovers that do not wait for etcd to expire the lease: their duration, the cases in which the primary must stay,
//! and a mutant for each rule. Host 0 is the primary, and host 1 the synchronous replica.

use std::time::Duration;

use failover::{Action, Event, Node, OnReplicaLoss, Settings, Timing, WriteOutcome};

use crate::mutants::Mutation;
use crate::simulation::{Failure, Plan, Simulation, bootstrapped, format_failure};
use crate::world::fault::Fault::{self, *};
use crate::world::{Setup, World, ms, settings};

const HOSTS: usize = 3;
const ETCD: usize = HOSTS;
const SEEDS: u64 = 20;
/// Leaves time for reports and heartbeats of agents that a test has just altered.
const WARM_UP: u64 = 2000;

/// Faults, with their times in milliseconds.
type Faults = Vec<(u64, Fault)>;

/// One step of an agent that neither sends heartbeats nor knows of challenges.
pub fn legacy_step(node: &mut Node, now: Duration, mut event: Event) -> Vec<Action> {
    if let Event::EtcdFacts { view, .. } = &mut event {
        view.reports.values_mut().for_each(|(report, _)| (report.leads, report.challenges) = (None, None));
    }
    let mut actions = node.step(now, event);
    for action in &mut actions {
        if let Action::PublishReport { report, .. } = action {
            (report.leads, report.sent) = (None, None);
        }
    }
    actions
}

fn cluster(timing: Timing, broken: Option<Mutation>, legacy: &[usize]) -> World {
    let mut world = bootstrapped(Setup { hosts: HOSTS, timing, policy: OnReplicaLoss::Degrade, mutation: broken });
    legacy.iter().for_each(|host| world.hosts[*host].legacy = true);
    world
}

struct Outcome {
    /// From the first fault until the replica accepted writes.
    failover: Option<Duration>,
    /// Whether the primary ever stopped accepting writes.
    interrupted: bool,
    deposed: bool,
}

/// Runs for 25 seconds. The seed also shifts the faults relative to the primary's renewals.
fn run(world: &World, seed: u64, faults: &Faults) -> Result<Outcome, Box<Failure>> {
    let mut simulation = Simulation::new(world.clone(), seed, false);
    let start = world.now + ms(WARM_UP + 53 * seed);
    let mut plan: Plan = faults.iter().map(|(when, fault)| (start + ms(*when), fault.clone())).collect();
    plan.sort_by_key(|(when, _)| *when);
    let (mut failover, mut interrupted) = (None, false);
    simulation.run(start + ms(25_000), &plan, |world| {
        interrupted |= !world.takes_writes(0);
        failover = failover.or_else(|| world.takes_writes(1).then(|| world.now - start));
        false
    })?;
    Ok(Outcome { failover, interrupted, deposed: simulation.world.store.deposed.is_some() })
}

fn outcomes(world: &World, faults: &Faults) -> Vec<Outcome> {
    (0..SEEDS)
        .map(|seed| run(world, seed, faults).unwrap_or_else(|f| panic!("seed {seed}: {}", format_failure(&f))))
        .collect()
}

fn election(duration: u64) -> Faults {
    vec![(0, EtcdDown), (duration, EtcdUp)]
}

fn primary_and_etcd_leader_lost(election_takes: u64) -> Faults {
    [vec![(0, PowerOff(0))], election(election_takes)].concat()
}

fn alarm(until: u64) -> Faults {
    (0..HOSTS).flat_map(|host| [(0, RefuseWrites(host)), (until, AcceptWrites(host))]).collect()
}

#[test]
fn the_etcd_election_overlaps_the_wait_for_the_lease() {
    for (timing, median, longest) in [(Timing::SAFE, 5400, 6200), (Timing::FAST, 3400, 4200)] {
        let all = outcomes(&cluster(timing, None, &[]), &primary_and_etcd_leader_lost(1500));
        let mut times: Vec<_> = all.iter().map(|outcome| outcome.failover.unwrap()).collect();
        times.sort();
        assert!(times[times.len() / 2] <= ms(median) && times[times.len() - 1] <= ms(longest), "{times:?}");
    }
}

#[test]
fn a_mixed_version_cluster_fails_over_when_etcd_expires_the_lease() {
    for legacy in [0, 1] {
        for outcome in outcomes(&cluster(Timing::SAFE, None, &[legacy]), &primary_and_etcd_leader_lost(1500)) {
            assert!(!outcome.deposed, "legacy agent on host {legacy}");
            assert!(outcome.failover.is_some_and(|took| took < ms(10_000)), "{:?}", outcome.failover);
        }
    }
}

#[test]
fn failover_after_a_long_etcd_outage_waits_for_lease_expiry() {
    for outcome in outcomes(&cluster(Timing::SAFE, None, &[]), &primary_and_etcd_leader_lost(8000)) {
        assert!(!outcome.deposed && outcome.failover.is_some());
    }
}

#[test]
fn a_healthy_primary_keeps_serving_through_etcd_elections_and_alarms() {
    let lost_challenger = vec![(0, RefuseWrites(0)), (1800, PowerOff(1)), (1800, AcceptWrites(0))];
    let cases = [
        ("an election", Timing::SAFE, election(1800)),
        ("a short alarm", Timing::SAFE, alarm(4000)),
        ("a long alarm", Timing::SAFE, alarm(20_000)),
        ("a long alarm", Timing::FAST, alarm(20_000)),
        (
            "an election during an alarm",
            Timing::SAFE,
            [alarm(20_000), vec![(10_000, EtcdDown), (11_800, EtcdUp)]].concat(),
        ),
        ("a challenge by a replica that is then lost", Timing::SAFE, lost_challenger),
    ];
    for (name, timing, faults) in cases {
        let interrupted = outcomes(&cluster(timing, None, &[]), &faults).iter().filter(|o| o.interrupted).count();
        assert_eq!(interrupted, 0, "{name}, with a lease of {:?}", timing.ttl);
    }
}

/// The primary's keep-alives still succeed, even after the takeover.
#[test]
fn a_primary_that_cannot_answer_a_challenge_fences_itself() {
    for timing in [Timing::SAFE, Timing::FAST] {
        for outcome in outcomes(&cluster(timing, None, &[]), &vec![(0, RefuseWrites(0))]) {
            assert!(outcome.interrupted && outcome.failover.is_some());
        }
    }
}

/// A change of `timing` restarts the agents one at a time, and the primary's agent keeps its lease.
#[test]
fn hosts_with_different_timings_keep_the_fencing_margin() {
    for (from, to) in [(Timing::SAFE, Timing::FAST), (Timing::FAST, Timing::SAFE)] {
        for (host, seed) in (0..2).flat_map(|host| (0..SEEDS).map(move |seed| (host, seed))) {
            let mut simulation = Simulation::new(cluster(from, None, &[]), seed, false);
            let start = simulation.world.now + ms(WARM_UP + 53 * seed);
            assert!(simulation.run(start, &vec![], |_| false).is_ok());
            let world = &mut simulation.world;
            let settings = Settings { timing: to, ..settings(world.setup, host) };
            world.hosts[host].agent.node = Node::new(settings, world.hosts[host].persisted_lease);
            // The margin is checked against the faster timing, which has the smaller one.
            world.setup.timing = Timing { ttl: from.ttl, fence: from.ttl - ms(500), ..from };
            let plan = vec![(start + ms(40 * seed), RefuseWrites(0))];
            let failure = simulation.run(start + ms(20_000), &plan, |_| false).err();
            assert_eq!(failure.as_ref().map(format_failure), None, "host {host} changes to a lease of {:?}", to.ttl);
        }
    }
}

/// An agent that was paused may receive the confirmation of a heartbeat that was committed after a takeover.
#[test]
fn a_heartbeat_confirmed_after_the_deadline_does_not_extend_the_lease() {
    let world = cluster(Timing::SAFE, None, &[]);
    let mut node = world.hosts[0].agent.node.clone();
    let mut now = world.now;
    node.step(now, Event::ReportPublished(WriteOutcome::Refused));
    node.step(now, Event::RenewalFailed { gone: false });
    let failover::NodeState::Primary { until, .. } = node.state() else { panic!("{:?}", node.state()) };
    // A read that shows a challenge permits a renewal, but does not extend the lease itself.
    let mut view = node.view().cloned().unwrap();
    let heartbeat = view.report_revision("a");
    view.reports.get_mut("b").unwrap().0.challenges = Some(heartbeat);
    now = until - ms(100);
    let sent = node.step(now, Event::EtcdFacts { view, as_of: now });
    assert!(sent.contains(&Action::Renew) && sent.iter().any(|action| matches!(action, Action::PublishReport { .. })));
    node.step(now, Event::Renewed { sent: now });
    for (confirmed, fences) in [(until - ms(1), false), (until + ms(2000), true)] {
        let actions = node.clone().step(confirmed, Event::ReportPublished(WriteOutcome::Done(heartbeat + 100)));
        assert_eq!(actions.contains(&Action::Kill), fences, "{actions:?}");
    }
}

/// The last heartbeat is sent 0.5 s after the previous one, and reaches the replica after `hidden`, during which etcd
/// accepts no writes. Returns the time from then until the takeover.
fn wait_after_hidden_heartbeat(hidden: Duration) -> Option<Duration> {
    let world = cluster(Timing::SAFE, None, &[]);
    let mut node = world.hosts[1].agent.node.clone();
    let mut view = node.view().cloned().unwrap();
    view.record.clone_from(&world.store.record);
    node.step(world.now, Event::ReportPublished(WriteOutcome::Unknown));
    let first = world.now + ms(100);
    for now in (0..200).map(|step| world.now + ms(100 * step)) {
        view.revision += 2;
        if now == first || now == first + hidden {
            let (report, revision) = view.reports.get_mut("a").unwrap();
            (report.sent, *revision) = (Some(now.min(first + ms(500))), view.revision - 1);
        }
        for action in node.step(now, Event::EtcdFacts { view: view.clone(), as_of: now }) {
            match action {
                Action::PublishReport { report, .. } => {
                    if now >= first + hidden {
                        view.reports.insert("b".to_owned(), (report, view.revision));
                    }
                    node.step(now, Event::ReportPublished(WriteOutcome::Unknown));
                }
                Action::Depose { .. } => return Some(now - first - hidden),
                _ => {}
            }
        }
    }
    None
}

#[test]
fn takeover_waits_the_full_ttl_for_a_heartbeat_after_the_challenge_window() {
    let waits = [2000, 8000].map(|hidden| wait_after_hidden_heartbeat(ms(hidden)).unwrap());
    assert!((ms(3500)..ms(4000)).contains(&waits[0]) && waits[1] >= Timing::SAFE.ttl, "{waits:?}");
}

#[test]
fn every_takeover_mutant_is_caught() {
    let primary_cannot_write = vec![(0, RefuseWrites(0))];
    // The replica's writes return first, so it challenges a primary that has relied on reads.
    let late_challenge = |at| vec![(0, RefuseWrites(0)), (0, RefuseWrites(1)), (at, AcceptWrites(1))];
    let answer_unseen = vec![(0, RefuseWrites(0)), (2400, Cut(ETCD, 1)), (2400, AcceptWrites(0))];
    let cases: [(Mutation, &[usize], Faults); 10] = [
        (Mutation::IgnoresChallenge, &[], primary_cannot_write.clone()),
        (Mutation::CountsUnconfirmedHeartbeat, &[], primary_cannot_write.clone()),
        (Mutation::IgnoresPublishedTerms, &[], primary_cannot_write.clone()),
        (Mutation::BackdatesHeartbeats, &[], vec![(0, PowerOff(0))]),
        (Mutation::DeposesEarly, &[], primary_cannot_write.clone()),
        (Mutation::DeposesUnannounced, &[], primary_cannot_write.clone()),
        (Mutation::DeposesLegacyPrimary, &[0], primary_cannot_write),
        (Mutation::OvervaluesReads, &[], late_challenge(3000)),
        (Mutation::ChallengesLate, &[], late_challenge(10_000)),
        (Mutation::DeposesUnconditionally, &[], answer_unseen),
    ];
    for (broken, legacy, faults) in cases {
        let violations = |broken| {
            let world = cluster(Timing::SAFE, broken, legacy);
            (0..SEEDS).filter_map(|seed| run(&world, seed, &faults).err()).map(|f| f.violation.rule).collect::<Vec<_>>()
        };
        assert_eq!(violations(None), [""; 0], "the faults for {broken:?}");
        assert!(violations(Some(broken)).contains(&"I1"), "{broken:?} is not caught");
    }
}

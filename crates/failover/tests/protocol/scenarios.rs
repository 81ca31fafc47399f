//! Named scenarios for well-known failures, each with many timings and delays.
//!
//! A scenario is a list of timed faults. `sweep` shifts its second part across the course of the first, so that an old
//! primary returns at every stage of a failover, or a host fails at every step of a switchover.

use std::time::Duration;

use failover::{OnReplicaLoss, OperatorCommand, StopBlocker, Timing};

use crate::simulation::{Failure, Plan, Run, Simulation, bootstrapped, explain_failure, run};
use crate::world::fault::Fault::{self, *};
use crate::world::{Setup, World, host_name, ms};

/// Initial faults, more faults after a varying delay, and the limit on clones.
struct Scenario {
    name: &'static str,
    first: Vec<(u64, Fault)>,
    then: Vec<(u64, Fault)>,
    /// The delays before `then` begins: from and to in milliseconds, and their number.
    sweep: (u64, u64, usize),
    /// The maximum number of clones in one run.
    rebuilds: u32,
}

fn cut(host: usize, others: &[usize]) -> Vec<(u64, Fault)> {
    others.iter().flat_map(|other| [(0, Cut(host, *other)), (0, Cut(*other, host))]).collect()
}

fn reconnect(host: usize, others: &[usize]) -> Vec<(u64, Fault)> {
    others.iter().flat_map(|other| [(0, Join(host, *other)), (0, Join(*other, host))]).collect()
}

fn switchover(from: usize) -> (u64, Fault) {
    (0, Order(from, OperatorCommand::Switchover { to: None }))
}

/// In all scenarios, host 0 is the primary and host 1 is the synchronous replica.
fn scenarios(hosts: usize) -> Vec<Scenario> {
    let other_ends: Vec<usize> = (1..=hosts).collect();
    let once = (0, 1, 1);
    let scenario = |name, first, then, sweep, rebuilds| Scenario { name, first, then, sweep, rebuilds };
    let mut all = vec![
        scenario("the primary's server is killed", vec![(500, KillServer(0))], vec![], once, 0),
        scenario("the primary's host dies", vec![(500, PowerOff(0))], vec![(0, PowerOn(0))], (100, 12_000, 40), 1),
        scenario(
            "the primary's host dies as a table is changed",
            vec![(500, Alter(0)), (500, PowerOff(0))],
            vec![(0, PowerOn(0))],
            (100, 12_000, 40),
            1,
        ),
        scenario("the primary's server stands still", vec![(500, Freeze(0))], vec![(0, Thaw(0))], (100, 9000, 30), 1),
        scenario("the primary's disk hangs", vec![(500, BlockWrites(0))], vec![(0, Thaw(0))], (500, 12_000, 20), 1),
        scenario(
            "the primary hangs as its replicas are lost",
            (1..hosts).map(|host| (0, PowerOff(host))).chain([(700, BlockWrites(0))]).collect(),
            (1..hosts).map(|host| (0, PowerOn(host))).collect(),
            (100, 20_000, 40),
            2,
        ),
        scenario("the primary's agent stands still", vec![(500, Pause(0))], vec![(0, Resume(0))], (100, 12_000, 40), 1),
        scenario(
            "the primary's agent and server stand still",
            vec![(500, Pause(0)), (500, Freeze(0))],
            vec![(0, Thaw(0)), (0, Resume(0))],
            (100, 12_000, 40),
            1,
        ),
        scenario(
            "the primary's agent dies",
            vec![(500, CrashAgent { host: 0, server: false })],
            vec![(0, KillServer(1))],
            (10, 4000, 20),
            1,
        ),
        scenario("the primary is cut off", cut(0, &other_ends), reconnect(0, &other_ends), (100, 12_000, 40), 1),
        scenario("the primary is cut off from etcd", cut(0, &[hosts]), reconnect(0, &[hosts]), (100, 12_000, 30), 1),
        scenario(
            "the primary's replicas do not hear it",
            vec![(0, Cut(0, 1))],
            vec![(0, Join(0, 1))],
            (100, 8000, 20),
            1,
        ),
        scenario(
            "the primary does not hear its replica",
            vec![(0, Cut(1, 0))],
            vec![(0, Join(1, 0))],
            (100, 8000, 20),
            1,
        ),
        scenario("etcd has no quorum", vec![(500, EtcdDown)], vec![(0, EtcdUp)], (100, 12_000, 40), 1),
        scenario("the synchronous host dies", vec![(500, PowerOff(1))], vec![(0, PowerOn(1))], (100, 9000, 20), 1),
        scenario(
            "the synchronous server restarts, then the primary dies",
            vec![(500, KillServer(1))],
            vec![(0, PowerOff(0)), (3000, PowerOn(0))],
            (0, 4000, 40),
            1,
        ),
        scenario(
            "the primary dies, and the synchronous server restarts meanwhile",
            vec![(500, PowerOff(0))],
            vec![(0, KillServer(1)), (3000, PowerOn(0))],
            (0, 9000, 60),
            1,
        ),
        scenario(
            "the primary dies, and the new one soon after",
            vec![(500, PowerOff(0)), (6000, PowerOn(0))],
            vec![(0, PowerOff(1)), (4000, PowerOn(1))],
            (0, 12_000, 60),
            2,
        ),
        scenario(
            "the degraded primary dies and returns",
            vec![(500, PowerOff(1))],
            vec![(0, PowerOff(0)), (2000, PowerOn(0)), (4000, PowerOn(1))],
            (500, 6000, 30),
            1,
        ),
        scenario(
            "the primary's server is killed and its agent stands still",
            vec![(500, Pause(0))],
            vec![(0, KillServer(0)), (3000, Resume(0))],
            (0, 6000, 30),
            1,
        ),
        scenario(
            "the synchronous host is to be stopped, and is",
            vec![(500, Rest(1))],
            vec![(0, PowerOff(1)), (4000, PowerOn(1))],
            (0, 4000, 30),
            1,
        ),
        scenario(
            "the synchronous host is to be stopped, and the primary dies",
            vec![(500, Rest(1))],
            vec![(0, PowerOff(0)), (4000, PowerOn(0))],
            (0, 4000, 30),
            1,
        ),
        scenario(
            "the synchronous host's server is to be restarted, and the primary dies",
            vec![(500, Order(1, OperatorCommand::PrepareStop))],
            vec![(0, PowerOff(0)), (4000, PowerOn(0))],
            (0, 4000, 30),
            1,
        ),
        scenario(
            "the synchronous host's agent stands still for long, and the primary dies",
            vec![(500, Pause(1))],
            vec![(0, PowerOff(0)), (3000, Resume(1)), (8000, PowerOn(0))],
            (4000, 9000, 30),
            2,
        ),
        scenario("a switchover", vec![switchover(0)], vec![], once, 0),
        scenario(
            "a switchover, and the old primary dies",
            vec![switchover(0)],
            vec![(0, PowerOff(0)), (5000, PowerOn(0))],
            (0, 2500, 60),
            1,
        ),
        scenario(
            "a switchover, and the new primary dies",
            vec![switchover(0)],
            vec![(0, PowerOff(1)), (5000, PowerOn(1))],
            (0, 2500, 60),
            1,
        ),
        scenario(
            "a switchover, and the new primary's server is killed",
            vec![switchover(0)],
            vec![(0, KillServer(1))],
            (0, 2500, 60),
            1,
        ),
        scenario(
            "a switchover, and the old primary's agent stands still",
            vec![switchover(0)],
            vec![(0, Pause(0)), (7000, Resume(0))],
            (0, 2500, 60),
            1,
        ),
        scenario(
            "a switchover without etcd",
            vec![switchover(0)],
            vec![(0, EtcdDown), (4000, EtcdUp)],
            (0, 2500, 40),
            1,
        ),
        scenario(
            "the synchronous host's applier stops, and the primary dies",
            vec![(200, BreakApplier(1))],
            vec![(0, PowerOff(0)), (5000, PowerOn(0))],
            (0, 2000, 20),
            1,
        ),
    ];
    all.push(scenario(
        "a reader holds the replica up, and the primary dies",
        vec![(200, Lock(1))],
        vec![(0, PowerOff(0)), (20_000, PowerOn(0))],
        (0, 2000, 10),
        1,
    ));
    if hosts == 3 {
        let to_the_third = || (0, Order(0, OperatorCommand::Switchover { to: Some("c".to_owned()) }));
        all.extend([
            scenario(
                "joint, and one member dies",
                vec![to_the_third()],
                vec![(0, PowerOff(1)), (5000, PowerOn(1))],
                (0, 2000, 60),
                1,
            ),
            scenario(
                "joint, and the other member dies",
                vec![to_the_third()],
                vec![(0, PowerOff(2)), (5000, PowerOn(2))],
                (0, 2000, 60),
                1,
            ),
            scenario(
                "joint, and the primary dies",
                vec![to_the_third()],
                vec![(0, PowerOff(0)), (9000, PowerOn(0))],
                (0, 2000, 60),
                1,
            ),
            scenario(
                "joint, and the primary and a member die",
                vec![to_the_third()],
                vec![(0, PowerOff(0)), (10, PowerOff(1)), (4000, PowerOn(0)), (9000, PowerOn(1))],
                (0, 2000, 60),
                1,
            ),
        ]);
    }
    for scenario in &mut all {
        if hosts == 3 && scenario.rebuilds > 0 {
            // The asynchronous replica may be ahead of the synchronous one.
            scenario.rebuilds += 1;
        }
    }
    all
}

fn plan(scenario: &Scenario, after: Duration) -> Plan {
    let first = scenario.first.iter().map(|(when, fault)| (ms(*when), fault.clone()));
    let begin = ms(scenario.first.iter().map(|(when, _)| *when).min().unwrap_or(0)) + after;
    let then = scenario.then.iter().map(|(when, fault)| (begin + ms(*when), fault.clone()));
    let mut plan: Plan = first.chain(then).collect();
    plan.sort_by_key(|(when, _)| *when);
    plan
}

fn sweep_delays((from, to, count): (u64, u64, usize)) -> impl Iterator<Item = Duration> {
    (0..count as u64).map(move |n| ms(from + (to - from) * n / count as u64))
}

fn worlds() -> Vec<World> {
    let mut all = Vec::new();
    for hosts in [2, 3] {
        for timing in [Timing::SAFE, Timing::FAST] {
            all.push(bootstrapped(Setup { hosts, timing, policy: OnReplicaLoss::Degrade, mutation: None }));
        }
    }
    all
}

#[test]
fn every_scenario_recovers_with_every_timing() {
    // `FAILOVER_SEEDS` selects every timing instead of one in three.
    let stride = if std::env::var_os("FAILOVER_SEEDS").is_some() { 1 } else { 3 };
    let mut failed = Vec::new();
    for world in worlds() {
        for scenario in scenarios(world.setup.hosts) {
            for (index, after) in sweep_delays(scenario.sweep).enumerate().filter(|(index, _)| index % stride == 0) {
                // With a seed divisible by three, only the scenario's faults lose requests.
                let seed = index as u64 * 3;
                let plan = plan(&scenario, after);
                let name = format!("{} ({} hosts, after {after:?})", scenario.name, world.setup.hosts);
                match run(&world, seed, &plan, false) {
                    Ok(Run { world, .. }) => {
                        let rebuilds: u32 = world.hosts.iter().map(|h| h.rebuilds).sum();
                        if rebuilds > scenario.rebuilds {
                            failed.push(format!("{name}: {rebuilds} data directories replaced"));
                        }
                    }
                    Err(failure) => {
                        if failed.is_empty() {
                            println!("{}", explain_failure(&world, seed, &plan).unwrap_or_default());
                        }
                        failed.push(format!("{name}: {} {}", failure.violation.rule, failure.violation.message));
                    }
                }
            }
        }
    }
    assert!(failed.is_empty(), "{} failed:\n{}", failed.len(), failed.join("\n"));
}

/// A forced failover promotes a host that may lack acknowledged writes. No other writes are lost.
#[test]
fn a_forced_failover_promotes_a_stale_replica() {
    let setup = Setup { hosts: 2, timing: Timing::FAST, policy: OnReplicaLoss::Degrade, mutation: None };
    let world = bootstrapped(setup);
    // The primary degrades without its replica, continues, and fails.
    let plan = vec![
        (ms(100), PowerOff(1)),
        (ms(6000), PowerOff(0)),
        (ms(6500), PowerOn(1)),
        (ms(12_000), Order(1, OperatorCommand::Force)),
        (ms(20_000), PowerOn(0)),
    ];
    match run(&world, 3, &plan, false) {
        Ok(run) => assert_eq!(run.world.store.leader.map(|l| l.host).as_deref(), Some("b")),
        Err(_) => assert_eq!(explain_failure(&world, 3, &plan), None),
    }
}

/// etcd is recovered from one member whose record may be outdated. The record is deleted, and the host with the longest
/// log bootstraps the database again. It keeps all that it has received, and the others follow or clone it.
#[test]
fn the_database_can_be_bootstrapped_again_after_etcd_loses_its_data() {
    let setup = Setup { hosts: 3, timing: Timing::SAFE, policy: OnReplicaLoss::Degrade, mutation: None };
    let world = bootstrapped(setup);
    for seed in (0..30).map(|n| n * 3) {
        let plan = vec![
            (ms(500), PowerOff(0)),
            (ms(500), EtcdDown),
            (ms(9000), EtcdLosesData),
            (ms(9000), EtcdUp),
            (ms(12_000), Order(1, OperatorCommand::Bootstrap)),
            (ms(30_000), PowerOn(0)),
        ];
        match run(&world, seed, &plan, false) {
            Ok(run) => {
                assert_eq!(run.world.store.leader.map(|l| l.host).as_deref(), Some("b"));
                assert!(
                    run.world.ledger.acked_count() >= world.ledger.acked_count(),
                    "the synchronous host had everything"
                );
            }
            Err(_) => assert_eq!(explain_failure(&world, seed, &plan), None),
        }
    }
}

/// Another replica becomes synchronous, so writes do not wait when the host in maintenance is stopped.
#[test]
fn a_replica_in_maintenance_loses_the_synchronous_role() {
    let setup = Setup { hosts: 3, timing: Timing::SAFE, policy: OnReplicaLoss::Degrade, mutation: None };
    let mut simulation = Simulation::new(bootstrapped(setup), 3, false);
    let is_replaced = |world: &World| {
        let (record, _) = world.store.record.as_ref().unwrap();
        record.sync.len() == 1 && record.sync[0].host == host_name(2)
    };
    let ended = simulation.run(ms(10_000), &vec![(ms(500), Rest(1))], is_replaced);
    assert!(ended.is_ok() && is_replaced(&simulation.world), "{:?}", simulation.world.store.record);
}

#[test]
fn a_replica_without_its_agent_is_replaced_if_possible() {
    for (hosts, synchronous) in [(3, 2), (2, 1)] {
        for policy in [OnReplicaLoss::Degrade, OnReplicaLoss::Block] {
            let setup = Setup { hosts, timing: Timing::SAFE, policy, mutation: None };
            let mut simulation = Simulation::new(bootstrapped(setup), 3, false);
            let now = simulation.world.now;
            assert!(simulation.run(now + ms(20_000), &vec![(now, Pause(1))], |_| false).is_ok());
            let (record, _) = simulation.world.store.record.as_ref().unwrap();
            assert_eq!(record.sync.iter().map(|m| m.host.clone()).collect::<Vec<_>>(), [host_name(synchronous)]);
        }
    }
}

fn stop_blocker(world: &World, host: usize) -> Option<StopBlocker> {
    world.hosts[host].agent.node.stop_blocker(world.now)
}

#[test]
fn failover_works_as_soon_as_a_replica_is_cleared_for_restart() {
    let setup = Setup { hosts: 3, timing: Timing::SAFE, policy: OnReplicaLoss::Degrade, mutation: None };
    for seed in 0..30 {
        let mut simulation = Simulation::new(bootstrapped(setup), seed, false);
        let all = [0, 1, 2].map(|host| stop_blocker(&simulation.world, host));
        assert_eq!(all, [Some(StopBlocker::HoldsLease), Some(StopBlocker::AwaitsReplacement), None]);
        let mut after = |faults: Vec<Fault>, done: &dyn Fn(&World) -> bool| {
            let now = simulation.world.now;
            let plan = faults.into_iter().map(|fault| (now, fault)).collect();
            simulation.run(now + ms(15_000), &plan, done).is_ok() && done(&simulation.world)
        };
        assert!(
            after(vec![Order(1, OperatorCommand::PrepareStop)], &|world| stop_blocker(world, 1).is_none()),
            "seed {seed}"
        );
        assert!(after(vec![KillServer(1), PowerOff(0)], &|world| world.takes_writes(2)), "seed {seed}");
    }
}

#[test]
fn the_only_replica_may_be_restarted_unless_it_has_to_take_over() {
    let setup = Setup { hosts: 2, timing: Timing::SAFE, policy: OnReplicaLoss::Degrade, mutation: None };
    let may_restart = |faults: Vec<Fault>| {
        let mut simulation = Simulation::new(bootstrapped(setup), 3, false);
        faults
            .iter()
            .chain([&Order(1, OperatorCommand::PrepareStop)])
            .for_each(|fault| simulation.world.inject(fault, 0));
        let now = simulation.world.now;
        assert!(simulation.run(now + ms(100), &vec![], |_| false).is_ok());
        assert!(simulation.run(now + ms(15_000), &vec![], |world| stop_blocker(world, 1).is_none()).is_ok());
        stop_blocker(&simulation.world, 1).is_none()
    };
    assert!(may_restart(vec![]));
    assert!(!may_restart(vec![PowerOff(0)]));
    assert!(!may_restart(vec![EtcdDown, PowerOff(0)]));
}

/// A rolling restart requests a switchover before the last restarted replica is synchronous again.
#[test]
fn a_switchover_waits_for_a_synchronous_replica() {
    let setup = Setup { hosts: 2, timing: Timing::SAFE, policy: OnReplicaLoss::Degrade, mutation: None };
    let world = bootstrapped(setup);
    let plan = vec![
        (ms(100), PowerOff(1)),
        (ms(6000), Order(0, OperatorCommand::Switchover { to: None })),
        (ms(8000), PowerOn(1)),
    ];
    match run(&world, 3, &plan, false) {
        Ok(run) => assert_eq!(run.world.store.leader.map(|l| l.host).as_deref(), Some("b")),
        Err(_) => assert_eq!(explain_failure(&world, 3, &plan), None),
    }
}

/// Each failed attempt to make a replica synchronous pauses writes.
#[test]
fn a_frozen_replica_is_tried_as_synchronous_at_most_once() {
    let setup = Setup { hosts: 3, timing: Timing::SAFE, policy: OnReplicaLoss::Degrade, mutation: None };
    for seed in 0..20 {
        for frozen in [1, 2] {
            let other = 3 - frozen;
            let mut plan: Plan =
                cut(other, &[0, frozen, 3]).into_iter().map(|(when, fault)| (ms(when + 100), fault)).collect();
            plan.push((ms(120), Freeze(frozen)));
            let mut simulation = Simulation::new(bootstrapped(setup), seed, false);
            let (mut failed_attempts, mut before) = (0, None);
            let ended = simulation.run(ms(60_000), &plan, |world| {
                let Some((record, _)) = &world.store.record else { return false };
                let given_up = before != record.wanted && before.as_ref() == Some(&host_name(frozen));
                let is_frozen = world.hosts[frozen].process.as_ref().is_some_and(|p| p.frozen);
                failed_attempts += u32::from(given_up && is_frozen);
                before.clone_from(&record.wanted);
                false
            });
            assert!(ended.is_ok(), "nothing is lost");
            assert!(failed_attempts <= 1, "{failed_attempts} failed attempts (seed {seed}, {frozen} frozen)");
        }
    }
}

/// A replica never acknowledges what it received asynchronously, so writes would otherwise pause whenever one returns.
#[test]
fn commits_wait_only_after_a_replica_connects_in_semi_sync_mode() {
    let setup = Setup { hosts: 2, timing: Timing::SAFE, policy: OnReplicaLoss::Degrade, mutation: None };
    let plan: Plan = [(100, cut(1, &[0])), (6_000, reconnect(1, &[0]))]
        .into_iter()
        .flat_map(|(at, faults)| faults.into_iter().map(move |(when, fault)| (ms(at + when), fault)))
        .collect();
    for seed in 0..20 {
        let mut simulation = Simulation::new(bootstrapped(setup), seed, false);
        let (mut waited, mut connected_at_start) = (true, vec![]);
        let ended = simulation.run(ms(30_000), &plan, |world| {
            let waits = world.hosts[0].process.as_ref().is_some_and(|p| p.semi_primary);
            if !std::mem::replace(&mut waited, waits) && waits {
                connected_at_start.push(world.streams.iter().any(|s| s.from == 0 && s.is_source_open && s.semi));
            }
            false
        });
        assert!(ended.is_ok(), "nothing is lost");
        assert_eq!(connected_at_start, [true], "seed {seed}");
    }
}

/// A host can send packets but receives none.
pub fn inbound_blocked(host: usize, hosts: usize) -> Vec<Fault> {
    (0..=hosts).filter(|end| *end != host).map(|end| Cut(end, host)).collect()
}

/// Every kind of single persistent fault, on every host and link.
fn persistent_faults(hosts: usize) -> Vec<Vec<Fault>> {
    let mut all = Vec::new();
    for host in 0..hosts {
        let alone = [Freeze(host), BlockWrites(host), PowerOff(host), Pause(host), BreakApplier(host), Lock(host)];
        all.extend(alone.map(|fault| vec![fault]));
        let others = || (0..=hosts).filter(move |end| *end != host);
        all.push(inbound_blocked(host, hosts));
        all.push(others().map(|end| Cut(host, end)).collect());
        all.push(others().flat_map(|end| [Cut(end, host), Cut(host, end)]).collect());
        for end in others() {
            all.extend([vec![Cut(end, host)], vec![Cut(host, end)], vec![Cut(end, host), Cut(host, end)]]);
        }
    }
    all
}

/// Checks that writes resume during a persistent fault once the lease can have expired. etcd may have accepted the last
/// renewal just before its sender fenced itself.
pub fn check_writes_resume(world: &World, faults: &[Fault], seed: u64) -> Result<(), String> {
    let Setup { timing, .. } = world.setup;
    let mut simulation = Simulation::new(world.clone(), seed, false);
    let fault_at = simulation.world.now + ms(2000 + 70 * seed);
    let plan: Plan = faults.iter().map(|fault| (fault_at, fault.clone())).collect();
    let deadline = fault_at + timing.fence + timing.ttl + ms(1500);
    let describe = |failure: Failure| failure.violation.message;
    simulation.run(deadline, &plan, |_| false).map_err(describe)?;
    let acked = simulation.world.ledger.acked_count();
    simulation.run(deadline + ms(1500), &Plan::new(), |_| false).map_err(describe)?;
    if simulation.world.ledger.acked_count() > acked {
        Ok(())
    } else {
        Err(format!("no writes: {:?}", simulation.world.store))
    }
}

/// With any single fault, writes soon resume without a repair. The subtle case is a host that receives no packets: its
/// etcd requests still succeed, and must not remove the failover candidate from the record.
#[test]
fn writes_resume_despite_any_single_persistent_fault() {
    let mut failed = Vec::new();
    // With `block`, a third host is needed to replace a lost replica.
    let blocking_worlds = [Timing::SAFE, Timing::FAST]
        .map(|timing| bootstrapped(Setup { hosts: 3, timing, policy: OnReplicaLoss::Block, mutation: None }));
    for world in worlds().into_iter().chain(blocking_worlds) {
        for faults in persistent_faults(world.setup.hosts) {
            for seed in 0..12 {
                if let Err(error) = check_writes_resume(&world, &faults, seed) {
                    failed.push(format!("{:?}, {faults:?}, seed {seed}: {error}", world.setup.policy));
                }
            }
        }
    }
    assert!(failed.is_empty(), "{} failed:\n{}", failed.len(), failed.join("\n"));
}

/// A host that is being promoted stays eligible when its agent restarts, even after its lease has expired.
#[test]
fn a_promotion_resumes_after_an_agent_restart() {
    let mut failed = Vec::new();
    for world in worlds() {
        let Setup { hosts, timing, .. } = world.setup;
        for step in 0..60 {
            let mut simulation = Simulation::new(world.clone(), step, false);
            let start = simulation.world.now;
            // The lease expires within this second.
            let crash = start + ms(1000) + timing.ttl - timing.renew + ms(20 * step);
            let stall = ms(if step % 2 == 0 { 0 } else { 4000 });
            let plan = vec![
                (start + ms(900), Lock(1)),
                (start + ms(1000), PowerOff(0)),
                (crash, Pause(1)),
                (crash + stall, CrashAgent { host: 1, server: false }),
                (crash + stall, Resume(1)),
            ];
            let serves = |world: &World| world.takes_writes(1) || (hosts == 3 && world.takes_writes(2));
            let ended = simulation.run(crash + stall + timing.ttl + ms(12_000), &plan, serves);
            if ended.is_err() || !serves(&simulation.world) {
                failed.push(format!("{hosts} hosts, {step}: {:?}", simulation.world.store.leader));
            }
        }
    }
    assert!(failed.is_empty(), "{} failed:\n{}", failed.len(), failed.join("\n"));
}

/// One slow reply does not close the readers' sessions, but a replica that stays unresponsive does.
#[test]
fn readers_stay_connected_to_a_briefly_unresponsive_replica() {
    let setup = Setup { hosts: 3, timing: Timing::SAFE, policy: OnReplicaLoss::Degrade, mutation: None };
    // One replica is unresponsive for half a second, and the other permanently.
    let mut simulation = Simulation::new(bootstrapped(setup), 3, false);
    let start = simulation.world.now;
    let plan = vec![(start + ms(2000), Freeze(1)), (start + ms(2000), Freeze(2)), (start + ms(2500), Thaw(1))];
    let (mut was_closed, mut closed_after) = (false, None);
    let ended = simulation.run(start + ms(8000), &plan, |world| {
        let now = world.now - start;
        let open = |host: usize| world.hosts[host].open_until.is_some_and(|until| world.now < until);
        was_closed |= now > ms(1000) && !open(1);
        if now > ms(2000) && !open(2) {
            closed_after = closed_after.or(Some(now - ms(2000)));
        }
        now > ms(7000)
    });
    assert!(ended.is_ok(), "nothing is lost");
    assert!(!was_closed, "the one that answered again");
    assert!(closed_after.is_some_and(|after| after <= Timing::SAFE.fence), "the other after {closed_after:?}");
}

//! Pausing and resuming automatic failover.

use failover::OperatorCommand;
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};

use crate::mutants::Mutation;
use crate::simulation::{Simulation, bootstrapped, format_failure, random_plan, seeds, setups};
use crate::stages::{DEFAULT, assert_caught, clusters};
use crate::world::fault::Fault::{self, *};
use crate::world::ms;

const PAUSE: Fault = Order(0, OperatorCommand::Pause(true));
const RESUME: Fault = Order(0, OperatorCommand::Pause(false));

#[test]
fn writes_continue_if_all_agents_stop_during_a_pause() {
    for mut cluster in clusters(DEFAULT) {
        assert!(cluster.run_stage(&[PAUSE], 2000));
        assert!(cluster.run_stage(&[0, 1, 2].map(StopAgent), 60_000));
        assert!(cluster.run_stage(&[0, 1, 2].map(|host| CrashAgent { host, server: false }), 10_000));
        assert!(cluster.run_stage(&[RESUME], 10_000));
        assert_eq!((cluster.settle(), cluster.world.kills()), (0, 0));
        cluster.run_stage(&[StopAgent(0)], 10_000);
        assert!(cluster.world.writer().is_some_and(|writer| writer != 0));
    }
}

#[test]
fn servers_are_not_killed_or_restarted_during_a_pause() {
    for mut cluster in clusters(DEFAULT) {
        cluster.run_stage(&[PAUSE], 2000);
        cluster.run_stage(&[KillServer(1), SetTimeout(0)], 10_000);
        assert!(cluster.world.record().member("c").is_some(), "commits do not wait for the stopped replica");
        assert!(cluster.world.hosts[0].process.as_ref().unwrap().short_timeout);
        cluster.run_stage(&[Freeze(0)], 60_000);
        assert_eq!(cluster.world.kills(), 0);
        cluster.run_stage(&[KillServer(0)], 60_000);
        assert!(cluster.world.writer().is_none() && cluster.world.hosts[..2].iter().all(|host| host.process.is_none()));
        cluster.run_stage(&[RESUME], 1);
        assert_eq!((cluster.settle(), cluster.world.record().paused), (0, false));
    }
}

#[test]
fn a_forced_failover_ends_the_pause() {
    for mut cluster in clusters(DEFAULT) {
        cluster.run_stage(&[PAUSE], 2000);
        cluster.run_stage(&[PowerOff(0)], 30_000);
        let acknowledged = cluster.world.ledger.writes().to_vec();
        cluster.run_stage(&[Order(1, OperatorCommand::Force), PowerOn(0)], 10_000);
        assert_eq!((cluster.settle(), cluster.world.record().paused), (1, false));
        assert!(cluster.world.ledger.writes().starts_with(&acknowledged));
    }
}

#[test]
fn every_pause_mutant_is_caught() {
    assert_caught(Mutation::IgnoresPause, "I1", &[(&[PAUSE], 2000), (&[StopAgent(0)], 15_000)]);
    assert_caught(Mutation::StaysPinned, "I1", &[(&[PAUSE], 2000), (&[RESUME], 2000), (&[StopAgent(0)], 15_000)]);
}

#[test]
fn random_faults_around_pauses_recover_without_data_loss() {
    let worlds: Vec<_> = setups(None).into_iter().map(bootstrapped).collect();
    for (seed, world) in seeds().step_by(4).zip(worlds.iter().cycle()) {
        let pause_commands =
            |paused| (0..world.hosts.len()).map(move |host| Order(host, OperatorCommand::Pause(paused)));
        let mut rng = StdRng::seed_from_u64(seed);
        let mut plan = random_plan(world.setup, &mut rng);
        for (when, _) in plan.clone() {
            let when = when.saturating_sub(ms(rng.random_range(0..200)));
            plan.extend(pause_commands(rng.random()).map(|command| (when, command)));
        }
        plan.iter_mut().for_each(|(when, _)| *when += world.now);
        plan.sort_by_key(|(when, _)| *when);
        let mut cluster = Simulation::new(world.clone(), seed, false);
        cluster.lossy = true;
        let last = plan.last().map_or(world.now, |(when, _)| *when);
        let failure = cluster.run(last + ms(8000), &plan, |_| false).err();
        assert_eq!(failure.as_ref().map(format_failure), None, "seed {seed}");
        cluster.lossy = false;
        cluster.world.repair();
        cluster.run_stage(&pause_commands(false).collect::<Vec<_>>(), 30_000);
        cluster.settle();
        assert!(!cluster.world.record().paused, "seed {seed}");
    }
}

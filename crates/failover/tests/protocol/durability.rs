//! `durability` matters in one failure only: the synchronous replica loses power, and the primary never returns.

use failover::{OnReplicaLoss, OperatorCommand, Timing};

use crate::simulation::{
    Simulation, bootstrapped, explain_failure, format_failure, run, seeds, setups, world_and_plan,
};
use crate::world::fault::Fault::{self, KillServer, Lock, PowerOff, PowerOn};
use crate::world::relay::Durability::{self, ReplicaDisk, ReplicaMemory};
use crate::world::{Setup, World, ms};

const PRIMARY: usize = 0;
const REPLICA: usize = 1;

fn advance(simulation: &mut Simulation, milliseconds: u64) {
    let failure = simulation.run(simulation.world.now + ms(milliseconds), &vec![], |_| false).err();
    assert_eq!(failure.as_ref().map(format_failure), None);
}

/// Injects the faults while the replica has acknowledged writes that it has not applied, and forces a failover if none
/// happens. Returns whether an acknowledged write was lost, and whether the failover was forced.
fn outcome(settings: &[Durability], faults: &[Fault]) -> (bool, bool) {
    let setup = Setup { hosts: 2, timing: Timing::SAFE, policy: OnReplicaLoss::Degrade, mutation: None };
    let mut simulation = Simulation::new(bootstrapped(setup), 1, true);
    simulation.world.inject(&Lock(REPLICA), 0);
    for durability in settings {
        simulation.world.set_durability(*durability);
        advance(&mut simulation, 3000);
    }
    let acknowledged = simulation.world.ledger.writes().to_vec();
    assert!(acknowledged.len() > simulation.world.hosts[REPLICA].disk.log.len(), "the applier must be behind");

    // With zero entropy, a power loss drops the entire page cache.
    faults.iter().for_each(|fault| simulation.world.inject(fault, 0));
    advance(&mut simulation, 30_000);
    let primary = |world: &World| [PRIMARY, REPLICA].into_iter().find(|host| world.takes_writes(*host));
    let forced = primary(&simulation.world).is_none();
    if forced {
        simulation.world.ledger.forcing = true;
        simulation.world.inject(&Fault::Order(REPLICA, OperatorCommand::Force), 0);
        advance(&mut simulation, 30_000);
    }
    let log = &simulation.world.hosts[primary(&simulation.world).unwrap()].disk.log;
    (acknowledged.iter().any(|write| !log.contains(write)), forced)
}

#[test]
fn replica_memory_loses_writes_only_if_both_lose_power_and_failover_is_forced() {
    // The faults, whether the failover must be forced, and whether `replicaMemory` loses writes.
    let cases: [(&[Fault], bool, bool); 5] = [
        (&[PowerOff(PRIMARY)], false, false),
        (&[PowerOff(REPLICA), PowerOn(REPLICA)], false, false),
        (&[PowerOff(PRIMARY), PowerOff(REPLICA), PowerOn(REPLICA), PowerOn(PRIMARY)], false, false),
        (&[PowerOff(PRIMARY), KillServer(REPLICA)], true, false),
        (&[PowerOff(PRIMARY), PowerOff(REPLICA), PowerOn(REPLICA)], true, true),
    ];
    for (faults, forced, loses) in cases {
        assert_eq!(outcome(&[ReplicaDisk], faults), (false, forced), "{faults:?}");
        assert_eq!(outcome(&[ReplicaMemory], faults), (loses, forced), "{faults:?}");
        assert_eq!(outcome(&[ReplicaMemory, ReplicaDisk], faults), (false, forced), "{faults:?}");
    }
}

/// The random schedules repair every host and force no failover, so the invariants allow no loss.
#[test]
fn random_faults_lose_no_writes_with_either_durability() {
    let with_each_setting = |world: World| {
        [ReplicaDisk, ReplicaMemory].map(|durability| {
            let mut world = world.clone();
            world.set_durability(durability);
            world
        })
    };
    let worlds: Vec<World> = setups(None).into_iter().map(bootstrapped).flat_map(with_each_setting).collect();
    for seed in seeds().step_by(2) {
        let (world, plan) = world_and_plan(&worlds, seed);
        if run(world, seed, &plan, false).is_err() {
            panic!("{:?}\n{}", world.durability, explain_failure(world, seed, &plan).unwrap_or_default());
        }
    }
}

//! Hosts whose data is stale or has diverged neither serve nor replace the data of other hosts.

use failover::{OnReplicaLoss, OperatorCommand, Timing};

use crate::simulation::{Simulation, bootstrapped, format_failure};
use crate::world::check::Ledger;
use crate::world::fault::Fault;
use crate::world::{Setup, ms};

fn cluster(hosts: usize) -> Simulation {
    let setup = Setup { hosts, timing: Timing::SAFE, policy: OnReplicaLoss::Degrade, mutation: None };
    Simulation::new(bootstrapped(setup), 1, true)
}

/// Injects the faults, runs for 30 seconds, and returns the primary.
fn run(simulation: &mut Simulation, faults: &[Fault]) -> Option<usize> {
    let now = simulation.world.now;
    let plan = faults.iter().map(|fault| (now, fault.clone())).collect();
    let failure = simulation.run(now + ms(30_000), &plan, |_| false).err();
    assert_eq!(failure.as_ref().map(format_failure), None);
    (0..simulation.world.hosts.len()).find(|host| simulation.world.takes_writes(*host))
}

#[test]
fn a_rolled_back_primary_waits_for_the_operator() {
    for forced in [0, 1] {
        let mut simulation = cluster(3);
        let snapshot = simulation.world.hosts[0].disk.clone();
        run(&mut simulation, &[]);
        (0..3).for_each(|host| simulation.world.inject(&Fault::PowerOff(host), 1));
        let newer = simulation.world.hosts[1].disk.log.clone();
        simulation.world.hosts[0].disk = snapshot;
        // The rollback itself violates the invariant that the last primary has every acknowledged write.
        simulation.world.ledger = Ledger::default();

        assert_eq!(run(&mut simulation, &[0, 1, 2].map(Fault::PowerOn)), None);
        assert_eq!(simulation.world.hosts[0].agent.node.replica_with_lost_writes(), Some("b"));
        assert_eq!(simulation.world.hosts[1].disk.log, newer);

        assert_eq!(run(&mut simulation, &[Fault::Order(forced, OperatorCommand::Force)]), Some(forced));
        assert!(simulation.world.hosts.iter().all(|host| host.disk.log.starts_with(&newer) == (forced == 1)));
    }
}

#[test]
fn a_replica_whose_rows_differ_is_never_read_promoted_or_overwritten() {
    for (hosts, successor) in [(2, None), (3, Some(2))] {
        let mut simulation = cluster(hosts);
        simulation.world.hosts[1].process.as_mut().unwrap().rows_differ = true;
        let switchover = Fault::Order(0, OperatorCommand::Switchover { to: None });
        run(&mut simulation, &[]);
        assert!(!simulation.world.is_gate_open(1));
        assert_eq!(run(&mut simulation, &[switchover]), successor.or(Some(0)));
        assert_eq!(run(&mut simulation, &[Fault::PowerOff(0)]), successor);
        assert_eq!(simulation.world.hosts[1].rebuilds, 0);
    }
}

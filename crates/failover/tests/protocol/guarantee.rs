//! Acknowledged writes survive a failed or reset binary log and changed server settings.

use failover::{OnReplicaLoss, OperatorCommand};
use rand::SeedableRng;
use rand::rngs::StdRng;

use crate::mutants::Mutation;
use crate::simulation::{Simulation, bootstrapped, explain_failure, random_plan, seeds, setups};
use crate::stages::{DEFAULT, assert_caught, clusters, isolate};
use crate::world::fault::DETECTION_WINDOW;
use crate::world::fault::Fault::*;
use crate::world::{Setup, host_name};

#[test]
fn a_broken_binlog_starts_a_new_lineage_and_keeps_the_primarys_data() {
    for fault in [FailLog(0), ResetLog(0)] {
        for mut cluster in setups(None).into_iter().flat_map(clusters) {
            let lineage = cluster.world.record().lineage;
            cluster.run_stage(std::slice::from_ref(&fault), 2000);
            assert_eq!((cluster.settle(), cluster.world.hosts[0].rebuilds), (0, 0));
            assert!(cluster.world.record().lineage > lineage);
            assert_eq!(cluster.world.hosts[0].kills, u32::from(fault == FailLog(0)));
        }
    }
}

#[test]
fn a_broken_binlog_on_a_full_disk_prevents_failover() {
    for (policy, writer) in [(OnReplicaLoss::Degrade, Some(0)), (OnReplicaLoss::Block, None)] {
        for mut cluster in clusters(Setup { policy, ..DEFAULT }) {
            cluster.run_stage(&[OutOfSpace(0, true), FailLog(0)], 20_000);
            assert_eq!((cluster.world.writer(), cluster.world.kills()), (writer, 0));
            assert!(!cluster.world.is_gate_open(1), "its data is stale");
            cluster.run_stage(&[PowerOff(0)], 20_000);
            assert_eq!(cluster.world.writer(), None);
            cluster.run_stage(&[OutOfSpace(0, false), PowerOn(0)], 1);
            assert_eq!(cluster.settle(), 0);
        }
    }
}

#[test]
fn a_binlog_reset_while_the_agent_is_down_is_detected() {
    for mut cluster in clusters(DEFAULT) {
        let lineage = cluster.world.record().lineage;
        cluster.run_stage(&[CrashAgent { host: 0, server: false }, ResetLog(0)], 5000);
        assert_eq!(cluster.settle(), 0);
        assert!(cluster.world.record().lineage > lineage);
    }
}

#[test]
fn an_isolated_primary_blocks_clients_if_commits_bypass_the_replica() {
    for fault in [DisableSemiSync(0), FailLog(0)] {
        for mut cluster in clusters(DEFAULT) {
            cluster.run_stage(&[isolate(0), vec![fault.clone()]].concat(), 700);
            assert!(!cluster.world.is_gate_open(0), "{fault:?}");
        }
    }
}

#[test]
fn a_semi_sync_fallback_between_two_probes_blocks_clients() {
    for broken in [None, Some(Mutation::IgnoresPastFallback)] {
        for mut cluster in clusters(Setup { mutation: broken, ..DEFAULT }) {
            cluster.run_stage(&isolate(0), 100);
            cluster.run_stage(&[ToggleSemiSync(0)], 700);
            assert_eq!(cluster.world.is_gate_open(0), broken.is_some());
        }
    }
}

#[test]
fn a_changed_read_only_flag_is_reverted_without_killing_the_server() {
    for mut cluster in clusters(DEFAULT) {
        cluster.world.has_clients = false;
        cluster.run_stage(&[ReadOnly(0, true)], 1500);
        cluster.world.hosts[2].open_until = None;
        cluster.world.has_accurate_clocks = false;
        cluster.run_stage(&[ReadOnly(2, false)], 1500);
        let writable = cluster.world.hosts.iter().map(|host| host.process.as_ref().unwrap().writable);
        assert_eq!((writable.collect::<Vec<_>>(), cluster.world.kills()), (vec![true, false, false], 0));
    }
}

#[test]
fn every_durability_guarantee_mutant_is_caught() {
    assert_caught(Mutation::IgnoresFailedLog, "I2", &[(&[FailLog(0)], 10_000)]);
    assert_caught(Mutation::IgnoresFallback, "I2", &[(&[DisableSemiSync(0)], 10_000)]);
    assert_caught(Mutation::IgnoresForeignReplica, "I2", &[(&[ForeignReplica(0, true)], 10_000)]);
    let timeout = [(&[SetTimeout(0)][..], 1000), (&isolate(0), 1000), (&[TimeoutElapses(0)], 10_000)];
    assert_caught(Mutation::IgnoresChangedSettings, "I2", &timeout);
    // The offline replica's position occurs in the new log, so it would skip everything before that.
    let reset = (&[PowerOff(2), ResetLog(0)][..], 30_000);
    let replica_returns = (&[PowerOn(2), PowerOff(1)][..], 20_000);
    assert_caught(Mutation::IgnoresResetLog, "I2", &[reset, replica_returns]);
    // After more promotions, the record no longer shows that the replica's lineage was truncated.
    let [switch_away, switch_back] =
        [(0, 1), (1, 0)].map(|(from, to)| [Order(from, OperatorCommand::Switchover { to: Some(host_name(to)) })]);
    let log_fails = (&[OutOfSpace(0, true), FailLog(0)][..], 3000);
    let repaired = (&[PowerOff(2), OutOfSpace(0, false)][..], 20_000);
    assert_caught(
        Mutation::ReusesPositions,
        "I2",
        &[log_fails, repaired, (&switch_away, 10_000), (&switch_back, 10_000), replica_returns],
    );
}

#[test]
fn random_faults_during_binlog_repair_recover_without_data_loss() {
    let worlds: Vec<_> = setups(None).into_iter().map(bootstrapped).collect();
    let faults = [FailLog(0), ResetLog(0), DisableSemiSync(0)];
    for ((seed, world), fault) in seeds().step_by(4).zip(worlds.iter().cycle()).zip(faults.iter().cycle()) {
        let mut cluster = Simulation::new(world.clone(), seed, false);
        cluster.world.inject(fault, 0);
        assert!(cluster.run(world.now + DETECTION_WINDOW, &vec![], |world| world.record().sync.is_empty()).is_ok());
        let plan = random_plan(world.setup, &mut StdRng::seed_from_u64(seed));
        if let Some(trace) = explain_failure(&cluster.world, seed / 4, &plan) {
            panic!("{trace}after {fault:?}");
        }
    }
}

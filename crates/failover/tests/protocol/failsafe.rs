//! A primary that all members confirm keeps serving without etcd.

use failover::Timing;
use rand::SeedableRng;
use rand::rngs::StdRng;

use crate::mutants::Mutation;
use crate::simulation::{bootstrapped, explain_failure, random_plan, seeds, setups};
use crate::stages::{DEFAULT, ETCD, assert_caught, clusters, isolate};
use crate::world::fault::Fault::*;
use crate::world::{Setup, ms};

#[test]
fn an_etcd_outage_interrupts_no_write() {
    for (hosts, timing) in [(2, Timing::SAFE), (3, Timing::SAFE), (3, Timing::FAST)] {
        for recovery in [EtcdUp, EtcdUpWithoutElection] {
            for mut cluster in clusters(Setup { hosts, timing, ..DEFAULT }) {
                let (acknowledged, synchronous) =
                    (cluster.world.ledger.acked_count(), cluster.world.record().sync.clone());
                assert!(cluster.run_stage(&[EtcdDown], 30_000), "{timing:?}");
                assert!(cluster.world.ledger.acked_count() > acknowledged + 100);
                assert!(cluster.run_stage(std::slice::from_ref(&recovery), 15_000), "{recovery:?}, {timing:?}");
                assert_eq!((cluster.settle(), cluster.world.kills()), (0, 0));
                assert_eq!(cluster.world.record().sync.len(), synchronous.len());
            }
        }
    }
}

#[test]
fn agent_restarts_during_an_etcd_outage_interrupt_no_write() {
    for mut cluster in clusters(DEFAULT) {
        cluster.run_stage(&[EtcdDown], 10_000);
        for host in 0..3 {
            assert!(cluster.run_stage(&[CrashAgent { host, server: false }], 10_000), "host {host}");
        }
    }
}

#[test]
fn failsafe_mode_ends_when_one_member_goes_down() {
    for mut cluster in clusters(DEFAULT) {
        cluster.run_stage(&[EtcdDown], 10_000);
        cluster.run_stage(&[PowerOff(2)], 3600);
        assert_eq!(cluster.world.writer(), None);
    }
}

#[test]
fn a_primary_is_replaced_if_only_it_has_lost_etcd() {
    for mut cluster in clusters(DEFAULT) {
        cluster.run_stage(&[], 5000);
        cluster.run_stage(&[Cut(0, ETCD)], 7000);
        assert_eq!(cluster.world.writer(), Some(1));
    }
}

#[test]
fn every_failsafe_mutant_is_caught() {
    let etcd_returns = [isolate(0), vec![EtcdUpWithoutElection]].concat();
    assert_caught(Mutation::BreaksPromise, "I1", &[(&[EtcdDown], 10_000), (&etcd_returns, 10_000)]);
    let restarts = [etcd_returns, vec![CrashAgent { host: 1, server: false }]].concat();
    assert_caught(Mutation::ForgetsPromise, "I1", &[(&[EtcdDown], 10_000), (&restarts, 10_000)]);
    assert_caught(Mutation::CountsMissingPeers, "I1", &[(&[Cut(0, ETCD), Cut(2, ETCD), Cut(0, 1)], 15_000)]);
}

#[test]
fn random_faults_during_an_etcd_outage_recover_without_data_loss() {
    let worlds: Vec<_> = setups(None).into_iter().map(bootstrapped).collect();
    for (seed, world) in seeds().step_by(4).zip(worlds.iter().cycle()) {
        let faults = random_plan(world.setup, &mut StdRng::seed_from_u64(seed));
        let mut plan = vec![(ms(0), EtcdDown), (ms(6000 + seed * 37 % 5000), EtcdUpWithoutElection)];
        plan.extend(faults.into_iter().map(|(when, fault)| (when + ms(6000), fault)));
        plan.sort_by_key(|(when, _)| *when);
        if let Some(trace) = explain_failure(world, seed, &plan) {
            panic!("{trace}");
        }
    }
}

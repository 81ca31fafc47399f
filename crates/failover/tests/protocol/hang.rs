//! Servers that are slow are not killed, and replicas that are slow do not stay synchronous.

use failover::NodeState;

use crate::mutants::Mutation;
use crate::stages::{DEFAULT, ETCD, clusters};
use crate::world::fault::Fault::*;
use crate::world::{Setup, host_name};

#[test]
fn a_busy_primary_is_not_killed() {
    for (broken, kills) in [(None, 0), (Some(Mutation::IgnoresBusy), 1)] {
        for faults in [&[Busy(0)][..], &[Busy(0), Freeze(0)]] {
            for mut cluster in clusters(Setup { mutation: broken, ..DEFAULT }) {
                cluster.run_stage(faults, 60_000);
                assert_eq!(cluster.world.kills(), kills);
                assert!(cluster.world.is_gate_open(0), "readers keep their sessions");
            }
        }
    }
}

#[test]
fn a_stalled_primary_gets_a_longer_timeout_if_no_host_can_take_over() {
    let alone = [PowerOff(1), PowerOff(2)];
    for (before, survives, killed_within) in [(&[][..], 3500, 5500), (&alone, 25_000, 32_000)] {
        for mut cluster in clusters(DEFAULT) {
            cluster.run_stage(before, 10_000);
            cluster.run_stage(&[Freeze(0)], survives);
            assert!(cluster.run_stage(&[Thaw(0)], 5000) && cluster.world.kills() == 0);
            cluster.run_stage(&[Freeze(0)], killed_within);
            assert_eq!(cluster.world.kills(), 1);
        }
    }
}

#[test]
fn the_only_candidate_waits_for_a_new_lease_without_a_restart() {
    for mut cluster in clusters(DEFAULT) {
        cluster.run_stage(&[PowerOff(1), PowerOff(2)], 10_000);
        cluster.run_stage(&[Cut(0, ETCD)], 20_000);
        assert_eq!(cluster.world.writer(), None);
        cluster.run_stage(&[Join(0, ETCD)], 2000);
        assert_eq!((cluster.world.writer(), cluster.world.kills()), (Some(0), 0));
    }
}

#[test]
fn a_replica_that_keeps_stalling_loses_the_synchronous_role() {
    for mut cluster in clusters(DEFAULT) {
        for _ in 0..12 {
            cluster.run_stage(&[Freeze(1)], 1200);
            cluster.run_stage(&[Thaw(1)], 200);
        }
        assert!(cluster.world.record().member(&host_name(2)).is_some(), "{:?}", cluster.world.record());
    }
}

#[test]
fn a_flapping_replica_is_temporarily_not_made_synchronous() {
    for mut cluster in clusters(Setup { hosts: 2, ..DEFAULT }) {
        for _ in 0..3 {
            cluster.settle();
            cluster.run_stage(&[Cut(0, 1)], 3000);
            cluster.run_stage(&[Join(0, 1)], 1);
        }
        cluster.run_stage(&[], 15_000);
        assert_eq!(cluster.world.record().sync, []);
        cluster.settle();
    }
}

#[test]
fn a_replica_stays_synchronous_despite_missing_reports_in_an_etcd_alarm() {
    for mut cluster in clusters(DEFAULT) {
        let sync = cluster.world.record().sync.clone();
        cluster.run_stage(&[0, 1, 2].map(RefuseWrites), 20_000);
        cluster.run_stage(&[0, 2].map(AcceptWrites), 1000);
        cluster.run_stage(&[AcceptWrites(1)], 5000);
        assert_eq!(cluster.world.record().sync, sync);
    }
}

#[test]
fn a_replica_is_not_killed_during_a_long_audit() {
    for (unaudited, kills) in [(true, 0), (false, 1)] {
        for mut cluster in clusters(DEFAULT) {
            cluster.world.hosts[2].process.as_mut().unwrap().unaudited = unaudited;
            let audits = NodeState::Following { waits: Some("audit") };
            let has_begun =
                (0..1000).any(|_| cluster.run_stage(&[], 1) && cluster.world.hosts[2].agent.node.state() == audits);
            assert_eq!(has_begun, unaudited);
            cluster.run_stage(&[Freeze(2)], 30_000);
            assert_eq!(cluster.world.kills(), kills);
        }
    }
}

#[test]
fn an_agent_restart_before_lease_expiry_can_keep_the_primary_running() {
    // The restart takes a random time. It must fall between the gate's deadline and the end of the lease.
    let outcomes = clusters(DEFAULT).map(|mut cluster| {
        let served = cluster.run_stage(&[StopAgent(0)], 3500);
        cluster.run_stage(&[CrashAgent { host: 0, server: false }], 10_000);
        (served, cluster.settle(), cluster.world.kills())
    });
    let outcomes = Vec::from_iter(outcomes);
    assert!(outcomes.contains(&(false, 0, 0)), "{outcomes:?}");
}

#[test]
fn a_dropped_replica_can_become_synchronous_again() {
    for mut cluster in clusters(DEFAULT) {
        cluster.run_stage(&[Cut(1, 0), Cut(0, 1)], 6000);
        cluster.run_stage(&[Join(1, 0), Join(0, 1)], 10_000);
        assert!(cluster.world.record().member("c").is_some());
        cluster.world.hosts[2].process.as_mut().unwrap().rows_differ = true;
        cluster.run_stage(&[], 10_000);
        assert_eq!(Vec::from_iter(cluster.world.record().sync.iter().map(|member| member.host.as_str())), ["b"]);
    }
}

#[test]
fn a_switchover_to_a_replica_with_a_full_disk_changes_nothing() {
    for mut cluster in clusters(DEFAULT) {
        cluster.run_stage(&[OutOfSpace(2, true)], 3000);
        let before = cluster.world.record().clone();
        assert!(cluster.run_stage(&[Order(0, failover::OperatorCommand::Switchover { to: Some("c".into()) })], 20_000));
        assert_eq!(*cluster.world.record(), before);
    }
}

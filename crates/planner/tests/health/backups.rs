//! How failed backups and interrupted restores are reported.

use super::*;

/// At its end, a run waits only for faults that clear by themselves. A failed backup does not, but is still reported.
#[test]
fn a_failed_backup_is_reported_but_not_waited_for() {
    let text = include_str!("../../../../examples/replication.yaml").replace(
        "    schemas:",
        "    backup: { to: { directory: { path: /mnt/backup } }, keep: { daily: 1, weekly: 0 } }\n    schemas:",
    );
    let cluster = model::parse(&text).unwrap();
    let healthy = || Probed { cluster: cluster.clone(), reports: healthy_reports(&cluster), absent: BTreeMap::new() };
    let state = |probed: Probed| {
        let health = probed.health();
        (health.state, health.is_settled(&cluster))
    };
    assert_eq!(state(healthy()), (State::Healthy, true));
    assert_eq!(state(healthy().failing("backup", "node3")), (State::Degraded, true));
    assert_eq!(state(healthy().failing("backup", "node3").failing("gateway", "node2")), (State::Degraded, false));
    assert_eq!(state(healthy().failing("backup", "node3").without("node2")), (State::Degraded, false));
    assert_eq!(state(healthy().with_note("replication", "node2", "replication-behind")), (State::Degraded, false));
}

/// The leftovers of an interrupted restore are reported once, however many hosts see them, and the cluster stays
/// healthy.
#[test]
fn an_interrupted_restore_is_reported_and_the_cluster_stays_healthy() {
    let mut probed = Probed::healthy(Preset::ThreeNode);
    for report in probed.reports.values_mut().flatten().filter(|r| r.component == "galera") {
        report.readings.insert(wire::backup::RESTORE_INTERRUPTED.to_owned(), "shop".to_owned());
    }
    let health = probed.health();
    assert_eq!(health.state, State::Healthy);
    assert_eq!(health.remarks, [Note::new("restore-left-loading").with("what", "shop")]);
}

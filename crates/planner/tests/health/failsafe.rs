//! Health and the guard while the primary serves without etcd.

use super::*;

fn without_etcd(confirmed: bool) -> Probed {
    let cluster = model::parse(include_str!("../../../../examples/replication.yaml")).unwrap();
    let mut reports = healthy_reports(&cluster);
    for report in reports.values_mut().flatten() {
        report.ok &= report.component != "etcd";
        if confirmed && (report.component.as_str(), report.name.as_str()) == ("replication", "member") {
            report.readings.insert(wire::FAILSAFE.to_owned(), "yes".to_owned());
        }
    }
    Probed { cluster, reports, absent: BTreeMap::new() }
}

#[test]
fn failsafe_mode_keeps_the_database_degraded_instead_of_lost() {
    assert_eq!(state_of(&without_etcd(false).health(), "database").0, State::Lost);
    let probed = without_etcd(true);
    assert_eq!(state_of(&probed.health(), "database").0, State::Degraded, "{}", probed.summary());
    assert_eq!(state_of(&probed.health(), "coordination").0, State::Lost);
}

#[test]
fn the_guard_refuses_to_stop_a_member_in_failsafe_mode() {
    assert_eq!(without_etcd(true).guard("replication", "node2"), wire::FAILSAFE);
}

#[test]
fn a_database_that_is_down_is_not_reported_as_failsafe() {
    let probed =
        ["node1", "node2", "node3"].iter().fold(without_etcd(true), |it, host| it.failing("replication", host));
    let (state, notes) = state_of(&probed.health(), "database");
    assert!(state == State::Lost && !notes.contains(wire::FAILSAFE), "{notes}");
}

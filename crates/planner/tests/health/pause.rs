//! Health and the guard while database failover is paused.

use wire::database::pause::{UNAVAILABLE, WRITER};

use super::*;

/// node1 is the writer, and all agents are stopped.
fn paused(file: &str) -> Probed {
    let cluster = model::parse(file).unwrap();
    let mut reports = healthy_reports(&cluster);
    for report in reports.values_mut().flatten() {
        match (report.component.as_str(), report.name.as_str()) {
            (_, "pause") => report.readings.extend([(WRITER.to_owned(), "node1".to_owned())]),
            ("agent", "answers") => report.ok = false,
            ("replication", "member") => {
                (report.ok, report.note) = (false, Some(Note::new("replication-agent-silent")))
            }
            _ => {}
        }
    }
    Probed { cluster, reports, absent: BTreeMap::new() }
}

#[test]
fn paused_failover_refuses_stops_and_the_database_depends_on_its_writer() {
    let replication = include_str!("../../../../examples/replication.yaml");
    for (file, component) in [(model::preset(Preset::ThreeNode), "galera"), (replication, "replication")] {
        let mut probed = paused(file);
        let line = probed.summary();
        assert!(line.contains("database Degraded 0/1 failover-paused host=node1"), "{line}");
        assert!(line.contains("coordination Healthy"), "{line}");
        assert_eq!(probed.guard(component, "node2"), "pause-refuses");
        assert_eq!(
            planner::guard::refuse_outage(probed.cluster_reports(), &["node3".into()]).unwrap_err().code,
            "pause-refuses"
        );

        for (failed, state) in [("node1", State::Lost), ("node3", State::Degraded)] {
            assert_eq!(state_of(&paused(file).failing(component, failed).health(), "database").0, state, "{failed}");
        }
        let report = probed.reports.values_mut().flatten().find(|report| report.name == "pause").unwrap();
        report.readings.insert(UNAVAILABLE.to_owned(), "yes".to_owned());
        assert_eq!(state_of(&probed.health(), "database"), (State::Lost, "pause-writer-down failover-paused".into()));
    }
}

//! Timelines with the incident that each entry must join.

use wire::Note;

use super::{Entry, Filter, Incident, Kind, group};
use crate::read::causes;
use Kind::{
    ActionEnded, ActionStarted, AgentUnresponsive, Alert, Failover, Fault, HealingEnded, HealingStarted, HostBooted,
    HostReachable, HostUnreachable, MemberFailed, MemberRecovered, NotRecorded, OutageEnded, OutageStarted,
    RoleAcquired,
};

/// The second, the kind, `HOST/COMPONENT`, and the expected incident's index. A role's host is its previous holder.
type Row = (i64, Kind, &'static str, usize);

fn entry(&(second, kind, subject, _): &Row) -> Entry {
    let (host, component) = subject.split_once('/').unwrap_or((subject, ""));
    let non_empty = |name: &str| (!name.is_empty()).then(|| name.to_owned());
    // The grouping reads only the code of a lost host.
    let note = Note::new(if kind == HostUnreachable { "history-host-unreachable" } else { "history-member-failed" });
    let entry = Entry { component: non_empty(component), ..Entry::new(second * 1000, kind, note.clone()) };
    match kind {
        Failover | RoleAcquired => Entry { note: note.with("from", host), ..entry }.with_host("successor"),
        NotRecorded => entry.with_duration(Some(40_000)),
        _ => Entry { host: non_empty(host), ..entry },
    }
}

#[track_caller]
fn assert_grouped(name: &str, rows: &[Row]) -> Vec<Incident> {
    let mut entries: Vec<_> = rows.iter().map(entry).collect();
    let incidents = group(&mut entries, &vec![None; rows.len()], &Filter::default());
    let index = |entry: &Entry| incidents.iter().position(|incident| Some(incident.id) == entry.incident);
    assert_eq!(Vec::from_iter(entries.iter().map(index)), Vec::from_iter(rows.iter().map(|row| Some(row.3))), "{name}");
    incidents
}

#[test]
fn an_unresolved_incident_does_not_absorb_later_failures() {
    let cases: [(&str, &[Row]); 5] = [
        (
            "a lost backup host, and then a lost control plane node",
            &[
                (0, HostUnreachable, "backup", 0),
                (20, MemberFailed, "b/kube-snapshots", 0),
                (40, HostUnreachable, "a", 1),
                (40, OutageStarted, "/control", 1),
                (42, RoleAcquired, "a/vip", 1),
                (43, OutageEnded, "/control", 1),
            ],
        ),
        (
            "a stopped kubelet with a late symptom",
            &[
                (0, MemberFailed, "c/kubelet", 0),
                (45, MemberFailed, "c/kube-addons", 0),
                (90, MemberFailed, "a/kubernetes", 1),
                (91, OutageStarted, "/control", 1),
            ],
        ),
        (
            "a blocked pod network whose probe flaps",
            &[
                (0, MemberFailed, "b/kube-addons", 0),
                (1, MemberFailed, "c/kube-addons", 0),
                (30, MemberRecovered, "c/kube-addons", 0),
                (50, MemberFailed, "c/kube-addons", 0),
                (80, MemberRecovered, "c/kube-addons", 0),
                (100, MemberFailed, "c/kube-addons", 0),
                (105, MemberFailed, "a/kubernetes", 1),
            ],
        ),
        (
            "recoveries of older faults between a loss and its symptoms",
            &[
                (0, MemberFailed, "b/kube-addons", 0),
                (300, HostUnreachable, "backup", 1),
                (600, HostUnreachable, "a", 2),
                (601, MemberRecovered, "b/kube-addons", 0),
                (602, HostReachable, "backup", 1),
                (603, OutageStarted, "/control", 2),
            ],
        ),
        (
            "a failover that completes after another host is lost",
            &[(0, HostUnreachable, "a", 0), (15, HostUnreachable, "backup", 1), (20, Failover, "a/database", 0)],
        ),
    ];
    for (name, rows) in cases {
        assert_grouped(name, rows);
    }
}

#[test]
fn the_symptoms_of_one_failure_form_one_incident() {
    let cases: [(&str, &[Row]); 5] = [
        (
            "a lost host that returns after an hour",
            &[
                (0, HostUnreachable, "a", 0),
                (0, OutageStarted, "/database", 0),
                (8, Failover, "a/database", 0),
                (8, OutageEnded, "/database", 0),
                (45, MemberFailed, "b/kube-addons", 0),
                (50, OutageStarted, "/workloads", 0),
                (95, MemberFailed, "c/kube-addons", 0),
                (100, OutageEnded, "/workloads", 0),
                (300, Alert, "b", 0),
                (3600, HostBooted, "a", 0),
                (3601, HostReachable, "a", 0),
                (3605, MemberFailed, "a/galera", 0),
                (3640, HealingStarted, "a/galera", 0),
                (3900, HealingEnded, "a/galera", 0),
                (3901, MemberRecovered, "a/galera", 0),
                (3905, RoleAcquired, "b/vip", 0),
            ],
        ),
        (
            "a partition",
            &[
                (0, HostUnreachable, "a", 0),
                (5, HostUnreachable, "b", 0),
                (6, OutageStarted, "/coordination", 0),
                (600, HostReachable, "a", 0),
                (602, MemberFailed, "c/etcd", 0),
            ],
        ),
        ("a drill's fault", &[(0, Fault, "a", 0), (8, HostUnreachable, "a", 0), (9, OutageStarted, "/database", 0)]),
        ("a shutdown", &[(0, AgentUnresponsive, "a", 0), (30, HostUnreachable, "a", 0), (200, HostReachable, "a", 0)]),
        (
            "a brick that heals after a long failure",
            &[
                (0, MemberFailed, "a/glusterfs", 0),
                (600, MemberRecovered, "a/glusterfs", 0),
                (603, HealingStarted, "a/glusterfs", 0),
            ],
        ),
    ];
    for (name, rows) in cases {
        assert_grouped(name, rows);
    }
}

#[test]
fn a_host_loss_keeps_the_symptoms_that_are_recorded_early_or_late() {
    let (agent, loss) = ((0, AgentUnresponsive, "c", 0), (30, HostUnreachable, "a", 1));
    let cases: [(&str, &[Row]); 8] = [
        ("a member notices the loss first", &[agent, (29, MemberFailed, "b/replication", 1), loss]),
        ("an earlier failure is unrelated", &[agent, (28, MemberFailed, "b/replication", 0), loss]),
        (
            "the member also failed in the previous incident",
            &[
                (0, HostUnreachable, "c", 0),
                (1, MemberFailed, "b/replication", 0),
                (9, MemberRecovered, "b/replication", 0),
                (29, MemberFailed, "b/replication", 1),
                loss,
            ],
        ),
        (
            "the lost host's agent stopped first",
            &[agent, (29, OutageStarted, "/database", 0), (30, HostUnreachable, "c", 0)],
        ),
        (
            "the last recorder is lost",
            &[agent, (29, OutageStarted, "/database", 1), (30, NotRecorded, "", 1), (70, HostUnreachable, "a", 1)],
        ),
        (
            "the outage ends before the recording resumes",
            &[
                (0, NotRecorded, "", 0),
                (0, OutageStarted, "/database", 0),
                (38, OutageEnded, "/database", 0),
                (40, HostUnreachable, "a", 0),
            ],
        ),
        (
            "a restarted agent records a failure before it answers",
            &[agent, loss, (200, MemberFailed, "c/replication", 1), (201, HostReachable, "c", 0)],
        ),
        (
            "a restarted agent records a failure after it answers",
            &[agent, loss, (200, HostReachable, "c", 0), (201, MemberFailed, "c/replication", 1)],
        ),
    ];
    for (name, rows) in cases {
        assert_grouped(name, rows);
    }
}

#[test]
fn an_ended_command_explains_only_the_effects_of_its_own_failures() {
    let (web, api) = ((2, MemberFailed, "a/service/web", 0), (21, MemberFailed, "a/service/api", 0));
    let (etcd, recovered) = ((2, MemberFailed, "a/etcd", 0), (15, MemberRecovered, "a/etcd", 0));
    // The command runs until second 20. The flag says whether it is the cause of the last entry's incident.
    let cases: [(&str, &[Row], bool); 9] = [
        ("another service", &[web, api], false),
        ("another service's outage", &[web, (21, OutageStarted, "/service/api", 0)], false),
        ("a singleton", &[web, (21, Kind::RoleReleased, "a/service/api", 0), api], false),
        ("the database", &[web, (21, OutageStarted, "/database", 0)], false),
        ("the restarted member has recovered", &[etcd, recovered, api], false),
        ("the member is still down", &[etcd, api], true),
        ("another instance", &[web, (21, MemberFailed, "b/service/web", 0)], true),
        ("the service's outage", &[web, (21, OutageStarted, "/service/web", 0)], true),
        ("the command is still running", &[web, (19, MemberFailed, "a/service/api", 0)], true),
    ];
    for (name, rows, is_cause) in cases {
        let note = Note::new("history-action-started").with("action", "1").with("command", "apply");
        let mut entries = vec![Entry::new(0, ActionStarted, note.clone()), Entry::new(20_000, ActionEnded, note)];
        entries.extend(rows.iter().map(entry));
        entries.sort_by_key(|entry| entry.at_ms);
        let commands = causes::running_commands(&entries);
        causes::attach_causes(&mut entries, &commands);
        let incidents = group(&mut entries, &commands, &Filter::default());
        let id = entries.iter().rfind(|entry| entry.kind != ActionEnded).unwrap().incident;
        let incident = incidents.iter().find(|incident| Some(incident.id) == id).unwrap();
        assert_eq!((incident.cause.kind == ActionStarted, incident.during.is_some()), (is_cause, false), "{name}");
    }
}

#[test]
fn a_returning_host_resolves_both_its_agent_and_host_incidents() {
    let rows = [
        (0, AgentUnresponsive, "a", 0),
        (600, HostUnreachable, "a", 1),
        (600, OutageStarted, "/database", 1),
        (608, OutageEnded, "/database", 1),
        (900, HostReachable, "a", 1),
    ];
    let incidents = assert_grouped("an unresponsive agent", &rows);
    assert_eq!(
        Vec::from_iter(incidents.iter().map(|it| (it.cause.kind, it.outages.len(), it.ended_ms))),
        [(AgentUnresponsive, 0, Some(900_000)), (HostUnreachable, 1, Some(900_000))]
    );
}

#[test]
fn a_quick_reboot_is_not_the_cause_of_the_preceding_host_loss() {
    let rows = [(0, HostUnreachable, "a", 0), (0, OutageStarted, "/database", 0), (2, HostBooted, "a", 0)];
    assert_eq!(assert_grouped("a quick boot", &rows)[0].cause.kind, HostUnreachable);
}

#[test]
fn an_outage_during_a_command_is_not_attributed_to_a_resolved_failure() {
    let lost: &[Row] = &[(10, HostUnreachable, "c", 0)];
    let returned: &[Row] = &[(10, HostUnreachable, "c", 0), (43, HostBooted, "c", 0), (47, HostReachable, "c", 0)];
    let recovered: &[Row] = &[(40, MemberFailed, "a/kubernetes", 0), (47, MemberRecovered, "a/kubernetes", 0)];
    let drilled: &[Row] = &[(10, Fault, "c", 0), (11, HostUnreachable, "c", 0), (47, HostReachable, "c", 0)];
    // The earlier events, when the command starts, and the cause and number of outages of each incident.
    let cases = [
        ("the host has returned", returned, Some(52), vec![(HostUnreachable, 0), (ActionStarted, 1)]),
        ("the host returns during the command", returned, Some(45), vec![(HostUnreachable, 0), (ActionStarted, 1)]),
        ("the same member has recovered", recovered, Some(52), vec![(MemberFailed, 0), (ActionStarted, 1)]),
        ("the host is still lost", lost, Some(52), vec![(HostUnreachable, 1)]),
        ("no command is running", returned, None, vec![(HostUnreachable, 1)]),
        ("the incident began during the same command", drilled, Some(5), vec![(Fault, 1)]),
    ];
    let outage = [(53, MemberFailed, "a/kubernetes", 0), (54, OutageStarted, "/control", 0)];
    for (name, earlier, command_second, expected) in cases {
        let note = Note::new("history-action-started").with("command", "apply");
        let mut entries: Vec<_> = earlier.iter().chain(&outage).map(entry).collect();
        entries.extend(command_second.map(|second: i64| Entry::new(second * 1000, ActionStarted, note)));
        entries.sort_by_key(|entry| entry.at_ms);
        let commands = causes::running_commands(&entries);
        causes::attach_causes(&mut entries, &commands);
        let incidents = group(&mut entries, &commands, &Filter::default());
        assert_eq!(Vec::from_iter(incidents.iter().map(|it| (it.cause.kind, it.outages.len()))), expected, "{name}");
    }
}

#[test]
fn a_boot_does_not_explain_the_next_loss_of_that_host() {
    let rows = [(0, HostBooted, "a", 0), (7, HostUnreachable, "a", 1), (7, OutageStarted, "/database", 1)];
    assert_eq!(assert_grouped("a quick reboot", &rows)[1].cause.kind, HostUnreachable);
}

#[test]
fn a_resolved_incident_does_not_explain_another_kind_of_failure_elsewhere() {
    let rows = [(1, HostUnreachable, "c", 0), (9, HostReachable, "c", 0), (15, MemberFailed, "a/network", 1)];
    assert_grouped("packet loss after a partition", &rows);
    assert_grouped("packet loss after a reboot", &[rows[0], (8, HostBooted, "c", 0), rows[1], rows[2]]);
}

#[test]
fn a_faulty_link_explains_a_partition_but_not_a_lost_host() {
    for (code, incidents) in [("history-host-partitioned", 1), ("history-host-unreachable", 2)] {
        let link = Entry { component: Some(crate::NETWORK.to_owned()), ..entry(&(0, MemberFailed, "b", 0)) };
        let loss = Entry { note: Note::new(code), ..entry(&(50, HostUnreachable, "c", 0)) };
        assert_eq!(group(&mut [link, loss], &[None; 2], &Filter::default()).len(), incidents, "{code}");
    }
}

#[test]
fn a_killed_command_does_not_hide_the_reason_for_a_failure() {
    let note = Note::new("history-action-started").with("action", "1").with("command", "quorate db pause");
    let mut entries = [Entry::new(0, ActionStarted, note), entry(&(40, MemberFailed, "a/replication", 0))];
    let commands = causes::running_commands(&entries);
    causes::attach_causes(&mut entries, &commands);
    assert_eq!(entries[1].note.code, "history-member-failed");
}

#[test]
fn renaming_a_host_resolves_its_member_failures() {
    let incidents = assert_grouped("rename", &[(0, MemberFailed, "a/web", 0), (10, Kind::HostRemoved, "a", 0)]);
    assert_eq!(incidents[0].ended_ms, Some(10_000));
}

#[test]
fn only_an_independent_service_outage_makes_maintenance_unplanned() {
    let web =
        |second: i64| vec![(second, MemberFailed, "b/service/web", 0), (second + 1, OutageStarted, "/service/web", 0)];
    let outage = |subject: &'static str, end: i64| vec![(0, OutageStarted, subject, 0), (end, OutageEnded, subject, 0)];
    let cases: [(&str, Vec<Row>, Vec<Row>, bool); 8] = [
        ("the last instance fails", vec![], web(6), false),
        ("it fails long after a pause", outage("/database", 4), web(20), false),
        ("it fails with the host", vec![], web(2), true),
        ("Galera pauses", outage("/database", 4), web(5), true),
        ("the storage stalls", outage("/storage", 7), web(6), true),
        ("its mount stalls", vec![(2, MemberFailed, "b/mount", 0)], web(6), true),
        ("a replica is missing", vec![(6, MemberFailed, "b/replication", 0)], outage("/database", 8), true),
        ("another instance serves", vec![(6, MemberFailed, "b/service/web", 0)], vec![], true),
    ];
    for (name, first_rows, more_rows, planned) in cases {
        let mut entries = vec![Entry { in_maintenance: true, ..entry(&(0, HostUnreachable, "a", 0)) }];
        entries.extend(first_rows.iter().chain(&more_rows).map(entry));
        entries.sort_by_key(|entry| entry.at_ms);
        let commands = causes::running_commands(&entries);
        let incidents = group(&mut entries, &commands, &Filter::default());
        assert_eq!(Vec::from_iter(incidents.iter().map(|it| it.planned)), [planned], "{name}");
    }
}

#[test]
fn an_open_incident_excludes_the_effects_of_a_later_command() {
    let (web, moved) = ((0, MemberFailed, "a/service/web", 0), (13, Failover, "a/database", 0));
    // A command starts at second 10. The flag says whether the last entry joins the incident of the first.
    let cases: [(&str, &[Row], bool); 8] = [
        ("a switchover", &[web, moved], false),
        ("a virtual IP", &[web, (13, RoleAcquired, "a/vip", 0)], false),
        ("a reboot", &[web, (13, HostBooted, "a", 0)], false),
        ("another host is lost", &[(0, HostUnreachable, "c", 0), moved], false),
        ("the primary is lost", &[(0, HostUnreachable, "a", 0), moved], true),
        ("the primary has failed", &[(0, MemberFailed, "a/replication", 0), moved], true),
        ("the command ends an outage", &[(0, OutageStarted, "/database", 0), moved], true),
        ("a drill", &[web, (11, Fault, "a", 0), moved], true),
    ];
    for (name, rows, joins) in cases {
        let mut entries: Vec<_> = rows.iter().map(entry).collect();
        let note = Note::new("history-action-started").with("command", "apply");
        entries.insert(1, Entry::new(10_000, ActionStarted, note));
        let commands = causes::running_commands(&entries);
        causes::attach_causes(&mut entries, &commands);
        assert_eq!(group(&mut entries, &commands, &Filter::default()).len(), 1, "{name}");
        assert_eq!(entries.last().unwrap().incident.is_some(), joins, "{name}");
    }
}

//! Outages that only the writer's heartbeats show in full, and their causes.

use wire::Note;
use wire::history::StopReason::{self, AgentDown, HostDown, Stalled};
use wire::history::Topic;

use super::*;

const DATABASE_DOWN: World = World { serving: None, ..HEALTHY };
const ALL_AGENTS_DOWN: World = World { sides: [None; 3], serving: None };

/// A recorded event: its time in seconds, its host and the event.
type Row = (i64, &'static str, Event);

fn stopped(second: i64, reason: StopReason, after_seconds: i64) -> Row {
    (second, "a", Event::CommitsStopped { reason, after_ms: after_seconds * 1000 })
}

fn started(second: i64, host: &'static str) -> Row {
    (second, host, Event::CommitsStarted)
}

/// Simulates 20 healthy seconds, and then each phase for its duration in seconds.
fn simulate(phases: &[(i64, World)], rows: Vec<Row>) -> (Simulation, Timeline) {
    let mut cluster = Simulation::starting_at(0);
    cluster.run(20, HEALTHY);
    phases.iter().for_each(|(seconds, world)| cluster.run(*seconds, *world));
    rows.into_iter().for_each(|(second, host, event)| cluster.record(second * 1000, host, event));
    let timeline = timeline(&cluster.read(&[0, 1, 2]), &Filter::default());
    (cluster, timeline)
}

#[test]
fn downtime_is_measured_between_heartbeats() {
    let stall = |reason, after, end| vec![stopped(20, reason, after), started(end, "a")];
    // The recorders' observations, the heartbeats, and the seconds of downtime with their cause.
    let cases = [
        ("unnoticed", vec![], stall(Stalled, 0, 23), Some((3, "stalled"))),
        ("stale views", vec![], stall(Stalled, 0, 28), Some((8, "stalled"))),
        ("noticed late", vec![(3, HEALTHY), (14, DATABASE_DOWN)], stall(Stalled, 0, 37), Some((17, "stalled"))),
        ("stopped agents", vec![(14, ALL_AGENTS_DOWN)], stall(AgentDown, 3, 31), Some((8, "agent-down"))),
        (
            "power loss",
            vec![(600, ALL_AGENTS_DOWN), (6, DATABASE_DOWN)],
            stall(HostDown, 0, 626),
            Some((606, "host-down")),
        ),
        (
            "a late virtual IP",
            vec![(12, ALL_AGENTS_DOWN), (4, DATABASE_DOWN)],
            stall(HostDown, 0, 30),
            Some((16, "host-down")),
        ),
        ("restarted agents", vec![(6, ALL_AGENTS_DOWN)], stall(AgentDown, 4, 23), None),
        ("a switchover", vec![], vec![stopped(20, Stalled, 0), started(21, "b")], None),
        ("a successor of an earlier release", vec![], vec![stopped(27, Stalled, 0)], None),
        ("a successor that is upgraded", vec![], vec![stopped(15, Stalled, 0), started(25, "b")], None),
        ("a restored snapshot", vec![], vec![stopped(5, HostDown, 0), started(25, "b")], None),
    ];
    for (name, mut phases, rows, expected) in cases {
        phases.push((10, HEALTHY));
        let (cluster, Timeline { incidents, .. }) = simulate(&phases, rows);
        let summary = |it: &Incident| ((it.outages[0].duration_ms.unwrap() + 500) / 1000, it.cause.note.code.clone());
        let wanted = expected.map(|(seconds, cause)| (seconds, format!("history-writer-{cause}")));
        assert_eq!(Vec::from_iter(incidents.iter().map(summary)), Vec::from_iter(wanted), "{name}");
        assert_eq!(cluster.database_seconds(&[0, 1, 2], 0)[1], expected.map_or(0, |(seconds, _)| seconds), "{name}");
    }
}

#[test]
fn a_killed_server_stops_writes_before_its_stopped_agents_lease_expires() {
    for (host, second, seconds) in [("a", 21, 7), ("b", 21, 4), ("a", 26, 4)] {
        let note = Note::new("history-server-killed");
        let kill = Event::Notice { topic: Topic::Repair, component: Some("replication".into()), note };
        let rows = vec![stopped(20, AgentDown, 4), (second, host, kill), started(28, "b")];
        let (cluster, _) = simulate(&[(8, ALL_AGENTS_DOWN), (10, HEALTHY)], rows);
        assert_eq!(cluster.database_seconds(&[0, 1, 2], 0)[1], seconds, "{host} at {second}");
    }
}

#[test]
fn an_mtu_black_hole_between_vip_and_writer_is_downtime_from_its_start() {
    use wire::network::{IMPAIRED, Impairment};
    for (holder, fault, seconds) in
        [("b", Impairment::Mtu, 9), ("a", Impairment::Mtu, 5), ("b", Impairment::Loss(9), 5)]
    {
        let reason = Some(Note::new(IMPAIRED).with_note("fault", &fault.note()));
        let rows = vec![
            (1, holder, Event::RoleHeld("vip-database".into())),
            stopped(20, Stalled, 0),
            (20, "a", Event::MemberFailed { component: crate::NETWORK.into(), reason }),
            started(25, "b"),
        ];
        let (cluster, _) = simulate(&[(5, DATABASE_DOWN), (10, HEALTHY)], rows);
        assert_eq!(cluster.database_seconds(&[0, 1, 2], 0)[1], seconds, "{holder} {fault:?}");
    }
}

#[test]
fn an_ongoing_write_stall_is_shown() {
    let (cluster, _) = simulate(&[(3, HEALTHY), (5, DATABASE_DOWN)], vec![stopped(20, Stalled, 0)]);
    assert_eq!(cluster.lines(&[0, 1, 2]), ["20 outage-started database", "20 writer-stalled a"]);
}

#[test]
fn a_long_power_failure_is_one_incident_with_one_recording_gap() {
    let rows = vec![stopped(19, HostDown, 0), (615, "a", Event::Booted), started(618, "a")];
    let (cluster, Timeline { incidents, .. }) = simulate(&[(600, ALL_AGENTS_DOWN), (10, HEALTHY)], rows);
    let expected = [
        "19 outage-started database",
        "19 writer-host-down a",
        "19 not-recorded  600s",
        "615 booted a",
        "618 outage-ended database 599s",
    ];
    assert_eq!((cluster.lines(&[0, 1, 2]), incidents.len()), (expected.map(str::to_owned).to_vec(), 1));
}

#[test]
fn the_loss_of_the_only_recorder_is_one_incident_with_its_outage_and_failover() {
    let only = |host: usize, serving| World { sides: [0, 1, 2].map(|it| (it == host).then_some(0)), serving };
    // `b` is lost at second 120, and `a` boots. `a` starts recording after the gap.
    for (gap, loss_second) in [(2, 119), (12, 119), (40, 160)] {
        let (writer, resumed) = (|| crate::WRITER.to_owned(), 120 + gap);
        let rows = vec![
            (30, "b", Event::RoleAcquired(writer())),
            (120, "b", Event::CommitsStopped { reason: HostDown, after_ms: 0 }),
            (121, "a", Event::Booted),
            (resumed + 5, "a", Event::RoleAcquired(writer())),
            started(resumed + 5, "a"),
        ];
        let phases = [
            (100, only(1, Some(0))),
            (gap, ALL_AGENTS_DOWN),
            (5, only(0, None)),
            (20, only(0, Some(0))),
            (10, HEALTHY),
        ];
        let (_, Timeline { events, .. }) = simulate(&phases, rows);
        let last = |kind| events.iter().rfind(|entry| entry.kind == kind).unwrap();
        let loss =
            events.iter().find(|it| it.kind == Kind::HostUnreachable && it.host.as_deref() == Some("b")).unwrap();
        let incidents = [Kind::OutageStarted, Kind::Failover].map(|kind| last(kind).incident);
        assert_eq!((incidents, loss.at_ms / 1000), ([loss.incident; 2], loss_second), "{gap}");
    }
}

#[test]
fn a_loss_is_not_backdated_unless_the_host_is_known_to_have_outlived_the_other_recorders() {
    let (only_a, only_b) = ([Some(0), None, None], [None, Some(0), None]);
    for (name, sides, hosts) in [("power failure", HEALTHY.sides, &[0, 1][..]), ("unknown end", only_b, &[0])] {
        let mut cluster = Simulation::starting_at(0);
        cluster.run(10, HEALTHY);
        cluster.run(5, World { sides, ..HEALTHY });
        cluster.run(5, World { sides, serving: None });
        cluster.run(10, ALL_AGENTS_DOWN);
        cluster.run(5, World { sides: only_a, serving: None });
        let lines = cluster.lines(hosts);
        assert!(lines.contains(&"30 host-unreachable b".to_owned()), "{name}: {lines:?}");
    }
}

fn awaiting_replica(second: i64) -> (i64, &'static str, Event) {
    (second, "a", Event::WritesBlocked(Note::new(wire::code::REPLICATION_AWAITING_REPLICA)))
}

#[test]
fn a_short_wait_for_a_replica_is_reported_as_the_outage_cause() {
    let (_, Timeline { incidents, .. }) = simulate(&[(2, DATABASE_DOWN), (10, HEALTHY)], vec![awaiting_replica(20)]);
    assert_eq!(Vec::from_iter(incidents.iter().map(|it| it.cause.kind)), [Kind::WritesBlocked]);
}

#[test]
fn a_blocking_statement_explains_the_short_stall_before_it() {
    let mut rows = vec![stopped(20, Stalled, 0), started(23, "a"), stopped(25, Stalled, 0), started(35, "a")];
    rows.push((28, "a", Event::WritesBlocked(Note::new("database-locked-by"))));
    let (_, Timeline { incidents, .. }) = simulate(&[(5, HEALTHY), (10, DATABASE_DOWN), (10, HEALTHY)], rows);
    assert_eq!(
        Vec::from_iter(incidents.iter().map(|it| (it.outages.len(), it.cause.kind))),
        [(2, Kind::WritesBlocked)]
    );
}

#[test]
fn an_outage_and_its_failover_have_the_most_specific_cause() {
    let (note, component) = (|| Note::new("database-silent"), || "replication".to_owned());
    let repair =
        |second| (second, "a", Event::Notice { topic: Topic::Repair, component: Some(component()), note: note() });
    let failed = |second, reason| (second, "a", Event::MemberFailed { component: component(), reason: Some(reason) });
    let blocked = |second| (second, "a", Event::WritesBlocked(note()));
    let cases = [
        ("nothing else is known", vec![], Kind::WritesStopped),
        ("a lock", vec![blocked(24)], Kind::WritesBlocked),
        ("an earlier lock", vec![blocked(5)], Kind::WritesStopped),
        ("a lock that fails a probe", vec![failed(21, note()), blocked(22)], Kind::WritesBlocked),
        ("a failed replica", vec![awaiting_replica(20), failed(22, note())], Kind::MemberFailed),
        ("a lock after a wait for a replica", vec![awaiting_replica(20), blocked(24)], Kind::WritesBlocked),
        ("a kill", vec![repair(25), failed(25, note())], Kind::Repair),
        ("a fence", vec![repair(19), failed(20, note())], Kind::Repair),
        ("a symptom before the kill", vec![failed(21, Note::new("agent-no-writer")), repair(25)], Kind::Repair),
        ("a clone after a crash", vec![failed(20, note()), repair(26)], Kind::MemberFailed),
        ("a clone after the outage", vec![repair(35)], Kind::WritesStopped),
    ];
    for (name, mut rows, expected) in cases {
        rows.extend([stopped(20, Stalled, 0), started(30, "b")]);
        rows.extend([(0, "a", Event::RoleHeld("writer".into())), (30, "b", Event::RoleAcquired("writer".into()))]);
        let (_, Timeline { events, incidents, .. }) = simulate(&[(10, DATABASE_DOWN), (10, HEALTHY)], rows);
        assert_eq!(Vec::from_iter(incidents.iter().map(|it| it.cause.kind)), [expected], "{name}");
        let failover = events.iter().find(|entry| entry.kind == Kind::Failover).unwrap();
        assert_eq!(failover.note.inner("cause").unwrap().code, incidents[0].cause.note.code, "{name}");
    }
}

#[test]
fn an_unexplained_outage_has_an_unknown_cause() {
    let (_, Timeline { incidents, .. }) = simulate(&[(10, DATABASE_DOWN), (10, HEALTHY)], vec![]);
    assert_eq!(incidents[0].cause.note.code, "history-cause-unknown");
}

#[test]
fn a_failover_precedes_the_end_of_its_outage() {
    let role = || crate::WRITER.to_owned();
    let (held, acquired) = ((1, "a", Event::RoleHeld(role())), (25, "b", Event::RoleAcquired(role())));
    let (_, timeline) = simulate(&[(10, HEALTHY)], vec![held, stopped(20, Stalled, 0), started(24, "b"), acquired]);
    let kinds = Vec::from_iter(timeline.events.iter().map(|entry| entry.kind));
    assert!(kinds.ends_with(&[Kind::Failover, Kind::OutageEnded]), "{kinds:?}");
}

#[test]
fn a_quick_failover_is_attributed_to_the_former_primarys_failure() {
    let failed = |code| Event::MemberFailed { component: "replication".into(), reason: Some(Note::new(code)) };
    let rows = vec![
        (1, "a", Event::RoleHeld(crate::WRITER.into())),
        (21, "c", failed("replication-not-synchronous")),
        (22, "b", Event::RoleAcquired(crate::WRITER.into())),
        (23, "a", failed("database-silent")),
    ];
    let (_, timeline) = simulate(&[(10, HEALTHY)], rows);
    let failover = timeline.events.iter().find(|entry| entry.kind == Kind::Failover).unwrap();
    assert_eq!(failover.note.inner("cause").unwrap().inner("reason").unwrap().code, "database-silent");
}

#[test]
fn failover_cause_is_the_killed_server_not_the_earlier_lock() {
    let note = Note::new("history-server-killed");
    let rows = vec![
        (1, "a", Event::RoleHeld(crate::WRITER.into())),
        stopped(20, Stalled, 0),
        (23, "a", Event::WritesBlocked(Note::new("database-locked-by"))),
        (29, "a", Event::Notice { topic: Topic::Repair, component: Some("replication".into()), note }),
        (30, "b", Event::RoleAcquired(crate::WRITER.into())),
        started(30, "b"),
    ];
    let (_, timeline) = simulate(&[(10, DATABASE_DOWN), (10, HEALTHY)], rows);
    let failover = timeline.events.iter().find(|entry| entry.kind == Kind::Failover).unwrap();
    assert_eq!(failover.note.inner("cause").unwrap().code, "history-server-killed");
}

//! Tests of the timeline, incidents and availability, on records from simulated agents.

mod roles;
mod writes;

use std::collections::BTreeMap;

use proptest::prelude::*;
use wire::history::{Action, DAY_MS, Event, HostState, Outcome, Record, View};

use super::*;
use crate::record::{Assessment, Contact, Observer, Round, SavedObserverState};

const HOSTS: [&str; 3] = ["a", "b", "c"];
const TICK_MS: i64 = 250;

/// A network partition: hosts on the same side reach each other. The database works on the side `serving`.
#[derive(Clone, Copy, Debug)]
struct World {
    /// `None`: powered off.
    sides: [Option<u8>; 3],
    serving: Option<u8>,
}

const HEALTHY: World = World { sides: [Some(0); 3], serving: Some(0) };

struct Simulation {
    now_ms: i64,
    configured: Vec<&'static str>,
    maintenance: Vec<&'static str>,
    observers: [Observer; 3],
    silent_since: BTreeMap<(usize, &'static str), i64>,
    records: Vec<(u64, Record)>,
}

impl Simulation {
    fn starting_at(now_ms: i64) -> Self {
        let observers = [(); 3].map(|()| Observer::new(SavedObserverState::default(), None));
        Self {
            now_ms,
            configured: HOSTS.to_vec(),
            maintenance: vec![],
            observers,
            silent_since: BTreeMap::new(),
            records: vec![],
        }
    }

    fn record(&mut self, at_ms: i64, host: &str, event: Event) {
        self.records.extend(parse(&Record { at_ms, host: host.to_owned(), event }.to_line().unwrap()));
    }

    fn run(&mut self, seconds: i64, world: World) {
        for _ in 0..seconds * 1000 / TICK_MS {
            for (me, side) in world.sides.into_iter().enumerate().filter(|(_, side)| side.is_some()) {
                // The recorders' ticks are not simultaneous.
                let now_ms = self.now_ms + 70 * me as i64;
                let mut contacts = BTreeMap::new();
                for (host, other) in HOSTS.into_iter().zip(world.sides).filter(|(h, _)| self.configured.contains(h)) {
                    let silent_since_ms =
                        (other != side).then(|| *self.silent_since.entry((me, host)).or_insert(now_ms));
                    self.silent_since.retain(|key, _| *key != (me, host) || other != side);
                    let state = if other == side { HostState::Reachable } else { HostState::Unreachable };
                    contacts.insert(host.to_owned(), Contact { state, unresponsive_since_ms: silent_since_ms });
                }
                let subjects = [("database".to_owned(), world.serving == side)].into();
                let assessment = Assessment { subjects, ..Assessment::default() };
                let round = Round {
                    now_ms,
                    contacts: &contacts,
                    assessment: &assessment,
                    maintenance: self.maintenance.iter().map(|host| (*host).to_owned()).collect(),
                    is_applying: false,
                    configured_ms: 299_000,
                };
                for (at_ms, view) in self.observers[me].observe(&round) {
                    self.record(at_ms, HOSTS[me], Event::View(Box::new(view)));
                }
            }
            self.now_ms += TICK_MS;
        }
    }

    /// The records as read from these hosts, each of which has a full copy.
    fn read(&self, hosts: &[usize]) -> Records<'_> {
        let until = hosts.iter().filter_map(|me| Some((HOSTS[*me].to_owned(), self.observers[*me].until_ms?)));
        Records::new(hosts.iter().flat_map(|_| &self.records), until.collect())
    }

    fn lines(&self, hosts: &[usize]) -> Vec<String> {
        timeline(&self.read(hosts), &Filter::default()).events.iter().map(line).collect()
    }

    /// The database's up, down and unknown time, in seconds.
    fn database_seconds(&self, hosts: &[usize], from_ms: i64) -> [i64; 3] {
        let cluster = model::parse(model::preset(model::Preset::ThreeNode)).unwrap();
        let rows = availability(&self.read(hosts), &cluster, from_ms..self.now_ms);
        let row = rows.iter().find(|row| row.capability == "database").unwrap();
        [row.up_ms, row.down_ms, row.unknown_ms].map(|ms| (ms + 500) / 1000)
    }
}

fn line(entry: &Entry) -> String {
    let subject = entry.host.as_ref().or(entry.component.as_ref()).cloned().unwrap_or_default();
    let duration = entry.duration_ms.map(|ms| format!(" {}s", (ms + 500) / 1000)).unwrap_or_default();
    format!("{} {} {subject}{duration}", entry.at_ms / 1000 % 86_400, entry.note.code.trim_start_matches("history-"))
}

fn lost_primary_then_partition() -> Simulation {
    let mut cluster = Simulation::starting_at(0);
    cluster.record(0, "a", Event::RoleHeld("writer".into()));
    cluster.run(100, HEALTHY);
    cluster.run(8, World { sides: [None, Some(0), Some(0)], serving: None });
    cluster.record(0, "a", Event::RoleHeld("vip-platform".into()));
    cluster.record(99_800, "c", Event::RoleAcquired("vip-platform".into()));
    cluster.record(107_900, "b", Event::RoleAcquired("writer".into()));
    cluster.run(92, World { sides: [None, Some(0), Some(0)], serving: Some(0) });
    cluster.run(20, World { sides: [None, Some(0), Some(1)], serving: None });
    cluster.run(80, World { sides: [None, Some(0), Some(0)], serving: Some(0) });
    cluster.configured.remove(0);
    cluster.run(20, World { sides: [None, Some(0), Some(0)], serving: Some(0) });
    cluster
}

#[test]
fn each_event_appears_once_and_in_causal_order() {
    let cluster = lost_primary_then_partition();
    let expected = [
        "100 host-unreachable a",
        "100 outage-started database",
        "100 role-moved c",
        "107 failover b 8s",
        "108 outage-ended database 8s",
        "200 host-partitioned c",
        "200 host-partitioned b",
        "200 outage-started database",
        "220 host-reachable c 20s",
        "220 outage-ended database 20s",
        "220 host-reachable b 20s",
        "299 host-removed a",
    ];
    assert_eq!(cluster.lines(&[1, 2]), expected);
    assert_eq!(cluster.database_seconds(&[1, 2], 0), [292, 28, 0]);

    let Timeline { events, incidents, .. } = timeline(&cluster.read(&[1, 2]), &Filter::default());
    assert_eq!(events[3].note.inner("cause"), Some(events[0].note.clone()));
    let summary = |it: &Incident| (line(&it.cause), it.outages.len(), it.ended_ms.map(|ms| ms / 1000));
    assert_eq!(
        incidents.iter().map(summary).collect::<Vec<_>>(),
        [(expected[0].to_owned(), 1, Some(299)), (expected[5].to_owned(), 1, Some(220))]
    );
    assert_eq!(events[11].incident, events[0].incident);
}

#[test]
fn the_loss_of_a_host_in_maintenance_is_planned_and_its_outage_counts() {
    let (one, two) = ([None, Some(0), Some(0)], [None, None, Some(0)]);
    for (host, sides, planned) in [("a", one, true), ("b", one, false), ("a", two, false)] {
        let mut cluster = Simulation::starting_at(0);
        cluster.run(10, HEALTHY);
        // The same failure again, after the maintenance has ended.
        for maintenance in [vec![host], vec![]] {
            cluster.maintenance = maintenance;
            cluster.run(10, HEALTHY);
            cluster.run(20, World { sides, serving: None });
            cluster.run(100, HEALTHY);
        }
        let incidents = timeline(&cluster.read(&[0, 1, 2]), &Filter::default()).incidents;
        let summary = Vec::from_iter(incidents.iter().map(|it| (it.planned, it.outages.len())));
        assert_eq!(summary, [(planned, 1), (false, 1)], "{host} {sides:?}");
        assert_eq!(serde_json::to_value(&incidents[0]).unwrap()["planned"].as_bool(), planned.then_some(true));
        assert_eq!(cluster.database_seconds(&[0, 1, 2], 0)[1], 40);
    }
}

#[test]
fn a_short_outage_counts_only_if_a_host_was_lost() {
    let mut cluster = Simulation::starting_at(0);
    for sides in [HEALTHY.sides, [None, Some(0), Some(0)]] {
        cluster.run(9, HEALTHY);
        cluster.run(1, World { sides, serving: None });
        cluster.run(10, World { sides, ..HEALTHY });
    }
    let expected = ["29 host-unreachable a", "29 outage-started database", "30 outage-ended database 1s"];
    assert_eq!(cluster.lines(&[1, 2]), expected);
}

#[test]
fn outages_separated_by_a_millisecond_are_merged() {
    let mut cluster = Simulation::starting_at(0);
    for (at_ms, works) in [(0, true), (2000, false), (4000, true), (4001, false), (7000, true)] {
        let (mut view, database) = (View::default(), "database".to_owned());
        if works { &mut view.up } else { &mut view.down }.insert(database);
        cluster.record(at_ms, "a", Event::View(Box::new(view)));
    }
    cluster.observers[0].until_ms = Some(9000);
    assert_eq!(cluster.lines(&[0]), ["2 outage-started database", "7 outage-ended database 5s"]);
}

#[test]
fn a_failure_after_a_command_is_a_separate_incident() {
    let action = Action { id: "1".into(), operator: "ann@desk".into(), address: None, command: "apply".into() };
    let (mut cluster, component) = (Simulation::starting_at(0), || "service/web".to_owned());
    cluster.record(1000, "a", Event::ActionStarted(action.clone()));
    cluster.record(9000, "a", Event::ActionEnded { action, outcome: Outcome::Succeeded });
    cluster.record(9700, "a", Event::MemberFailed { component: component(), reason: None });
    cluster.record(38_000, "a", Event::MemberRecovered { component: component(), down_ms: 28_300 });
    let incidents = timeline(&cluster.read(&[0]), &Filter::default()).incidents;
    assert_eq!(Vec::from_iter(incidents.iter().map(|it| line(&it.cause))), ["9 member-failed a"]);
    assert_eq!(incidents[0].cause.argument("component"), Some("service/web"));
}

#[test]
fn db_verify_and_its_findings_are_not_the_cause_of_a_later_outage() {
    let action = Action { id: "1".into(), operator: "ann@desk".into(), address: None, command: "db verify".into() };
    let mut cluster = Simulation::starting_at(0);
    cluster.record(1000, "a", Event::ActionStarted(action.clone()));
    cluster.record(2000, "c", Event::MemberFailed { component: "replication".into(), reason: None });
    cluster.record(3000, "a", Event::ActionEnded { action, outcome: Outcome::Succeeded });
    let down = View { down: ["database".into()].into(), ..View::default() };
    let lost = View { hosts: [("b".into(), HostState::Unreachable)].into(), ..down.clone() };
    for (at_ms, view) in [(0, View::default()), (20_000, down), (22_500, lost)] {
        cluster.record(at_ms, "a", Event::View(Box::new(view)));
    }
    cluster.observers[0].until_ms = Some(30_000);
    let incidents = timeline(&cluster.read(&[0]), &Filter::default()).incidents;
    let found = Vec::from_iter(incidents.iter().map(|it| (it.cause.kind, it.outages.len())));
    assert_eq!(found, [(Kind::MemberFailed, 0), (Kind::HostUnreachable, 1)]);
}

#[test]
fn a_host_loss_is_listed_before_its_outage_despite_a_later_timestamp() {
    let mut cluster = Simulation::starting_at(0);
    let down = View { down: ["database".into()].into(), ..View::default() };
    let lost = View { hosts: [("b".into(), HostState::Unreachable)].into(), ..down.clone() };
    for (at_ms, view) in [(0, View::default()), (2000, down), (2001, lost)] {
        cluster.record(at_ms, "a", Event::View(Box::new(view)));
    }
    cluster.observers[0].until_ms = Some(9000);
    assert_eq!(cluster.lines(&[0]), ["2 host-unreachable b", "2 outage-started database"]);
}

#[test]
fn a_new_recorder_does_not_report_a_removed_host_as_reachable() {
    let mut cluster = Simulation::starting_at(0);
    cluster.run(10, World { sides: [Some(0), Some(0), None], ..HEALTHY });
    cluster.run(280, World { sides: [None, Some(0), None], ..HEALTHY });
    cluster.run(10, World { sides: [None; 3], ..HEALTHY });
    cluster.configured.remove(0);
    cluster.observers[2].inherit_hosts(["a", "b"].map(str::to_owned).into_iter());
    // The other recorder is still restarting.
    cluster.run(10, World { sides: [None, None, Some(0)], ..HEALTHY });
    cluster.run(1, World { sides: [None, Some(0), Some(0)], ..HEALTHY });
    let mut lines = cluster.lines(&[1, 2]);
    lines.retain(|line| line.contains(" a"));
    assert_eq!(lines, ["10 host-unreachable a", "299 host-removed a"]);
}

#[test]
fn an_isolated_recorder_causes_no_outage() {
    let mut cluster = Simulation::starting_at(0);
    cluster.run(10, HEALTHY);
    cluster.run(30, World { sides: [Some(0), Some(0), Some(1)], ..HEALTHY });
    assert_eq!(cluster.lines(&[0, 1, 2]), ["10 host-partitioned c"], "its position is the latest");
    cluster.run(10, HEALTHY);
    assert_eq!(cluster.lines(&[0, 1, 2]), ["10 host-partitioned c", "40 host-reachable c 30s"]);
    assert_eq!(cluster.database_seconds(&[0, 1, 2], 0), [50, 0, 0]);
}

#[test]
fn time_without_a_recorder_counts_as_unknown_availability() {
    let mut cluster = Simulation::starting_at(60_000);
    cluster.run(40, HEALTHY);
    cluster.run(100, World { sides: [None; 3], serving: None });
    cluster.run(10, World { serving: None, ..HEALTHY });
    cluster.run(50, HEALTHY);
    assert_eq!(cluster.database_seconds(&[0, 1, 2], 0), [90, 10, 160]);
    let incidents = timeline(&cluster.read(&[0, 1, 2]), &Filter::default()).incidents;
    assert_eq!(Vec::from_iter(incidents.iter().map(|it| (it.cause.kind, it.outages.len()))), [(Kind::NotRecorded, 1)]);
    assert_eq!(
        cluster.lines(&[0, 1, 2]),
        ["99 not-recorded  100s", "200 outage-started database", "210 outage-ended database 10s"]
    );
}

#[test]
fn a_day_can_be_read_without_the_days_before() {
    let mut cluster = Simulation::starting_at(DAY_MS - 20_000);
    cluster.run(10, HEALTHY);
    cluster.run(30, World { serving: None, ..HEALTHY });
    cluster.run(10, HEALTHY);
    cluster.records.retain(|(_, record)| record.at_ms >= DAY_MS);
    assert_eq!(cluster.lines(&[0, 1, 2]), ["20 outage-ended database"]);
    assert_eq!(cluster.database_seconds(&[0, 1, 2], DAY_MS), [10, 20, 0]);
}

#[test]
fn a_command_is_listed_once_and_its_switchover_is_no_incident() {
    let action = Action { id: "1".into(), operator: "ann@desk".into(), address: None, command: "db switchover".into() };
    let mut cluster = Simulation::starting_at(3_600_000);
    cluster.record(3_600_000, "a", Event::RoleHeld("writer".into()));
    for (host, at_ms) in [("a", 1000), ("b", 3_601_000), ("c", 3_601_001)] {
        cluster.record(at_ms, host, Event::ActionStarted(action.clone()));
    }
    cluster.record(3_602_000, "a", Event::RoleReleased("writer".into()));
    cluster.record(3_602_000, "a", Event::MemberFailed { component: "replication".into(), reason: None });
    cluster.record(3_603_000, "b", Event::RoleAcquired("writer".into()));
    cluster.record(3_604_000, "a", Event::MemberRecovered { component: "replication".into(), down_ms: 2000 });
    cluster.record(3_605_000, "c", Event::ActionEnded { action, outcome: Outcome::Succeeded });
    let expected = [
        "3601 action-started ",
        "3602 member-stopped a",
        "3603 switchover b",
        "3604 member-recovered a 2s",
        "3605 action-succeeded  4s",
    ];
    assert_eq!(cluster.lines(&[0]), expected);
    let Timeline { events, incidents, .. } = timeline(&cluster.read(&[0]), &Filter::default());
    assert_eq!((events[2].argument("command"), incidents), (Some("db switchover"), vec![]));
}

#[test]
fn a_service_restart_is_not_the_cause_of_a_later_host_loss() {
    let action = Action { id: "1".into(), operator: "ann@desk".into(), address: None, command: "apply".into() };
    let mut cluster = Simulation::starting_at(0);
    cluster.record(1000, "a", Event::ActionStarted(action.clone()));
    cluster.record(2000, "a", Event::MemberFailed { component: "service/web".into(), reason: None });
    cluster.record(9000, "a", Event::ActionEnded { action, outcome: Outcome::Succeeded });
    cluster.run(10, HEALTHY);
    cluster.run(10, World { sides: [None, Some(0), Some(0)], serving: None });
    let incidents = timeline(&cluster.read(&[1, 2]), &Filter::default()).incidents;
    let summary = |it: &Incident| (it.cause.kind, it.during.is_some(), it.outages.len());
    assert_eq!(
        incidents.iter().map(summary).collect::<Vec<_>>(),
        [(Kind::ActionStarted, false, 0), (Kind::HostUnreachable, false, 1)]
    );
}

#[test]
fn a_command_without_a_result_is_shown_as_unfinished() {
    for (has_result, expected) in [(true, "history-action-started"), (false, "history-action-unfinished")] {
        let action = Action { id: "1".into(), operator: "ann@desk".into(), address: None, command: "apply".into() };
        let mut cluster = Simulation::starting_at(0);
        cluster.record(1000, "b", Event::ActionStarted(action.clone()));
        cluster.run(60, HEALTHY);
        cluster.run(20, World { sides: [None, Some(0), Some(0)], serving: None });
        if has_result {
            cluster.record(79_000, "b", Event::ActionEnded { action, outcome: Outcome::Succeeded });
        }
        let incidents = timeline(&cluster.read(&[1, 2]), &Filter::default()).incidents;
        assert_eq!(incidents[0].during.as_ref().unwrap().note.code, expected);
    }
}

#[test]
fn filters_select_by_time_host_and_component() {
    let cluster = lost_primary_then_partition();
    let seconds = |filter: Filter| {
        let events = timeline(&cluster.read(&[1, 2]), &filter).events;
        events.iter().map(|entry| entry.at_ms / 1000).collect::<Vec<_>>()
    };
    assert_eq!(seconds(Filter { hosts: ["a".into()].into(), ..Filter::default() }), [100, 100, 107, 299]);
    let database = Filter { components: ["database".into()].into(), ..Filter::default() };
    assert_eq!(
        seconds(Filter { since_ms: Some(105_000), until_ms: Some(210_000), ..database.clone() }),
        [107, 108, 200]
    );
    assert_eq!(seconds(Filter { limit: Some(1), ..database }), [220]);
}

#[test]
fn following_the_history_yields_each_entry_once_despite_time_shifts() {
    let (mut cluster, mut follower, mut seen) = (Simulation::starting_at(0), Follower::new(0), Vec::new());
    let down = World { serving: None, ..HEALTHY };
    let without_first = World { sides: [None, Some(0), Some(0)], ..HEALTHY };
    for (world, hosts) in [(HEALTHY, 0), (down, 0), (HEALTHY, 0), (without_first, 1)] {
        for _ in 0..10 {
            cluster.run(1, world);
            let events = timeline(&cluster.read(&[0, 1, 2][hosts..]), &Filter::default()).events;
            seen.extend(follower.advance(events, cluster.now_ms).iter().map(line));
        }
    }
    assert_eq!(seen, ["10 outage-started database", "20 outage-ended database 10s", "30 host-unreachable a"]);
}

#[test]
fn a_switchover_is_not_attributed_to_a_later_power_off() {
    let command = "maintenance enter a".to_owned();
    let action = Action { id: "1".into(), operator: "ann@desk".into(), address: None, command };
    for (end_ms, expected) in [(9700, "8 switchover b"), (15_000, "10 failover b")] {
        let mut cluster = Simulation::starting_at(0);
        cluster.record(0, "a", Event::RoleHeld("writer".into()));
        cluster.record(4000, "b", Event::ActionStarted(action.clone()));
        cluster.record(8800, "b", Event::RoleAcquired("writer".into()));
        cluster.record(end_ms, "b", Event::ActionEnded { action: action.clone(), outcome: Outcome::Succeeded });
        cluster.run(10, HEALTHY);
        cluster.run(10, World { sides: [None, Some(0), Some(0)], ..HEALTHY });
        let lines = cluster.lines(&[1, 2]);
        assert!(lines.contains(&expected.to_owned()), "{lines:?}");
    }
}

#[test]
fn a_host_that_stays_off_after_maintenance_is_an_unplanned_incident() {
    let off = World { sides: [None, Some(0), Some(0)], ..HEALTHY };
    for (seconds, planned) in [(5, true), (23, false)] {
        let mut cluster = Simulation::starting_at(0);
        cluster.maintenance = vec!["a"];
        cluster.run(10, HEALTHY);
        cluster.run(30, off);
        cluster.maintenance.clear();
        for world in [off, HEALTHY] {
            cluster.run(seconds, world);
            let incidents = timeline(&cluster.read(&[0, 1, 2]), &Filter::default()).incidents;
            assert_eq!(Vec::from_iter(incidents.iter().map(|it| it.planned)), [planned], "{seconds} {world:?}");
        }
    }
}

#[test]
fn a_stopped_agent_is_backdated_to_its_first_missed_poll_despite_recorder_loss() {
    // The agent on `a` stops at 10 s, which `c` never confirms. `b` confirms it after or before the loss of `c`.
    for loss_ms in [18_000, 20_500] {
        let (mut cluster, assessment) = (Simulation::starting_at(0), Assessment::default());
        for now_ms in (0..80).map(|tick: i64| tick * 500) {
            let contact = |since_ms: i64, grace_ms: i64, state: HostState| Contact {
                state: if now_ms >= since_ms + grace_ms { state } else { HostState::Reachable },
                unresponsive_since_ms: (now_ms >= since_ms).then_some(since_ms),
            };
            let contacts = BTreeMap::from([
                ("a".to_owned(), contact(10_000, 10_000, HostState::Unresponsive)),
                ("c".to_owned(), contact(loss_ms, 1000, HostState::Unreachable)),
            ]);
            let round = Round {
                now_ms,
                contacts: &contacts,
                assessment: &assessment,
                maintenance: [].into(),
                is_applying: false,
                configured_ms: 0,
            };
            for me in [1_usize, 2].into_iter().filter(|me| *me == 1 || now_ms <= loss_ms) {
                for (at_ms, view) in cluster.observers[me].observe(&round) {
                    cluster.record(at_ms, HOSTS[me], Event::View(Box::new(view)));
                }
            }
        }
        cluster.record(16_000, "b", Event::MemberFailed { component: "replication".into(), reason: None });
        let expected = [
            (10_000, Kind::AgentUnresponsive, Some(10_000)),
            (16_000, Kind::MemberFailed, Some(10_000)),
            (loss_ms, Kind::HostUnreachable, Some(loss_ms)),
        ];
        for hosts in [vec![1], vec![1, 2]] {
            let events = timeline(&cluster.read(&hosts), &Filter::default()).events;
            assert_eq!(Vec::from_iter(events.iter().map(|it| (it.at_ms, it.kind, it.incident))), expected, "{hosts:?}");
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(24))]

    /// For any failures, downtime is as a client on the serving side measures it, and no outage starts twice.
    #[test]
    fn recorded_downtime_matches_simulated_downtime(phases in prop::collection::vec((6..12i64, [0..3u8, 0..3, 0..3], any::<bool>()), 1..6)) {
        let mut cluster = Simulation::starting_at(0);
        cluster.run(5, HEALTHY);
        let mut expected = [10, 0, 0];
        for &(seconds, sides, serves) in &phases {
            let sides = sides.map(|side| (side < 2).then_some(side));
            let serving = Some(0).filter(|side| serves && sides.contains(&Some(*side)));
            expected[if sides == [None; 3] { 2 } else { usize::from(serving.is_none()) }] += seconds;
            cluster.run(seconds, World { sides, serving });
        }
        cluster.run(5, HEALTHY);
        let found = cluster.database_seconds(&[0, 1, 2], 0);
        prop_assert!(found.iter().zip(expected).all(|(a, b)| (a - b).abs() <= 2), "{found:?} {expected:?}");
        let events = timeline(&cluster.read(&[0, 1, 2]), &Filter { components: ["database".into()].into(), ..Filter::default() }).events;
        prop_assert!(events.chunks(2).all(|pair| pair.iter().map(|entry| entry.kind).eq([Kind::OutageStarted, Kind::OutageEnded])));
    }
}

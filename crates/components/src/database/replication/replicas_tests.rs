use wire::database::replication::Server;

use super::*;

fn statuses(hosts: &[(&str, MemberState, &str, &str)], sync: &[&str]) -> BTreeMap<HostName, Status> {
    hosts
        .iter()
        .map(|(host, state, source, position)| {
            let follows = !source.is_empty();
            let server = Server {
                up: true,
                writable: *state == MemberState::Primary,
                source: follows.then(|| (*source).to_owned()),
                io: follows,
                sql: follows,
                position: (*position).to_owned(),
                lag_ms: follows.then_some(0),
                ..Server::default()
            };
            let record = RecordSummary {
                paused: false,
                epoch: 7,
                primary: "a".into(),
                sync: sync.iter().map(|s| (*s).into()).collect(),
            };
            let status = Status {
                host: (*host).into(),
                state: *state,
                record: Some(record),
                server,
                coordinated: true,
                ..Status::default()
            };
            (HostName::from(*host), status)
        })
        .collect()
}

fn replicas(statuses: &BTreeMap<HostName, Status>) -> Replicas<'_> {
    Replicas {
        durability: Durability::default(),
        hosts: ["a", "b", "c"].map(HostName::from).to_vec(),
        blocks_writes: false,
        statuses,
        maintenance: &[],
        lost_links: &[],
    }
}

const PRIMARY_A: (&str, MemberState, &str, &str) = ("a", MemberState::Primary, "", "0-1-9");
const REPLICA_B: (&str, MemberState, &str, &str) = ("b", MemberState::Following, "a", "0-1-9");
const REPLICA_C: (&str, MemberState, &str, &str) = ("c", MemberState::Following, "a", "0-1-8");

#[test]
fn a_switchover_to_an_unreachable_host_does_not_suggest_reinitializing_it() {
    let statuses = statuses(&[PRIMARY_A, REPLICA_B], &["b"]);
    let refusal = replicas(&statuses).check_switchover(Some("c")).unwrap_err();
    assert_eq!([&refusal.code, &refusal.args["cause"]], ["db-does-not-follow", "unreachable"]);
}

#[test]
fn the_effect_of_losing_a_host_depends_on_its_role() {
    let loss_effect = |hosts: &[_], sync: &[&str], host: &str| {
        let statuses = statuses(hosts, sync);
        replicas(&statuses).loss_effect(&host.into()).to_string()
    };
    assert_eq!(loss_effect(&[PRIMARY_A, REPLICA_B, REPLICA_C], &["b"], "a"), "db-fate-takes-over heir=b");
    assert_eq!(loss_effect(&[PRIMARY_A, REPLICA_B, REPLICA_C], &["b"], "b"), "db-fate-replaced other=c");
    assert_eq!(loss_effect(&[PRIMARY_A, REPLICA_B, REPLICA_C], &["b"], "c"), "db-fate-nothing");
    assert_eq!(loss_effect(&[PRIMARY_A, REPLICA_B], &["b"], "b"), "db-fate-alone primary=a");
    let blocked = statuses(&[PRIMARY_A, REPLICA_B], &["b"]);
    assert_eq!(
        Replicas { blocks_writes: true, ..replicas(&blocked) }.loss_effect(&"b".into()).to_string(),
        "db-fate-waits"
    );
    assert_eq!(loss_effect(&[PRIMARY_A, REPLICA_C], &[], "a"), "db-fate-down host=a");
    // Listed as synchronous, but unreachable.
    assert_eq!(loss_effect(&[PRIMARY_A, REPLICA_C], &["b"], "a"), "db-fate-down host=a");
    assert_eq!(loss_effect(&[], &[], "a"), "db-fate-unknown");
}

#[test]
fn the_failover_prediction_uses_the_replicas_lag_and_state() {
    let loss_effect = |change: &dyn Fn(&mut BTreeMap<HostName, Status>)| {
        let mut statuses = statuses(&[PRIMARY_A, REPLICA_B, REPLICA_C], &["b"]);
        change(&mut statuses);
        replicas(&statuses).loss_effect(&"a".into()).to_string()
    };
    let lag = |ms| move |t: &mut BTreeMap<HostName, Status>| t.get_mut(&"b".into()).unwrap().server.lag_ms = ms;
    assert_eq!(loss_effect(&lag(Some(400))), "db-fate-takes-over heir=b");
    assert_eq!(loss_effect(&lag(Some(14_200))), "db-fate-takes-over-late heir=b seconds=15");
    assert_eq!(loss_effect(&lag(None)), "db-fate-takes-over-applied heir=b");

    // The primary is down: the synchronous replica has every write, although it no longer replicates.
    let dead = |state: MemberState, up: bool| {
        move |t: &mut BTreeMap<HostName, Status>| {
            t.remove(&HostName::from("a"));
            let successor = t.get_mut(&"b".into()).unwrap();
            (successor.state, successor.server.io, successor.server.up) = (state, false, up);
        }
    };
    assert_eq!(loss_effect(&dead(MemberState::Following, true)), "db-fate-taking-over heir=b host=a");
    assert_eq!(loss_effect(&dead(MemberState::Promoting, false)), "db-fate-taking-over heir=b host=a");
    assert_eq!(loss_effect(&dead(MemberState::Following, false)), "db-fate-down host=a");
    let restarted = |t: &mut BTreeMap<HostName, Status>| {
        dead(MemberState::Following, true)(t);
        t.get_mut(&"b".into()).unwrap().why = Some("not-eligible".to_owned());
    };
    assert_eq!(loss_effect(&restarted), "db-fate-down host=a");
}

#[test]
fn unsafe_switchovers_promotions_and_reinits_are_refused() {
    let all = statuses(&[PRIMARY_A, REPLICA_B, REPLICA_C], &["b"]);
    let all = replicas(&all);
    let code = |note: Note| note.code;
    assert_eq!(all.check_switchover(None), Ok(("a".into(), "b".into())));
    assert_eq!(all.check_switchover(Some("c")), Ok(("a".into(), "c".into())));
    assert_eq!(all.check_switchover(Some("a")).map_err(code), Err("db-already-primary".into()));
    assert_eq!(all.check_switchover(Some("x")).map_err(code), Err("db-no-such-host".into()));
    assert_eq!(all.forced_promotion_target(None).map_err(code), Err("db-has-primary".into()));
    assert_eq!(all.check_reinit("a").map_err(code), Err("db-reinit-primary".into()));
    assert_eq!(all.check_reinit("b"), Ok("b".into()));

    let alone = statuses(&[PRIMARY_A], &[]);
    assert_eq!(replicas(&alone).check_switchover(None).map_err(code), Err("db-no-synchronous".into()));
    assert_eq!(replicas(&alone).check_switchover(Some("b")).map_err(code), Err("db-does-not-follow".into()));

    let lost = statuses(&[REPLICA_B, REPLICA_C], &[]);
    let lost = replicas(&lost);
    assert_eq!(lost.forced_promotion_target(None), Ok("b".into()));
    assert_eq!(lost.forced_promotion_target(Some("c")), Ok("c".into()));
    assert_eq!(lost.forced_promotion_target(Some("a")).map_err(code), Err("db-host-silent".into()));
    assert_eq!(lost.check_reinit("c").map_err(code), Err("db-primary-unreachable".into()));

    // The last primary rejects clients until a replica has every write, so it needs this copy.
    let mut waits = statuses(&[("a", MemberState::Promoting, "", "0-1-9"), REPLICA_C], &[]);
    assert_eq!(replicas(&waits).check_reinit("c").map_err(code), Err("db-no-primary".into()));
    waits.values_mut().for_each(|s| s.why = Some("synchronous".into()));
    assert_eq!(replicas(&waits).check_reinit("c"), Ok("c".into()));
    assert_eq!(replicas(&waits).check_reinit("a").map_err(code), Err("db-reinit-primary".into()));

    let mut without_etcd = statuses(&[REPLICA_B, REPLICA_C], &[]);
    without_etcd.values_mut().for_each(|s| s.coordinated = false);
    assert_eq!(
        replicas(&without_etcd).forced_promotion_target(None).map_err(code),
        Err("db-force-no-etcd".into()),
        "the election needs etcd"
    );
    assert_eq!(
        replicas(&without_etcd).forced_promotion_target(Some("c")).map_err(code),
        Err("db-force-no-etcd".into())
    );
}

#[test]
fn forced_promotion_prefers_a_stopped_sync_replica_to_an_async_one() {
    let mut restarted = statuses(&[REPLICA_B, REPLICA_C], &["b"]);
    restarted.get_mut(&"b".into()).unwrap().server = Server::default();
    assert_eq!(replicas(&restarted).forced_promotion_target(None), Ok("b".into()));
}

#[test]
fn forced_promotion_ignores_writes_that_a_replica_cannot_apply() {
    let mut statuses = statuses(&[REPLICA_B, REPLICA_C], &["b"]);
    for (host, position, sql) in [("b", "0-1-20", false), ("c", "0-1-80", true)] {
        let server = &mut statuses.get_mut(&host.into()).unwrap().server;
        (server.position, server.received, server.sql) = (position.into(), "0-1-81".into(), sql);
    }
    assert_eq!(replicas(&statuses).forced_promotion_target(None), Ok("c".into()));
    assert_eq!(["b", "c"].map(|host| replicas(&statuses).ahead_of(&host.into())), [Some(&"c".into()), None]);
}

#[test]
fn a_reconnecting_replica_is_not_reported_as_connected() {
    let mut statuses = statuses(&[PRIMARY_A, REPLICA_B, REPLICA_C], &["b"]);
    statuses.get_mut(&"c".into()).unwrap().server.lag_ms = None;
    assert_eq!(["a", "b", "c"].map(|host| replicas(&statuses).is_connected(&host.into())), [false, true, false]);
}

#[test]
fn forced_promotion_avoids_a_replica_that_had_a_replication_filter() {
    let cluster = model::parse(include_str!("../../../../../examples/replication.yaml")).unwrap();
    let replica = |host: &str, position: &str, trouble| {
        let mut status = Status { coordinated: true, trouble, ..Status::default() };
        status.server.position = position.to_owned();
        (HostName::from(host), status)
    };
    let filtered = Some(Note::new(wire::database::replication::WAS_FILTERED));
    let statuses = [replica("node2", "0-1-8", None), replica("node3", "0-1-9", filtered)].into();
    assert_eq!(Replicas::new(&cluster, &statuses).forced_promotion_target(None).unwrap().as_str(), "node2");
}

#[test]
fn the_failover_prediction_accounts_for_etcd_quorum() {
    let cluster = model::parse(include_str!("../../../../../examples/replication.yaml")).unwrap();
    let if_lost = |coordinated, failed: &[&str]| {
        let record = RecordSummary { paused: false, epoch: 1, primary: "node1".into(), sync: vec!["node2".into()] };
        let status = Status { state: MemberState::Primary, coordinated, record: Some(record), ..Status::default() };
        let statuses = [("node1".into(), status)].into();
        let works = |component: &str, host: &HostName| component != "etcd" || !failed.contains(&host.as_str());
        Replicas::new(&cluster, &statuses).if_lost(&"node2".into(), &cluster, &works).code
    };
    assert_eq!(if_lost(true, &[]), "db-fate-alone");
    assert_eq!(if_lost(true, &["node3"]), "db-fate-loses-etcd");
    assert_eq!(if_lost(false, &["node2", "node3"]), "db-fate-no-etcd");
}

#[test]
fn a_switchover_timeout_reports_the_lag() {
    let mut statuses = statuses(&[PRIMARY_A, REPLICA_B, REPLICA_C], &["b"]);
    assert_eq!(replicas(&statuses).timeout_error(&"b".into(), 70).code, "db-order-not-done");
    statuses.get_mut(&"b".into()).unwrap().server.lag_ms = Some(80_500);
    assert_eq!(
        replicas(&statuses).timeout_error(&"b".into(), 70).to_string(),
        "db-order-lags host=b lag=81 primary=a seconds=70"
    );
}

#[test]
fn a_switchover_to_a_replica_with_a_full_disk_is_refused() {
    let mut statuses = statuses(&[PRIMARY_A, REPLICA_B, REPLICA_C], &["b"]);
    statuses.get_mut(&"c".into()).unwrap().server.out_of_space = true;
    assert_eq!(replicas(&statuses).check_switchover(Some("c")).unwrap_err().code, "db-successor-out-of-space");
    assert!(replicas(&statuses).check_switchover(Some("b")).is_ok());
}

#[test]
fn the_primarys_copy_of_the_replication_record_takes_precedence() {
    let mut statuses = statuses(&[PRIMARY_A, REPLICA_B, REPLICA_C], &["b"]);
    statuses.get_mut(&"c".into()).unwrap().record.as_mut().unwrap().sync.clear();
    assert_eq!(replicas(&statuses).record().unwrap().sync, ["b"]);
}

#[test]
fn a_switchover_refusal_is_transient_while_the_replica_reconnects() {
    let mut statuses = statuses(&[PRIMARY_A, REPLICA_B, REPLICA_C], &["b"]);
    let is_transient = |statuses: &_, to| {
        replicas(statuses).is_transient_refusal(&replicas(statuses).check_switchover(Some(to)).unwrap_err())
    };
    statuses.get_mut(&"c".into()).unwrap().server.source = None;
    assert!(is_transient(&statuses, "c") && !is_transient(&statuses, "a") && !is_transient(&statuses, "x"));
    statuses.get_mut(&"c".into()).unwrap().trouble = Some(Note::new("replication-apply-fails"));
    assert!(!is_transient(&statuses, "c"));
}

#[test]
fn a_switchover_waits_only_for_a_late_agent_that_it_needs() {
    for (case, answered, to, late, expected) in [
        ("the successor is late", vec![PRIMARY_A, REPLICA_B], "c", "c", true),
        ("the primary is late", vec![REPLICA_B, REPLICA_C], "b", "a", true),
        ("the successor is down", vec![PRIMARY_A], "c", "b", false),
        ("the primary is down", vec![REPLICA_B], "b", "c", false),
        ("the successor is unknown", vec![PRIMARY_A, REPLICA_B], "x", "c", false),
    ] {
        let statuses = statuses(&answered, &["b"]);
        let refusal = replicas(&statuses).check_switchover(Some(to)).unwrap_err();
        assert_eq!(replicas(&statuses).awaits_agent(&refusal, &[&HostName::from(late)]), expected, "{case}");
    }
}

#[test]
fn the_sync_replica_replaces_a_removed_primary_unless_also_removed() {
    let statuses = statuses(&[PRIMARY_A, REPLICA_B, REPLICA_C], &["c"]);
    let successor = |leaving: &[&str]| {
        let leaving: Vec<_> = leaving.iter().map(|host| HostName::from(*host)).collect();
        replicas(&statuses).successor(&leaving[0], &leaving).map_err(|note| note.code)
    };
    assert_eq!(
        [successor(&["a"]), successor(&["a", "c"]), successor(&["b"])],
        [Ok(Some("c".into())), Ok(Some("b".into())), Ok(None)]
    );
    assert_eq!(successor(&["a", "b", "c"]), Err("remove-no-heir".to_owned()));
}

#[test]
fn planned_switchovers_avoid_hosts_in_maintenance() {
    let statuses = statuses(&[PRIMARY_A, REPLICA_B, REPLICA_C], &["b"]);
    for (quiet, command) in [(true, "maintenance exit"), (false, "node undrain")] {
        let maintained = [MaintenanceEntry { host: "b".into(), since_ms: 0, by: String::new(), quiet }];
        let replicas = replicas(&statuses).with_maintenance(&maintained);
        for to in [None, Some("b")] {
            assert_eq!(
                replicas.check_switchover(to),
                Err(Note::new("db-successor-rests").with("host", "b").with("ends", command))
            );
        }
        assert_eq!(replicas.check_switchover(Some("c")), Ok(("a".into(), "c".into())));
        assert_eq!(replicas.successor(&"a".into(), &["a".into()]), Ok(Some("c".into())));
        assert_eq!(replicas.successor(&"a".into(), &["a".into(), "c".into()]), Ok(Some("b".into())));
    }
}

#[test]
fn a_refused_switchover_reports_the_fault_of_the_replica() {
    use wire::database::replication::{ERRANT, FILTERED, ROWS_DIFFER};
    for (code, applies) in [(ROWS_DIFFER, false), (ERRANT, true), (FILTERED, false), ("replication-apply-fails", false)]
    {
        let mut statuses = statuses(&[PRIMARY_A, REPLICA_B, REPLICA_C], &["b"]);
        let replica = statuses.get_mut(&"c".into()).unwrap();
        (replica.trouble, replica.server.sql) = (Some(Note::new(code)), applies);
        let refusal = replicas(&statuses).check_switchover(Some("c")).unwrap_err();
        assert_eq!(refusal.code, "db-does-not-follow");
        assert_eq!(refusal.inner("why"), Some(Note::new(code)));
    }
}

#[test]
fn an_unreachable_primary_with_connected_replicas_is_not_reported_down() {
    for (connected, loss_effect, refusal) in [
        (true, "db-fate-takes-over heir=b", "db-primary-unreachable host=a"),
        (false, "db-fate-taking-over heir=b host=a", "db-no-primary"),
    ] {
        let mut statuses = statuses(&[REPLICA_B, REPLICA_C], &["b"]);
        statuses.get_mut(&"b".into()).unwrap().server.io = connected;
        assert_eq!(replicas(&statuses).loss_effect(&"a".into()).to_string(), loss_effect);
        assert_eq!(replicas(&statuses).check_switchover(None).unwrap_err().to_string(), refusal);
    }
    let mut reconnecting = statuses(&[REPLICA_B, REPLICA_C], &["b"]);
    reconnecting.values_mut().for_each(|status| status.server.lag_ms = None);
    assert_eq!(replicas(&reconnecting).missing_primary_error().code, "db-no-primary");
}

#[test]
fn planned_switchovers_avoid_hosts_without_their_service_link() {
    let statuses = statuses(&[PRIMARY_A, REPLICA_B, REPLICA_C], &["b"]);
    let cases: [(&[&str], _, _); 5] = [
        (&["b"], None, Ok("c")),
        (&["b"], Some("b"), Err(code::DB_SUCCESSOR_LINK_DOWN)),
        (&["b", "c"], None, Err(code::DB_SUCCESSOR_LINK_DOWN)),
        (&["c"], None, Ok("b")),
        // Clients do not reach the present primary either.
        (&["a", "b", "c"], None, Ok("b")),
    ];
    for (down, to, expected) in cases {
        let lost: Vec<_> = down.iter().map(|host| HostName::from(*host)).collect();
        let chosen = replicas(&statuses)
            .with_lost_links(&lost)
            .check_switchover(to)
            .map(|(_, to)| to.0)
            .map_err(|note| note.code);
        assert_eq!(chosen, expected.map(str::to_owned).map_err(str::to_owned), "{down:?}");
    }
    let lost = [HostName::from("b")];
    assert_eq!(replicas(&statuses).with_lost_links(&lost).successor(&"a".into(), &["a".into()]), Ok(Some("c".into())));
}

#[test]
fn the_failover_prediction_accounts_for_failed_service_links() {
    let cluster = model::parse(include_str!("../../../../../examples/networks.yaml")).unwrap();
    let members = [
        ("node1", MemberState::Primary, "", "0-1-9"),
        ("node2", MemberState::Following, "node1", "0-1-9"),
        ("node3", MemberState::Following, "node1", "0-1-9"),
    ];
    let mut statuses = statuses(&members, &["node2"]);
    for status in statuses.values_mut() {
        status.record =
            Some(RecordSummary { paused: false, epoch: 7, primary: "node1".into(), sync: vec!["node2".into()] });
    }
    let cases: [(&[&str], _); 3] = [
        (&["node3"], "db-fate-takes-over heir=node2"),
        (&["node2"], "db-fate-hands-on heir=node2 other=node3"),
        (&["node2", "node3"], "db-fate-no-link heir=node2"),
    ];
    for (down, expected) in cases {
        let works = |component: &str, host: &HostName| component != "link/service" || !down.contains(&host.as_str());
        assert_eq!(Replicas::new(&cluster, &statuses).if_lost(&"node1".into(), &cluster, &works).to_string(), expected);
    }
}

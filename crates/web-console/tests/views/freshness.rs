//! Old data is never presented as current, and a failure has a start time only if it is known.

use std::sync::atomic::Ordering;
use std::time::Duration;

use futures_util::StreamExt;
use web_console::api::{HistoryQuery, Live, ProbeQuery, Stage};
use wire::history::{Event, Record};

use crate::support::{GALERA, NOW_MS, Scenario, english, eventually, start, start_with_idle_time};

#[tokio::test]
async fn the_last_observation_is_shown_with_its_age_while_polling_fails() {
    let failed = Scenario { fails: true, ..Scenario::new(GALERA, &[]) };
    for scene in [failed, Scenario::new(GALERA, &["node1", "node2", "node3"])] {
        let (source, monitor) = start(Scenario::new(GALERA, &[]));
        let before = monitor.live(&english()).await;
        source.scenario.send_replace(scene);
        let after = eventually(&monitor, |live| live.stage == Stage::Unavailable && live.age_ms > Some(200)).await;
        assert_eq!((after.revision, after.cluster), (before.revision, before.cluster));
        assert!(!after.errors.is_empty());
        assert!(monitor.probes(ProbeQuery::default(), &english()).await.is_err(), "probes cannot show their age");
    }
}

#[tokio::test]
async fn the_stream_resends_the_cluster_only_on_change_and_survives_a_hung_source() {
    let (source, monitor) = start(Scenario::new(GALERA, &[]));
    monitor.live(&english()).await;
    source.scenario.send_modify(|scene| scene.hangs = true);
    let mut events = Box::pin(monitor.events(english()));
    let (first, second) = (events.next().await.unwrap(), events.next().await.unwrap());
    assert_eq!((first.cluster.is_some(), second.cluster.is_some(), second.revision), (true, false, first.revision));
    assert!(events.next().await.unwrap().age_ms >= Some(500));
    // The history of this scene never answers, which must not delay the status.
    source.scenario.send_replace(Scenario::new(GALERA, &["node2"]));
    let changed = events.filter(|live| std::future::ready(live.revision != first.revision)).next().await.unwrap();
    assert_eq!(changed.cluster.unwrap().hosts[1].down_since_ms, Some(NOW_MS));
}

#[tokio::test]
async fn an_idle_monitor_stops_and_gives_a_returning_client_no_old_data() {
    let (source, monitor) = start_with_idle_time(Scenario::new(GALERA, &[]), Duration::from_millis(200));
    eventually(&monitor, |live| live.cluster.is_some()).await;
    tokio::time::sleep(Duration::from_secs(1)).await;
    let observations = source.observations.load(Ordering::SeqCst);
    source.scenario.send_replace(Scenario::new(GALERA, &["node2"]));
    tokio::time::sleep(Duration::from_millis(200)).await;
    assert_eq!(source.observations.load(Ordering::SeqCst), observations);
    let first = Box::pin(monitor.clone().events(english())).next().await.unwrap();
    assert_eq!((first.stage, first.cluster), (Stage::Connecting, None));
    let host = monitor.live(&english()).await.cluster.unwrap().hosts.remove(1);
    assert_eq!((host.reachable, host.down_since_ms), (false, None));
}

#[tokio::test]
async fn down_since_comes_from_the_history_for_a_failure_before_startup() {
    let failed = || Event::MemberFailed { component: "etcd".into(), reason: None };
    let recovered = Event::MemberRecovered { component: "etcd".into(), down_ms: 1 };
    let events = [(900_000, failed()), (800_000, recovered), (600_000, failed())];
    let records = events.map(|(ago_ms, event)| Record { at_ms: NOW_MS - ago_ms, host: "node2".into(), event });
    let (_, monitor) =
        start(Scenario { history: Some((0..).zip(records).collect()), ..Scenario::new(GALERA, &["node2"]) });
    let since_ms =
        |live: &Live| live.cluster.as_ref()?.components.iter().find(|it| it.id == "etcd")?.members[1].down_since_ms;
    assert_eq!(since_ms(&monitor.live(&english()).await), Some(NOW_MS - 600_000));
}

#[tokio::test]
async fn a_truncated_history_is_marked_as_truncated() {
    for cuts_history in [false, true] {
        let (_, monitor) =
            start(Scenario { history: Some(vec![]), truncates_history: cuts_history, ..Scenario::new(GALERA, &[]) });
        let query = HistoryQuery { since_ms: None, host: None, component: None, limit: None };
        let warnings = monitor.history(query, &english()).await.unwrap().warnings;
        assert_eq!(warnings.iter().any(|it| it.text.contains("`quorate history`")), cuts_history);
    }
}

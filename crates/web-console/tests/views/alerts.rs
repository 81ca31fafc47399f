//! Alert states, and the runbook entry of every rule.

use std::time::Duration;

use messages::Texts;
use survival::alerts::{Alert, alerts, reading_alerts};
use web_console::api::AlertState;
use wire::history::{Event, Record};

use crate::support::{GALERA, NOW_MS, Scenario, english, start, start_with_idle_time};

#[tokio::test]
async fn a_condition_of_unknown_age_fires_without_a_start_time() {
    for (dead, state) in [(vec![], AlertState::Inactive), (vec!["node2"], AlertState::Firing)] {
        let view = start(Scenario::new(GALERA, &dead)).1.alerts(&english()).await.unwrap();
        let alert = |name: &str| view.alerts.iter().find(|it| it.name == name).unwrap();
        let no_margin = alert("QuorateEtcdNoMargin");
        assert_eq!((no_margin.state, no_margin.since_ms), (state, None));
        assert_eq!(no_margin.hosts, dead);
        assert_eq!(alert("QuorateEtcdLost").state, AlertState::Inactive);
        assert_eq!(alert("QuorateHostUnreachable").hosts, dead);
        assert_eq!(no_margin.inhibited_by.as_deref(), dead.first().map(|_| "QuorateHostUnreachable"));
        assert!(view.age_ms.is_some());
    }
}

#[tokio::test]
async fn the_first_request_after_an_idle_period_gets_no_stale_alerts() {
    let scenario = |dead| Scenario { history: Some(vec![]), ..Scenario::new(GALERA, dead) };
    let (source, monitor) = start_with_idle_time(scenario(&[]), Duration::from_secs(2));
    monitor.alerts(&english()).await.unwrap();
    let stale_after = Duration::from_millis(monitor.live(&english()).await.stale_after_ms);
    tokio::time::sleep(stale_after + Duration::from_secs(4)).await;
    source.scenario.send_replace(scenario(&["node2"]));
    let view = monitor.alerts(&english()).await.unwrap();
    assert_ne!(view.alerts.iter().find(|it| it.name == "QuorateEtcdNoMargin").unwrap().state, AlertState::Inactive);
}

#[tokio::test]
async fn a_condition_that_began_recently_is_pending() {
    let (source, monitor) = start(Scenario::new(GALERA, &[]));
    monitor.alerts(&english()).await.unwrap();
    source.scenario.send_replace(Scenario::new(GALERA, &["node2"]));
    for _ in 0..3000 {
        let view = monitor.alerts(&english()).await.unwrap();
        let alert = view.alerts.iter().find(|it| it.name == "QuorateEtcdNoMargin").unwrap();
        if alert.state != AlertState::Inactive {
            assert_eq!((alert.state, alert.since_ms.is_some()), (AlertState::Pending, true));
            return;
        }
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
    panic!("the alert stayed inactive");
}

#[tokio::test]
async fn the_first_evaluation_takes_start_times_from_the_history() {
    let event = Event::MemberFailed { component: "etcd".into(), reason: None };
    let history = Some(vec![(0, Record { at_ms: NOW_MS - 1000, host: "node2".into(), event })]);
    let view = start(Scenario { history, ..Scenario::new(GALERA, &["node2"]) }).1.alerts(&english()).await.unwrap();
    let alert = view.alerts.iter().find(|it| it.name == "QuorateEtcdNoMargin").unwrap();
    assert_eq!((alert.state, alert.since_ms), (AlertState::Pending, Some(NOW_MS - 1000)));
}

#[test]
fn every_alert_rule_parses_and_has_a_plain_text_runbook_entry() {
    let files = std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../../examples")).unwrap();
    let mut rules = std::collections::BTreeSet::new();
    for path in files.map(|entry| entry.unwrap().path()).filter(|path| path.is_file()) {
        let cluster = model::parse(&std::fs::read_to_string(path).unwrap()).unwrap();
        rules.extend(alerts(&cluster).iter().map(|alert| (alert.name(), Alert::expression(alert))));
        rules.extend(reading_alerts(&cluster).into_iter().map(|alert| (alert.name(), alert.expression())));
    }
    assert!(rules.len() > 50);
    for (name, expression) in rules {
        assert!(notify::promql::parse(&expression).is_some(), "{expression}");
        for language in ["en", "zh-CN"] {
            let entry = report::runbook::entry(&name, &Texts::choose(Some(language))).unwrap_or_default();
            let has_markup = ["](", "**", "<a ", "|---", "###"].iter().any(|markup| entry.contains(markup));
            assert!(entry.len() > 30 && !has_markup && !entry.starts_with("`Quorate"), "{name}: {entry}");
        }
    }
}

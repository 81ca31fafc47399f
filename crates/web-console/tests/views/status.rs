//! The mapping of health to the status view.

use messages::Texts;
use web_console::api::Condition::{Degraded, Down, Healthy};
use web_console::api::{ClusterStatus, Tone};
use wire::Note;
use wire::history::{Event, Record};

use crate::support::{GALERA, NOW_MS, Scenario, english, start};

async fn status(scene: Scenario, language: &str) -> ClusterStatus {
    start(scene).1.live(&Texts::choose(Some(language))).await.cluster.unwrap()
}

#[tokio::test]
async fn dead_hosts_show_with_their_impact_and_remedy() {
    let cases = [
        (vec![], Healthy, Some(1), Some("node1"), vec![]),
        (vec!["node1"], Degraded, Some(0), Some("node2"), vec!["advice-bring-back", "advice-replace"]),
        (vec!["node1", "node2"], Down, None, None, vec!["advice-bring-back-outage", "advice-last-resort"]),
    ];
    for (dead, state, tolerance, primary, advice) in cases {
        let status = status(Scenario::new(GALERA, &dead), "en").await;
        let database = status.capabilities.iter().find(|it| it.id == "database").unwrap();
        assert_eq!((status.state, database.state), (state, state), "{status:#?}");
        assert_eq!((database.tolerance, database.planned_tolerance), (tolerance, Some(1)));
        assert_eq!(status.database.unwrap().primary.as_deref(), primary);
        assert_eq!(status.advice.iter().map(|it| it.code.as_str()).collect::<Vec<_>>(), advice);
        assert_eq!(status.hosts.iter().filter(|it| !it.reachable).map(|it| it.name.as_str()).collect::<Vec<_>>(), dead);
        assert_eq!(status.endpoints[0].holders, [format!("node{}", dead.len() + 1)]);
        let etcd = status.components.iter().find(|it| it.id == "etcd").unwrap();
        assert_eq!((etcd.state, etcd.members.len()), (state, 3));
        assert!(status.hosts.iter().all(|it| it.down_since_ms.is_none()), "the start times are unknown");
    }
}

#[tokio::test]
async fn status_shows_the_tolerance_left_after_stopping_a_host_in_maintenance() {
    for (code, dead, expected) in [
        (wire::code::HOST_MAINTENANCE, vec![], Some(Some(0))),
        (wire::code::HOST_MAINTENANCE, vec!["node2"], Some(None)),
        (wire::code::HOST_MAINTENANCE, vec!["node3"], None),
        (wire::code::HOST_DRAINED, vec![], None),
    ] {
        let remarks = vec![Note::new(code).with("host", "node3").with("by", "ann").with("since", "noon")];
        let status = status(Scenario { remarks, ..Scenario::new(GALERA, &dead) }, "en").await;
        assert_eq!(status.after_stop.map(|it| it.tolerance), expected, "{code} {dead:?}");
    }
}

#[tokio::test]
async fn recovery_advice_suggests_the_surviving_host_in_both_languages() {
    for (language, is_chinese) in [("en", false), ("zh-CN", true)] {
        let status = status(Scenario::new(GALERA, &["node1", "node2"]), language).await;
        let last = status.advice.last().unwrap();
        assert_eq!(last.commands[..2], ["quorate db status", "quorate apply --recover-with node3"]);
        assert!(last.text.contains("`quorate db status`"), "{}", last.text);
        for text in [&last.text, &status.capabilities[0].title, &status.database.unwrap().members[0].role.title] {
            assert_eq!(text.chars().any(|c| ('一'..='龥').contains(&c)), is_chinese, "{text}");
        }
    }
}

#[tokio::test]
async fn a_survivor_without_a_database_is_not_offered_for_recovery() {
    let file = include_str!("../../../../examples/galera-arbitrator.yaml");
    let status = status(Scenario::new(file, &["node1", "node2"]), "en").await;
    assert!(status.advice.last().unwrap().text.contains("docs/recover/total-loss.md"), "{:#?}", status.advice);
    assert!(status.advice.iter().flat_map(|it| &it.commands).all(|command| !command.contains("--recover-with")));
}

#[tokio::test]
async fn a_lagging_replica_is_degraded_and_shows_its_lag() {
    let mut scene = Scenario::new(include_str!("../../../../examples/replication.yaml"), &[]);
    scene.adjust = Some(|host, report| {
        if (report.component.as_str(), report.name.as_str()) == ("replication", "member") {
            report.readings.insert("role".into(), if host == "node1" { "primary" } else { "replica" }.into());
            report.readings.insert("lagMs".into(), if host == "node3" { "8000" } else { "0" }.into());
            report.ok = host != "node3";
            report.note = (!report.ok).then(|| Note::new("replication-lags").with("lag", 8000).with("seconds", 8));
        }
    });
    let event = Event::MemberFailed { component: "replication".into(), reason: None };
    scene.history = Some(vec![(0, Record { at_ms: NOW_MS - 60_000, host: "node3".into(), event })]);
    let status = status(scene, "en").await;
    let member = &status.components.iter().find(|it| it.id == "replication").unwrap().members[2];
    assert_eq!((member.state, member.down_since_ms), (Degraded, Some(NOW_MS - 60_000)));
    let database = status.database.unwrap();
    assert_eq!((database.mode.as_str(), database.primary.as_deref()), ("replication", Some("node1")));
    let members: Vec<_> = database.members.iter().map(|it| (it.role.id.as_str(), it.state, it.lag_ms)).collect();
    assert_eq!(members, [("primary", Healthy, None), ("replica", Healthy, Some(0)), ("replica", Degraded, Some(8000))]);
}

#[tokio::test]
async fn a_service_is_listed_under_its_capability() {
    let mut scene = Scenario::new(include_str!("../../../../examples/services.yaml"), &[]);
    scene.adjust = Some(|_, report| report.ok = report.component != "service/shop");
    let status = status(scene, "en").await;
    let shop = status.capabilities.iter().find(|it| it.id == "control/shop").unwrap();
    assert_eq!((shop.parent.as_deref(), shop.state, shop.tolerance), (Some("control"), Down, None));
    assert!(shop.title.contains("shop"), "{shop:?}");
    assert_eq!(status.capabilities.iter().find(|it| it.id == "database").unwrap().state, Healthy);
}

#[tokio::test]
async fn certificate_expiry_warnings_use_the_alert_threshold() {
    let mut scene = Scenario::new(GALERA, &[]);
    scene.adjust = Some(|host, report| {
        if report.component == "identity" {
            let days = [("node1", 31), ("node2", 29), ("node3", 0)].iter().find(|it| it.0 == host).unwrap().1;
            report.readings.insert("secondsLeft".into(), (days * 86_400).to_string());
            report.readings.insert("until".into(), "1970-01-02".into());
        }
    });
    let certificates = start(scene).1.certificates(&english()).await.unwrap();
    let day = 86_400_000;
    let expected = [(day, Tone::Bad), (NOW_MS + 29 * day, Tone::Warning), (NOW_MS + 31 * day, Tone::Good)];
    assert_eq!(certificates.iter().map(|it| (it.expires_ms, it.tone)).collect::<Vec<_>>(), expected);
    assert!(certificates[0].remedy.contains("quorate apply"));
}

#[tokio::test]
async fn the_diagnosis_announces_a_writer_takeover_only_with_a_quorum() {
    for (dead, is_promised) in [(vec!["node1"], true), (vec!["node1", "node2"], false)] {
        let mut scene = Scenario::new(GALERA, &dead);
        scene.adjust = Some(|_, report| {
            if report.component == "agent" {
                (report.ok, report.note) = (false, Some(Note::new("agent-no-writer")));
            }
        });
        let diagnosis = status(scene, "en").await.diagnosis;
        let mut shown = diagnosis.causes.iter().flat_map(|cause| cause.actions.iter().chain(&cause.symptoms));
        assert_eq!(shown.any(|it| it.code == "agent-no-writer"), is_promised, "{diagnosis:#?}");
    }
}

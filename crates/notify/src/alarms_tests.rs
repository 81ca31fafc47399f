use survival::alerts::reading_alerts;

use super::*;
use crate::debounce::Debouncer;
use crate::lines::message_lines;
use crate::promql::Expr;

const STORAGE: &str = "  storage: { glusterfs: {} }\n";

fn cluster(more: &str) -> Cluster {
    let roles = if more.contains(STORAGE) { "roles: [storage, control" } else { "roles: [control" };
    model::parse(&(model::preset(model::Preset::ThreeNode).replace("roles: [control", roles) + more)).unwrap()
}

fn probe(component: &str, ok: bool) -> String {
    format!("quorate_probe_ok{{component=\"{component}\",name=\"member\"}} {}\n", u8::from(ok))
}

/// The metrics of one responding host for each entry of `hosts`. The entry overrides the healthy defaults.
fn scrape(cluster: &Cluster, hosts: &[&str]) -> Metrics {
    let mut healthy: String = alerts(cluster).iter().map(|alert| probe(&alert.component, true)).collect();
    healthy += &format!("quorate_canary_age_milliseconds 1\nquorate_galera_cluster_size {}\n", hosts.len());
    let mut metrics = Metrics::default();
    metrics.record(cluster.hosts.iter().zip(hosts).map(|(host, text)| (host.name.clone(), healthy.clone() + text)), 0);
    metrics
}

fn evaluate(cluster: &Cluster, hosts: &[&str]) -> Alarms {
    Evaluator::new(cluster, BTreeSet::new()).unwrap().alarms(&scrape(cluster, hosts), false)
}

/// The alarms of three hosts, of which `responding` respond. Galera and etcd work if they have a quorum.
fn with_responding(responding: usize, more: &str) -> Alarms {
    let text = probe("etcd", responding > 1) + &probe("galera", responding > 1) + more;
    evaluate(&cluster(""), &vec![text.as_str(); responding])
}

/// The lines of a message, without their labels.
fn lines(alarms: &Alarms) -> Vec<String> {
    message_lines(alarms).into_iter().map(|note| note.inner("line").unwrap_or(note).to_string()).collect()
}

fn max_severity(alarms: &Alarms) -> Option<Severity> {
    alarms.values().map(|alarm| alarm.severity).max()
}

/// The seconds at which a notification is due. Each entry of `timeline` has a start time and the alarms from then on.
fn notification_times(timeline: &[(u64, &Alarms)]) -> Vec<u64> {
    let (mut debouncer, mut notified, none) = (Debouncer::default(), BTreeSet::new(), Alarms::new());
    let should_notify = |second: &u64| {
        let alarms = timeline.iter().rfind(|(from, _)| from <= second).map_or(&none, |(_, alarms)| *alarms);
        let is_due = debouncer.should_notify(alarms, &notified, *second);
        if is_due {
            notified = alarms.keys().cloned().collect();
        }
        is_due
    };
    (0..1000).filter(should_notify).collect()
}

#[test]
fn a_failure_and_its_recovery_each_notify_once() {
    let [one, two, three] = &[1, 2, 3].map(|responding| with_responding(responding, ""));
    assert_eq!(notification_times(&[(100, one)]), [115], "two of three at once (RA16-11)");
    assert_eq!(notification_times(&[(100, one), (500, two), (510, three)]), [115, 540]);
    assert_eq!(notification_times(&[(100, two), (600, one)]), [160, 615], "one, and later another");
    assert_eq!(
        notification_times(&[(100, two), (150, three), (300, one), (310, three)]),
        [0; 0],
        "a reboot, a failover"
    );
    assert_eq!(
        notification_times(&[(100, one), (200, &with_responding(1, "quorate_galera_ready 0")), (400, one)]),
        [115],
        "a late symptom"
    );
}

#[test]
fn a_dead_host_is_reported_once_without_its_symptoms() {
    let codes = |responding| {
        lines(&with_responding(responding, ""))
            .iter()
            .map(|it| it.split(' ').next().unwrap().to_owned())
            .collect::<Vec<_>>()
    };
    assert_eq!(codes(2), ["event-silent", "event-no-margin", "event-step-hosts"]);
    assert_eq!(
        lines(&with_responding(1, "")),
        [
            "event-silent hosts=node2, node3",
            "event-lost componentList=etcd, galera",
            "event-step-hosts hosts=node2, node3"
        ]
    );
    assert_eq!(codes(3), [""; 0]);
    assert!(with_responding(2, "").contains_key("QuorateGaleraNoMargin"));
}

#[test]
fn a_stopped_member_is_reported_as_cause_impact_and_next_step() {
    let stopped = probe("galera", false) + "quorate_galera_ready 0\n";
    let alarms = evaluate(&cluster(""), &["", "", &stopped]);
    let labels: Vec<_> = message_lines(&alarms).into_iter().map(|note| note.code).collect();
    assert_eq!(labels, ["event-cause", "event-impact", "event-step-logs"]);
    assert_eq!(
        lines(&alarms)[..2],
        ["event-failed component=galera hosts=node3", "event-no-margin componentList=galera"]
    );
}

#[test]
fn a_full_disk_is_the_only_cause_of_its_failed_members() {
    let disk = |id| {
        format!("quorate_disk_free_bytes{{component=\"{id}\"}} 0\nquorate_disk_size_bytes{{component=\"{id}\"}} 1e10\n")
    };
    let full = ["etcd", "galera"].map(|id| disk(id) + &probe(id, false)).concat();
    let alarms = evaluate(&cluster(""), &["", &full, ""]);
    assert_eq!(
        lines(&alarms),
        ["event-disk-full hosts=node2", "event-no-margin componentList=etcd, galera", "event-step-disk hosts=node2"]
    );
    assert_eq!(notification_times(&[(0, &alarms)]), [15]);
}

#[test]
fn a_host_that_yields_its_virtual_ips_has_one_cause() {
    let impaired = probe("vip", false) + "quorate_network_impaired 1\n";
    assert_eq!(
        lines(&evaluate(&cluster(""), &["", "", &impaired])),
        [
            "event-network hosts=node3",
            "event-no-margin componentList=etcd, galera",
            "event-reduced componentList=vip",
            "event-step-network hosts=node3"
        ]
    );
}

#[test]
fn a_service_is_a_cause_only_if_its_database_works() {
    let cluster = cluster(
        "  services: [{ name: web, role: control, run: { command: [/bin/web], env: { DB: '{{ database.platform.url }}' } } }]\n",
    );
    let failing = probe("service/web", false);
    let is_cause = |hosts: &[&str]| lines(&evaluate(&cluster, hosts)).iter().any(|it| it.starts_with("event-failed"));
    assert!(is_cause(&[&failing, &failing]));
    assert!(!is_cause(&[&(failing + &probe("galera", false))]));
}

#[test]
fn a_stopped_service_is_not_reported_as_failing() {
    let cluster = cluster("  services: [{ name: web, role: control, run: { command: [/bin/web] } }]\n");
    let stopped = probe("service/web", false) + "quorate_service_stopped{component=\"service/web\"} 1\n";
    let lines = lines(&evaluate(&cluster, &[stopped.as_str(); 3]));
    let codes: Vec<_> = lines.iter().filter_map(|line| line.split(' ').next()).collect();
    assert_eq!(codes, ["event-stopped", "event-lost", "event-step-start"]);
}

#[test]
fn the_loss_of_the_backups_adds_no_line_to_an_outage() {
    let backup = "    backup: { to: { directory: { host: node1, path: /mnt/backup } } }\n    schemas:";
    let cluster = model::parse(&model::preset(model::Preset::ThreeNode).replace("    schemas:", backup)).unwrap();
    let survivor = probe("etcd", false) + &probe("galera", false) + &probe("backup", false);
    let lines = lines(&evaluate(&cluster, &[&survivor]));
    assert!(!lines.iter().any(|line| line.contains("backup")), "{lines:?}");
}

#[test]
fn an_etcd_alarm_is_reported_with_the_outage_that_it_causes() {
    for alarm in ["full", "corrupt"] {
        let text = probe("etcd", false) + &format!("quorate_etcd_{alarm}{{component=\"etcd\"}} 1\n");
        let alarms = evaluate(&cluster(""), &[text.as_str(); 3]);
        let cause = format!("event-reading component=etcd watch=etcd-{alarm}");
        assert!(lines(&alarms).contains(&cause), "{alarms:?}");
        assert_eq!(notification_times(&[(100, &alarms)]), [115]);
    }
}

#[test]
fn maintenance_counts_as_degraded_and_silences_all_alerts_but_outages() {
    let maintenance = "quorate_maintenance{host=\"node3\"} 1\n";
    assert_eq!(notification_times(&[(100, &with_responding(2, maintenance))]), [0; 0]);
    assert_eq!(max_severity(&with_responding(2, maintenance)), Some(Severity::Degraded));
    assert_eq!(notification_times(&[(100, &with_responding(1, maintenance))]), [115]);
}

#[test]
fn the_notifier_reports_every_alert_of_every_example() {
    let examples = std::fs::read_dir(concat!(env!("CARGO_MANIFEST_DIR"), "/../../examples")).unwrap().flatten();
    let mut clusters: Vec<_> = examples
        .filter_map(|e| std::fs::read_to_string(e.path()).ok())
        .map(|text| model::parse(&text).unwrap())
        .collect();
    assert!(clusters.len() > 15);
    clusters.push(cluster(&format!(
        "{STORAGE}  services: [{{ name: a, role: control, run: {{ unit: a, once: true }} }}]\n"
    )));
    for cluster in &clusters {
        let redacted = components::notify::redacted(cluster);
        let mut evaluator = Evaluator::new(&redacted, BTreeSet::new()).unwrap();
        assert_eq!(Vec::from_iter(evaluator.rules.rules().cloned()), Vec::from_iter(Rule::all(cluster)));
        let metrics = scrape(cluster, &vec![""; cluster.hosts.len()]);
        for alert in
            reading_alerts(cluster).into_iter().filter(|it| !["vip-unreached", "host-unreachable"].contains(&&*it.id()))
        {
            evaluator.rules.parsed = vec![(Rule::Reading(alert.clone()), Expr::Number(1.0))];
            let alarm = &evaluator.alarms(&metrics, false)[&alert.name()];
            assert!(alarm.hold_s.is_some() && alarm.has_line(), "{alert:?}");
        }
    }
}

#[test]
fn each_filling_disk_is_reported_also_during_an_outage() {
    let disk = "quorate_disk_free_bytes{component=\"etcd\"} 1e9\nquorate_disk_size_bytes{component=\"etcd\"} 1e10\n";
    let [one, two] = &[["", disk, ""], ["", disk, disk]].map(|hosts| evaluate(&cluster(""), &hosts));
    assert_eq!(notification_times(&[(0, one), (400, two)]), [300, 700]);
    assert_eq!(lines(two)[0], "event-reading-on component=etcd hosts=node2, node3 watch=etcd-disk-filling");
    assert_eq!(notification_times(&[(0, &with_responding(1, "")), (100, &with_responding(1, disk))]), [15, 400]);
}

#[test]
fn an_expiring_certificate_is_an_advisory() {
    let expiring = with_responding(3, "quorate_certificate_seconds_left{component=\"identity\"} 86400\n");
    assert_eq!((max_severity(&expiring), notification_times(&[(0, &expiring)])), (Some(Severity::Advisory), vec![60]));
}

#[test]
fn pending_glusterfs_heals_or_a_probe_warning_degrade_the_cluster() {
    for text in ["quorate_storage_unhealed_files 377", "quorate_probe_warning{component=\"backup\",code=\"x\"} 1"] {
        assert_eq!(max_severity(&evaluate(&cluster(STORAGE), &[text, "", ""])), Some(Severity::Degraded), "{text}");
    }
    assert_eq!(evaluate(&cluster(STORAGE), &[""; 3]), Alarms::new());
}

#[test]
fn a_probe_warning_is_named_and_the_end_of_an_outage_is_stated() {
    use crate::ledger::State;
    let alarms = with_responding(3, "quorate_probe_warning{component=\"agent\",code=\"x\"} 1");
    assert_eq!(lines(&alarms)[0], "event-probe-warning component=agent hosts=node1, node2, node3 id=x");
    for (previous, expected) in [(State::Lost, "event-outage-ended"), (State::Degraded, "event-degraded")] {
        let (_, notes) = crate::daemon::heading(&cluster(""), &alarms, Some(previous));
        assert_eq!(notes.last().unwrap().code, expected);
    }
}

#[test]
fn an_outage_includes_the_services_that_need_the_lost_component() {
    let cluster = cluster(
        "  services:
    - { name: shop, role: control, run: { unit: a, env: { DB: '{{ database.platform.url }}' } }, health: { command: [/a] } }
    - { name: plain, role: control, run: { unit: b }, health: { command: [/b] } }
",
    );
    let found = lines(&evaluate(&cluster, &[probe("galera", false).as_str(); 3]));
    assert!(found.contains(&"event-lost componentList=galera, service/shop".to_owned()), "{found:?}");
}

#[test]
fn fencing_that_fails_without_a_quorum_is_not_a_cause() {
    let survivor = ["etcd", "galera", "fence", "service/jobs"].map(|component| probe(component, false)).concat();
    let singleton = "  services: [{ name: jobs, role: control, run: { once: true, command: [/bin/jobs] } }]\n";
    let alarms = evaluate(&cluster(&format!("{STORAGE}{singleton}")), &[&survivor]);
    assert!(alarms.contains_key("QuorateFenceDown"), "{alarms:?}");
    assert_eq!(message_lines(&alarms).iter().filter(|note| note.code == "event-cause").count(), 1, "{alarms:?}");
}

#[test]
fn a_replica_with_a_full_disk_is_one_cause_and_leaves_a_margin() {
    let cluster = model::parse(include_str!("../../../examples/replication.yaml")).unwrap();
    let role = |primary| format!("quorate_replication_primary {primary}\nquorate_replication_synchronous {primary}\n");
    let full = "quorate_replication_lag_milliseconds 20000\n\
        quorate_disk_free_bytes{component=\"replication\"} 0\nquorate_disk_size_bytes{component=\"replication\"} 1e10";
    let found = lines(&evaluate(&cluster, &[&role(1), &(role(0) + &probe("replication", false) + full), &role(0)]));
    assert_eq!(found[..2], ["event-disk-full hosts=node2", "event-reduced componentList=replication"]);
}

#[test]
fn galera_with_one_serving_member_is_degraded_not_an_outage() {
    let joining = probe("galera", false) + &probe("etcd", false);
    let severity = |first| max_severity(&evaluate(&cluster(""), &[first, &joining, &joining]));
    assert_eq!(severity("quorate_verdict{name=\"database\"} 1"), Some(Severity::Degraded));
    assert_eq!(severity("quorate_verdict{name=\"database\"} 0"), Some(Severity::Outage));
}

#[test]
fn a_component_is_not_down_while_it_is_first_deployed() {
    let (cluster, failing) = (cluster(STORAGE), probe("glusterfs", false));
    let mut evaluator = Evaluator::new(&cluster, BTreeSet::new()).unwrap();
    let mut severity = |text: &str, changing| max_severity(&evaluator.alarms(&scrape(&cluster, &[text; 3]), changing));
    assert_eq!(severity(&failing, true), Some(Severity::Degraded));
    assert_eq!(severity(&failing, false), Some(Severity::Outage));
    assert_eq!(severity("", true), None);
    assert_eq!(severity(&failing, true), Some(Severity::Outage), "a change does not hide a real outage");
}

#[test]
fn lost_backups_degrade_the_cluster_but_are_not_an_outage() {
    let backup = "    backup: { to: { directory: { path: /mnt/backup } } }\n    schemas:";
    let cluster = model::parse(&model::preset(model::Preset::ThreeNode).replace("    schemas:", backup)).unwrap();
    let alarms = evaluate(&cluster, &[]);
    assert_eq!(
        ["QuorateBackupLost", "QuorateGaleraLost"].map(|name| alarms[name].severity),
        [Severity::Degraded, Severity::Outage]
    );
}

#[test]
fn a_port_that_no_host_reaches_is_an_outage() {
    let unreached = with_responding(3, "quorate_probe_ok{component=\"endpoint\",name=\"reach-database-3306\"} 0\n");
    assert_eq!(unreached["QuorateUnreached:10.88.0.101:3306"].severity, Severity::Outage);
    assert!(unreached.contains_key("QuorateVipUnreached"));
}

#[test]
fn blocked_writes_on_the_primary_are_notified_as_an_outage() {
    let cluster = model::parse(include_str!("../../../examples/replication.yaml")).unwrap();
    let primary = "quorate_replication_primary 1\nquorate_replication_writes_blocked 1\n";
    let mut alarms = evaluate(&cluster, &[primary, "", ""]);
    alarms.retain(|name, _| name.starts_with("QuorateReplicationWritesBlocked"));
    assert_eq!(max_severity(&alarms), Some(Severity::Outage));
    assert_eq!(notification_times(&[(100, &alarms)]), [115]);
}

#[test]
fn replicas_that_wait_for_the_up_to_date_host_are_not_reported_as_too_few() {
    let cluster = model::parse(include_str!("../../../examples/replication.yaml")).unwrap();
    let waiting = probe("replication", false);
    let is_cause = |hosts: &[&str], line: &str| lines(&evaluate(&cluster, hosts)).iter().any(|it| it.starts_with(line));
    assert!(is_cause(&[&waiting, &waiting], "event-failed component=replication hosts=node1, node2"));
    assert!(!is_cause(&[&waiting, &waiting], "alert-lost") && !is_cause(&[&waiting], "event-failed"));
}

#[test]
fn a_platform_port_alerts_only_after_it_has_listened() {
    let cluster = model::parse(include_str!("../../../examples/cloudpods-3.yaml")).unwrap();
    let is_reported = |awaited: &[u16]| {
        let line = |metric: &str, port: &u16| {
            format!("quorate_probe_{metric}{{component=\"listeners\",name=\"listens-platform-{port}\"}} 1\n")
        };
        let mut text = "quorate_probe_ok{component=\"endpoint\",name=\"reach-platform-80\"} 0\n".to_owned();
        text.extend(
            [80, 443, 6443].iter().map(|port| line("ok", port)).chain(awaited.iter().map(|port| line("awaited", port))),
        );
        evaluate(&cluster, &[&text]).contains_key("QuorateUnreached:10.88.0.100:80")
    };
    assert!(is_reported(&[]) && is_reported(&[443]));
    assert!(!is_reported(&[80]) && !is_reported(&[443, 6443]), "not installed yet; an unrelated process");
}

#[test]
fn a_recovery_during_maintenance_lists_the_host_in_maintenance() {
    let maintenance = probe("vip", false) + "quorate_maintenance{host=\"node3\"} 1\n";
    let during = |first: &str| evaluate(&cluster(""), &[first, "", &maintenance]);
    let (broken, repaired) = (during(&probe("etcd", false)), during(""));
    assert_eq!(repaired.keys().map(String::as_str).collect::<Vec<_>>(), ["QuorateHostInMaintenance:node3"]);
    let text: Vec<_> = message_lines(&repaired).iter().map(Note::to_string).collect();
    assert_eq!(text, ["event-maintenance hosts=node3", "event-only-maintenance", "event-advice"]);
    assert!(message_lines(&broken).iter().all(|note| note.code != "event-only-maintenance"));
    assert_eq!(notification_times(&[(0, &repaired)]), [0; 0]);
    assert_eq!(notification_times(&[(0, &broken), (100, &repaired), (200, &with_responding(3, ""))]), [60, 130, 230]);
    let ended = evaluate(&cluster(""), &[&probe("etcd", false), "", ""]);
    assert_eq!(notification_times(&[(0, &broken), (100, &ended)]), [60, 130], "the reported maintenance is over");
}

#[test]
fn a_symptom_without_a_cause_is_listed_by_its_alert_name() {
    let symptom = Alarm { severity: Severity::Degraded, hold_s: None, lines: vec![] };
    let alarms = Alarms::from([("QuorateVipUnreached".to_owned(), symptom)]);
    assert_eq!(message_lines(&alarms)[0].to_string(), "event-alerts alerts=QuorateVipUnreached");
}

#[test]
fn a_rolling_restart_does_not_postpone_the_recovery_notification() {
    let gateway = probe("gateway", false);
    let [dead, replaced, restarting] = [
        vec![gateway.as_str(), ""],
        vec![gateway.as_str(), "", ""],
        vec![gateway.as_str(), "quorate_galera_ready 0\n", ""],
    ]
    .map(|hosts| evaluate(&cluster(""), &hosts));
    let mut timeline = vec![(0, &dead)];
    for second in (100..500).step_by(25) {
        timeline.extend([(second, &restarting), (second + 14, &replaced)]);
    }
    assert_eq!(notification_times(&timeline), [60, 164]);
}

#[test]
fn a_service_has_no_more_redundancy_than_its_database() {
    let services = "  services:
    - { name: web, role: control, run: { command: [/bin/web], env: { DB: '{{ database.platform.url }}' } } }
    - { name: plain, role: control, run: { unit: plain } }
";
    let full = cluster(services);
    let redacted = components::notify::redacted(&full);
    assert_eq!(alerts(&redacted), alerts(&full));
    let names = |hosts: &[&str]| {
        evaluate(&redacted, hosts).into_keys().filter(|name| name.starts_with("QuorateService_")).collect::<Vec<_>>()
    };
    assert_eq!(names(&["", ""]), ["QuorateService_plain_Reduced", "QuorateService_web_NoMargin"]);
    assert_eq!(names(&["", "", &probe("service/web", false)]), ["QuorateService_web_Reduced"]);
    assert_eq!(names(&["", "", &probe("galera", false)]), [""; 0]);
}

#[test]
fn removing_a_service_silences_only_its_own_alerts() {
    let kept = "  services:\n    - { name: kept, role: control, run: { unit: kept } }\n";
    let before = cluster(&format!("{kept}    - {{ name: old, role: control, run: {{ unit: old }} }}\n"));
    let failing = probe("service/kept", false) + &probe("service/old", false);
    let metrics = scrape(&before, &[failing.as_str(); 3]);
    let mut evaluator = Evaluator::new(&before, BTreeSet::new()).unwrap();
    let mut names = |next: &Cluster| {
        evaluator.silence_removed(next);
        evaluator.alarms(&metrics, false).into_keys().collect::<Vec<_>>()
    };
    assert_eq!(names(&cluster(kept)), ["QuorateService_kept_Lost"]);
    assert_eq!(names(&before), ["QuorateService_kept_Lost", "QuorateService_old_Lost"], "the removal was undone");
}

#[test]
fn removing_a_port_silences_its_alert() {
    let (before, mut next) = (cluster(""), cluster(""));
    next.endpoints.iter_mut().for_each(|endpoint| endpoint.ports.retain(|port| *port != 80));
    let metrics = scrape(&before, &["quorate_probe_ok{component=\"endpoint\",name=\"reach-platform-80\"} 0\n"; 3]);
    let mut evaluator = Evaluator::new(&before, BTreeSet::new()).unwrap();
    assert_eq!(notification_times(&[(0, &evaluator.alarms(&metrics, false))]), [15]);
    evaluator.silence_removed(&next);
    assert_eq!(notification_times(&[(0, &evaluator.alarms(&metrics, false))]), [0; 0]);
}

#[test]
fn failing_hosts_file_and_kubernetes_add_on_probes_raise_alerts() {
    let mut cluster = model::parse(include_str!("../../../examples/kubernetes.yaml")).unwrap();
    cluster.kubernetes.as_mut().unwrap().grpc_proxy = true;
    let healthy = evaluate(&cluster, &[""]);
    for (id, name, alert) in [
        ("names", "listed", "QuorateNamesMissing:node1"),
        ("kube-addons", "service", "QuorateKubeAddonsService:node1"),
        ("kube-addons", "network", "QuorateKubeAddonsNetwork:node1"),
        ("kube-addons", "dns", "QuorateKubeAddonsDns"),
        ("kube-etcd-proxy", "reads", "QuorateKubeEtcdProxyDown:node1"),
    ] {
        let probes =
            components::by_id(id).unwrap().monitoring().agent_probes(&cluster, cluster.control_plane_nodes()[0]);
        assert!(probes.iter().any(|(verdict, probe)| verdict.is_none() && probe.name == name), "{alert}");
        let failing = format!("quorate_probe_ok{{component=\"{id}\",name=\"{name}\"}} 0\n");
        let alarms = evaluate(&cluster, &[failing.as_str()]);
        assert!(alarms[alert].hold_s.is_some() && !healthy.contains_key(alert), "{alert}");
    }
}

#[test]
fn a_duplicate_vip_is_reported_but_a_brief_handover_is_not() {
    let held = |last: u8, value: u8| format!("quorate_vip_held{{address=\"10.88.0.{last}\"}} {value}\n");
    let [one, two] = &[0, 1].map(|second| evaluate(&cluster(""), &[&held(100, 1), &held(100, second), &held(101, 1)]));
    assert_eq!(one, &Alarms::new());
    assert_eq!(lines(two)[0], "event-reading-on component=vip hosts=node1, node2 watch=vip-several-holders");
    assert_eq!(notification_times(&[(100, two), (300, one)]), [160, 330]);
    assert_eq!(notification_times(&[(100, two), (135, one)]), [0; 0]);
}

const NOTIFY: &str = "  notify: { webhook: { urlFrom: { env: URL } } }\n";

fn failed(component: &str, name: &str) -> String {
    format!("quorate_probe_ok{{component=\"{component}\",name=\"{name}\"}} 0\n")
}

#[test]
fn a_stopped_daemon_is_reported_except_during_apply_or_maintenance() {
    let (cluster, none) = (cluster(NOTIFY), Alarms::new());
    let daemons = [("notify", "QuorateNotifyDown:node3"), ("watchdog", "QuorateWatchdogDown:node3")];
    for (id, alert) in daemons {
        let probes = components::by_id(id).unwrap().monitoring().agent_probes(&cluster, &cluster.hosts[2]);
        assert!(probes.iter().any(|(verdict, probe)| verdict.is_none() && probe.name == "runs"), "{id}");
        let alarms = |more: &str, changing| {
            let metrics = scrape(&cluster, &["", "", &(failed(id, "runs") + more)]);
            Evaluator::new(&cluster, BTreeSet::new()).unwrap().alarms(&metrics, changing)
        };
        let (stopped, applying) = (alarms("", false), alarms("", true));
        assert!(stopped.contains_key(alert), "{stopped:?}");
        assert_eq!(notification_times(&[(0, &stopped), (200, &applying), (400, &none)]), [120, 430], "{id}");
        assert_eq!(notification_times(&[(0, &stopped), (60, &none)]), [0; 0], "{id} restarts");
        assert_eq!(notification_times(&[(0, &applying), (500, &stopped)]), [620], "{id} stays down after apply");
        assert_eq!(
            notification_times(&[(0, &alarms("quorate_maintenance{host=\"node3\"} 1\n", false))]),
            [0; 0],
            "{id}"
        );
        assert!(!evaluate(&cluster, &["", ""]).contains_key(alert), "the host is down");
    }
}

#[test]
fn a_failing_channel_raises_one_alarm_for_all_notifiers() {
    let (cluster, refused) = (cluster(NOTIFY), failed("notify", "delivers"));
    let refused = refused.as_str();
    let [first, all, last] =
        &[[refused, "", ""], [refused; 3], ["", "", refused]].map(|hosts| evaluate(&cluster, &hosts));
    assert_eq!(all.keys().collect::<Vec<_>>(), ["QuorateNotifyUndelivered"]);
    assert_eq!(notification_times(&[(0, first), (24, all), (400, last), (500, &Alarms::new()), (520, first)]), [300]);
    assert_eq!(notification_times(&[(0, first), (48, &Alarms::new())]), [0; 0], "another notifier delivered it");
    let outdated = failed("notify", "runs") + refused;
    assert!(!evaluate(&cluster, &["", "", &outdated]).contains_key("QuorateNotifyUndelivered"));
}

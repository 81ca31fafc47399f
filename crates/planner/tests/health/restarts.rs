//! The guard refuses restarts that would take a working capability down.

use super::*;

#[test]
fn the_guard_refuses_restarts_that_would_break_a_working_capability() {
    let three = || Probed::healthy(Preset::ThreeNode);
    let two_balancers = || three().failing("balancer", "node2").failing("balancer", "node3");
    let cases: &[(&str, Probed, (&str, &str), &str)] = &[
        ("healthy", three(), ("etcd", "node1"), "go on"),
        ("healthy", three(), ("galera", "node1"), "go on"),
        ("healthy", three(), ("vip", "node1"), "go on"),
        (
            "a host away",
            three().without("node3"),
            ("etcd", "node1"),
            "guard-refused capability=coordination component=etcd down=node3 host=node1",
        ),
        (
            "a host away",
            three().without("node3"),
            ("galera", "node2"),
            "guard-refused capability=database component=galera down=node3 host=node2",
        ),
        (
            "a host away, while the balancers take up a change",
            three().without("node3").failing("balancer", "node1").failing("balancer", "node2"),
            ("galera", "node2"),
            "guard-refused capability=database component=galera down=node3 host=node2",
        ),
        ("a host away, and no quorum in question", three().without("node3"), ("gateway", "node1"), "go on"),
        (
            "another member down",
            three().failing("etcd", "node2"),
            ("etcd", "node1"),
            "guard-refused capability=coordination component=etcd down=node2 host=node1",
        ),
        ("the one that is down itself", three().failing("etcd", "node2"), ("etcd", "node2"), "go on"),
        ("another engine down there", three().failing("galera", "node2"), ("etcd", "node1"), "go on"),
        (
            "the quorum is lost already",
            three().failing("etcd", "node2").failing("etcd", "node3"),
            ("etcd", "node1"),
            "go on",
        ),
        (
            "the last balancer",
            two_balancers(),
            ("balancer", "node1"),
            "guard-refused capability=database component=balancer down=node2, node3 host=node1",
        ),
        (
            "keepalived before the last balancer",
            two_balancers(),
            ("vip", "node1"),
            "guard-refused capability=database component=vip down=node2, node3 host=node1",
        ),
        ("keepalived elsewhere", two_balancers(), ("vip", "node2"), "go on"),
        // No host can take over from the only one, so there is nothing to wait for.
        ("the only host", Probed::healthy(Preset::Single), ("etcd", "node1"), "go on"),
        ("the only host", Probed::healthy(Preset::Single), ("mariadb", "node1"), "go on"),
        ("the only host", Probed::healthy(Preset::Single), ("vip", "node1"), "go on"),
        ("a component that no capability needs", three().without("node3"), ("names", "node1"), "go on"),
    ];
    for (case, probed, (component, host), expected) in cases {
        assert_eq!(probed.guard(component, host), *expected, "{case}: {component} on {host}");
    }
}

#[test]
fn probing_only_the_relevant_hosts_gives_the_same_guard_decision() {
    let examples = [
        model::preset(Preset::FiveNode),
        model::preset(Preset::Kubernetes),
        include_str!("../../../../examples/rainbond-5.1-split.yaml"),
        include_str!("../../../../examples/cloudpods-5.yaml"),
    ];
    let (mut skipped, mut refused) = (0, 0);
    for cluster in examples.map(|text| model::parse(text).unwrap()) {
        let healthy = healthy_reports(&cluster);
        for component in components::all() {
            let Some(host) = component.hosts(&cluster).first().map(|host| &host.name) else { continue };
            let relevant = hosts_to_probe(&cluster, &[component.id()], host);
            skipped += cluster.hosts.len() - relevant.len();
            for absent_host in &cluster.hosts {
                let evaluate = |is_probed: &dyn Fn(&HostName) -> bool| {
                    let mut reports = healthy.clone();
                    reports.retain(|name, _| *name != absent_host.name && is_probed(name));
                    let seen = ClusterReports {
                        cluster: &cluster,
                        reports: &reports,
                        absent: &BTreeMap::new(),
                        overlap: None,
                    };
                    (guard(seen, component.id(), host), inconclusive_probes(seen, component.id(), host))
                };
                let full_result = evaluate(&|_| true);
                assert_eq!(
                    evaluate(&|name| relevant.contains(name)),
                    full_result,
                    "{} without {}",
                    component.id(),
                    absent_host.name
                );
                refused += usize::from(full_result.0.is_err());
            }
        }
    }
    assert!(skipped > 0 && refused > 0, "{skipped} {refused}");
}

/// A new replica gets the data only after the primary's agent knows of it.
#[test]
fn the_primarys_agent_may_restart_before_new_replicas_have_joined() {
    let replicated = || {
        let cluster = model::parse(include_str!("../../../../examples/replication.yaml")).unwrap();
        let reports = healthy_reports(&cluster);
        Probed { cluster, reports, absent: BTreeMap::new() }
    };
    let alone = || replicated().failing("replication", "node2").failing("replication", "node3");
    assert_eq!(alone().guard("agent", "node1"), "go on");
    // The agents still restart one at a time.
    let refused = "guard-refused capability=database component=agent down=node2, node3 host=node1";
    assert_eq!(alone().failing("agent", "node2").guard("agent", "node1"), refused);
}

/// A restart would abort the restore into this server. Other servers are not affected.
#[test]
fn a_server_does_not_restart_during_a_restore() {
    let mut probed = Probed::healthy(Preset::ThreeNode);
    let reports = probed.reports.get_mut(&HostName::from("node2")).unwrap();
    let galera = reports.iter_mut().find(|r| r.component == "galera").unwrap();
    galera.readings.insert(wire::backup::RESTORE_IN_PROGRESS.to_owned(), "shop".to_owned());
    assert_eq!(probed.guard("galera", "node2"), "guard-restoring component=galera host=node2 what=shop");
    let seen = probed.cluster_reports();
    assert_eq!(
        ["node1", "node2"].map(|host| planner::guard::check_no_restore(seen, &[host.into()]).is_ok()),
        [true, false]
    );
    for (component, host) in [("galera", "node1"), ("etcd", "node2"), ("gateway", "node2")] {
        assert_eq!(probed.guard(component, host), "go on");
    }
}

#[test]
fn no_restart_relies_on_a_host_in_maintenance() {
    let cluster = cluster(Preset::ThreeNode);
    let decide = |component, host: &str| {
        check_maintenance_reliance(&cluster, &["node3".into()], component, &host.into())
            .map_err(|note| note.to_string())
    };
    let refused = "guard-maintenance capability=coordination component=etcd host=node1 resting=node3";
    assert_eq!(decide("etcd", "node1").unwrap_err(), refused);
    assert!(decide("galera", "node2").is_err());
    assert_eq!([decide("etcd", "node3"), decide("gateway", "node1")], [Ok(()), Ok(())]);
}

#[test]
fn a_probe_timeout_is_inconclusive_about_quorum_loss() {
    for component in ["etcd", "galera"] {
        let two = || Probed::healthy(Preset::ThreeNode).without("node3");
        let is_inconclusive =
            |probed: &Probed| inconclusive_probes(probed.cluster_reports(), component, &"node1".into()).is_some();
        assert!(!is_inconclusive(&Probed::healthy(Preset::ThreeNode)) && !is_inconclusive(&two()));
        assert!(is_inconclusive(&two().failing(component, "node2")) && is_inconclusive(&two().without("node2")));
        // The probes of stopped members fail immediately.
        let mut down = two().failing(component, "node1").failing(component, "node2");
        assert!(!is_inconclusive(&down));
        down.reports.values_mut().flatten().for_each(|report| report.took_ms = 1000);
        assert!(is_inconclusive(&down));
    }
}

#[test]
fn a_full_etcd_leaves_a_replicated_database_without_failover() {
    let cluster = model::parse(include_str!("../../../../examples/replication.yaml")).unwrap();
    let mut full = Probed { reports: healthy_reports(&cluster), cluster, absent: BTreeMap::new() };
    for report in full.reports.values_mut().flatten().filter(|r| r.component == "etcd" && r.name == "member") {
        report.ok = false;
        report.readings.insert(wire::READ_ONLY.to_owned(), "yes".to_owned());
    }
    let line = full.summary();
    assert!(line.contains("database Degraded 0/1 no-failover") && line.contains("coordination Lost"), "{line}");
    assert_eq!(full.guard("replication", "node1"), "guard-no-failover capability=database");
    assert!(planner::guard::refuse_outage(full.cluster_reports(), &["node1".into()]).is_err());
    assert_eq!(full.guard("etcd", "node1"), "go on");
    let copy = Probed { cluster: full.cluster.clone(), reports: full.reports.clone(), absent: BTreeMap::new() };
    assert!(copy.without("node3").guard("etcd", "node1").starts_with("guard-refused"));
    assert!(full.with_holders("database", &[]).summary().contains("database Lost"));
}

#[test]
fn a_plan_warns_once_about_an_etcd_alarm_but_not_about_other_failures() {
    for (reading, expected) in
        [(components::ETCD_CORRUPT.reading, 1), (components::ETCD_FULL.reading, 1), ("version", 0)]
    {
        let mut probed = Probed::healthy(Preset::ThreeNode).failing("etcd", "node2").failing("etcd", "node3");
        for report in probed.reports.values_mut().flatten().filter(|report| !report.ok) {
            report.readings.insert(reading.to_owned(), "1".to_owned());
        }
        let warnings = components::all().iter().filter_map(|c| c.monitoring().plan_warning(&probed.reports));
        assert_eq!(warnings.count(), expected, "{reading}");
    }
}

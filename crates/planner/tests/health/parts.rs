//! Each service, endpoint and quorum is reported and guarded separately.

use super::*;

/// `t` runs on node2, `u` on node3 and `web` on node1 and node2.
fn with_services() -> Probed {
    let service = |(name, hosts)| format!("    - {{ name: {name}, hosts: [{hosts}], run: {{ unit: {name} }} }}\n");
    let services = [("t", "node2"), ("u", "node3"), ("web", "node1, node2")].map(service).concat();
    probed(&format!("{}  services:\n{services}", model::preset(Preset::ThreeNode)))
}

fn probed(file: &str) -> Probed {
    let cluster = model::parse(file).unwrap();
    Probed { reports: healthy_reports(&cluster), cluster, absent: BTreeMap::new() }
}

#[test]
fn a_service_that_is_down_does_not_disable_the_guard_for_the_others() {
    let broken = with_services().failing("service/u", "node3");
    let stop = |probed: &Probed, host: &str| planner::guard::refuse_outage(probed.cluster_reports(), &[host.into()]);
    assert_eq!(
        stop(&broken, "node2").unwrap_err().to_string(),
        "stop-loses affected=service/t capabilities=control down=none"
    );
    assert_eq!([stop(&broken, "node1"), stop(&broken, "node3")], [Ok(()), Ok(())]);
    let refusal =
        check_maintenance_reliance(&broken.cluster, &["node1".into()], "service", &"node2".into()).unwrap_err();
    assert_eq!(refusal.args["affected"], "service/web");

    let broken = broken.failing("service/web", "node1");
    assert!(broken.guard("service/web", "node2").starts_with("guard-refused affected=service/web"));
    assert_eq!(broken.guard("service/t", "node2"), "go on");
    let mut after = broken.cluster.clone();
    after.services[2].place = model::ServicePlacement::Hosts { hosts: vec!["node1".into()], needs: 1 };
    assert_eq!(
        planner::guard::check_shrink(broken.cluster_reports(), &after).unwrap_err().args["affected"],
        "service/web"
    );
}

#[test]
fn each_service_has_its_own_state_and_tolerance() {
    let control = with_services().failing("service/u", "node3").health().capabilities.remove(0);
    let parts: Vec<_> = control.parts.iter().map(|p| (p.service.as_deref().unwrap(), p.state, p.margin)).collect();
    assert_eq!(parts, [("t", State::Healthy, Some(0)), ("u", State::Lost, None), ("web", State::Healthy, Some(1))]);
    assert_eq!(control.state, State::Lost);
}

#[test]
fn an_endpoint_that_is_down_does_not_disable_the_guard_for_another() {
    let mut cluster = cluster(Preset::ThreeNode);
    let mut second = cluster.endpoint("platform").unwrap().clone();
    let model::EndpointKind::Vip(vip) = &mut second.kind else { panic!() };
    (vip.candidates, second.name) = (vec!["node3".into()], "intranet".to_owned());
    cluster.endpoints.push(second);
    let all = Probed { reports: healthy_reports(&cluster), cluster, absent: BTreeMap::new() };
    let last = all.failing("vip", "node3").failing("gateway", "node2");
    assert!(last.guard("gateway", "node1").starts_with("guard-refused capability=ingress"));
    assert_eq!(
        planner::guard::refuse_outage(last.cluster_reports(), &["node1".into()]).unwrap_err().args["capabilities"],
        "ingress"
    );
}

fn galera_size(mut probed: Probed, size: usize) -> Probed {
    for report in
        probed.reports.values_mut().flatten().filter(|r| r.ok && r.component == "galera" && r.name == "member")
    {
        report.note = Some(Note::new("galera-cluster-small").with("size", size).with("members", 3));
    }
    probed
}

#[test]
fn the_last_galera_member_serves_and_may_not_be_stopped() {
    let alone =
        galera_size(Probed::healthy(Preset::ThreeNode).failing("galera", "node2").failing("galera", "node3"), 1);
    assert!(alone.summary().contains("database Degraded 0/1"), "{}", alone.summary());
    assert!(planner::guard::refuse_outage(alone.cluster_reports(), &["node1".into()]).is_err());
}

#[test]
fn a_dead_host_does_not_degrade_the_other_hosts() {
    let health = galera_size(Probed::healthy(Preset::ThreeNode).without("node3"), 2).health();
    assert_eq!(health.hosts.iter().map(|h| h.state).collect::<Vec<_>>(), [State::Healthy, State::Healthy, State::Lost]);
    assert_eq!(galera_size(Probed::healthy(Preset::ThreeNode), 2).health().state, State::Degraded);
}

#[test]
fn an_external_database_has_no_known_tolerance() {
    let health = probed(include_str!("../../../../examples/rainbond-5.17-external.yaml")).health();
    let database = health.capabilities.iter().find(|c| c.capability.id() == "database").unwrap();
    assert_eq!((database.state, database.margin, database.full_margin), (State::Healthy, None, None));
}

#[test]
fn a_refusal_lists_everything_that_depends_on_the_lost_quorum() {
    let services = "  services:
    - { name: web, role: control, run: { command: [/bin/web], env: { DB: '{{ database.platform.url }}' } } }
    - { name: plain, role: control, run: { unit: plain } }
";
    let file = include_str!("../../../../examples/replication.yaml").to_owned() + services;
    let (host, expected) = (HostName::from("node1"), "service/web, coordination, database");
    for broken in [probed(&file).without("node3"), probed(&file).failing("etcd", "node3")] {
        let refusals = [
            planner::guard::refuse_outage(broken.cluster_reports(), std::slice::from_ref(&host)),
            guard(broken.cluster_reports(), "etcd", &host),
            check_maintenance_reliance(&broken.cluster, &["node3".into()], "etcd", &host),
        ];
        for refusal in refusals {
            assert_eq!(refusal.unwrap_err().args["affected"], expected);
        }
        let etcd = broken.health().components.into_iter().find(|c| c.component == "etcd").unwrap();
        assert_eq!(etcd.failed, [HostName::from("node3")]);
    }
}

#[test]
fn a_stopped_watchdog_degrades_its_host_and_nothing_else() {
    let (healthy, stopped) =
        (Probed::healthy(Preset::ThreeNode), Probed::healthy(Preset::ThreeNode).failing("watchdog", "node2"));
    let health = stopped.health();
    assert_eq!((health.state, &health.capabilities), (State::Degraded, &healthy.health().capabilities));
    assert!(health.is_settled(&stopped.cluster), "no run waits for it");
    for component in ["agent", "galera", "vip", "gateway"] {
        assert_eq!(stopped.guard(component, "node1"), "go on", "{component}");
    }
}

#[test]
fn a_watchdog_that_is_not_installed_is_reported_and_the_cluster_stays_healthy() {
    let mut old = Probed::healthy(Preset::ThreeNode);
    for report in old.reports.values_mut().flatten().filter(|report| report.component == "watchdog") {
        report.readings.insert(wire::NOT_INSTALLED.to_owned(), "yes".to_owned());
    }
    let health = old.health();
    assert_eq!(health.state, State::Healthy);
    assert_eq!(health.remarks, [Note::new("watchdog-not-installed").with("hosts", "node1, node2, node3")]);
    assert!(health.components.iter().all(|it| it.component != "watchdog"), "{:?}", health.components);
}

//! Whether clients reach an endpoint: firewalls, gateways and virtual IPs.

use super::*;

/// The operator's machine counts as a client, but if only its probe fails, its own network may be the cause.
#[test]
fn probes_from_the_operators_machine_count_towards_endpoint_health() {
    let line = |probed: Probed, ok: bool| {
        let probes = components::published(&probed.cluster).into_iter().map(|p| p.probe);
        let report = |p: wire::Probe| ProbeReport {
            component: p.component,
            name: p.name,
            ok,
            note: None,
            readings: BTreeMap::new(),
            took_ms: 1,
        };
        let from_operator: Vec<_> = probes.map(report).collect();
        let health = planner::health::health_with_operator_probes(probed.cluster_reports(), &from_operator);
        let ingress = health.capabilities.iter().find(|c| c.capability.id() == "ingress").unwrap();
        let codes = |notes: &[Note]| notes.iter().map(|n| n.code.clone()).collect::<Vec<_>>().join(" ");
        (ingress.state, codes(&ingress.notes), codes(&health.remarks))
    };
    let three = || Probed::healthy(Preset::ThreeNode);
    let firewalled = || three().unresponsive("platform", &["node1"]);
    let expected = |state, notes: &str, remarks: &str| (state, notes.to_owned(), remarks.to_owned());
    let two_remarks = "endpoint-not-from-here endpoint-not-from-here";
    assert_eq!(line(three(), true), expected(State::Healthy, "", ""));
    assert_eq!(line(three(), false), expected(State::Healthy, "", two_remarks));
    assert_eq!(line(firewalled(), true), expected(State::Degraded, "endpoint-missed", ""));
    assert_eq!(line(firewalled(), false).0, State::Lost);
    let single_remarks = "endpoint-not-from-here endpoint-not-from-here";
    assert_eq!(line(Probed::healthy(Preset::Single), false), expected(State::Healthy, "", single_remarks));
}

/// The hosts get replies, the operator's machine gets none, and node1's firewall rules would block all other clients.
#[test]
fn a_firewall_that_admits_only_hosts_breaks_endpoints_for_external_clients() {
    let evaluate = |text: &str, filtering: &str| {
        let cluster = model::parse(text).unwrap();
        let mut probed = Probed { reports: healthy_reports(&cluster), cluster, absent: BTreeMap::new() };
        let firewall =
            probed.reports.get_mut(&filtering.into()).unwrap().iter_mut().find(|r| r.name == "lets-in").unwrap();
        firewall
            .readings
            .extend([80, 3306].map(|port| (format!("{}{port}", wire::HOSTS_ONLY_PREFIX), "nft …".to_owned())));
        let refused =
            |p: components::PublishedPort<'_>| ProbeReport { name: p.probe.name, ok: false, ..firewall.clone() };
        let from_operator: Vec<_> = components::published(&probed.cluster).into_iter().map(refused).collect();
        let health = planner::health::health_with_operator_probes(probed.cluster_reports(), &from_operator);
        ["ingress", "database"].map(|capability| state_of(&health, capability))
    };
    let (lost, healthy) = ((State::Lost, "endpoint-hosts-only".to_owned()), (State::Healthy, String::new()));
    let text = model::preset(Preset::ThreeNode);
    assert_eq!(evaluate(text, "node1"), [lost.clone(), lost.clone()]);
    let standby = (State::Degraded, "endpoint-standby-hosts-only".to_owned());
    assert_eq!(evaluate(text, "node2"), [standby.clone(), standby], "it holds no address");
    let services = include_str!("../../../../examples/services.yaml");
    assert_eq!(evaluate(services, "node1")[1], healthy);
    assert_eq!(evaluate(&services.replace("{{ database.shop.url }}", ""), "node1")[1], lost, "no service uses it");
    assert_eq!(
        evaluate(&text.replace("[control,", "[compute, control,"), "node1"),
        [lost, healthy],
        "hosts use the database"
    );
}

#[test]
fn a_service_is_lost_if_the_active_gateway_reaches_no_backend() {
    let evaluate = |gateways: &[&str]| {
        let cluster = model::parse(include_str!("../../../../examples/services.yaml")).unwrap();
        let mut probed = Probed { reports: healthy_reports(&cluster), cluster, absent: BTreeMap::new() };
        for host in gateways {
            let backends = probed.reports.get_mut(&(*host).into()).unwrap().iter_mut().find(|r| r.name == "backends");
            backends.unwrap().readings.insert(wire::EMPTY_BACKENDS.to_owned(), "other.1 shop.1".to_owned());
        }
        let health = probed.health();
        (health.state, state_of(&health, "control"), state_of(&health, "ingress").0)
    };
    assert_eq!(evaluate(&["node1"]), (State::Lost, (State::Lost, "service-cut-off".to_owned()), State::Healthy));
    assert_eq!(evaluate(&["node2", "node3"]), (State::Degraded, (State::Healthy, String::new()), State::Healthy));
}

/// A run was interrupted while the database's address changed: clients are served at the old address.
#[test]
fn an_endpoint_is_lost_during_a_vip_change_only_if_the_old_vip_fails_too() {
    let before = cluster(Preset::ThreeNode);
    let text = model::preset(Preset::ThreeNode).replace("10.88.0.101", "10.88.0.111");
    let after = model::parse(&text).unwrap();
    let overlap = planner::vip_change::overlap_cluster(&before, &after).unwrap();
    let mut reports = healthy_reports(&overlap);
    let database = |former_answers: bool, reports: &mut Reports| {
        for report in reports.values_mut().flatten() {
            match report.name.as_str() {
                "holds-database" => drop(report.readings.insert("holds".to_owned(), "no".to_owned())),
                "reach-database-3306" => report.ok = false,
                "reach-database-former-3306" => report.ok = former_answers,
                _ => {}
            }
        }
        let seen = ClusterReports { cluster: &after, reports, absent: &BTreeMap::new(), overlap: Some(&overlap) };
        let health = health(seen);
        let found = health.capabilities.into_iter().find(|c| c.capability.id() == "database").unwrap();
        (found.state, found.notes.iter().map(ToString::to_string).collect::<Vec<_>>().join("; "))
    };
    let at_former = "endpoint-at-former address=10.88.0.101 endpoint=database".to_owned();
    assert_eq!(database(true, &mut reports), (State::Degraded, at_former));
    assert_eq!(database(false, &mut reports), (State::Lost, "vip-no-holder endpoint=database".to_owned()));
}

/// If firewalls also block VRRP, every host holds the address and reaches itself.
#[test]
fn a_vip_that_all_hosts_hold_is_lost_if_agents_report_it_blocked() {
    let mut probed = Probed::healthy(Preset::ThreeNode).with_holders("database", &["node1", "node2", "node3"]);
    let several = "vip-several-holders endpoint=database hosts=node1, node2, node3";
    assert!(probed.summary().contains(&format!("database Degraded 1/1 {several}")), "{}", probed.summary());
    for reports in probed.reports.values_mut() {
        let reached = reports.iter_mut().find(|r| r.name == "reached").unwrap();
        reached.readings.insert("shut".to_owned(), "reach-database-3306 reach-platform-80".to_owned());
    }
    let blocked = "endpoint-shut endpoint=database holder=node1, node2, node3 ports=3306";
    assert!(probed.summary().contains(&format!("database Lost -/1 {several} {blocked}")), "{}", probed.summary());
}

/// An unreachable candidate cannot take over from the holder, even if everything on it works.
#[test]
fn a_firewalled_vip_candidate_adds_no_failure_tolerance() {
    let mut probed = Probed::healthy(Preset::ThreeNode);
    for host in ["node2", "node3"] {
        let reports = probed.reports.get_mut(&HostName::from(host)).unwrap();
        reports.iter_mut().find(|r| r.name == "reached").unwrap().ok = false;
    }
    let refused = "guard-refused capability=database component=vip down=node2, node3 host=node1";
    assert_eq!(probed.guard("vip", "node1"), refused);
    let margin = "Degraded: coordination Healthy 1/1; database Degraded 0/1; ingress Degraded 0/2";
    assert_eq!(probed.summary(), margin);
}

#[test]
fn a_firewall_is_reported_only_if_no_other_cause_is_known() {
    for (answered, connected, impaired, state, code) in [
        (&["node1"][..], false, "", State::Lost, "endpoint-unreached"),
        (&["node1"], true, "", State::Lost, "endpoint-rejects"),
        (&["node1", "node2"], true, "", State::Degraded, "endpoint-rejects"),
        (&["node1"], false, "node1", State::Lost, "endpoint-network"),
        (&["node1", "node2"], true, "node3", State::Degraded, "endpoint-network"),
        (&["node1", "node2"], false, "node2", State::Degraded, "endpoint-missed"),
    ] {
        let mut probed = Probed::healthy(Preset::ThreeNode).unresponsive("database", answered);
        for (host, reports) in &mut probed.reports {
            for report in reports {
                if connected && !report.ok {
                    report.readings.insert(wire::reachability::CONNECTED.to_owned(), "yes".to_owned());
                }
                if host.as_str() == impaired && report.name == wire::network::PROBE {
                    report.note = Some(Note::new("network-impaired"));
                }
            }
        }
        assert_eq!(state_of(&probed.health(), "database"), (state, code.to_owned()), "{answered:?} {impaired}");
    }
}

#[test]
fn a_skipped_firewall_check_is_reported_and_the_cluster_stays_healthy() {
    let mut probed = Probed::healthy(Preset::ThreeNode);
    assert!(probed.health().remarks.iter().all(|note| note.code != "firewall-unchecked"));
    for report in probed.reports.values_mut().skip(1).flatten().filter(|report| report.component == "firewall") {
        report.readings.insert(wire::firewall::INSPECTED.to_owned(), "no".to_owned());
    }
    let health = probed.health();
    assert_eq!(health.state, State::Healthy);
    assert!(health.remarks.contains(&Note::new("firewall-unchecked").with("hosts", "node2, node3")), "{health:?}");
}

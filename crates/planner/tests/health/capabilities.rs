//! The state and failure tolerance of capabilities, hosts and components.

use super::*;

#[test]
fn no_cause_is_guessed_if_all_hosts_are_unreachable() {
    let seen = Probed::healthy(Preset::ThreeNode).without("node1").without("node2").without("node3");
    for capability in health(seen.cluster_reports()).capabilities {
        assert_eq!((capability.state, capability.notes), (State::Lost, vec![Note::new("no-host-reached")]));
    }
}

#[test]
fn capability_states_and_margins_follow_from_probe_results() {
    let three = || Probed::healthy(Preset::ThreeNode);
    let cases: &[(&str, Probed, &str)] = &[
        ("healthy", three(), "Healthy: coordination Healthy 1/1; database Healthy 1/1; ingress Healthy 2/2"),
        (
            "a host that the operator cannot reach, and which serves clients",
            three().with_holders("database", &[]).with_holders("platform", &["node2"]).without("node1"),
            "Degraded: coordination Degraded 0/1; database Degraded 0/1 \
             vip-holder-unasked endpoint=database hosts=node1; ingress Degraded 1/2",
        ),
        (
            "one host unreachable, and its addresses have moved",
            three().without("node1").with_holders("platform", &["node2"]).with_holders("database", &["node3"]),
            "Degraded: coordination Degraded 0/1; database Degraded 0/1; ingress Degraded 1/2",
        ),
        (
            "one host unreachable, and its addresses have not moved yet",
            three().without("node1").unresponsive("platform", &[]).unresponsive("database", &[]),
            "Lost: coordination Degraded 0/1; database Lost -/1 vip-no-holder endpoint=database; \
             ingress Lost -/2 vip-no-holder endpoint=platform",
        ),
        (
            "two hosts unreachable",
            three().without("node2").without("node3"),
            "Lost: coordination Lost -/1; database Lost -/1; ingress Degraded 0/2",
        ),
        (
            "all hosts unreachable",
            three().without("node1").without("node2").without("node3"),
            "Lost: coordination Lost -/1 no-host-reached; database Lost -/1 no-host-reached; \
             ingress Lost -/2 no-host-reached",
        ),
        (
            "no host holds an address",
            three().with_holders("database", &[]),
            "Lost: coordination Healthy 1/1; database Lost -/1 vip-no-holder endpoint=database; \
             ingress Healthy 2/2",
        ),
        (
            "two hold an address",
            three().with_holders("platform", &["node1", "node3"]),
            "Degraded: coordination Healthy 1/1; database Healthy 1/1; \
             ingress Degraded 2/2 vip-several-holders endpoint=platform hosts=node1, node3",
        ),
        (
            "an address is held and does not answer",
            three().unresponsive("platform", &[]),
            "Lost: coordination Healthy 1/1; database Healthy 1/1; \
             ingress Lost -/2 endpoint-silent endpoint=platform holder=node1",
        ),
        (
            "an address that one of the others got an answer from",
            three().unresponsive("platform", &["node1", "node2"]),
            "Degraded: coordination Healthy 1/1; database Healthy 1/1; \
             ingress Degraded 2/2 endpoint-missed endpoint=platform holder=node1 hosts=node3 ports=80",
        ),
        (
            "an address that only its holder gets an answer from",
            three().unresponsive("database", &["node1"]),
            "Lost: coordination Healthy 1/1; database Lost -/1 \
             endpoint-unreached endpoint=database holder=node1 hosts=node2, node3 ports=3306; ingress Healthy 2/2",
        ),
        (
            "an address whose holder is the last host that is seen",
            three().without("node2").without("node3").unresponsive("platform", &["node1"]),
            "Lost: coordination Lost -/1; database Lost -/1; ingress Degraded 0/2",
        ),
        (
            "a member of etcd is down",
            three().failing("etcd", "node2"),
            "Degraded: coordination Degraded 0/1; database Healthy 1/1; ingress Healthy 2/2",
        ),
        (
            "etcd has lost its quorum",
            three().failing("etcd", "node2").failing("etcd", "node3"),
            "Lost: coordination Lost -/1; database Healthy 1/1; ingress Healthy 2/2",
        ),
        (
            "two members of Galera are down",
            three().failing("galera", "node2").failing("galera", "node3"),
            "Lost: coordination Healthy 1/1; database Lost -/1; ingress Healthy 2/2",
        ),
        (
            "no agent can elect a writer",
            three().failing("agent", "node1").failing("agent", "node2").failing("agent", "node3"),
            "Lost: coordination Healthy 1/1; database Lost -/1; ingress Healthy 2/2",
        ),
        (
            "a gateway is down on one host and keepalived on another",
            three().failing("gateway", "node2").failing("vip", "node3"),
            "Degraded: coordination Healthy 1/1; database Healthy 1/1; ingress Degraded 0/2",
        ),
        (
            "a balancer is down on two hosts",
            three().failing("balancer", "node2").failing("balancer", "node3"),
            "Degraded: coordination Healthy 1/1; database Degraded 0/1; ingress Healthy 2/2",
        ),
        (
            "a warning on a working host",
            three().with_note("galera", "node2", "galera-donor"),
            "Degraded: coordination Healthy 1/1; database Healthy 1/1; ingress Healthy 2/2",
        ),
        (
            "one host alone has nothing to lose",
            Probed::healthy(Preset::Single),
            "Healthy: coordination Healthy 0/0; database Healthy 0/0; ingress Healthy 0/0",
        ),
        (
            "five hosts",
            Probed::healthy(Preset::FiveNode),
            "Healthy: coordination Healthy 1/1; database Healthy 1/1; ingress Healthy 2/2",
        ),
        (
            "five hosts, one database-only host unreachable",
            Probed::healthy(Preset::FiveNode).without("node5"),
            "Degraded: coordination Healthy 1/1; database Degraded 0/1; ingress Healthy 2/2",
        ),
    ];
    for (case, probed, expected) in cases {
        assert_eq!(probed.summary(), *expected, "{case}");
    }
}

#[test]
fn health_is_reported_per_host_and_per_component() {
    let health = Probed::healthy(Preset::ThreeNode).without("node1").failing("etcd", "node3").health();
    let hosts: Vec<_> = health
        .hosts
        .iter()
        .map(|h| {
            (h.host.as_str(), h.reached, h.state, h.notes.iter().map(Note::to_string).collect::<Vec<_>>().join(", "))
        })
        .collect();
    assert_eq!(
        hosts,
        [
            ("node1", false, State::Lost, "ssh-timeout".to_owned()),
            ("node2", true, State::Healthy, String::new()),
            // One note for the etcd member, one for its disk.
            ("node3", true, State::Degraded, "broken, broken".to_owned()),
        ]
    );
    let etcd = health.components.iter().find(|c| c.component == "etcd").unwrap();
    assert_eq!((etcd.healthy, etcd.total), (1, 3));
    let vip = health.components.iter().find(|c| c.component == "vip").unwrap();
    assert_eq!((vip.healthy, vip.total), (2, 3));
    assert!(health.components.iter().all(|c| c.component != "kernel"), "nothing to probe");
}

/// Components from another installer have no probes, and count as up while their host is reachable. Their dependencies
/// are covered by the components that are probed.
#[test]
fn a_component_without_probes_is_up_while_its_host_is_reachable() {
    let healthy = || {
        let cluster = model::parse(include_str!("../../../../examples/cloudpods-4.yaml")).unwrap();
        let reports = healthy_reports(&cluster);
        Probed { cluster, reports, absent: BTreeMap::new() }
    };
    let state = |probed: Probed, capability: &str| {
        let health = probed.health();
        let found = health.capabilities.iter().find(|c| c.capability.id() == capability).unwrap();
        (found.state, found.margin)
    };
    assert_eq!(healthy().health().state, State::Healthy);
    assert_eq!(state(healthy(), "control"), (State::Healthy, Some(0)));
    assert_eq!(state(healthy(), "workloads"), (State::Healthy, Some(2)));
    // There was no tolerance to lose: the database host is already a single point of failure.
    assert_eq!(state(healthy().without("node2"), "control"), (State::Healthy, Some(0)));
    assert_eq!(state(healthy().without("node2"), "workloads"), (State::Degraded, Some(1)));
    assert_eq!(state(healthy().failing("mariadb", "node4"), "control"), (State::Lost, None));
    assert_eq!(state(healthy().failing("mariadb", "node4"), "workloads"), (State::Healthy, Some(2)));
    assert_eq!(
        state(healthy().with_holders("platform", &[]), "control"),
        (State::Lost, None),
        "users connect through this endpoint"
    );

    let external = model::parse(include_str!("../../../../examples/rainbond-5.17-external.yaml")).unwrap();
    let reports = healthy_reports(&external);
    let health = Probed { cluster: external, reports, absent: BTreeMap::new() }.health();
    let seen: Vec<_> = health.capabilities.iter().map(|c| c.capability.id()).collect();
    // Storage and artifacts are external too, but are not probed.
    assert_eq!(seen, ["control", "coordination", "database", "ingress", "workloads"]);
}

#[test]
fn an_external_database_is_up_while_any_host_can_use_it() {
    let healthy = || {
        let cluster = model::parse(include_str!("../../../../examples/rainbond-5.17-external.yaml")).unwrap();
        let reports = healthy_reports(&cluster);
        Probed { cluster, reports, absent: BTreeMap::new() }
    };
    let states = |probed: Probed| {
        let health = probed.health();
        let capability = |id: &str| health.capabilities.iter().find(|c| c.capability.id() == id).unwrap();
        let notes: Vec<_> = capability("database").notes.iter().map(ToString::to_string).collect();
        (capability("database").state, capability("control").state, capability("workloads").state, notes)
    };
    use State::{Healthy, Lost};
    assert_eq!(states(healthy()), (Healthy, Healthy, Healthy, vec![]));
    assert_eq!(states(healthy().failing("external", "node1")), (Healthy, Healthy, Healthy, vec![]));
    assert_eq!(healthy().failing("external", "node1").health().state, State::Degraded, "one host cannot reach it");
    let all = healthy().failing("external", "node1").failing("external", "node2").failing("external", "node3");
    let note = "outside-lost what=database: mysql.example.com:3306".to_owned();
    assert_eq!(states(all), (Lost, Lost, Healthy, vec![note]));
}

/// A scale-out from one host to three was interrupted: etcd works as before.
#[test]
fn members_that_have_not_joined_do_not_count_against_the_quorum() {
    let mut probed = Probed::healthy(Preset::ThreeNode);
    for (host, reports) in &mut probed.reports {
        let member = reports.iter_mut().find(|r| r.component == "etcd" && r.name == "member").unwrap();
        member.ok = host.as_str() == "node1";
        if member.ok {
            member.readings.insert(wire::NOT_JOINED.to_owned(), "node2 node3".to_owned());
        }
    }
    assert!(probed.summary().contains("coordination Degraded 0/1"), "{}", probed.summary());
}

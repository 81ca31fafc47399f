//! What the probes saw in, what works and what more may fail out; and what the guard makes of it.

#![allow(clippy::unwrap_used, clippy::panic)] // helpers of tests, not only the tests themselves

mod common;
#[path = "health/parts.rs"]
mod parts;

use std::collections::BTreeMap;

use common::{cluster, well};
use model::{Cluster, HostName, Preset};
use planner::guard::{beside_maintenance, doubts, guard, hosts_to_probe};
use planner::health::{ClusterReports, Health, State, health};
use wire::{Note, ProbeReport};

type Reports = BTreeMap<HostName, Vec<ProbeReport>>;

#[test]
fn where_no_host_is_reached_no_cause_is_made_up() {
    let seen = Probed::well(Preset::ThreeNode).without("node1").without("node2").without("node3");
    for capability in health(seen.seen()).capabilities {
        assert_eq!((capability.state, capability.notes), (State::Lost, vec![Note::new("no-host-reached")]));
    }
}

/// A cluster as the probes saw it.
struct Probed {
    cluster: Cluster,
    reports: Reports,
    absent: BTreeMap<HostName, Note>,
}

impl Probed {
    fn well(preset: Preset) -> Self {
        let cluster = cluster(preset);
        let reports = well(&cluster);
        Self { cluster, reports, absent: BTreeMap::new() }
    }

    fn without(mut self, host: &str) -> Self {
        self.reports.remove(&HostName::from(host));
        self.absent.insert(host.into(), Note::new("ssh-timeout"));
        self
    }

    /// A component that does not work on a host.
    fn failing(mut self, component: &str, host: &str) -> Self {
        let reports = self.reports.get_mut(&HostName::from(host)).unwrap();
        for report in reports.iter_mut().filter(|r| r.component == component) {
            report.ok = false;
            report.note = Some(Note::new("broken"));
        }
        self
    }

    /// Who holds an endpoint's address.
    fn held(mut self, endpoint: &str, holders: &[&str]) -> Self {
        for (host, reports) in &mut self.reports {
            for report in reports.iter_mut().filter(|r| r.name == format!("holds-{endpoint}")) {
                let holds = if holders.contains(&host.as_str()) { "yes" } else { "no" };
                report.readings.insert("holds".to_owned(), holds.to_owned());
            }
        }
        self
    }

    /// Through an endpoint's address nobody gets an answer, but for the hosts named.
    fn silent(mut self, endpoint: &str, but: &[&str]) -> Self {
        for (host, reports) in &mut self.reports {
            for report in reports.iter_mut().filter(|r| r.name.starts_with(&format!("reach-{endpoint}-"))) {
                report.ok = but.contains(&host.as_str());
            }
        }
        self
    }

    fn noted(mut self, component: &str, host: &str, code: &str) -> Self {
        let reports = self.reports.get_mut(&HostName::from(host)).unwrap();
        reports.iter_mut().find(|r| r.component == component).unwrap().note = Some(Note::new(code));
        self
    }

    fn seen(&self) -> ClusterReports<'_> {
        ClusterReports { cluster: &self.cluster, reports: &self.reports, absent: &self.absent, moving: None }
    }

    fn health(&self) -> Health {
        health(self.seen())
    }

    /// The whole in one line, then the capabilities with their margins, of how many, and notes.
    fn line(&self) -> String {
        let health = self.health();
        let capability = |c: &planner::health::CapabilityHealth| {
            let margin = c.margin.map_or("-".to_owned(), |m| m.to_string());
            let full = c.full_margin.map_or("-".to_owned(), |m| m.to_string());
            let notes: String = c.notes.iter().map(|n| format!(" {n}")).collect();
            format!("{} {:?} {margin}/{full}{notes}", c.capability.id(), c.state)
        };
        let all: Vec<_> = health.capabilities.iter().map(capability).collect();
        format!("{:?}: {}", health.state, all.join("; "))
    }

    fn guard(&self, component: &str, host: &str) -> String {
        guard(self.seen(), component, &host.into()).map_or_else(|note| note.to_string(), |()| "go on".to_owned())
    }
}

#[test]
fn a_full_etcd_leaves_a_replicated_database_without_failover() {
    let cluster = model::parse(include_str!("../../../examples/replication.yaml")).unwrap();
    let mut full = Probed { reports: well(&cluster), cluster, absent: BTreeMap::new() };
    for report in full.reports.values_mut().flatten().filter(|r| r.component == "etcd" && r.name == "member") {
        report.ok = false;
        report.readings.insert(wire::READ_ONLY.to_owned(), "yes".to_owned());
    }
    let line = full.line();
    assert!(line.contains("database Degraded 0/1 no-failover") && line.contains("coordination Lost"), "{line}");
    assert_eq!(full.guard("replication", "node1"), "guard-no-failover capability=database");
    assert!(planner::guard::without(full.seen(), &["node1".into()]).is_err());
    assert_eq!(full.guard("etcd", "node1"), "go on");
    let copy = Probed { cluster: full.cluster.clone(), reports: full.reports.clone(), absent: BTreeMap::new() };
    assert!(copy.without("node3").guard("etcd", "node1").starts_with("guard-refused"));
    assert!(full.held("database", &[]).line().contains("database Lost"));
}

#[test]
fn capabilities_and_their_margins() {
    let three = || Probed::well(Preset::ThreeNode);
    let cases: &[(&str, Probed, &str)] = &[
        ("all well", three(), "Healthy: coordination Healthy 1/1; database Healthy 1/1; ingress Healthy 2/2"),
        (
            "a host that the operator cannot ask, and which serves clients",
            three().held("database", &[]).held("platform", &["node2"]).without("node1"),
            "Degraded: coordination Degraded 0/1; database Degraded 0/1 \
             vip-holder-unasked endpoint=database hosts=node1; ingress Degraded 1/2",
        ),
        (
            "one host away, and its addresses have moved",
            three().without("node1").held("platform", &["node2"]).held("database", &["node3"]),
            "Degraded: coordination Degraded 0/1; database Degraded 0/1; ingress Degraded 1/2",
        ),
        (
            "one host away, and its addresses have not moved yet",
            three().without("node1").silent("platform", &[]).silent("database", &[]),
            "Lost: coordination Degraded 0/1; database Lost -/1 vip-no-holder endpoint=database; \
             ingress Lost -/2 vip-no-holder endpoint=platform",
        ),
        (
            "two hosts away",
            three().without("node2").without("node3"),
            "Lost: coordination Lost -/1; database Lost -/1; ingress Degraded 0/2",
        ),
        (
            "all hosts away",
            three().without("node1").without("node2").without("node3"),
            "Lost: coordination Lost -/1 no-host-reached; database Lost -/1 no-host-reached; \
             ingress Lost -/2 no-host-reached",
        ),
        (
            "nobody holds an address",
            three().held("database", &[]),
            "Lost: coordination Healthy 1/1; database Lost -/1 vip-no-holder endpoint=database; \
             ingress Healthy 2/2",
        ),
        (
            "two hold an address",
            three().held("platform", &["node1", "node3"]),
            "Degraded: coordination Healthy 1/1; database Healthy 1/1; \
             ingress Degraded 2/2 vip-several-holders endpoint=platform hosts=node1, node3",
        ),
        (
            "an address is held and does not answer",
            three().silent("platform", &[]),
            "Lost: coordination Healthy 1/1; database Healthy 1/1; \
             ingress Lost -/2 endpoint-silent endpoint=platform holder=node1",
        ),
        (
            "an address that one of the others got an answer from",
            three().silent("platform", &["node1", "node2"]),
            "Degraded: coordination Healthy 1/1; database Healthy 1/1; \
             ingress Degraded 2/2 endpoint-missed endpoint=platform holder=node1 hosts=node3 ports=80",
        ),
        (
            "an address that only its holder gets an answer from",
            three().silent("database", &["node1"]),
            "Lost: coordination Healthy 1/1; database Lost -/1 \
             endpoint-unreached endpoint=database holder=node1 hosts=node2, node3 ports=3306; ingress Healthy 2/2",
        ),
        (
            "an address whose holder is the last host that is seen",
            three().without("node2").without("node3").silent("platform", &["node1"]),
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
            "no agent can name a writer",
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
            "something noteworthy on a host that works",
            three().noted("galera", "node2", "galera-donor"),
            "Degraded: coordination Healthy 1/1; database Healthy 1/1; ingress Healthy 2/2",
        ),
        (
            "one host alone has nothing to lose",
            Probed::well(Preset::Single),
            "Healthy: coordination Healthy 0/0; database Healthy 0/0; ingress Healthy 0/0",
        ),
        (
            "five hosts",
            Probed::well(Preset::FiveNode),
            "Healthy: coordination Healthy 1/1; database Healthy 1/1; ingress Healthy 2/2",
        ),
        (
            "five hosts, one that only keeps data away",
            Probed::well(Preset::FiveNode).without("node5"),
            "Degraded: coordination Healthy 1/1; database Degraded 0/1; ingress Healthy 2/2",
        ),
    ];
    for (case, probed, expected) in cases {
        assert_eq!(probed.line(), *expected, "{case}");
    }
}

/// What the operator's machine sees counts as a client's word, but a "no" alone may be the fault of where it stands.
#[test]
fn the_operators_machine_is_one_client_more() {
    let line = |probed: Probed, here: bool| {
        let probes = components::published(&probed.cluster).into_iter().map(|p| p.probe);
        let report = |p: wire::Probe| ProbeReport {
            component: p.component,
            name: p.name,
            ok: here,
            note: None,
            readings: BTreeMap::new(),
            took_ms: 1,
        };
        let here: Vec<_> = probes.map(report).collect();
        let health = planner::health::health_from(probed.seen(), &here);
        let ingress = health.capabilities.iter().find(|c| c.capability.id() == "ingress").unwrap();
        let codes = |notes: &[Note]| notes.iter().map(|n| n.code.clone()).collect::<Vec<_>>().join(" ");
        (ingress.state, codes(&ingress.notes), codes(&health.remarks))
    };
    let three = || Probed::well(Preset::ThreeNode);
    let behind_a_filter = || three().silent("platform", &["node1"]);
    let words = |state, notes: &str, remarks: &str| (state, notes.to_owned(), remarks.to_owned());
    let away = "endpoint-not-from-here endpoint-not-from-here";
    assert_eq!(line(three(), true), words(State::Healthy, "", ""));
    assert_eq!(line(three(), false), words(State::Healthy, "", away));
    assert_eq!(line(behind_a_filter(), true), words(State::Degraded, "endpoint-missed", ""));
    assert_eq!(line(behind_a_filter(), false).0, State::Lost);
    let alone = "endpoint-not-from-here endpoint-not-from-here";
    assert_eq!(line(Probed::well(Preset::Single), false), words(State::Healthy, "", alone));
}

fn state_of(health: &Health, capability: &str) -> (State, String) {
    let found = health.capabilities.iter().find(|c| c.capability.id() == capability).unwrap();
    (found.state, found.notes.iter().map(|n| n.code.as_str()).collect::<Vec<_>>().join(" "))
}

/// The hosts get their answers, the operator's machine gets none, and the rules on node1 say that nobody else would.
#[test]
fn a_filter_that_lets_in_the_hosts_alone_loses_what_is_not_for_them() {
    let judged = |text: &str, filtering: &str| {
        let cluster = model::parse(text).unwrap();
        let mut probed = Probed { reports: well(&cluster), cluster, absent: BTreeMap::new() };
        let firewall =
            probed.reports.get_mut(&filtering.into()).unwrap().iter_mut().find(|r| r.name == "lets-in").unwrap();
        firewall.readings.extend([80, 3306].map(|port| (format!("{}{port}", wire::HOSTS_ONLY), "nft …".to_owned())));
        let refused = |p: components::Published<'_>| ProbeReport { name: p.probe.name, ok: false, ..firewall.clone() };
        let here: Vec<_> = components::published(&probed.cluster).into_iter().map(refused).collect();
        let health = planner::health::health_from(probed.seen(), &here);
        ["ingress", "database"].map(|capability| state_of(&health, capability))
    };
    let (lost, well) = ((State::Lost, "endpoint-hosts-only".to_owned()), (State::Healthy, String::new()));
    let text = model::preset(Preset::ThreeNode);
    assert_eq!(judged(text, "node1"), [lost.clone(), lost.clone()]);
    let standby = (State::Degraded, "endpoint-standby-hosts-only".to_owned());
    assert_eq!(judged(text, "node2"), [standby.clone(), standby], "it holds no address");
    let services = include_str!("../../../examples/services.yaml");
    assert_eq!(judged(services, "node1")[1], well);
    assert_eq!(judged(&services.replace("{{ database.shop.url }}", ""), "node1")[1], lost, "no service uses it");
    assert_eq!(
        judged(&text.replace("[control,", "[compute, control,"), "node1"),
        [lost, well],
        "hosts use the database"
    );
}

#[test]
fn a_service_is_lost_where_the_gateway_of_its_clients_reaches_no_server() {
    let judged = |gateways: &[&str]| {
        let cluster = model::parse(include_str!("../../../examples/services.yaml")).unwrap();
        let mut probed = Probed { reports: well(&cluster), cluster, absent: BTreeMap::new() };
        for host in gateways {
            let backends = probed.reports.get_mut(&(*host).into()).unwrap().iter_mut().find(|r| r.name == "backends");
            backends.unwrap().readings.insert(wire::EMPTY.to_owned(), "other.1 shop.1".to_owned());
        }
        let health = probed.health();
        (health.state, state_of(&health, "control"), state_of(&health, "ingress").0)
    };
    assert_eq!(judged(&["node1"]), (State::Lost, (State::Lost, "service-cut-off".to_owned()), State::Healthy));
    assert_eq!(judged(&["node2", "node3"]), (State::Degraded, (State::Healthy, String::new()), State::Healthy));
}

#[test]
fn storage_that_no_host_can_write_is_lost_however_many_mount_it() {
    let text = include_str!("../../../examples/rainbond-5.1-split.yaml");
    let cluster = model::parse(&text.replace("{ replicas: 2 }", "{}\n    mounts: [{ path: /grdata }]")).unwrap();
    let hosts: Vec<_> = cluster.hosts.iter().map(|host| host.name.to_string()).collect();
    let probed = Probed { reports: well(&cluster), cluster, absent: BTreeMap::new() };
    let but_one = hosts[1..].iter().fold(probed, |probed, host| probed.failing("mount", host));
    assert_eq!(state_of(&but_one.health(), "storage").0, State::Healthy);
    assert_eq!(
        state_of(&but_one.failing("mount", &hosts[0]).health(), "storage"),
        (State::Lost, "mounts-all-fail".to_owned())
    );
}

#[test]
fn a_brick_that_lacks_writes_stands_in_for_nobody() {
    // Who says of whom that it is behind.
    let probed = |told: &[(&str, &str)]| {
        let cluster = model::parse(include_str!("../../../examples/rainbond-5.1-split.yaml")).unwrap();
        let mut reports = well(&cluster);
        for (host, reports) in &mut reports {
            let behind = told.iter().find(|(teller, _)| *teller == host.as_str()).map_or("", |(_, behind)| behind);
            let readings = [(wire::COPY, "yes"), (wire::BEHIND, behind), ("unhealed", "3")]
                .map(|(k, v)| (k.to_owned(), v.to_owned()));
            reports.iter_mut().filter(|r| r.name == "brick").for_each(|r| r.readings.extend(readings.clone()));
        }
        Probed { cluster, reports, absent: BTreeMap::new() }
    };
    let judged = |probed: Probed| {
        let health = probed.health();
        let storage = health.capabilities.iter().find(|c| c.capability.id() == "storage").unwrap();
        let restarts = ["storage1", "storage2"].map(|host| probed.guard("glusterfs", host) == "go on");
        let stops = ["storage2", "gateway1"].map(|host| planner::guard::without(probed.seen(), &[host.into()]).is_ok());
        (storage.state, storage.margin, restarts, stops)
    };
    assert_eq!(judged(probed(&[])), (State::Healthy, Some(1), [true, true], [true, true]));
    let one = [("storage2", "storage1"), ("manage1", "storage1")];
    assert_eq!(judged(probed(&one)), (State::Degraded, Some(0), [true, false], [false, true]));
    assert_eq!(probed(&one).health().unsettled().unwrap().1.to_string(), "brick-behind files=3");
    assert_eq!(
        judged(probed(&one).without("storage2")).0,
        State::Lost,
        "the arbiter knows what the one that is left lacks"
    );
    let both = [("manage1", "storage1 storage2")];
    assert_eq!(probed(&both).guard("etcd", "manage2"), "go on", "a split-brain holds up nothing else");
    assert_eq!(judged(probed(&both)), (State::Degraded, Some(0), [false, false], [false, true]));
}

/// A run was cut off between the two addresses of the database: clients are served at the former one.
#[test]
fn an_address_on_its_way_is_lost_only_when_the_former_one_is() {
    let before = cluster(Preset::ThreeNode);
    let text = model::preset(Preset::ThreeNode).replace("10.88.0.101", "10.88.0.111");
    let after = model::parse(&text).unwrap();
    let between = planner::moving::between(&before, &after).unwrap();
    let mut reports = well(&between);
    let database = |former_answers: bool, reports: &mut Reports| {
        for report in reports.values_mut().flatten() {
            match report.name.as_str() {
                "holds-database" => drop(report.readings.insert("holds".to_owned(), "no".to_owned())),
                "reach-database-3306" => report.ok = false,
                "reach-database-former-3306" => report.ok = former_answers,
                _ => {}
            }
        }
        let seen = ClusterReports { cluster: &after, reports, absent: &BTreeMap::new(), moving: Some(&between) };
        let health = health(seen);
        let found = health.capabilities.into_iter().find(|c| c.capability.id() == "database").unwrap();
        (found.state, found.notes.iter().map(ToString::to_string).collect::<Vec<_>>().join("; "))
    };
    let at_former = "endpoint-at-former address=10.88.0.101 endpoint=database".to_owned();
    assert_eq!(database(true, &mut reports), (State::Degraded, at_former));
    assert_eq!(database(false, &mut reports), (State::Lost, "vip-no-holder endpoint=database".to_owned()));
}

/// Behind filters that also keep keepalived's words out, every host holds the address and reaches itself.
#[test]
fn an_address_that_all_hold_is_tried_by_nobody_else() {
    let mut probed = Probed::well(Preset::ThreeNode).held("database", &["node1", "node2", "node3"]);
    let several = "vip-several-holders endpoint=database hosts=node1, node2, node3";
    assert!(probed.line().contains(&format!("database Degraded 1/1 {several}")), "{}", probed.line());
    for reports in probed.reports.values_mut() {
        let reached = reports.iter_mut().find(|r| r.name == "reached").unwrap();
        reached.readings.insert("shut".to_owned(), "reach-database-3306 reach-platform-80".to_owned());
    }
    let shut = "endpoint-shut endpoint=database holder=node1, node2, node3 ports=3306";
    assert!(probed.line().contains(&format!("database Lost -/1 {several} {shut}")), "{}", probed.line());
}

/// A candidate that nobody reaches is no stand-in for the one that serves, though all that runs there works.
#[test]
fn a_candidate_behind_a_filter_does_not_count() {
    let mut probed = Probed::well(Preset::ThreeNode);
    for host in ["node2", "node3"] {
        let reports = probed.reports.get_mut(&HostName::from(host)).unwrap();
        reports.iter_mut().find(|r| r.name == "reached").unwrap().ok = false;
    }
    let refused = "guard-refused capability=database component=vip down=node2, node3 host=node1";
    assert_eq!(probed.guard("vip", "node1"), refused);
    let margin = "Degraded: coordination Healthy 1/1; database Degraded 0/1; ingress Degraded 0/2";
    assert_eq!(probed.line(), margin);
}

#[test]
fn hosts_and_components() {
    let health = Probed::well(Preset::ThreeNode).without("node1").failing("etcd", "node3").health();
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
            // Its member and its disk.
            ("node3", true, State::Degraded, "broken, broken".to_owned()),
        ]
    );
    let etcd = health.components.iter().find(|c| c.component == "etcd").unwrap();
    assert_eq!((etcd.healthy, etcd.total), (1, 3));
    let vip = health.components.iter().find(|c| c.component == "vip").unwrap();
    assert_eq!((vip.healthy, vip.total), (2, 3));
    assert!(health.components.iter().all(|c| c.component != "kernel"), "nothing to probe");
}

#[test]
fn the_guard_takes_away_nothing_that_works() {
    let three = || Probed::well(Preset::ThreeNode);
    let two_balancers = || three().failing("balancer", "node2").failing("balancer", "node3");
    let cases: &[(&str, Probed, (&str, &str), &str)] = &[
        ("all well", three(), ("etcd", "node1"), "go on"),
        ("all well", three(), ("galera", "node1"), "go on"),
        ("all well", three(), ("vip", "node1"), "go on"),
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
        // Nothing can stand in for the only host, so there is nothing to wait for.
        ("the only host", Probed::well(Preset::Single), ("etcd", "node1"), "go on"),
        ("the only host", Probed::well(Preset::Single), ("mariadb", "node1"), "go on"),
        ("the only host", Probed::well(Preset::Single), ("vip", "node1"), "go on"),
        ("a component that no capability needs", three().without("node3"), ("names", "node1"), "go on"),
    ];
    for (case, probed, (component, host), expected) in cases {
        assert_eq!(probed.guard(component, host), *expected, "{case}: {component} on {host}");
    }
}

#[test]
fn the_guard_decides_by_the_hosts_that_it_probes_as_by_all() {
    let examples = [
        model::preset(Preset::FiveNode),
        model::preset(Preset::Kubernetes),
        include_str!("../../../examples/rainbond-5.1-split.yaml"),
        include_str!("../../../examples/cloudpods-5.yaml"),
    ];
    let (mut spared, mut refused) = (0, 0);
    for cluster in examples.map(|text| model::parse(text).unwrap()) {
        let all_well = well(&cluster);
        for component in components::all() {
            let Some(host) = component.hosts(&cluster).first().map(|host| &host.name) else { continue };
            let asked = hosts_to_probe(&cluster, &[component.id()], host);
            spared += cluster.hosts.len() - asked.len();
            for away in &cluster.hosts {
                let judged = |heard: &dyn Fn(&HostName) -> bool| {
                    let mut reports = all_well.clone();
                    reports.retain(|name, _| *name != away.name && heard(name));
                    let seen =
                        ClusterReports { cluster: &cluster, reports: &reports, absent: &BTreeMap::new(), moving: None };
                    (guard(seen, component.id(), host), doubts(seen, component.id(), host))
                };
                let by_all = judged(&|_| true);
                assert_eq!(judged(&|name| asked.contains(name)), by_all, "{} without {}", component.id(), away.name);
                refused += usize::from(by_all.0.is_err());
            }
        }
    }
    assert!(spared > 0 && refused > 0, "{spared} {refused}");
}

/// A new replica gets the data only once the primary's agent has been told of it.
#[test]
fn a_primarys_agent_does_not_wait_for_replicas_that_wait_for_it() {
    let replicated = || {
        let cluster = model::parse(include_str!("../../../examples/replication.yaml")).unwrap();
        let reports = well(&cluster);
        Probed { cluster, reports, absent: BTreeMap::new() }
    };
    let alone = || replicated().failing("replication", "node2").failing("replication", "node3");
    assert_eq!(alone().guard("agent", "node1"), "go on");
    // One after another, all the same.
    let refused = "guard-refused capability=database component=agent down=node2, node3 host=node1";
    assert_eq!(alone().failing("agent", "node2").guard("agent", "node1"), refused);
}

/// Of what another installer brought, nobody looks: it counts as up while its host is there, and what it rests on is
/// seen through the components that are watched.
#[test]
fn what_nobody_watches_is_up_while_its_host_is() {
    let plan = || {
        let cluster = model::parse(include_str!("../../../examples/cloudpods-4.yaml")).unwrap();
        let reports = well(&cluster);
        Probed { cluster, reports, absent: BTreeMap::new() }
    };
    let state = |probed: Probed, capability: &str| {
        let health = probed.health();
        let found = health.capabilities.iter().find(|c| c.capability.id() == capability).unwrap();
        (found.state, found.margin)
    };
    assert_eq!(plan().health().state, State::Healthy);
    assert_eq!(state(plan(), "control"), (State::Healthy, Some(0)));
    assert_eq!(state(plan(), "workloads"), (State::Healthy, Some(2)));
    // No margin was there to lose: the database host alone ends it either way.
    assert_eq!(state(plan().without("node2"), "control"), (State::Healthy, Some(0)));
    assert_eq!(state(plan().without("node2"), "workloads"), (State::Degraded, Some(1)));
    assert_eq!(state(plan().failing("mariadb", "node4"), "control"), (State::Lost, None));
    assert_eq!(state(plan().failing("mariadb", "node4"), "workloads"), (State::Healthy, Some(2)));
    assert_eq!(state(plan().held("platform", &[]), "control"), (State::Lost, None), "users come in there");

    let outside = model::parse(include_str!("../../../examples/rainbond-5.17-external.yaml")).unwrap();
    let reports = well(&outside);
    let health = Probed { cluster: outside, reports, absent: BTreeMap::new() }.health();
    let seen: Vec<_> = health.capabilities.iter().map(|c| c.capability.id()).collect();
    // Storage and artifacts are outside too, and nothing was seen of them.
    assert_eq!(seen, ["control", "coordination", "database", "ingress", "workloads"]);
}

/// An external database is looked at by every host that needs it: it serves while one of them can use it.
#[test]
fn an_external_database_is_what_its_users_see() {
    let plan = || {
        let cluster = model::parse(include_str!("../../../examples/rainbond-5.17-external.yaml")).unwrap();
        let reports = well(&cluster);
        Probed { cluster, reports, absent: BTreeMap::new() }
    };
    let states = |probed: Probed| {
        let health = probed.health();
        let of = |id: &str| health.capabilities.iter().find(|c| c.capability.id() == id).unwrap();
        let notes: Vec<_> = of("database").notes.iter().map(ToString::to_string).collect();
        (of("database").state, of("control").state, of("workloads").state, notes)
    };
    use State::{Healthy, Lost};
    assert_eq!(states(plan()), (Healthy, Healthy, Healthy, vec![]));
    assert_eq!(states(plan().failing("external", "node1")), (Healthy, Healthy, Healthy, vec![]));
    assert_eq!(plan().failing("external", "node1").health().state, State::Degraded, "one host's way to it is lost");
    let all = plan().failing("external", "node1").failing("external", "node2").failing("external", "node3");
    let note = "outside-lost what=database: mysql.example.com:3306".to_owned();
    assert_eq!(states(all), (Lost, Lost, Healthy, vec![note]));
}

/// A run waits at its end for what comes right by itself: a backup that failed does not, and is told all the same.
#[test]
fn a_failed_backup_is_told_and_not_waited_for() {
    let text = include_str!("../../../examples/replication.yaml").replace(
        "    schemas:",
        "    backup: { to: { directory: { path: /mnt/backup } }, keep: { daily: 1, weekly: 0 } }\n    schemas:",
    );
    let cluster = model::parse(&text).unwrap();
    let plan = || Probed { cluster: cluster.clone(), reports: well(&cluster), absent: BTreeMap::new() };
    let state = |probed: Probed| {
        let health = probed.health();
        (health.state, health.settled(&cluster))
    };
    assert_eq!(state(plan()), (State::Healthy, true));
    assert_eq!(state(plan().failing("backup", "node3")), (State::Degraded, true));
    assert_eq!(state(plan().failing("backup", "node3").failing("gateway", "node2")), (State::Degraded, false));
    assert_eq!(state(plan().failing("backup", "node3").without("node2")), (State::Degraded, false));
    assert_eq!(state(plan().noted("replication", "node2", "replication-behind")), (State::Degraded, false));
}

/// What a load of a backup left when it was cut off is told once, whoever sees it, and the cluster is healthy all the same.
#[test]
fn a_load_that_was_cut_off_is_a_remark() {
    let mut probed = Probed::well(Preset::ThreeNode);
    for report in probed.reports.values_mut().flatten().filter(|r| r.component == "galera") {
        report.readings.insert(wire::backup::RESTORE_CUT_OFF.to_owned(), "shop".to_owned());
    }
    let health = probed.health();
    assert_eq!(health.state, State::Healthy);
    assert_eq!(health.remarks, [Note::new("restore-left-loading").with("what", "shop")]);
}

/// A restart would end the restore that writes into the server; of other servers nothing is asked.
#[test]
fn nothing_restarts_under_a_restore() {
    let mut probed = Probed::well(Preset::ThreeNode);
    let reports = probed.reports.get_mut(&HostName::from("node2")).unwrap();
    let galera = reports.iter_mut().find(|r| r.component == "galera").unwrap();
    galera.readings.insert(wire::backup::RESTORE_UNDER_WAY.to_owned(), "shop".to_owned());
    assert_eq!(probed.guard("galera", "node2"), "guard-restoring component=galera host=node2 what=shop");
    let seen = probed.seen();
    assert_eq!(["node1", "node2"].map(|host| planner::guard::no_restore(seen, &[host.into()]).is_ok()), [true, false]);
    for (component, host) in [("galera", "node1"), ("etcd", "node2"), ("gateway", "node2")] {
        assert_eq!(probed.guard(component, host), "go on");
    }
}

/// One host became three, and the run that was to bring the others in was cut off: etcd works as before.
#[test]
fn members_that_have_not_joined_yet_take_nothing_away() {
    let mut probed = Probed::well(Preset::ThreeNode);
    for (host, reports) in &mut probed.reports {
        let member = reports.iter_mut().find(|r| r.component == "etcd" && r.name == "member").unwrap();
        member.ok = host.as_str() == "node1";
        if member.ok {
            member.readings.insert(wire::NOT_JOINED.to_owned(), "node2 node3".to_owned());
        }
    }
    assert!(probed.line().contains("coordination Degraded 0/1"), "{}", probed.line());
}

#[test]
fn no_restart_relies_on_a_host_in_maintenance() {
    let cluster = cluster(Preset::ThreeNode);
    let judge = |component, host: &str| {
        beside_maintenance(&cluster, &["node3".into()], component, &host.into()).map_err(|note| note.to_string())
    };
    let refused = "guard-maintenance capability=coordination component=etcd host=node1 resting=node3";
    assert_eq!(judge("etcd", "node1").unwrap_err(), refused);
    assert!(judge("galera", "node2").is_err());
    assert_eq!([judge("etcd", "node3"), judge("gateway", "node1")], [Ok(()), Ok(())]);
}

#[test]
fn one_missed_probe_does_not_prove_a_quorum_lost() {
    for component in ["etcd", "galera"] {
        let two = || Probed::well(Preset::ThreeNode).without("node3");
        let doubted = |probed: &Probed| doubts(probed.seen(), component, &"node1".into()).is_some();
        assert!(!doubted(&Probed::well(Preset::ThreeNode)) && !doubted(&two()));
        assert!(doubted(&two().failing(component, "node2")) && doubted(&two().without("node2")));
        // Members that are stopped say so at once.
        let mut down = two().failing(component, "node1").failing(component, "node2");
        assert!(!doubted(&down));
        down.reports.values_mut().flatten().for_each(|report| report.took_ms = 1000);
        assert!(doubted(&down));
    }
}

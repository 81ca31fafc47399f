//! The health that the console on a control host and the history derive when agents do not answer.

use std::collections::BTreeSet;
use std::sync::Arc;

use history::protocol::Overview;
use history::record::{Evidence, Snapshot, assess, client_probes};
use model::{Cluster, HostName};
use planner::health::{Health, State, probes};
use web_console::cluster::{PollResult, PollResults, observation};
use wire::maintenance::Maintenance;
use wire::{Probe, ProbeReport};

#[derive(Clone, Copy, Debug, PartialEq)]
enum Peer {
    Working,
    Stopped,
    Starting,
    Paused,
    Dead,
}

/// A fault on node1, which otherwise passes every probe, is the writer and holds the virtual IPs.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Fault {
    Nothing,
    Etcd,
    NoWriter,
    NoVirtualIp,
    Endpoints,
}

fn cluster() -> Arc<Cluster> {
    Arc::new(model::parse(model::preset(model::Preset::ThreeNode)).unwrap())
}

fn overview(cluster: &Cluster, host: &model::Host, fault: Fault) -> Overview {
    let is_first = host.name.as_str() == "node1";
    let report = |Probe { component, name, .. }: Probe| {
        let ok = !matches!((fault, component.as_str()), (Fault::Etcd, "etcd") | (Fault::Endpoints, "endpoint"));
        let holds = if is_first && fault != Fault::NoVirtualIp { "yes" } else { "no" };
        let readings = [("holds".to_owned(), holds.to_owned())].into();
        ProbeReport { component, name, ok, note: None, readings, took_ms: 0 }
    };
    let reports = probes(cluster, host).into_iter().map(report).collect();
    Overview {
        time_ms: 1000,
        log: Default::default(),
        snapshot: Some(Snapshot { reports, writer: is_first && fault != Fault::NoWriter }),
        maintenance: Maintenance::default(),
        as_client: client_probes(cluster, host.name.as_str()).into_iter().map(report).collect(),
        observed_until_ms: None,
        applied: None,
    }
}

fn contacts(peers: [Peer; 2], fault: Fault) -> PollResults {
    let cluster = cluster();
    let answered = |overview| PollResult::Answered(Arc::new(overview), tokio::time::Instant::now());
    let contact = |host: &model::Host, peer| match peer {
        Peer::Working => answered(overview(&cluster, host, fault)),
        Peer::Starting => answered(Overview { snapshot: None, ..overview(&cluster, host, fault) }),
        Peer::Stopped => PollResult::Refused,
        Peer::Paused => PollResult::Unresponsive,
        Peer::Dead => PollResult::Unreachable,
    };
    let hosts = cluster.hosts.iter().zip([Peer::Working, peers[0], peers[1]]);
    hosts.map(|(host, peer)| (host.name.clone(), contact(host, peer))).collect()
}

fn console_health(peers: [Peer; 2], fault: Fault) -> Health {
    observation(cluster(), &"node1".into(), &contacts(peers, fault)).unwrap().health
}

fn recorded_outages(peers: [Peer; 2], fault: Fault) -> BTreeSet<String> {
    let contacts = contacts(peers, fault);
    let snapshots = contacts
        .iter()
        .filter_map(|(host, contact)| Some((host.clone(), Arc::new(contact.overview()?.snapshot.clone()?))))
        .collect();
    let others = ["node2", "node3"].map(HostName::from).into_iter().zip(peers);
    let agentless = others.filter(|(_, peer)| matches!(peer, Peer::Stopped | Peer::Starting)).map(|it| it.0).collect();
    let as_client = &contacts[&HostName::from("node1")].overview().unwrap().as_client;
    let subjects =
        assess(&cluster(), None, Evidence { snapshots: &snapshots, agentless: &agentless, client_reports: as_client })
            .subjects;
    subjects.into_iter().filter(|(_, works)| !works).map(|(subject, _)| subject).collect()
}

#[test]
fn a_stopped_agent_is_no_evidence_of_an_outage() {
    use Peer::{Dead, Paused, Starting, Stopped};
    let cases: [([Peer; 2], Fault, &[&str]); 11] = [
        ([Stopped, Stopped], Fault::Nothing, &[]),
        ([Stopped, Starting], Fault::Nothing, &[]),
        ([Stopped, Dead], Fault::Nothing, &[]),
        ([Stopped, Paused], Fault::Nothing, &[]),
        ([Stopped, Stopped], Fault::NoVirtualIp, &[]),
        ([Dead, Dead], Fault::Etcd, &["coordination", "database"]),
        ([Paused, Paused], Fault::Etcd, &["coordination", "database"]),
        ([Paused, Dead], Fault::NoWriter, &["coordination", "database"]),
        ([Stopped, Dead], Fault::Etcd, &["coordination"]),
        ([Stopped, Stopped], Fault::NoWriter, &["database"]),
        ([Stopped, Stopped], Fault::Endpoints, &["database", "ingress"]),
    ];
    for (peers, fault, expected) in cases {
        let health = console_health(peers, fault);
        let lost = health.capabilities.iter().filter(|it| it.state == State::Lost);
        let lost: BTreeSet<_> = lost.map(|it| it.capability.id()).collect();
        assert_eq!(Vec::from_iter(lost), expected, "{peers:?} {fault:?}");
        if expected.is_empty() {
            assert_eq!(health.state, State::Degraded, "{peers:?} {fault:?}");
            assert!(health.capabilities.iter().all(|it| it.margin == Some(0)), "{health:?}");
        }
    }
}

#[test]
fn the_history_records_only_real_outages() {
    use Peer::{Dead, Paused, Stopped};
    let cases: [([Peer; 2], Fault, &[&str]); 7] = [
        ([Stopped, Stopped], Fault::Nothing, &[]),
        ([Stopped, Dead], Fault::Nothing, &[]),
        ([Dead, Dead], Fault::Nothing, &["coordination"]),
        ([Paused, Paused], Fault::Nothing, &["coordination"]),
        ([Stopped, Dead], Fault::Etcd, &["coordination"]),
        ([Stopped, Stopped], Fault::NoWriter, &["database"]),
        ([Stopped, Stopped], Fault::Endpoints, &["database", "ingress"]),
    ];
    for (peers, fault, expected) in cases {
        assert_eq!(Vec::from_iter(recorded_outages(peers, fault)), expected, "{peers:?} {fault:?}");
    }
}

#[test]
fn health_marks_only_the_host_of_the_database_writer() {
    for (fault, expected) in [(Fault::Nothing, [true, false, false]), (Fault::NoWriter, [false; 3])] {
        let health = console_health([Peer::Working; 2], fault);
        assert_eq!(Vec::from_iter(health.hosts.iter().map(|host| host.leads.contains(history::WRITER))), expected);
    }
}

#[test]
fn the_first_advice_is_to_restart_the_stopped_agent() {
    for (second, hosts) in [(Peer::Working, "node3"), (Peer::Stopped, "node2, node3")] {
        for language in ["en", "zh-CN"] {
            let health = console_health([second, Peer::Stopped], Fault::Nothing);
            let texts = messages::Texts::choose(Some(language));
            let diagnosis = report::diagnosis::Diagnosis::new(&cluster(), &health, &texts);
            let first = diagnosis.advice().next().unwrap();
            assert_eq!(first.note.code, "console-start-agent");
            assert!(first.text.contains(hosts) && !first.text.contains("console-start-agent"), "{}", first.text);
            assert!(first.note.args["lines"].contains("systemctl restart quorate-agent"));
        }
    }
}

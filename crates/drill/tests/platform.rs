//! The predictions for the platform's login, and the check of its writes.

use components::Capability;
use drill::checker::{AnomalyKind, check};
use drill::history::{Client, ClientKind, FinalState, History, Operation, OperationKind};
use drill::{AllowedMethods, Expected, Prediction, parse};

use crate::common::{ok, unknown, value, write};

const RANCHER: &str = "
apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata: { name: demo }
spec:
  networks: [{ name: lan, cidr: 10.88.0.0/24 }]
  hosts:
    - { name: node1, address: 10.88.0.11, roles: [control] }
    - { name: node2, address: 10.88.0.12, roles: [control] }
    - { name: node3, address: 10.88.0.13, roles: [control] }
  endpoints: [{ name: control, vip: 10.88.0.100, names: [rancher.example.com] }]
  platform:
    kind: rancher
    version: 2.15.0
    kubernetes: 1.34.3
    upstream: { etcd: 3.5.33, containerd: 2.1.9, runc: 1.4.3, cniPlugins: 1.9.1 }
    install: {}
";

fn platform_prediction(cluster: &model::Cluster, fault: &str) -> Option<Expected> {
    let trial = parse(fault, cluster, AllowedMethods { lab: true, power: true }).unwrap();
    let predictions = Prediction::new(cluster, &components::capabilities(cluster), trial).capabilities;
    predictions.into_iter().find(|it| it.capability == Capability::Platform).map(|it| it.expected)
}

#[test]
fn platform_login_is_undetermined_if_it_depends_on_pod_placement() {
    let cluster = model::parse(RANCHER).unwrap();
    for (fault, expected) in [
        ("stop vip node1", Expected::Serves),
        ("kill host node1", Expected::Serves),
        ("cut host node1 in", Expected::Open),
        ("kill host node1 + kill host node2", Expected::Open),
        ("stop kubelet node1 + stop kubelet node2 + stop kubelet node3", Expected::Open),
        ("kill host node1 + kill host node2 + kill host node3", Expected::Lost),
    ] {
        assert_eq!(platform_prediction(&cluster, fault), Some(expected), "{fault}");
    }
    // Before 2.15, Rancher's webhook has one replica.
    let older = model::parse(&RANCHER.replace("2.15.0", "2.14.0")).unwrap();
    assert_eq!(platform_prediction(&older, "kill host node1"), Some(Expected::Open));
    let by_hand = model::parse(&RANCHER.replace("    install: {}\n", "")).unwrap();
    assert_eq!(platform_prediction(&by_hand, "kill host node1"), None);
}

/// `w1` is an acknowledged write, `u1` one without a response, and `r1` a read that returns it.
fn history(operations: &str) -> History {
    let client = |kind| Client {
        name: String::new(),
        capability: Capability::Platform,
        kind,
        member: None,
        interval: 10,
        timeout: 10,
    };
    let operation = |(index, word): (u64, &str)| {
        let (sent, sequence) = (index * 10, word[1..].parse().unwrap());
        let written = write(0, sequence, sent, sent + 5, if word.starts_with('u') { unknown() } else { ok("") });
        let read = OperationKind::Highest {
            about: vec![0],
            saw: (sequence > 0).then(|| value(0, sequence)).into_iter().collect(),
        };
        if word.starts_with('r') { Operation { client: 1, act: read, ..written } } else { written }
    };
    let operations = (0..).zip(operations.split(' ')).map(operation).collect();
    History {
        clients: vec![client(ClientKind::WriteAnew), client(ClientKind::Read)],
        operations,
        ended: 1000,
        ..History::default()
    }
}

#[test]
fn platform_reads_reveal_lost_stale_and_phantom_values() {
    use AnomalyKind::{Lost, Phantom, Stale};
    for (case, operations, anomalies, unread) in [
        ("each is read back", "r0 w1 r1 w2 r2", &[][..], 0),
        ("lost in the middle", "w1 r1 w2 r1 r1 w3 r3", &[Lost], 0),
        ("lost at the end", "w1 r1 w2 r2 r1", &[Lost], 0),
        ("everything is gone", "w1 r0", &[Lost], 0),
        ("a stale read", "w1 r1 w2 r1 r2", &[Stale], 0),
        ("an unanswered write may be missing or present", "w1 r1 u2 r1 u3 r3", &[], 0),
        ("an unanswered write may arrive late", "u1 r0 w2 r1", &[], 0),
        ("never written", "w1 r7", &[Phantom], 0),
        ("the last read failed", "w1 r1 w2", &[], 1),
    ] {
        let findings = check(&history(operations), Some(&FinalState::default()));
        assert_eq!((findings.anomaly_kinds().as_slice(), findings.unread.len()), (anomalies, unread), "{case}");
    }
}

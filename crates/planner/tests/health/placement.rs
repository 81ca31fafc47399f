//! The platform's pods lower the margins that the cluster file implies.

use components::Capability;
use components::placement::Placement;
use wire::placement::{Inventory, Pod, Quorum, QuorumBasis, Workload};

use super::*;

/// The health of Cloudpods without MinIO, and with a member on each of these hosts.
fn with_minio(hosts: &[&str]) -> (Health, Health) {
    let cluster = model::parse(include_str!("../../../../examples/cloudpods-3.yaml")).unwrap();
    let minio = Workload {
        namespace: "onecloud-minio".to_owned(),
        name: "minio".to_owned(),
        kind: "StatefulSet".to_owned(),
        pods: hosts.iter().map(|host| Pod { node: Some((*host).to_owned()), ready: true, constraint: None }).collect(),
        quorum: Some(Quorum { basis: QuorumBasis::Minio, members: 4, needs: 3, needs_for_reads: 2 }),
    };
    let placement = Placement::assess(&cluster, Inventory { workloads: vec![minio], ..Inventory::default() }, &[]);
    let before = Probed { reports: healthy_reports(&cluster), cluster, absent: BTreeMap::new() }.health();
    (before.clone(), before.with_placement(Some(placement)))
}

#[test]
fn pod_placement_lowers_the_margin_but_not_the_state() {
    let (before, after) = with_minio(&["node1", "node1", "node2", "node3"]);
    assert_eq!(after.state, before.state);
    for (old, new) in before.capabilities.iter().zip(&after.capabilities) {
        if new.capability == Capability::Artifacts {
            assert_eq!((old.margin, new.margin, new.full_margin), (Some(1), Some(0), Some(0)));
            assert!(new.parts.iter().all(|part| part.margin == Some(0)), "{new:?}");
        } else {
            assert_eq!(old, new);
        }
    }
}

#[test]
fn a_lost_minio_quorum_degrades_the_cluster() {
    let (_, after) = with_minio(&["node2", "node3"]);
    assert_eq!((after.state, after.remarks[0].code.as_str()), (State::Degraded, "placement-no-quorum"));
}

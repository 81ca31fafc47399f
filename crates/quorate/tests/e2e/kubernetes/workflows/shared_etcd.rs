//! Kubernetes stores its data in the cluster's own etcd (`etcd: shared`).

use lab::Release;

use super::{assert_refused_with, with_database};
use crate::drills::{assert_as_predicted, prediction_and_observation};
use crate::kubernetes::site::{CONTROL_NODES, LIMIT};
use crate::messages::{Says, msg};
use crate::support::writer::Writer;
use crate::support::{Demo, eventually};

#[test]
fn one_etcd_serves_kubernetes_and_the_database() {
    let file = with_database(&["node4", "node5"]).replace("1.20.3", "1.29.4, etcd: shared");
    let demo = Demo::with_kubernetes("e2e-kube-shared", (&file, "node3"), 3, &["1.29.4"], Release::Bookworm);
    demo.start_pods();
    demo.assert_plan_is_empty();
    assert_eq!(demo.sh("node1", "pgrep -cx etcd"), "1\n");
    let holder = demo.api_vip_holder();
    let faults = ["kill host", "stop etcd"].map(|fault| format!("{fault} {holder}"));
    let report = assert_as_predicted(&demo.drill_for("15", &["--fault", &faults[0], "--fault", &faults[1]]), 2);
    assert!(faults.iter().all(|fault| prediction_and_observation(&report, fault, "control") == (true, "served")));
    demo.wait_until_healthy();

    // An API server that trusted only the old root CA could not reconnect to etcd.
    let rotated = demo.run_until_healthy(&["secret", "rotate", "--authorities", "--yes"]);
    assert!(rotated.stdout.says(msg!("note-kubernetes-kubeconfigs-ended")), "{rotated:?}");
    demo.assert_plan_is_empty();
    the_clusters_snapshot_restores_kubernetes(&demo);
    a_nearly_full_quota_is_reported(&demo);
}

fn the_clusters_snapshot_restores_kubernetes(demo: &Demo) {
    let snapshot = demo.directory().join("saved").display().to_string();
    demo.sh("node3", "rm -rf /srv/backup/demo/etcd; systemctl start quorate-binlogs");
    assert!(demo.run(&["snapshot", "save", "--backup", "latest", &snapshot]).expect(0).stdout.contains("saved.pki"));
    demo.kubectl("node1", "delete deployment,service web && kubectl create configmap later");
    let writer = Writer::start(demo);
    writer.await_writes(20, LIMIT);
    assert_refused_with(demo, &["snapshot", "restore", "--yes", "--kubernetes", &snapshot], "--replace");
    demo.run_until_healthy(&["snapshot", "restore", "--replace", "--yes", &snapshot]);
    assert!(!demo.kubectl("node2", "get configmaps").contains("later"));
    demo.await_pods_reachable("node2", &CONTROL_NODES);
    writer.await_writes(20, LIMIT);
    writer.stop().assert_on(demo, demo.holders(&CONTROL_NODES, &demo.database_vip())[0]);
    demo.assert_plan_is_empty();
}

fn a_nearly_full_quota_is_reported(demo: &Demo) {
    demo.sh("node1", "for n in $(seq 30); do head -c 900000 /dev/urandom > /run/b; kubectl create secret generic b$n --from-file /run/b; done");
    let size = "$(stat -c %s /var/lib/etcd/quorate/member/snap/db)";
    demo.sh("node1", &format!("sed -i s/4294967296/{size}/ /etc/quorate/etcd/etcd.env; systemctl restart etcd"));
    eventually("it is told", LIMIT, || demo.run(&["status", "--json"]).stdout.contains("kubernetes-quota"));
    eventually("it is a metric", LIMIT, || {
        crate::external::metrics(demo).contains("quorate_kubernetes_etcd_quota_bytes{")
    });
}

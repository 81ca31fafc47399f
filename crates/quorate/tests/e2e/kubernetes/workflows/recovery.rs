//! Recovery from a lost quorum, and from a total loss with snapshots in S3.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt;

use lab::Release;

use super::{assert_refused_with, packaged_without};
use crate::kubernetes::site::{CONTROL_NODES, LIMIT};
use crate::messages::{Says, msg};
use crate::support::s3_store::{BUCKET, Store};
use crate::support::{Demo, eventually};

#[test]
fn kubernetes_recovers_from_one_surviving_node_and_from_an_s3_snapshot() {
    let file = packaged_without(&["node4", "node5"]);
    let demo = Demo::with_kubernetes("e2e-kube-recovery", (&file, "node3"), 3, &["1.29.4"], Release::Bookworm);
    demo.start_pods();
    for node in ["node1", "node3"] {
        demo.sh(node, "systemctl stop quorate-kube-etcd; rm -rf /var/lib/quorate-kube-etcd");
    }
    assert_refused_with(&demo, &["apply", "--yes"], "--recover-with");
    assert!(
        demo.run_until_healthy(&["apply", "--yes", "--recover-with", "node2"])
            .stdout
            .says(msg!("note-plan-etcd-recovers-nodes"))
    );
    demo.await_pods_reachable("node1", &CONTROL_NODES);
    demo.assert_plan_is_empty();

    let secret = demo.create_secret("survivor");
    let store = Store::start(demo.lab.operator());
    send_snapshots_to(&demo, &store);
    let listed = || demo.run(&["snapshot", "list", "--kubernetes", "--json"]).expect(0).json();
    eventually("a snapshot is in the store", LIMIT, || !listed()[0].is_null());
    let (name, old_write) = (listed()[0]["name"].clone(), demo.api_write());
    let [snapshot, bundle] = ["saved", "site.tar"].map(|name| demo.directory().join(name).display().to_string());
    demo.run(&["destroy", "--delete-data", "--yes", "demo"]).expect(0);
    demo.run_until_healthy(&["apply", "--yes", "--from", &bundle]);
    assert!(!old_write());
    demo.run(&["snapshot", "save", "--kubernetes", "--backup", name.as_str().unwrap(), &snapshot]).expect(0);
    let restore = ["snapshot", "restore", "--replace", "--yes", "--kubernetes", &snapshot];
    let [pki, moved] = [".pki", ".moved"].map(|suffix| format!("{snapshot}{suffix}"));
    fs::rename(&pki, &moved).unwrap();
    assert_refused_with(&demo, &restore, msg!("note-kubernetes-snapshot-keys-missing"));
    fs::rename(&moved, &pki).unwrap();
    demo.run_until_healthy(&restore);
    assert_eq!(demo.secret_value("node2", "survivor"), secret);
    demo.await_pods_reachable("node2", &CONTROL_NODES);
    assert!(old_write());
    demo.assert_plan_is_empty();
}

fn send_snapshots_to(demo: &Demo, store: &Store) {
    store.create_bucket();
    let install_ca = ["sh", "-c", "cat > /usr/local/share/ca-certificates/store.crt && update-ca-certificates"];
    for node in CONTROL_NODES {
        demo.lab.exec_with_stdin(node, &install_ca, &store.ca_certificate()).unwrap();
    }
    let key = demo.directory().join("store-key");
    fs::write(&key, "key").and_then(|()| fs::set_permissions(&key, Permissions::from_mode(0o600))).unwrap();
    let (endpoint, key) = (store.endpoint(), format!("{{ file: {} }}", key.display()));
    let s3 = format!("{{ endpoint: '{endpoint}', bucket: {BUCKET}, accessKeyFrom: {key}, secretKeyFrom: {key} }}");
    demo.edit("1.29.4", &format!("1.29.4, backup: {{ to: {{ s3: {s3} }} }}"));
    assert!(format!("{:?}", demo.run_until_healthy(&["apply", "--yes"])).contains("backup.key"));
}

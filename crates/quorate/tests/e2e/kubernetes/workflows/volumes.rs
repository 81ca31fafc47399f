//! Volumes on the shared storage (R517-8).

use std::time::Duration;

use lab::Release;
use serde_json::{Value, json};

use super::{assert_refused_with, packaged_without};
use crate::kubernetes::site::{CONTROL_NODES, LIMIT};
use crate::messages::msg;
use crate::support::{Demo, eventually};

fn create_claim(demo: &Demo, node: &str, name: &str, mut spec: Value) {
    (spec["accessModes"], spec["resources"]) = (json!(["ReadWriteMany"]), json!({ "requests": { "storage": "1Gi" } }));
    let claim =
        json!({ "apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": { "name": name }, "spec": spec });
    demo.create(node, &claim.to_string());
}

#[track_caller]
fn await_output(demo: &Demo, node: &str, args: &str, wanted: &str) {
    eventually(&format!("{args}: {wanted}"), LIMIT, || {
        std::thread::sleep(Duration::from_secs(1));
        demo.try_sh(node, &format!("timeout 10 kubectl {args}")).1.contains(wanted)
    });
}

/// Asserts that a claim of this class, or of the default class, is bound.
pub fn assert_claim_binds(demo: &Demo, node: &str, name: &str, class: Option<&str>) {
    create_claim(demo, node, name, json!({ "storageClassName": class }));
    await_output(demo, node, &format!("get pvc {name}"), "Bound");
}

#[test]
fn a_pvc_binds_and_its_data_follows_the_pod_to_another_node() {
    let file = packaged_without(&["node4", "node5"])
        .replace("[control]", "[control, storage]")
        .replace("1.29.4", "1.29.4, storageClass: shared, backup: { to: { directory: { path: /srv/backup } } }")
        + "  storage: { glusterfs: { systemDisk: true }, backup: true }\n";
    let mut demo = Demo::with_kubernetes("e2e-kube-volumes", (&file, "node3"), 3, &["1.29.4"], Release::Bookworm);
    demo.assert_plan_is_empty();
    create_claim(&demo, "node1", "raw", json!({ "volumeMode": "Block" }));
    assert_claim_binds(&demo, "node1", "data", None);
    await_output(&demo, "node1", "describe pvc raw", "`volumeMode: Block`");
    demo.create("node1", include_str!("volumes.yaml"));
    demo.kubectl("node1", "rollout status deployment/keeps --timeout=120s");
    demo.kubectl("node1", "exec deployment/keeps -- sh -c 'echo kept > /part/file && busybox sync /part/file'");
    assert_ne!(demo.try_sh("node2", "setpriv --reuid 1234 ls /shared/kube-volumes").0, 0);
    demo.run(&["storage", "backup"]).expect(0);
    demo.run(&["storage", "restore", "latest", "--path", "kube-volumes", "--as", "back"]).expect(0);
    assert_eq!(demo.sh("node3", "cat /shared/back/kube-volumes/default_data_*/part/file"), "kept\n");
    let await_data = |demo: &Demo, control_node| {
        await_output(
            demo,
            control_node,
            "exec deployment/keeps -- busybox cat /data/part/file /part/file",
            "kept\nkept",
        );
    };

    let node = demo.kubectl("node1", "get pods -o jsonpath={.items[0].spec.nodeName}");
    demo.sh(&node, "systemctl kill --signal KILL quorate-mount");
    await_output(
        &demo,
        "node1",
        "get pods -o jsonpath=restarts={.items[0].status.containerStatuses[0].restartCount}",
        "restarts=1",
    );
    await_data(&demo, "node1");

    let other = CONTROL_NODES.into_iter().find(|control_node| *control_node != node).unwrap();
    demo.lab.kill(&node).unwrap();
    await_data(&demo, other);
    assert_claim_binds(&demo, other, "later", Some("shared"));
    demo.lab.start(&node).unwrap();
    demo.wait_until_healthy();

    demo.kubectl("node1", "delete deployment/keeps pvc/data storageclass/shared");
    assert!(demo.run(&["status", "--json"]).expect(3).stdout.contains("kubernetes-no-class"));
    demo.create("node1", r#"{"apiVersion":"storage.k8s.io/v1","kind":"StorageClass","metadata":{"name":"shared"},"provisioner":"a.b/c"}"#);
    assert_refused_with(&demo, &["apply", "--yes"], "a.b/c");
    demo.edit("Class: shared", "Class: files");
    demo.run_until_healthy(&["apply", "--yes"]);
    assert_claim_binds(&demo, "node1", "data", None);
    demo.edit(", storageClass: files", "");
    demo.edit("systemDisk: true }", "systemDisk: true }, mounts: [{ path: /shared }]");
    demo.run_until_healthy(&["apply", "--yes"]);
    assert_eq!(
        demo.kubectl("node1", "get storageclass -o name"),
        "storageclass.storage.k8s.io/shared\n",
        "somebody else's"
    );
    demo.edit("path: /shared", "path: /data");
    assert_refused_with(&demo, &["apply", "--yes"], msg!("note-kubernetes-volumes-there", volumes = "pvc-*"));
    demo.edit("path: /data", "path: /shared");
    assert_eq!(demo.sh("node2", "cd /shared/kube-volumes; ls | wc -l; cat default_data_*/part/file"), "3\nkept\n");
    demo.run(&["destroy", "--delete-data", "--yes", "demo"]).expect(0);
    assert_eq!(demo.sh("node2", "cat /srv/glusterfs/brick/kube-volumes/*/part/file"), "kept\n");
}

//! This build takes over a cluster that a released version deployed, with that version's bundle and etcd snapshots.

use std::fs;

use lab::{Options, Release};

use super::NODES;
use super::site::LIMIT;
use super::workflows::packaged_without;
use crate::compatibility::released::{assert_refused_as_too_old, released_binary};
use crate::messages::{Says, msg};
use crate::support::{Demo, eventually, untouched};

const WITH_SNAPSHOTS: &str = "1.29.4, backup: { to: { directory: { path: /mnt/backup } } }";

/// Identifiers that change if an object is recreated, or if a workload container or containerd restarts.
fn identities(demo: &Demo) -> [String; 3] {
    [
        demo.kubectl("node1", "get nodes,deployments,services,pods -o 'jsonpath={.items[*].metadata.uid}'"),
        demo.kubectl("node1", "get pods -o 'jsonpath={.items[*].status.containerStatuses[*].containerID}'"),
        demo.invocation("node1", "containerd"),
    ]
}

/// Decrypts a stored snapshot, and returns its data and its CAs.
fn download_snapshot(demo: &Demo, name: &str, file: &str) -> [Vec<u8>; 2] {
    let path = demo.directory().join(file).display().to_string();
    demo.run(&["snapshot", "save", "--kubernetes", "--backup", name, &path]).expect(0);
    ["", ".pki"].map(|suffix| fs::read(format!("{path}{suffix}")).unwrap())
}

fn assert_encrypted(demo: &Demo, secret: &str, snapshot: &str) {
    assert_eq!(demo.secret_value("node1", "migrated"), secret);
    assert!(!demo.etcd_database_contains("node1", secret) && !demo.save_snapshot(snapshot).1.contains(secret));
}

#[test]
fn kubernetes_deployed_by_release_dba2f92f_is_taken_over() {
    let file = packaged_without(&NODES[1..]).replace("1.29.4", WITH_SNAPSHOTS);
    let release = Release::Bookworm;
    let options = Options { bare: false, nested: true, release, ..untouched("e2e-kube-released", 1) };
    let mut demo = Demo::with_options(&file, options);
    demo.sh("node1", "mkdir /mnt/backup");
    let current = demo.use_binary(released_binary("dba2f92f"));
    let mut demo = Demo::deploy_kubernetes(demo, (&file, "node1"), &["1.29.4"], release);
    eventually("the first scheduled snapshot is complete", LIMIT, || {
        demo.try_sh("node1", "ls /mnt/backup/demo/kubernetes/*.pki").0 == 0
    });
    demo.start_pods();
    let secret = demo.create_secret("migrated");
    demo.run(&["snapshot", "take"]).expect(0);
    let snapshots = demo.run(&["snapshot", "list", "--kubernetes", "--json"]).expect(0).json();
    let name = snapshots.as_array().unwrap().iter().map(|entry| entry["name"].as_str().unwrap()).max().unwrap();
    let snapshot = download_snapshot(&demo, name, "before");
    assert!(String::from_utf8_lossy(&snapshot[0]).contains("/registry/deployments/default/web"));
    assert!(String::from_utf8_lossy(&snapshot[0]).contains(&secret));
    let (before, write) = (identities(&demo), demo.api_write());
    assert!(before.iter().all(|ids| !ids.trim().is_empty()), "{before:?}");

    let earlier_binary = demo.use_binary(current.clone());
    let bundle = demo.directory().join("site.tar");
    let applied = demo.run_until_healthy(&["apply", "--yes", "--from", bundle.to_str().unwrap()]).stdout;
    assert!(applied.says(msg!("note-plan-kubernetes-secure-defaults")), "{applied}");
    // The earlier release would restart the API server without the encryption key.
    assert_refused_as_too_old(&mut demo, earlier_binary);
    demo.assert_plan_is_empty();
    assert_encrypted(&demo, &secret, "migrated");
    demo.await_pods_reachable("node1", &["node1"]);
    assert_eq!(identities(&demo), before);
    super::production::nodes::assert_kubelet_certificate(&demo, "node1");
    eventually("the old kubeconfig still works", LIMIT, write);
    // etcd may restart while the host still has the old binary, which has no monitor.
    eventually("the etcd integrity monitor runs", LIMIT, || {
        demo.try_sh("node1", "systemctl is-active quorate-kube-etcd-integrity").0 == 0
    });
    let identical = download_snapshot(&demo, name, "after") == snapshot;
    assert!(identical, "the two versions decrypt {name} differently");
    demo.run(&["snapshot", "take"]).expect(0);

    // This snapshot has a plaintext Secret, and its `.pki` file has no encryption key.
    demo.kubectl("node1", "delete secret migrated");
    let plaintext = demo.directory().join("before").display().to_string();
    demo.run_until_healthy(&["snapshot", "restore", "--kubernetes", "--replace", "--yes", &plaintext]);
    assert_encrypted(&demo, &secret, "restored");
}

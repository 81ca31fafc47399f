//! The cluster's single NFS server (R517-6). It runs on an emulated host: containers cannot open files by handle.

use serde_json::json;

use super::*;
use crate::drills::{assert_as_predicted, prediction_and_observation};
use crate::image::image_for;
use crate::storage::export::emulated::{LOCK, WRITER};

/// An emulated host has one disk, and a clock that is seconds off.
const FILE: &str = "\
apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata: { name: demo }
spec:
  ssh: { user: root, keyFile: ~/.ssh/id_ed25519 }
  networks: [{ name: lan, cidr: 10.88.0.0/24 }]
  hosts:
    - { name: node1, address: 10.88.0.11, roles: [control] }
    - { name: node2, address: 10.88.0.12, roles: [storage] }
    - { name: node3, address: 10.88.0.13, roles: [compute] }
  time: {}
  storage:
    nfs: { systemDisk: true }
    mounts: [{ path: /mnt, roles: [storage, compute] }]
";
const SERVER: &str = "node2";
const CLIENT: &str = "node3";
const FILES: &str = "/srv/nfs/files";

/// `node1` is a container.
fn lab(name: &str, file: &str, vms: &[&str]) -> Demo {
    let emulated = vms.iter().map(|host| (*host).to_owned()).collect();
    let demo = Demo::with_options(file, Options { vms: emulated, bare: false, ..options(name, vms.len() + 1) });
    // On an emulated host, nft starts more slowly than the probe timeout allows.
    vms.iter().for_each(|host| drop(demo.sh(host, "rm /usr/sbin/nft")));
    demo
}

fn install_server(demo: &Demo, host: &str) {
    demo.install(host, &["nfs-ganesha-vfs"]);
    demo.sh(host, "systemctl stop nfs-ganesha");
}

#[track_caller]
fn assert_fails(demo: &Demo, command: &[&str], expected: Expected) {
    let ended = demo.run(command);
    let output = ended.stdout + &ended.stderr;
    assert!(ended.code != 0 && output.says(expected), "{command:?} exited with {}: {output}", ended.code);
}

#[test]
fn the_nfs_server_admits_only_its_clients_and_keeps_files_across_restarts() {
    let mut demo = lab("e2e-nfs-server", FILE, &[SERVER, CLIENT]);
    install_server(&demo, SERVER);
    demo.apply().expect(0);
    demo.assert_plan_is_empty();
    demo.sh(SERVER, "echo kept > /mnt/word && sync /mnt/word");
    assert_eq!(demo.sh(CLIENT, "cat /mnt/word"), "kept\n");
    demo.install("node1", &["libnfs-utils"]);
    let read = format!("timeout 60 nfs-cat 'nfs://{}//word?version=4' 2>&1", demo.address(SERVER));
    let denied = demo.try_sh("node1", &read).1;
    assert!(denied.contains("NFS4ERR_ACCESS"), "a host without a mount is no client: {denied}");

    locks_survive_restarts(&mut demo);
    the_server_is_a_single_point_of_failure(&demo);
    a_missing_directory_is_not_recreated(&demo);

    demo.edit("systemDisk: true", "systemDisk: true, directory: /srv/other");
    assert_fails(&demo, &["apply", "--yes"], msg!("note-nfs-data-stays"));
    demo.edit(", directory: /srv/other", "");
    demo.run(&["destroy", "--yes", "demo"]).expect(0);
    demo.sh(CLIENT, "! grep ' nfs4\\? ' /proc/mounts");
    assert_eq!(demo.sh(SERVER, &format!("! pidof ganesha.nfsd && cat {FILES}/word")), "kept\n");
}

fn locks_survive_restarts(demo: &mut Demo) {
    demo.lab.exec_with_stdin(CLIENT, &["sh", "-c", "cat > /srv/writer.py"], WRITER.as_bytes()).unwrap();
    let start = "systemd-run --quiet --unit writer -p StandardOutput=append:/tmp/log python3 /srv/writer.py";
    demo.sh(CLIENT, &format!("touch /tmp/log; {start}"));
    let continues = |demo: &Demo| {
        let written = || demo.sh(CLIENT, "systemctl is-active --quiet writer && cat /tmp/log").lines().count();
        let before = written();
        eventually("the client writes", LIMIT, || written() > before + 5);
        await_healthy(demo, "both hosts write");
        let refusal = demo.try_sh(SERVER, &format!("{LOCK} 2>&1")).1;
        assert!(refusal.contains("BlockingIOError"), "the lock excludes the other host: {refusal}");
    };
    continues(demo);
    demo.sh(SERVER, "systemctl restart quorate-nfs");
    continues(demo);
    demo.lab.kill(SERVER).unwrap();
    eventually("the storage is lost", LIMIT, || demo.storage_health().0 == "lost");
    demo.lab.start(SERVER).unwrap();
    continues(demo);

    demo.sh(CLIENT, "touch /tmp/end; while systemctl is-active --quiet writer; do sleep 1; done");
    assert_eq!(demo.sh(SERVER, &format!("cat {FILES}/log")), demo.sh(CLIENT, "cut -d ' ' -f 1 /tmp/log"));
}

fn the_server_is_a_single_point_of_failure(demo: &Demo) {
    eventually("no failure is tolerated", LIMIT, || demo.storage_health() == (json!("healthy"), json!(0)));
    assert_fails(demo, &["node", "reboot", SERVER, "--yes"], msg!("note-stop-loses"));
    let fault = "stop nfs node2";
    let report = assert_as_predicted(&demo.drill_for("20", &["--expect-loss", "--fault", fault]), 1);
    assert_eq!(prediction_and_observation(&report, fault, "storage"), (false, "lost"));
}

fn a_missing_directory_is_not_recreated(demo: &Demo) {
    demo.sh(SERVER, "systemctl stop quorate-nfs && mv /srv/nfs /srv/aside");
    assert_fails(demo, &["apply", "--yes"], msg!("note-nfs-data-missing"));
    demo.sh(SERVER, "! systemctl start quorate-nfs && test ! -e /srv/nfs && mv /srv/aside /srv/nfs");
    eventually("the server starts when its files are back", LIMIT, || demo.storage_health().0 == "healthy");
    demo.apply().expect(0);
    await_healthy(demo, "the failed run is completed");
}

#[test]
fn the_nfs_host_is_replaced_only_after_its_files_are_copied() {
    let demo = lab("e2e-nfs-replace", FILE, &[SERVER, CLIENT, "node4"]);
    [SERVER, "node4"].into_iter().for_each(|host| install_server(&demo, host));
    demo.apply().expect(0);
    demo.sh(CLIENT, "echo kept > /mnt/word && sync /mnt/word");
    let successor = format!("node4={}", demo.address("node4"));
    let replace = ["node", "replace", SERVER, &successor, "--yes", "--keep-authorities"];

    demo.sh("node4", &format!("mkdir -p {FILES}"));
    assert_fails(&demo, &replace, msg!("note-remove-loses"));
    demo.sh("node4", &format!("rmdir {FILES}"));
    demo.sh(SERVER, "systemctl stop quorate-nfs");
    assert_fails(&demo, &replace, msg!("note-nfs-data-not-migrated"));

    let word = demo.sh(SERVER, &format!("cat {FILES}/word"));
    demo.sh("node4", &format!("mkdir -p {FILES} && echo {} > {FILES}/word", word.trim()));
    demo.run(&replace).expect(0);
    assert_eq!(demo.sh(CLIENT, "cat /mnt/word"), "kept\n");
    demo.sh(SERVER, &format!("test -s {FILES}/word"));
}

#[test]
fn the_nfs_server_runs_from_the_engine_image() {
    let file = FILE.replace("    - { name: node3, address: 10.88.0.13, roles: [compute] }\n", "");
    let image = image_for("nfs-server", &[&file]);
    let demo = lab("e2e-nfs-image", &file, &[SERVER]);
    demo.run(&["apply", "--yes", "--engines", image.to_str().unwrap()]).expect(0);
    demo.assert_plan_is_empty();
    let check =
        format!("test ! -e /usr/bin/ganesha.nfsd && echo kept > /mnt/word && sync /mnt/word && cat {FILES}/word");
    assert_eq!(demo.sh(SERVER, &check), "kept\n");
}

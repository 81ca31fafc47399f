//! GlusterFS bricks that were restored from snapshots or changed directly never overwrite good data.

use std::path::PathBuf;
use std::process::Command;
use std::time::Duration;

use lab::Options;
use serde_json::{Value, json};
use wire::PROGRAM;

use crate::storage::BRICK;
use crate::support::{Demo, HOSTS, eventually, options};

/// node3 is the arbiter.
const FILE: &str = "\
apiVersion: quorate.dev/v1alpha1
kind: Cluster
metadata: { name: demo }
spec:
  ssh: { user: root, keyFile: ~/.ssh/id_ed25519 }
  networks: [{ name: lan, cidr: 10.88.0.0/24 }]
  hosts:
    - { name: node1, address: 10.88.0.11, roles: [storage] }
    - { name: node2, address: 10.88.0.12, roles: [storage] }
    - { name: node3, address: 10.88.0.13, roles: [control] }
  storage:
    glusterfs: { replicas: 2 }
    mounts: [{ path: /grdata }]
";
const DATA_HOSTS: [&str; 2] = ["node1", "node2"];
const LEDGER: &str = "/srv/glusterfs/brick/.glusterfs/quorate-ledger";
const LIMIT: Duration = Duration::from_secs(120);

fn deploy(name: &str, file: &str) -> Demo {
    let filesystems = vec!["/srv/glusterfs=512M".parse().unwrap()];
    let demo = Demo::with_options(file, Options { filesystems, bare: false, ..options(name, HOSTS.len()) });
    demo.apply().expect(0);
    demo
}

/// Waits until a running brick's peers can distinguish it from every earlier snapshot.
fn await_ledger_advance(demo: &Demo, host: &str) {
    let counts = || -> Vec<u64> {
        let ledger: Value = serde_json::from_str(&demo.sh(host, &format!("flock {LEDGER} cat {LEDGER}"))).unwrap();
        ledger["links"].as_object().unwrap().values().map(|link| link["count"].as_u64().unwrap()).collect()
    };
    eventually("the brick knows its peers", LIMIT, || counts().len() == 2);
    let before = counts();
    eventually("the counts advance", LIMIT, || counts().iter().zip(&before).all(|(now, before)| *now > before + 4));
}

fn write_files(demo: &Demo, count: usize, text: &str) {
    demo.sh("node2", &format!("set -e; for n in $(seq {count}); do echo {text} | dd of=/grdata/f$n conv=fsync; done"));
}

/// Reads may fail while a mount connects, but must never return other content.
#[track_caller]
fn assert_files(demo: &Demo, count: usize, text: &str) {
    for host in HOSTS {
        let mut read = (1, String::new());
        eventually("the files are readable", LIMIT, || {
            read = demo.try_sh(host, "cat /grdata/f*");
            read.0 == 0
        });
        assert_eq!(read.1, format!("{text}\n").repeat(count), "{host}");
    }
}

#[track_caller]
fn await_note(demo: &Demo, host: &str, code: &str) {
    eventually(code, LIMIT, || {
        let status = demo.status().json();
        let host = status["hosts"].as_array().unwrap().iter().find(|it| it["host"] == host).unwrap();
        host["notes"].as_array().into_iter().flatten().any(|note| note["code"] == code)
    });
}

fn has_served_since_boot(demo: &Demo, host: &str) -> bool {
    demo.sh(host, "systemctl show --value -p ActiveEnterTimestampMonotonic quorate-brick").trim() != "0"
}

/// Powers a host off and runs a script in the directory that holds its disks.
pub fn edit_disks_offline(demo: &mut Demo, host: &str, script: &str) {
    let disks: PathBuf = demo.lab.journal(host).unwrap().ancestors().nth(4).unwrap().into();
    let run = |script: &str| Command::new("sh").args(["-ec", script]).current_dir(&disks).status().unwrap().success();
    demo.lab.kill(host).unwrap();
    eventually("the disks are detached", LIMIT, || run("test -z \"$(ls fs?.img | xargs -n 1 losetup -j)\""));
    assert!(run(script));
}

/// A crash-consistent snapshot of a running brick.
fn snapshot_brick(demo: &Demo, host: &str) {
    let signal = |name: &str| format!("systemctl kill -s {name} quorate-brick quorate-brick-watch");
    let copy = format!("rm -rf {BRICK}.snapshot; cp -a {BRICK} {BRICK}.snapshot");
    demo.sh(host, &format!("set -e; {}; {copy}; {}", signal("STOP"), signal("CONT")));
    await_ledger_advance(demo, host);
}

fn restore_bricks(demo: &Demo, hosts: &[&str]) {
    let restore = format!("rm -r {BRICK} && cp -a {BRICK}.snapshot {BRICK}");
    let units = |verb: &str| format!("systemctl {verb} quorate-brick quorate-brick-watch");
    for script in [units("stop"), restore, units("start --no-block")] {
        hosts.iter().for_each(|host| drop(demo.sh(host, &script)));
    }
}

#[test]
fn a_host_restored_from_a_snapshot_is_excluded_and_refilled() {
    let mut demo = deploy("e2e-stale-host", FILE);
    write_files(&demo, 12, "old");
    await_ledger_advance(&demo, "node1");
    demo.sh("node1", "cd /var/lib/quorate && test -e brick-signed-1 && test -e brick-signed-2");
    edit_disks_offline(&mut demo, "node1", "mkdir snapshot; cp -a upper fs0.img snapshot");
    demo.lab.start("node1").unwrap();
    demo.await_healed(DATA_HOSTS);
    write_files(&demo, 24, "new");
    await_ledger_advance(&demo, "node1");

    // A refill needs the reports of all bricks, so this holds node1 in its excluded state.
    demo.sh("node3", "systemctl stop quorate-brick-watch");
    edit_disks_offline(&mut demo, "node1", "rm -r upper fs0.img; mv snapshot/* .");
    demo.lab.start("node1").unwrap();
    assert_files(&demo, 24, "new");
    await_note(&demo, "node1", "brick-refill-waits");
    assert!(!has_served_since_boot(&demo, "node1"));
    assert_eq!(demo.sh("node1", &format!("cat {BRICK}/f*")), "old\n".repeat(12));
    assert_eq!(demo.storage_health(), (json!("degraded"), json!(0)));
    assert_ne!(demo.run(&["node", "ok-to-stop", "node2"]).code, 0);

    demo.sh("node3", "systemctl start quorate-brick-watch");
    demo.await_healed(DATA_HOSTS);
    eventually("the stale copy is deleted", LIMIT, || {
        demo.try_sh("node1", "ls -d /srv/glusterfs/quorate-stale-*").0 != 0
    });

    // node1 now becomes the only source for healing.
    demo.sh("node2", "systemctl stop quorate-brick");
    demo.sh("node3", "set -e; for f in /grdata/f*; do echo more >> $f; sync $f; done");
    demo.sh("node2", "systemctl start --no-block quorate-brick");
    demo.await_healed(DATA_HOSTS);
    assert_files(&demo, 24, "new\nmore");
    demo.assert_plan_is_empty();
}

#[test]
fn a_whole_replica_set_recovers_from_power_loss_and_from_a_rollback() {
    let mut demo = deploy("e2e-stale-set", FILE);
    write_files(&demo, 3, "first");
    snapshot_brick(&demo, "node1");
    write_files(&demo, 3, "second");
    snapshot_brick(&demo, "node2");
    snapshot_brick(&demo, "node3");
    write_files(&demo, 3, "third");

    demo.lab.kill_all(&HOSTS).unwrap();
    demo.lab.start("node1").unwrap();
    await_note(&demo, "node1", "brick-unconfirmed");
    assert!(!has_served_since_boot(&demo, "node1"));
    demo.lab.start("node3").unwrap();
    eventually("a quorum serves", LIMIT, || demo.try_sh("node3", "cat /grdata/f1").1 == "third\n");
    demo.lab.start("node2").unwrap();
    demo.await_healed(DATA_HOSTS);
    HOSTS.iter().for_each(|host| drop(demo.sh(host, &format!("! grep '\"refills\":1' {LEDGER}"))));

    // The arbiter has the newest snapshot, and node2 the newest data.
    restore_bricks(&demo, &HOSTS);
    demo.await_healed(DATA_HOSTS);
    assert_files(&demo, 3, "second");
    assert_eq!(demo.sh("node1", "cat /srv/glusterfs/quorate-kept-*/f1"), "first\n");

    // Only the running arbiter knows that writes are lost.
    DATA_HOSTS.iter().for_each(|host| snapshot_brick(&demo, host));
    restore_bricks(&demo, &DATA_HOSTS);
    await_note(&demo, "node2", "brick-no-source");
    assert_eq!(demo.storage_health().0, "lost");
    demo.sh("node3", &format!("! {PROGRAM} storage accept-brick"));
    demo.sh("node2", &format!("! {PROGRAM} storage refill-brick && {PROGRAM} storage accept-brick"));
    demo.await_healed(DATA_HOSTS);
    assert_files(&demo, 3, "second");
}

#[test]
fn stale_bricks_do_not_outvote_a_current_one_or_keep_running() {
    let demo =
        deploy("e2e-stale-two", &FILE.replace("[control]", "[control, storage]").replace("replicas: 2", "replicas: 3"));
    write_files(&demo, 3, "old");
    HOSTS.iter().for_each(|host| snapshot_brick(&demo, host));
    write_files(&demo, 6, "new");
    restore_bricks(&demo, &DATA_HOSTS);
    demo.await_healed(["node1", "node3"]);
    assert_files(&demo, 6, "new");

    // The disk changes under running processes, as when a VM snapshot with memory is restored.
    await_ledger_advance(&demo, "node3");
    let running = demo.invocation("node3", "quorate-brick");
    demo.sh(
        "node3",
        &format!("cd {BRICK}.snapshot; cp f* {BRICK}; flock {LEDGER} cp .glusterfs/quorate-ledger {LEDGER}"),
    );
    eventually("the brick is stopped", LIMIT, || demo.invocation("node3", "quorate-brick") != running);
    demo.await_healed(["node2", "node3"]);
    assert_files(&demo, 6, "new");
}

#[test]
fn files_changed_directly_on_a_brick_are_repaired_or_reported() {
    let demo = deploy("e2e-scrub", FILE);
    write_files(&demo, 6, "good");
    demo.sh("node2", "mkdir -p /grdata/tree/deep; echo good > /grdata/tree/deep/file; ln -s f1 /grdata/link");
    let verifies = |host: &str| demo.try_sh(host, &format!("{PROGRAM} storage verify-brick")).0 == 0;
    eventually("all copies are equal", LIMIT, || verifies("node1"));
    // An edit is recognized by a timestamp that is over a second later than the last write. Bit rot, as in f6, leaves
    // no such timestamp.
    let edit = "sleep 2; echo evil > f1; : > f2; echo longer >> f3; rm -r f4 tree; sed -i s/good/evil/ f5";
    demo.sh("node1", &format!("set -e; cd {BRICK}; {edit}; echo g00d > f6; touch -d yesterday f6"));
    // Scans skip a file that has just changed, so the repair of its directory is the first to reach the replaced f5.
    let keep_changing = "timeout 90 sh -c 'while grep -qs evil f5; do chmod 644 f5; sleep 1; done'";
    demo.sh("node1", &format!("systemd-run --quiet --working-directory {BRICK} {keep_changing}"));
    demo.sh("node2", &format!("touch -d yesterday {BRICK}/f?"));
    await_note(&demo, "node1", "brick-divergent");
    eventually("the edits are reverted", LIMIT, || {
        demo.try_sh("node1", &format!("cd {BRICK}; cat f[1-5] tree/deep/file")).1 == "good\n".repeat(6)
    });
    assert_eq!(demo.sh("node1", "cat /srv/glusterfs/quorate-kept-files/*/f[15]"), "evil\nevil\n");

    await_note(&demo, "node2", "brick-divergent");
    assert!(!verifies("node2"));
    assert_eq!(DATA_HOSTS.map(|host| demo.sh(host, &format!("cat {BRICK}/f6"))), ["g00d\n", "good\n"]);
    let keep = format!("{PROGRAM} storage keep-copy /f6");
    eventually("the operator's choice is accepted", LIMIT, || demo.try_sh("node2", &keep).0 == 0);
    demo.await_healed(DATA_HOSTS);
    assert_files(&demo, 6, "good");
    eventually("all copies are equal again", LIMIT, || verifies("node1"));
}

#[test]
fn a_process_that_lost_its_lock_cannot_write() {
    let demo = deploy("e2e-lost-lock", FILE);
    let holder = "exec 3>>/grdata/f1; flock 3; echo first >&3; touch /srv/locked; \
                  until test -e /srv/resume; do sleep 0.2; done; echo late | dd conv=fsync >&3; echo $? > /srv/result";
    demo.lab.exec_with_stdin("node3", &["tee", "/srv/holder"], holder.as_bytes()).unwrap();
    demo.sh("node3", "systemd-run --quiet sh /srv/holder");
    eventually("the file is locked", LIMIT, || demo.try_sh("node3", "test -e /srv/locked").0 == 0);
    demo.sh("node1", "! flock -n /grdata/f1 true");
    for host in HOSTS {
        demo.sh(host, "systemctl restart quorate-brick");
        demo.await_healed(DATA_HOSTS);
    }
    demo.sh("node1", "flock -n /grdata/f1 true");
    eventually("status reports the lost lock", LIMIT, || {
        let status = demo.status().json();
        let mut remarks = status["remarks"].as_array().into_iter().flatten();
        remarks.any(|note| note["code"] == "mount-lock-lost" && note["args"]["host"] == "node3")
    });
    demo.sh("node3", "touch /srv/resume");
    eventually("the write returns", LIMIT, || demo.try_sh("node3", "test -s /srv/result").0 == 0);
    assert_ne!(demo.sh("node3", "cat /srv/result"), "0\n");
    assert_files(&demo, 1, "first");
}

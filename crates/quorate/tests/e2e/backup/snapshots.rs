//! Restores of an etcd snapshot whose replication record is outdated.

use std::io::{BufRead, BufReader};
use std::time::Duration;

use crate::integrity::raise_alarm;
use crate::messages::{Says, msg};
use crate::support::cases::is_full_suite;
use crate::support::writer::Writer;
use crate::support::{Demo, HOSTS, eventually};

const EXAMPLE: &str = include_str!("../../../../../examples/replication.yaml");
const LIMIT: Duration = Duration::from_secs(90);

#[test]
fn restoring_an_old_etcd_snapshot_loses_no_database_write() {
    let demo = Demo::deployed_as("e2e-snapshot", EXAMPLE, HOSTS.len());
    let writer = Writer::start(&demo);
    let file = demo.state().join("etcd.snapshot");
    let path = file.to_str().unwrap();
    demo.etcdctl("node1", "put colour old");
    // The alarm is stored in the snapshot, and must not block any of the restores.
    raise_alarm(&demo, "CORRUPT");
    assert!(demo.run(&["snapshot", "save", path]).expect(0).stderr.says(msg!("note-snapshot-corrupt-alarm")));
    demo.etcdctl("node1", "alarm disarm");
    demo.wait_for_recovery("etcd accepts writes");
    assert!(demo.run(&["snapshot", "save", path]).expect(2).stderr.says(msg!("note-snapshot-exists")));

    // The primary and the synchronous replica both change.
    demo.etcdctl("node1", "put colour new");
    let (primary, _) = demo.primary_and_sync();
    demo.hands_over_for_maintenance(&primary);
    writer.await_writes(50, LIMIT);
    assert_ne!(demo.primary_and_sync().0, primary);

    let refused = demo.run(&["snapshot", "restore", path, "--yes"]).expect(2).stderr;
    assert!(refused.says(msg!("note-snapshot-etcd-works")) && refused.contains("--replace"), "{refused}");
    assert_eq!(demo.etcdctl("node1", "get colour --print-value-only"), "new\n");
    restore_snapshot(&demo, path, &["--replace"]);
    writer.await_writes(50, LIMIT);

    // The member that receives the snapshot is still starting, because it has no quorum.
    HOSTS.into_iter().for_each(|host| drop(demo.sh(host, "systemctl stop etcd")));
    demo.sh("node1", "systemctl start --no-block etcd");
    restore_snapshot(&demo, path, &["--replace"]);
    writer.await_writes(50, LIMIT);

    an_interrupted_restore_hides_the_old_record(&demo, path);
    writer.await_writes(50, LIMIT);

    // Only etcd's data is lost, on all hosts.
    HOSTS.into_iter().for_each(|host| drop(demo.sh(host, "systemctl kill -s KILL etcd; rm -rf /var/lib/etcd/*")));
    restore_snapshot(&demo, path, &[]);
    writer.await_writes(50, LIMIT);
    let written = writer.stop();
    for host in HOSTS {
        written.assert_on(&demo, host);
    }
}

/// A host is offline during the restore, and returns with its old etcd data.
#[test]
fn a_host_that_missed_the_etcd_restore_rejoins() {
    let mut demo = Demo::deployed_as("e2e-snapshot-absent", EXAMPLE, HOSTS.len());
    let writer = Writer::start(&demo);
    let path = demo.state().join("etcd.snapshot");
    demo.run(&["snapshot", "save", path.to_str().unwrap()]).expect(0);
    demo.lab.kill("node3").unwrap();
    writer.await_writes(20, LIMIT);
    let restored = demo.run(&["snapshot", "restore", path.to_str().unwrap(), "--replace", "--yes"]);
    assert!(restored.code != 0 && restored.stdout.says(msg!("note-snapshot-database-waits")), "{restored:?}");
    demo.lab.start("node3").unwrap();
    eventually("it is starting", LIMIT, || demo.try_sh("node3", "systemctl is-active etcd").1 == "activating\n");
    demo.run(&["apply", "--yes", "--recover-with", "node1"]).expect(0);
    assert_eq!(demo.etcd_members("node3"), HOSTS);
    writer.await_writes(20, LIMIT);
    if is_full_suite() {
        restore_twice(&mut demo, path.to_str().unwrap());
        writer.await_writes(20, LIMIT);
    }
    writer.stop().assert_on(&demo, "node3");
}

/// The restored member is lost before the others join. They are restored without it, and then it returns.
fn restore_twice(demo: &mut Demo, path: &str) {
    let restore = ["snapshot", "restore", path, "--replace", "--yes"];
    let mut restoring = demo.spawn(&restore);
    let mut lines = BufReader::new(restoring.stdout.take().unwrap()).lines();
    assert!(lines.any(|line| line.unwrap().says(msg!("note-snapshot-restored"))));
    restoring.kill().unwrap();
    restoring.wait().unwrap();
    demo.lab.kill("node1").unwrap();
    eventually("the others have it", LIMIT, || demo.run(&restore).stdout.says(msg!("note-snapshot-restored")));
    demo.lab.start("node1").unwrap();
    eventually("both are named", LIMIT, || demo.run(&["status"]).stdout.says(msg!("note-etcd-two-clusters")));
    assert!(demo.run(&["apply", "--yes"]).expect(1).stderr.says(msg!("note-etcd-two-clusters")));
    demo.run(&["apply", "--yes", "--recover-with", "node2"]).expect(0);
    assert_eq!(demo.etcd_members("node1"), HOSTS);
}

/// etcd's data is lost in a full outage. The Galera members stopped one after another, so the member that receives the
/// snapshot does not have the latest writes.
#[test]
fn an_etcd_restore_keeps_the_latest_galera_writes() {
    let demo = Demo::deployed("e2e-snapshot-galera");
    let path = demo.state().join("etcd.snapshot");
    let path = path.to_str().unwrap();
    demo.etcdctl("node1", "put colour old");
    demo.run(&["snapshot", "save", path]).expect(0);
    let writer = Writer::start(&demo);
    writer.await_writes(20, LIMIT);
    // Stop the unit too, or systemd would restart it.
    let crash = "systemctl stop quorate-galera-recover; systemctl kill -s KILL mariadb; systemctl stop mariadb";
    demo.sh("node1", crash);
    writer.await_writes(50, LIMIT);
    let written = writer.stop();
    for host in ["node2", "node3"] {
        demo.sh(host, crash);
    }
    HOSTS.into_iter().for_each(|host| drop(demo.sh(host, "systemctl kill -s KILL etcd; rm -rf /var/lib/etcd/*")));
    restore_snapshot(&demo, path, &[]);
    for host in HOSTS {
        written.assert_on(&demo, host);
    }
}

/// The first start on the restored data fails, and the member restarts before the old record is deleted.
fn an_interrupted_restore_hides_the_old_record(demo: &Demo, path: &str) {
    let drop_in = "/run/systemd/system/etcd.service.d";
    let unit = "[Service]\\nExecStartPre=/usr/bin/test ! -e /run/hindered\\n";
    demo.sh("node1", &format!("mkdir -p {drop_in}; printf '{unit}' > {drop_in}/test.conf; touch /run/hindered"));
    demo.sh("node1", "systemctl daemon-reload");
    demo.run(&["snapshot", "restore", path, "--yes", "--replace"]).expect(1);
    demo.sh("node1", "rm /run/hindered; systemctl restart etcd");
    assert_ne!(
        demo.etcdctl("node1", &format!("get --prefix --keys-only {}", wire::database::replication::KEY_PREFIX)),
        ""
    );
    let listening = demo.sh("node1", "ss -Hltn sport 2379 | awk '{ print $4 }'");
    assert_eq!(listening, "127.0.0.1:2379\n", "no agent can read the old record");
    for output in [demo.status().stdout, demo.run(&["apply", "--yes"]).stderr] {
        let output = output.split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(output.says(msg!("note-etcd-restore-unfinished", host = "node1")), "{output}");
    }
    demo.run(&["apply", "--yes", "--recover-with", "node1"]).expect(0);
    assert_restored(demo);
}

fn restore_snapshot(demo: &Demo, path: &str, extra_args: &[&str]) {
    demo.run(&[&["snapshot", "restore", path, "--yes"], extra_args].concat()).expect(0);
    assert_restored(demo);
}

fn assert_restored(demo: &Demo) {
    eventually("all is healthy", LIMIT, || demo.status().code == 0);
    for host in HOSTS {
        assert_eq!(demo.etcdctl(host, "get colour --print-value-only"), "old\n", "{host}");
    }
    assert_eq!(demo.run(&["plan", "--json"]).expect(0).json()["steps"], serde_json::json!([]));
}

//! With backups, Galera depends on the binary log: a member whose log has failed commits without replicating.

use std::time::Duration;

use crate::everyday::client::Client;
use crate::everyday::disks::USE_ALL_INODES;
use crate::everyday::scene::{LIMIT, Scene, others};
use crate::messages::{Says, msg};
use crate::support::writer::{WriteReport, connect};
use crate::support::{HOSTS, eventually};

/// Fails one binary log rotation. The cause is removed at once, so only the log's own state shows the failure.
fn fail_rotation(scene: &Scene, host: &str) {
    let obstacle = "'/var/lib/mysql/mariadb-bin.~rec~'";
    scene.demo.sh(host, &format!("mkdir {obstacle} && ! mariadb -e 'FLUSH LOCAL BINARY LOGS' && rmdir {obstacle}"));
}

fn break_log(scene: &Scene, host: &str) {
    fail_rotation(scene, host);
    await_fence(scene, host);
}

fn await_rejection(scene: &Scene, host: &str) {
    let address = scene.demo.address(host);
    eventually("the member rejects clients", Duration::from_secs(5), || {
        let query = |mut session| mysql::prelude::Queryable::query_drop(&mut session, "SELECT 1 FROM items LIMIT 1");
        connect(&address, &scene.password).and_then(query).is_err()
    });
}

fn await_fence(scene: &Scene, host: &str) {
    await_rejection(scene, host);
    scene.find_writer(&others(host));
    eventually("status names the log", LIMIT, || scene.demo.status().stdout.contains("galera-binlog-failed"));
}

#[test]
fn a_failed_binlog_fences_the_member_and_keeps_a_writers_last_commits() {
    let mut scene = Scene::deploy_galera_with_backups("e2e-galera-log", 4096);
    scene.begin();

    // A rotation must never look like a failure.
    let rotate = "yes 'FLUSH LOCAL BINARY LOGS;' | head -n 300 | mariadb & \
                  yes 'SHOW MASTER STATUS;' | head -n 20000 | mariadb -N | wc -l; wait $!";
    assert_eq!(scene.demo.sh(scene.writer, rotate).trim(), "20000");

    let client = Client::start(&scene);
    break_log(&scene, scene.member);
    // Longer than the writer's lease, which must not depend on the fenced member.
    (0..16).for_each(|_| client.await_writes());
    scene.demo.sh(scene.member, "systemctl restart mariadb");
    eventually("the advice to restart ends", Duration::from_secs(5), || {
        !scene.demo.status().stdout.contains("galera-binlog-failed")
    });
    scene.await_health();
    let written = WriteReport { acknowledged: client.stop().acknowledged, ..WriteReport::default() };
    HOSTS.iter().for_each(|host| written.assert_on(&scene.demo, host));

    scene.begin();
    let client = Client::start(&scene);
    client.await_writes();
    break_log(&scene, scene.writer);
    client.await_writes();
    scene.cycle_power(&[scene.writer]);
    eventually("the member has rejoined", LIMIT, || scene.try_sql(scene.writer, "SELECT 1 FROM items LIMIT 1"));
    assert!(scene.demo.status().expect(3).stdout.contains("galera-binlog-bypassed"));
    WriteReport { acknowledged: client.stop().acknowledged, ..WriteReport::default() }
        .assert_on(&scene.demo, scene.writer);

    let resync = "cd /var/lib/mysql && systemctl stop mariadb && rm grastate.dat && systemctl start mariadb";
    scene.demo.sh(scene.writer, &format!("{resync} && ls .quorate-old.sst/*/platform/written.ibd"));
    eventually("the tables are identical", LIMIT, || scene.demo.run(&["db", "verify"]).code == 0);
    scene.await_health();
}

#[test]
fn the_binlog_failure_marker_is_retried_and_needs_no_free_inode() {
    let mut scene = Scene::deploy_galera_with_backups("e2e-galera-mark", 2048);
    scene.begin();
    let host = scene.writer;

    // When the daemon restarts, the table lists another writer, and the file that the marker is linked to is missing.
    scene.demo.sh(host, &format!("systemctl stop quorate-galera-recover && {USE_ALL_INODES}"));
    scene.find_writer(&others(host));
    assert!(!scene.try_sql(host, "FLUSH LOCAL BINARY LOGS"));
    scene.sql(host, "INSERT INTO written VALUES (1, 'the only copy')");
    scene.demo.sh(host, "cd /var/lib/mysql && mv grastate.dat hidden && systemctl start quorate-galera-recover");
    await_fence(&scene, host);
    scene.demo.sh(host, "cd /var/lib/mysql && test ! -e quorate-log-failed && mv hidden grastate.dat && ! touch new");
    eventually("the marker is written", LIMIT, || {
        scene.demo.try_sh(host, "test -e /var/lib/mysql/quorate-log-failed").0 == 0
    });

    scene.remove_faults();
    scene.cycle_power(&[host]);
    eventually("the member has rejoined", LIMIT, || scene.try_sql(host, "SELECT 1 FROM items LIMIT 1"));
    assert!(scene.demo.status().expect(3).stdout.contains("galera-binlog-bypassed"));
    assert_eq!([host, scene.member].map(|host| scene.sql(host, "SELECT COUNT(*) FROM written")), ["1", "0"]);

    // The former writer's unreplicated row gets it evicted, and the disk cannot hold both its data and a new copy.
    scene.demo.sh(host, "cd /var/lib/mysql && fallocate -l $(($(df -m --output=avail . | tail -n 1) - 150))M .filler");
    scene.sql(scene.find_writer(&others(host)), "INSERT INTO written VALUES (1, 'a conflict')");
    eventually("it is not resynced", LIMIT, || scene.demo.status().stdout.contains("galera-only-copy"));

    // With enough space, the resync is automatic. The warning lasts until the operator has removed the replaced data.
    scene.demo.sh(host, "rm /var/lib/mysql/.filler");
    eventually("the kept data is named", LIMIT, || {
        scene.demo.status().expect(3).stdout.contains("galera-only-copy-kept")
    });
    scene
        .demo
        .sh(host, "cd /var/lib/mysql/.quorate-old.sst && grep -q 'the only copy' */platform/written.ibd */ib_logfile0");
    scene.demo.sh(host, "rm -r /var/lib/mysql/.quorate-old.sst");
    scene.await_health();
}

#[test]
fn a_lagging_former_writer_keeps_its_data_if_the_disk_is_too_full_for_sst() {
    let mut scene = Scene::deploy_galera_with_backups("e2e-galera-behind", 2048);
    scene.begin();
    let host = scene.writer;
    let only_copy = "mariadb platform -e \"SET wsrep_on = 0; INSERT INTO written VALUES (1, 'the only copy')\"";
    scene.demo.sh(host, only_copy);
    break_log(&scene, host);
    scene.demo.sh(host, "systemctl stop mariadb");

    // More than Galera's cache holds for an incremental transfer.
    let inserts = "INSERT INTO large (payload) VALUES (REPEAT('x', 1000000));".repeat(200);
    let table = "CREATE TABLE large (id SERIAL PRIMARY KEY, payload LONGBLOB)";
    scene.sql(scene.find_writer(&others(host)), &format!("{table}; {inserts}"));
    // A state transfer deletes files with other names.
    scene
        .demo
        .sh(host, "cd /var/lib/mysql && fallocate -l $(($(df -m --output=avail . | tail -n 1) - 90))M .filler.sst");
    scene.demo.sh(host, "systemctl start --no-block mariadb");
    eventually("status explains the failed transfer", LIMIT, || {
        scene.demo.status().stdout.contains("galera-transfer-no-room")
    });

    scene.demo.sh(host, "rm /var/lib/mysql/.filler.sst");
    // The server notices free space only once a minute.
    eventually("the kept data is named", 2 * LIMIT, || scene.demo.status().stdout.contains("galera-only-copy-kept"));
    scene.demo.sh(host, "grep -q 'the only copy' /var/lib/mysql/.quorate-old.sst/*/platform/written.ibd");
}

#[test]
fn point_in_time_recovery_spans_restarts_and_crashes_but_not_a_failed_binlog() {
    const ARCHIVER: &str = "node3";
    let scene = Scene::deploy_galera_with_backups("e2e-galera-gap", 1024);
    let restore = |name| {
        scene.demo.run(&["db", "restore", "latest", "--until", "latest", "--schema", "platform", "--as", name, "--yes"])
    };
    let insert = |value: u8| scene.sql(scene.find_writer(&HOSTS), &format!("INSERT INTO written VALUES ({value}, '')"));
    scene.demo.run(&["node", "drain", ARCHIVER]).expect(0);
    scene.demo.run(&["node", "undrain", ARCHIVER]).expect(0);
    scene.demo.run(&["db", "backup"]).expect(0);
    for (value, verb) in [(1, "restart"), (2, "kill --kill-whom=main -s KILL")] {
        scene.demo.sh(ARCHIVER, &format!("systemctl {verb} mariadb"));
        insert(value);
        scene.await_health();
    }
    restore("whole").expect(0);
    assert_eq!(scene.sql(scene.find_writer(&HOSTS), "SELECT COUNT(*) FROM whole.written"), "2");

    break_log(&scene, ARCHIVER);
    assert!(scene.demo.run(&["db", "backup"]).expect(1).stderr.says(msg!("note-galera-binlog-failed")));
    insert(3);
    scene.demo.sh(ARCHIVER, "systemctl restart mariadb");
    scene.await_health();
    assert!(restore("incomplete").expect(1).stderr.says(msg!("note-backup-gap")));
    scene.demo.run(&["db", "backup"]).expect(0);
    restore("later").expect(0);
    assert_eq!(scene.sql(scene.find_writer(&HOSTS), "SELECT COUNT(*) FROM later.written"), "3");
}

#[test]
fn a_member_restarts_without_binlogs_and_a_pause_does_not_disable_fencing() {
    const DELETE: &str = "rm /var/lib/mysql/mariadb-bin.0*";
    let mut scene = Scene::deploy_galera_with_backups("e2e-galera-deleted", 1024);
    scene.begin();
    scene.demo.sh(scene.member, DELETE);
    eventually("a new log is begun", LIMIT, || scene.history().to_string().contains("history-log-file-deleted"));
    scene.demo.sh(scene.member, &format!("systemctl stop mariadb && {DELETE} && systemctl start mariadb"));
    scene.await_health();

    scene.demo.run(&["db", "pause"]).expect(0);
    fail_rotation(&scene, scene.writer);
    await_rejection(&scene, scene.writer);
    assert!(scene.demo.status().expect(4).stdout.contains("galera-binlog-failed-as-writer"));
}

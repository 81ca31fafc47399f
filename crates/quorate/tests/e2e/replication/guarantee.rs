//! Ways in which writes can bypass a replica. Each must end with complete copies before a failover is possible again.

use std::time::Duration;

use crate::support::writer::Writer;
use crate::support::{Demo, HOSTS, eventually};

const LIMIT: Duration = Duration::from_secs(90);

fn sql(demo: &Demo, host: &str, statement: &str) -> String {
    demo.sh(host, &format!("mariadb -NBe \"{statement}\" platform"))
}

#[track_caller]
fn await_code(demo: &Demo, command: &str, code: &str) {
    eventually(code, LIMIT, || demo.run(&[command, "--json"]).stdout.contains(code));
}

#[test]
fn replicas_are_failover_candidates_only_while_they_have_all_writes() {
    let demo = Demo::with("e2e-guarantee", include_str!("../../../../../examples/replication.yaml"), HOSTS.len());
    demo.apply().expect(0);
    let (primary, writer) = (demo.primary(), Writer::start(&demo));
    for stage in [
        semi_sync_is_toggled,
        semi_sync_is_disabled,
        binlog_rotation_fails,
        a_failed_transaction_is_skipped,
        an_errant_transaction_is_unreadable,
        an_idle_session_holds_a_lock,
        replication_is_restarted_without_a_skip,
        a_healthy_replica_skips_a_transaction,
        a_replica_misses_a_heartbeat,
        server_ids_are_changed,
        a_replica_is_delayed,
        a_table_is_dropped_on_a_replica,
        binlog_files_are_deleted,
        the_binlog_index_is_deleted_too,
    ] {
        writer.await_writes(20, LIMIT);
        stage(&demo, primary);
        demo.wait_for_recovery("a replica can take over");
        assert_eq!(demo.primary(), primary);
    }
    let written = writer.stop();
    HOSTS.iter().for_each(|host| written.assert_on(&demo, host));
    demo.run(&["db", "verify"]).expect(0);
}

fn semi_sync_is_toggled(demo: &Demo, primary: &str) {
    sql(demo, primary, "SET GLOBAL rpl_semi_sync_master_enabled = 0, GLOBAL rpl_semi_sync_master_enabled = 1");
    await_code(demo, "history", "semi-sync-off");
}

fn semi_sync_is_disabled(demo: &Demo, primary: &str) {
    let count = || demo.run(&["history", "--json"]).json()["events"].to_string().matches("semi-sync-off").count();
    let before = count();
    sql(demo, primary, "SET GLOBAL rpl_semi_sync_master_enabled = 0");
    eventually("the history has the breach", LIMIT, || count() > before);
}

/// A directory at the path of a temporary file makes the rotation fail, although the disk has free space.
fn binlog_rotation_fails(demo: &Demo, primary: &str) {
    let obstacle = "'/var/lib/mysql/mariadb-bin.~rec~'";
    let statements = "FLUSH BINARY LOGS;\nCREATE TABLE unlogged (id INT PRIMARY KEY);";
    demo.sh(primary, &format!("mkdir {obstacle}; echo '{statements}' | mariadb --force platform; rmdir {obstacle}"));
    await_code(demo, "history", "history-log-restarted");
}

fn a_failed_transaction_is_skipped(demo: &Demo, primary: &str) {
    let replica = &demo.primary_and_sync().1;
    sql(demo, replica, "SET sql_log_bin = 0; INSERT INTO unlogged VALUES (1)");
    sql(demo, primary, "INSERT INTO unlogged VALUES (1), (2)");
    await_code(demo, "status", "replication-apply-fails");
    let skip = "test ! -e /var/lib/mysql/quorate-apply-interrupted || \
        { mariadb -e 'STOP SLAVE; SET GLOBAL sql_slave_skip_counter = 1; START SLAVE; DO SLEEP(2)'; false; }";
    // The agent restarts the applier every second, which can cancel the attempt.
    eventually("the transaction is skipped", LIMIT, || demo.try_sh(replica, skip).0 == 0);
    let rows = "mariadb -NBe 'SELECT id FROM platform.unlogged'";
    eventually("the replica is cloned", LIMIT, || demo.try_sh(replica, rows).1 == "1\n2\n");
    demo.sh(replica, "cd /var/lib/mysql/.quorate-old && test -d platform");
}

/// The audit cannot list an event that exceeds `max_allowed_packet`, so it must assume that data has changed.
fn an_errant_transaction_is_unreadable(demo: &Demo, primary: &str) {
    let replica = &demo.roles().2;
    sql(demo, primary, "CREATE TABLE wide (a LONGBLOB, b LONGBLOB, c LONGBLOB)");
    let is_empty = || demo.try_sh(replica, "mariadb -NBe 'SELECT COUNT(*) FROM platform.wide'").1 == "0\n";
    eventually("the replica has the table", LIMIT, is_empty);
    sql(demo, replica, "SET @v = REPEAT('x', @@max_allowed_packet / 2); INSERT INTO wide VALUES (@v, @v, @v)");
    eventually("the replica is cloned", LIMIT, is_empty);
}

fn an_idle_session_holds_a_lock(demo: &Demo, primary: &str) {
    demo.sh(primary, "systemd-run -q -u locker sh -c '(echo \"FLUSH TABLES WITH READ LOCK;\"; sleep 90) | mariadb'");
    await_code(demo, "status", "database-locked-by");
    demo.sh(primary, "systemctl stop locker");
}

/// No heartbeat is written while the agents are stopped, so the next one applies without an error.
fn a_healthy_replica_skips_a_transaction(demo: &Demo, primary: &str) {
    let replica = &demo.roles().2;
    demo.run(&["db", "pause"]).expect(0);
    HOSTS.iter().for_each(|host| drop(demo.sh(host, "systemctl stop quorate-agent")));
    let last_heartbeat = sql(demo, primary, "SELECT @@gtid_binlog_pos");
    sql(demo, replica, &format!("DO MASTER_GTID_WAIT('{}'); STOP SLAVE", last_heartbeat.trim()));
    let position = sql(demo, primary, "INSERT INTO unlogged VALUES (3); SELECT @@last_gtid");
    sql(demo, primary, "INSERT INTO unlogged VALUES (4)");
    sql(demo, replica, &format!("SET GLOBAL gtid_slave_pos = '{}'; START SLAVE", position.trim()));
    HOSTS.iter().for_each(|host| drop(demo.sh(host, "systemctl start quorate-agent")));
    demo.run(&["db", "resume"]).expect(0);
    let rows = "mariadb -NBe 'SELECT id FROM platform.unlogged'";
    eventually("the replica is cloned", LIMIT, || demo.try_sh(replica, rows).1 == "1\n2\n3\n4\n");
}

fn replication_is_restarted_without_a_skip(demo: &Demo, _primary: &str) {
    let replica = &demo.primary_and_sync().1;
    let data_file_id = || demo.sh(replica, "stat -c '%i %w' /var/lib/mysql/ibdata1");
    let before = data_file_id();
    // The agent may restart replication first.
    demo.try_sh(replica, "mariadb -e 'STOP SLAVE; START SLAVE'; sleep 3");
    demo.wait_for_recovery("the audit finds no gap");
    assert_eq!(data_file_id(), before);
}

/// A replica ignores events with its own server ID.
fn server_ids_are_changed(demo: &Demo, _primary: &str) {
    for host in HOSTS {
        let id = sql(demo, host, "SELECT @@GLOBAL.server_id; SET GLOBAL server_id = 1");
        eventually("the ID is restored", LIMIT, || sql(demo, host, "SELECT @@GLOBAL.server_id") == id);
    }
    await_code(demo, "history", "server_id");
}

fn a_replica_is_delayed(demo: &Demo, _primary: &str) {
    let replica = &demo.roles().2;
    let delay = "mariadb -e 'STOP SLAVE; CHANGE MASTER TO MASTER_DELAY = 3600; START SLAVE'";
    eventually("the delay is set", LIMIT, || demo.try_sh(replica, delay).0 == 0);
    await_code(demo, "history", "MASTER_DELAY");
}

fn a_table_is_dropped_on_a_replica(demo: &Demo, _primary: &str) {
    let replica = &demo.roles().2;
    sql(demo, replica, "DROP TABLE IF EXISTS wide");
    eventually("the replica is cloned", LIMIT, || demo.try_sh(replica, "mariadb -e 'DESC platform.wide'").0 == 0);
}

fn binlog_files_are_deleted(demo: &Demo, primary: &str) {
    demo.sh(primary, "rm /var/lib/mysql/mariadb-bin.0*");
    await_code(demo, "history", "history-log-file-deleted");
    eventually("the index lists only existing files", LIMIT, || {
        demo.try_sh(primary, "cd /var/lib/mysql && xargs ls < mariadb-bin.index").0 == 0
    });
    demo.try_sh(&demo.roles().2, "mariadb -e 'STOP SLAVE; START SLAVE'; sleep 2");
}

fn the_binlog_index_is_deleted_too(demo: &Demo, primary: &str) {
    demo.sh(primary, "rm /var/lib/mysql/mariadb-bin.*");
    let restarts =
        || demo.run(&["history", "--json"]).json()["events"].to_string().matches("history-log-restarted").count();
    eventually("the log is restarted again", LIMIT, || restarts() > 1);
}

fn a_replica_misses_a_heartbeat(demo: &Demo, primary: &str) {
    let replica = &demo.roles().2;
    demo.run(&["db", "pause"]).expect(0);
    sql(demo, replica, "DO SLEEP(1); STOP SLAVE; DO SLEEP(3)");
    let position = sql(demo, primary, "SELECT @@gtid_binlog_pos");
    sql(demo, replica, &format!("SET GLOBAL gtid_slave_pos = '{}'; START SLAVE", position.trim()));
    eventually("the applier stops", LIMIT, || sql(demo, replica, "SHOW SLAVE STATUS").contains("quorate.log_chain"));
    demo.run(&["db", "resume"]).expect(0);
}

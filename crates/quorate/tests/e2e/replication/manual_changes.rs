//! Manual changes to a running database, after which every server responds but clients are blocked or their writes are
//! at risk.

use std::time::Duration;

use crate::messages::{Expected, Says, msg};
use crate::support::{CommandOutput, Demo, HOSTS, eventually};

const REPLICATION: &str = include_str!("../../../../../examples/replication.yaml");
const LIMIT: Duration = Duration::from_secs(90);

fn sql(demo: &Demo, host: &str, statement: &str) -> String {
    demo.sh(host, &format!("mariadb -NBe \"{statement}\" platform"))
}

#[track_caller]
fn await_status(demo: &Demo, code: i32, expected: &[impl Into<Expected> + Clone + std::fmt::Debug]) {
    eventually(&format!("status says {expected:?}"), LIMIT, || {
        let status = demo.run(&["status"]);
        status.code == code && expected.iter().all(|text| status.stdout.says(text.clone()))
    });
}

#[test]
fn write_blocking_galera_members_are_reported() {
    let demo = Demo::deployed("e2e-hindered");
    let writer = &demo.galera_writer();
    let others: Vec<_> = HOSTS.into_iter().filter(|host| host != writer).collect();

    sql(&demo, writer, "SET GLOBAL innodb_flush_log_at_trx_commit = 2, GLOBAL wsrep_osu_method = RSU");
    sql(&demo, writer, "SET GLOBAL wsrep_provider_options = 'pc.ignore_sb=true;pc.weight=3'");
    let settings = "SELECT @@innodb_flush_log_at_trx_commit, @@wsrep_osu_method, \
        @@wsrep_provider_options LIKE '%pc.ignore_sb = false%pc.weight = 1;%'";
    eventually("the settings are restored", LIMIT, || sql(&demo, writer, settings) == "1\tTOI\t1\n");
    eventually("the history records that", LIMIT, || demo.run(&["history"]).stdout.contains("pc.weight"));

    sql(&demo, others[0], "SET GLOBAL read_only = ON");
    sql(&demo, others[1], "SET GLOBAL wsrep_reject_queries = ALL");
    await_status(&demo, 3, &["SET GLOBAL read_only = OFF", "SET GLOBAL wsrep_reject_queries = NONE"]);
    demo.run(&["node", "ok-to-stop", writer]).expect(1);
    for host in &others {
        demo.sh(host, "mariadb -e 'SET GLOBAL read_only = OFF, GLOBAL wsrep_reject_queries = NONE'");
    }
    demo.wait_for_recovery("all could write");

    let dump = "systemd-run -q -u dump mariadb -e 'FLUSH TABLES WITH READ LOCK; DO SLEEP(90)'";
    others.iter().for_each(|host| drop(demo.sh(host, dump)));
    eventually("locked members cannot replace the writer", LIMIT, || {
        demo.run(&["node", "ok-to-stop", writer]).code != 0
    });
    await_status(&demo, 3, &[msg!("note-galera-locked")]);
    let unlock = "SELECT CONCAT('KILL ', ID, ';') FROM information_schema.PROCESSLIST WHERE STATE = 'User sleep'";
    others.iter().for_each(|host| drop(sql(&demo, host, sql(&demo, host, unlock).trim())));
    demo.wait_for_recovery("the locks are released");

    let locker = others[0];
    // Without this daemon, the member is not quarantined.
    demo.sh(locker, "systemctl stop quorate-galera-recover");
    sql(&demo, locker, "CREATE TABLE t (id SERIAL)");
    let start =
        |host, script: &str| demo.sh(host, &format!("systemd-run --quiet sh -c \"{script} | mariadb platform\""));
    start(locker, "echo 'LOCK TABLES t READ; DO SLEEP(600)'");
    let session = || sql(&demo, locker, "SELECT ID FROM information_schema.PROCESSLIST WHERE STATE = 'User sleep'");
    eventually("the table is locked", LIMIT, || !session().is_empty());
    sql(&demo, writer, "SET wsrep_sync_wait = 1; SELECT * FROM t");
    start(writer, "yes 'INSERT INTO t VALUES ();' | head -n 100");
    await_status(&demo, 4, &[msg!("note-held-up", host = locker)]);
    // The wait state has a different name while `mariadb-upgrade` runs, as it does after a full state transfer.
    let waits = "SELECT STATE FROM information_schema.PROCESSLIST WHERE USER = 'system user' AND STATE LIKE 'Waiting%' \
        ORDER BY STATE LIKE '%commit%', TIME_MS DESC LIMIT 1";
    eventually("status says what it waits for", LIMIT, || {
        demo.run(&["status"]).stdout.contains(&format!("({})", sql(&demo, locker, waits).trim()))
    });
    demo.sh(locker, "systemctl start quorate-galera-recover");
    await_status(&demo, 3, &[msg!("note-galera-applier-locked")]);
    eventually("the others accept writes", LIMIT, || sql(&demo, writer, "SELECT COUNT(*) FROM t") == "100\n");
    sql(&demo, locker, &format!("KILL {}", session()));
    demo.wait_for_recovery("writes go on");

    sql(&demo, locker, "SET GLOBAL wsrep_on = OFF");
    await_status(&demo, 3, &[msg!("note-galera-was-switched-off")]);
    sql(&demo, locker, "SET GLOBAL wsrep_on = ON");
    await_status(&demo, 3, &[msg!("note-galera-was-switched-off"), "/var/lib/mysql/grastate.dat".into()]);
    demo.sh(locker, "systemctl stop mariadb && rm /var/lib/mysql/grastate.dat && systemctl start mariadb");
    demo.wait_for_recovery("it has a new copy");
}

#[test]
fn replicas_that_lack_writes_are_reported_and_not_promoted() {
    let demo = Demo::deployed_as("e2e-lacking", REPLICATION, HOSTS.len());
    sql(&demo, demo.primary(), "CREATE TABLE t (id INT PRIMARY KEY)");
    a_replication_filter_is_set(&demo);
    a_write_cannot_be_applied(&demo);
    the_primarys_port_is_blocked(&demo);
    a_replica_is_cut_off_from_the_primary(&demo);
    an_agent_is_stopped(&demo);
}

#[track_caller]
fn await_rows_on_all_hosts(demo: &Demo, rows: &str) {
    for host in HOSTS {
        eventually("the host has the rows", LIMIT, || {
            demo.try_sh(host, "mariadb -NBe 'SELECT * FROM platform.t'").1 == rows
        });
    }
    demo.wait_for_recovery("all follow");
}

fn a_replication_filter_is_set(demo: &Demo) {
    let (primary, replica) = demo.primary_and_sync();
    // The agent restarts stopped replication, and a filter can be set only while it is stopped.
    let set = "STOP SLAVE SQL_THREAD; SET GLOBAL replicate_wild_ignore_table = 'platform.%'; START SLAVE";
    eventually("it is set", LIMIT, || demo.try_sh(&replica, &format!("mariadb -e \"{set}\"")).0 == 0);
    sql(demo, &primary, "INSERT INTO t VALUES (1)");
    await_status(demo, 3, &["replicate_wild_ignore_table=platform.%"]);
    assert_ne!(demo.run(&["db", "switchover", "--to", &replica]).code, 0);
    eventually("another host is synchronous", LIMIT, || {
        demo.db_status()["record"]["sync"].as_array().is_some_and(|sync| sync.len() == 1 && sync[0] != *replica)
    });
    let unset = "test -e /var/lib/mysql/quorate-filtered && mariadb -e \"SET GLOBAL replicate_wild_ignore_table = ''\"";
    eventually("it is removed", LIMIT, || demo.try_sh(&replica, unset).0 == 0);
    eventually("the data are copied", LIMIT, || demo.try_sh(&replica, "test -d /var/lib/mysql/.quorate-old").0 == 0);
    await_rows_on_all_hosts(demo, "1\n");
}

fn a_write_cannot_be_applied(demo: &Demo) {
    let (primary, replica) = demo.primary_and_sync();
    sql(demo, &replica, "SET sql_log_bin = 0; INSERT INTO t VALUES (2)");
    sql(demo, &primary, "INSERT INTO t VALUES (2), (3)");
    await_status(demo, 3, &["Duplicate entry", &format!("quorate db reinit {replica}")]);
    // The applier is restarted every second, and briefly looks healthy each time.
    for _ in 0..10 {
        assert_ne!(demo.status().code, 0);
    }
    demo.run(&["db", "reinit", &replica, "--yes"]).expect(0);
    await_rows_on_all_hosts(demo, "1\n2\n3\n");
}

fn drop_incoming(demo: &Demo, host: &str, packets: &str) {
    let chain = "add table inet trial; add chain inet trial in { type filter hook input priority 0; }";
    demo.sh(host, &format!("nft '{chain}; add rule inet trial in iifname != lo {packets} drop'"));
}

fn the_primarys_port_is_blocked(demo: &Demo) {
    let old = demo.primary();
    let block_port = |host| drop_incoming(demo, host, "tcp dport 3306");
    block_port(old);
    eventually("clients are served by another host", LIMIT, || demo.unresponsive_endpoints(&demo.cluster()).is_empty());
    assert_ne!(demo.primary(), old);
    HOSTS.into_iter().for_each(block_port);
    eventually("a primary that serves nobody is no success", LIMIT, || {
        let status = demo.run(&["db", "status", "--json"]);
        status.code == 4 && status.json()["unserved"][0].is_object()
    });
    HOSTS.iter().for_each(|host| drop(demo.sh(host, "nft delete table inet trial")));
    demo.wait_for_recovery("it is reached again");
}

/// No write waits for the asynchronous replica, so there is no other symptom.
fn a_replica_is_cut_off_from_the_primary(demo: &Demo) {
    let (primary, _, third) = demo.roles();
    drop_incoming(demo, &third, "tcp sport 3307");
    let expected = msg!("note-replication-not-receiving", leader = primary);
    await_status(demo, 3, &[&expected]);
    let status = demo.run(&["db", "status"]).expect(3).stdout;
    assert!(status.says(&expected), "{status}");
    demo.run(&["db", "switchover", "--to", &third]).expect(1);
    demo.sh(&third, "nft delete table inet trial");
    demo.wait_for_recovery("it is connected again");
}

fn an_agent_is_stopped(demo: &Demo) {
    let (primary, replica, third) = demo.roles();
    let replaced = || demo.db_status()["record"]["sync"] == serde_json::json!([third]);
    demo.sh(&replica, "systemctl stop quorate-agent");
    assert!(demo.run(&["node", "ok-to-stop", &primary]).code == 1 || replaced(), "no replica could take over");
    eventually("the other replica is synchronous", LIMIT, replaced);
    // The former synchronous replica may still receive writes, and the primary must ignore its acknowledgements.
    drop_incoming(demo, &third, "tcp sport 3307");
    sql(demo, &primary, "INSERT INTO t VALUES (4)");
    let waits = sql(demo, &primary, "SELECT @@GLOBAL.rpl_semi_sync_master_enabled");
    assert_eq!(waits, "0\n", "the write was acknowledged by a replica that is not recorded as synchronous");
    demo.sh(&third, "nft delete table inet trial");
    demo.sh(&replica, "systemctl start quorate-agent");
    await_rows_on_all_hosts(demo, "1\n2\n3\n4\n");
}

#[test]
fn a_backup_on_a_replica_includes_all_earlier_writes() {
    let mut demo = Demo::with("e2e-lagging", REPLICATION, HOSTS.len());
    demo.add_backups(
        "    schemas:",
        "    backup: { to: { directory: { host: node3, path: /mnt/backup } } }\n    schemas:",
    );
    demo.sh("node3", "mkdir /mnt/backup");
    demo.apply().expect(0);
    if demo.primary() == "node3" {
        demo.run(&["db", "switchover"]).expect(0);
    }
    let primary = demo.primary();
    sql(&demo, primary, "CREATE TABLE t (id INT PRIMARY KEY)");
    sql(&demo, primary, "INSERT INTO t VALUES (1)");
    await_rows_on_all_hosts(&demo, "1\n");
    let sequence_number = wire::database::replication::gtid_sequence_sum;
    let write =
        |id: u8| sequence_number(&sql(&demo, primary, &format!("INSERT INTO t VALUES ({id}); SELECT @@last_gtid")));
    let back_up = |demo: &Demo, without_primary: bool| {
        let backup = demo.run(&["db", "backup", "--json"]).expect(0);
        assert_eq!(backup.stderr.says(msg!("note-backup-without-primary")), without_primary, "{}", backup.stderr);
        assert_eq!(demo.run(&["db", "backup", "--list"]).stdout.says(msg!("backup-may-lack")), without_primary);
        let backup = backup.json();
        sequence_number(backup["backup"]["record"]["gtid"].as_str().unwrap_or_else(|| panic!("{backup}")))
    };

    let lock = "BEGIN; SELECT * FROM t FOR UPDATE; DO SLEEP(8)";
    demo.sh("node3", &format!("systemd-run --quiet mariadb -e '{lock}' platform"));
    eventually("the replica is held up", LIMIT, || sql(&demo, "node3", "SHOW PROCESSLIST").contains("User sleep"));
    let written = write(2);
    assert!(back_up(&demo, false) >= written);

    sql(&demo, "node3", "SET sql_log_bin = 0; INSERT INTO t VALUES (3)");
    let written = write(3);
    let waiting = demo.spawn(&["db", "backup"]);
    await_status(&demo, 3, &["Duplicate entry"]);
    demo.run(&["db", "restore", "latest"]).expect(0);
    let refused = CommandOutput::from(waiting.wait_with_output().unwrap()).expect(1);
    assert!(refused.stderr.says(msg!("note-backup-replica-behind")), "{}", refused.stderr);
    sql(&demo, "node3", "SET sql_log_bin = 0; DELETE FROM t WHERE id = 3");
    assert!(back_up(&demo, false) >= written);
    await_rows_on_all_hosts(&demo, "1\n2\n3\n");

    // The last surviving copy needs a backup most.
    demo.lab.kill("node1").unwrap();
    demo.lab.kill("node2").unwrap();
    assert!(back_up(&demo, true) >= written);
    let restored = demo.run(&["db", "restore", "latest"]).expect(0).stderr;
    assert!(restored.says(msg!("note-restore-may-lack")), "{restored}");
}

#[test]
fn a_failed_reinit_keeps_the_replica_marked_as_diverged() {
    let demo = Demo::deployed_as("e2e-abandoned", REPLICATION, HOSTS.len());
    let (primary, replica) = demo.primary_and_sync();
    sql(&demo, &primary, "CREATE TABLE t (id INT PRIMARY KEY); INSERT INTO t VALUES (1)");
    eventually("the replica has the row", LIMIT, || {
        demo.try_sh(&replica, "mariadb -NBe 'SELECT id FROM platform.t'").1 == "1\n"
    });
    sql(&demo, &replica, "SET sql_log_bin = 0; DELETE FROM t");
    assert_ne!(demo.run(&["db", "verify"]).code, 0);

    demo.sh(&replica, "mv /usr/bin/mbstream /root");
    assert!(demo.run(&["db", "reinit", &replica, "--yes"]).expect(1).stderr.says(msg!("note-db-reinit-abandoned")));
    await_status(&demo, 3, &[msg!("note-replication-rows-differ")]);
    assert_ne!(demo.primary_and_sync().1, replica);
}

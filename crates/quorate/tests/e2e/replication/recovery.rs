//! Automatic recovery of a replicated database: a binary log that cannot be truncated, scheduled events, and a backup
//! host that is offline or whose server does not start.

use std::time::{Duration, Instant};

use crate::messages::{Says, msg};
use crate::support::{Demo, HOSTS, eventually};

const EXAMPLE: &str = include_str!("../../../../../examples/replication.yaml");
const LIMIT: Duration = Duration::from_secs(60);
const BACKUP_HOST: &str = "node3";

#[test]
fn a_replicated_database_recovers_automatically() {
    let mut demo = Demo::with("e2e-comes-back", EXAMPLE, HOSTS.len());
    let backup = "backup: { to: { directory: { host: node3, path: /srv/backup } }, binlogEvery: 1 }";
    demo.add_backups(
        "    schemas:\n",
        &format!("    settings: {{ event_scheduler: ON }}\n    {backup}\n    schemas:\n"),
    );
    demo.sh(BACKUP_HOST, "mkdir /srv/backup");
    demo.apply().expect(0);
    binlog_cannot_be_truncated(&mut demo);
    memory_table_reads_do_not_diverge_a_replica(&demo);
    scheduled_events_follow_the_primary(&mut demo);
    restores_writes_missed_by_the_backup_host(&mut demo);
    backup_host_server_fails(&demo);
    backup_directory_is_missing(&demo);
}

/// Waits for a primary. Also works while a host is down.
#[track_caller]
fn primary(demo: &Demo) -> String {
    let mut primary = None;
    eventually("a host is primary", LIMIT, || {
        primary = demo.db_status()["primary"].as_str().map(str::to_owned);
        primary.is_some()
    });
    primary.unwrap_or_default()
}

fn sql(demo: &Demo, host: &str, statement: &str) -> String {
    demo.sh(host, &format!("mariadb -NBe \"{statement}\" platform"))
}

/// A primary loses power with an unacknowledged transaction in its log, followed by `CREATE TABLE`. MariaDB cannot
/// truncate DDL from the log, so it no longer starts as a replica.
fn binlog_cannot_be_truncated(demo: &mut Demo) {
    let old = demo.primary();
    sql(demo, old, "CREATE TABLE tail (v INT)");
    demo.wait_for_recovery("before the loss");
    // Freeze the agent, because it also writes. No replica receives the following statements.
    let tail = r#"kill -STOP $(systemctl show -p MainPID --value quorate-agent); sleep 0.3
        nft 'add table inet trial; add chain inet trial out { type filter hook output priority 0; }; add rule inet trial out oifname != "lo" tcp sport 3307 drop'
        setsid sh -c 'mariadb platform -e "INSERT INTO tail VALUES (1)" & sleep 0.3; mariadb platform -e "CREATE TABLE never (v INT)"' >/dev/null 2>&1 </dev/null &
        until mariadb -e 'SHOW PROCESSLIST' | grep -q 'CREATE TABLE never'; do sleep 0.05; done; sleep 0.2"#;
    demo.sh(old, tail);
    demo.lab.kill(old).unwrap();
    eventually("another host is primary", LIMIT, || demo.db_status()["primary"].as_str().is_some_and(|p| p != old));
    demo.lab.start(old).unwrap();
    demo.wait_for_recovery("its data were copied again");
    let output = demo.sh(old, "journalctl -b -u mariadb -o cat | grep -c 'Cannot truncate the binary log' || true");
    assert_eq!(output.trim(), "1", "the failed start must not be retried");
    demo.sh(old, "test -d /var/lib/mysql/.quorate-old/platform");
    for host in HOSTS {
        assert_eq!(sql(demo, host, "SELECT COUNT(*) FROM tail; SHOW TABLES"), "0\ntail\n", "{host}");
    }
}

/// A restart empties MEMORY tables, and the server logs that when a session first opens one. A read on a replica must
/// not make it diverge.
fn memory_table_reads_do_not_diverge_a_replica(demo: &Demo) {
    let primary = primary(demo);
    sql(demo, &primary, "CREATE TABLE cached (v INT) ENGINE=MEMORY; INSERT INTO cached VALUES (1)");
    // After a crash, the last write to such a table is truncated from the log and fetched again. A later write prevents
    // that.
    sql(demo, &primary, "CREATE TABLE later (v INT); INSERT INTO later VALUES (1)");
    let replica = HOSTS.into_iter().find(|host| *host != primary).unwrap();
    eventually("the replica has the row", LIMIT, || {
        demo.try_sh(replica, "mariadb -NBe 'SELECT c.v + l.v FROM platform.cached c, platform.later l'").1 == "2\n"
    });
    let kill_server = "p=$(systemctl show -p MainPID --value mariadb); kill -KILL $p; while kill -0 $p 2>/dev/null; do sleep 0.05; done";
    demo.sh(replica, kill_server);
    eventually("the replica follows again", LIMIT, || {
        demo.try_sh(replica, "mariadb -e 'SHOW SLAVE STATUS\\G' | grep -q 'Slave_IO_Running: Yes'").0 == 0
    });
    assert_eq!(sql(demo, replica, "SELECT COUNT(*) FROM cached"), "0\n");
    let has_local_gtid = "SELECT @@gtid_binlog_pos LIKE CONCAT('%-', @@server_id, '-%')";
    assert_eq!(
        sql(demo, replica, has_local_gtid),
        "0\n",
        "{}",
        sql(demo, replica, "SELECT @@gtid_binlog_pos, @@server_id")
    );
    sql(demo, &primary, "DROP TABLE cached, later");
    demo.wait_for_recovery("the replica follows");
}

/// A scheduled event runs only on the current primary, and a disabled one stays disabled.
fn scheduled_events_follow_the_primary(demo: &mut Demo) {
    let every = "ON SCHEDULE EVERY 1 SECOND";
    let first = &primary(demo);
    sql(demo, first, "CREATE TABLE ticks (id SERIAL, host VARCHAR(64))");
    sql(demo, first, &format!("CREATE EVENT tick {every} DO INSERT INTO ticks (host) VALUES (@@hostname)"));
    sql(demo, first, &format!("CREATE EVENT off {every} DISABLE DO INSERT INTO ticks (host) VALUES ('off')"));
    let ticks = |demo: &Demo| {
        let primary = primary(demo);
        eventually(&format!("the event runs on {primary}"), LIMIT, || {
            let last = "SELECT COUNT(*) FROM ticks WHERE host = @@hostname AND id + 2 > (SELECT MAX(id) FROM ticks)";
            sql(demo, &primary, last).trim() == "2"
        });
        primary
    };
    assert_eq!(ticks(demo), *first);
    // This also holds for an event created just before the switchover.
    sql(demo, first, &format!("CREATE EVENT late {every} DO DO 0"));
    demo.run(&["db", "switchover"]).expect(0);
    let second = &ticks(demo);
    assert_ne!(first, second);
    demo.wait_for_recovery("the lead was handed over");
    demo.lab.kill(second).unwrap();
    eventually("another host is primary", LIMIT, || primary(demo) != *second);
    let third = &ticks(demo);
    demo.lab.start(second).unwrap();
    demo.wait_for_recovery("the lost host follows");
    std::thread::sleep(Duration::from_secs(3));
    assert_eq!(ticks(demo), *third);
    // The host changed twice, and two hosts never ran the event at the same time.
    let turns = "SELECT COUNT(*) FROM (SELECT host <> LAG(host) OVER (ORDER BY id) AS turn FROM ticks) t WHERE turn";
    assert_eq!(sql(demo, third, turns).trim(), "2");
    assert_eq!(sql(demo, third, "SELECT COUNT(*) FROM ticks WHERE host = 'off'").trim(), "0");
    let states = sql(demo, third, "SELECT name, status, definer FROM mysql.event ORDER BY name");
    assert_eq!(states, "late\tENABLED\troot@localhost\noff\tDISABLED\troot@localhost\ntick\tENABLED\troot@localhost\n");
    sql(demo, third, "DROP EVENT late; DROP EVENT off; DROP EVENT tick");
}

/// The host whose logs are archived was offline. Its next log starts with the writes that it missed.
fn restores_writes_missed_by_the_backup_host(demo: &mut Demo) {
    if demo.primary() == BACKUP_HOST {
        demo.run(&["db", "switchover"]).expect(0);
    }
    demo.run(&["db", "backup"]).expect(0);
    demo.lab.kill(BACKUP_HOST).unwrap();
    eventually("writes go on", LIMIT, || {
        let primary = demo.db_status()["primary"].as_str().map(str::to_owned);
        primary.is_some_and(|host| demo.try_sh(&host, "mariadb platform -e 'INSERT INTO tail VALUES (5)'").0 == 0)
    });
    std::thread::sleep(Duration::from_secs(1));
    let until = demo.sh("node1", "date -u '+%F %T'").trim().to_owned();
    std::thread::sleep(Duration::from_secs(2));
    sql(demo, &primary(demo), "INSERT INTO tail VALUES (6)");
    demo.lab.start(BACKUP_HOST).unwrap();
    demo.wait_for_recovery("the host that keeps the backups is back");
    demo.sh(BACKUP_HOST, "systemctl start quorate-binlogs");
    demo.run(&["db", "restore", "latest", "--until", &until, "--schema", "platform", "--as", "meanwhile", "--yes"])
        .expect(0);
    assert_eq!(sql(demo, &primary(demo), "SELECT v FROM meanwhile.tail").trim(), "5");
    sql(demo, &primary(demo), "DROP DATABASE meanwhile; DELETE FROM tail");
}

/// The backup host's server does not start. Every command reports the cause, `apply` does not hang, and new writes are
/// still archived.
fn backup_host_server_fails(demo: &Demo) {
    demo.run(&["db", "backup"]).expect(0);
    if demo.primary() == BACKUP_HOST {
        demo.run(&["db", "switchover"]).expect(0);
    }
    demo.sh(
        BACKUP_HOST,
        "printf '[mariadbd]\\nnonsense = 1\\n' > /etc/mysql/mariadb.conf.d/99-trial.cnf; kill -9 $(pidof mariadbd)",
    );
    let error = "/usr/sbin/mariadbd: unknown variable 'nonsense=1'*";
    let cause = msg!("note-replication-start-fails", error = error).on("node3");
    eventually("the cause is named", LIMIT, || demo.run(&["db", "status"]).stdout.says(&cause));
    let output = demo.run(&["status"]).expect(3).stdout;
    assert!(
        output.says(&cause) && output.contains(&format!("`quorate db reinit node3 --file {}`", demo.file().display())),
        "{output}"
    );

    let primary = demo.primary();
    sql(demo, primary, "INSERT INTO tail VALUES (7)");
    demo.sh(BACKUP_HOST, "systemctl start quorate-binlogs");
    let archived = demo.sh(BACKUP_HOST, "ls /srv/backup/demo/binlog");
    assert!(archived.lines().any(|host| host != BACKUP_HOST), "{archived}");
    let begun = Instant::now();
    let applied = demo.run(&["apply", "--yes"]).expect(1);
    // The only evidence that apply does not wait out the server's 600 s start timeout.
    assert!(begun.elapsed() < Duration::from_secs(180), "{:?}", begun.elapsed());
    let cause =
        msg!("note-replication-start-fails", error = error).or(msg!("note-database-not-started", error = error));
    assert!((applied.stdout.clone() + &applied.stderr).says(cause), "{applied:?}");

    demo.sh(BACKUP_HOST, "rm /etc/mysql/mariadb.conf.d/99-trial.cnf");
    let responds = || demo.try_sh(BACKUP_HOST, "mariadb -e 'SELECT 1'").0 == 0;
    eventually("the server starts by itself", LIMIT, responds);
    // The failed run is still incomplete.
    eventually("the run is named", LIMIT, || {
        let status = demo.status();
        status.code == 3 && status.stdout.says(msg!("note-run-not-ended")) && status.stdout.contains("/cluster.yaml`")
    });
    demo.apply().expect(0);
    demo.wait_for_recovery("all is well again");
    let load = ["db", "restore", "latest", "--until", "latest", "--schema", "platform", "--as", "rescued", "--yes"];
    demo.run(&load).expect(0);
    assert_eq!(sql(demo, &self::primary(demo), "SELECT v FROM rescued.tail").trim(), "7");
}

/// A missing backup directory is reported, and an empty directory at its path is not accepted instead.
fn backup_directory_is_missing(demo: &Demo) {
    // The directory also holds the etcd snapshots.
    let (list, file) =
        (demo.run(&["db", "backup", "--list", "--json"]).expect(0).json(), demo.state().join("etcd.snapshot"));
    assert_eq!(list["snapshots"].as_array().map(Vec::len), Some(1), "{list:#}");
    let name = list["snapshots"][0]["name"].as_str().unwrap();
    for args in [&["snapshot", "list"][..], &["snapshot", "save", file.to_str().unwrap(), "--backup", "latest"]] {
        let output = demo.run(args).expect(0).stdout;
        assert!(output.contains(name) && output.says(msg!("snapshot-by-this")), "{output}");
    }
    assert!(std::fs::metadata(&file).unwrap().len() > 20_000);
    demo.sh(BACKUP_HOST, "mv /srv/backup /srv/away");
    let output = demo.run(&["status"]).expect(3).stdout;
    assert!(output.says(msg!("note-backup-directory-gone", directory = "/srv/backup")), "{output}");
    demo.sh(BACKUP_HOST, "mkdir /srv/backup");
    let refused = demo.run(&["db", "backup"]).expect(1).stderr;
    assert!(refused.says(msg!("note-backup-directory-other", root = "/srv/backup/demo")), "{refused}");
    assert_eq!(demo.sh(BACKUP_HOST, "ls /srv/backup"), "", "nothing was written beneath the mount point");
    demo.sh(BACKUP_HOST, "rmdir /srv/backup; mv /srv/away /srv/backup");
    demo.wait_for_recovery("the next look finds the directory");
}

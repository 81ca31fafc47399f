//! Scheduled events on Galera run on the current writer, and a restore preserves them.

use std::time::Duration;

use crate::messages::{Says, msg};
use crate::support::{Demo, HOSTS, eventually};

const LIMIT: Duration = Duration::from_secs(60);
const BACKUP: &str = "    settings: { event_scheduler: ON }\n    backup: { to: { directory: { host: node3, path: /mnt/backup } } }\n    schemas:";

fn sql(demo: &Demo, host: &str, statement: &str) -> String {
    // Wait for any recent write on another member.
    let synced = "SET wsrep_sync_wait = 1; SELECT COUNT(*) INTO @rows FROM quorate.writer";
    demo.sh(host, &format!("mariadb -NBe \"{synced}; {statement}\" platform"))
}

/// The writer, according to a member other than `lost`.
fn writer(demo: &Demo, lost: &str) -> String {
    let observer = HOSTS.into_iter().find(|h| *h != lost).unwrap();
    demo.try_sh(observer, "mariadb -NBe 'SELECT host FROM quorate.writer'").1.trim().to_owned()
}

fn await_event_on(demo: &Demo, host: &str) {
    eventually(&format!("the event runs on {host}"), LIMIT, || {
        let last = "SELECT COUNT(*) FROM ticks WHERE host = @@hostname AND id + 20 > (SELECT MAX(id) FROM ticks)";
        sql(demo, host, last).trim().parse::<u32>().unwrap() >= 2
    });
}

#[test]
fn scheduled_events_run_on_the_writer_and_survive_a_restore() {
    let mut demo = Demo::fresh("e2e-events");
    demo.add_backups("    schemas:", BACKUP);
    demo.sh("node3", "mkdir /mnt/backup");
    demo.apply().expect(0);
    let first = writer(&demo, "");
    let every = "ON SCHEDULE EVERY 1 SECOND";
    sql(&demo, &first, "CREATE TABLE ticks (id SERIAL, host VARCHAR(64))");
    sql(&demo, &first, &format!("CREATE EVENT tick {every} DO INSERT INTO ticks (host) VALUES (@@hostname)"));
    sql(&demo, &first, &format!("CREATE EVENT off {every} DISABLE DO INSERT INTO ticks (host) VALUES ('off')"));
    await_event_on(&demo, &first);
    // The agents record an event within a second or two.
    std::thread::sleep(Duration::from_secs(5));
    demo.lab.kill(&first).unwrap();
    eventually("another member is the writer", LIMIT, || {
        let now = writer(&demo, &first);
        !now.is_empty() && now != first
    });
    let second = writer(&demo, &first);
    await_event_on(&demo, &second);
    demo.lab.start(&first).unwrap();
    demo.wait_for_recovery("the lost member is back");

    sql(&demo, &second, "ALTER DATABASE platform COMMENT 'the platform''s own'");
    demo.run(&["db", "backup"]).expect(0);
    sql(&demo, &second, "ALTER DATABASE platform COMMENT 'spoilt'");
    demo.run(&["db", "restore", "latest", "--schema", "platform", "--replace", "--yes"]).expect(0);
    let comment = "SELECT schema_comment FROM information_schema.schemata WHERE schema_name = 'platform'";
    assert_eq!(sql(&demo, &writer(&demo, ""), comment).trim(), "the platform's own");
    // Delete the rows that came from the backup.
    sql(&demo, &writer(&demo, ""), "DELETE FROM ticks WHERE host <> 'off'");
    await_event_on(&demo, &writer(&demo, ""));
    let off = sql(&demo, &second, "SELECT COUNT(*) FROM ticks WHERE host = 'off'");
    assert_eq!(off.trim(), "0", "a disabled event stays disabled");
    let running = HOSTS.map(|h| sql(&demo, h, "SELECT status FROM mysql.event WHERE name = 'tick'"));
    assert_eq!(running.iter().filter(|s| s.trim() == "ENABLED").count(), 1, "{running:?}");
    a_view_that_calls_a_package_fails_and_rolls_back_the_restore(&demo);
}

const PACKAGE: &str = "
CREATE DATABASE ora; USE ora; CREATE TABLE t (id INT PRIMARY KEY); INSERT INTO t VALUES (1), (2);
SET sql_mode = ORACLE;
DELIMITER $$
CREATE PACKAGE p AS FUNCTION one RETURN INT; END; $$
CREATE PACKAGE BODY p AS FUNCTION one RETURN INT AS BEGIN RETURN 1; END; END; $$
DELIMITER ;
CREATE VIEW v AS SELECT p.one() AS one, id FROM t;
";

/// The server's stored definition of a view that calls a package cannot recreate the view. The load therefore fails
/// after the package is loaded, and must be rolled back completely.
fn a_view_that_calls_a_package_fails_and_rolls_back_the_restore(demo: &Demo) {
    demo.sh("node1", &format!("mariadb <<'EOF'\n{PACKAGE}\nEOF"));
    demo.run(&["db", "backup"]).expect(0);
    let failed = demo.run(&["db", "restore", "latest", "--schema", "ora", "--as", "ora2", "--yes"]).expect(1);
    assert!(failed.stderr.says(msg!("note-backup-load-undone")), "{}", failed.stderr);
    let leftovers = "SELECT schema_name FROM information_schema.schemata WHERE schema_name REGEXP '^(quorate_|ora2)'";
    assert_eq!(sql(demo, "node1", leftovers), "");
}

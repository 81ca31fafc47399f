//! Restores of tables with triggers, foreign keys and stored programs.

use std::time::Duration;

use crate::messages::{Says, msg};
use crate::support::{Demo, HOSTS, eventually};

const LIMIT: Duration = Duration::from_secs(60);
const BACKUP: &str = "    backup: { to: { directory: { host: node3, path: /mnt/backup } } }\n    schemas:";
const SCHEMA: &str = r"CREATE DATABASE other; CREATE TABLE other.rates (id INT PRIMARY KEY);
    CREATE DATABASE shop COMMENT 'C:\\shop'; USE shop;
    CREATE TABLE users (id INT PRIMARY KEY); INSERT INTO users VALUES (1);
    CREATE TABLE orders (id INT PRIMARY KEY AUTO_INCREMENT, user INT DEFAULT 1, stamp INT NOT NULL DEFAULT 0,
        CONSTRAINT by_user FOREIGN KEY (user) REFERENCES users (id) ON DELETE CASCADE);
    CREATE FUNCTION one() RETURNS INT DETERMINISTIC RETURN 1;
    CREATE TRIGGER stamp BEFORE INSERT ON orders FOR EACH ROW SET NEW.stamp = one();
    CREATE VIEW rates AS SELECT id FROM other.rates;";
/// Prints the stamp of each acknowledged row, or the error. If the server retried an aborted statement, it would send the
/// result twice.
const CLIENT: &str = "nohup timeout 600 sh -c 'yes \"INSERT INTO shop.orders () VALUES () RETURNING stamp; DO SLEEP(0.005);\" \
                      | mariadb --init-command=\"SET wsrep_retry_autocommit = 0\" --force --unbuffered \
                      --skip-print-query-on-error -NB' >/tmp/seen 2>&1 & echo $! >/tmp/client";
/// Dumps the definitions, normalised: the repair of a failed `DROP TRIGGER` renames the table, which quotes its name.
const DEFINITIONS: &str = "mariadb-dump --no-data --routines --skip-comments shop \
                           | sed 's/ AUTO_INCREMENT=[0-9]*//; s/ ON `orders` / ON orders /'";

fn run_sql(demo: &Demo, host: &str, script: &str) {
    let done = demo
        .lab
        .exec_with_stdin(host, &["mariadb", "--comments", "--default-character-set=utf8mb4"], script.as_bytes())
        .unwrap();
    assert_eq!(done.code, 0, "{}", done.stderr);
}

/// Returns the deployed cluster and its Galera writer.
fn deploy(name: &str) -> (Demo, String) {
    let demo = Demo::fresh(name);
    demo.add_backups("    schemas:", BACKUP);
    demo.sh("node3", "mkdir /mnt/backup");
    demo.apply().expect(0);
    let writer = demo.galera_writer();
    (demo, writer)
}

#[test]
fn no_write_misses_a_trigger_during_a_restore_or_its_rollback() {
    let (demo, writer) = deploy("e2e-restore-triggers");
    run_sql(&demo, &writer, SCHEMA);
    demo.run(&["db", "backup"]).expect(0);
    demo.run(&["db", "restore", "latest", "--schema", "shop", "--as", "copy", "--yes"]).expect(0);
    let definitions = demo.sh(&writer, DEFINITIONS);
    let assert_state = |users: &str, definitions: &str| {
        for host in HOSTS {
            eventually(&format!("{host} has the tables and their definitions"), LIMIT, || {
                demo.sh(host, "mariadb -NBe 'SELECT COUNT(*) FROM shop.users'") == users
                    && demo.sh(host, DEFINITIONS) == definitions
                    && demo.sh(host, r"mariadb -NBe 'SHOW DATABASES' | grep -c ^quorate_ || true") == "0\n"
            });
        }
    };
    let restore = |args: &[&str]| demo.run(&[&["db", "restore", "latest", "--replace", "--yes"], args].concat());
    demo.sh(&writer, CLIENT);

    run_sql(&demo, &writer, "INSERT INTO shop.users VALUES (2)");
    restore(&["--schema", "shop"]).expect(0);
    assert_state("1\n", &definitions);
    restore(&["--table", "shop.orders"]).expect(0);
    assert_state("1\n", &definitions);

    // The backup's view cannot be created any more, which shows only after the swap.
    demo.run(&["db", "backup"]).expect(0);
    run_sql(&demo, &writer, "DROP VIEW shop.rates; DROP TABLE other.rates; INSERT INTO shop.users VALUES (2)");
    let definitions = demo.sh(&writer, DEFINITIONS);
    let undone = restore(&["--schema", "shop"]).expect(1);
    assert!(undone.stderr.says(msg!("note-backup-load-undone")), "{undone:?}");
    assert_state("2\n", &definitions);

    demo.sh(&writer, "kill $(cat /tmp/client)");
    let seen = demo.sh(&writer, "sed 's/ at line [0-9]*//' /tmp/seen | sort | uniq -c");
    println!("{seen}");
    // Galera aborts a statement that conflicts with DDL (1213).
    let is_expected = |line: &str| line.ends_with(" 1") || line.contains("ERROR 1205") || line.contains("ERROR 1213");
    assert!(seen.contains("Quorate is replacing this table") && seen.lines().all(is_expected), "{seen}");

    run_sql(
        &demo,
        &writer,
        "DROP TRIGGER shop.stamp; CREATE TRIGGER shop.stamp BEFORE DELETE ON shop.users FOR EACH ROW DO 1",
    );
    let refused = restore(&["--table", "shop.orders"]).expect(1);
    assert!(refused.stderr.says(msg!("note-restore-trigger-name-taken")), "{refused:?}");
}

const TRIGGERS: usize = 150;

/// Galera aborts a write for each `CREATE TRIGGER`, and some of those writes corrupt the table's cached triggers.
#[test]
fn all_triggers_are_restored_under_load_even_if_the_writer_is_killed() {
    let (mut demo, writer) = deploy("e2e-restore-busy");
    // The backups must be on another member.
    if writer == "node3" {
        demo.sh("node3", "systemctl restart mariadb");
        demo.wait_until_healthy();
    }
    let writer = demo.galera_writer();
    let create_trigger =
        |n| format!("CREATE TRIGGER t{n} BEFORE INSERT ON orders FOR EACH ROW SET NEW.stamp = NEW.stamp + 1;");
    let table = "CREATE DATABASE shop; USE shop; CREATE TABLE orders (id SERIAL, stamp INT NOT NULL DEFAULT 0);";
    run_sql(&demo, &writer, &(table.to_owned() + &(0..TRIGGERS).map(create_trigger).collect::<String>()));
    demo.run(&["db", "backup"]).expect(0);
    let definitions = demo.sh(&writer, DEFINITIONS);
    let assert_restored = |demo: &Demo, host: &str| {
        eventually(&format!("{host} has all triggers"), LIMIT, || demo.sh(host, DEFINITIONS) == definitions);
    };
    let restore = ["db", "restore", "latest", "--schema", "shop", "--replace", "--yes"];

    demo.sh(&writer, CLIENT);
    demo.run(&restore).expect(0);
    demo.sh(&writer, "kill $(cat /tmp/client)");
    HOSTS.iter().for_each(|host| assert_restored(&demo, host));
    assert_eq!(demo.sh(&writer, "grep -v ERROR /tmp/seen | sort -u"), format!("{TRIGGERS}\n"));

    // Without the CLI, the loading member cannot reach the writer.
    run_sql(&demo, &writer, "DROP TRIGGER shop.t0");
    let mut restoring = demo.spawn(&restore);
    let is_loading = "until systemctl is-active --quiet quorate-scratch; do sleep 0.01; done";
    let await_on =
        |host: &str, script: &str| demo.lab.exec(host, &["timeout", "120", "sh", "-c", script]).unwrap().code;
    assert_eq!(await_on("node3", is_loading), 0);
    restoring.kill().unwrap();
    restoring.wait().unwrap();
    assert_eq!(await_on("node3", "flock /run/quorate/backup.lock true"), 0);
    assert_eq!(demo.sh("node3", "mariadb -NBe 'SHOW DATABASES' | grep -c ^quorate_ || true"), "0\n");
    assert!(!demo.sh(&writer, DEFINITIONS).contains("TRIGGER t0 "));

    let restoring = demo.spawn(&restore);
    let is_half_done = "[ -e quorate_guard_*_insert.TRN -a -e t0.TRN -a ! -e t149.TRN -a ! -e quorate_old_*.frm ]";
    let wait = format!("cd /var/lib/mysql/shop; until {is_half_done}; do sleep 0.01; done");
    assert_eq!(await_on(&writer, &wait), 0);
    demo.lab.kill(&writer).unwrap();
    let restored = restoring.wait_with_output().unwrap();
    assert!(restored.status.success(), "{restored:?}");
    HOSTS.iter().filter(|host| **host != writer).for_each(|host| assert_restored(&demo, host));
}

/// Stored programs as users write them: with comments and schema-qualified names.
const PROGRAMS: &str =
    "CREATE DATABASE crm; CREATE TABLE crm.regions (id INT PRIMARY KEY); INSERT INTO crm.regions VALUES (1);
    CREATE DATABASE shop CHARACTER SET utf8mb4; USE shop; CREATE SEQUENCE ids INCREMENT BY 0;
    CREATE TABLE users (id INT PRIMARY KEY DEFAULT nextval(ids), name VARCHAR(9), region INT DEFAULT 1,
        FOREIGN KEY (region) REFERENCES crm.regions (id));
    INSERT INTO users (id) VALUES (7);
    CREATE TABLE crm.notes (id INT PRIMARY KEY, author INT, FOREIGN KEY (author) REFERENCES shop.users (id));
    CREATE TABLE log (name VARCHAR(9) PRIMARY KEY);
    CREATE TABLE old (id INT PRIMARY KEY, gone INT);
    CREATE TRIGGER broken BEFORE INSERT ON old FOR EACH ROW SET NEW.gone = 1;
    ALTER TABLE old DROP COLUMN gone;
    DELIMITER //
    CREATE TRIGGER shop.`记 录` AFTER INSERT ON shop.users FOR EACH ROW BEGIN /* 备注; */ -- it's kept
        INSERT INTO shop.log VALUES (NEW.name); END//
    CREATE PROCEDURE enroll(n VARCHAR(9)) BEGIN /* one */ INSERT INTO users (name) VALUES (n); END//
    CREATE DEFINER = gone@localhost FUNCTION orphan() RETURNS INT DETERMINISTIC RETURN 1//
    SET time_zone = '+08:00'//
    CREATE EVENT tidy ON SCHEDULE EVERY 1 DAY STARTS '2037-01-01' DISABLE DO BEGIN /* two */ DO 0; END//
    DELIMITER ;
    -- The manual's remedy for an application's event in another zone.
    SET time_zone = DEFAULT; CREATE EVENT e ON SCHEDULE AT '2037-01-01' DO DO 0; DROP EVENT e;
    CREATE USER caller; GRANT EXECUTE ON PROCEDURE shop.enroll TO caller;";
const DRIFT: &str = "USE shop; ALTER DATABASE shop CHARACTER SET latin1; DROP EVENT tidy; DROP TABLE log;
    CREATE OR REPLACE PROCEDURE enroll(n VARCHAR(9)) DO 0;";
const PROGRAM_TEXTS: &str = "mariadb --default-character-set=utf8mb4 -NBe \"SHOW CREATE PROCEDURE shop.enroll; \
    SHOW CREATE TABLE crm.notes; SHOW GRANTS FOR caller; SELECT body, time_zone FROM mysql.event WHERE db = 'shop'; \
    SELECT action_statement, database_collation FROM information_schema.triggers \
    WHERE trigger_schema = 'shop' AND event_object_table = 'users'\"";

#[test]
fn restored_stored_programs_keep_their_text_settings_and_grants() {
    let (demo, writer) = deploy("e2e-restore-programs");
    run_sql(&demo, &writer, PROGRAMS);
    demo.run(&["db", "backup"]).expect(0);
    assert!(demo.run(&["db", "verify"]).expect(0).stdout.says(msg!("note-db-verify-sequence")));
    let texts = demo.sh(&writer, PROGRAM_TEXTS);
    assert!(texts.contains("/* 备注; */") && texts.contains("KEY `author`"), "{texts}");
    let restore = |args: &[&str]| demo.run(&[&["db", "restore", "latest", "--yes"], args].concat()).expect(0).stdout;
    let query =
        |host: &str, sql: &str| demo.sh(host, &format!("mariadb --default-character-set=utf8mb4 -NBe \"{sql}\""));

    let copied = restore(&["--schema", "shop", "--as", "copy"]);
    for note in [msg!("note-restore-keys-left-out"), msg!("note-restore-programs-use-original")] {
        assert!(copied.says(note), "{copied}");
    }
    let schemas =
        "SELECT trigger_schema FROM information_schema.triggers WHERE event_object_table = 'users' ORDER BY 1";
    assert_eq!(query("node3", schemas), "copy\nshop\n");

    run_sql(&demo, &writer, DRIFT);
    restore(&["--table", "shop.log", "--table", "shop.users", "--replace"]);
    let replaced = restore(&["--schema", "shop", "--replace"]);
    for note in [
        msg!("note-restore-triggers-left-out", names = "broken"),
        msg!("note-restore-sequences-advanced", names = "`shop`.`ids`"),
        msg!("note-restore-definers-missing", names = "gone@localhost"),
    ] {
        assert!(replaced.says(note), "{replaced}");
    }
    assert!(!demo.run(&["db", "verify"]).expect(0).stdout.says(msg!("note-db-verify-sequence")));
    // The event's time zone must not leak into the other members' applier threads.
    let later =
        "CREATE TABLE crm.later (id INT PRIMARY KEY, at TIMESTAMP NULL DEFAULT '2030-01-01'); CALL shop.enroll('张')";
    run_sql(&demo, &writer, later);
    for host in HOSTS {
        eventually(&format!("{host} has the row"), LIMIT, || query(host, "SELECT * FROM shop.log") == "张\n");
        assert_eq!(demo.sh(host, PROGRAM_TEXTS), texts, "{host}");
        assert_eq!(query(host, "SELECT MAX(id) > 7 FROM shop.users"), "1\n");
    }
    demo.run(&["db", "verify"]).expect(0);
}

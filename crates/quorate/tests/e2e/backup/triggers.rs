//! A restore that replaces tables with triggers and named foreign keys, while a client writes to them.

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
/// Prints the stamp of each acknowledged row, or the error.
const CLIENT: &str = "nohup timeout 600 sh -c 'yes \"INSERT INTO shop.orders () VALUES () RETURNING stamp; DO SLEEP(0.005);\" \
                      | mariadb --force --unbuffered --skip-print-query-on-error -NB' >/tmp/seen 2>&1 & echo $! >/tmp/client";
const DEFINITIONS: &str = "mariadb-dump --no-data --routines --skip-comments shop | sed 's/ AUTO_INCREMENT=[0-9]*//'";

fn run(demo: &Demo, host: &str, script: &str) {
    let done = demo.lab.exec_with_stdin(host, &["mariadb"], script.as_bytes()).unwrap();
    assert_eq!(done.code, 0, "{}", done.stderr);
}

#[test]
fn no_write_misses_a_trigger_during_a_restore_or_its_rollback() {
    let demo = Demo::fresh("e2e-restore-triggers");
    demo.add_backups("    schemas:", BACKUP);
    demo.sh("node3", "mkdir /mnt/backup");
    demo.apply().expect(0);
    let writer = demo.galera_writer();
    run(&demo, &writer, SCHEMA);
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
    let restore = |what: &[&str]| demo.run(&[&["db", "restore", "latest", "--replace", "--yes"], what].concat());
    demo.sh(&writer, CLIENT);

    // Each restore takes a safety backup, which is then the latest one.
    run(&demo, &writer, "INSERT INTO shop.users VALUES (2)");
    restore(&["--schema", "shop"]).expect(0);
    assert_state("1\n", &definitions);
    restore(&["--table", "shop.orders"]).expect(0);
    assert_state("1\n", &definitions);

    // The backup's view cannot be created any more, which shows only after the swap.
    demo.run(&["db", "backup"]).expect(0);
    run(&demo, &writer, "DROP VIEW shop.rates; DROP TABLE other.rates; INSERT INTO shop.users VALUES (2)");
    let definitions = demo.sh(&writer, DEFINITIONS);
    let undone = restore(&["--schema", "shop"]).expect(1);
    assert!(undone.stderr.says(msg!("note-backup-load-undone")), "{undone:?}");
    assert_state("2\n", &definitions);

    demo.sh(&writer, "kill $(cat /tmp/client)");
    let seen = demo.sh(&writer, "sed 's/ at line [0-9]*//' /tmp/seen | sort | uniq -c");
    println!("{seen}");
    // Galera aborts a statement that is in the way of DDL (1213).
    let is_expected = |line: &str| line.ends_with(" 1") || line.contains("ERROR 1205") || line.contains("ERROR 1213");
    assert!(seen.contains("Quorate is replacing this table") && seen.lines().all(is_expected), "{seen}");

    run(
        &demo,
        &writer,
        "DROP TRIGGER shop.stamp; CREATE TRIGGER shop.stamp BEFORE DELETE ON shop.users FOR EACH ROW DO 1",
    );
    let refused = restore(&["--table", "shop.orders"]).expect(1);
    assert!(refused.stderr.says(msg!("note-restore-trigger-name-taken")), "{refused:?}");
}

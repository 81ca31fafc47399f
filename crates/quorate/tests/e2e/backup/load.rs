//! The loading host is lost while a restore replaces a live schema. Clients always see either the old or the new
//! tables, `status` reports the leftovers, and the same command completes the restore.

use std::time::Duration;

use crate::messages::{Says, msg};
use crate::support::cases::cases;
use crate::support::{Demo, HOSTS, eventually};

const LIMIT: Duration = Duration::from_secs(180);
const BACKUP: &str = "    backup: { to: { directory: { host: node3, path: /mnt/backup } } }\n    schemas:";
const RESTORE: [&str; 6] = ["db", "restore", "latest", "--schema", "shop", "--replace"];
/// Enough routines that recreating them leaves time to kill the host.
const ROUTINES: usize = 400;

/// Prints the phase of a load, on any database host.
const PHASE: &str = "for s in $(mariadb -NBe 'SHOW DATABASES' | grep -E 'quorate_(loading|replaced)_'); do \
                     mariadb -NBe \"SELECT phase FROM $s.quorate_restore WHERE part = 0\" 2>/dev/null; done";

/// Logs the results that a client sees, without consecutive duplicates.
const WATCH: &str = "nohup timeout 900 sh -c 'while :; do mariadb --skip-print-query-on-error -NBe \
                     \"SELECT (SELECT COUNT(*) FROM shop.orders), (SELECT COUNT(*) FROM shop.items)\" 2>&1; \
                     sleep 0.05; done | stdbuf -oL uniq >>/tmp/seen' >/dev/null 2>&1 & echo $! >/tmp/watch";

fn routines() -> String {
    (0..ROUTINES).map(|n| format!("CREATE PROCEDURE shop.p{n}() SELECT {n};\n")).collect()
}

fn run_sql(demo: &Demo, host: &str, script: &str) {
    let done = demo.lab.exec_with_stdin(host, &["mariadb"], script.as_bytes()).unwrap();
    assert_eq!(done.code, 0, "{}", done.stderr);
}

/// Whether the lost primary had no synchronous replica, because its replica lagged behind the load.
fn has_no_successor(demo: &Demo, host: &str) -> bool {
    let record = &demo.db_status()["record"];
    record["primary"] == host && record["sync"] == serde_json::json!([])
}

/// Kills the loading host during the load and during the table swap. `writer` returns the current writer.
fn lose_host_during_load(
    demo: &mut Demo,
    loader: &str,
    writer: &dyn Fn(&Demo) -> String,
    bring_back: &dyn Fn(&mut Demo, &str),
) {
    let observer = HOSTS.into_iter().find(|h| *h != loader && *h != writer(demo)).unwrap();
    let tables = "CREATE DATABASE shop; CREATE TABLE shop.orders (id INT PRIMARY KEY);
        CREATE TABLE shop.items (id INT PRIMARY KEY, FOREIGN KEY (id) REFERENCES shop.orders (id));
        CREATE TABLE shop.bulk (id INT PRIMARY KEY, v TEXT);
        INSERT INTO shop.bulk SELECT seq, REPEAT(MD5(seq), 20) FROM shop.seq_1_to_60000;
        CREATE TRIGGER shop.t BEFORE INSERT ON shop.orders FOR EACH ROW SET NEW.id = NEW.id;
        INSERT INTO shop.orders VALUES (1), (2); INSERT INTO shop.items VALUES (1), (2);\n";
    run_sql(demo, &writer(demo), &(tables.to_owned() + &routines()));
    demo.run(&["db", "backup"]).expect(0);
    let newer: String = (0..ROUTINES).map(|n| format!("DROP PROCEDURE IF EXISTS shop.p{n};\n")).collect::<String>()
        + "INSERT INTO shop.orders VALUES (3); INSERT INTO shop.items VALUES (3);\n";
    eventually("the witness has the tables", LIMIT, || {
        demo.try_sh(observer, "mariadb shop -e 'SELECT * FROM items'").0 == 0
    });

    for phase in cases(["loading", "changing"], 1) {
        run_sql(demo, &writer(demo), &newer);
        eventually("the witness has what is newer", LIMIT, || {
            demo.try_sh(observer, "mariadb -NBe 'SELECT COUNT(*) FROM shop.items'").1 == "3\n"
        });
        demo.sh(observer, WATCH);
        let restoring = demo.spawn(&[&RESTORE[..], &["--yes"]].concat());
        // A replica may see the phase too late. It can last less than a second, so poll on the host itself.
        let wait = format!("until {PHASE} | grep -q {phase}; do sleep 0.01; done");
        let waited = demo.lab.exec_with_stdin(loader, &["timeout", "180", "sh"], wait.as_bytes()).unwrap();
        assert_eq!(waited.code, 0, "the restore never reached the phase {phase}");
        demo.lab.kill(loader).unwrap();
        let interrupted = restoring.wait_with_output().unwrap();
        let stderr = String::from_utf8_lossy(&interrupted.stderr).into_owned();
        assert!(!interrupted.status.success() && stderr.says(msg!("note-restore-cut-off")), "{stderr}");
        // The leftovers are always reported, but are a fault only if clients may be affected.
        let expected_code = if phase == "loading" { "restore-left-loading" } else { "restore-" };
        eventually("status tells what is left", LIMIT, || {
            demo.run(&["status", "--json"]).stdout.contains(expected_code)
        });

        if phase == "changing" {
            // The backups are on the lost host, but no table may keep rejecting writes until it is back.
            let guards = "mariadb -NBe \"SHOW TRIGGERS FROM shop\" | cut -f1";
            eventually("the other hosts end the swap", LIMIT, || {
                let rerun = demo.run(&[&RESTORE[..], &["--yes"]].concat());
                assert_ne!(rerun.code, 0, "{rerun:?}");
                demo.try_sh(observer, guards).1 == "t\n" || has_no_successor(demo, loader)
            });
        }

        bring_back(demo, loader);
        eventually("all hosts are back", LIMIT, || {
            let health = demo.run(&["status", "--json"]).json();
            health["capabilities"].as_array().unwrap().iter().all(|c| c["margin"] == c["fullMargin"])
        });
        demo.run(&[&RESTORE[..], &["--yes"]].concat()).expect(0);
        assert_eq!(demo.sh(loader, "find /var/lib/quorate -maxdepth 1 -name scratch"), "");
        for host in HOSTS {
            let counts = "mariadb -NBe \"SELECT (SELECT COUNT(*) FROM shop.orders), (SELECT COUNT(*) FROM shop.items), \
                         (SELECT COUNT(*) FROM information_schema.triggers WHERE trigger_schema = 'shop'), \
                         (SELECT COUNT(*) FROM information_schema.routines WHERE routine_schema = 'shop')\"";
            eventually(&format!("{host} has all that was restored"), LIMIT, || {
                demo.try_sh(host, counts).1 == format!("2\t2\t1\t{ROUTINES}\n") && demo.try_sh(host, PHASE).1.is_empty()
            });
        }
        eventually("clients see the new tables", LIMIT, || demo.sh(observer, "cat /tmp/seen").contains("2\t2"));
        demo.sh(observer, "kill $(cat /tmp/watch)");
        let seen = demo.sh(observer, "cat /tmp/seen; rm /tmp/seen");
        println!("{phase}: clients saw {:?}", seen.lines().collect::<Vec<_>>());
        // Expected errors: the server has no quorum (1047), closes its sessions on a role change (1927, or a client
        // error from 2000 on), or Galera aborts a read that blocks a RENAME (1213). A successful read must return only
        // old or only new tables.
        let expected_errors = ["ERROR 1047", "ERROR 1213", "ERROR 1927", "ERROR 2"];
        let is_consistent =
            |line: &str| line == "3\t3" || line == "2\t2" || expected_errors.iter().any(|e| line.starts_with(e));
        assert!(seen.lines().all(is_consistent), "{phase}: {seen}");
    }
}

#[test]
fn a_schema_restore_is_atomic_for_clients_if_the_loading_host_is_killed() {
    let scenarios: [fn(); 2] = [galera, replicated];
    cases(scenarios, 1).iter().for_each(|scenario| scenario());
}

fn galera() {
    let mut demo = Demo::fresh("e2e-load-galera");
    demo.add_backups("    schemas:", BACKUP);
    demo.sh("node3", "mkdir /mnt/backup");
    demo.apply().expect(0);
    lose_host_during_load(&mut demo, "node3", &|_| "node2".to_owned(), &|demo, host| {
        demo.lab.start(host).unwrap();
    });
}

fn replicated() {
    let mut demo = Demo::with("e2e-load-replicated", include_str!("../../../../../examples/replication.yaml"), 3);
    demo.add_backups("    schemas:", BACKUP);
    demo.sh("node3", "mkdir /mnt/backup");
    demo.apply().expect(0);
    // Only node3 can read the backups, so it is the primary during the load, until it is killed.
    lose_host_during_load(&mut demo, "node3", &|demo| demo.primary_and_sync().0, &|demo, host| {
        let no_successor = has_no_successor(demo, host);
        demo.lab.start(host).unwrap();
        eventually("the host has a working server", LIMIT, || {
            if no_successor {
                return demo.db_status()["primary"] == host;
            }
            // MariaDB does not start if its log has DDL that no replica acknowledged, so reinitialize the host.
            demo.run(&["db", "reinit", host, "--yes"]).code == 0
        });
    });
}

//! Scenarios that an administrator or an application causes with SQL.

use std::time::{Duration, Instant};

use mysql::prelude::Queryable;

use super::scene::{LIMIT, Mode, Scene, wait};
use crate::support::writer::connect;
use crate::support::{HOSTS, eventually};

/// A former replica remembers its old position. Replicas must not skip the new transactions up to that position.
pub fn reset_binary_log(scene: &mut Scene) {
    let updates = |count| "UPDATE items SET n = n + 1 WHERE id = 1;".repeat(count);
    scene.sql(scene.writer, &updates(300));
    scene.switch_to_member();
    let position = scene.sql(scene.writer, "SELECT SUBSTRING_INDEX(@@gtid_binlog_pos, '-', -1)");
    scene.sql(scene.writer, "RESET MASTER");
    wait(15);
    eventually("the log passes its old position", LIMIT, || {
        // Late in a soak, the old position is too far away to reach.
        scene.try_sql(scene.find_writer(&HOSTS), &updates(position.parse::<usize>().unwrap().min(5000)))
    });
    scene.await_health();
    scene.cycle_power(&[scene.find_writer(&HOSTS)]);
}

/// The dump holds a global read lock while it waits for its reader.
pub fn dump_slowly(scene: &mut Scene) {
    let option = if scene.mode == Mode::Replication { "--master-data" } else { "--lock-all-tables" };
    let end = scene.demo.sh(scene.writer, &format!("mariadb-dump {option} platform | (sleep 15; tail -n 1)"));
    assert!(end.starts_with("-- Dump completed"), "the dump was interrupted");
}

pub fn hold_read_lock(scene: &mut Scene) {
    scene.sql(scene.writer, "FLUSH TABLES WITH READ LOCK; SELECT SLEEP(10)");
}

pub fn lock_heartbeat(scene: &mut Scene) {
    let table = if scene.mode == Mode::Galera { "writer" } else { "canary" };
    scene.try_sql(scene.writer, &format!("BEGIN; SELECT * FROM quorate.{table} FOR UPDATE; DO SLEEP(8)"));
}

/// Holds the lock for longer than the permitted write pause. Quorate may close the session.
pub fn lock_table_on_member(scene: &mut Scene) {
    let lock = "mariadb -NBn platform -e 'LOCK TABLES written READ; SELECT 1; SELECT SLEEP(18)'";
    assert!(scene.demo.try_sh(scene.member, lock).1.starts_with('1'), "the table was not locked");
}

/// A dump on the synchronous replica must not prevent its promotion.
pub fn promote_locked_replica(scene: &mut Scene) {
    let lock = "mariadb -e 'FLUSH TABLES WITH READ LOCK; DO SLEEP(60)'";
    scene.demo.sh(scene.member, &format!("systemd-run --quiet --collect {lock}; sleep 0.3"));
    scene.demo.lab.kill(scene.writer).unwrap();
    eventually("the history names the closed session", LIMIT, || {
        scene.history().to_string().contains("history-lock-holder-closed")
    });
}

/// Its row events take 800 MB.
pub fn commit_large_transaction(scene: &mut Scene) {
    let mut session = scene.connect(2 * LIMIT).unwrap();
    let prepare = [
        "CREATE OR REPLACE TABLE large (id INT PRIMARY KEY, payload LONGBLOB)",
        "INSERT INTO large SELECT seq, REPEAT(MD5(seq), 32768) FROM seq_1_to_20",
        "BEGIN",
    ];
    let updates = ["UPDATE large SET payload = REPEAT(MD5(LEFT(payload, 32)), 32768)"; 20];
    for statement in prepare.into_iter().chain(updates).chain(["COMMIT"]) {
        session.query_drop(statement).unwrap();
    }
}

pub fn alter_slowly(scene: &mut Scene) {
    let alter = |rows: u128| {
        let create = "CREATE OR REPLACE TABLE altered (id INT PRIMARY KEY); INSERT INTO altered SELECT seq + 10000";
        scene.sql(scene.writer, &format!("{create} FROM seq_1_to_{rows}"));
        let (started, slow) = (Instant::now(), "LENGTH(SHA2(REPEAT(id, 1000000), 512))");
        scene.sql(scene.writer, &format!("ALTER TABLE altered ADD n INT DEFAULT ({slow}), ALGORITHM=COPY"));
        started.elapsed().as_millis()
    };
    // A sample shows how many rows take this machine about 12 s.
    alter(30 * 12_000 / alter(30));
    if scene.mode == Mode::Galera {
        // Each member runs the statement itself, and the slowest one blocks writes again until it has finished.
        for host in HOSTS {
            scene.sql(host, "SET wsrep_sync_wait = 1; SELECT COUNT(n) FROM altered");
        }
    }
}

/// A rolling schema upgrade blocks only its own member. It is cancelled, so that the tables stay identical.
pub fn alter_on_member(scene: &mut Scene) {
    let alter = "SET wsrep_osu_method = RSU, max_statement_time = 12;
        ALTER TABLE items ADD slow INT DEFAULT (LENGTH(SHA2(REPEAT(id + 1000, 4000000), 512))), ALGORITHM=COPY";
    std::thread::scope(|scope| {
        scope.spawn(|| assert!(!scene.try_sql(scene.member, alter)));
        wait(5);
        scene.demo.status().expect(3);
    });
}

/// Each server computes different values. Rewriting the columns on the writer must be enough to repair that.
pub fn add_volatile_defaults(scene: &mut Scene) {
    let migration = "CREATE OR REPLACE TABLE migrated (id INT PRIMARY KEY); INSERT INTO migrated VALUES (1), (2), (3);
        ALTER TABLE migrated ADD created DATETIME(6) NOT NULL DEFAULT CURRENT_TIMESTAMP(6)";
    scene.sql(scene.writer, migration);
    if scene.mode == Mode::Replication {
        scene.sql(scene.writer, "ALTER TABLE migrated ADD token CHAR(36) NOT NULL DEFAULT (UUID())");
    }
    let original = scene.sql(scene.writer, "SELECT * FROM migrated");
    let found = scene.demo.run(&["db", "verify"]);
    let rewrite = "CREATE TABLE rewritten LIKE migrated; INSERT INTO rewritten SELECT * FROM migrated;
        DROP TABLE migrated; RENAME TABLE rewritten TO migrated";
    scene.sql(scene.writer, rewrite);
    eventually("the tables are identical", LIMIT, || scene.demo.run(&["db", "verify"]).code == 0);
    for host in HOSTS {
        assert_eq!(scene.sql(host, "SELECT * FROM migrated"), original, "{host}");
    }
    let column = if scene.mode == Mode::Replication { "token" } else { "created" };
    assert!(found.code == 3 && found.stdout.contains(column), "the column is not named: {found:?}");
}

pub fn flush_privileges(scene: &mut Scene) {
    scene.in_parallel(&HOSTS, "mariadb -e 'FLUSH PRIVILEGES'");
    wait(4);
}

pub fn run_conditional_ddl(scene: &mut Scene) {
    for statement in ["CREATE DATABASE IF NOT EXISTS platform", "DROP TABLE IF EXISTS missing"] {
        scene.sql(scene.member, statement);
        wait(3);
        scene.await_health();
    }
}

pub fn exhaust_connections(scene: &mut Scene) {
    let limit: usize = scene.sql(scene.writer, "SELECT @@max_connections").parse().unwrap();
    // Galera's load balancer would queue the last connections.
    let address = match scene.mode {
        Mode::Galera => scene.demo.lab.host(scene.writer).unwrap().address.to_string(),
        Mode::Replication => scene.demo.database_vip(),
    };
    let sessions: Vec<_> = (0..=limit).map(|_| connect(&address, &scene.password)).collect();
    assert!(sessions.iter().any(|it| it.as_ref().is_err_and(|error| error.to_string().contains("1040"))));
    wait(7);
    assert_eq!(scene.find_writer(&HOSTS), scene.writer);
    // `endpoint-unreached` would wrongly point to a firewall.
    let status = scene.demo.status().stdout;
    assert!(status.contains("database-connections-used-up") && !status.contains("endpoint-unreached"), "{status}");
}

pub fn verify_unusual_tables(scene: &mut Scene) {
    let tables = "CREATE OR REPLACE TABLE typed (id INT PRIMARY KEY, f FLOAT, j JSON, g GEOMETRY, c TEXT COMPRESSED,
            v DOUBLE AS (f * 2) VIRTUAL);
        INSERT INTO typed (id, f, j, g, c)
            SELECT seq, RAND(), JSON_ARRAY(seq), POINT(seq, RAND()), REPEAT(seq, 200) FROM seq_1_to_100;
        CREATE OR REPLACE TABLE versioned (id INT PRIMARY KEY, n INT) WITH SYSTEM VERSIONING;
        INSERT INTO versioned VALUES (1, 1); UPDATE versioned SET n = 2;
        CREATE OR REPLACE TABLE keyless (n INT); INSERT INTO keyless VALUES (1), (1), (NULL)";
    scene.sql(scene.writer, tables);
    let verified = scene.demo.run(&["db", "verify"]);
    scene.sql(scene.writer, "DROP TABLE typed, versioned, keyless");
    verified.expect(0);
}

pub fn set_read_only(scene: &mut Scene) {
    scene.sql(scene.writer, "SET GLOBAL read_only = 1");
    eventually("the application can write again", Duration::from_secs(30), || {
        let session = scene.connect(Duration::from_secs(2));
        session.and_then(|mut session| session.query_drop("UPDATE items SET n = n + 1 WHERE id = 1")).is_ok()
    });
    if scene.mode == Mode::Galera {
        scene.sql(scene.writer, "SET GLOBAL read_only = 0");
    }
}

pub fn drop_own_schema(scene: &mut Scene) {
    scene.sql(scene.writer, "DROP DATABASE quorate");
    wait(5);
}

pub fn make_new_sessions_read_only(scene: &mut Scene) {
    scene.in_parallel(&HOSTS, "mariadb -e 'SET GLOBAL tx_read_only = 1'");
    eventually("the setting is restored", Duration::from_secs(10), || {
        HOSTS.iter().all(|host| scene.sql(host, "SELECT @@GLOBAL.tx_read_only") == "0")
    });
}

/// The restarted agents open new sessions.
pub fn disable_autocommit(scene: &mut Scene) {
    let set = |value| scene.in_parallel(&HOSTS, &format!("mariadb -e 'SET GLOBAL autocommit = {value}'"));
    set(0);
    scene.demo.sh(scene.member, "systemctl restart quorate-agent");
    scene.demo.sh(scene.writer, "systemctl restart quorate-agent");
    wait(6);
    let status = scene.demo.status();
    set(1);
    status.expect(0);
}

/// Follows the usual advice for a member without quorum, although the other members still have one.
pub fn bootstrap_member(scene: &mut Scene) {
    let set = |option| format!("mariadb -e \"SET GLOBAL wsrep_provider_options = '{option}'\"");
    let write = "mariadb platform -e 'CREATE TABLE forked (id INT PRIMARY KEY)'";
    let (isolate, bootstrap) = (set("gmcast.isolate=1"), set("pc.bootstrap=YES"));
    scene.demo.sh(scene.member, &format!("{isolate} && sleep 7 && {bootstrap} && sleep 0.3 && {write}"));
    eventually("its data is replaced and kept", LIMIT, || {
        let script = "cd /var/lib/mysql && ls .quorate-old.sst/[0-9]*/platform/forked.ibd && ! ls platform/forked.ibd";
        scene.demo.try_sh(scene.member, script).0 == 0
    });
    scene.demo.sh(scene.member, "rm -r /var/lib/mysql/.quorate-old.sst");
    assert_eq!(scene.find_writer(&HOSTS), scene.writer);
}

/// The pause keeps the login broken until the restarted daemons have connected.
pub fn set_root_password(scene: &mut Scene) {
    scene.demo.run(&["db", "pause"]).expect(0);
    scene.sql(scene.writer, "ALTER USER root@localhost IDENTIFIED BY 'secret'");
    scene.in_parallel(&HOSTS, "sleep 1; systemctl try-restart quorate-agent 'quorate-galera-*'; sleep 3");
    scene.demo.run(&["db", "resume"]).expect(0);
    eventually("root needs no password", Duration::from_secs(20), || {
        HOSTS.iter().all(|host| scene.try_sql(host, "DO 1"))
    });
    scene.demo.sh(scene.writer, "runuser -u nobody -- mariadb -u root -psecret -e 'DO 1'");
}

pub fn stop_replica(scene: &mut Scene) {
    scene.sql(scene.member, "STOP SLAVE");
    wait(3);
}

/// The replica keeps acknowledging writes into the deleted file, and reports no error.
pub fn delete_relay_log(scene: &mut Scene) {
    scene.demo.sh(scene.member, "rm /var/lib/mysql/mariadb-relay.*");
    eventually("the replica has a new relay log", Duration::from_secs(20), || {
        scene.demo.try_sh(scene.member, "cd /var/lib/mysql && test -s $(tail -n 1 mariadb-relay.index || echo none)").0
            == 0
    });
}

pub fn set_filter(scene: &mut Scene) {
    scene.sql(scene.member, "SET GLOBAL replicate_ignore_db = 'unused'");
    eventually("status names the filter", LIMIT, || scene.demo.status().stdout.contains("replicate_ignore_db=unused"));
    scene.sql(scene.member, "SET GLOBAL replicate_ignore_db = ''");
}

pub fn disable_wsrep(scene: &mut Scene) {
    scene.sql(scene.writer, "SET GLOBAL wsrep_on = OFF");
    wait(6);
    scene.try_sql(scene.writer, "SET GLOBAL wsrep_on = ON");
    // The resync that `status` asks for. It would delete any write that only this member had acknowledged.
    scene.demo.sh(scene.writer, "systemctl stop mariadb && rm /var/lib/mysql/grastate.dat && systemctl start mariadb");
    eventually("the tables are identical", LIMIT, || scene.demo.run(&["db", "verify"]).code == 0);
}

//! Snapshots are exact and do not block the source's writers. Uses two real servers and no hosts.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::{JoinHandle, sleep, spawn};
use std::time::{Duration, Instant};

use host_import::handle_request_for;
use mysql::prelude::Queryable;
use wire::database::import::{ImportReply, ImportRequest, Options, Origin, Phase, Status, WorkerCommand};

use super::LIMIT;
use super::guards::{CUTOVER, Import};
use crate::support::eventually;
use crate::support::sql_server::{Engine, MYSQL_8_0, SqlServer};

/// Without a key, an event that is applied twice or not at all changes the count.
const LEDGER: &str = "CREATE TABLE shop.ledger (n INT)";
const ENTRY: &str = "INSERT INTO shop.ledger VALUES (1)";
/// Each transaction is logged 0.1 s before it commits, so that an unchanged position rarely matches the snapshot.
const SLOW_COMMITS: &str = "SET GLOBAL binlog_group_commit_sync_delay = 100000";
const MANUAL: WorkerCommand = WorkerCommand::ManualCutover { verify_all: false };

struct Writer {
    is_stopped: Arc<AtomicBool>,
    /// Returns the duration of the slowest write.
    thread: JoinHandle<Duration>,
}

impl Writer {
    fn start(server: &SqlServer, statement: &'static str, pause_ms: u64) -> Self {
        let (mut session, is_stopped) = (server.root().unwrap(), Arc::new(AtomicBool::new(false)));
        let flag = Arc::clone(&is_stopped);
        let thread = spawn(move || {
            let mut longest = Duration::ZERO;
            while !flag.load(Ordering::Relaxed) {
                let started = Instant::now();
                statement.split(';').for_each(|statement| session.query_drop(statement).unwrap());
                longest = longest.max(started.elapsed());
                sleep(Duration::from_millis(pause_ms));
            }
            longest
        });
        Self { is_stopped, thread }
    }

    #[track_caller]
    fn stop(self) {
        self.is_stopped.store(true, Ordering::Relaxed);
        let longest = self.thread.join().unwrap();
        assert!(longest < Duration::from_secs(2), "a write waited for {longest:?}");
    }
}

fn query_number(server: &SqlServer, query: &str) -> u64 {
    server.root().unwrap().query_first(query).unwrap().unwrap()
}

fn statement_count(server: &SqlServer, command: &str) -> u64 {
    let query = format!("SHOW GLOBAL STATUS LIKE 'Com\\_{command}'");
    server.root().unwrap().query_first::<(String, u64), _>(query).unwrap().unwrap().1
}

/// While this session exists, MySQL appears to commit without pause, so that a snapshot needs a lock.
fn simulate_load(server: &SqlServer) -> mysql::Conn {
    let mut session = server.root().unwrap();
    session.query_drop("SET gtid_next = 'ANONYMOUS'").unwrap();
    session
}

/// Returns the statement that kills the query.
fn start_long_query(server: &SqlServer) -> String {
    let mut session = server.root().unwrap();
    let id = session.connection_id();
    spawn(move || session.query_drop("SELECT SLEEP(600) FROM shop.ledger"));
    let running = "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE STATE = 'User sleep'";
    eventually("the query runs", LIMIT, || query_number(server, running) == 1);
    format!("KILL {id}")
}

/// A snapshot at the wrong position would have needed a repair.
#[track_caller]
fn assert_exact(import: &Import, status: &Status) {
    assert_eq!((status.phase, &status.error), (Phase::Done, &None));
    assert!(status.outcome.notes.iter().all(|note| note.code != "import-job-repaired"), "{:?}", status.outcome);
    let count = "SELECT COUNT(*) FROM shop.ledger";
    assert_eq!(query_number(&import.target, count), query_number(&import.source, count));
}

#[test]
fn the_import_does_not_block_source_writes_behind_a_long_mysql_query() {
    let import = Import::new(MYSQL_8_0);
    let source = &import.source;
    source.execute([LEDGER, ENTRY, SLOW_COMMITS]);
    let (kill, flushes) = (start_long_query(source), statement_count(source, "flush"));
    let writer = Writer::start(source, ENTRY, 20);
    import.follow();

    let (_busy, samples) = (simulate_load(source), statement_count(source, "show_open_tables"));
    import.send_command(WorkerCommand::Verify);
    eventually("the worker wants a lock", LIMIT, || statement_count(source, "show_open_tables") > samples + 50);
    assert_eq!(statement_count(source, "flush"), flushes);
    source.execute([kill.as_str()]);
    assert_eq!(import.await_command().error, None);
    writer.stop();
    assert!(statement_count(source, "flush") > flushes);
    assert_exact(&import, &import.run_command(CUTOVER));
}

#[test]
fn the_import_never_locks_a_mariadb_source() {
    let import = Import::new(Engine::MariaDb);
    let source = &import.source;
    source.execute([LEDGER, ENTRY]);
    let (_, writer) = (start_long_query(source), Writer::start(source, ENTRY, 1));
    import.follow();
    assert_eq!(import.run_command(WorkerCommand::Verify).error, None);
    writer.stop();
    assert_eq!((statement_count(source, "flush"), statement_count(source, "lock_tables")), (0, 0));
    assert_exact(&import, &import.run_command(CUTOVER));
}

#[test]
fn an_rds_source_is_cut_over_only_after_its_writes_have_stopped() {
    let import = Import::new(MYSQL_8_0);
    let source = &import.source;
    source.execute([
        LEDGER,
        "REVOKE ALL ON *.* FROM mover",
        "GRANT SELECT, SHOW VIEW, TRIGGER, EVENT, LOCK TABLES, PROCESS, REPLICATION SLAVE, REPLICATION CLIENT ON *.* TO mover",
        "CREATE DATABASE __recycle_bin__",
        "CREATE TABLE mysql.rds_heartbeat2 (id INT PRIMARY KEY, value BIGINT)",
        "CREATE TABLE mysql.rds_configuration (name VARCHAR(100), value VARCHAR(100))",
        "INSERT INTO mysql.rds_configuration VALUES ('binlog retention hours', NULL)",
    ]);
    let request = ImportRequest::Check {
        origin: Origin::Server(source.as_source("mover", "secret")),
        options: Options::default(),
    };
    let Ok(ImportReply::Checked(check)) = handle_request_for(&import.target.as_target(), request, &|| false) else {
        panic!()
    };
    assert!(check.follows && check.schemas == ["shop"], "{check:?}");
    for code in ["import-check-log-retention-rds", "import-check-cannot-stop-writes"] {
        assert!(check.findings.iter().any(|finding| finding.note.code == code), "{code}: {check:?}");
    }

    let (busy, writer) = (simulate_load(source), Writer::start(source, ENTRY, 5));
    import.follow();
    writer.stop();

    // The lock on `items` is granted, and must be released because the lock on `ledger` is not.
    let mut session = source.root().unwrap();
    ["BEGIN", ENTRY].into_iter().for_each(|statement| session.query_drop(statement).unwrap());
    let (kills, writer) =
        (statement_count(source, "kill"), Writer::start(source, "UPDATE shop.items SET price = price + 1", 5));
    import.send_command(WorkerCommand::Verify);
    eventually("the worker gives up a lock", LIMIT, || statement_count(source, "kill") > kills);
    session.query_drop("COMMIT").unwrap();
    assert_eq!(import.await_command().error, None);
    writer.stop();
    drop(busy);

    let heartbeat = "SET binlog_format = STATEMENT; \
         INSERT INTO mysql.rds_heartbeat2(id, value) values (1, 1) ON DUPLICATE KEY UPDATE value = value + 1";
    let (heartbeat, writer) = (Writer::start(source, heartbeat, 200), Writer::start(source, ENTRY, 500));
    let assert_cancelled = |command, code: &str| {
        let status = import.run_command(command);
        assert_eq!((status.phase, status.error.map(|error| error.code).as_deref()), (Phase::Following, Some(code)));
    };
    assert_cancelled(CUTOVER, "import-job-cannot-freeze");
    assert_cancelled(MANUAL, "import-job-writes-continue");
    writer.stop();

    ["BEGIN", ENTRY].into_iter().for_each(|statement| session.query_drop(statement).unwrap());
    assert_cancelled(MANUAL, "import-job-open-transaction");
    assert_eq!(import.run_command(WorkerCommand::Verify).error, None);
    session.query_drop("COMMIT").unwrap();
    let status = import.run_command(MANUAL);
    heartbeat.stop();
    assert_exact(&import, &status);
    assert!(status.outcome.notes.iter().any(|note| note.code == "import-job-still-writable"), "{:?}", status.outcome);
    source.execute([ENTRY]);
}

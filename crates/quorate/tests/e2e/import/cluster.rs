//! The target cluster of an import: runs its commands and reads its servers' data.

use std::process::Child;
use std::time::{Duration, Instant};

use mysql::prelude::Queryable;
use mysql::{Conn, OptsBuilder};
use wire::database::import::{Check, Phase, Status};

use super::LIMIT;
use super::contents::{Contents, Sql};
use super::source::{APP_PASSWORD, ROOT_PASSWORD, Source};
use super::workload::Workload;
use crate::support::{CommandOutput, Demo, eventually, timed};

pub struct Cluster {
    pub demo: Demo,
    /// The host whose server the checks read.
    pub writer: String,
}

/// The server on one host.
pub struct Member<'a>(pub &'a Demo, pub &'a str);

impl Sql for Member<'_> {
    fn try_query(&self, sql: &str) -> Result<Vec<String>, String> {
        let client = "PATH=$PATH:/opt/quorate/bin; mariadb -NBr --default-character-set=utf8mb4";
        let script = format!("SET time_zone = '+00:00'; {sql}");
        let output = self.0.lab.exec_with_stdin(self.1, &["sh", "-c", client], script.as_bytes()).unwrap();
        if output.ok() { Ok(output.stdout.lines().map(str::to_owned).collect()) } else { Err(output.stderr) }
    }
}

impl Sql for Cluster {
    fn try_query(&self, sql: &str) -> Result<Vec<String>, String> {
        Member(&self.demo, &self.writer).try_query(sql)
    }
}

impl Cluster {
    pub fn new(demo: Demo, writer: &str) -> Self {
        Self { demo, writer: writer.to_owned() }
    }

    /// Starts `quorate db ARGS --json`.
    pub fn spawn(&self, args: &[&str]) -> Child {
        let args = [&["db"], args, &["--json"]].concat();
        self.demo.command(&args).env("SOURCE_PASSWORD", ROOT_PASSWORD).spawn().unwrap()
    }

    #[track_caller]
    pub fn run(&self, args: &[&str]) -> CommandOutput {
        finish(self.spawn(args), &args.join(" "))
    }

    pub fn spawn_import(&self, origin: &str, options: &[&str]) -> Child {
        self.spawn(&[&["import", "--from", origin, "--password-env", "SOURCE_PASSWORD", "--yes"], options].concat())
    }

    #[track_caller]
    pub fn import(&self, origin: &str, options: &[&str]) -> CommandOutput {
        finish(self.spawn_import(origin, options), &format!("import {}", options.join(" ")))
    }

    #[track_caller]
    pub fn import_until_following(&self, origin: &str, options: &[&str]) -> Status {
        let status = status_of(self.import(origin, options));
        assert_eq!(status.phase, Phase::Following, "{status:?}");
        status
    }

    #[track_caller]
    pub fn check(&self, source: &Source, code: i32) -> Check {
        serde_json::from_value(self.import(&source.origin(), &["--check"]).expect(code).json()).unwrap()
    }

    #[track_caller]
    pub fn status(&self) -> Status {
        status_of(self.run(&["import", "--status"]))
    }

    /// All schemas except `quorate`, which stores the record of the last import.
    pub fn schemas(&self) -> Vec<String> {
        self.query("SHOW DATABASES WHERE `Database` <> 'quorate'")
    }

    /// The staging schema of `shop`.
    pub fn staged_shop(&self) -> Option<String> {
        let sql = "SELECT table_schema FROM information_schema.tables \
                   WHERE table_name = 'ledger' AND table_schema LIKE 'quorate\\_import%'";
        self.try_query(sql).ok()?.pop()
    }

    /// Waits until new writes have reached the staged tables.
    #[track_caller]
    pub fn catch_up(&self, source: &Source, workload: &Workload) {
        workload.assert_writes();
        let latest = source.value("SELECT MAX(id) FROM shop.ledger");
        eventually("the import follows the source", LIMIT, || {
            let arrived = |schema| self.try_query(&format!("SELECT id FROM {schema}.ledger WHERE id = {latest}")).ok();
            self.staged_shop().and_then(arrived).is_some_and(|rows| !rows.is_empty())
                && self.status().phase == Phase::Following
        });
    }

    /// Asserts that the binary log alone keeps the staged tables equal. A table comparison by the import would repair
    /// them, and hide a bug.
    #[track_caller]
    pub fn assert_follows(&self, source: &Source, workload: &Workload) {
        self.catch_up(source, workload);
        let snapshots = source.snapshot_count();
        workload.assert_writes();
        let _paused = workload.pause();
        let (staged, deferred) = (self.staged_shop().unwrap(), self.status().deferred);
        let count = |schema: &str| format!("SELECT COUNT(*) FROM {schema}.ledger");
        let entries = source.value(&count("shop"));
        eventually("the last write arrives", LIMIT, || self.value(&count(&staged)) == entries);
        let (mut copy, mut original) = (Contents::of_schema(self, &staged), Contents::of_schema(source, "shop"));
        copy.0.retain(|table, _| !deferred.iter().any(|id| id.table == *table));
        original.0.retain(|table, _| copy.0.contains_key(table));
        copy.assert_equals(&original);
        assert_eq!(source.snapshot_count(), snapshots, "{:?}", self.status());
    }

    /// Cuts over while the application writes. Returns the final status and the imported rows.
    #[track_caller]
    pub fn cut_over(&self, source: &Source, workload: &Workload, options: &[&str]) -> (Status, Contents) {
        let status = status_of(self.run(&[&["cutover", "--yes"], options].concat()));
        assert_eq!((status.phase, &status.error), (Phase::Done, &None));
        println!("{:?}: writes paused for {:?} ms", source.server.engine, status.outcome.pause_ms);
        workload.assert_refused();
        workload.assert_on(self);
        let contents = timed("read the source", || Contents::read(source));
        timed("read the cluster", || Contents::read(self)).assert_equals(&contents);
        self.assert_no_leftovers();
        (status, contents)
    }

    /// Exercises the account, the stored programs and the constraints through the virtual IP. This changes rows.
    #[track_caller]
    pub fn assert_application_works(&self) {
        let options = OptsBuilder::new().ip_or_hostname(Some(self.demo.database_vip())).db_name(Some("shop"));
        let mut app = Conn::new(options.user(Some("app")).pass(Some(APP_PASSWORD))).unwrap();
        let mut run = |sql: &str| match app.query_first::<String, _>(sql) {
            Ok(value) => value.unwrap_or_default(),
            Err(mysql::Error::MySqlError(error)) => format!("error {}", error.code),
            Err(error) => panic!("{sql}: {error}"),
        };
        for (sql, expected) in [
            ("INSERT INTO ledger VALUES (-1, '序')", ""),
            ("SELECT GROUP_CONCAT(note) FROM audit WHERE entry = -1", "序一二"),
            ("CALL greet('世界')", "你好; 世界"),
            ("SELECT with_tax(100)", "113.00"),
            ("INSERT INTO types (words) VALUES ('new')", ""),
            ("SELECT MAX(id) > 900 FROM types", "1"),
            ("INSERT INTO orders (id, customer) VALUES (-1000, 99)", "error 1452"),
            ("INSERT INTO orders (id, customer) VALUES (-1000, 9)", ""),
            ("DELETE FROM orders WHERE id = -1", ""),
            ("SELECT COUNT(*) FROM items WHERE order_id = -1", "0"),
            ("SELECT MAX(`编号`) FROM `商店`.`客户`", "9"),
            ("SELECT `姓名` FROM `商店`.`客户`", "error 1143"),
            ("DROP TABLE visits", "error 1142"),
        ] {
            assert_eq!(run(sql), expected, "{sql}");
        }
        self.assert_stored_programs();
    }

    #[track_caller]
    pub fn assert_stored_programs(&self) {
        let programs = self.query(
            "SELECT CONCAT_WS(' ', event_name, status, starts) FROM information_schema.events WHERE event_schema = 'shop'; \
             SELECT routine_name FROM information_schema.routines WHERE routine_schema = 'shop' ORDER BY 1; \
             SELECT trigger_name FROM information_schema.triggers WHERE trigger_schema = 'shop' \
             ORDER BY action_timing DESC, action_order",
        );
        let event = "purge_visits ENABLED 2037-01-01 00:00:00";
        assert_eq!(programs, [event, "greet", "with_tax", "stamp", "after_stamp", "record"]);
    }

    /// Asserts that no host keeps staged data, a worker or the source's password.
    #[track_caller]
    pub fn assert_no_leftovers(&self) {
        const TRACES: &str = "find /etc/systemd /run/systemd/units -name '*quorate-import*'; \
                              grep -rlF \"$1\" /etc /var/lib/quorate /var/log; \
                              find /var/lib/mysql -maxdepth 1 -name 'quorate_import*'";
        for host in self.demo.lab.hosts() {
            let deadline = Instant::now() + LIMIT / 2;
            let traces = || self.demo.lab.exec(&host.name, &["sh", "-c", TRACES, "sh", ROOT_PASSWORD]).unwrap().stdout;
            while let Some(leftovers) = Some(traces()).filter(|leftovers| !leftovers.is_empty()) {
                assert!(Instant::now() < deadline, "{}: {leftovers}", host.name);
                std::thread::sleep(Duration::from_millis(500));
            }
        }
    }

    /// Asserts that every member has these rows, by the test's comparison and by Quorate's.
    #[track_caller]
    pub fn assert_replicated(&self, contents: &Contents) {
        self.demo.wait_for_recovery("the cluster is healthy");
        self.demo.run(&["db", "verify"]).expect(0);
        for host in self.demo.lab.hosts().iter().filter(|host| host.name != self.writer) {
            Contents::read(&Member(&self.demo, &host.name)).assert_equals(contents);
        }
    }
}

/// Waits for a command. One that hangs fails the test with its output.
#[track_caller]
pub fn finish(mut child: Child, name: &str) -> CommandOutput {
    let deadline = Instant::now() + LIMIT;
    timed(name, || {
        while child.try_wait().unwrap().is_none() && Instant::now() < deadline {
            std::thread::sleep(Duration::from_millis(50));
        }
    });
    child.kill().unwrap();
    let result = CommandOutput::from(child.wait_with_output().unwrap());
    assert!(
        result.code >= 0 && !format!("{}{}", result.stdout, result.stderr).contains(ROOT_PASSWORD),
        "{name}: {result:?}"
    );
    result
}

/// Kills a command that must still be running.
#[track_caller]
pub fn kill(mut child: Child) {
    child.kill().unwrap();
    CommandOutput::from(child.wait_with_output().unwrap()).expect(-1);
}

#[track_caller]
pub fn status_of(result: CommandOutput) -> Status {
    serde_json::from_value(result.expect(0).json()).unwrap()
}

//! The cluster on which the scenarios run, with its hosts' roles at the start of the current one.

use std::ops::Range;
use std::time::Duration;

use lab::Options;
use mysql::Conn;
use runner::observe::facts::now_ms;

use crate::support::writer::connect_with_timeout;
use crate::support::{Demo, HOSTS, eventually, options};

pub const LIMIT: Duration = Duration::from_secs(120);
/// Longer than the permitted write pause, so that a cluster that only waits for the fault to end fails the test.
pub const FAULT_SECONDS: u64 = 20;

const GALERA: &str = include_str!("../../../../../examples/three-node.yaml");
const TABLES: &str = "CREATE TABLE written (v BIGINT UNSIGNED PRIMARY KEY, payload TEXT);
    CREATE TABLE items (id INT PRIMARY KEY, n INT, payload TEXT);
    INSERT INTO items SELECT seq, 0, REPEAT(MD5(seq), 64) FROM seq_1_to_2000";
const REMOVE_FAULTS: &str = "fsfreeze --unfreeze /var/lib/mysql; systemctl stop thaw.timer; rm -rf /var/lib/mysql/.filler; \
    systemctl kill -s CONT --kill-whom=main mariadb; systemctl start --no-block etcd quorate-agent";

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Mode {
    Replication,
    Galera,
}

pub struct Scene {
    pub demo: Demo,
    pub mode: Mode,
    pub password: String,
    pub writer: &'static str,
    /// Neither the writer nor the holder of the virtual IP. With replication, it is the synchronous replica.
    pub member: &'static str,
    started_ms: i64,
}

pub fn wait(seconds: u64) {
    std::thread::sleep(Duration::from_secs(seconds));
}

pub fn others(host: &str) -> Vec<&'static str> {
    HOSTS.into_iter().filter(|other| *other != host).collect()
}

fn with_data_disk(name: &str, file: &str, disk_mib: u32) -> Demo {
    let filesystems = vec![format!("/var/lib/mysql={disk_mib}M").parse().unwrap()];
    Demo::with_options(file, Options { filesystems, ..options(name, HOSTS.len()) })
}

impl Scene {
    pub fn deploy(mode: Mode) -> Self {
        let (name, file) = match mode {
            Mode::Replication => ("e2e-everyday-repl", include_str!("../../../../../examples/replication.yaml")),
            Mode::Galera => ("e2e-everyday-galera", GALERA),
        };
        let demo = with_data_disk(name, file, 4096);
        demo.apply().expect(0);
        Self::new(demo, mode)
    }

    pub fn deploy_galera_with_backups(name: &str, disk_mib: u32) -> Self {
        let demo = with_data_disk(name, GALERA, disk_mib);
        demo.add_backups("schemas:", "backup: { to: { directory: { path: /srv/backup } } }\n    schemas:");
        demo.sh("node3", "mkdir /srv/backup");
        demo.apply().expect(0);
        Self::new(demo, Mode::Galera)
    }

    /// The first three hosts of the deployed cluster must be the database's members.
    pub fn new(demo: Demo, mode: Mode) -> Self {
        let scene =
            Self { password: demo.password("platform"), demo, mode, writer: "", member: "", started_ms: now_ms() };
        scene.sql(scene.find_writer(&HOSTS), TABLES);
        eventually("all hosts have the tables, and record the history", LIMIT, || {
            let records = format!("grep -q '\"up\":[^]]*database' {}/*.jsonl", wire::history::DIRECTORY);
            HOSTS.iter().all(|host| scene.try_sql(host, "DESC items") && scene.demo.try_sh(host, &records).0 == 0)
        });
        scene
    }

    /// New failures within ten seconds of an incident's end are merged into it, and would get its cause.
    pub fn await_quiet(&self) {
        let mut ends = None;
        eventually("the earlier incidents are resolved", LIMIT, || {
            let history = self.history();
            let incidents = history["incidents"].as_array().unwrap().iter();
            ends = incidents.map(|it| it["endedMs"].as_i64()).collect::<Option<Vec<_>>>();
            ends.is_some()
        });
        let remaining_ms = ends.unwrap().into_iter().max().map_or(0, |end_ms| end_ms + 11_000 - now_ms());
        std::thread::sleep(Duration::from_millis(remaining_ms.try_into().unwrap_or(0)));
    }

    pub fn begin(&mut self) {
        self.writer = self.find_writer(&HOSTS);
        let sync = (self.mode == Mode::Replication).then(|| self.demo.primary_and_sync().1);
        let holder = self.demo.primary();
        let is_member = |host: &&str| *host != holder && sync.as_ref().is_none_or(|sync| sync == host);
        self.member = others(self.writer).into_iter().find(is_member).unwrap();
        self.started_ms = now_ms();
        println!("writer {}, virtual IP {holder}, member {}, {}", self.writer, self.member, self.since());
    }

    #[track_caller]
    pub fn find_writer(&self, among: &[&'static str]) -> &'static str {
        let (verdict, mut found) = (format!("{} verdict database", wire::PROGRAM), None);
        eventually("there is a writer", LIMIT, || {
            found = among.iter().copied().find(|host| self.demo.try_sh(host, &verdict).0 == 0);
            found.is_some()
        });
        found.unwrap()
    }

    pub fn switch_to_member(&mut self) {
        if self.mode == Mode::Galera {
            let others = Vec::from_iter(HOSTS.into_iter().filter(|host| *host != self.member)).join(",");
            self.demo.run(&["node", "drain", &others]).expect(0);
            self.demo.run(&["node", "undrain", &others]).expect(0);
        } else {
            self.demo.run(&["db", "switchover", "--to", self.member]).expect(0);
        }
        (self.writer, self.member) = (self.member, self.writer);
        self.await_health();
    }

    /// The hosts stay off for long enough that the others can fail over.
    pub fn cycle_power(&mut self, hosts: &[&str]) {
        self.demo.lab.kill_all(hosts).unwrap();
        wait(8);
        self.demo.lab.start_all(hosts).unwrap();
    }

    /// Runs statements as the database administrator.
    #[track_caller]
    pub fn sql(&self, host: &str, statements: &str) -> String {
        let output = self.run_sql(host, statements);
        assert!(output.ok(), "{host}: {}", output.stderr);
        output.stdout.trim().to_owned()
    }

    /// For statements that may fail, or whose session Quorate may close.
    pub fn try_sql(&self, host: &str, statements: &str) -> bool {
        let output = self.run_sql(host, statements);
        output.stderr.lines().filter(|line| line.starts_with("ERROR")).for_each(|line| println!("{host}: {line}"));
        output.ok()
    }

    fn run_sql(&self, host: &str, statements: &str) -> lab::Output {
        let client = ["timeout", "120", "mariadb", "-NB", "platform"];
        self.demo.lab.exec_with_stdin(host, &client, statements.as_bytes()).unwrap()
    }

    /// A session of the application.
    pub fn connect(&self, timeout: Duration) -> mysql::Result<Conn> {
        connect_with_timeout(&self.demo.database_vip(), &self.password, timeout)
    }

    pub fn in_parallel(&self, hosts: &[&str], script: &str) {
        std::thread::scope(|scope| hosts.iter().for_each(|host| drop(scope.spawn(|| self.demo.sh(host, script)))));
    }

    pub fn remove_faults(&mut self) {
        self.demo.lab.heal().unwrap();
        self.demo.lab.start_all(&HOSTS).unwrap();
        self.in_parallel(&HOSTS, REMOVE_FAULTS);
    }

    #[track_caller]
    pub fn await_health(&self) {
        eventually("the cluster is healthy", LIMIT, || self.demo.status().code == 0);
    }

    fn since(&self) -> String {
        format!("--since=@{}.{:03}", self.started_ms / 1000, self.started_ms % 1000)
    }

    pub fn history(&self) -> serde_json::Value {
        self.demo.run(&["history", "--json", &self.since()]).expect(0).json()
    }

    /// Formats periods as durations and offsets from the start of the scenario.
    pub fn describe(&self, periods: &[Range<i64>]) -> String {
        let seconds = |ms: i64| ms as f64 / 1000.0;
        let text = |it: &Range<i64>| {
            format!("{:.1} s at +{:.1}", seconds(it.end - it.start), seconds(it.start - self.started_ms))
        };
        format!("[{}]", Vec::from_iter(periods.iter().map(text)).join(", "))
    }

    pub fn print_history(&self) {
        self.print(&["history", &self.since()]);
    }

    fn print(&self, args: &[&str]) {
        let result = self.demo.run_to_completion(args);
        println!("--- {}\n{}{}", args.join(" "), result.stdout, result.stderr);
    }

    pub fn print_diagnostics(&self) {
        self.print(&["status"]);
        self.print(&["db", "status"]);
        self.print_history();
        let since = self.since();
        let journal = format!(
            "journalctl -u 'quorate-*' {since} -o short-precise --no-hostname | grep -v ' gluster' | cut -c 8-260"
        );
        for host in HOSTS {
            println!("--- {host}\n{}", self.demo.try_sh(host, &format!("{journal} | head -n 80")).1);
        }
    }
}

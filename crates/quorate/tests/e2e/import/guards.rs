//! A cutover is cancelled while the source could still change. Uses two real servers and no hosts.

use host_import::{handle_request_for, serve};
use mysql::prelude::Queryable;
use wire::database::import::{ImportReply, ImportRequest, Options, Origin, Phase, Status, WorkerCommand};

use super::LIMIT;
use crate::support::eventually;
use crate::support::sql_server::{Engine, MYSQL_8_0, SqlServer};

const FIXTURE: &str = "CREATE DATABASE shop; CREATE USER mover IDENTIFIED BY 'secret'; GRANT ALL ON *.* TO mover;
    CREATE TABLE shop.items (id INT PRIMARY KEY, price INT, twice INT AS (price * 2) STORED);
    INSERT INTO shop.items (id, price) VALUES (1, 1)";

pub const CUTOVER: WorkerCommand = WorkerCommand::Cutover { verify_all: false };

pub struct Import {
    pub source: SqlServer,
    pub target: SqlServer,
}

impl Import {
    /// Starts both servers, and loads `FIXTURE` into the source.
    pub fn new(engine: Engine) -> Self {
        let mut source = SqlServer::initialize(engine, std::net::Ipv4Addr::LOCALHOST);
        source.restart(&[
            "--log-bin=bin",
            "--server-id=7",
            "--binlog-format=ROW",
            "--binlog-row-image=MINIMAL",
            "--log-slave-updates",
        ]);
        source.execute(FIXTURE.split(';'));
        Self { source, target: SqlServer::on_loopback(Engine::MariaDb, &[]) }
    }

    fn following(engine: Engine) -> Self {
        let import = Self::new(engine);
        import.follow();
        import
    }

    /// Returns after the first copy.
    pub fn follow(&self) {
        self.follow_with(Options { skip_accounts: true, ..Options::default() });
    }

    fn follow_with(&self, options: Options) {
        let (target, login) = (self.target.as_target(), self.source.as_source("mover", "secret"));
        let id = self.request(ImportRequest::Begin { origin: Origin::Server(login.clone()), options }).id;
        std::thread::spawn(move || serve(&target, &id, Some(&login)));
        eventually("the import follows", LIMIT, || self.status().phase == Phase::Following);
        assert!(self.status().deferred.is_empty());
    }

    fn request(&self, request: ImportRequest) -> Status {
        match handle_request_for(&self.target.as_target(), request, &|| false).unwrap() {
            ImportReply::Status { status: Some(status), .. } => *status,
            other => panic!("{other:?}"),
        }
    }

    pub fn status(&self) -> Status {
        self.request(ImportRequest::Status)
    }

    pub fn send_command(&self, command: WorkerCommand) {
        self.request(ImportRequest::Order { id: self.status().id, order: command });
    }

    pub fn run_command(&self, command: WorkerCommand) -> Status {
        self.send_command(command);
        self.await_command()
    }

    pub fn await_command(&self) -> Status {
        eventually("the cutover ends", LIMIT, || {
            let status = self.status();
            !status.has_order && (status.phase == Phase::Done || !status.is_source_stopped)
        });
        self.status()
    }

    #[track_caller]
    fn assert_cancelled(&self, code: &str) {
        let status = self.run_command(CUTOVER);
        assert!(status.is_cutover_cancelled);
        assert_eq!((status.phase, status.error.map(|error| error.code).as_deref()), (Phase::Following, Some(code)));
        self.source.execute(["UPDATE shop.items SET price = price + 1 WHERE id = 1"]);
        eventually("the status shows the lag again", LIMIT, || self.status().progress.lag_seconds.is_some());
    }

    #[track_caller]
    fn assert_published(&self, expected: &[(u32, u32)]) {
        let status = self.run_command(CUTOVER);
        assert_eq!((status.phase, status.error), (Phase::Done, None));
        assert!(status.outcome.notes.iter().all(|note| note.code != "import-job-repaired"), "{:?}", status.outcome);
        let rows = self.target.root().unwrap().query("SELECT id, twice FROM shop.items ORDER BY id");
        assert_eq!(rows.ok(), Some(expected.to_vec()));
        assert!(self.source.root().unwrap().query_drop("DELETE FROM shop.items").is_err());
    }
}

#[test]
fn a_prepared_transaction_cancels_the_cutover() {
    for engine in [MYSQL_8_0, Engine::MariaDb] {
        let import = Import::following(engine);
        let insert = "INSERT INTO shop.items (id, price) VALUES (2, 5)";
        import.source.execute(["XA START 'p'", insert, "XA END 'p'", "XA PREPARE 'p'"]);
        import.assert_cancelled("import-job-source-prepared");
        import.source.execute(["XA COMMIT 'p'"]);
        import.assert_published(&[(1, 4), (2, 10)]);
    }
}

#[test]
fn a_replica_is_refused_and_minimal_row_images_keep_generated_columns_current() {
    let import = Import::following(Engine::MariaDb);
    // Starting only the SQL thread opens no connection.
    import.source.execute(["CHANGE MASTER TO MASTER_HOST = 'peer.invalid'", "START SLAVE SQL_THREAD"]);
    import.assert_cancelled("import-job-source-replicates");
    import.source.execute(["STOP SLAVE"]);
    import.assert_published(&[(1, 4)]);
}

#[test]
fn a_new_account_with_a_login_warning_cancels_only_the_first_cutover() {
    let import = Import::new(MYSQL_8_0);
    import.follow_with(Options::default());
    import.source.execute(["CREATE USER late IDENTIFIED BY 'secret'", "GRANT SELECT ON shop.* TO late"]);
    import.assert_cancelled("import-job-new-login-warnings");
    assert!(import.status().login_warnings.iter().any(|note| note.args["names"].contains("late@%")));
    import.assert_published(&[(1, 4)]);
}

#[test]
fn a_table_with_an_index_written_in_another_time_zone_is_copied_again() {
    let import = Import::new(MYSQL_8_0);
    let table = "CREATE TABLE shop.days (id INT PRIMARY KEY, at TIMESTAMP NULL, day DATE AS (DATE(at)), KEY (day))";
    import.source.execute([table]);
    import.follow();
    import
        .source
        .execute(["SET time_zone = '+08:00'", "INSERT INTO shop.days (id, at) VALUES (1, '2026-01-02 03:00:00')"]);
    import.assert_cancelled("import-rows-indexes");
    import.assert_published(&[(1, 4)]);
    let found =
        import.target.root().unwrap().query("SELECT id FROM shop.days FORCE INDEX (day) WHERE day = '2026-01-01'");
    assert_eq!(found.ok(), Some(vec![1_u32]));
}

#[test]
fn a_stopped_replication_channel_must_be_caught_up_and_its_peer_is_reported() {
    let import = Import::following(Engine::MariaDb);
    let mut peer = SqlServer::initialize(Engine::MariaDb, std::net::Ipv4Addr::LOCALHOST);
    peer.restart(&["--log-bin=bin", "--server-id=8", "--binlog-format=ROW"]);
    peer.execute(["SET sql_log_bin = 0"].into_iter().chain(FIXTURE.split(';')));
    peer.execute(["INSERT INTO shop.items (id, price) VALUES (2, 5)"]);
    let end: mysql::Row = peer.root().unwrap().query_first("SHOW MASTER STATUS").unwrap().unwrap();
    let await_channel = |column: &str| {
        eventually(column, LIMIT, || {
            let channel: mysql::Row = import.source.root().unwrap().query_first("SHOW SLAVE STATUS").unwrap().unwrap();
            channel.get::<u64, _>(column) == end.get("Position")
        });
        import.source.execute(["STOP SLAVE"]);
    };
    let channel = format!(
        "CHANGE MASTER TO MASTER_HOST = '127.0.0.1', MASTER_PORT = {}, MASTER_USER = 'mover', \
         MASTER_PASSWORD = 'secret', MASTER_USE_GTID = no",
        peer.address.port()
    );
    import.source.execute([channel.as_str(), "START SLAVE IO_THREAD"]);
    await_channel("Read_Master_Log_Pos");
    import.assert_cancelled("import-job-source-behind");
    import.source.execute(["START SLAVE"]);
    await_channel("Exec_Master_Log_Pos");
    import.assert_published(&[(1, 4), (2, 10)]);
    let notes = import.status().outcome.notes;
    let peer_note = notes.iter().find(|note| note.code == "import-job-writable-peer");
    assert_eq!(peer_note.map(|note| &note.args["peers"]), Some(&peer.address.to_string()), "{notes:?}");
}

//! A cutover is cancelled while the source could still change, between two real servers without hosts.

use host_import::{answer_for, serve};
use mysql::prelude::Queryable;
use wire::database::import::{ImportReply, ImportRequest, Options, Order, Origin, Phase, Status};

use super::LIMIT;
use crate::support::eventually;
use crate::support::sql_server::{Engine, MYSQL_8_0, SqlServer};

const FIXTURE: &str = "CREATE DATABASE shop; CREATE USER mover IDENTIFIED BY 'secret'; GRANT ALL ON *.* TO mover;
    CREATE TABLE shop.items (id INT PRIMARY KEY, price INT, twice INT AS (price * 2) STORED);
    INSERT INTO shop.items (id, price) VALUES (1, 1)";

struct Import {
    source: SqlServer,
    target: SqlServer,
}

impl Import {
    fn following(engine: Engine) -> Self {
        let mut source = SqlServer::initialize(engine, std::net::Ipv4Addr::LOCALHOST);
        source.restart(&["--log-bin=bin", "--server-id=7", "--binlog-format=ROW", "--binlog-row-image=MINIMAL"]);
        source.execute(FIXTURE.split(';'));
        let import = Self { source, target: SqlServer::on_loopback(Engine::MariaDb, &[]) };
        let (target, login) = (import.target.as_target(), import.source.as_source("mover", "secret"));
        let options = Options { skip_accounts: true, ..Options::default() };
        let id = import.ask(ImportRequest::Begin { origin: Origin::Server(login.clone()), options }).id;
        std::thread::spawn(move || serve(&target, &id, Some(&login)));
        eventually("the import follows", LIMIT, || import.status().phase == Phase::Following);
        assert!(import.status().deferred.is_empty());
        import
    }

    fn ask(&self, request: ImportRequest) -> Status {
        match answer_for(&self.target.as_target(), request, &|| false).unwrap() {
            ImportReply::Status { status: Some(status), .. } => *status,
            other => panic!("{other:?}"),
        }
    }

    fn status(&self) -> Status {
        self.ask(ImportRequest::Status)
    }

    fn cut_over(&self) -> Status {
        self.ask(ImportRequest::Order { id: self.status().id, order: Order::Cutover { verify_all: false } });
        eventually("the cutover ends", LIMIT, || {
            let status = self.status();
            !status.has_order && (status.phase == Phase::Done || !status.is_source_stopped)
        });
        self.status()
    }

    #[track_caller]
    fn assert_cancelled(&self, code: &str) {
        let status = self.cut_over();
        assert_eq!((status.phase, status.error.map(|error| error.code).as_deref()), (Phase::Following, Some(code)));
        self.source.execute(["UPDATE shop.items SET price = price + 1 WHERE id = 1"]);
    }

    #[track_caller]
    fn assert_published(&self, expected: &[(u32, u32)]) {
        let status = self.cut_over();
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
    // The applier alone connects to nothing.
    import.source.execute(["CHANGE MASTER TO MASTER_HOST = 'peer.invalid'", "START SLAVE SQL_THREAD"]);
    import.assert_cancelled("import-job-source-replicates");
    import.source.execute(["STOP SLAVE"]);
    import.assert_published(&[(1, 4)]);
}

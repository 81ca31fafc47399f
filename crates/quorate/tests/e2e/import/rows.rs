//! Copying and comparing rows between two real servers, without hosts. The sources have no binary log, so only the
//! checksums can find a change.

use host_import::{Target, handle_request_for, serve};
use mysql::Row;
use mysql::prelude::Queryable;
use wire::Note;
use wire::database::import::{ImportReply, ImportRequest, Options, Origin, Phase, Status, WorkerCommand};

use super::LIMIT;
use crate::support::eventually;
use crate::support::sql_server::{Engine, MYSQL_8_0, SqlServer};

/// Three chunks of narrow rows.
const NUMBERS: &str = "CREATE DATABASE app CHARACTER SET utf8mb4; USE app; SET sql_mode = 'ALLOW_INVALID_DATES';
    CREATE TABLE digits (d INT PRIMARY KEY);
    INSERT INTO digits VALUES (0), (1), (2), (3), (4), (5), (6), (7), (8), (9);
    CREATE TABLE numbers (n INT PRIMARY KEY, code INT NOT NULL UNIQUE);
    INSERT INTO numbers SELECT n, n FROM (SELECT a.d * 10000 + b.d * 1000 + c.d * 100 + e.d * 10 + f.d AS n
        FROM digits a, digits b, digits c, digits e, digits f WHERE a.d < 3) AS t ORDER BY n";

struct Import {
    source: SqlServer,
    server: SqlServer,
    target: Target,
    id: String,
}

impl Import {
    /// Returns after the first copy.
    fn start(engine: Engine, script: &str) -> Self {
        let (source, server) = (SqlServer::on_loopback(engine, &[]), SqlServer::on_loopback(Engine::MariaDb, &[]));
        source.execute(["CREATE USER importer IDENTIFIED BY 'importer'", "GRANT ALL ON *.* TO importer"]);
        source.execute(NUMBERS.split(';').chain(script.split(';')));
        let (login, target) = (source.as_source("importer", "importer"), server.as_target());
        let options = Options { skip_accounts: true, jobs: 3, ..Options::default() };
        let mut import = Self { source, server, target: target.clone(), id: String::new() };
        import.id = import.request(ImportRequest::Begin { origin: Origin::Server(login.clone()), options }).id;
        let id = import.id.clone();
        std::thread::spawn(move || serve(&target, &id, Some(&login)));
        eventually("the first copy is complete", LIMIT, || {
            let status = import.request(ImportRequest::Status);
            assert_eq!(status.error, None);
            status.phase == Phase::Following
        });
        import
    }

    fn request(&self, request: ImportRequest) -> Status {
        match handle_request_for(&self.target, request, &|| false).unwrap() {
            ImportReply::Status { status: Some(status), .. } => *status,
            other => panic!("{other:?}"),
        }
    }

    fn change_source(&self, script: &str) {
        self.source.execute(["USE app", "SET sql_mode = ''"].into_iter().chain(script.split(';')));
    }

    fn change_copy(&self, script: &str) {
        let query = "SELECT table_schema FROM information_schema.tables WHERE table_name = 'numbers'";
        let schema: String = self.server.root().unwrap().query_first_opt(query).unwrap().unwrap().unwrap();
        self.server.execute([format!("USE {schema}").as_str()].into_iter().chain(script.split(';')));
    }

    /// Requests cutovers until the import is done, or fails with the `expected` code.
    fn cut_over(&self, expected: Option<&str>) -> Option<Note> {
        let (mut status, mut last_error) = (Status::default(), None);
        eventually("the cutover ends", LIMIT, || {
            status = self.request(ImportRequest::Status);
            if status.error != last_error {
                last_error.clone_from(&status.error);
                println!("error of the import: {last_error:?}");
            }
            if status.phase == Phase::Done || status.error.as_ref().is_some_and(|it| Some(&*it.code) == expected) {
                return true;
            }
            if !status.has_order && (status.has_failed || status.phase == Phase::Following) {
                let command =
                    if status.has_failed { WorkerCommand::Retry } else { WorkerCommand::Cutover { verify_all: false } };
                // The worker may have changed the phase meanwhile.
                let _ = handle_request_for(
                    &self.target,
                    ImportRequest::Order { id: self.id.clone(), order: command },
                    &|| false,
                );
            }
            false
        });
        assert_eq!(status.phase == Phase::Done, expected.is_none());
        status.error
    }

    /// The binary protocol returns floating-point numbers exactly.
    fn assert_equal(&self, queries: &[&str]) {
        for query in queries {
            let [source, copy] = [&self.source, &self.server].map(|server| {
                let mut root = server.root().unwrap();
                let rows = root.exec_iter(format!("SELECT {query}"), ()).unwrap();
                let text = |row: Row| row.unwrap().iter().map(|value| value.as_sql(false)).collect::<Vec<_>>();
                let mut rows: Vec<_> = rows.map(|row| text(row.unwrap())).collect();
                rows.sort();
                rows
            });
            assert!(!source.is_empty(), "{query}");
            let difference = source.iter().zip(&copy).find(|(source, copy)| source != copy);
            assert_eq!((difference, copy.len()), (None, source.len()), "{query}");
        }
    }
}

#[test]
fn cutover_syncs_every_changed_mysql_row_and_refuses_altered_values() {
    let import = Import::start(
        MYSQL_8_0,
        "CREATE TABLE words (word VARCHAR(20), part INT, uses INT, PRIMARY KEY (word, part));
         INSERT INTO words SELECT CONCAT(ELT(1 + n % 6, 'a', 'B', 'é', 'Z', '_', '词'), n DIV 12), n % 12, n FROM numbers;
         CREATE TABLE log (line TEXT); INSERT INTO log SELECT n % 7 FROM numbers;
         CREATE TABLE emptied (n INT PRIMARY KEY); INSERT INTO emptied SELECT n FROM numbers;
         CREATE TABLE singles (v FLOAT); INSERT INTO singles VALUES (1.2345678), (0), (NULL), (3.402823e38);
         CREATE TABLE doubles (v DOUBLE); INSERT INTO doubles VALUES (-2.522753946247637e-223), (5e-324);
         CREATE TABLE choices (v ENUM('', '1')); INSERT INTO choices VALUES (1), (2), (0);
         CREATE TABLE hidden (a INT, v INT INVISIBLE, twice INT AS (v * 2) VIRTUAL, label TEXT AS (HEX(v)) STORED);
         INSERT INTO hidden (a, v) VALUES (1, 10), (2, 20);
         CREATE TABLE odd (id INT(4) ZEROFILL PRIMARY KEY, day DATE, bits BIT(64), data LONGBLOB);
         INSERT INTO odd VALUES (1, '2021-02-31', ~0, REPEAT(x'005C0AFF', 10000000)), (2, 0, 0, '');
         CREATE TABLE names (id INT PRIMARY KEY, name VARCHAR(9)); INSERT INTO names VALUES (1, 'a')",
    );

    import.change_copy("ALTER TABLE names MODIFY name VARCHAR(2) UNIQUE");
    import.change_source("INSERT INTO names VALUES (2, 'a')");
    assert_eq!(import.cut_over(Some("import-rows-duplicate")).unwrap().args["table"], "app.names");
    import.change_source("UPDATE names SET name = 'long' WHERE id = 2");
    let mismatch = import.cut_over(Some("import-rows-mismatch")).unwrap();
    assert_eq!([&mismatch.args["table"], &mismatch.args["columns"]], ["app.names", "`name`"]);

    // The key now sorts very differently on the two servers. No cutover succeeds until `names` is repaired.
    import.change_copy("ALTER TABLE words MODIFY word VARCHAR(20) COLLATE utf8mb4_bin");
    import.change_source(
        "UPDATE words SET uses = 0 WHERE uses = 20; DELETE FROM words WHERE uses = 29999;
         UPDATE numbers SET code = -1 WHERE n = 5; UPDATE numbers SET code = 5 WHERE n = 29000;
         UPDATE numbers SET code = 29000 WHERE n = 5;
         DELETE FROM log LIMIT 2; DELETE FROM emptied WHERE n > 0;
         UPDATE singles SET v = 1.2345679 WHERE v BETWEEN 1 AND 2;
         UPDATE doubles SET v = -2.522753946247638e-223 WHERE v < 0;
         UPDATE choices SET v = 0 WHERE v = 1; UPDATE hidden SET v = 30 - v",
    );
    import.change_copy("ALTER TABLE names MODIFY name VARCHAR(9)");
    import.cut_over(None);
    import.assert_equal(&[
        "* FROM app.numbers",
        "* FROM app.words",
        "* FROM app.log",
        "* FROM app.emptied",
        "* FROM app.singles",
        "* FROM app.doubles",
        "CAST(v AS UNSIGNED) FROM app.choices",
        "*, v FROM app.hidden",
        "id, CAST(day AS CHAR), bits, SHA1(data) FROM app.odd",
        "* FROM app.names",
    ]);
}

#[test]
fn mariadb_versioned_tables_sequences_and_uuid_keys_are_imported() {
    let import = Import::start(
        Engine::MariaDb,
        "CREATE SEQUENCE tickets NOCACHE; DO NEXTVAL(tickets);
         CREATE TABLE prices (id INT PRIMARY KEY, price INT) WITH SYSTEM VERSIONING;
         INSERT INTO prices VALUES (1, 10), (2, 20); UPDATE prices SET price = 11 WHERE id = 1;
         CREATE TABLE terms (id INT PRIMARY KEY, since TIMESTAMP(6) AS ROW START, until TIMESTAMP(6) AS ROW END,
             PERIOD FOR SYSTEM_TIME (since, until)) WITH SYSTEM VERSIONING;
         INSERT INTO terms (id) VALUES (1), (2); DELETE FROM terms WHERE id = 1;
         CREATE TABLE nodes (id UUID PRIMARY KEY, address INET6, n INT);
         INSERT INTO nodes SELECT UUID(), '2001:db8::ff00:1', n FROM numbers",
    );
    import.change_source("DO NEXTVAL(tickets); DELETE FROM prices WHERE id = 2; DELETE FROM nodes WHERE n = 15000");
    import.cut_over(None);
    import.assert_equal(&[
        "* FROM app.tickets",
        "* FROM app.prices",
        "*, row_start, row_end FROM app.prices FOR SYSTEM_TIME ALL",
        "* FROM app.terms FOR SYSTEM_TIME ALL",
        "* FROM app.nodes",
    ]);
}

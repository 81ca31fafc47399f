//! Exports and installation scripts, loaded into a real server without hosts.

use ::import::dump::{self, Selection};
use host_import::{handle_request_for, serve};
use mysql::prelude::Queryable;
use wire::database::import::{DumpRequest, ImportReply, ImportRequest, Options, Origin, Phase, WorkerCommand};

use super::LIMIT;
use crate::support::eventually;
use crate::support::sql_server::{Engine, MYSQL_8_0, SqlServer};

const SCRIPT: &str = r"-- Adminer 4.8.1 MySQL 8.0.33 dump
SET NAMES utf8mb4;
CREATE TABLE items (
  id int PRIMARY KEY AUTO_INCREMENT, name varchar(40), flags bit(64), token binary(2),
  /*!50705 place geometry */ /*!80003 SRID 0 */ /*!50705 NULL,*/ day date, at datetime
) DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_0900_ai_ci;
CREATE UNIQUE INDEX by_name ON items (name);
INSERT INTO items VALUES -- Adminer, Navicat and sakila
(NULL, '茶', CONV('1000000000000000000000000000000000000000000000000000000000000001', 2, 10) + 0, UNHEX('00FF'),
 ST_GeomFromText('MULTIPOINT((1 2),(3 4))'), now(), sysdate()),
(NULL, md5(concat('a', 'b')), CONVERT(b'10', UNSIGNED), NULL, /*!50705 GeomFromText('POINT(5 6)', SRID(place)),*/
 date_add(curdate(), INTERVAL 1 DAY), CURRENT_TIMESTAMP - INTERVAL 1 HOUR);
INSERT INTO items (name) VALUE ('third');
CREATE TRIGGER tidy BEFORE INSERT ON items FOR EACH ROW
  SET NEW.name = REGEXP_REPLACE(NEW.name, '([0-9]+)-([0-9]+)', '$2\\$$1');
CREATE VIEW swapped AS SELECT regexp_replace('ab', '(a)(b)', _utf8mb4'$2$1') AS text;
CREATE FUNCTION id_of(wanted varchar(40)) RETURNS int READS SQL DATA RETURN (SELECT id FROM items WHERE name = wanted);
";

/// Loads a file as the CLI does, and returns the import's ID or the error of a batch.
pub fn load(server: &SqlServer, schema: &str, file: &[u8]) -> Result<String, String> {
    let (selection, mut batches) = (Selection { default_schema: Some(schema.into()), ..Selection::default() }, vec![]);
    let summary = dump::read(&mut dump::decompress(file).unwrap(), &selection, &mut |it| batches.push(it)).unwrap();
    let send = |request| handle_request_for(&server.as_target(), request, &|| false);
    let origin = Origin::Dump { name: "shop.sql".into(), catalog: Box::new(summary.catalog) };
    let reply = send(ImportRequest::Begin { origin, options: Options::default() }).unwrap();
    let ImportReply::Status { status: Some(status), .. } = reply else { panic!("{reply:?}") };
    send(ImportRequest::Dump(DumpRequest::Open { id: status.id.clone() })).unwrap();
    let inserted = batches.into_iter().zip(0..).try_for_each(|(batch, number)| {
        send(ImportRequest::Dump(DumpRequest::Insert { number, batch: Box::new(batch) })).map(drop)
    });
    let closed = send(ImportRequest::Dump(DumpRequest::Close { rows: summary.rows }));
    let outcome = inserted.and(closed).map(|_| status.id.clone()).map_err(|error| format!("{error:?}"));
    if outcome.is_err() {
        finish(server, status.id, WorkerCommand::Abort, Phase::Aborted);
    }
    outcome
}

pub fn publish(server: &SqlServer, id: String) {
    finish(server, id, WorkerCommand::Publish, Phase::Done);
}

fn finish(server: &SqlServer, id: String, command: WorkerCommand, phase: Phase) {
    let target = server.as_target();
    handle_request_for(&target, ImportRequest::Order { id: id.clone(), order: command }, &|| false).unwrap();
    std::thread::spawn(move || serve(&target, &id, None));
    eventually("the import ends", LIMIT, || {
        let reply = handle_request_for(&server.as_target(), ImportRequest::Status, &|| false).unwrap();
        let ImportReply::Status { status: Some(status), .. } = reply else { panic!("{reply:?}") };
        assert_eq!(status.error, None);
        status.phase == phase
    });
}

#[test]
fn a_script_in_utf16_has_the_same_effect_as_on_mysql() {
    let server = SqlServer::on_loopback(Engine::MariaDb, &["--character-set-server=utf8mb4"]);
    let file: Vec<u8> = format!("\u{feff}{SCRIPT}").encode_utf16().flat_map(u16::to_le_bytes).collect();
    publish(&server, load(&server, "shop", &file).unwrap());

    server.execute(["INSERT INTO shop.items (name) VALUES ('12-34')"]);
    let row = "CONCAT_WS(' ', id, name, HEX(flags), HEX(token), ST_AsText(place), day >= DATE(at)) FROM shop.items";
    for (query, expected) in [
        (format!("{row} WHERE id = 1"), "1 茶 8000000000000001 00FF MULTIPOINT(1 2,3 4) 1"),
        (format!("{row} FORCE INDEX (by_name) WHERE id = 2"), "2 187ef4436122d1cc2f40dc2b92f0eba0 2 POINT(5 6) 1"),
        (format!("{row} WHERE id = 4"), "4 34$12"),
        ("text FROM shop.swapped".to_owned(), "ba"),
        ("shop.id_of('THIRD')".to_owned(), "3"),
    ] {
        let found = server.root().unwrap().query_first_opt::<String, _>(format!("SELECT {query}")).unwrap();
        assert_eq!(found.unwrap().unwrap(), expected);
    }

    // MariaDB alone would store NULL.
    let invalid = b"CREATE TABLE t (p point); INSERT INTO t VALUES (ST_GeomFromText('POINT(1)'));";
    let error = load(&server, "other", invalid).unwrap_err();
    assert!(error.contains("import-dump-rows-rejected"), "{error}");
}

/// Duplicate keys, and values that do not fit their columns exactly.
const INEXACT: &str = "SET time_zone = '+08:00';
CREATE TABLE tags (id int PRIMARY KEY AUTO_INCREMENT, name varchar(9) UNIQUE, uses int DEFAULT 7);
INSERT INTO tags SET name = 'a', uses = 1;
INSERT IGNORE INTO tags VALUES (1, 'skipped', 2), (2, 'b', 3), (2, 'skipped', 4);
INSERT IGNORE INTO tags (name) VALUES ('a');
INSERT IGNORE INTO tags (name) VALUES ('c');
REPLACE INTO tags (name) VALUES ('b'), ('d'), ('d');
CREATE TABLE visits (id int PRIMARY KEY, at timestamp NULL, day date AS (DATE(at)));
REPLACE INTO visits (id, at) VALUES (1, '2024-01-01 12:00:00'), (1, '2024-01-02 12:00:00');
CREATE TABLE rounded (price decimal(5,2), at datetime, day date, span time(1), amount int, code varchar(2));
INSERT INTO rounded VALUES (1.005, '2024-01-01 23:59:59.7', '2024-01-01 10:00:00', '10:00:00.26', '1.5', 'ab  '),
  ('-2.675', '2024-01-01 10:00:00.4999999', '2024-01-01 23:59:59.7', '2024-01-01 10:00:00', 2.5, 'a'),
  (1.005e0, 20240101100000.5, 20240101100000, 1.25, 2.5e0, 1);
";

#[test]
fn duplicate_keys_and_rounded_values_match_mysql_or_are_refused() {
    let server = SqlServer::on_loopback(Engine::MariaDb, &["--character-set-server=utf8mb4"]);
    let mysql = SqlServer::on_loopback(MYSQL_8_0, &[]);
    let mut session = mysql.root().unwrap();
    for statement in format!("CREATE DATABASE shop; USE shop;{INEXACT}").trim_end().split_terminator(';') {
        session.query_drop(statement).unwrap();
    }
    publish(&server, load(&server, "shop", INEXACT.as_bytes()).unwrap());
    for row in [
        "id, name, uses) FROM shop.tags",
        "id, UNIX_TIMESTAMP(at), day) FROM shop.visits",
        "price, at, day, span, amount, code) FROM shop.rounded",
    ] {
        let query = format!("SELECT CONCAT_WS('|', {row} ORDER BY 1");
        let rows = |server: &SqlServer| server.root().unwrap().query::<String, _>(&query).unwrap();
        assert_eq!(rows(&server), rows(&mysql));
    }

    let table = "CREATE TABLE t (id int PRIMARY KEY AUTO_INCREMENT, name varchar(2) UNIQUE);
         INSERT INTO t VALUES (1, 'a'), (2, 'b');";
    for (script, problem) in [
        ("INSERT INTO t VALUES (1, 'c');", "duplicate-key"),
        ("INSERT IGNORE INTO t (name) VALUES ('A');", "duplicate-unproven"),
        ("REPLACE INTO t VALUES (3, 'A'), (2, 'b');", "duplicate-unproven"),
        ("REPLACE INTO t VALUES (1, 'b');", "duplicate-unproven"),
        ("REPLACE INTO t VALUES (0, 'c'), (0, 'd');", "duplicate-unproven"),
        ("INSERT IGNORE INTO t (name) VALUES ('a'), ('c');", "duplicate-unproven"),
        ("CREATE TABLE u (t int, FOREIGN KEY (t) REFERENCES t (id)); REPLACE t VALUES (1, 'c');", "duplicate-unproven"),
        ("INSERT IGNORE INTO t VALUES (1, 'c'), (3, 'long');", "rows-altered"),
    ] {
        let error = load(&server, "other", format!("{table}{script}").as_bytes()).unwrap_err();
        assert!(error.contains(&format!("import-dump-{problem}")), "{script}: {error}");
    }
}

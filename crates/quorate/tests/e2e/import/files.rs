//! Exports and installation scripts, loaded into a real server without hosts.

use ::import::dump::{self, Selection};
use host_import::{answer_for, serve};
use mysql::prelude::Queryable;
use wire::database::import::{DumpRequest, ImportReply, ImportRequest, Options, Order, Origin, Phase};

use super::LIMIT;
use crate::support::eventually;
use crate::support::sql_server::{Engine, SqlServer};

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
fn load(server: &SqlServer, schema: &str, file: &[u8]) -> Result<String, String> {
    let (selection, mut batches) = (Selection { default_schema: Some(schema.into()), ..Selection::default() }, vec![]);
    let summary = dump::read(&mut dump::decompress(file).unwrap(), &selection, &mut |it| batches.push(it)).unwrap();
    let ask = |request| answer_for(&server.as_target(), request, &|| false);
    let origin = Origin::Dump { name: "shop.sql".into(), catalog: Box::new(summary.catalog) };
    let begun = ask(ImportRequest::Begin { origin, options: Options::default() }).unwrap();
    let ImportReply::Status { status: Some(status), .. } = begun else { panic!("{begun:?}") };
    ask(ImportRequest::Dump(DumpRequest::Open { id: status.id.clone() })).unwrap();
    let inserted = batches.into_iter().zip(0..).try_for_each(|(batch, number)| {
        ask(ImportRequest::Dump(DumpRequest::Insert { number, batch: Box::new(batch) })).map(drop)
    });
    let closed = ask(ImportRequest::Dump(DumpRequest::Close { rows: summary.rows }));
    inserted.and(closed).map(|_| status.id).map_err(|error| format!("{error:?}"))
}

fn publish(server: &SqlServer, id: String) {
    let target = server.as_target();
    answer_for(&target, ImportRequest::Order { id: id.clone(), order: Order::Publish }, &|| false).unwrap();
    std::thread::spawn(move || serve(&target, &id, None));
    eventually("the schema is published", LIMIT, || {
        let reply = answer_for(&server.as_target(), ImportRequest::Status, &|| false).unwrap();
        let ImportReply::Status { status: Some(status), .. } = reply else { panic!("{reply:?}") };
        assert_eq!(status.error, None);
        status.phase == Phase::Done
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

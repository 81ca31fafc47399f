//! Views and stored programs that compare text give MySQL 8's results on MariaDB, without hosts.

use host_import::{handle_request_for, serve};
use mysql::prelude::Queryable;
use wire::database::import::Severity::Warning;
use wire::database::import::{Check, ImportReply, ImportRequest, Options, Origin, Phase};

use super::servers::assert_finding;
use super::{LIMIT, files};
use crate::support::sql_server::{Engine, MYSQL_8_0, SqlServer};
use crate::support::{CommandOutput, eventually};

const SCHEMA: &str =
    "CREATE USER mover IDENTIFIED BY 'secret'; GRANT ALL ON *.* TO mover; CREATE DATABASE shop; USE shop;
    CREATE TABLE items (id INT PRIMARY KEY, at DATETIME, code VARCHAR(9), exact VARCHAR(9) COLLATE utf8mb4_bin);
    INSERT INTO items VALUES (10, '2024-05-01', 'A-1', 'A-1');
    CREATE VIEW filtered AS SELECT id FROM items WHERE DATE_FORMAT(at, '%Y年') = '2024年' AND HEX(id) = 'a'
        AND MONTHNAME(at) = _utf8mb4'May' AND FORMAT(id, 1) LIKE '1%' AND LEFT(at, 4) = '2024';
    CREATE VIEW labelled AS SELECT IF(id, 'on', '关') AS label FROM items;
    CREATE VIEW united AS SELECT DATE_FORMAT(at, '%Y') AS label FROM items UNION SELECT 'a-1';
    CREATE VIEW casting AS SELECT id FROM items WHERE code <> CAST(id AS CHAR);
    CREATE VIEW remedied AS SELECT id FROM items WHERE code <> CAST(id AS CHAR) COLLATE utf8mb4_0900_ai_ci;
    CREATE FUNCTION same(given VARCHAR(9) CHARSET utf8mb4) RETURNS VARCHAR(9) CHARSET utf8mb4 NO SQL RETURN given";
const PROCEDURE: &str = "CREATE PROCEDURE shop.compare() BEGIN
    DECLARE wanted VARCHAR(9) CHARACTER SET utf8mb4 DEFAULT 'a-1';
    CREATE TEMPORARY TABLE codes (code VARCHAR(9)) ENGINE=MEMORY DEFAULT CHARSET=utf8mb4;
    INSERT INTO codes VALUES ('a-1');
    SELECT id FROM items JOIN codes USING (code) WHERE code = wanted AND code = same('a-1')
        AND code = CONVERT('a-1' USING utf8mb4) AND exact <> CONVERT('a-1' USING utf8mb4)
        AND code = CAST('a-1' AS CHAR CHARSET utf8mb4) AND code = CAST('a-1' AS CHAR)
        AND MONTHNAME(at) = _utf8mb4'may' AND exact <> _utf8mb4'a-1';
    DROP TEMPORARY TABLE codes;
END";
const QUERIES: [&str; 5] = [
    "SELECT id FROM filtered",
    "SELECT 10 FROM labelled WHERE label = 'ON' AND label <> '😀'",
    "SELECT id FROM united JOIN items ON label = code",
    "SELECT id FROM remedied",
    "CALL compare()",
];

fn assert_results(server: &SqlServer, clients: &[&str]) {
    for client in clients {
        let mut root = server.root().unwrap();
        root.query_drop(format!("USE shop; SET NAMES {client}")).unwrap();
        for query in QUERIES {
            let found = root.query_first::<u32, _>(query).map_err(|error| error.to_string());
            assert_eq!(found, Ok(Some(10)), "{client}: {query}");
        }
    }
}

fn argument<'c>(check: &'c Check, code: &str, name: &str) -> &'c str {
    let finding = check.findings.iter().find(|finding| finding.note.code == format!("import-check-{code}"));
    &finding.unwrap_or_else(|| panic!("{code}: {:#?}", check.findings)).note.args[name]
}

#[test]
fn text_comparisons_match_mysql_for_every_client_collation() {
    let source = SqlServer::on_loopback(MYSQL_8_0, &["--character-set-server=utf8mb4"]);
    source.execute(SCHEMA.split(';').chain([PROCEDURE]));
    assert_results(&source, &["utf8mb4"]);
    let server = SqlServer::on_loopback(Engine::MariaDb, &["--character-set-server=utf8mb4"]);
    // MySQL 8's client gets the value of `collation_server`, which can be any of these.
    let clients = ["utf8mb4", "utf8mb4 COLLATE utf8mb4_unicode_ci", "utf8mb4 COLLATE utf8mb4_uca1400_nopad_ai_ci"];

    let (login, target) = (source.as_source("mover", "secret"), server.as_target());
    let send = |request| handle_request_for(&server.as_target(), request, &|| false).unwrap();
    let options = Options { once: true, skip_accounts: true, ..Options::default() };
    let check = || match send(ImportRequest::Check { origin: Origin::Server(login.clone()), options: options.clone() })
    {
        ImportReply::Checked(check) => check,
        other => panic!("{other:?}"),
    };
    let before = check();
    assert_eq!(argument(&before, "view-conversion", "names"), "shop.casting");
    let modes = argument(&before, "fractional-seconds", "modes");
    assert_finding(&before, Warning, "settings", modes);
    server.execute([format!("SET GLOBAL sql_mode = '{modes}'").as_str()]);
    let after = format!("{:?}", check().findings);
    assert!(!after.contains("sql_mode: ") && !after.contains("fractional-seconds"), "{after}");

    let reply = send(ImportRequest::Begin { origin: Origin::Server(login.clone()), options });
    let ImportReply::Status { status: Some(status), .. } = reply else { panic!("{reply:?}") };
    std::thread::spawn(move || serve(&target, &status.id, Some(&login)));
    eventually("the import is done", LIMIT, || {
        let ImportReply::Status { status: Some(status), .. } = send(ImportRequest::Status) else { panic!("no status") };
        assert_eq!(status.error, None);
        status.phase == Phase::Done
    });
    assert_results(&server, &clients);

    let server = SqlServer::on_loopback(Engine::MariaDb, &["--character-set-server=utf8mb4"]);
    let mut dump = source.program("mysqldump");
    dump.args(["--user=root", "--socket", &source.socket(), "--default-character-set=utf8mb4", "--routines", "shop"]);
    let dump = CommandOutput::from(dump.output().unwrap()).expect(0).stdout;
    files::publish(&server, files::load(&server, "shop", dump.as_bytes()).unwrap());
    assert_results(&server, &clients);
}

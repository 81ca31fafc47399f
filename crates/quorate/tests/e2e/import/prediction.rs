//! The check reports everything that would make an import fail, or would keep an application from logging in.

use std::net::Ipv4Addr;

use mysql::prelude::Queryable;
use mysql::{Conn, OptsBuilder};
use wire::database::import::Severity::{Error, Warning};
use wire::database::import::{Check, Finding, Options, Origin, Phase};

use super::cluster::{Cluster, status_of};
use super::contents::Sql;
use super::guards::{CUTOVER, Import};
use super::servers::{SINGLE, assert_finding};
use super::source::ROOT_PASSWORD;
use crate::support::Demo;
use crate::support::sql_server::{Engine, MYSQL_8_0, MYSQL_9, SqlServer};

/// MySQL accepts all of these. MariaDB rejects the objects in [`REJECTED`], and lacks the tables of the last two.
const INCOMPATIBLE: &str = "CREATE TABLE items (id INT PRIMARY KEY, doc JSON, flag TINYINT AS (doc->'$.a') STORED);
    CREATE TABLE monthly (id INT PRIMARY KEY, at DATETIME, mon VARCHAR(7) AS (DATE_FORMAT(at, '%Y-%m')) STORED);
    CREATE TABLE padded (id INT PRIMARY KEY, code CHAR(8), live VARCHAR(8) AS (IF(id > 0, code, NULL)) STORED);
    CREATE TABLE valued (id INT PRIMARY KEY, doc JSON, k VARCHAR(20) AS (JSON_VALUE(doc, '$.k')) STORED);
    CREATE PROCEDURE paging(IN offset INT, IN n INT) SELECT * FROM items LIMIT offset, n;
    CREATE VIEW lagging AS SELECT id, LAG(id, 1, 0) OVER (ORDER BY id) AS previous FROM items;
    CREATE VIEW months AS SELECT mon FROM monthly;
    CREATE TRIGGER dating BEFORE INSERT ON monthly FOR EACH ROW SET NEW.at = NOW()";
/// The objects that MariaDB rejects, each with its remedy code.
const REJECTED: [&str; 7] = [
    "shop.lagging syntax",
    "shop.monthly generated",
    "shop.padded generated",
    "shop.paging syntax",
    "shop.valued syntax",
    "shop.wide row-size",
    "shop.wide_myisam row-size",
];

fn wide_table(name: &str, count: usize, engine: &str) -> String {
    let columns: Vec<_> = (0..count).map(|index| format!("c{index} VARCHAR(50)")).collect();
    format!("CREATE TABLE {name} (id INT PRIMARY KEY, {}) ENGINE={engine}", columns.join(", "))
}

fn incompatible_source(address: Ipv4Addr) -> SqlServer {
    let mut source = SqlServer::initialize(MYSQL_8_0, address);
    source.restart(&["--log-bin=log", "--server-id=1", "--innodb-flush-log-at-trx-commit=0"]);
    let mover = format!("CREATE USER mover IDENTIFIED BY '{}'", ROOT_PASSWORD.replace('\'', "''"));
    let (wide, wide_myisam) = (wide_table("wide", 45, "InnoDB"), wide_table("wide_myisam", 60, "MyISAM"));
    let first = ["GRANT ALL ON *.* TO mover", "CREATE DATABASE shop CHARACTER SET utf8mb4", "USE shop"];
    let statements = [mover.as_str()].into_iter().chain(first).chain([wide.as_str(), wide_myisam.as_str()]);
    source.execute(statements.chain(INCOMPATIBLE.split(';')));
    source
}

/// The object and remedy of each error. Every error must be a rejected definition.
fn rejected(findings: &[Finding]) -> Vec<String> {
    let errors = findings.iter().filter(|finding| finding.severity == Error).map(|Finding { note, .. }| {
        assert_eq!(note.code, "import-check-rejected", "{note:?}");
        format!("{} {}", note.args["name"], note.args["remedy.code"].trim_start_matches("import-check-remedy-"))
    });
    let mut errors: Vec<_> = errors.collect();
    errors.sort();
    errors
}

#[test]
fn the_import_rehearsal_lists_every_definition_that_mariadb_rejects() {
    let (source, server) = (incompatible_source(Ipv4Addr::LOCALHOST), SqlServer::on_loopback(Engine::MariaDb, &[]));
    let origin = Origin::Server(source.as_source("mover", ROOT_PASSWORD));
    let plan = host_import::plan(&server.as_target(), &origin, &Options::default()).unwrap();
    assert_finding(&plan.check, Warning, "generated-json", "shop.items.flag");
    assert_finding(&plan.check, Warning, "fractional-seconds", "shop.monthly.at");
    assert_eq!(rejected(&host_import::rehearse(&server.as_target(), &plan).unwrap()), REJECTED);
}

#[test]
fn mysql_9_is_imported_live_but_vector_columns_are_refused() {
    let import = Import::new(MYSQL_9);
    import.source.execute(["CREATE TABLE shop.embeddings (id INT PRIMARY KEY, value VECTOR(3))"]);
    let origin = Origin::Server(import.source.as_source("mover", "secret"));
    let plan = host_import::plan(&import.target.as_target(), &origin, &Options::default()).unwrap();
    assert_finding(&plan.check, Error, "vector", "shop.embeddings.value");

    import.source.execute(["DROP TABLE shop.embeddings"]);
    import.follow();
    import.source.execute(["INSERT INTO shop.items (id, price) VALUES (2, 4)"]);
    let status = import.run_command(CUTOVER);
    assert_eq!((status.phase, status.error), (Phase::Done, None));
    assert_eq!(import.target.query("SELECT twice FROM shop.items ORDER BY id"), ["2", "8"]);
}

#[test]
fn import_and_logins_work_after_the_fixes_that_the_check_suggests() {
    let cluster = Cluster::new(Demo::deployed_as("e2e-import-check", SINGLE, 1), "node1");
    let (demo, client) = (&cluster.demo, cluster.demo.lab.operator());
    let source = incompatible_source(client);
    let allow = |host: &str| {
        let create = format!("CREATE USER web@'{host}' IDENTIFIED WITH mysql_native_password BY 'secret'");
        source.execute([create.as_str(), &format!("GRANT ALL ON shop.* TO web@'{host}'")]);
    };
    allow(&client.to_string());
    let origin = format!("mover@{}", source.address);

    let schemas = cluster.schemas();
    let check: Check = serde_json::from_value(cluster.import(&origin, &["--check"]).expect(1).json()).unwrap();
    assert_eq!(rejected(&check.findings), REJECTED, "{check:#?}");
    assert_finding(&check, Warning, "account-proxy", &format!("web@{client}"));
    let path = demo.directory().join("wide.sql");
    std::fs::write(&path, wide_table("wide", 45, "InnoDB CHARSET=utf8mb4") + ";\n").unwrap();
    let result = cluster.run(&["import", "--check", "--dump", path.to_str().unwrap(), "--as", "shop"]);
    let check: Check = serde_json::from_value(result.expect(1).json()).unwrap();
    assert_eq!(rejected(&check.findings), ["shop.wide row-size"]);
    assert_eq!(cluster.schemas(), schemas);
    let leftovers = "ls -d /var/lib/quorate/rehearsal 2>/dev/null; systemctl list-units -q --all 'quorate-rehearsal*'";
    assert_eq!(demo.sh("node1", leftovers), "");

    source.execute([
        "USE shop",
        "DROP VIEW lagging, months",
        "DROP TABLE monthly, padded, valued",
        "DROP PROCEDURE paging",
    ]);
    demo.edit("    schemas:", "    settings: { innodb_strict_mode: OFF }\n    schemas:");
    demo.apply().expect(0);
    let warnings = cluster.import_until_following(&origin, &[]).login_warnings;
    let warning = warnings.iter().find(|note| note.code == "import-check-account-proxy").unwrap();
    warning.args["addresses"].split(", ").for_each(allow);
    assert_eq!(status_of(cluster.run(&["cutover", "--yes"])).phase, Phase::Done);
    let login = OptsBuilder::new().ip_or_hostname(Some(demo.database_vip())).user(Some("web")).pass(Some("secret"));
    Conn::new(login).unwrap().query_drop("INSERT INTO shop.wide (id, c44) VALUES (1, 'last')").unwrap();
}

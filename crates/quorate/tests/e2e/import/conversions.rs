//! The check and the conversions of an import between two real servers, without hosts.

use host_import::{handle_request_for, serve};
use mysql::prelude::Queryable;
use mysql::{Conn, OptsBuilder};
use wire::database::import::Severity::{Conversion, Error, Warning};
use wire::database::import::{Check, ImportReply, ImportRequest, Options, Origin, Phase};

use super::LIMIT;
use super::servers::assert_finding;
use crate::support::eventually;
use crate::support::sql_server::{Engine, MYSQL_5_7, MYSQL_8_4, SqlServer};

const PASSWORD: &str = "secret";
const COMMON: &str = "CREATE DATABASE shop CHARACTER SET utf8mb4; CREATE DATABASE other; USE shop;
    CREATE TABLE parent (code VARCHAR(20) PRIMARY KEY, old VARCHAR(9) CHARACTER SET utf8);
    CREATE TABLE child (id INT AUTO_INCREMENT PRIMARY KEY, code VARCHAR(20), doc JSON, label VARCHAR(9),
        mood ENUM('a', '😀') DEFAULT '😀', bytes VARBINARY(4) DEFAULT x'FF00', FOREIGN KEY (code) REFERENCES parent (code));
    CREATE TABLE grouped (grp INT, id INT AUTO_INCREMENT, PRIMARY KEY (grp, id)) ENGINE=MyISAM ROW_FORMAT=FIXED;
    CREATE TABLE cached (id INT, UNIQUE KEY (id) USING HASH) ENGINE=MEMORY;
    CREATE TABLE parts (id INT PRIMARY KEY)
        PARTITION BY RANGE (id) (PARTITION p0 VALUES LESS THAN (10), PARTITION p1 VALUES LESS THAN MAXVALUE);
    INSERT INTO parent VALUES ('a', '中'); INSERT INTO child (code, doc) VALUES ('a', '{\"a\": \"b\"}');
    INSERT INTO grouped (grp) VALUES (1), (2); INSERT INTO cached VALUES (1); INSERT INTO parts VALUES (1), (20);
    CREATE FUNCTION same(code VARCHAR(20) CHARACTER SET utf8mb4) RETURNS VARCHAR(20) DETERMINISTIC RETURN code;
    CREATE VIEW matching AS SELECT code FROM parent WHERE code REGEXP '^a' AND code = same(code);
    CREATE VIEW outer_view AS SELECT code FROM matching;
    CREATE EVENT purging ON SCHEDULE EVERY 1 DAY STARTS '2037-01-01' DO DELETE FROM cached;
    CREATE USER root@'%' IDENTIFIED BY 'secret'; GRANT ALL ON *.* TO root@'%' WITH GRANT OPTION;
    CREATE USER importer IDENTIFIED BY 'secret'; GRANT ALL ON *.* TO importer;
    CREATE USER app IDENTIFIED BY 'secret' WITH MAX_USER_CONNECTIONS 5; GRANT SELECT (code) ON shop.parent TO app;
    CREATE USER viewer IDENTIFIED BY 'secret'; GRANT SELECT ON *.* TO viewer";
const MYSQL: &str = "CREATE TABLE texts (id INT PRIMARY KEY, body TEXT, successor INT AS (id + 1) VIRTUAL NOT NULL,
        FULLTEXT KEY (body) WITH PARSER ngram) TABLESPACE innodb_system;
    INSERT INTO texts (id, body) VALUES (1, '高可用');
    INSERT INTO child (doc) VALUES (CONCAT(REPEAT('[', 60), REPEAT(']', 60)));
    CREATE TRIGGER labelling BEFORE INSERT ON child FOR EACH ROW SET NEW.label = NEW.doc->>'$.a'";
const MYSQL_8: &str = "CREATE TABLE modern (id INT PRIMARY KEY, name VARCHAR(20) COLLATE utf8mb4_zh_0900_as_cs,
        hidden INT INVISIBLE, place POINT SRID 0, shapes GEOMETRYCOLLECTION, list JSON DEFAULT (JSON_ARRAY()),
        note TEXT DEFAULT ('it''s'), token BINARY(16) DEFAULT (UUID_TO_BIN(UUID())), KEY (hidden DESC) INVISIBLE,
        KEY ((LOWER(name))), KEY ((CAST(list AS UNSIGNED ARRAY))), CHECK (id < 0) NOT ENFORCED,
        CHECK (name REGEXP '^a')) AUTOEXTEND_SIZE=4M;
    INSERT INTO modern (id, name, hidden) VALUES (1, 'a', 7);
    CREATE ROLE reader; GRANT SELECT ON shop.* TO reader; GRANT reader TO app; SET DEFAULT ROLE reader TO app;
    SET GLOBAL partial_revokes = ON; CREATE USER limited; GRANT INSERT ON *.* TO limited;
    REVOKE INSERT ON shop.* FROM limited";
const MARIADB: &str = "CREATE TABLE aria (id INT PRIMARY KEY) ENGINE=Aria TRANSACTIONAL=1 ROW_FORMAT=PAGE;
    CREATE SEQUENCE numbers START WITH 5;
    CREATE ROLE reader; GRANT SELECT ON shop.* TO reader; GRANT reader TO app; SET DEFAULT ROLE reader FOR app;
    CREATE USER locked IDENTIFIED BY 'secret' ACCOUNT LOCK; GRANT SELECT ON shop.* TO locked";

struct Servers {
    source: SqlServer,
    target: SqlServer,
}

impl Servers {
    fn start(engine: Engine, scripts: &[&str]) -> Self {
        let source = SqlServer::on_loopback(engine, &["--default-time-zone=+08:00"]);
        let server = SqlServer::on_loopback(Engine::MariaDb, &["--default-time-zone=+00:00"]);
        source.execute(scripts.iter().flat_map(|script| script.split(';')));
        Self { source, target: server }
    }

    fn request(&self, request: ImportRequest) -> Result<ImportReply, wire::Note> {
        handle_request_for(&self.target.as_target(), request, &|| false).map_err(|error| error.note())
    }

    fn check(&self, user: &str, replace: bool) -> Result<Check, wire::Note> {
        self.check_into(&self.target, user, replace)
    }

    fn check_into(&self, target: &SqlServer, user: &str, replace: bool) -> Result<Check, wire::Note> {
        let options = Options { schemas: vec!["shop".to_owned()], replace, ..Options::default() };
        let request = ImportRequest::Check { origin: Origin::Server(self.source.as_source(user, PASSWORD)), options };
        match handle_request_for(&target.as_target(), request, &|| false).map_err(|error| error.note())? {
            ImportReply::Checked(check) => Ok(*check),
            other => panic!("{other:?}"),
        }
    }

    /// Checks and imports `shop`, and asserts the results that all sources share.
    fn import(&self) -> Check {
        let refusal = self.check("viewer", false).unwrap_err();
        assert_eq!(refusal.args["sql"], "GRANT SHOW VIEW, TRIGGER, EVENT ON `shop`.* TO 'viewer'@'%';");
        let check = self.check("importer", false).unwrap();
        check.findings.iter().for_each(|finding| println!("{:?} {}", finding.severity, finding.note));
        assert_finding(&check, Warning, "time-zone", "Etc/GMT-8");
        assert_finding(&check, Warning, "log-settings", "log_bin");
        assert_finding(&check, Warning, "privileges-dropped", "root@%");
        assert_finding(&check, Warning, "grouped-auto-increment", "shop.grouped");

        let (target, login) = (self.target.as_target(), self.source.as_source("importer", PASSWORD));
        let options = Options { schemas: vec!["shop".to_owned()], once: true, ..Options::default() };
        let reply = self.request(ImportRequest::Begin { origin: Origin::Server(login.clone()), options }).unwrap();
        let ImportReply::Status { status: Some(status), .. } = reply else { panic!("{reply:?}") };
        std::thread::spawn(move || serve(&target, &status.id, Some(&login)));
        eventually("the import is done", LIMIT, || match self.request(ImportRequest::Status).unwrap() {
            ImportReply::Status { status: Some(status), .. } => {
                assert_eq!((&status.error, &status.outcome.notes), (&None, &Vec::new()));
                status.phase == Phase::Done
            }
            other => panic!("{other:?}"),
        });

        self.target.execute(["USE shop", "INSERT INTO child (id, doc) VALUES (9, '{\"a\": \"new\"}')"]);
        self.assert_values(&[
            ("SELECT code FROM outer_view", "a"),
            ("SELECT CONCAT(mood, HEX(bytes)) FROM child WHERE id = 9", "😀FF00"),
            ("SELECT JSON_OBJECT('k', doc) FROM child WHERE id = 1", "{\"k\": {\"a\": \"b\"}}"),
            (
                "SELECT GROUP_CONCAT(DISTINCT engine) FROM information_schema.tables WHERE table_schema = 'shop'",
                "InnoDB",
            ),
            ("SELECT CONCAT(definer, ' ', status) FROM mysql.event", "quorate_definer@localhost ENABLED"),
            ("SELECT max_user_connections FROM mysql.user WHERE user = 'app'", "5"),
        ]);
        let mut importer = self.connect("importer").unwrap();
        importer.query_drop("CREATE DATABASE IF NOT EXISTS shop").unwrap();
        importer.query_drop("CREATE TABLE shop.added (id INT)").unwrap();
        for statement in ["SET GLOBAL read_only = OFF", "SELECT * FROM mysql.global_priv", "CREATE DATABASE other"] {
            assert!(importer.query_drop(statement).is_err(), "{statement}");
        }

        assert_finding(&self.check("importer", false).unwrap(), Error, "schema-exists", "shop");
        self.target.execute([
            "CREATE DATABASE blog",
            "CREATE TABLE blog.posts (id INT, FOREIGN KEY (id) REFERENCES shop.child (id))",
        ]);
        assert_finding(&self.check("importer", true).unwrap(), Error, "dependent-table", "blog.posts");
        check
    }

    /// Logs in to the target with the source's password.
    fn connect(&self, user: &str) -> mysql::Result<Conn> {
        let port = self.target.address.port();
        let options = OptsBuilder::new().ip_or_hostname(Some("127.0.0.1")).tcp_port(port).prefer_socket(false);
        Conn::new(options.user(Some(user)).pass(Some(PASSWORD)))
    }

    fn assert_values(&self, queries: &[(&str, &str)]) {
        let mut root = self.target.root().unwrap();
        root.query_drop("USE shop").unwrap();
        for (query, expected) in queries {
            let value: String = root.query_first_opt(query).unwrap().unwrap().unwrap();
            assert_eq!(value, *expected, "{query}");
        }
    }

    fn assert_mysql_json(&self) {
        self.target.execute(["UPDATE shop.child SET label = 'deep' WHERE id = 2"]);
        self.assert_values(&[
            ("SELECT LENGTH(doc) FROM child WHERE id = 2", "120"),
            ("SELECT label FROM child WHERE id = 9", "new"),
        ]);
        assert!(self.target.root().unwrap().query_drop("INSERT INTO shop.child (doc) VALUES ('{')").is_err());
    }
}

#[test]
fn an_import_converts_mysql_5_schemas_and_accounts() {
    let servers = Servers::start(MYSQL_5_7, &[COMMON, MYSQL]);
    let check = servers.import();
    assert_finding(&check, Warning, "fulltext-parser", "shop.texts");
    servers.assert_mysql_json();
    servers.connect("app").unwrap().query_drop("SELECT code FROM shop.parent").unwrap();
    assert!(servers.connect("app").unwrap().query_drop("SELECT old FROM shop.parent").is_err());
}

#[test]
fn an_import_converts_mysql_8_schemas_and_accounts() {
    let servers = Servers::start(MYSQL_8_4, &[COMMON, MYSQL, MYSQL_8]);
    let check = servers.import();
    assert_finding(&check, Conversion, "collation", "utf8mb4_uca1400_nopad_ai_ci");
    assert_finding(&check, Warning, "password", "app@%");
    servers.assert_mysql_json();
    servers.target.execute(["INSERT INTO shop.modern (id, name) VALUES (2, 'ab')"]);
    servers.assert_values(&[
        ("SELECT CONCAT(note, list, LENGTH(token)) FROM modern WHERE id = 2", "it's[]16"),
        ("SELECT hidden FROM modern WHERE id = 1", "7"),
        ("SELECT COUNT(*) FROM mysql.user WHERE user = 'limited'", "0"),
    ]);
    assert!(servers.connect("app").is_err());
    servers.target.execute(["ALTER USER 'app'@'%' IDENTIFIED BY 'secret'"]);
    servers.connect("app").unwrap().query_drop("SELECT * FROM shop.child").unwrap();
}

#[test]
fn an_import_converts_mariadb_schemas_and_accounts() {
    let servers = Servers::start(Engine::MariaDb, &[COMMON, MARIADB]);
    assert_finding(&servers.import(), Conversion, "engine", "shop.aria");
    servers.assert_values(&[("SELECT NEXTVAL(numbers)", "5")]);
    servers.connect("app").unwrap().query_drop("SELECT * FROM shop.child").unwrap();
    assert!(servers.connect("locked").is_err());

    assert_finding(&servers.check_into(&servers.source, "importer", true).unwrap(), Error, "same-cluster", "");
}

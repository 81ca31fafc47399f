//! The server that a test imports, with the data of `fixture.sql`.

use std::net::Ipv4Addr;

use mysql::prelude::Queryable;
use mysql::{Row, Value};

use super::contents::Sql;
use crate::support::sql_server::{Engine, MYSQL_5_7, MYSQL_8_4, SqlServer};
use crate::support::timed;

pub const ROOT_PASSWORD: &str = "the 'source' $password";
pub const APP_PASSWORD: &str = "the-password-of-app";
const FIXTURE: &str = include_str!("fixture.sql");
/// 33 MB in 32,768 rows.
const BULK: [&str; 2] = [
    "CREATE TABLE shop.bulk (id INT PRIMARY KEY, filler TEXT)",
    "INSERT INTO shop.bulk SELECT a.n * 64 + b.n, REPEAT(MD5(a.n * 64 + b.n), 32) FROM shop.numbers a, shop.numbers b \
     WHERE b.n < 64",
];

pub struct Source {
    pub server: SqlServer,
    has_log: bool,
}

impl Source {
    /// Starts the server with a binary log, so that an import can follow it.
    pub fn start(engine: Engine, address: Ipv4Addr) -> Self {
        Self::with_fixture(Self { server: SqlServer::initialize(engine, address), has_log: true })
    }

    pub fn without_log(engine: Engine, address: Ipv4Addr) -> Self {
        Self::with_fixture(Self { server: SqlServer::initialize(engine, address), has_log: false })
    }

    fn with_fixture(mut self) -> Self {
        self.restart();
        let root = format!("CREATE USER root IDENTIFIED BY '{}'", ROOT_PASSWORD.replace('\'', "''"));
        self.server.execute([root.as_str(), "GRANT ALL ON *.* TO root WITH GRANT OPTION"]);
        timed("load the fixture", || self.server.execute(FIXTURE.split_terminator(";\n")));
        self
    }

    pub fn restart(&mut self) {
        let mut options = vec!["--max-allowed-packet=64M", "--myisam-recover-options=FORCE", "--server-id=1"];
        // No flushes are needed: killing the process loses no data in the page cache.
        options.extend(["--sync-binlog=0", "--innodb-flush-log-at-trx-commit=2"]);
        options.extend(if self.has_log {
            ["--log-bin=log", "--binlog-format=ROW"].as_slice()
        } else {
            &["--skip-log-bin"]
        });
        options.extend(match self.server.engine {
            MYSQL_8_4 => ["--mysql-native-password=ON"].as_slice(),
            MYSQL_5_7 | Engine::MariaDb => &[],
            Engine::MySql(_) => &["--gtid-mode=ON", "--enforce-gtid-consistency"],
        });
        self.server.restart(&options);
    }

    /// Makes the copy last long enough to interrupt it.
    pub fn add_bulk(&self) {
        self.server.execute(BULK);
    }

    /// The value of `--from`.
    pub fn origin(&self) -> String {
        format!("root@{}", self.server.address)
    }

    /// Changes with every logged statement and every setting.
    pub fn fingerprint(&self) -> Vec<String> {
        ["SHOW BINARY LOGS", "SHOW GLOBAL VARIABLES", "SHOW DATABASES"].map(|sql| self.query(sql)).concat()
    }

    /// Counts the import's snapshots: each one reads the definitions again, which runs `SHOW GRANTS`.
    pub fn snapshot_count(&self) -> String {
        self.value("SHOW GLOBAL STATUS LIKE 'Com_show_grants'")
    }

    pub fn is_read_only(&self) -> bool {
        self.value("SELECT @@GLOBAL.read_only + 0") == "1"
    }
}

impl Sql for Source {
    fn try_query(&self, sql: &str) -> Result<Vec<String>, String> {
        self.server.try_query(sql)
    }
}

impl Sql for SqlServer {
    fn try_query(&self, sql: &str) -> Result<Vec<String>, String> {
        let text = |value| match value {
            Value::Bytes(bytes) => String::from_utf8(bytes).unwrap(),
            _ => "NULL".to_owned(),
        };
        let line = |row: Row| row.unwrap().into_iter().map(text).collect::<Vec<_>>().join("\t");
        let query = || -> mysql::Result<_> {
            let (mut root, mut lines) = (self.root()?, Vec::new());
            let mut results = root.query_iter(sql)?;
            while let Some(rows) = results.iter() {
                for row in rows {
                    lines.push(line(row?));
                }
            }
            Ok(lines)
        };
        query().map_err(|error| error.to_string())
    }
}

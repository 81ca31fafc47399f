//! Seeded random schemas that depend on the time zone, and the query results that clients see.

use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};

use super::contents::{Contents, Sql};

pub struct Zone {
    pub name: &'static str,
    /// The equivalent POSIX TZ rule, for a server without zone files.
    pub rule: &'static str,
    /// The lowest TIMESTAMP, which is invalid if it is converted in the wrong direction.
    lowest: &'static str,
}

pub const SHANGHAI: Zone = Zone { name: "Asia/Shanghai", rule: "CST-8", lowest: "1970-01-01 08:00:01" };
pub const BERLIN: Zone =
    Zone { name: "Europe/Berlin", rule: "CET-1CEST,M3.5.0,M10.5.0/3", lowest: "1970-01-01 01:00:01" };

/// Midnight in UTC on a winter day, a summer day, and the days on which Berlin changes its clocks.
const DAYS: [u64; 4] = [1_767_225_600, 1_782_864_000, 1_774_742_400, 1_792_886_400];
/// None is noon in either zone. On the last day, the first two are the same hour in Berlin.
const HOURS: [u64; 6] = [0, 1, 12, 16, 22, 23];
const KEYS: [&str; 4] = [
    "PRIMARY KEY (id))",
    "PRIMARY KEY (id, at))",
    "PRIMARY KEY (at, id))",
    "PRIMARY KEY (id, at)) PARTITION BY RANGE (UNIX_TIMESTAMP(at)) \
     (PARTITION early VALUES LESS THAN (UNIX_TIMESTAMP('2026-07-01 05:00:00')), PARTITION late VALUES LESS THAN MAXVALUE)",
];
const FEATURES: [&str; 8] = [
    "day DATE AS (DATE(at)) VIRTUAL, KEY by_day (day)",
    "hours INT AS (HOUR(at)) STORED, later INT AS (hours + 1) VIRTUAL, KEY by_later (later)",
    "local DATETIME AS (at) STORED",
    "CHECK (HOUR(at) <> 12)",
    "since TIMESTAMP NOT NULL DEFAULT 'LOWEST'",
    "expires TIMESTAMP(3) NULL DEFAULT '2030-07-01 00:00:00.120'",
    "planned DATETIME DEFAULT '2030-01-01 00:00:00'",
    "label VARCHAR(8) DEFAULT '表😀'",
];
const TABLES: usize = 8;
const ROWS: usize = 24;

pub struct Generator {
    random: StdRng,
    /// The name and the definition of each table.
    tables: Vec<(String, String)>,
    last_id: usize,
}

impl Generator {
    pub fn new(zone: &Zone) -> Self {
        let seed = std::env::var("QUORATE_SEED").map_or(1, |seed| seed.parse().unwrap());
        let mut random = StdRng::seed_from_u64(seed);
        let table = |number: usize| {
            // Every feature and every key occurs with each seed.
            let features = FEATURES.iter().enumerate().filter(|(index, _)| *index == number || random.random_bool(0.4));
            let features: String = features.map(|(_, feature)| format!("{feature}, ")).collect();
            let columns = "id INT NOT NULL, at TIMESTAMP NOT NULL DEFAULT CURRENT_TIMESTAMP";
            let definition = format!("({columns}, {features}{}", KEYS[number % KEYS.len()]);
            (format!("t{number}"), definition.replace("LOWEST", zone.lowest))
        };
        let tables = (0..TABLES).map(table).collect();
        Self { random, tables, last_id: 0 }
    }

    /// Creates and fills the schema `app`.
    pub fn create(&mut self, server: &impl Sql) {
        let tables: String = self.tables.iter().map(|(name, it)| format!("CREATE TABLE {name} {it};\n")).collect();
        server.query(&format!(
            "SET time_zone = DEFAULT; CREATE DATABASE app CHARACTER SET utf8mb4; USE app; {tables} DO 0"
        ));
        self.write(server);
    }

    /// Inserts, updates and deletes rows.
    pub fn write(&mut self, server: &impl Sql) {
        // In a strict mode, MySQL rejects the generated columns before it has filled in the default.
        let mut script = vec!["SET time_zone = DEFAULT, sql_mode = ''; USE app; BEGIN".to_owned()];
        for (table, _) in &self.tables {
            for row in 0..ROWS {
                self.last_id += 1;
                let seconds = DAYS[row % 4] + HOURS[row / 4] * 3600 + self.random.random_range(0..3600);
                script.push(format!("SET timestamp = {seconds}; INSERT INTO {table} (id) VALUES ({})", self.last_id));
            }
            let [updated, deleted] = [(); 2].map(|()| self.random.random_range(0..20));
            script.push(format!("UPDATE {table} SET at = '2026-02-01 00:30:00' WHERE id % 23 = {updated}"));
            script.push(format!("DELETE FROM {table} WHERE id % 29 = {deleted}"));
        }
        server.query(&format!("{}; COMMIT", script.join(";\n")));
    }

    /// The rows in UTC, and the results of queries and of an insert in the server's zone.
    pub fn observe(&self, server: &impl Sql, schema: &str) -> Contents {
        let mut contents = Contents::of_schema(server, schema);
        let mut script = Vec::new();
        for (table, definition) in &self.tables {
            let mut queries = vec![format!("UNIX_TIMESTAMP(at), {table}.* FROM {table} ORDER BY id")];
            for (index, condition) in [("by_day", "day IN ('2026-01-02', '2026-07-02')"), ("by_later", "later < 9")] {
                let query = format!("id FROM {table} FORCE INDEX ({index}) WHERE {condition} ORDER BY id");
                queries.extend(definition.contains(index).then_some(query));
            }
            queries
                .extend(definition.contains("early").then(|| format!("id FROM {table} PARTITION (early) ORDER BY id")));
            // The new row shows the defaults.
            script.push(format!("BEGIN; INSERT INTO {table} (id) VALUES (0)"));
            script.extend(queries.iter().map(|query| format!("SELECT '{table}', {query}")));
            script.push("ROLLBACK".to_owned());
        }
        let settings =
            format!("SET time_zone = DEFAULT, sql_mode = '', timestamp = {}; USE {schema}", DAYS[1] + 23 * 3600);
        contents.0.insert("queries".to_owned(), server.query(&format!("{settings}; {}", script.join(";\n"))));
        contents
    }

    #[track_caller]
    pub fn assert_intact(&self, server: &impl Sql, schema: &str) {
        let tables: Vec<_> = self.tables.iter().map(|(table, _)| format!("{schema}.{table}")).collect();
        let results = server.query(&format!("SET time_zone = DEFAULT; CHECK TABLE {} EXTENDED", tables.join(", ")));
        assert!(results.len() == TABLES && results.iter().all(|line| line.ends_with("status\tOK")), "{results:#?}");
    }
}

//! Compares servers row by row, independently of Quorate's checksums.

use std::collections::BTreeMap;

pub const SCHEMAS: [&str; 3] = ["archive", "shop", "商店"];

/// A server on which a test runs SQL as root.
pub trait Sql {
    /// The rows, with tabs between their columns.
    fn try_query(&self, sql: &str) -> Result<Vec<String>, String>;

    #[track_caller]
    fn query(&self, sql: &str) -> Vec<String> {
        match self.try_query(sql) {
            Ok(rows) => rows,
            Err(error) => panic!("{sql}: {error}"),
        }
    }

    #[track_caller]
    fn value(&self, sql: &str) -> String {
        self.query(sql).concat()
    }
}

/// For each table and view, its column names followed by its sorted rows.
#[derive(Default, PartialEq, Eq)]
pub struct Contents(pub BTreeMap<String, Vec<String>>);

impl Contents {
    /// Reads the fixture's schemas, keyed by `SCHEMA.TABLE`.
    pub fn read(server: &impl Sql) -> Self {
        let tables = SCHEMAS.iter().flat_map(|schema| {
            Self::of_schema(server, schema).0.into_iter().map(move |(table, rows)| (format!("{schema}.{table}"), rows))
        });
        Self(tables.collect())
    }

    /// Reads one schema, keyed by table name.
    pub fn of_schema(server: &impl Sql, schema: &str) -> Self {
        let columns = server.query(&format!(
            "SELECT table_name, column_name, data_type FROM information_schema.columns \
             WHERE table_schema = '{schema}' ORDER BY ordinal_position"
        ));
        let mut tables: BTreeMap<&str, (Vec<&str>, Vec<String>)> = BTreeMap::new();
        for line in &columns {
            let [table, column, kind] = line.split('\t').collect::<Vec<_>>()[..] else { panic!("{line}") };
            let (names, values) = tables.entry(table).or_default();
            names.push(column);
            values.push(exact_value(&quote(column), kind));
        }
        let read = |(table, (names, values)): (&str, (Vec<&str>, Vec<String>))| {
            let mut rows =
                server.query(&format!("SELECT {} FROM {}.{}", values.join(", "), quote(schema), quote(table)));
            rows.sort();
            rows.insert(0, names.join("\t"));
            (table.to_owned(), rows)
        };
        Self(tables.into_iter().map(read).collect())
    }

    #[track_caller]
    pub fn assert_equals(&self, expected: &Self) {
        assert_eq!(self.0.keys().collect::<Vec<_>>(), expected.0.keys().collect::<Vec<_>>());
        assert!(!expected.0.is_empty());
        for ((table, rows), expected) in self.0.iter().zip(expected.0.values()) {
            let different = rows.iter().zip(expected).find(|(row, expected)| row != expected);
            assert_eq!((different, rows.len()), (None, expected.len()), "{table}: {}", rows[0]);
        }
    }
}

fn quote(name: &str) -> String {
    format!("`{}`", name.replace('`', "``"))
}

fn exact_value(column: &str, kind: &str) -> String {
    match kind {
        // The text of a FLOAT is rounded to six digits.
        "float" => format!("{column} + 0e0"),
        // The index distinguishes an invalid value from an empty one.
        "bit" | "enum" | "set" => format!("CAST({column} + 0 AS UNSIGNED), HEX({column})"),
        // The hex of a large value would exceed `max_allowed_packet`.
        _ => format!("IF(LENGTH({column}) > 300, SHA2({column}, 256), HEX(CAST({column} AS BINARY)))"),
    }
}

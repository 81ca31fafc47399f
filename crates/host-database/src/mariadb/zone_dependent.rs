//! Tables whose generated columns or constraints depend on the session's time zone, such as `day DATE AS (DATE(created))`.
//!
//! Their rows must be written in the server's zone, as clients write them. But a TIMESTAMP literal is ambiguous there when
//! daylight saving time ends. Rows therefore go into a temporary table first, from which the server copies TIMESTAMP values
//! without a conversion.

use super::{Session, SessionError, literal, quote};

/// These functions convert from or to the session's zone, whatever their arguments are.
const ZONE_DEPENDENT_FUNCTIONS: [&str; 3] = ["unix_timestamp(", "from_unixtime(", "convert_tz("];
const BUFFER_TABLE: &str = "`quorate_buffer`";

/// Makes one statement run in the server's zone.
pub fn in_server_zone(statement: &str) -> String {
    format!("SET STATEMENT time_zone = DEFAULT FOR {statement}")
}

#[derive(Clone, Debug)]
struct GeneratedColumn {
    /// Quoted.
    name: String,
    expression: String,
    is_stored: bool,
}

/// A table that depends on the time zone.
#[derive(Clone, Debug)]
pub struct ZoneDependentTable {
    /// Quoted.
    schema: String,
    /// Quoted and qualified.
    name: String,
    filter: String,
    /// The quoted names of all generated columns.
    computed: Vec<String>,
    /// The generated columns that depend on the time zone.
    generated: Vec<GeneratedColumn>,
}

impl ZoneDependentTable {
    /// `None` if nothing in the table depends on the zone.
    pub fn read(session: &mut Session, schema: &str, table: &str) -> Result<Option<Self>, SessionError> {
        let (schema_literal, table_literal) = (literal(schema), literal(table));
        let filter = format!("TABLE_SCHEMA = {schema_literal} AND TABLE_NAME = {table_literal}");
        let columns: Vec<(String, bool, Option<Vec<u8>>, bool)> = session.rows(&format!(
            "SELECT COLUMN_NAME, DATA_TYPE = 'timestamp', GENERATION_EXPRESSION, EXTRA LIKE '%STORED%' \
             FROM information_schema.COLUMNS WHERE {filter} ORDER BY ORDINAL_POSITION"
        ))?;
        let checks: Vec<Vec<u8>> = session.column(&format!(
            "SELECT CHECK_CLAUSE FROM information_schema.CHECK_CONSTRAINTS \
             WHERE CONSTRAINT_SCHEMA = {schema_literal} AND TABLE_NAME = {table_literal}"
        ))?;
        let timestamps = columns.iter().filter(|column| column.1).map(|column| quote(&column.0));
        let mut inputs: Vec<_> = ZONE_DEPENDENT_FUNCTIONS.map(str::to_owned).into_iter().chain(timestamps).collect();
        let (mut computed, mut generated) = (Vec::new(), Vec::new());
        // A generated column can use only those that precede it.
        for (name, is_timestamp, expression, is_stored) in columns {
            let expression = String::from_utf8_lossy(&expression.unwrap_or_default()).into_owned();
            let is_computed = !["", "ROW START", "ROW END"].contains(&expression.as_str());
            computed.extend(is_computed.then(|| quote(&name)));
            if is_computed && (is_timestamp || mentions(&expression, &inputs)) {
                inputs.push(quote(&name));
                generated.push(GeneratedColumn { name: quote(&name), expression, is_stored });
            }
        }
        let is_zoned =
            !generated.is_empty() || checks.iter().any(|check| mentions(&String::from_utf8_lossy(check), &inputs));
        let name = format!("{}.{}", quote(schema), quote(table));
        Ok(is_zoned.then(|| Self { schema: quote(schema), name, filter, computed, generated }))
    }

    /// Whether this quoted column is computed differently in another zone.
    pub fn is_zone_dependent(&self, column: &str) -> bool {
        self.generated.iter().any(|generated| generated.name == column)
    }

    /// Creates an empty temporary table with these quoted columns, and returns its name. All columns are nullable, so
    /// that NULL keeps its special meaning for an `AUTO_INCREMENT` or TIMESTAMP column.
    pub fn create_buffer(&self, session: &mut Session, columns: &[String]) -> Result<String, SessionError> {
        let (buffer, columns) = (format!("{}.{BUFFER_TABLE}", self.schema), columns.join(", "));
        session.execute(&format!("DROP TEMPORARY TABLE IF EXISTS {buffer}"))?;
        session.execute(&format!(
            "SET STATEMENT innodb_strict_mode = 0 FOR CREATE TEMPORARY TABLE {buffer} ENGINE=InnoDB \
             SELECT {columns} FROM (SELECT 1 AS {BUFFER_TABLE}) AS {BUFFER_TABLE} LEFT JOIN {} ON FALSE LIMIT 0",
            self.name
        ))?;
        Ok(buffer)
    }

    /// Copies the non-constant column defaults to the temporary table. The server copies only constants.
    pub fn copy_defaults(&self, session: &mut Session, columns: &[String]) -> Result<(), SessionError> {
        let defaults: Vec<(String, String)> = session.rows(&format!(
            "SELECT COLUMN_NAME, IFNULL(COLUMN_DEFAULT, 'NULL') FROM information_schema.COLUMNS WHERE {} \
             AND (EXTRA LIKE '%auto_increment%' OR COLUMN_DEFAULT REGEXP '^[a-z0-9_]*[(]')",
            self.filter
        ))?;
        let defaults = defaults.iter().filter(|(column, _)| columns.contains(&quote(column)));
        let changes: Vec<_> =
            defaults.map(|(column, value)| format!("ALTER {} SET DEFAULT ({value})", quote(column))).collect();
        if !changes.is_empty() {
            session.execute(&format!("ALTER TABLE {}.{BUFFER_TABLE} {}", self.schema, changes.join(", ")))?;
        }
        Ok(())
    }

    /// The statement that inserts the temporary table's rows.
    pub fn flush_statement(&self, columns: &[String]) -> String {
        let written = columns.iter().filter(|column| !self.computed.contains(column));
        let columns = written.map(String::as_str).collect::<Vec<_>>().join(", ");
        in_server_zone(&format!(
            "INSERT INTO {} ({columns}) SELECT {columns} FROM {}.{BUFFER_TABLE}",
            self.name, self.schema
        ))
    }

    /// The indexes whose entries differ from the virtual columns that they cover. `CHECK TABLE` would find them too, but it
    /// marks them as corrupt, which fails the queries that use them.
    pub fn inconsistent_indexes(&self, session: &mut Session) -> Result<Vec<String>, SessionError> {
        let parts: Vec<(String, String)> = session.rows(&format!(
            "SELECT INDEX_NAME, COLUMN_NAME FROM information_schema.STATISTICS WHERE {} ORDER BY INDEX_NAME",
            self.filter
        ))?;
        let mut wrong = Vec::new();
        for (index, column) in parts {
            let column = quote(&column);
            if !self.generated.iter().any(|generated| generated.name == column && !generated.is_stored) {
                continue;
            }
            let sum = |hint: &str| format!("(SELECT SUM(CRC32(CRC32({column}))) FROM {} {hint})", self.name);
            let (indexed, computed) = (sum(&format!("FORCE INDEX ({})", quote(&index))), sum("USE INDEX ()"));
            if session.first(&in_server_zone(&format!("SELECT {indexed} <=> {computed}")))? == Some(false) {
                wrong.push(index);
            }
        }
        wrong.dedup();
        Ok(wrong)
    }

    /// The stored columns that were computed in another zone for some rows. The session's zone must be UTC.
    pub(super) fn columns_from_other_zone(&self, session: &mut Session) -> Result<Vec<String>, SessionError> {
        let mut columns = Vec::new();
        for GeneratedColumn { name, expression, .. } in self.generated.iter().filter(|generated| generated.is_stored) {
            let query = format!("SELECT COUNT(*) FROM {} WHERE NOT ({name} <=> ({expression}))", self.name);
            session.execute("START TRANSACTION READ ONLY")?;
            let counts = [in_server_zone(&query), query].map(|query| session.first::<u64>(&query));
            session.execute("ROLLBACK AND NO CHAIN NO RELEASE")?;
            let [local, utc] = counts;
            // A value that the column's type has rounded differs in every zone.
            let local = local?;
            if local > Some(0) && local != utc? {
                columns.push(name.clone());
            }
        }
        Ok(columns)
    }
}

fn mentions(expression: &str, inputs: &[String]) -> bool {
    inputs.iter().any(|input| expression.contains(input))
}

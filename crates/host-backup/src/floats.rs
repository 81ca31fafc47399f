//! FLOAT columns: a server prints six digits of them, and a dump loses the rest. DOUBLE is printed in full, and gives the
//! same FLOAT when it is read.

use std::collections::BTreeMap;

use host_database::mariadb::{Session, literal, quote};
use host_system::Error;

/// The tables of a schema that have such columns, with these columns. Generated ones are calculated again and not dumped.
pub(super) fn of(server: &mut Session, schema: &str) -> Result<BTreeMap<String, Vec<String>>, Error> {
    let found: Vec<(String, String)> = server.rows(&format!(
        "SELECT c.table_name, c.column_name FROM information_schema.columns c \
         JOIN information_schema.tables t USING (table_schema, table_name) \
         WHERE c.table_schema = {} AND c.data_type = 'float' AND c.is_generated = 'NEVER' AND t.table_type <> 'VIEW'",
        literal(schema)
    ))?;
    let mut tables: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for (table, column) in found {
        tables.entry(table).or_default().push(column);
    }
    Ok(tables)
}

/// Makes them DOUBLE in the restored server, which is thrown away afterwards. What else a column was is lost there, so its
/// table must have been described before.
pub(super) fn widen(server: &mut Session, schema: &str, tables: &BTreeMap<String, Vec<String>>) -> Result<(), Error> {
    server.change(
        "SET SESSION sql_mode = '', foreign_key_checks = 0, check_constraint_checks = 0, innodb_strict_mode = 0, \
         system_versioning_alter_history = 'KEEP'",
    )?;
    for (table, columns) in tables {
        let columns: Vec<String> = columns.iter().map(|c| format!("MODIFY {} DOUBLE", quote(c))).collect();
        server.change(&format!("ALTER TABLE {}.{} {}", quote(schema), quote(table), columns.join(", ")))?;
    }
    Ok(())
}

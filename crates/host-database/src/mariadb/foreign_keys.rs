//! Foreign keys between tables of which only some are swapped. A key follows its parent table through a rename, so it
//! is recorded beforehand, and then recreated with the intended parent.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use wire::backup::OrphanedRows;

use super::{Session, SessionError, literal, qualified, quote};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ForeignKey {
    pub schema: String,
    pub table: String,
    pub name: String,
    columns: Vec<String>,
    pub to_schema: String,
    pub to_table: String,
    to_columns: Vec<String>,
    on_update: String,
    on_delete: String,
}

/// One column of a key as the server lists it, with the referenced column and the update and delete rules.
type KeyColumnRow = (String, String, String, String, String, String, String, String, String);

impl ForeignKey {
    /// The keys that match a condition on `k`, which is `information_schema.key_column_usage`.
    pub fn read(session: &mut Session, condition: &str) -> Result<Vec<Self>, SessionError> {
        let columns: Vec<KeyColumnRow> = session.rows(&format!(
            "SELECT k.table_schema, k.table_name, k.constraint_name, k.column_name, k.referenced_table_schema, \
             k.referenced_table_name, k.referenced_column_name, r.update_rule, r.delete_rule \
             FROM information_schema.key_column_usage k JOIN information_schema.referential_constraints r \
             ON r.constraint_schema = k.constraint_schema AND r.table_name = k.table_name \
             AND r.constraint_name = k.constraint_name \
             WHERE k.referenced_table_name IS NOT NULL AND ({condition}) ORDER BY k.ordinal_position"
        ))?;
        Ok(group_columns(columns))
    }

    /// The keys of these tables of a schema.
    pub fn of_tables(session: &mut Session, schema: &str, tables: &[String]) -> Result<Vec<Self>, SessionError> {
        let (schema, tables) = (literal(schema), sql_list(tables));
        // Without a condition on `r` too, the server opens every table of every schema.
        let condition = format!("k.table_schema = {schema} AND r.constraint_schema = {schema}");
        Self::read(session, &format!("{condition} AND k.table_name IN ({tables}) AND r.table_name IN ({tables})"))
    }

    /// The keys that refer to these tables of a schema.
    pub fn referencing(session: &mut Session, schema: &str, tables: &[String]) -> Result<Vec<Self>, SessionError> {
        let (schema, tables) = (literal(schema), sql_list(tables));
        Self::read(session, &format!("k.referenced_table_schema = {schema} AND k.referenced_table_name IN ({tables})"))
    }

    /// Creates the key, or recreates it if its definition differs. Existing rows are not checked.
    pub fn ensure(&self, session: &mut Session) -> Result<(), SessionError> {
        let present = Self::of_tables(session, &self.schema, std::slice::from_ref(&self.table))?;
        let present = present.into_iter().find(|k| k.name == self.name);
        if present.as_ref() == Some(self) {
            return Ok(());
        }
        session.execute("SET SESSION foreign_key_checks = 0")?;
        if present.is_some() {
            self.drop_from(session)?;
        }
        let indexes = self.indexes(session)?;
        let columns = |names: &[String]| names.iter().map(|n| quote(n)).collect::<Vec<_>>().join(", ");
        session.execute(&format!(
            "ALTER TABLE {}.{} ADD CONSTRAINT {} FOREIGN KEY ({}) REFERENCES {}.{} ({}){}{}",
            quote(&self.schema),
            quote(&self.table),
            quote(&self.name),
            columns(&self.columns),
            quote(&self.to_schema),
            quote(&self.to_table),
            columns(&self.to_columns),
            rule("UPDATE", &self.on_update),
            rule("DELETE", &self.on_delete)
        ))?;
        // The server renames an index that it once created for the key. Queries may refer to that index by name.
        let now = self.indexes(session)?;
        if let (Some(old), Some(new)) = (indexes.difference(&now).next(), now.difference(&indexes).next()) {
            let table = qualified(&self.schema, &self.table);
            session.execute(&format!("ALTER TABLE {table} RENAME INDEX {} TO {}", quote(new), quote(old)))?;
        }
        Ok(())
    }

    fn indexes(&self, session: &mut Session) -> Result<BTreeSet<String>, SessionError> {
        let (schema, table) = (literal(&self.schema), literal(&self.table));
        let query = "SELECT index_name FROM information_schema.statistics";
        Ok(session
            .column(&format!("{query} WHERE table_schema = {schema} AND table_name = {table}"))?
            .into_iter()
            .collect())
    }

    #[cfg(test)]
    pub(crate) fn between(name: &str, schema: &str, table: &str, to_table: &str) -> Self {
        let column = [schema, table, name, "id", schema, to_table, "id", "RESTRICT", "RESTRICT"].map(str::to_owned);
        group_columns(vec![column.into()]).remove(0)
    }

    pub fn drop_from(&self, session: &mut Session) -> Result<(), SessionError> {
        let (table, name) = (format!("{}.{}", quote(&self.schema), quote(&self.table)), quote(&self.name));
        session.execute(&format!("ALTER TABLE {table} DROP FOREIGN KEY {name}"))?;
        Ok(())
    }

    /// Counts the rows whose parent row is missing.
    pub fn dangling(&self, session: &mut Session) -> Result<Option<OrphanedRows>, SessionError> {
        let pairs = self.columns.iter().zip(&self.to_columns);
        let pairs: Vec<_> = pairs.map(|(c, p)| format!("c.{} = p.{}", quote(c), quote(p))).collect();
        let not_null: Vec<_> = self.columns.iter().map(|c| format!("c.{} IS NOT NULL", quote(c))).collect();
        let rows: u64 = session
            .first(&format!(
                "SELECT COUNT(*) FROM {}.{} c WHERE {} AND NOT EXISTS (SELECT 1 FROM {}.{} p WHERE {})",
                quote(&self.schema),
                quote(&self.table),
                not_null.join(" AND "),
                quote(&self.to_schema),
                quote(&self.to_table),
                pairs.join(" AND ")
            ))?
            .unwrap_or(0);
        let name = |schema: &str, table: &str| format!("{schema}.{table}");
        Ok((rows > 0).then(|| OrphanedRows {
            table: name(&self.schema, &self.table),
            refers_to: name(&self.to_schema, &self.to_table),
            rows,
        }))
    }
}

/// The `ON UPDATE` or `ON DELETE` clause. The server reports RESTRICT for a key without one, but would store an
/// explicit RESTRICT as NO ACTION.
fn rule(change: &str, action: &str) -> String {
    if action == "RESTRICT" { String::new() } else { format!(" ON {change} {action}") }
}

/// The list for an `IN` condition. It must not be empty, so it is `NULL` if there are no names.
fn sql_list(names: &[String]) -> String {
    let names: Vec<_> = names.iter().map(|n| literal(n)).collect();
    if names.is_empty() { "NULL".to_owned() } else { names.join(",") }
}

fn group_columns(columns: Vec<KeyColumnRow>) -> Vec<ForeignKey> {
    let mut keys: BTreeMap<(String, String, String), ForeignKey> = BTreeMap::new();
    for (schema, table, name, column, to_schema, to_table, to_column, on_update, on_delete) in columns {
        let key = keys.entry((schema.clone(), table.clone(), name.clone())).or_insert_with(|| ForeignKey {
            schema,
            table,
            name,
            columns: vec![],
            to_schema,
            to_table,
            to_columns: vec![],
            on_update,
            on_delete,
        });
        key.columns.push(column);
        key.to_columns.push(to_column);
    }
    keys.into_values().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn columns_are_joined_into_one_key_and_restrict_is_omitted() {
        let column = |column: &str, to: &str| -> KeyColumnRow {
            let owned = |text: &str| text.to_owned();
            let id = (owned("shop"), owned("items"), owned("fk"));
            let rules = (owned("RESTRICT"), owned("CASCADE"));
            (id.0, id.1, id.2, owned(column), owned("shop"), owned("orders"), owned(to), rules.0, rules.1)
        };
        let keys = group_columns(vec![column("a", "x"), column("b", "y")]);
        let [key] = keys.as_slice() else { panic!("{keys:?}") };
        assert_eq!((key.columns.join(","), key.to_columns.join(",")), ("a,b".to_owned(), "x,y".to_owned()));
        assert_eq!(
            (rule("UPDATE", &key.on_update), rule("DELETE", &key.on_delete)),
            (String::new(), " ON DELETE CASCADE".to_owned())
        );
    }
}

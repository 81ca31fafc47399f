//! Streams a chunk from the source into the target, in small transactions.
//!
//! Rows are sent with MariaDB's bulk execution of a prepared `INSERT`. Unlike `LOAD DATA LOCAL`, it needs no escaping, fails on
//! a duplicate key, and does not take the table's `AUTO_INCREMENT` lock, so threads can share a table.

use mysql::prelude::Queryable;
use mysql::{Params, Value};
use wire::database::import::TableId;

use super::chunks::Range;
use super::definition::{Definition, Kind, TRANSACTION_BYTES};
use super::error::CopyError;
use super::workers::Worker;
use crate::mariadb::columns::{Column, Origin};
use crate::mariadb::{Session, SessionError};

/// Makes the server store the parameters without a character set conversion.
const SET_BINARY_CHARSET: &str = "SET character_set_client = binary, character_set_connection = binary";
const SET_UTF8_CHARSET: &str = "SET NAMES utf8mb4";
const INSERT_HISTORY: &str = "SET SESSION system_versioning_insert_history = 1";
const MAX_TIMESTAMP: &str = "IFNULL(FROM_UNIXTIME(4294967295.999999), FROM_UNIXTIME(2147483647.999999))";

/// Copies the range, and returns the first warning. The target is not in strict mode, which would reject an ENUM's
/// error value, so only the comparison shows whether a warning matters.
pub(super) fn transfer(
    worker: &mut Worker<'_>,
    id: &TableId,
    tables: &Definition,
    range: &Range,
) -> Result<Option<String>, CopyError> {
    let Worker { source: reader, target, shared, .. } = worker;
    let set = |target: &mut Session, settings: &str| target.execute(settings).map_err(|it| CopyError::target(id, it));
    if tables.kind == Kind::Versioned {
        set(target, INSERT_HISTORY)?;
    }
    set(target, SET_BINARY_CHARSET)?;
    let values: Vec<_> = tables.copied.iter().map(Column::exact_value).collect();
    let (table, condition) = (tables.source.all_rows(), range.condition(&tables.source));
    let query = format!("SELECT SQL_NO_CACHE {} FROM {table} WHERE {condition}", values.join(", "));
    let mut rows = reader.connection().query_iter(query).map_err(CopyError::source)?;
    let (mut batch, mut warning) = (Vec::new(), None);
    loop {
        let mut bytes = 0;
        while bytes < TRANSACTION_BYTES {
            let Some(row) = rows.next() else { break };
            let row = row.map_err(CopyError::source)?.unwrap();
            bytes += row.iter().map(size).sum::<usize>();
            batch.push(row);
        }
        if !batch.is_empty() {
            let next = shared.write(target, id, |target| insert(target, tables, &batch))?;
            warning = warning.or(next);
            batch.clear();
        }
        if bytes < TRANSACTION_BYTES {
            return set(target, SET_UTF8_CHARSET).map(|_| warning);
        }
    }
}

/// The size of a value in memory.
fn size(value: &Value) -> usize {
    size_of::<Value>() + if let Value::Bytes(bytes) = value { bytes.len() } else { 0 }
}

fn insert(target: &mut Session, tables: &Definition, rows: &[Vec<Value>]) -> Result<Option<String>, SessionError> {
    let names: Vec<_> = tables.copied.iter().map(|column| column.name.clone()).collect();
    let buffer = tables.zoned.as_ref().map(|zoned| zoned.create_buffer(target, &names)).transpose()?;
    let statement = insert_statement(buffer.as_ref().unwrap_or(&tables.target.name), &names.join(", "), &tables.copied);
    target.connection().exec_batch(statement, rows.iter().cloned().map(Params::Positional))?;
    let warning = first_warning(target)?;
    let Some(zoned) = &tables.zoned else { return Ok(warning) };
    target.execute(&zoned.flush_statement(&names))?;
    Ok(warning.or(first_warning(target)?))
}

fn first_warning(target: &mut Session) -> Result<Option<String>, SessionError> {
    if target.connection().warnings() == 0 {
        return Ok(None);
    }
    let warning: Option<(String, u32, Vec<u8>)> = target.first("SHOW WARNINGS LIMIT 1")?;
    Ok(warning.map(|(_, code, text)| format!("{code} {}", String::from_utf8_lossy(&text))))
}

/// The statement's parameters are the results of [`Column::exact_value`].
fn insert_statement(table: &str, names: &str, columns: &[Column]) -> String {
    let parameter = |column: &Column| match column.data_type.as_str() {
        _ if column.origin == Origin::RowEnd => format!("IFNULL(?, {MAX_TIMESTAMP})"),
        "bit" | "enum" | "set" => "CAST(? AS UNSIGNED)".to_owned(),
        // These types would interpret a binary string as their packed form.
        "uuid" | "inet4" | "inet6" => "CONVERT(? USING ascii)".to_owned(),
        _ => "?".to_owned(),
    };
    let parameters: Vec<_> = columns.iter().map(parameter).collect();
    format!("INSERT INTO {table} ({names}) VALUES ({})", parameters.join(", "))
}

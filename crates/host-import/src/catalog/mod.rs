//! Reads the source's definitions and the target's facts, from which [`import::plan`] decides. The source is read again while
//! writes are stopped, so the statements are sent in batches.

mod accounts;
mod definitions;
mod facts;
mod server;

use std::collections::BTreeMap;

use host_database::mariadb::{Session, SessionError, literal};
use host_system::Error;
use import::Plan;
use mysql::Value;
use mysql::prelude::Queryable;
use wire::Note;
use wire::database::external::ExternalServer;
use wire::database::import::{Catalog, Options};

use crate::source::error;
use crate::target::Target;

const BATCH_SIZE: usize = 200;

/// Values by the lower-case name of their column, without NULLs.
type Row = BTreeMap<String, String>;

/// Reads the source's catalog. Fails if the account cannot see everything, because an incomplete catalog would look
/// like dropped objects.
pub(crate) fn read(source: &mut Session, login: &ExternalServer, options: &Options) -> Result<Catalog, Error> {
    let mut catalog = Catalog { server: server::identify(source).map_err(error)?, ..Catalog::default() };
    if !import::is_supported(&catalog.server) {
        return Ok(catalog);
    }
    server::inspect(source, &mut catalog.server).map_err(error)?;
    catalog.schemas = definitions::schemas(source, options).map_err(error)?;

    // The server hides a schema on which the account has no privileges, so the privileges are checked for the requested
    // names, not the visible ones.
    let visible = catalog.schemas.iter().map(|schema| schema.name.clone()).collect();
    let names: Vec<String> = if options.schemas.is_empty() { visible } else { options.schemas.clone() };
    let missing = import::missing_privileges(&catalog.server, &names, options);
    if !missing.is_empty() {
        let note = Note::new("import-check-source-privileges").with("account", &catalog.server.account);
        return Err(Error::Noted(note.with("sql", missing.join(" "))));
    }

    definitions::read_contents(source, &mut catalog.schemas)?;
    if !options.skip_accounts {
        catalog.accounts = accounts::read(source, &catalog.server, login).map_err(error)?;
    }
    Ok(catalog)
}

/// Plans the import of `catalog` into the target. `is_staged`: the data is already on the target's disk.
pub(crate) fn plan(target: &Target, catalog: &Catalog, options: &Options, is_staged: bool) -> Result<Plan, Error> {
    let facts = facts::read(&mut target.reader()?, catalog, options, is_staged)?;
    Ok(import::plan(catalog, &facts, options))
}

fn field<'r>(row: &'r Row, name: &str) -> &'r str {
    row.get(name).map_or("", String::as_str)
}

/// The list for `IN (…)`. It is valid even without names.
fn sql_list<'n>(names: impl Iterator<Item = &'n String>) -> String {
    names.map(|name| literal(name)).chain(["''".to_owned()]).collect::<Vec<_>>().join(", ")
}

/// The rows of the first query that this server supports and permits. Empty if there is no such query.
fn query_first_supported(session: &mut Session, queries: &[&str]) -> Result<Vec<Row>, SessionError> {
    for query in queries {
        match session.named_rows(query) {
            Err(SessionError::Refused(_) | SessionError::Denied(_) | SessionError::NoSuchTable(_)) => {}
            result => return result,
        }
    }
    Ok(Vec::new())
}

/// The rows of each statement. Bytes that are not UTF-8 become replacement characters.
fn query_batch(session: &mut Session, statements: &[String]) -> Result<Vec<Vec<Row>>, SessionError> {
    let mut results = Vec::new();
    for chunk in statements.chunks(BATCH_SIZE) {
        let mut result = session.connection().query_iter(chunk.join(";"))?;
        while let Some(rows) = result.iter() {
            results.push(rows.map(|row| row.map(to_row)).collect::<Result<Vec<Row>, _>>()?);
        }
    }
    if results.len() == statements.len() {
        Ok(results)
    } else {
        Err(SessionError::unexpected(format!("{} results for {} statements", results.len(), statements.len())))
    }
}

fn to_row(row: mysql::Row) -> Row {
    let columns = row.columns();
    let entry = |(column, value): (&mysql::Column, Option<Value>)| match value {
        Some(Value::Bytes(bytes)) => {
            Some((column.name_str().to_ascii_lowercase(), String::from_utf8_lossy(&bytes).into_owned()))
        }
        _ => None,
    };
    columns.iter().zip(row.unwrap_raw()).filter_map(entry).collect()
}

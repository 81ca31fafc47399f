//! Reads the facts about the target server that the pre-import check needs.

use std::collections::BTreeSet;
use std::path::Path;

use host_database::mariadb::{Session, SessionError};
use import::TargetFacts;
use wire::database::import::{Catalog, Options, TableId};

use super::{server, sql_list};

/// The collations of Unicode 14 are listed once for all character sets, without a prefix.
const COLLATIONS_QUERY: &str = "SELECT IF(collation_name LIKE 'uca%', CONCAT(character_set_name, '_', collation_name), \
     collation_name) FROM information_schema.COLLATION_CHARACTER_SET_APPLICABILITY";

pub(super) fn read(
    session: &mut Session,
    catalog: &Catalog,
    options: &Options,
    is_staged: bool,
) -> Result<TargetFacts, SessionError> {
    let variables = server::variables(session)?;
    let disk = variables
        .get("datadir")
        .filter(|_| !is_staged)
        .and_then(|path| host_system::disk::usage_of_mount(Path::new(path)));
    let occupied_schemas = non_empty_schemas(session, catalog)?;
    let replaces = options.replace && !occupied_schemas.is_empty();
    Ok(TargetFacts {
        variables,
        collations: session.column::<String>(COLLATIONS_QUERY)?.into_iter().collect(),
        dependent_tables: if replaces { dependent_tables(session, &occupied_schemas)? } else { Vec::new() },
        occupied_schemas,
        accounts: session.rows::<(String, String)>("SELECT user, host FROM mysql.global_priv")?.into_iter().collect(),
        free_bytes: disk.map(|disk| disk.free),
    })
}

fn non_empty_schemas(session: &mut Session, catalog: &Catalog) -> Result<BTreeSet<String>, SessionError> {
    let selected = || catalog.schemas.iter().map(|schema| &schema.name);
    let names = sql_list(selected());
    let mut found = BTreeSet::new();
    for (column, table) in [("table_schema", "information_schema.TABLES"), ("db", "mysql.proc"), ("db", "mysql.event")]
    {
        // The comparison ignores case, so it cannot also remove duplicates.
        found.extend(session.column::<String>(&format!("SELECT {column} FROM {table} WHERE {column} IN ({names})"))?);
    }
    Ok(selected().filter(|name| found.contains(*name)).cloned().collect())
}

fn dependent_tables(session: &mut Session, replaced: &BTreeSet<String>) -> Result<Vec<TableId>, SessionError> {
    let keys: Vec<(String, String, String)> = session.rows(&format!(
        "SELECT constraint_schema, table_name, unique_constraint_schema FROM information_schema.REFERENTIAL_CONSTRAINTS \
         WHERE constraint_schema NOT LIKE 'quorate\\_%' AND unique_constraint_schema IN ({})",
        sql_list(replaced.iter())
    ))?;
    let keys = keys.into_iter().filter(|(schema, _, parent)| replaced.contains(parent) && !replaced.contains(schema));
    Ok(keys.map(|(schema, table, _)| TableId { schema, table }).collect())
}

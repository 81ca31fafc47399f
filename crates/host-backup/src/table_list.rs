//! The list of a backup's tables, encrypted and stored next to it. It shows which backup has a missing table without
//! restoring any.

use std::collections::BTreeSet;

use backup::{BackupName, encryption};
use host_database::mariadb::{SYSTEM_SCHEMAS, Session};
use host_system::Error;
use secret::Secret;
use wire::backup::{Load, LoadScope, RecoveryTarget};
use wire::{Note, code};

use super::context::Context;
use super::{backup_keys, encrypted_objects, live_server};

pub(super) const OBJECT_SUFFIX: &str = "tables";
/// The maximum number of backups to search, newest first.
const SEARCH_LIMIT: usize = 60;

/// Stores the list of the tables that are about to be backed up.
pub(super) fn write(context: &Context, name: &BackupName) -> Result<(), Error> {
    let tables = read_live(&mut live_server::session()?)?;
    let bytes = serde_json::to_vec(&tables).map_err(|e| Error::Other(e.to_string()))?;
    encrypted_objects::write_encrypted(context, &name.object_name(OBJECT_SUFFIX), &mut bytes.as_slice())
}

fn read_live(session: &mut Session) -> Result<BTreeSet<(String, String)>, Error> {
    let tables: Vec<(String, String)> = session.rows(&format!(
        "SELECT table_schema, table_name FROM information_schema.tables WHERE table_schema NOT IN ('{}', 'quorate')",
        SYSTEM_SCHEMAS.join("', '")
    ))?;
    Ok(tables.into_iter().collect())
}

/// The backup's tables. `None` if there is no list, or the keys do not decrypt it.
fn read_table_list(context: &Context, name: &BackupName, keys: &Secret) -> Option<BTreeSet<(String, String)>> {
    let object = name.object_name(OBJECT_SUFFIX);
    let identity = backup_keys::find_object_key(context, &object, keys).ok()??;
    let mut bytes = Vec::new();
    encryption::decrypt(context.target.read(&object).ok()?, &object, &identity, &mut bytes).ok()?;
    serde_json::from_slice(&bytes).ok()
}

/// The display name of the first requested schema or table that is missing.
fn first_missing(load: &Load, tables: &BTreeSet<(String, String)>) -> Option<String> {
    match &load.piece {
        // A schema without tables is not in the list.
        LoadScope::Schema { .. } | LoadScope::Schemas(_) => {
            let schemas = load.piece.schemas().into_iter().map(|(schema, _)| schema.to_owned());
            schemas.into_iter().find(|schema| !tables.iter().any(|(s, _)| s == schema))
        }
        LoadScope::Tables(list) => {
            let missing = list.iter().find(|t| !tables.contains(&(t.schema.clone(), t.table.clone())));
            missing.map(|t| format!("{}.{}", t.schema, t.table))
        }
    }
}

/// Fails early if the backup lacks a requested table or schema that another backup has. Skipped if binary logs are
/// replayed.
pub(super) fn require_requested_tables(
    context: &Context,
    name: &BackupName,
    until: &RecoveryTarget,
    load: &Load,
    keys: &Secret,
) -> Result<(), Error> {
    let Some(missing) = read_table_list(context, name, keys)
        .filter(|_| *until == RecoveryTarget::Backup)
        .and_then(|t| first_missing(load, &t))
    else {
        return Ok(());
    };
    find_other_backup(context, name, load, keys)
        .map_or(Ok(()), |found| Err(in_other_backup_error(&missing, name, &found)))
}

/// If `error` reports a table or schema as missing at the recovery target, names a backup that has it.
pub(super) fn explain_missing(context: &Context, name: &BackupName, load: &Load, keys: &Secret, error: Error) -> Error {
    let missing = match &error {
        Error::Noted(note) if note.code == code::BACKUP_LOAD_NO_TABLE => note.args.get("table").cloned(),
        Error::Noted(note) if note.code == code::BACKUP_LOAD_NO_SCHEMA => note.args.get("schema").cloned(),
        _ => None,
    };
    let Some(missing) = missing else { return error };
    if read_table_list(context, name, keys).is_some_and(|tables| first_missing(load, &tables).is_none()) {
        return Error::Noted(Note::new("backup-load-gone-by-then").with("what", missing).with("backup", name));
    }
    find_other_backup(context, name, load, keys).map_or(error, |found| in_other_backup_error(&missing, name, &found))
}

fn in_other_backup_error(missing: &str, name: &BackupName, found: &str) -> Error {
    let note = Note::new("backup-load-in-another").with("what", missing).with("backup", name);
    Error::Noted(note.with("found", found))
}

/// The latest other backup that has everything requested.
fn find_other_backup(context: &Context, name: &BackupName, load: &Load, keys: &Secret) -> Option<String> {
    let backups = context.backups().ok()?;
    let others = backups.iter().rev().filter(|b| b.failed.is_none() && b.record.name != name.to_string());
    let mut others = others.take(SEARCH_LIMIT).filter_map(|b| BackupName::parse(&b.record.name));
    let found = others.find(|other| {
        read_table_list(context, other, keys).is_some_and(|tables| first_missing(load, &tables).is_none())
    });
    found.map(|other| other.to_string())
}

#[cfg(test)]
mod tests {
    use wire::backup::LoadTable;

    use super::*;

    #[test]
    fn the_first_missing_schema_or_table_is_reported() {
        let tables: BTreeSet<_> = [("shop", "orders"), ("shop", "items")].map(|(s, t)| (s.into(), t.into())).into();
        let schema = |name: &str| LoadScope::Schema { schema: name.into(), under: "x".into() };
        let table = |name: &str| LoadTable { schema: "shop".into(), table: name.into(), under: "x".into() };
        let lacks = |piece| first_missing(&Load { piece, replace: false, accounts: vec![] }, &tables);
        assert_eq!([lacks(schema("shop")), lacks(schema("web"))], [None, Some("web".into())]);
        let both = LoadScope::Tables(vec![table("items"), table("order")]);
        assert_eq!([lacks(LoadScope::Tables(vec![table("items")])), lacks(both)], [None, Some("shop.order".into())]);
    }
}

//! Which tables a backup has, beside it and closed like it: so it can be said which one has what another lacks, without
//! restoring them all.

use std::collections::BTreeSet;

use backup::{BackupName, seal};
use host_database::mariadb::{SYSTEM_SCHEMAS, Session};
use host_system::Error;
use secret::Secret;
use wire::backup::{Load, Piece, Until};
use wire::{Note, code};

use super::context::Context;
use super::{live, sealing, whose};

/// The kind of the object.
pub(super) const KIND: &str = "tables";
/// The backups that are asked at most, the latest first.
const ASKED: usize = 60;

/// Writes down what is about to be backed up.
pub(super) fn write(context: &Context, name: &BackupName) -> Result<(), Error> {
    let tables = read_live(&mut live::session()?)?;
    let bytes = serde_json::to_vec(&tables).map_err(|e| Error::Damaged(e.to_string()))?;
    sealing::seal_into(context, &name.object(KIND), &mut bytes.as_slice())
}

fn read_live(session: &mut Session) -> Result<BTreeSet<(String, String)>, Error> {
    let tables: Vec<(String, String)> = session.rows(&format!(
        "SELECT table_schema, table_name FROM information_schema.tables WHERE table_schema NOT IN ('{}', 'quorate')",
        SYSTEM_SCHEMAS.join("', '")
    ))?;
    Ok(tables.into_iter().collect())
}

/// Its tables; `None` where nobody wrote them down, or the keys do not open it.
fn of(context: &Context, name: &BackupName, keys: &Secret) -> Option<BTreeSet<(String, String)>> {
    let object = name.object(KIND);
    let identity = whose::opener_of(context, &object, keys).ok()??;
    let mut bytes = Vec::new();
    seal::open(context.target.read(&object).ok()?, &object, &identity, &mut bytes).ok()?;
    serde_json::from_slice(&bytes).ok()
}

/// The schema or the first table that is wanted and lacking, as a person names it.
fn lacking(load: &Load, tables: &BTreeSet<(String, String)>) -> Option<String> {
    match &load.piece {
        // A schema without any table is not among these.
        Piece::Schema { .. } | Piece::Schemas(_) => {
            let schemas = load.piece.schemas().into_iter().map(|(schema, _)| schema.to_owned());
            schemas.into_iter().find(|schema| !tables.iter().any(|(s, _)| s == schema))
        }
        Piece::Tables(list) => {
            let missing = list.iter().find(|t| !tables.contains(&(t.schema.clone(), t.table.clone())));
            missing.map(|t| format!("{}.{}", t.schema, t.table))
        }
    }
}

/// Refuses at once what a backup as such does not have, where another one does: that is known without restoring either.
pub(super) fn admit(
    context: &Context,
    name: &BackupName,
    until: &Until,
    load: &Load,
    keys: &Secret,
) -> Result<(), Error> {
    let Some(what) = of(context, name, keys).filter(|_| *until == Until::Backup).and_then(|t| lacking(load, &t)) else {
        return Ok(());
    };
    elsewhere(context, name, load, keys).map_or(Ok(()), |found| Err(in_another(&what, name, &found)))
}

/// Says of something that was not there at the moment where it is to be had, as far as that is known.
pub(super) fn explain(context: &Context, name: &BackupName, load: &Load, keys: &Secret, error: Error) -> Error {
    let what = match &error {
        Error::Noted(note) if note.code == code::BACKUP_LOAD_NO_TABLE => note.args.get("table").cloned(),
        Error::Noted(note) if note.code == code::BACKUP_LOAD_NO_SCHEMA => note.args.get("schema").cloned(),
        _ => None,
    };
    let Some(what) = what else { return error };
    if of(context, name, keys).is_some_and(|tables| lacking(load, &tables).is_none()) {
        return Error::Noted(Note::new("backup-load-gone-by-then").with("what", what).with("backup", name));
    }
    elsewhere(context, name, load, keys).map_or(error, |found| in_another(&what, name, &found))
}

fn in_another(what: &str, name: &BackupName, found: &str) -> Error {
    let note = Note::new("backup-load-in-another").with("what", what).with("backup", name);
    Error::Noted(note.with("found", found))
}

/// The latest other backup that has all that is wanted.
fn elsewhere(context: &Context, name: &BackupName, load: &Load, keys: &Secret) -> Option<String> {
    let backups = context.backups().ok()?;
    let others = backups.iter().rev().filter(|b| b.failed.is_none() && b.record.name != name.to_string());
    let mut others = others.take(ASKED).filter_map(|b| BackupName::parse(&b.record.name));
    let found = others.find(|other| of(context, other, keys).is_some_and(|tables| lacking(load, &tables).is_none()));
    found.map(|other| other.to_string())
}

#[cfg(test)]
mod tests {
    use wire::backup::LoadTable;

    use super::*;

    #[test]
    fn what_is_lacking_is_named_as_it_was_asked_for() {
        let tables: BTreeSet<_> = [("shop", "orders"), ("shop", "items")].map(|(s, t)| (s.into(), t.into())).into();
        let schema = |name: &str| Piece::Schema { schema: name.into(), under: "x".into() };
        let table = |name: &str| LoadTable { schema: "shop".into(), table: name.into(), under: "x".into() };
        let lacks = |piece| lacking(&Load { piece, replace: false, accounts: vec![] }, &tables);
        assert_eq!([lacks(schema("shop")), lacks(schema("web"))], [None, Some("web".into())]);
        let both = Piece::Tables(vec![table("items"), table("order")]);
        assert_eq!([lacks(Piece::Tables(vec![table("items")])), lacks(both)], [None, Some("shop.order".into())]);
    }
}

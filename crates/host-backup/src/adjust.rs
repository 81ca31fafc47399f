//! Adapts the restored server's schemas before they are copied, and reports what the operator should know of them.

use std::collections::BTreeSet;

use host_database::mariadb::keys::Key;
use host_database::mariadb::{Session, literal, qualified, quote};
use host_system::Error;
use import::lexer::rename_schemas;
use wire::Note;

use super::code::{Code, Place};

fn listing(note: Note, schema: &str, names: &[String]) -> Option<Note> {
    (!names.is_empty()).then(|| note.with("schema", schema).with("names", names.join(", ")))
}

/// Drops the triggers that cannot be created any more. They would fail the restore after the swap.
pub(super) fn broken_triggers(server: &mut Session, place: &Place<'_>) -> Result<Option<Note>, Error> {
    Ok(listing(Note::new("restore-triggers-left-out"), place.schema, &Code::rehearse_triggers(server, place)?))
}

/// Separates a copy from the live data: its rows must not keep clients from deleting the rows of other schemas.
pub(super) fn detach(server: &mut Session, schema: &str, tables: &[String]) -> Result<Vec<Note>, Error> {
    let mut keys = Key::of(server, schema, tables)?;
    keys.retain(|key| key.to_schema != key.schema);
    keys.iter().try_for_each(|key| key.drop_from(server))?;
    let keys: Vec<_> = keys.iter().map(|key| format!("{}.{}", key.table, key.name)).collect();

    let bodies: Vec<(String, Option<String>)> = server.rows(&format!(
        "SELECT trigger_name, action_statement FROM information_schema.triggers WHERE trigger_schema = {0} UNION ALL \
         SELECT routine_name, routine_definition FROM information_schema.routines WHERE routine_schema = {0}",
        literal(schema)
    ))?;
    let names_schema = |body: &String| rename_schemas(body, |name| (name == schema).then(String::new)) != *body;
    let programs = bodies.into_iter().filter(|(_, body)| body.as_ref().is_some_and(names_schema));
    let programs: Vec<_> = programs.map(|(name, _)| name).collect();
    let notes = [
        listing(Note::new("restore-keys-left-out"), schema, &keys),
        listing(Note::new("restore-programs-use-original"), schema, &programs),
    ];
    Ok(notes.into_iter().flatten().collect())
}

/// Moves each sequence past the values of the columns that it fills. MariaDB does not log a sequence's advance if the table
/// has a BEFORE INSERT trigger, so a backup of another member, or a replayed log, can be behind its rows.
pub(super) fn advance_sequences(server: &mut Session, schema: &str) -> Result<Option<Note>, Error> {
    let name = literal(schema);
    let sequences: Vec<String> = server.column(&format!(
        "SELECT table_name FROM information_schema.tables WHERE table_schema = {name} AND table_type = 'SEQUENCE'"
    ))?;
    let mut advanced = BTreeSet::new();
    for sequence in sequences {
        let table = qualified(schema, &sequence);
        let columns: Vec<(String, String)> = server.rows(&format!(
            "SELECT table_name, column_name FROM information_schema.columns WHERE table_schema = {name} \
             AND data_type LIKE '%int' AND column_default = {}",
            literal(&format!("nextval({table})"))
        ))?;
        for (user, column) in columns {
            let (user, column) = (qualified(schema, &user), quote(&column));
            let last: Option<Option<String>> = server.first(&format!(
                "SELECT IF(MAX(s.increment) < 0, MIN(t.{column}), MAX(t.{column})) FROM {user} t, {table} s \
                 WHERE NOT s.cycle_option AND t.{column} BETWEEN IF(s.increment < 0, s.minimum_value, s.next_not_cached_value) \
                 AND IF(s.increment < 0, s.next_not_cached_value, s.maximum_value)"
            ))?;
            if let Some(last) = last.flatten() {
                server.change(&format!("DO SETVAL({table}, {last})"))?;
                advanced.insert(sequence.clone());
            }
        }
    }
    Ok(listing(Note::new("restore-sequences-advanced"), schema, &Vec::from_iter(advanced)))
}

/// Names the definers of restored objects that the live server lacks. Such objects fail when they are used.
pub(super) fn missing_definers(
    server: &mut Session,
    live: &mut Session,
    schema: &str,
    tables: Option<&[String]>,
) -> Result<Option<Note>, Error> {
    let used: Vec<(String, Option<String>)> = server.rows(&format!(
        "SELECT definer, event_object_table FROM information_schema.triggers WHERE trigger_schema = {0} UNION \
         SELECT definer, NULL FROM information_schema.routines WHERE routine_schema = {0} AND security_type = 'DEFINER' UNION \
         SELECT definer, NULL FROM information_schema.views WHERE table_schema = {0} AND security_type = 'DEFINER' UNION \
         SELECT definer, NULL FROM information_schema.events WHERE event_schema = {0}",
        literal(schema)
    ))?;
    let accounts: Vec<String> = live.column("SELECT CONCAT(user, '@', host) FROM mysql.global_priv")?;
    let is_restored =
        |table: &Option<String>| tables.is_none_or(|all| table.as_ref().is_some_and(|it| all.contains(it)));
    let missing = used.into_iter().filter(|(definer, table)| is_restored(table) && !accounts.contains(definer));
    let missing: BTreeSet<_> = missing.map(|(definer, _)| definer).collect();
    Ok(listing(Note::new("restore-definers-missing"), schema, &Vec::from_iter(missing)))
}

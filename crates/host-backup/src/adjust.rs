//! Adapts the restored server's schemas before they are copied, and returns warnings for the operator.

use std::collections::BTreeSet;

use host_database::mariadb::foreign_keys::ForeignKey;
use host_database::mariadb::{Session, literal, quote, sequences};
use host_system::Error;
use import::lexer::rename_schemas;
use wire::Note;

use super::schema::SchemaScope;
use super::schema_objects::SchemaObjects;

fn note_with_names(note: Note, schema: &str, names: &[String]) -> Option<Note> {
    (!names.is_empty()).then(|| note.with("schema", schema).with("names", names.join(", ")))
}

/// Drops the triggers that cannot be created any more. They would fail the restore after the restored tables have
/// replaced the live ones.
pub(super) fn drop_broken_triggers(server: &mut Session, scope: &SchemaScope<'_>) -> Result<Option<Note>, Error> {
    Ok(note_with_names(
        Note::new("restore-triggers-left-out"),
        scope.schema,
        &SchemaObjects::test_recreate_triggers(server, scope)?,
    ))
}

/// Drops a renamed copy's foreign keys to other schemas, which would block deletes there. Also reports triggers and
/// routines that refer to the original schema.
pub(super) fn detach_renamed_copy(server: &mut Session, schema: &str, tables: &[String]) -> Result<Vec<Note>, Error> {
    let mut keys = ForeignKey::of_tables(server, schema, tables)?;
    keys.retain(|key| key.to_schema != key.schema);
    keys.iter().try_for_each(|key| key.drop_from(server))?;
    let keys: Vec<_> = keys.iter().map(|key| format!("{}.{}", key.table, key.name)).collect();

    let bodies: Vec<(String, Option<String>)> = server.rows(&format!(
        "SELECT trigger_name, action_statement FROM information_schema.triggers WHERE trigger_schema = {0} UNION ALL \
         SELECT routine_name, routine_definition FROM information_schema.routines WHERE routine_schema = {0}",
        literal(schema)
    ))?;
    let refers_to_schema = |body: &String| rename_schemas(body, |name| (name == schema).then(String::new)) != *body;
    let programs = bodies.into_iter().filter(|(_, body)| body.as_ref().is_some_and(refers_to_schema));
    let programs: Vec<_> = programs.map(|(name, _)| name).collect();
    let notes = [
        note_with_names(Note::new("restore-keys-left-out"), schema, &keys),
        note_with_names(Note::new("restore-programs-use-original"), schema, &programs),
    ];
    Ok(notes.into_iter().flatten().collect())
}

/// Moves each sequence of the schema past the values of the columns that it fills.
pub(super) fn advance_sequences(server: &mut Session, schema: &str) -> Result<Option<Note>, Error> {
    let tables: Vec<String> = server.column(&format!(
        "SELECT DISTINCT BINARY table_name FROM information_schema.columns WHERE table_schema = {} \
         AND column_default LIKE 'nextval(%'",
        literal(schema)
    ))?;
    let (schema_prefix, mut advanced) = (format!("{}.", quote(schema)), BTreeSet::new());
    for table in tables {
        let lagging = sequences::lagging(server, schema, &table)?;
        for lagging in lagging.into_iter().filter(|lagging| lagging.sequence.starts_with(&schema_prefix)) {
            server.execute(&lagging.repair_statement())?;
            advanced.insert(lagging.sequence);
        }
    }
    Ok(note_with_names(Note::new("restore-sequences-advanced"), schema, &Vec::from_iter(advanced)))
}

/// Reports the definers of restored objects that the live server lacks. Such objects fail when they are used.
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
    Ok(note_with_names(Note::new("restore-definers-missing"), schema, &Vec::from_iter(missing)))
}

//! Loads schemas or single tables of a restored backup into the live database, under their own or new names.
//!
//! Live data is never overwritten, and clients never see a partial load. The data is copied into a staging schema
//! ([`super::staged`]), verified there, and swapped with the live tables at the very end ([`super::publication`]).

use host_database::galera::writer;
use host_database::mariadb::foreign_keys::ForeignKey;
use host_database::mariadb::{SOCKET, Session, literal};
use host_database::replication::restore_events;
use host_database::swap::{self, Swap};
use host_system::Error;
use wire::Note;
use wire::backup::{Load, LoadScope, RestoreResult};

use super::context::Context;
use super::prepared::{PreparedLoad, take_sequence_defaults};
use super::schema::{SchemaScope, charset_of, comment_of, require_charset};
use super::schema_objects::SchemaObjects;
use super::scratch::ScratchServer;
use super::staged::{HeartbeatGuard, StagingSchemas};
use super::table_swap::{Change, LoadRequest, Outcome, SchemaChange, TableMove};
use super::{adjust, copy, delegation, grants, live_server, load_cleanup, progress, tables};

/// Rejects an impossible load before anything is restored. `will_promote` means that this host becomes the primary once
/// the data is ready to load.
///
/// If an earlier run of the same request was interrupted after the swap, completes that run and returns its result.
pub(super) fn check_or_resume(
    context: &Context,
    request: &LoadRequest,
    will_promote: bool,
) -> Result<Option<RestoreResult>, Error> {
    if load_cleanup::can_be_completed(&mut live_server::session()?, request)? {
        live_server::await_promotion(will_promote)?;
    }
    // A promotion ends the existing sessions.
    let mut session = live_server::session()?;
    require_writable(&mut session, will_promote)?;
    if session.is_writable()?
        && let Some(resumed) = load_cleanup::resolve_interrupted_loads(context, request)?
    {
        return Ok(Some(resumed));
    }
    require_vacant(&mut session, &request.load)?;
    Ok(None)
}

/// Runs the checks of [`check_or_resume`] without changing anything.
pub(super) fn precheck(load: &Load, will_promote: bool) -> Result<(), Error> {
    let mut session = live_server::session()?;
    require_writable(&mut session, will_promote)?;
    // Undoing an interrupted load may free the destination.
    if super::staged::list_loads(&mut session)?.is_empty() { require_vacant(&mut session, load) } else { Ok(()) }
}

fn require_writable(session: &mut Session, will_promote: bool) -> Result<(), Error> {
    if session.is_writable()? || will_promote {
        Ok(())
    } else {
        Err(Error::Noted(Note::new("backup-load-not-writable")))
    }
}

/// Loads the requested data, and adds the result to `restored`.
pub(super) fn load(
    context: &Context,
    (scratch, server): (&ScratchServer, &mut Session),
    (request, will_promote): (&LoadRequest, bool),
    mut restored: RestoreResult,
) -> Result<RestoreResult, Error> {
    let name = display_name(&request.load);
    let prepared = match &request.load.piece {
        LoadScope::Tables(list) => tables::prepare(scratch, server, list, request.load.replace)?,
        schemas => prepare_schemas(scratch, server, &schemas.schemas())?,
    };
    // Switch over only now, when the backup's content can no longer cause a refusal.
    live_server::await_promotion(will_promote)?;
    if let Some(resumed) = load_cleanup::resolve_interrupted_loads(context, request)? {
        return Ok(resumed);
    }
    let mut session = live_server::long_session()?;
    require_vacant(&mut session, &request.load)?;
    restored.loaded = Some(name.clone());
    restored.left_out.clone_from(&prepared.skipped_views);
    restored.events_off.clone_from(&prepared.disabled_events);
    restored.warnings.clone_from(&prepared.warnings);
    let mut change = plan_change(&mut session, request, &prepared)?;
    change.restored = restored;

    let staged = StagingSchemas::begin(&mut session, &context.config.host, &name)?;
    let mut heartbeat = HeartbeatGuard::new(&staged);
    let schemas: Vec<_> = prepared
        .schemas
        .iter()
        .enumerate()
        .map(|(index, schema)| (schema.as_str(), staged.loading_schema(index)))
        .collect();
    let needs_writer = copy::copy(&context.config.host, scratch, &schemas).and_then(|recomputed| {
        let is_recomputed = |table: &&TableMove| {
            recomputed.iter().any(|id| id.schema == prepared.schemas[table.place] && id.table == table.aside)
        };
        let tables = prepared.incoming.iter().filter(is_recomputed);
        change.restored.recomputed = tables.map(|table| format!("{}.{}", table.schema, table.table)).collect();
        progress::start_stage("change");
        change.record(&mut session, &staged)?;
        Ok(change.swap.changes_triggers() && writer::is_another_member_writer(&mut session)?)
    });
    let outcome = if matches!(needs_writer, Ok(true)) {
        drop(heartbeat);
        let outcome = delegation::delegate(&staged, &context.config.host);
        heartbeat = HeartbeatGuard::new(&staged);
        outcome
    } else {
        let result = needs_writer.and_then(|_| change.apply(&mut session, &staged));
        result.map_or_else(|error| change.recover(&staged, error.note()), |()| Outcome::Completed)
    };
    let failure = |code, cause: Note| Error::Noted(Note::new(code).with("what", &name).with_note("error", &cause));
    match outcome {
        Outcome::Completed => {}
        Outcome::RolledBack(cause) => {
            live_server::long_session().and_then(|mut session| staged.remove(&mut session))?;
            return Err(failure("backup-load-undone", cause));
        }
        Outcome::Interrupted(cause) => return Err(failure("backup-load-cut-off", cause)),
    }
    drop(heartbeat);
    // The loaded tables are live. A cleanup error does not fail the load, and the replaced data still exists.
    load_cleanup::finish(context, &staged, &change).or_else(|error| {
        tracing::warn!(%error, "cannot remove the replaced data");
        let replaced_schemas = || {
            (0..change.schema_changes.len()).map(|index| staged.replaced_schema(index)).collect::<Vec<_>>().join(", ")
        };
        Ok(RestoreResult { kept: (!change.outgoing.is_empty()).then(replaced_schemas), ..change.restored })
    })
}

pub(super) fn display_name(load: &Load) -> String {
    match &load.piece {
        LoadScope::Tables(list) => {
            list.iter().map(|t| format!("{}.{}", t.schema, t.under)).collect::<Vec<_>>().join(", ")
        }
        schemas => schemas.schemas().into_iter().map(|(_, new_name)| new_name).collect::<Vec<_>>().join(", "),
    }
}

/// Prepares whole schemas, each given with its new name: their tables and all other objects.
fn prepare_schemas(
    scratch: &ScratchServer,
    server: &mut Session,
    schemas: &[(&str, &str)],
) -> Result<PreparedLoad, Error> {
    let mut prepared = PreparedLoad::default();
    // Check all schemas before changing any.
    let charsets: Vec<_> =
        schemas.iter().map(|(schema, _)| require_charset(server, schema)).collect::<Result<_, _>>()?;
    for (index, ((schema, new_name), charset)) in schemas.iter().copied().zip(charsets).enumerate() {
        swap::discard_leftovers(server, schema)?;
        // Disable events in a renamed copy: they would change the data that the operator wants to inspect.
        prepared.disabled_events.extend(restore_events(server, schema, schema != new_name)?);
        let socket = scratch.socket();
        let scope = SchemaScope { socket: &socket, schema, tables: None };
        prepared.warnings.extend(adjust::drop_broken_triggers(server, &scope)?);
        prepared.warnings.extend(adjust::advance_sequences(server, schema)?);
        prepared.warnings.extend(adjust::missing_definers(server, &mut live_server::session()?, schema, None)?);
        let (after, left_out) = SchemaObjects::read(server, &scope)?;
        prepared.skipped_views.extend(left_out);
        let tables = tables::names(server, schema)?;
        if schema != new_name {
            prepared.warnings.extend(adjust::detach_renamed_copy(server, schema, &tables)?);
        }
        // Foreign keys between loaded schemas are copied unchanged, and would follow the replaced tables in the swap.
        let is_between_loaded =
            |k: &ForeignKey| k.to_schema != schema && schemas.iter().any(|(schema, _)| *schema == k.to_schema);
        let keys = if schemas.len() > 1 && !tables.is_empty() {
            ForeignKey::of_tables(server, schema, &tables)?
        } else {
            vec![]
        };
        prepared.deferred_keys.extend(keys.into_iter().filter(is_between_loaded));
        let moved =
            |table: String| TableMove { schema: new_name.to_owned(), aside: table.clone(), table, place: index };
        let incoming: Vec<TableMove> = tables.into_iter().map(moved).collect();
        prepared.sequence_defaults.extend(take_sequence_defaults(server, schema, &incoming, (schema, new_name))?);
        prepared.incoming.extend(incoming);
        prepared.schemas.push(schema.to_owned());
        prepared.schema_changes.push(SchemaChange {
            schema: new_name.to_owned(),
            is_new: false,
            charset: Some(charset),
            comment: Some(comment_of(server, schema)?),
            tables: None,
            before: SchemaObjects::default(),
            after,
        });
    }
    Ok(prepared)
}

/// Plans the change against the live database: the tables to replace, and the objects that refer to them.
fn plan_change(session: &mut Session, request: &LoadRequest, prepared: &PreparedLoad) -> Result<Change, Error> {
    let mut change = Change {
        request: request.clone(),
        restored: RestoreResult::default(),
        incoming: prepared.incoming.clone(),
        outgoing: vec![],
        schema_changes: prepared.schema_changes.clone(),
        keys: vec![],
        own_keys: prepared.deferred_keys.clone(),
        outgoing_keys: vec![],
        sequence_defaults: prepared.sequence_defaults.clone(),
        grants: vec![],
        swap: Swap::default(),
        rollback: None,
        outcome: None,
    };
    for (index, destination) in change.schema_changes.iter_mut().enumerate() {
        let present = tables::names(session, &destination.schema)?;
        let charset = charset_of(session, &destination.schema)?;
        destination.is_new = charset.is_none();
        if !destination.is_new {
            let scope =
                SchemaScope { socket: SOCKET, schema: &destination.schema, tables: destination.tables.as_deref() };
            destination.before = SchemaObjects::read(session, &scope)?.0;
        }
        for (schema, new_name) in request.load.piece.schemas() {
            if destination.is_new && destination.schema == new_name {
                change.grants.extend(grants::copy_statements(session, schema, new_name)?);
            }
        }
        // An existing schema without tables was created for this load. If the cluster file specifies another character
        // set, the next run reverts it.
        let keeps_charset = destination.tables.is_some() || charset == destination.charset;
        destination.charset.take_if(|_| !destination.is_new && keeps_charset);
        let comment = comment_of(session, &destination.schema)?;
        destination.comment.take_if(|wanted| *wanted == comment);
        if !request.load.replace {
            continue;
        }
        let is_replaced = |table: &String| destination.tables.as_ref().is_none_or(|selected| selected.contains(table));
        let replaced: Vec<String> = present.into_iter().filter(is_replaced).collect();
        // Creating the restored trigger would drop the live one.
        if let Some((trigger, table)) =
            destination.after.conflicting_trigger(session, &destination.schema, &replaced)?
        {
            let note = Note::new("restore-trigger-name-taken").with("trigger", trigger);
            return Err(Error::Noted(note.with("table", format!("{}.{table}", destination.schema))));
        }
        change.keys.extend(ForeignKey::referencing(session, &destination.schema, &replaced)?);
        change.outgoing_keys.extend(ForeignKey::of_tables(session, &destination.schema, &replaced)?);
        for table in replaced {
            change.outgoing.push(TableMove {
                schema: destination.schema.clone(),
                aside: table.clone(),
                table,
                place: index,
            });
        }
    }
    // A referencing table that is also replaced takes its foreign keys with it.
    let is_replaced = |k: &ForeignKey| change.outgoing.iter().any(|m| m.schema == k.schema && m.table == k.table);
    change.keys.retain(|k| !is_replaced(k));
    let refers_to_kept =
        |k: &ForeignKey| !change.outgoing.iter().any(|m| m.schema == k.to_schema && m.table == k.to_table);
    change.outgoing_keys.retain(refers_to_kept);
    let refers_to_loaded =
        |k: &ForeignKey| change.incoming.iter().any(|m| m.schema == k.to_schema && m.table == k.to_table);
    if let Some(key) = change.keys.iter().find(|k| !refers_to_loaded(k)) {
        let note = Note::new("backup-load-referred").with("table", format!("{}.{}", key.schema, key.table));
        return Err(Error::Noted(note.with("refers", format!("{}.{}", key.to_schema, key.to_table))));
    }
    Ok(change)
}

/// Fails if the destination is occupied and may not be replaced.
fn require_vacant(session: &mut Session, load: &Load) -> Result<(), Error> {
    if let LoadScope::Tables(list) = &load.piece {
        return tables::require_vacant(session, list, load.replace);
    }
    for (_, new_name) in load.piece.schemas().into_iter().filter(|_| !load.replace) {
        let query =
            format!("SELECT COUNT(*) FROM information_schema.tables WHERE table_schema = {}", literal(new_name));
        if session.first::<u64>(&query)?.is_some_and(|tables| tables > 0) {
            return Err(Error::Noted(Note::new("backup-load-occupied").with("schema", new_name)));
        }
    }
    Ok(())
}

//! Bringing a schema or single tables of a restored backup into the live database, under their names or beside them.
//!
//! What is live is never overwritten, and no client ever sees a part of what is loaded: it grows in a schema of its own
//! ([`super::staged`]), is compared there, and changes places with what is live at the very end ([`super::change`]).

use host_database::galera::writer;
use host_database::mariadb::keys::Key;
use host_database::mariadb::{SOCKET, Session, literal, quote};
use host_database::replication::restore_events;
use host_database::swap::{self, Swap};
use host_system::Error;
use wire::Note;
use wire::backup::{Load, Piece, Restored};

use super::change::{Asked, Change, Home, Move, Numbered, Outcome};
use super::code::{Code, Place};
use super::context::Context;
use super::scratch::Scratch;
use super::staged::{Alive, Staged};
use super::{adjust, copy, delegation, grants, leftovers, live, progress, tables};

/// What is taken from the restored server, and what the change of places must know of it.
#[derive(Default)]
pub(super) struct Ready {
    /// The schemas of the restored server whose tables are copied.
    pub schemas: Vec<String>,
    pub come: Vec<Move>,
    pub homes: Vec<Home>,
    pub own_keys: Vec<Key>,
    /// Defaults that come with the change.
    pub numbered: Vec<Numbered>,
    /// Views that nobody can make, for what they refer to is not there.
    pub left_out: Vec<String>,
    /// Events of which nobody knows whether they were enabled.
    pub events_off: Vec<String>,
    pub warnings: Vec<Note>,
}

/// Refuses what cannot be done, before anything is restored. `lead`: this host gets the lead of a replicated database once
/// there is something to load.
///
/// Where the very same was asked for before and cut off after the tables had changed places, it is only ended, and this is
/// what came of it.
pub(super) fn admit(context: &Context, asked: &Asked, lead: bool) -> Result<Option<Restored>, Error> {
    if leftovers::can_be_ended(&mut live::session()?, asked)? {
        live::await_lead(lead)?;
    }
    // Whoever gets the lead ends the sessions from before.
    let mut session = live::session()?;
    require_writable(&mut session, lead)?;
    if session.writable()?
        && let Some(ended) = leftovers::settle(context, asked)?
    {
        return Ok(Some(ended));
    }
    vacant(&mut session, &asked.load)?;
    Ok(None)
}

/// The refusals of [`admit`], without its changes.
pub(super) fn precheck(load: &Load, lead: bool) -> Result<(), Error> {
    let mut session = live::session()?;
    require_writable(&mut session, lead)?;
    // Undoing an interrupted load may free the destination.
    if super::staged::left(&mut session)?.is_empty() { vacant(&mut session, load) } else { Ok(()) }
}

fn require_writable(session: &mut Session, lead: bool) -> Result<(), Error> {
    if session.writable()? || lead { Ok(()) } else { Err(Error::Noted(Note::new("backup-load-not-writable"))) }
}

/// Loads what is wanted, and says in `restored` what came of it.
pub(super) fn load(
    context: &Context,
    (scratch, server): (&Scratch, &mut Session),
    (asked, lead): (&Asked, bool),
    mut restored: Restored,
) -> Result<Restored, Error> {
    let what = name(&asked.load);
    let ready = match &asked.load.piece {
        Piece::Tables(list) => tables::ready(scratch, server, list, asked.load.replace)?,
        schemas => ready(scratch, server, &schemas.schemas())?,
    };
    // Only now, when nothing more can be refused for the backup's sake.
    live::await_lead(lead)?;
    if let Some(ended) = leftovers::settle(context, asked)? {
        return Ok(ended);
    }
    let mut session = live::patient_session()?;
    vacant(&mut session, &asked.load)?;
    restored.loaded = Some(what.clone());
    restored.left_out.clone_from(&ready.left_out);
    restored.events_off.clone_from(&ready.events_off);
    restored.warnings.clone_from(&ready.warnings);
    let mut change = against_live(&mut session, asked, &ready)?;
    change.restored = restored;

    let staged = Staged::begin(&mut session, &context.config.host, &what)?;
    let mut alive = Alive::new(&staged);
    let schemas: Vec<_> =
        ready.schemas.iter().enumerate().map(|(place, schema)| (schema.as_str(), staged.loading(place))).collect();
    let needs_writer = copy::copy(&context.config.host, scratch, &schemas).and_then(|recomputed| {
        let is_recomputed = |table: &&Move| {
            recomputed.iter().any(|id| id.schema == ready.schemas[table.place] && id.table == table.aside)
        };
        let tables = ready.come.iter().filter(is_recomputed);
        change.restored.recomputed = tables.map(|table| format!("{}.{}", table.schema, table.table)).collect();
        progress::stage("change");
        change.record(&mut session, &staged)?;
        Ok(change.swap.changes_triggers() && writer::is_elsewhere(&mut session)?)
    });
    let outcome = if matches!(needs_writer, Ok(true)) {
        drop(alive);
        let outcome = delegation::delegate(&staged, &context.config.host);
        alive = Alive::new(&staged);
        outcome
    } else {
        let result = needs_writer.and_then(|_| change.carry_out(&mut session, &staged));
        result.map_or_else(|error| change.recover(&staged, error.note()), |()| Outcome::Completed)
    };
    let failure = |code, cause: Note| Error::Noted(Note::new(code).with("what", &what).with_note("error", &cause));
    match outcome {
        Outcome::Completed => {}
        Outcome::RolledBack(cause) => {
            live::patient_session().and_then(|mut session| staged.remove(&mut session))?;
            return Err(failure("backup-load-undone", cause));
        }
        Outcome::Interrupted(cause) => return Err(failure("backup-load-cut-off", cause)),
    }
    drop(alive);
    // What was loaded serves: what fails now is no failure of that, and what was replaced is still there.
    leftovers::finished(context, &staged, &change).or_else(|error| {
        tracing::warn!(%error, "cannot remove the replaced data");
        let places = || (0..change.homes.len()).map(|place| staged.replaced(place)).collect::<Vec<_>>().join(", ");
        Ok(Restored { kept: (!change.go.is_empty()).then(places), ..change.restored })
    })
}

/// What is loaded, in words.
pub(super) fn name(load: &Load) -> String {
    match &load.piece {
        Piece::Tables(list) => list.iter().map(|t| format!("{}.{}", t.schema, t.under)).collect::<Vec<_>>().join(", "),
        schemas => schemas.schemas().into_iter().map(|(_, under)| under).collect::<Vec<_>>().join(", "),
    }
}

/// Whole schemas, each with the name that it gets: all their tables, and all else that they have.
fn ready(scratch: &Scratch, server: &mut Session, schemas: &[(&str, &str)]) -> Result<Ready, Error> {
    let mut ready = Ready::default();
    // All are looked at before the first is touched.
    let charsets: Vec<_> = schemas.iter().map(|(schema, _)| charset(server, schema)).collect::<Result<_, _>>()?;
    for (place, ((schema, under), charset)) in schemas.iter().copied().zip(charsets).enumerate() {
        swap::discard_remains(server, schema)?;
        // Events act on their own: in a copy beside the live schema they would change what somebody wants to look at.
        ready.events_off.extend(restore_events(server, schema, schema != under)?);
        let socket = scratch.socket();
        let whole = Place { socket: &socket, schema, tables: None };
        ready.warnings.extend(adjust::broken_triggers(server, &whole)?);
        ready.warnings.extend(adjust::advance_sequences(server, schema)?);
        ready.warnings.extend(adjust::missing_definers(server, &mut live::session()?, schema, None)?);
        let (after, left_out) = Code::read(server, &whole)?;
        ready.left_out.extend(left_out);
        let tables = tables::names(server, schema)?;
        if schema != under {
            ready.warnings.extend(adjust::detach(server, schema, &tables)?);
        }
        // Keys from one schema into another are loaded as they are, and would follow what is replaced there.
        let comes = |k: &Key| k.to_schema != schema && schemas.iter().any(|(schema, _)| *schema == k.to_schema);
        let keys = if schemas.len() > 1 && !tables.is_empty() { Key::of(server, schema, &tables)? } else { vec![] };
        ready.own_keys.extend(keys.into_iter().filter(comes));
        let moved = |table: String| Move { schema: under.to_owned(), aside: table.clone(), table, place };
        let come: Vec<Move> = tables.into_iter().map(moved).collect();
        ready.numbered.extend(numbered(server, schema, &come, (schema, under))?);
        ready.come.extend(come);
        ready.schemas.push(schema.to_owned());
        ready.homes.push(Home {
            schema: under.to_owned(),
            made: false,
            charset: Some(charset),
            comment: Some(comment_of(server, schema)?),
            tables: None,
            before: Code::default(),
            after,
        });
    }
    Ok(ready)
}

/// Defaults that take the next number of a sequence come last: they name it with its schema, a table that has one is made only
/// where that sequence is, and rows are loaded while nothing but their table may be used. `renamed`: the schema's old and new
/// name.
pub(super) fn numbered(
    server: &mut Session,
    from: &str,
    come: &[Move],
    (old, new): (&str, &str),
) -> Result<Vec<Numbered>, Error> {
    let columns: Vec<(String, String, String)> = server.rows(&format!(
        "SELECT table_name, column_name, column_default FROM information_schema.columns \
         WHERE table_schema = {} AND column_default REGEXP '(next|last|set)val[(]'",
        literal(from)
    ))?;
    let mut taken = Vec::new();
    for (aside, column, default) in columns {
        let Some(place) = come.iter().find(|m| m.aside == aside) else { continue };
        let table = format!("{}.{}", quote(from), quote(&aside));
        server.change(&format!("ALTER TABLE {table} ALTER COLUMN {} DROP DEFAULT", quote(&column)))?;
        let default = default.replace(&format!("{}.", quote(old)), &format!("{}.", quote(new)));
        taken.push(Numbered { schema: place.schema.clone(), table: place.table.clone(), column, default });
    }
    Ok(taken)
}

/// Completes the change by what is live: what goes, and what refers to it.
fn against_live(session: &mut Session, asked: &Asked, ready: &Ready) -> Result<Change, Error> {
    let mut change = Change {
        asked: asked.clone(),
        restored: Restored::default(),
        come: ready.come.clone(),
        go: vec![],
        homes: ready.homes.clone(),
        keys: vec![],
        own_keys: ready.own_keys.clone(),
        gone_keys: vec![],
        numbered: ready.numbered.clone(),
        grants: vec![],
        swap: Swap::default(),
        rollback: None,
        outcome: None,
    };
    for (place, home) in change.homes.iter_mut().enumerate() {
        let present = tables::names(session, &home.schema)?;
        let charset = charset_of(session, &home.schema)?;
        home.made = charset.is_none();
        if !home.made {
            let place = Place { socket: SOCKET, schema: &home.schema, tables: home.tables.as_deref() };
            home.before = Code::read(session, &place)?.0;
        }
        for (schema, under) in asked.load.piece.schemas() {
            if home.made && home.schema == under {
                change.grants.extend(grants::like(session, schema, under)?);
            }
        }
        // One that is there without a table was made for what comes now. Where the file names another character set, the next
        // run puts that back.
        let stays = home.tables.is_some() || charset == home.charset;
        home.charset.take_if(|_| !home.made && stays);
        let comment = comment_of(session, &home.schema)?;
        home.comment.take_if(|wanted| *wanted == comment);
        if !asked.load.replace {
            continue;
        }
        let goes = |table: &String| home.tables.as_ref().is_none_or(|these| these.contains(table));
        let going: Vec<String> = present.into_iter().filter(goes).collect();
        // Creating the restored trigger would drop the live one.
        if let Some((trigger, table)) = home.after.conflicting_trigger(session, &home.schema, &going)? {
            let note = Note::new("restore-trigger-name-taken").with("trigger", trigger);
            return Err(Error::Noted(note.with("table", format!("{}.{table}", home.schema))));
        }
        change.keys.extend(Key::into(session, &home.schema, &going)?);
        change.gone_keys.extend(Key::of(session, &home.schema, &going)?);
        for table in going {
            change.go.push(Move { schema: home.schema.clone(), aside: table.clone(), table, place });
        }
    }
    // Those of tables that go as well go along.
    let goes = |k: &Key| change.go.iter().any(|m| m.schema == k.schema && m.table == k.table);
    change.keys.retain(|k| !goes(k));
    let stays = |k: &Key| !change.go.iter().any(|m| m.schema == k.to_schema && m.table == k.to_table);
    change.gone_keys.retain(stays);
    let comes = |k: &Key| change.come.iter().any(|m| m.schema == k.to_schema && m.table == k.to_table);
    if let Some(key) = change.keys.iter().find(|k| !comes(k)) {
        let note = Note::new("backup-load-referred").with("table", format!("{}.{}", key.schema, key.table));
        return Err(Error::Noted(note.with("refers", format!("{}.{}", key.to_schema, key.to_table))));
    }
    Ok(change)
}

/// The character set and the collation of a schema that is there.
pub(super) fn charset_of(server: &mut Session, schema: &str) -> Result<Option<(String, String)>, Error> {
    Ok(server.first(&format!(
        "SELECT default_character_set_name, default_collation_name FROM information_schema.schemata \
         WHERE schema_name = {}",
        literal(schema)
    ))?)
}

/// The comment of a schema; that of one which is not there is empty.
fn comment_of(server: &mut Session, schema: &str) -> Result<String, Error> {
    let query =
        format!("SELECT schema_comment FROM information_schema.schemata WHERE schema_name = {}", literal(schema));
    Ok(server.first(&query)?.unwrap_or_default())
}

/// The character set and the collation of a restored one, which must be there.
pub(super) fn charset(server: &mut Session, schema: &str) -> Result<(String, String), Error> {
    charset_of(server, schema)?
        .ok_or_else(|| Error::Noted(Note::new(wire::code::BACKUP_LOAD_NO_SCHEMA).with("schema", schema)))
}

/// Where there is something already, nothing is loaded over it.
fn vacant(session: &mut Session, load: &Load) -> Result<(), Error> {
    if let Piece::Tables(list) = &load.piece {
        return tables::vacant(session, list, load.replace);
    }
    for (_, under) in load.piece.schemas().into_iter().filter(|_| !load.replace) {
        let query = format!("SELECT COUNT(*) FROM information_schema.tables WHERE table_schema = {}", literal(under));
        if session.first::<u64>(&query)?.is_some_and(|tables| tables > 0) {
            return Err(Error::Noted(Note::new("backup-load-occupied").with("schema", under)));
        }
    }
    Ok(())
}

//! Bringing a schema or single tables of a restored backup into the live database, under their names or beside them.
//!
//! What is live is never overwritten, and no client ever sees a part of what is loaded: it grows in a schema of its own
//! ([`super::staged`]), is compared there, and changes places with what is live at the very end ([`super::change`]).

use std::io;
use std::process::Stdio;

use host_database::mariadb::keys::Key;
use host_database::mariadb::{SOCKET, Session, literal, quote};
use host_database::replication::restore_events;
use host_system::Error;
use host_system::command::Running;
use wire::Note;
use wire::backup::{Load, Piece, Restored};

use super::change::{Asked, Change, Home, Move, Numbered, recover};
use super::check::rows;
use super::code::{Code, Place};
use super::context::Context;
use super::progress::{self, Counted};
use super::scratch::Scratch;
use super::staged::{Alive, Staged};
use super::{floats, grants, leftovers, live, tables};

/// The most that a server takes at once. A row must fit, and binary data are twice as long on their way.
const PACKET: u64 = 1 << 30;

/// A schema of the restored server that is copied as a whole.
pub(super) struct Part {
    pub from: String,
    /// Views: they come with the change.
    pub without: Vec<String>,
}

/// What is taken from the restored server, and what the change of places must know of it.
#[derive(Default)]
pub(super) struct Ready {
    pub parts: Vec<Part>,
    pub come: Vec<Move>,
    pub homes: Vec<Home>,
    pub own_keys: Vec<Key>,
    /// Defaults that come with the change.
    pub numbered: Vec<Numbered>,
    /// Views that nobody can make, for what they refer to is not there.
    pub left_out: Vec<String>,
    /// Events of which nobody knows whether they were enabled.
    pub events_off: Vec<String>,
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
    let mut change = against_live(&mut session, asked, &ready)?;
    change.restored = restored;

    let staged = Staged::begin(&mut session, &context.config.host, &what)?;
    let alive = Alive::new(&staged);
    let loaded = copy(scratch, server, &ready, &staged)
        .and_then(|()| compare(server, &mut session, &ready, &staged))
        .and_then(|()| {
            progress::stage("change");
            change.carry_out(&mut session, &staged)
        });
    if let Err(error) = loaded {
        let note = match recover(&staged, &change) {
            // The change was whole before its end could be told.
            Ok(true) => None,
            Ok(false) => {
                live::patient_session().and_then(|mut session| staged.remove(&mut session))?;
                Some("backup-load-undone")
            }
            Err(_) => Some("backup-load-cut-off"),
        };
        if let Some(code) = note {
            return Err(Error::Noted(Note::new(code).with("what", what).with_note("error", &error.note())));
        }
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
        // Events act on their own: in a copy beside the live schema they would change what somebody wants to look at.
        ready.events_off.extend(restore_events(server, schema, schema != under)?);
        let (after, left_out) = Code::read(server, &Place { socket: &scratch.socket(), schema, tables: None })?;
        ready.left_out.extend(left_out);
        let without = server.column(&format!(
            "SELECT table_name FROM information_schema.tables WHERE table_schema = {} AND table_type = 'VIEW'",
            literal(schema)
        ))?;
        let tables = tables::names(server, schema)?;
        // Keys from one schema into another are loaded as they are, and would follow what is replaced there.
        let comes = |k: &Key| k.to_schema != schema && schemas.iter().any(|(schema, _)| *schema == k.to_schema);
        let keys = if schemas.len() > 1 && !tables.is_empty() { Key::of(server, schema, &tables)? } else { vec![] };
        ready.own_keys.extend(keys.into_iter().filter(comes));
        let moved = |table: String| Move { schema: under.to_owned(), aside: table.clone(), table, place };
        let come: Vec<Move> = tables.into_iter().map(moved).collect();
        ready.numbered.extend(numbered(server, schema, &come, (schema, under))?);
        ready.come.extend(come);
        ready.parts.push(Part { from: schema.to_owned(), without });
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

/// The tables of a schema that keep their history.
fn versioned(server: &mut Session, schema: &str) -> Result<Vec<String>, Error> {
    Ok(server.column(&format!(
        "SELECT table_name FROM information_schema.tables WHERE table_type = 'SYSTEM VERSIONED' AND table_schema = {}",
        literal(schema)
    ))?)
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

/// Copies tables with their rows from the restored into the live server, where nobody looks for them.
fn copy(scratch: &Scratch, server: &mut Session, ready: &Ready, staged: &Staged) -> Result<(), Error> {
    let from: Vec<_> = ready.parts.iter().map(|part| literal(&part.from)).collect();
    let bytes = format!(
        "SELECT CAST(COALESCE(SUM(data_length), 0) AS UNSIGNED) FROM information_schema.tables \
         WHERE table_schema IN ({})",
        from.join(", ")
    );
    progress::stage_of("load", server.first(&bytes)?.unwrap_or(0));
    let _wide = Wide::new()?;
    for (place, part) in ready.parts.iter().enumerate() {
        let to = staged.loading(place);
        // The first is there, with the mark.
        live::session()?.change(&format!("CREATE DATABASE IF NOT EXISTS {}", quote(&to)))?;
        copy_part(scratch, server, part, &to)?;
    }
    Ok(())
}

fn copy_part(scratch: &Scratch, server: &mut Session, part: &Part, to: &str) -> Result<(), Error> {
    let socket = format!("--socket={}", scratch.socket());
    let history = if versioned(server, &part.from)?.is_empty() { None } else { Some("--dump-history") };
    let mut common = vec!["--single-transaction", "--hex-blob", "--skip-triggers", &socket];
    common.extend(history);

    let floats = floats::of(server, &part.from)?;
    let without = part.without.iter().map(|v| format!("--ignore-table={}.{v}", part.from));
    let described = floats.keys().map(|t| format!("--ignore-table-data={}.{t}", part.from));
    let left: Vec<String> = without.chain(described).collect();
    let left = left.iter().map(String::as_str);
    pour(&common.iter().copied().chain(left).chain(["--", &part.from]).collect::<Vec<_>>(), to)?;
    if floats.is_empty() {
        return Ok(());
    }
    floats::widen(server, &part.from, &floats)?;
    let rows = ["--no-create-info", "--complete-insert", "--", &part.from];
    let tables = floats.keys().map(String::as_str);
    pour(&common.into_iter().chain(rows).chain(tables).collect::<Vec<_>>(), to)
}

/// Loads what a dump of the restored server gives into a schema of the live one.
fn pour(dump: &[&str], to: &str) -> Result<(), Error> {
    let packet = format!("--max-allowed-packet={PACKET}");
    let common = ["--no-defaults", "--user=root", "--default-character-set=utf8mb4", &packet];
    let dump = [&common[..], dump].concat();
    let live_socket = format!("--socket={SOCKET}");
    let client = [&common[..], &[&live_socket, "--binary-mode", "--", to]].concat();
    let mut dump = Running::start("mariadb-dump", &dump, &[], Stdio::null(), Stdio::piped())?;
    let mut client = Running::start("mariadb", &client, &[], Stdio::piped(), Stdio::null())?;
    let (Some(mut output), Some(input)) = (dump.stdout(), client.stdin()) else {
        return Err(Error::Damaged("cannot pipe mariadb-dump into mariadb".to_owned()));
    };
    let copied = io::copy(&mut output, &mut Counted(input));
    drop(output);
    client.end()?;
    copied.map_err(Error::file("cannot load data with", SOCKET))?;
    dump.end()
}

/// As long as this lives, new sessions of the live server take statements as large as the server can.
struct Wide {
    session: Session,
    before: u64,
}

impl Wide {
    fn new() -> Result<Self, Error> {
        let mut session = live::session()?;
        let before = session.first("SELECT @@GLOBAL.max_allowed_packet")?.unwrap_or(PACKET);
        session.change(&format!("SET GLOBAL max_allowed_packet = {PACKET}"))?;
        Ok(Self { session, before })
    }
}

impl Drop for Wide {
    fn drop(&mut self) {
        // The session may have been idle for too long.
        let back = format!("SET GLOBAL max_allowed_packet = {}", self.before);
        if self.session.change(&back).is_err()
            && let Err(error) = live::session().and_then(|mut s| Ok(s.change(&back)?))
        {
            tracing::warn!(%error, "max_allowed_packet stays raised until the server restarts");
        }
    }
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

/// Every table is there, with as many rows as the restored one.
fn compare(server: &mut Session, live: &mut Session, ready: &Ready, staged: &Staged) -> Result<(), Error> {
    for (place, part) in ready.parts.iter().enumerate() {
        let versioned = versioned(server, &part.from)?;
        for Move { aside, table, .. } in ready.come.iter().filter(|m| m.place == place) {
            let all = if versioned.contains(aside) { " FOR SYSTEM_TIME ALL" } else { "" };
            let of = |schema: &str| format!("{}.{}{all}", quote(schema), quote(aside));
            let (expected, found) = (rows(server, &of(&part.from))?, rows(live, &of(&staged.loading(place)))?);
            if expected != found {
                return Err(Error::Damaged(format!("{table} has {found} rows instead of {expected}")));
            }
        }
    }
    Ok(())
}

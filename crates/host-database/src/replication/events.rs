//! The scheduled events of a replicated database. Only the primary runs them.
//!
//! A replica marks every replicated event as `SLAVESIDE_DISABLED`, whether it was enabled or not, and a promotion does
//! not change that. The primary therefore stores the events' states in the database, and its successor restores them.
//! `originator` identifies an event's owner. For an event that this server owns, the current state is the desired one.

use std::collections::{BTreeMap, BTreeSet};

use host_system::store::hex;

use crate::mariadb::{Options, Session, SessionError, literal, quote};

const CREATE_TABLES: [&str; 2] = [
    "CREATE TABLE IF NOT EXISTS quorate.events (of_schema VARCHAR(64) NOT NULL, name VARCHAR(64) NOT NULL, \
     status VARCHAR(18) NOT NULL, PRIMARY KEY (of_schema, name)) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin",
    "CREATE TABLE IF NOT EXISTS quorate.event_scheduler (id TINYINT PRIMARY KEY, epoch BIGINT UNSIGNED NOT NULL, \
     configured TINYINT NOT NULL, runs TINYINT NOT NULL) ENGINE=InnoDB",
];
const REPLICA_DISABLED: &str = "SLAVESIDE_DISABLED";

/// Schema and name.
type EventName = (String, String);

/// In-memory state for one epoch, which is one term of this server as the primary.
#[derive(Debug, Default)]
pub struct EventSyncState {
    /// The epoch in which the state tables were found or created.
    epoch: Option<u64>,
    /// Events whose state could not be restored. They are not retried.
    failed: BTreeSet<EventName>,
    /// Events whose unknown state has already been logged.
    warned: BTreeSet<EventName>,
}

/// A row of `mysql.event`.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Event {
    name: EventName,
    status: String,
    /// This server created the event, or was the last to alter it.
    is_local: bool,
    definer: String,
    /// The character set of its body. `ALTER EVENT` replaces it with the session's.
    charset: String,
    collation: String,
}

/// The changes that the primary must make.
#[derive(Debug, Default, PartialEq, Eq)]
struct Changes<'e> {
    /// Events from another server, each with the state to restore.
    to_restore: Vec<(&'e Event, &'e str)>,
    /// This server's own events whose current state is not stored yet.
    to_store: Vec<&'e Event>,
    to_delete: Vec<&'e EventName>,
    /// Events from another server whose state was never stored.
    unknown: Vec<&'e EventName>,
}

fn compare<'e>(events: &'e [Event], stored: &'e BTreeMap<EventName, String>) -> Changes<'e> {
    let mut changes = Changes::default();
    for event in events {
        match stored.get(&event.name) {
            Some(status) if event.is_local && *status == event.status => {}
            _ if event.is_local => changes.to_store.push(event),
            Some(status) => changes.to_restore.push((event, status)),
            None if event.status == REPLICA_DISABLED => changes.unknown.push(&event.name),
            // In a clone of the previous primary, the event still has its original state.
            None => changes.to_restore.push((event, &event.status)),
        }
    }
    changes.to_delete = stored.keys().filter(|name| !events.iter().any(|e| e.name == **name)).collect();
    changes
}

/// On a writable primary, restores the event states of the previous primary, and stores them for the next one.
pub fn sync_events_on_primary(
    session: &mut Session,
    epoch: u64,
    state: &mut EventSyncState,
) -> Result<(), SessionError> {
    if state.epoch != Some(epoch) {
        *state = EventSyncState::default();
        let count_tables = "SELECT COUNT(*) FROM information_schema.TABLES WHERE TABLE_SCHEMA = 'quorate' AND TABLE_NAME IN \
            ('events', 'event_scheduler')";
        if session.first::<u64>(count_tables)? != Some(2) {
            session.execute("CREATE DATABASE IF NOT EXISTS quorate")?;
            CREATE_TABLES.iter().try_for_each(|table| session.execute(table).map(drop))?;
        }
        state.epoch = Some(epoch);
    }
    let events = read_events(session)?;
    let stored = stored_states(session)?;
    let changes = compare(&events, &stored);
    for (event, status) in changes.to_restore {
        if state.failed.contains(&event.name) {
            continue;
        }
        match set_status(session, event, status) {
            Ok(()) => {
                tracing::info!(event = ?event.name, status, "restored a scheduled event to its state on the previous primary")
            }
            Err(SessionError::Refused(why)) => {
                state.failed.insert(event.name.clone());
                tracing::warn!(event = ?event.name, status, %why, "cannot restore the state of a scheduled event");
            }
            Err(error) => return Err(error),
        }
    }
    changes.to_store.into_iter().try_for_each(|event| store_state(session, event))?;
    for (schema, name) in changes.to_delete {
        let (schema, name) = (literal(schema), literal(name));
        session.execute(&format!("DELETE FROM quorate.events WHERE of_schema = {schema} AND name = {name}"))?;
    }
    for name in changes.unknown {
        if state.warned.insert(name.clone()) {
            tracing::warn!(event = ?name, "the previous state of this scheduled event is unknown: it stays disabled until `ALTER EVENT … ENABLE`");
        }
    }
    restore_scheduler(session, epoch)
}

fn read_events(session: &mut Session) -> Result<Vec<Event>, SessionError> {
    let rows = session.rows::<(String, String, String, bool, String, String, String)>(
        // Galera members may share one server ID. There, the status shows that another member created the event.
        "SELECT db, name, CAST(status AS CHAR), \
         originator = @@GLOBAL.server_id AND NOT (@@GLOBAL.wsrep_on AND status = 'SLAVESIDE_DISABLED'), definer, \
         character_set_client, collation_connection FROM mysql.event",
    )?;
    let event = |(schema, name, status, own, definer, charset, collation)| Event {
        name: (schema, name),
        status,
        is_local: own,
        definer,
        charset,
        collation,
    };
    Ok(rows.into_iter().map(event).collect())
}

fn stored_states(session: &mut Session) -> Result<BTreeMap<EventName, String>, SessionError> {
    let rows = session.rows::<(String, String, String)>("SELECT of_schema, name, status FROM quorate.events")?;
    Ok(rows.into_iter().map(|(schema, name, status)| ((schema, name), status)).collect())
}

/// Gives the events of a restored schema the states that they had on the primary, because the backup may be from a
/// replica, where none is enabled. With `disable_all`, disables them all. Returns the events whose state is unknown,
/// which stay disabled.
pub fn restore(session: &mut Session, schema: &str, disable_all: bool) -> Result<Vec<String>, SessionError> {
    let stored = match stored_states(session) {
        Err(SessionError::NoSuchTable(_)) => BTreeMap::new(),
        other => other?,
    };
    let mut unknown = Vec::new();
    for event in read_events(session)?.iter().filter(|e| e.name.0 == schema) {
        let status = match stored.get(&event.name) {
            _ if disable_all => "DISABLED",
            Some(status) => status,
            None if event.status == REPLICA_DISABLED => {
                unknown.push(event.name.1.clone());
                "DISABLED"
            }
            None => &event.status,
        };
        if event.status != status {
            set_status(session, event, status)?;
        }
    }
    Ok(unknown)
}

/// Changes only an event's state.
fn set_status(session: &mut Session, event: &Event, status: &str) -> Result<(), SessionError> {
    session.execute(&format!(
        "SET SESSION character_set_client = {}, collation_connection = {}",
        literal(&event.charset),
        literal(&event.collation)
    ))?;
    // Hex-encoded, so that the statement is ASCII whatever the event's name is.
    let changed =
        session.execute(&format!("EXECUTE IMMEDIATE _utf8mb4 x'{}'", hex(alter_statement(event, status).as_bytes())));
    session.execute("SET NAMES utf8mb4")?;
    changed.map(drop)
}

/// Sets `event_scheduler` as on the previous primary if it was changed manually there, and otherwise as configured.
fn restore_scheduler(session: &mut Session, epoch: u64) -> Result<(), SessionError> {
    let is_running = session.first::<String>("SELECT @@GLOBAL.event_scheduler")?.is_some_and(|s| s == "ON");
    let last = "SELECT epoch, configured, runs FROM quorate.event_scheduler WHERE id = 1";
    let last = session.first::<(u64, bool, bool)>(last)?;
    let (configured, wanted) = match last {
        Some((stored_epoch, configured, before)) if stored_epoch == epoch => {
            if before == is_running {
                return Ok(());
            }
            (configured, is_running)
        }
        last => {
            let configured = self::is_scheduler_configured();
            let wanted = match last {
                Some((_, before, was_running)) if before != was_running => was_running,
                Some(_) => configured,
                // The scheduler was enabled manually before any state was stored, so it stays on.
                None => configured || is_running,
            };
            (configured, wanted)
        }
    };
    if wanted != is_running {
        let value = if wanted { "ON" } else { "OFF" };
        // The condition skips the change if this server has just been demoted.
        session.execute(&format!(
            "BEGIN NOT ATOMIC IF @@GLOBAL.read_only IN ('0', 'OFF') THEN SET GLOBAL event_scheduler = {value}; END IF; END"
        ))?;
    }
    let (configured, wanted) = (u8::from(configured), u8::from(wanted));
    session
        .execute(&format!(
            "REPLACE INTO quorate.event_scheduler (id, epoch, configured, runs) VALUES (1, {epoch}, {configured}, {wanted})"
        ))
        .map(drop)
}

fn store_state(session: &mut Session, event: &Event) -> Result<(), SessionError> {
    let (schema, name) = &event.name;
    let row = [schema, name, &event.status].map(|text| literal(text)).join(", ");
    session.execute(&format!("REPLACE INTO quorate.events (of_schema, name, status) VALUES ({row})")).map(drop)
}

/// On a Galera member that is not the writer, stops the scheduler, and stores the states of the events that were
/// created here so that the writer takes them over.
pub fn hand_over_events(session: &mut Session) -> Result<(), SessionError> {
    // Until a writer has created the state table, the events keep running here.
    if store_own_states(session)? { stop_scheduler(session) } else { Ok(()) }
}

/// Stores the states of this server's own events for the next primary. Returns whether the state table exists.
pub fn store_own_states(session: &mut Session) -> Result<bool, SessionError> {
    let stored = match stored_states(session) {
        Err(SessionError::NoSuchTable(_)) => return Ok(false),
        other => other?,
    };
    let events = read_events(session)?;
    compare(&events, &stored).to_store.into_iter().try_for_each(|event| store_state(session, event))?;
    Ok(true)
}

/// Stops the event scheduler, on a server that is not the primary.
pub fn stop_scheduler(session: &mut Session) -> Result<(), SessionError> {
    if session.first::<String>("SELECT @@GLOBAL.event_scheduler")?.is_some_and(|s| s == "ON") {
        session.execute("SET GLOBAL event_scheduler = OFF")?;
    }
    Ok(())
}

fn alter_statement(Event { name: (schema, name), definer, .. }: &Event, status: &str) -> String {
    let clause = match status {
        "ENABLED" => "ENABLE",
        REPLICA_DISABLED => "DISABLE ON SLAVE",
        _ => "DISABLE",
    };
    // Without an explicit definer, the event would run as the account that alters it.
    let (user, host) = definer.rsplit_once('@').unwrap_or((definer, "%"));
    format!("ALTER DEFINER = {}@{} EVENT {}.{} {clause}", literal(user), literal(host), quote(schema), quote(name))
}

/// Whether the server's settings switch the scheduler on.
pub(super) fn is_scheduler_configured() -> bool {
    Options::read()
        .last("event_scheduler")
        .is_some_and(|value| matches!(value.to_ascii_uppercase().as_str(), "ON" | "1"))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn event(name: &str, status: &str, own: bool) -> Event {
        Event {
            name: ("app".into(), name.into()),
            status: status.into(),
            is_local: own,
            definer: "o'neill@10.0.%".into(),
            charset: "utf8mb4".into(),
            collation: "utf8mb4_bin".into(),
        }
    }

    #[test]
    fn replicated_events_are_restored_and_own_events_are_stored() {
        let events = [
            event("runs", REPLICA_DISABLED, false),
            event("off", REPLICA_DISABLED, false),
            event("of-a-copy", "ENABLED", false),
            event("unheard-of", REPLICA_DISABLED, false),
            event("new", "ENABLED", true),
            event("switched-off", "DISABLED", true),
            event("same", "ENABLED", true),
        ];
        let name = |name: &str| ("app".to_owned(), name.to_owned());
        let stored: BTreeMap<EventName, String> = [
            ("runs", "ENABLED"),
            ("off", "DISABLED"),
            ("switched-off", "ENABLED"),
            ("same", "ENABLED"),
            ("dropped", "ENABLED"),
        ]
        .map(|(n, status)| (name(n), status.to_owned()))
        .into();
        let changes = compare(&events, &stored);
        assert_eq!(changes.to_restore, [(&events[0], "ENABLED"), (&events[1], "DISABLED"), (&events[2], "ENABLED")]);
        assert_eq!(changes.to_store, [&events[4], &events[5]]);
        assert_eq!((changes.to_delete, changes.unknown), (vec![&name("dropped")], vec![&name("unheard-of")]));
    }

    #[test]
    fn altering_an_event_keeps_its_definer() {
        let with_backtick = Event { name: ("a`b".into(), "e".into()), ..event("", "", false) };
        assert_eq!(
            alter_statement(&with_backtick, "ENABLED"),
            r"ALTER DEFINER = 'o''neill'@'10.0.%' EVENT `a``b`.`e` ENABLE"
        );
        assert!(
            alter_statement(&with_backtick, "DISABLED").ends_with(" DISABLE")
                && alter_statement(&with_backtick, REPLICA_DISABLED).ends_with(" DISABLE ON SLAVE")
        );
    }
}

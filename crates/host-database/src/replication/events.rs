//! Scheduled events of a replicated database: the primary runs them, and nobody else.
//!
//! A replica marks every event that it receives as one of another server's (`SLAVESIDE_DISABLED`), whether it was enabled
//! or not, and keeps it so when it is promoted. So the primary keeps in the database itself which of them are enabled, and
//! the next one puts them in that state. Whose an event is says its `originator`: one of this server's own is as the
//! operator wants it.

use std::collections::{BTreeMap, BTreeSet};

use host_system::store::hex;

use crate::mariadb::{Options, Session, Trouble, literal, quote};

const TABLES: [&str; 2] = [
    "CREATE TABLE IF NOT EXISTS quorate.events (of_schema VARCHAR(64) NOT NULL, name VARCHAR(64) NOT NULL, \
     status VARCHAR(18) NOT NULL, PRIMARY KEY (of_schema, name)) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4 COLLATE=utf8mb4_bin",
    "CREATE TABLE IF NOT EXISTS quorate.event_scheduler (id TINYINT PRIMARY KEY, epoch BIGINT UNSIGNED NOT NULL, \
     configured TINYINT NOT NULL, runs TINYINT NOT NULL) ENGINE=InnoDB",
];
const OTHERS: &str = "SLAVESIDE_DISABLED";

/// Schema and name.
type Name = (String, String);

/// What is known beside the database, for one lead.
#[derive(Debug, Default)]
pub struct Scheduled {
    /// Whose tables are there.
    epoch: Option<u64>,
    /// Events that refused the change.
    left: BTreeSet<Name>,
    /// Events that were told of.
    told: BTreeSet<Name>,
}

/// One event as this server has it.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Event {
    name: Name,
    status: String,
    /// This server made it, or changed it last.
    own: bool,
    definer: String,
    /// What its text is written in. Whoever changes an event gives it his own.
    charset: String,
    collation: String,
}

/// What is to be done on the primary.
#[derive(Debug, Default, PartialEq, Eq)]
struct Work<'e> {
    /// Events that come from another server, with the state that they had there.
    put: Vec<(&'e Event, &'e str)>,
    /// What of this server's own was not kept yet.
    keep: Vec<&'e Event>,
    forget: Vec<&'e Name>,
    /// Nobody knows whether these were enabled.
    unknown: Vec<&'e Name>,
}

fn compare<'e>(events: &'e [Event], kept: &'e BTreeMap<Name, String>) -> Work<'e> {
    let mut work = Work::default();
    for event in events {
        match kept.get(&event.name) {
            Some(status) if event.own && *status == event.status => {}
            _ if event.own => work.keep.push(event),
            Some(status) => work.put.push((event, status)),
            None if event.status == OTHERS => work.unknown.push(&event.name),
            // In a copy of the last primary's data it is as it was there.
            None => work.put.push((event, &event.status)),
        }
    }
    work.forget = kept.keys().filter(|name| !events.iter().any(|e| e.name == **name)).collect();
    work
}

/// Sees to it that the events of the open primary are as they were on the one before, and that the next one will know.
pub fn lead(session: &mut Session, epoch: u64, known: &mut Scheduled) -> Result<(), Trouble> {
    if known.epoch != Some(epoch) {
        *known = Scheduled::default();
        let there = "SELECT COUNT(*) FROM information_schema.TABLES WHERE TABLE_SCHEMA = 'quorate' AND TABLE_NAME IN \
            ('events', 'event_scheduler')";
        if session.first::<u64>(there)? != Some(2) {
            session.change("CREATE DATABASE IF NOT EXISTS quorate")?;
            TABLES.iter().try_for_each(|table| session.change(table).map(drop))?;
        }
        known.epoch = Some(epoch);
    }
    let events = all(session)?;
    let kept = kept(session)?;
    let work = compare(&events, &kept);
    for (event, status) in work.put {
        if known.left.contains(&event.name) {
            continue;
        }
        match put(session, event, status) {
            Ok(()) => {
                tracing::info!(event = ?event.name, status, "restored a scheduled event to its state on the previous primary")
            }
            Err(Trouble::Refused(why)) => {
                known.left.insert(event.name.clone());
                tracing::warn!(event = ?event.name, status, %why, "cannot restore the state of a scheduled event");
            }
            Err(trouble) => return Err(trouble),
        }
    }
    work.keep.into_iter().try_for_each(|event| keep(session, event))?;
    for (schema, name) in work.forget {
        let (schema, name) = (literal(schema), literal(name));
        session.change(&format!("DELETE FROM quorate.events WHERE of_schema = {schema} AND name = {name}"))?;
    }
    for name in work.unknown {
        if known.told.insert(name.clone()) {
            tracing::warn!(event = ?name, "the previous state of this scheduled event is unknown: it stays disabled until `ALTER EVENT … ENABLE`");
        }
    }
    scheduler(session, epoch)
}

/// Every event of the server.
fn all(session: &mut Session) -> Result<Vec<Event>, Trouble> {
    let rows = session.rows::<(String, String, String, bool, String, String, String)>(
        // Members of a Galera cluster may all have one number; there the state tells that another one made it.
        "SELECT db, name, CAST(status AS CHAR), \
         originator = @@GLOBAL.server_id AND NOT (@@GLOBAL.wsrep_on AND status = 'SLAVESIDE_DISABLED'), definer, \
         character_set_client, collation_connection FROM mysql.event",
    )?;
    let event = |(schema, name, status, own, definer, charset, collation)| Event {
        name: (schema, name),
        status,
        own,
        definer,
        charset,
        collation,
    };
    Ok(rows.into_iter().map(event).collect())
}

/// The states that the last primary kept.
fn kept(session: &mut Session) -> Result<BTreeMap<Name, String>, Trouble> {
    let rows = session.rows::<(String, String, String)>("SELECT of_schema, name, status FROM quorate.events")?;
    Ok(rows.into_iter().map(|(schema, name, status)| ((schema, name), status)).collect())
}

/// Puts the events of a restored schema, on the server that has it, in the state that they had on the primary: a backup may
/// be one of a replica's data, where none is enabled. `off`: none shall act. Those of which nobody knows whether they were
/// enabled, and which stay off.
pub fn restore(session: &mut Session, schema: &str, off: bool) -> Result<Vec<String>, Trouble> {
    let kept = match kept(session) {
        Err(Trouble::Missing(_)) => BTreeMap::new(),
        other => other?,
    };
    let mut unknown = Vec::new();
    for event in all(session)?.iter().filter(|e| e.name.0 == schema) {
        let status = match kept.get(&event.name) {
            _ if off => "DISABLED",
            Some(status) => status,
            None if event.status == OTHERS => {
                unknown.push(event.name.1.clone());
                "DISABLED"
            }
            None => &event.status,
        };
        if event.status != status {
            put(session, event, status)?;
        }
    }
    Ok(unknown)
}

/// Changes an event's state and nothing else of it.
fn put(session: &mut Session, event: &Event, status: &str) -> Result<(), Trouble> {
    session.change(&format!(
        "SET SESSION character_set_client = {}, collation_connection = {}",
        literal(&event.charset),
        literal(&event.collation)
    ))?;
    // The statement's own bytes are plain ones, whatever the event is called.
    let changed = session.change(&format!("EXECUTE IMMEDIATE _utf8mb4 x'{}'", hex(alter(event, status).as_bytes())));
    session.change("SET NAMES utf8mb4")?;
    changed.map(drop)
}

/// The scheduler goes on as it did on the last primary where somebody has switched it by hand there, and otherwise as the
/// server's settings say.
fn scheduler(session: &mut Session, epoch: u64) -> Result<(), Trouble> {
    let runs = session.first::<String>("SELECT @@GLOBAL.event_scheduler")?.is_some_and(|s| s == "ON");
    let last = "SELECT epoch, configured, runs FROM quorate.event_scheduler WHERE id = 1";
    let last = session.first::<(u64, bool, bool)>(last)?;
    let (configured, wanted) = match last {
        Some((of, configured, before)) if of == epoch => {
            if before == runs {
                return Ok(());
            }
            (configured, runs)
        }
        last => {
            let configured = self::configured();
            let wanted = match last {
                Some((_, before, by_hand)) if before != by_hand => by_hand,
                Some(_) => configured,
                // Who has switched it on before there was anybody to remember it means it.
                None => configured || runs,
            };
            (configured, wanted)
        }
    };
    if wanted != runs {
        let word = if wanted { "ON" } else { "OFF" };
        // Not if the lead has just been handed over.
        session.change(&format!(
            "BEGIN NOT ATOMIC IF @@GLOBAL.read_only IN ('0', 'OFF') THEN SET GLOBAL event_scheduler = {word}; END IF; END"
        ))?;
    }
    let (configured, wanted) = (u8::from(configured), u8::from(wanted));
    session
        .change(&format!(
            "REPLACE INTO quorate.event_scheduler (id, epoch, configured, runs) VALUES (1, {epoch}, {configured}, {wanted})"
        ))
        .map(drop)
}

fn keep(session: &mut Session, event: &Event) -> Result<(), Trouble> {
    let (schema, name) = &event.name;
    let row = [schema, name, &event.status].map(|text| literal(text)).join(", ");
    session.change(&format!("REPLACE INTO quorate.events (of_schema, name, status) VALUES ({row})")).map(drop)
}

/// A Galera member that is not the writer runs no events either; those that were made here it hands over, and the writer makes
/// them its own.
pub fn hand_over(session: &mut Session) -> Result<(), Trouble> {
    // Where there has been no writer that keeps them yet, they go on running here.
    if remember(session)? { rest(session) } else { Ok(()) }
}

/// Keeps the states of this server's own events for the next primary; whether there is a place for them.
pub fn remember(session: &mut Session) -> Result<bool, Trouble> {
    let kept = match kept(session) {
        Err(Trouble::Missing(_)) => return Ok(false),
        other => other?,
    };
    let events = all(session)?;
    compare(&events, &kept).keep.into_iter().try_for_each(|event| keep(session, event))?;
    Ok(true)
}

/// Sees to it that a server that is not the primary runs no events.
pub fn rest(session: &mut Session) -> Result<(), Trouble> {
    if session.first::<String>("SELECT @@GLOBAL.event_scheduler")?.is_some_and(|s| s == "ON") {
        session.change("SET GLOBAL event_scheduler = OFF")?;
    }
    Ok(())
}

fn alter(Event { name: (schema, name), definer, .. }: &Event, status: &str) -> String {
    let does = match status {
        "ENABLED" => "ENABLE",
        OTHERS => "DISABLE ON SLAVE",
        _ => "DISABLE",
    };
    // Whoever changes an event without saying so would become the one as whom it runs.
    let (user, host) = definer.rsplit_once('@').unwrap_or((definer, "%"));
    format!("ALTER DEFINER = {}@{} EVENT {}.{} {does}", literal(user), literal(host), quote(schema), quote(name))
}

/// Whether the server's settings switch the scheduler on.
pub(super) fn configured() -> bool {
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
            own,
            definer: "o'neill@10.0.%".into(),
            charset: "utf8mb4".into(),
            collation: "utf8mb4_bin".into(),
        }
    }

    #[test]
    fn what_comes_from_the_last_primary_is_put_as_it_was_there_and_the_rest_is_kept() {
        let events = [
            event("runs", OTHERS, false),
            event("off", OTHERS, false),
            event("of-a-copy", "ENABLED", false),
            event("unheard-of", OTHERS, false),
            event("new", "ENABLED", true),
            event("switched-off", "DISABLED", true),
            event("same", "ENABLED", true),
        ];
        let name = |name: &str| ("app".to_owned(), name.to_owned());
        let kept: BTreeMap<Name, String> = [
            ("runs", "ENABLED"),
            ("off", "DISABLED"),
            ("switched-off", "ENABLED"),
            ("same", "ENABLED"),
            ("dropped", "ENABLED"),
        ]
        .map(|(n, status)| (name(n), status.to_owned()))
        .into();
        let work = compare(&events, &kept);
        assert_eq!(work.put, [(&events[0], "ENABLED"), (&events[1], "DISABLED"), (&events[2], "ENABLED")]);
        assert_eq!(work.keep, [&events[4], &events[5]]);
        assert_eq!((work.forget, work.unknown), (vec![&name("dropped")], vec![&name("unheard-of")]));
    }

    #[test]
    fn an_event_goes_on_running_as_who_it_did() {
        let odd = Event { name: ("a`b".into(), "e".into()), ..event("", "", false) };
        assert_eq!(alter(&odd, "ENABLED"), r"ALTER DEFINER = 'o''neill'@'10.0.%' EVENT `a``b`.`e` ENABLE");
        assert!(alter(&odd, "DISABLED").ends_with(" DISABLE") && alter(&odd, OTHERS).ends_with(" DISABLE ON SLAVE"));
    }
}

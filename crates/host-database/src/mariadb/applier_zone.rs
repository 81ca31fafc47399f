//! Resets the appliers' time zone. Replicas and Galera members keep the time zone of the last replicated statement that
//! used one, such as a `CREATE EVENT`. They then read TIMESTAMP defaults and compute virtual columns in that zone, and
//! so diverge from the writer.

use components::server::OWN_SCHEMA;

use super::{Session, SessionError, qualified, quote};

/// The error for `event_scheduler = DISABLED`. It is ignored, because no event can have changed the zone then.
const EVENTS_DISABLED: u16 = 1577;

/// Replicates a harmless statement that uses the server's own zone.
pub fn reset(session: &mut Session) -> Result<(), SessionError> {
    let event = qualified(OWN_SCHEMA, "quorate_reset_zone");
    let statements = [
        format!("CREATE DATABASE IF NOT EXISTS {}", quote(OWN_SCHEMA)),
        format!(
            "CREATE EVENT IF NOT EXISTS {event} ON SCHEDULE EVERY 1 YEAR STARTS '2037-01-01 12:00:00' DISABLE DO DO 0"
        ),
        format!("DROP EVENT IF EXISTS {event}"),
    ];
    let result = session.with_settings(&[("time_zone", "DEFAULT")], |session| {
        statements.iter().try_for_each(|statement| session.execute(statement).map(drop))
    });
    result.or_else(|error| if error.code() == Some(EVENTS_DISABLED) { Ok(()) } else { Err(error) })
}

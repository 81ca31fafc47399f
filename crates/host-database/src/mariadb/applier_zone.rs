//! Resets the appliers' time zone. Replicas and Galera members keep the time zone of the last replicated statement that
//! used one, such as a `CREATE EVENT`. They then read TIMESTAMP defaults and compute virtual columns in that zone, and
//! so diverge from the writer.

use components::server::OWN_SCHEMA;

use super::{Session, SessionError, qualified, quote};
use crate::galera::appliers::DEFAULT_THREADS;

/// The error for `event_scheduler = DISABLED`. It is ignored, because no event can have changed the zone then.
const EVENTS_DISABLED: u16 = 1577;
/// Each Galera applier has its own zone, and any idle one may take a statement. With this many statements per applier,
/// a random choice misses a given applier once in e^16 (nine million) resets.
const STATEMENTS_PER_APPLIER: u32 = 16;

/// Replicates a harmless statement that uses the server's own zone.
pub fn reset(session: &mut Session) -> Result<(), SessionError> {
    let event = qualified(OWN_SCHEMA, "quorate_reset_zone");
    let repetitions = match session.first::<(bool, u32)>("SELECT @@GLOBAL.wsrep_on, @@GLOBAL.wsrep_slave_threads")? {
        // Other members may have more appliers than one that has just started.
        Some((true, threads)) => threads.max(DEFAULT_THREADS) * STATEMENTS_PER_APPLIER,
        _ => 1,
    };
    let create = format!(
        "CREATE EVENT IF NOT EXISTS {event} ON SCHEDULE EVERY 1 YEAR STARTS '2037-01-01 12:00:00' DISABLE DO DO 0"
    );
    let result = session.with_settings(&[("time_zone", "DEFAULT")], |session| {
        session.execute(&format!("CREATE DATABASE IF NOT EXISTS {}", quote(OWN_SCHEMA)))?;
        (0..repetitions).try_for_each(|_| session.execute(&create).map(drop))?;
        session.execute(&format!("DROP EVENT IF EXISTS {event}")).map(drop)
    });
    result.or_else(|error| if error.code() == Some(EVENTS_DISABLED) { Ok(()) } else { Err(error) })
}

//! Simulates administrator mistakes in the local database server.

use std::time::Duration;

use host_database::mariadb::{Session, SessionError, UNIT, quote};
use host_system::{Error, procfs};
use wire::Note;

const SESSION_TIMEOUT: Duration = Duration::from_secs(10);

/// The lock is held until the session is dropped.
pub fn global_read_lock() -> Result<Session, Error> {
    let mut session = Session::open(SESSION_TIMEOUT).map_err(session_error)?;
    // A request that waits for a long query also blocks writes, so it must not outlive this call.
    session.execute("SET SESSION lock_wait_timeout = 5").map_err(session_error)?;
    session.execute("FLUSH TABLES WITH READ LOCK").map_err(session_error)?;
    Ok(session)
}

pub fn read(variable: &str) -> Result<u64, Error> {
    let query = format!("SELECT @@GLOBAL.{}", quote(variable));
    let value = Session::open(SESSION_TIMEOUT).and_then(|mut session| session.first(&query)).map_err(session_error)?;
    value.ok_or_else(|| Error::Sql(format!("{variable} has no value")))
}

pub fn set(variable: &str, value: u64) -> Result<(), Error> {
    let statement = format!("SET GLOBAL {} = {value}", quote(variable));
    Session::open(SESSION_TIMEOUT).and_then(|mut session| session.execute(&statement)).map(drop).map_err(session_error)
}

/// Restores the variable if it still has the injected value. Having to restore it is reported as an error, which fails
/// the drill; a retry succeeds.
pub fn restore(variable: &str, injected: u64, original: u64) -> Result<(), Error> {
    if injected == original || procfs::unit_processes(UNIT)?.is_empty() || read(variable)? != injected {
        return Ok(());
    }
    set(variable, original)?;
    Err(Error::Noted(Note::new("fault-setting-kept").with("variable", variable)))
}

fn session_error(error: SessionError) -> Error {
    Error::Noted(error.note())
}

//! The state of the server's own binary log.

use failover::Position;

use crate::mariadb::{Session, SessionError, literal};

/// Whether MariaDB has turned the log off after an error. `log_bin` stays on in that state.
///
/// `SHOW MASTER STATUS` would block while commits wait for a replica. This query fails if the log is open, and otherwise
/// returns no rows.
pub(super) fn has_failed(session: &mut Session) -> Result<bool, SessionError> {
    // The error follows the column definitions, so only reading the rows shows it.
    match session.named_rows("SHOW BINLOG EVENTS IN 'no-such-log' LIMIT 0") {
        // Confirm the failure, because the repair restarts the server.
        Ok(_) => Ok(session.named_rows("SHOW MASTER STATUS")?.is_empty()),
        Err(SessionError::Refused(_)) => Ok(false),
        Err(error) => Err(error),
    }
}

/// Whether an option file keeps commits out of the log. Blocks while commits wait for a replica.
pub(super) fn is_filtered(session: &mut Session) -> Result<bool, SessionError> {
    let status = session.named_rows("SHOW MASTER STATUS")?.pop().unwrap_or_default();
    let by_schema =
        ["binlog_do_db", "binlog_ignore_db"].iter().any(|name| status.get(*name).is_some_and(|it| !it.is_empty()));
    Ok(by_schema || session.first::<bool>("SELECT @@GLOBAL.log_bin")? == Some(false))
}

/// Deletes the log. The new one continues from this position, and refuses replicas that are behind it.
pub(super) fn restart_at(session: &mut Session, position: &Position) -> Result<(), SessionError> {
    session.execute("RESET MASTER")?;
    // A system variable as the value would deadlock the server.
    session.execute(&format!("SET GLOBAL gtid_binlog_state = {}", literal(&position.to_string()))).map(drop)
}

pub(super) fn restart_after(session: &mut Session, sequence: u64) -> Result<(), SessionError> {
    let server = session.first("SELECT @@GLOBAL.server_id")?.unwrap_or(1);
    let (logged, applied) = positions(session)?;
    restart_at(session, &Position::at(server, sequence).max_per_domain(&logged).max_per_domain(&applied))
}

/// The GTID positions of the binary log and of the applied transactions.
pub(super) fn positions(session: &mut Session) -> Result<(Position, Position), SessionError> {
    let (logged, applied): (String, String) =
        session.first("SELECT @@GLOBAL.gtid_binlog_pos, @@GLOBAL.gtid_slave_pos")?.unwrap_or_default();
    let parse = |text: String| text.parse::<Position>().map_err(|error| SessionError::unexpected(error.to_string()));
    Ok((parse(logged)?, parse(applied)?))
}

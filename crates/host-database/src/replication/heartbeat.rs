//! The primary's heartbeat transaction.
//!
//! Each heartbeat also increments the primary key of the row in `quorate.log_chain`. A replica that has missed a
//! heartbeat cannot find that row, so its SQL thread stops instead of continuing after a gap.

use std::time::Duration;

use host_system::pause;

use super::{COMPONENT, ReplicationHost, accounts};
use crate::mariadb::{Session, SessionError, blocker, code, literal, root_login};

/// Long, because a heartbeat that timed out keeps its row lock, which the next heartbeat would mistake for a client's.
const QUERY_TIMEOUT: Duration = Duration::from_secs(3600);
/// Errors of files, storage engines and the binary log.
const STORAGE_ERRORS: [u16; 9] = [3, 1021, 1026, 1030, 1036, 1114, 1180, 1534, 1598];

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum HeartbeatOutcome {
    Committed,
    /// The heartbeat timed out waiting for a client's lock.
    Locked,
    /// The server works, and rejects the statement. A failover would not fix that.
    Rejected(String),
    Failed,
}

/// Writes a heartbeat, and returns when it was acknowledged.
pub fn write_heartbeat(site: &ReplicationHost, persistent: &mut Option<Session>) -> HeartbeatOutcome {
    let outcome = Session::reuse_or_open(persistent, QUERY_TIMEOUT).and_then(|session| {
        let written = match write(session, &site.me) {
            Err(SessionError::NoSuchTable(_)) => create_tables(session, site).and_then(|()| write(session, &site.me)),
            written => written,
        };
        let outcome = written.map_or_else(classify, |()| HeartbeatOutcome::Committed);
        if outcome == HeartbeatOutcome::Committed
            && pause::current().is_none()
            && let Err(error) = root_login::restore(session, COMPONENT)
        {
            tracing::warn!(%error, "cannot restore root's login over the socket");
        }
        Ok(if outcome == HeartbeatOutcome::Locked && blocker::has_slow_commit(session)? {
            HeartbeatOutcome::Failed
        } else {
            outcome
        })
    });
    let outcome = outcome.unwrap_or_else(classify);
    if outcome != HeartbeatOutcome::Committed {
        // Rolls the transaction back.
        *persistent = None;
    }
    outcome
}

fn write(session: &mut Session, host: &str) -> Result<(), SessionError> {
    session.execute(
        "SET SESSION innodb_lock_wait_timeout = 1, lock_wait_timeout = 1, max_statement_time = 0, sql_safe_updates = 0",
    )?;
    session.execute("BEGIN")?;
    let host = literal(host);
    session.execute(&format!(
        "INSERT INTO quorate.canary (id, host, beat, at) VALUES (1, {host}, 1, NOW(6)) \
         ON DUPLICATE KEY UPDATE host = {host}, beat = beat + 1, at = NOW(6)"
    ))?;
    if session.execute("UPDATE quorate.log_chain SET link = link + 1 ORDER BY link DESC LIMIT 1")? == 0 {
        session.execute("INSERT INTO quorate.log_chain VALUES (1)")?;
    }
    session.execute("COMMIT").map(drop)
}

fn create_tables(session: &mut Session, site: &ReplicationHost) -> Result<(), SessionError> {
    session.execute("ROLLBACK")?;
    accounts::ensure_accounts(site)?;
    session
        .execute("CREATE TABLE IF NOT EXISTS quorate.log_chain (link BIGINT UNSIGNED PRIMARY KEY) ENGINE=InnoDB")
        .map(drop)
}

fn classify(error: SessionError) -> HeartbeatOutcome {
    match error {
        SessionError::Unresponsive(_) => HeartbeatOutcome::Failed,
        SessionError::Refused(error) if error.code == code::LOCK_WAIT_TIMEOUT => HeartbeatOutcome::Locked,
        SessionError::Refused(error) if STORAGE_ERRORS.contains(&error.code) => HeartbeatOutcome::Failed,
        other => HeartbeatOutcome::Rejected(net::sanitize_line(&other.to_string())),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_heartbeat_fails_only_on_a_storage_error_or_an_unresponsive_server() {
        let refused = |code, message: &str| classify(SessionError::refused(code, message));
        assert_eq!(refused(1205, "Lock wait timeout exceeded"), HeartbeatOutcome::Locked);
        assert_eq!(refused(1030, "Got error 5 from storage engine"), HeartbeatOutcome::Failed);
        assert_eq!(classify(SessionError::Unresponsive("no answer in time".into())), HeartbeatOutcome::Failed);
        assert!(matches!(
            refused(1792, "Cannot execute statement in a READ ONLY transaction"),
            HeartbeatOutcome::Rejected(_)
        ));
        assert!(matches!(classify(SessionError::TooManyConnections), HeartbeatOutcome::Rejected(_)));
    }
}

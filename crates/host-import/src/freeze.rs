//! Stops and restores writes on the source. These are the only changes that an import makes there.

use std::collections::BTreeMap;
use std::time::Duration;

use host_database::mariadb::{Session, SessionError, code};
use host_system::Error;
use retry::Retry;
use wire::Note;

use crate::source::{self, Channel};

/// The time for open commits and table locks to end, and for killed sessions to roll back.
const FREEZE_TIMEOUT: Duration = Duration::from_secs(10);
const CLIENTS_QUERY: &str = "SELECT ID FROM information_schema.PROCESSLIST WHERE ID <> CONNECTION_ID() \
     AND USER NOT IN ('system user', 'event_scheduler') AND COMMAND NOT IN ('Daemon', 'Binlog Dump')";

/// The source's variables that decide who can write.
pub(crate) struct Settings(BTreeMap<String, String>);

impl Settings {
    pub fn read(session: &mut Session) -> Result<Self, Error> {
        let query = "SHOW GLOBAL VARIABLES WHERE Variable_name IN ('read_only', 'super_read_only', 'tx_read_only', \
             'transaction_read_only', 'event_scheduler', 'persisted_globals_load')";
        Ok(Self(session.rows::<(String, String)>(query).map_err(source::error)?.into_iter().collect()))
    }

    fn is(&self, name: &str, value: &str) -> bool {
        self.0.get(name).is_some_and(|found| found == value)
    }

    fn has_super_read_only(&self) -> bool {
        self.0.contains_key("super_read_only")
    }

    pub fn can_persist(&self) -> bool {
        self.is("persisted_globals_load", "ON")
    }

    /// The variables to change, in order, each with its present and its new value.
    fn changes(&self) -> Vec<(&'static str, &'static str, &'static str)> {
        // Events can write as an administrator, and a scheduler that cannot write may stop permanently.
        let mut changes =
            vec![("event_scheduler", "ON", "OFF"), ("read_only", "OFF", "ON"), ("super_read_only", "OFF", "ON")];
        if !self.has_super_read_only() {
            // MariaDB's administrators ignore `read_only`, but not the default access mode of their transactions.
            let mode =
                if self.0.contains_key("transaction_read_only") { "transaction_read_only" } else { "tx_read_only" };
            changes.push((mode, "OFF", "ON"));
        }
        changes.retain(|(name, present, _)| self.is(name, present));
        changes
    }

    /// The statements that restore these settings.
    pub fn restore_statements(&self) -> Vec<String> {
        let mut statements = Vec::new();
        for (name, present, _) in self.changes().into_iter().rev() {
            statements.push(format!("SET GLOBAL {name} = {present}"));
            if name == "super_read_only" && self.can_persist() {
                statements.push(format!("RESET PERSIST IF EXISTS {name}"));
            }
        }
        statements
    }
}

/// An error that lists the privileges that the cutover needs, unless the source is unreachable.
fn freeze_error(cause: SessionError) -> Error {
    match cause {
        SessionError::Unresponsive(_) => source::error(cause),
        cause => Error::Noted(Note::new("import-job-cannot-freeze").with("error", cause)),
    }
}

/// Rejects a source that replicates from other servers (replication ignores `read_only`) or has unapplied relay log
/// events. Returns the upstream servers of its stopped replication channels.
pub(crate) fn require_standalone(session: &mut Session) -> Result<Vec<String>, Error> {
    let channels = Channel::read_all(session).map_err(freeze_error)?;
    if channels.iter().any(Channel::is_running) {
        return Err(Error::Noted(Note::new("import-job-source-replicates")));
    }
    if let Some(channel) = channels.iter().find(|channel| channel.is_behind()) {
        return Err(Error::Noted(Note::new("import-job-source-behind").with("peer", channel.peer())));
    }
    let galera = session.status("wsrep\\_cluster\\_size").map_err(source::error)?;
    let group = session.first::<u64>("SELECT COUNT(*) FROM performance_schema.replication_group_members");
    if galera.values().filter_map(|size| size.parse().ok()).chain(group.ok().flatten()).any(|members| members > 1) {
        return Err(Error::Noted(Note::new("import-job-source-clustered")));
    }
    Ok(channels.iter().map(Channel::peer).collect())
}

/// Makes the source read-only, and returns once no commit is possible. Idempotent.
pub(crate) fn freeze(session: &mut Session) -> Result<(), Error> {
    let settings = Settings::read(session)?;
    session.execute(&format!("SET SESSION lock_wait_timeout = {}", FREEZE_TIMEOUT.as_secs())).map_err(freeze_error)?;
    for (name, _, value) in settings.changes() {
        // A source that restarts should not accept writes again.
        let scope = if name == "super_read_only" && settings.can_persist() { "PERSIST" } else { "GLOBAL" };
        session.execute(&format!("SET {scope} {name} = {value}")).map_err(freeze_error)?;
    }
    if settings.has_super_read_only() { Ok(()) } else { kill_client_sessions(session).map_err(freeze_error) }
}

/// Refuses a frozen source with a prepared XA transaction, because `XA COMMIT` ignores `read_only`.
pub(crate) fn require_no_prepared(session: &mut Session) -> Result<(), Error> {
    // On MySQL 8, `XA RECOVER` would need a privilege of its own.
    if has_prepared_transaction(&innodb_status(session).map_err(freeze_error)?) {
        return Err(Error::Noted(Note::new("import-job-source-prepared")));
    }
    Ok(())
}

/// The age of the oldest transaction that has changed rows; zero if there is none.
pub(crate) fn oldest_uncommitted_seconds(session: &mut Session) -> Result<u64, Error> {
    Ok(uncommitted_ages(&innodb_status(session).map_err(source::error)?).max().unwrap_or(0))
}

fn innodb_status(session: &mut Session) -> Result<String, SessionError> {
    // The report quotes statements, which need not be UTF-8.
    let reports: Vec<(Vec<u8>, Vec<u8>, Vec<u8>)> = session.rows("SHOW ENGINE INNODB STATUS")?;
    Ok(reports.iter().map(|(_, _, report)| String::from_utf8_lossy(report)).collect())
}

fn uncommitted_ages(report: &str) -> impl Iterator<Item = u64> {
    let writers = report.split("\n---TRANSACTION ").skip(1).filter(|entry| entry.contains(", undo log entries "));
    writers.filter_map(|entry| entry.split_once(" sec")?.0.rsplit(' ').next()?.parse().ok())
}

fn has_prepared_transaction(report: &str) -> bool {
    report.lines().any(|line| line.starts_with("---TRANSACTION ") && line.contains("(PREPARED)"))
}

/// Kills the other clients' sessions, because a session keeps the access mode that it started with.
fn kill_client_sessions(session: &mut Session) -> Result<(), SessionError> {
    // Fails without the PROCESS privilege, without which the process list would show only this account's sessions.
    session.execute("SHOW ENGINE INNODB STATUS")?;
    let clients: Vec<u64> = session.column(CLIENTS_QUERY)?;
    for id in &clients {
        match session.execute(&format!("KILL CONNECTION {id}")) {
            // The session has already ended.
            Err(SessionError::Refused(error)) if error.code == code::UNKNOWN_CONNECTION => {}
            result => result.map(drop)?,
        }
    }
    let retry = Retry::new(FREEZE_TIMEOUT, Duration::from_millis(10));
    while session.column::<u64>(CLIENTS_QUERY)?.iter().any(|id| clients.contains(id)) {
        if !retry.pause() {
            return Err(SessionError::unexpected("a client's transaction is still rolling back"));
        }
    }
    Ok(())
}

/// Runs the statements of [`Settings::restore_statements`].
pub(crate) fn thaw(session: &mut Session, resume: &[String]) -> Result<(), Error> {
    let present = Settings::read(session)?;
    if let Err(cause) = resume.iter().try_for_each(|statement| session.execute(statement).map(drop)) {
        // If the account could not stop writes, it cannot run these either.
        return if present.restore_statements() == resume { Ok(()) } else { Err(source::error(cause)) };
    }
    // Sessions that started during the pause would stay read-only.
    if !present.has_super_read_only()
        && let Err(error) = kill_client_sessions(session)
    {
        tracing::warn!(%error, "cannot end the read-only sessions on the source");
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn prepared_xa_transactions_are_found_in_innodb_status() {
        for (report, expected) in [
            ("---TRANSACTION 4221, not started\n---TRANSACTION 2776, ACTIVE (PREPARED) 1 sec\n", true),
            ("---TRANSACTION 538, ACTIVE (PREPARED) 1 sec recovered trx\n", true),
            ("---TRANSACTION 539, ACTIVE 3 sec\nSELECT '(PREPARED)'\n", false),
        ] {
            assert_eq!(has_prepared_transaction(report), expected, "{report}");
        }
    }

    #[test]
    fn only_transactions_with_changes_count_as_uncommitted() {
        let report = "LIST:\n---TRANSACTION 4221, not started\n0 lock struct(s), heap size 1128, 0 row lock(s)\n\
             ---TRANSACTION 539, ACTIVE 90 sec\n2 lock struct(s), heap size 1128, 1 row lock(s)\n\
             ---TRANSACTION 540, ACTIVE 7 sec\n1 lock struct(s), heap size 1128, 0 row lock(s), undo log entries 1\n\
             ---TRANSACTION 541, ACTIVE (PREPARED) 12 sec recovered trx\n1 lock struct(s), undo log entries 3\n";
        assert_eq!(uncommitted_ages(report).collect::<Vec<_>>(), [7, 12]);
    }

    #[test]
    fn only_changed_settings_are_restored() {
        for (variables, expected) in [
            (
                "read_only=OFF super_read_only=OFF event_scheduler=ON persisted_globals_load=ON",
                "SET GLOBAL super_read_only = OFF; RESET PERSIST IF EXISTS super_read_only; SET GLOBAL read_only = OFF; \
                 SET GLOBAL event_scheduler = ON",
            ),
            ("read_only=ON super_read_only=OFF tx_read_only=OFF", "SET GLOBAL super_read_only = OFF"),
            ("read_only=ON super_read_only=ON persisted_globals_load=ON", ""),
            (
                "read_only=OFF tx_read_only=OFF event_scheduler=ON",
                "SET GLOBAL tx_read_only = OFF; SET GLOBAL read_only = OFF; SET GLOBAL event_scheduler = ON",
            ),
            (
                "read_only=ON tx_read_only=OFF transaction_read_only=OFF event_scheduler=OFF",
                "SET GLOBAL transaction_read_only = OFF",
            ),
        ] {
            let pairs = variables.split(' ').filter_map(|pair| pair.split_once('='));
            let settings = Settings(pairs.map(|(name, value)| (name.to_owned(), value.to_owned())).collect());
            assert_eq!(settings.restore_statements().join("; "), expected);
        }
    }
}

//! Finds the cause of the server's last failed start in its log.

use std::fs::File;
use std::io::{Read, Seek, SeekFrom};

use host_system::probes::unit;
use host_system::resources::unit::{journal_tail, systemctl_with};
use host_system::{Error, command};
use wire::{Note, code};

use super::{Options, UNIT};

/// The number of journal lines to read. Crash recovery logs every transaction.
const JOURNAL_LINES: &str = "2000";
/// The number of bytes to read if the server logs to a file.
const LOG_TAIL_BYTES: u64 = 256 << 10;
/// MariaDB 10.11 to 11.8, started as a replica after a crash, truncates its log at the first unacknowledged
/// transaction. That fails if a schema change follows, which has already taken effect and cannot be rolled back.
const CANNOT_TRUNCATE: &str = "Cannot truncate the binary log";
/// MariaDB 10.11 can leave a redo log that InnoDB rejects after a crash. Every later start fails in the same way.
const MISSING_FILE_RECORD: &str = "Missing FILE_CREATE, FILE_DELETE or FILE_MODIFY before FILE_CHECKPOINT";
/// Text in the first log line of every start.
const START_MARKER: &str = " as process ";

/// The error from the last start of the unit's server, if one is known.
pub fn start_error(unit: &str) -> Option<String> {
    let properties =
        command::run("systemctl", &["show", "-p", "InvocationID,Result", "--", unit], command::DEFAULT_TIMEOUT).ok()?;
    let property = |name: &str| properties.stdout.lines().find_map(|l| l.strip_prefix(name)?.strip_prefix('='));
    let start = format!("_SYSTEMD_INVOCATION_ID={}", property("InvocationID").filter(|id| !id.is_empty())?);
    let journal = ["--no-pager", "-q", "-o", "cat", "-n", JOURNAL_LINES, &start];
    let journal = command::run("journalctl", &journal, command::DEFAULT_TIMEOUT).map(|o| o.stdout).unwrap_or_default();
    let message = error_in(&journal).or_else(|| error_in(&log_file_tail()?)).or_else(|| {
        let last = journal.lines().rfind(|l| !l.trim().is_empty()).map(net::sanitize_line);
        // The server was killed from outside, for example by the OOM killer.
        let result = property("Result").filter(|r| !matches!(*r, "" | "success" | "exit-code"));
        result.map(|r| format!("{unit}: {r}")).or(last)
    });
    message.filter(|s| !s.is_empty())
}

/// The reason for any unit's failure: the server's own error if the unit is MariaDB's, or else the end of its journal.
pub fn failure_log(unit: &str) -> String {
    (unit == UNIT).then(|| start_error(unit)).flatten().unwrap_or_else(|| journal_tail(unit))
}

/// Runs a systemctl command on a unit that may be MariaDB's. A failure carries the [`failure_log`].
pub fn systemctl(verb: &str, unit: &str) -> Result<(), Error> {
    systemctl_with(&[verb], verb, unit, failure_log)
}

/// Why the server is not running, if its last start failed.
pub fn start_failure_note() -> Option<Note> {
    // Only root can read the server's log.
    let failed = rustix::process::geteuid().is_root() && unit::active_state(UNIT).is_ok_and(|s| s == "failed");
    let message = failed.then(|| start_error(UNIT)).flatten()?;
    Some(Note::new(code::DATABASE_NOT_STARTED).with("error", message))
}

/// Whether crash recovery failed in a way that only a new copy of the data (a clone) repairs.
pub fn is_failed_recovery(error: &str) -> bool {
    [CANNOT_TRUNCATE, MISSING_FILE_RECORD].iter().any(|text| error.contains(text))
}

/// The first error of the last start. Later errors are its consequences.
fn error_in(log: &str) -> Option<String> {
    let last = log.rfind(START_MARKER).map_or(log, |at| &log[at..]);
    let (_, error) = last.lines().find_map(|line| line.split_once("[ERROR]"))?;
    Some(net::sanitize_line(error))
}

/// The tail of the server's log file, if the operator's settings specify one (`log_error`).
fn log_file_tail() -> Option<String> {
    let mut file = File::open(Options::read().last("log_error")?).ok()?;
    let length = file.metadata().ok()?.len();
    file.seek(SeekFrom::Start(length.saturating_sub(LOG_TAIL_BYTES))).ok()?;
    let mut bytes = Vec::new();
    file.take(LOG_TAIL_BYTES).read_to_end(&mut bytes).ok()?;
    Some(String::from_utf8_lossy(&bytes).into_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_cause_is_the_first_error_of_the_last_start() {
        let log = "2026-12-18 18:53:45 0 [Note] Starting MariaDB 10.11.19 source revision 5843 as process 12\n\
            2026-12-18 18:53:45 0 [ERROR] mariadbd: unknown variable 'x=1'\n\
            2026-12-18 18:53:46 0 [Note] Starting MariaDB 10.11.19 source revision 5843 as process 13\n\
            2026-12-18 18:53:46 0 [ERROR] Cannot truncate the binary log to file:./mariadb-bin.000001 pos:6168 as unsafe \
            statement is found at file:./mariadb-bin.000001 pos:6374 which is beyond the truncation position;all \
            transactions in doubt are left intact. \n\
            2026-12-18 18:53:46 0 [ERROR] Crash recovery failed. Either correct the problem\n\
            2026-12-18 18:53:46 0 [ERROR] Aborting\n";
        let message = error_in(log).unwrap();
        assert!(
            message.starts_with("Cannot truncate the binary log to file:") && is_failed_recovery(&message),
            "{message}"
        );
        assert_eq!(error_in("[Note] ready for connections\n"), None);
        assert!(!is_failed_recovery("InnoDB: Database page corruption on disk"));
    }

    #[test]
    fn a_rejected_redo_log_needs_a_clone() {
        let log = "2027-01-03  9:21:16 0 [Note] Starting MariaDB 10.11.19 source revision 5843 as process 12\n\
            2027-01-03  9:21:16 0 [ERROR] InnoDB: Missing FILE_CREATE, FILE_DELETE or FILE_MODIFY before \
            FILE_CHECKPOINT for tablespace 12\n\
            2027-01-03  9:21:16 0 [ERROR] Aborting\n";
        assert!(is_failed_recovery(&error_in(log).unwrap()));
    }
}

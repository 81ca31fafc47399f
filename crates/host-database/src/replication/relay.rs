//! The synchronous replica's relay log, which is the second copy of an acknowledged write until the replica has applied it.
//!
//! With GTIDs, MariaDB deletes the relay log when replication resumes after a restart. The agent therefore marks a relay log
//! that holds acknowledged writes, and applies it at the next start.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::time::Duration;
use std::{fs, io};

use failover::Position;
use host_system::history::record_repair;
use host_system::{Error, clock, store};
use wire::Note;

use super::{COMPONENT, RelayFlusher, binary_log, copy, filter, route};
use crate::mariadb::{Session, SessionError, literal};

/// Marks a relay log that can hold acknowledged writes. It is in the data directory, so that it survives a power loss
/// and disappears when the data is replaced.
const MARKER: &str = "quorate-relay-acknowledged";
/// MariaDB rarely flushes these files. After a power loss they can be empty or refer to deleted logs.
const POSITION_FILES: [&str; 2] = ["master.info", "relay-log.info"];
/// The source during a replay. No host has this address, so the agent never starts to receive from it.
const PLACEHOLDER_SOURCE: &str = "relay-log.invalid";
/// The SQL thread's error code at an event that a power loss has truncated.
const TRUNCATED_EVENT: &str = "1594";
/// The offset of a log's first event.
const FIRST_EVENT: u64 = 4;
/// The number of events that one query lists.
const EVENTS_PER_QUERY: usize = 4096;
const QUERY_TIMEOUT: Duration = Duration::from_secs(60);
const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// Flushes every event, for a replica without the forwarder. MariaDB cannot flush only before an acknowledgement.
const ENABLE_SYNC: &str = "SET GLOBAL sync_relay_log = 1";
/// MariaDB's default. An asynchronous replica that flushed every event could not catch up with a busy primary.
pub(super) const DISABLE_SYNC: &str = "SET GLOBAL sync_relay_log = 10000";
/// Limits the size of a relay log, which bounds the search for the first unapplied transaction.
pub(super) const LIMIT_SIZE: &str = "SET GLOBAL max_relay_log_size = 67108864";

/// File, offset, type, server ID, offset on the source, description.
pub(super) type Event = (String, u64, String, u64, u64, Option<Vec<u8>>);

/// Whether a [`replay`] has failed or was interrupted, and replication has not resumed since.
pub(super) fn has_unfinished_replay(session: &mut Session, data: &Path) -> Result<bool, SessionError> {
    let is_replay = |host: &String| host.is_empty() || host == PLACEHOLDER_SOURCE;
    Ok(is_marked(data)
        && replica_status(session)?.get("master_host").is_none_or(is_replay)
        && !session.is_writable()?)
}

/// Whether an error stopped ordinary replication while the relay log could hold acknowledged writes.
pub(super) fn has_failed_applier(session: &mut Session, data: &Path) -> Result<bool, SessionError> {
    let has_error = is_marked(data) && replica_status(session)?.get("last_sql_errno").is_some_and(|errno| errno != "0");
    Ok(has_error && !has_unfinished_replay(session, data)?)
}

/// Whether the relay log can hold acknowledged writes.
pub(super) fn is_marked(data: &Path) -> bool {
    data.join(MARKER).exists()
}

/// Prepares the relay log for acknowledged writes. If `synced`, earlier events are on disk, and later ones will be before
/// they are acknowledged.
pub(super) fn protect(session: &mut Session, data: &Path, synced: bool) -> Result<(), Error> {
    if !is_marked(data) {
        store::replace(&data.join(MARKER), b"", 0o644)?;
    }
    let flushes_each_event = synced && !route::is_forwarded(&replica_status(session)?);
    session.execute(if flushes_each_event { ENABLE_SYNC } else { DISABLE_SYNC })?;
    if synced {
        RelayFlusher::new(data).flush().map_err(Error::file("flushing the relay logs in", data))?;
    }
    Ok(())
}

/// Removes the marker of [`protect`], before the relay log is discarded or after the replica has stopped acknowledging.
pub(super) fn unmark(data: &Path) -> Result<(), Error> {
    if !is_marked(data) {
        return Ok(());
    }
    store::remove_if_present(&data.join(MARKER))?;
    fs::File::open(data).and_then(|directory| directory.sync_all()).map_err(Error::file("flushing", data))
}

/// Preserves the files of a relay log that could not be applied. A failure must not prevent a failover, so it is only logged.
pub(super) fn preserve(session: &mut Session, data: &Path) {
    let kept = data.join(copy::REPLACED_DIR).join(format!("relay-{}", clock::now_ms()));
    let link = |index: PathBuf| {
        fs::create_dir_all(&kept)?;
        log_names(&index)?.iter().try_for_each(|name| fs::hard_link(index.with_file_name(name), kept.join(name)))
    };
    match index_path(session).and_then(|index| link(index).map_err(Error::file("linking files in", &kept))) {
        Ok(()) => record_repair(Some(COMPONENT), Note::new("history-relay-log-kept").with("path", kept.display())),
        Err(error) => tracing::error!(%error, "cannot keep the relay log that was not applied"),
    }
}

/// Prepares the stopped server for [`replay`].
pub(super) fn remove_position_files(data: &Path) -> Result<(), Error> {
    POSITION_FILES.iter().try_for_each(|name| store::remove_if_present(&data.join(name)))
}

/// Applies the complete transactions of the relay log that the server has not committed, then deletes the log.
///
/// Replication must not have resumed since the server started. `server_id` must be the host's replica ID.
pub(super) fn replay(data: &Path) -> Result<(), Error> {
    // Listed events include whole statements.
    let mut session = Session::open_for_large_rows(QUERY_TIMEOUT)?;
    let index = index_path(&mut session)?;
    let files = log_names(&index).map_err(Error::file("reading", &index))?;
    if let Some(first) = files.first() {
        // The server opens its relay logs only once it has a source.
        seek(&mut session, first, FIRST_EVENT)?;
        let before = committed(&mut session)?;
        if let Some((file, offset)) = first_unapplied(&mut session, &files, &before)? {
            seek(&mut session, file, offset)?;
            let stopped_by = apply(&mut session)?;
            let after = committed(&mut session)?;
            if let Some(errno) = stopped_by.as_ref().filter(|errno| *errno != TRUNCATED_EVENT) {
                return Err(Error::Sql(format!("the applier stopped after {after} with error {errno}")));
            }
            tracing::info!(%before, %after, ?stopped_by, "applied the relay log of the previous server process");
        }
    }
    unmark(data)?;
    session.execute("RESET SLAVE")?;
    Ok(())
}

/// Runs the SQL thread to the end of the relay log. Returns its error number if it stopped earlier, as it does at an
/// event that a power loss truncated.
fn apply(session: &mut Session) -> Result<Option<String>, Error> {
    if let Some(filter) = filter::find(&replica_status(session)?) {
        return Err(Error::Other(format!("cannot apply the relay log while {filter} is set")));
    }
    // Parallel replication reports the end of the log before its workers have committed.
    session.execute("SET GLOBAL slave_parallel_mode = 'none'")?;
    session.execute("START SLAVE SQL_THREAD")?;
    let stopped_by = loop {
        let mut status = replica_status(session)?;
        if status.get("slave_sql_running").is_none_or(|running| running != "Yes") {
            break status.remove("last_sql_errno");
        }
        if status.get("slave_sql_running_state").is_some_and(|state| state.contains("has read all relay log")) {
            break None;
        }
        std::thread::sleep(POLL_INTERVAL);
    };
    // Rolls back a transaction whose end was never received.
    session.execute("STOP SLAVE")?;
    Ok(stopped_by)
}

/// The file and offset of the first transaction after `committed`.
fn first_unapplied<'f>(
    session: &mut Session,
    files: &'f [String],
    committed: &Position,
) -> Result<Option<(&'f str, u64)>, SessionError> {
    let is_unapplied = |(_, _, kind, _, _, description): &&Event| {
        kind == "Gtid" && description.as_deref().and_then(gtid_of).is_some_and(|gtid| !committed.covers(&gtid))
    };
    for file in files {
        // Each page begins with the last event of the previous one.
        let (mut from, mut page) = (FIRST_EVENT, EVENTS_PER_QUERY);
        while page > 1 {
            let query = format!("SHOW RELAYLOG EVENTS IN {} FROM {from} LIMIT {page}", literal(file));
            let events: Vec<Event> = match session.rows(&query) {
                // A damaged event fails its whole page, so retry with a smaller page to read the events before it.
                Err(SessionError::Refused(_)) => {
                    page /= 2;
                    continue;
                }
                events => events?,
            };
            if let Some((_, offset, ..)) = events.iter().find(is_unapplied) {
                return Ok(Some((file.as_str(), *offset)));
            }
            let Some((_, offset, ..)) = events.get(page - 1) else { break };
            from = *offset;
        }
    }
    Ok(None)
}

/// Parses the description of a GTID event, such as `BEGIN GTID 0-1-42 cid=7`.
pub(super) fn gtid_of(description: &[u8]) -> Option<Position> {
    std::str::from_utf8(description).ok()?.split(' ').skip_while(|word| *word != "GTID").nth(1)?.parse().ok()
}

/// Positions the SQL thread. Only a replica without GTID positioning keeps its relay log when it starts.
fn seek(session: &mut Session, file: &str, offset: u64) -> Result<(), SessionError> {
    let statement = format!(
        "CHANGE MASTER TO MASTER_HOST = '{PLACEHOLDER_SOURCE}', MASTER_USE_GTID = no, RELAY_LOG_FILE = {}, RELAY_LOG_POS = {offset}",
        literal(file)
    );
    session.execute(&statement).map(drop)
}

fn committed(session: &mut Session) -> Result<Position, Error> {
    let (logged, applied) = binary_log::positions(session)?;
    Ok(logged.max_per_domain(&applied))
}

fn replica_status(session: &mut Session) -> Result<BTreeMap<String, String>, SessionError> {
    Ok(session.named_rows("SHOW SLAVE STATUS")?.into_iter().next().unwrap_or_default())
}

/// The file that lists the relay logs.
fn index_path(session: &mut Session) -> Result<PathBuf, Error> {
    let path: Option<String> = session.first("SELECT @@GLOBAL.relay_log_index")?.flatten();
    path.map(PathBuf::from).ok_or_else(|| Error::Sql("the server has no relay log".to_owned()))
}

/// The names of the relay logs, oldest first.
fn log_names(index: &Path) -> io::Result<Vec<String>> {
    let name = |line: &str| Some(Path::new(line).file_name()?.to_str()?.to_owned());
    Ok(fs::read_to_string(index)?.lines().filter_map(name).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_form_of_gtid_event_is_parsed() {
        for description in
            ["GTID 0-7-42", "BEGIN GTID 0-7-42", "BEGIN GTID 0-7-42 cid=9", "XA START X'61',X'',1 GTID 0-7-42"]
        {
            assert_eq!(gtid_of(description.as_bytes()), Some(Position::at(7, 42)), "{description}");
        }
        assert_eq!(gtid_of(b"COMMIT /* xid=42 */"), None);
    }
}

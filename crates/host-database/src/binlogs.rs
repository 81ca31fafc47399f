//! The local server's binary logs, for backups and for other hosts that request them.

use std::collections::BTreeMap;
use std::fs;
use std::io::{self, Read};
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};

use host_system::Error;
use wire::Note;

use crate::galera::{Membership, Status};
use crate::mariadb::{Session, SessionError};

/// With more replication lag, a replica's closed logs would lack recent writes.
const MAX_LAG_S: u64 = 60;
/// The magic number of a binary log. The first event follows it, and begins with its timestamp.
const MAGIC: [u8; 4] = [0xfe, b'b', b'i', b'n'];
/// The offset of the first event's creation time, which is set only in the first log after a server start.
const CREATED_OFFSET: usize = 75;
/// The type code of a Rotate event, and the offset of the next log's name in it.
const ROTATE_EVENT: u8 = 4;
const ROTATE_NAME_OFFSET: usize = 27;

/// Whether the server is up to date: a synced Galera member, a primary, or a replica with little lag.
pub fn is_current(session: &mut Session) -> Result<bool, SessionError> {
    if session.first::<u8>("SELECT @@GLOBAL.wsrep_on")? == Some(1) {
        let status = Status::read(session)?;
        return Ok(status.primary && matches!(status.membership, Membership::Synced | Membership::Donor));
    }
    let has_low_lag = |source: &BTreeMap<String, String>| {
        let is_yes = |name: &str| source.get(name).is_some_and(|v| v == "Yes");
        let lag_s = source.get("seconds_behind_master").and_then(|s| s.parse::<u64>().ok());
        is_yes("slave_io_running") && is_yes("slave_sql_running") && lag_s.is_some_and(|s| s <= MAX_LAG_S)
    };
    let sources = session.named_rows("SHOW ALL SLAVES STATUS")?;
    Ok(sources.is_empty() || sources.iter().any(has_low_lag))
}

/// The closed binary logs and the current one, oldest first. `None` if binary logging is off.
fn binlogs(session: &mut Session) -> Result<Option<Vec<PathBuf>>, Error> {
    let base: Option<(u8, Option<String>)> = session.first("SELECT @@log_bin, @@log_bin_basename")?;
    let Some((1, Some(base))) = base else { return Ok(None) };
    let base = PathBuf::from(base);
    let rows: Vec<(String, u64)> = session.rows("SHOW BINARY LOGS")?;
    Ok(Some(rows.into_iter().map(|(name, _)| base.with_file_name(name)).collect()))
}

/// Rotates the binary log. `LOCAL`, because the other members have their own logs.
fn flush_binlogs(session: &mut Session) -> Result<(), Error> {
    session.execute("FLUSH LOCAL BINARY LOGS")?;
    Ok(())
}

/// A closed log: its start time, its sequence number, the time until which it has every write, and its path.
pub type ClosedLog = (i64, u32, i64, PathBuf);

/// Rotates the binary log, and returns all closed logs. `None` if binary logging is off.
pub fn rotate_and_list(session: &mut Session) -> Result<Option<Vec<ClosedLog>>, Error> {
    if binlogs(session)?.is_none() {
        return Ok(None);
    }
    flush_binlogs(session)?;
    let logs = binlogs(session)?.unwrap_or_default();
    let pair = |pair: &[PathBuf]| {
        let [log, next] = pair else { return None };
        // Purged by the server in the meantime: it was archived before, or is lost.
        let (Ok(head), Ok(next_head)) = (read_header(log), read_header(next)) else { return None };
        Some((head.started_s, head.sequence, complete_until(log, next, &next_head).ok()?, log.clone()))
    };
    Ok(Some(logs.windows(2).filter_map(pair).collect()))
}

struct LogHeader {
    started_s: i64,
    sequence: u32,
    /// Whether this is the first log after a server start.
    follows_start: bool,
}

fn read_header(path: &Path) -> Result<LogHeader, Error> {
    let mut bytes = [0; CREATED_OFFSET + 4];
    let mut file = fs::File::open(path).map_err(Error::file("cannot open", path))?;
    file.read_exact(&mut bytes).map_err(Error::file("cannot read", path))?;
    let sequence = path.extension().and_then(|e| e.to_str()?.parse().ok());
    match sequence {
        Some(sequence) if bytes.starts_with(&MAGIC) => {
            let (begun_s, follows_start) = (u32_at(&bytes, MAGIC.len()).into(), u32_at(&bytes, CREATED_OFFSET) != 0);
            Ok(LogHeader { started_s: begun_s, sequence, follows_start })
        }
        _ => Err(Error::Noted(Note::new("backup-no-binlog").with("path", path.display()))),
    }
}

/// The time until which `log` has every write. A server that cannot open the next log in a rotation keeps committing
/// without a log, until it is restarted. The log then ends before the next one begins, which is a gap in the archive.
fn complete_until(log: &Path, next: &Path, next_head: &LogHeader) -> io::Result<i64> {
    let failed_s = if next_head.follows_start { rotated_at(log, next)? } else { None };
    Ok(failed_s.map_or(next_head.started_s, |at_s| at_s.min(next_head.started_s - 1)))
}

/// The timestamp of the log's last event, if it is a Rotate event that points to `next`.
fn rotated_at(log: &Path, next: &Path) -> io::Result<Option<i64>> {
    let (file, name) = (fs::File::open(log)?, next.file_name().unwrap_or_default().as_encoded_bytes());
    for checksum in [4, 0] {
        let mut event = vec![0; ROTATE_NAME_OFFSET + name.len() + checksum];
        let Some(offset) = file.metadata()?.len().checked_sub(event.len() as u64) else { continue };
        file.read_exact_at(&mut event, offset)?;
        if event[4] == ROTATE_EVENT
            && u32_at(&event, 9) as usize == event.len()
            && event[ROTATE_NAME_OFFSET..].starts_with(name)
        {
            return Ok(Some(u32_at(&event, 0).into()));
        }
    }
    Ok(None)
}

fn u32_at(bytes: &[u8], offset: usize) -> u32 {
    bytes.get(offset..).and_then(<[u8]>::first_chunk).map_or(0, |bytes| u32::from_le_bytes(*bytes))
}

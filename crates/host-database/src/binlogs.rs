//! The local server's binary logs, for backups and for other hosts that request them.

use std::collections::BTreeMap;
use std::fs;
use std::io::Read;
use std::path::{Path, PathBuf};

use host_system::Error;
use wire::Note;

use crate::galera::{Membership, Status};
use crate::mariadb::{Session, Trouble};

/// A replica that is further behind closes logs that lack what was written meanwhile.
const BEHIND_S: u64 = 60;
/// Magic number of a binary log; behind it the first event begins with its time.
const MAGIC: [u8; 4] = [0xfe, b'b', b'i', b'n'];

/// Whether the server has what is written now, or will in a moment.
pub fn is_current(session: &mut Session) -> Result<bool, Trouble> {
    if session.first::<u8>("SELECT @@GLOBAL.wsrep_on")? == Some(1) {
        let status = Status::read(session)?;
        return Ok(status.primary && matches!(status.membership, Membership::Synced | Membership::Donor));
    }
    let near = |source: &BTreeMap<String, String>| {
        let is = |name: &str| source.get(name).is_some_and(|v| v == "Yes");
        let behind = source.get("seconds_behind_master").and_then(|s| s.parse::<u64>().ok());
        is("slave_io_running") && is("slave_sql_running") && behind.is_some_and(|s| s <= BEHIND_S)
    };
    let sources = session.named("SHOW ALL SLAVES STATUS")?;
    Ok(sources.is_empty() || sources.iter().any(near))
}

/// The closed binary logs and the one that is being written, oldest first; `None` where the server writes none.
fn binlogs(session: &mut Session) -> Result<Option<Vec<PathBuf>>, Error> {
    let base: Option<(u8, Option<String>)> = session.first("SELECT @@log_bin, @@log_bin_basename")?;
    let Some((1, Some(base))) = base else { return Ok(None) };
    let base = PathBuf::from(base);
    let rows: Vec<(String, u64)> = session.rows("SHOW BINARY LOGS")?;
    Ok(Some(rows.into_iter().map(|(name, _)| base.with_file_name(name)).collect()))
}

/// Begins a new binary log. Only here: other members have their own.
fn flush_binlogs(session: &mut Session) -> Result<(), Error> {
    session.change("FLUSH LOCAL BINARY LOGS")?;
    Ok(())
}

/// When a log was begun, its number, when the next one was begun, and its file.
pub type Closed = (i64, u32, i64, PathBuf);

/// Closes the present log; all that are closed. `None` where the server writes none.
pub fn closed(session: &mut Session) -> Result<Option<Vec<Closed>>, Error> {
    if binlogs(session)?.is_none() {
        return Ok(None);
    }
    flush_binlogs(session)?;
    let logs = binlogs(session)?.unwrap_or_default();
    let pair = |pair: &[PathBuf]| {
        let [log, next] = pair else { return None };
        // Let go by the server in the meantime: it was brought over before, or is lost.
        let (Ok((from_s, sequence)), Ok((to_s, _))) = (head(log), head(next)) else { return None };
        Some((from_s, sequence, to_s, log.clone()))
    };
    Ok(Some(logs.windows(2).filter_map(pair).collect()))
}

/// When a log was begun, and its number.
fn head(path: &Path) -> Result<(i64, u32), Error> {
    let mut bytes = [0; 8];
    let mut file = fs::File::open(path).map_err(Error::file("cannot open", path))?;
    file.read_exact(&mut bytes).map_err(Error::file("cannot read", path))?;
    let [a, b, c, d, time @ ..] = bytes;
    let sequence = path.extension().and_then(|e| e.to_str()?.parse().ok());
    match sequence {
        Some(sequence) if [a, b, c, d] == MAGIC => Ok((i64::from(u32::from_le_bytes(time)), sequence)),
        _ => Err(Error::Noted(Note::new("backup-no-binlog").with("path", path.display()))),
    }
}

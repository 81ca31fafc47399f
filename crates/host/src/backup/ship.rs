//! Bringing closed binary logs to the target: between two backups they are what is lost with the host otherwise.

use std::collections::BTreeSet;
use std::fs;
use std::io::Read;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use backup::Binlog;
use wire::Note;

use super::context::{self, Context};
use super::{live, others, take};
use crate::error::Error;
use crate::mariadb::Session;

/// For a server that was just restarted.
const CATCHES_UP: Duration = Duration::from_secs(20);
/// Magic number of a binary log; behind it the first event begins with its time.
const MAGIC: [u8; 4] = [0xfe, b'b', b'i', b'n'];

/// Closes the present log and brings over all closed ones that are not there yet; where this server's do not go on from the
/// latest backup, another one's too. Until when the logs are there now; `None` where the server writes none.
pub(super) fn ship(context: &Context) -> Result<Option<i64>, Error> {
    let _turn = context::shipping()?;
    match own(context) {
        Ok(Some(until_s)) if !others::reach(context, until_s)? => Ok(Some(others::bring(context)?.unwrap_or(until_s))),
        Ok(until) => Ok(until),
        // What keeps this server from it is said where nobody else has them.
        Err(error) => others::bring(context)?.map_or(Err(error), |until_s| Ok(Some(until_s))),
    }
}

fn own(context: &Context) -> Result<Option<i64>, Error> {
    let mut session = live::session()?;
    let begun = Instant::now();
    while !live::is_current(&mut session)? {
        if begun.elapsed() > CATCHES_UP {
            return Err(Error::Noted(Note::new("backup-server-behind")));
        }
        std::thread::sleep(CATCHES_UP / 20);
    }
    let Some(logs) = closed(&mut session)? else { return Ok(None) };
    drop(session);
    let there: BTreeSet<Binlog> = context.binlogs()?.into_iter().collect();
    let oldest = context.begun()?.into_iter().min();
    let mut until = None;
    for (from_s, sequence, to_s, log) in logs {
        let unnamed = Binlog { host: context.config.host.clone(), from_s, sequence, to_s, cluster: None };
        let binlog = Binlog { cluster: context.credentials.cluster.clone(), ..unnamed.clone() };
        // Retention let it go, or would.
        if !there.contains(&binlog) && !there.contains(&unnamed) && !binlog.is_useless(oldest) {
            let mut file = fs::File::open(&log).map_err(Error::file("cannot open", &log))?;
            take::seal_into(context, &binlog.object(), &mut file)?;
        }
        until = Some(to_s);
    }
    Ok(until)
}

/// When a log was begun, its number, when the next one was begun, and its file.
pub(crate) type Closed = (i64, u32, i64, PathBuf);

/// Closes the present log; all that are closed. `None` where the server writes none.
pub(crate) fn closed(session: &mut Session) -> Result<Option<Vec<Closed>>, Error> {
    if live::binlogs(session)?.is_none() {
        return Ok(None);
    }
    live::flush_binlogs(session)?;
    let logs = live::binlogs(session)?.unwrap_or_default();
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

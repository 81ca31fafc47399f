//! Bringing closed binary logs to the target: between two backups they are what is lost with the host otherwise.

use std::collections::BTreeSet;
use std::fs;
use std::time::{Duration, Instant};

use backup::Binlog;
use host_database::binlogs;
use host_database::binlogs::closed;
use host_system::Error;
use wire::Note;

use super::context::{self, Context};
use super::{live, others, sealing};

/// For a server that was just restarted.
const CATCHES_UP: Duration = Duration::from_secs(20);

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
    while !binlogs::is_current(&mut session)? {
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
            sealing::seal_into(context, &binlog.object(), &mut file)?;
        }
        until = Some(to_s);
    }
    Ok(until)
}

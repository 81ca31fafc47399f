//! Archives closed binary logs. Otherwise the writes since the last backup would be lost with the host.

use std::collections::BTreeSet;
use std::fs;
use std::time::Duration;

use backup::Binlog;
use host_database::binlogs;
use host_database::binlogs::rotate_and_list;
use host_system::Error;
use retry::Retry;
use wire::Note;

use super::context::{self, Context};
use super::{encrypted_objects, live_server, peer_logs};

/// How long to wait for a restarted server to catch up.
const CATCH_UP_TIMEOUT: Duration = Duration::from_secs(20);

/// Closes the current log and archives all closed logs that the target lacks. If they do not continue from the latest
/// backup, another host's logs are archived too. Returns the time that the archive reaches, or `None` if the server
/// writes no logs.
pub(super) fn ship(context: &Context) -> Result<Option<i64>, Error> {
    let _lock = context::lock_archiving()?;
    match ship_local_logs(context) {
        Ok(Some(until_s)) if !peer_logs::logs_reach(context, until_s)? => {
            Ok(Some(peer_logs::archive_logs(context)?.unwrap_or(until_s)))
        }
        Ok(until) => Ok(until),
        // The local error is reported only if no other host provides logs.
        Err(error) => peer_logs::archive_logs(context)?.map_or(Err(error), |until_s| Ok(Some(until_s))),
    }
}

fn ship_local_logs(context: &Context) -> Result<Option<i64>, Error> {
    let mut session = live_server::session()?;
    let retry = Retry::new(CATCH_UP_TIMEOUT, CATCH_UP_TIMEOUT / 20);
    while !binlogs::is_current(&mut session)? {
        if !retry.pause() {
            return Err(Error::Noted(Note::new("backup-server-behind")));
        }
    }
    let Some(logs) = rotate_and_list(&mut session)? else { return Ok(None) };
    drop(session);
    let archived: BTreeSet<Binlog> = context.binlogs()?.into_iter().collect();
    let oldest = context.start_times()?.into_iter().min();
    let mut until = None;
    for (from_s, sequence, to_s, log) in logs {
        let legacy_binlog = Binlog { host: context.config.host.clone(), from_s, sequence, to_s, cluster: None };
        let binlog = Binlog { cluster: context.credentials.cluster.clone(), ..legacy_binlog.clone() };
        // Skip a log that retention has deleted, or would delete.
        if !archived.contains(&binlog) && !archived.contains(&legacy_binlog) && !binlog.is_obsolete(oldest) {
            let mut file = fs::File::open(&log).map_err(Error::file("cannot open", &log))?;
            encrypted_objects::write_encrypted(context, &binlog.object_name(), &mut file)?;
        }
        until = Some(to_s);
    }
    Ok(until)
}

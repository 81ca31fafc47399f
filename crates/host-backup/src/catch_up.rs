//! A backup must contain every write that was acknowledged before it was requested. A replica may be hours behind and
//! its backup would still pass a test restore, so it first catches up with the primary.

use std::collections::BTreeMap;
use std::thread::sleep;
use std::time::{Duration, Instant};

use failover::Position;
use host_database::agent;
use host_database::galera::{Divergence, binlog_failure, writer};
use host_database::mariadb::{DATA_DIR, Session};
use host_database::replication::{divergence, source_login};
use host_system::Error;
use wire::Note;

use super::{live_server, peer_logs, progress};

const POLL_INTERVAL: Duration = Duration::from_millis(250);
const SOURCE_TIMEOUT: Duration = Duration::from_secs(2);
/// The limit for a replica that is applying transactions: a large transaction shows no progress until it ends.
const CATCH_UP_TIMEOUT: Duration = Duration::from_secs(3600);
/// The limit for a replica that is neither receiving nor applying transactions.
const STALL_TIMEOUT: Duration = Duration::from_secs(20);
const FAILOVER_GRACE: Duration = Duration::from_secs(8);

/// A row of `SHOW SLAVE STATUS`.
type ReplicaStatus = BTreeMap<String, String>;

/// How complete the local server's data is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Completeness {
    All,
    /// There is no reachable primary: this is the last host, or it is partitioned from the primary.
    ReceivedOnly,
}

/// Waits until the local server has the primary's current data or, without a primary, has applied all that it can. This
/// may take long, so callers take the backup lock afterwards if possible: a restore may be urgent.
pub(super) fn catch_up() -> Result<Completeness, Error> {
    if peer_logs::is_replicated() {
        return catch_up_with_primary();
    }
    let mut session = live_server::session()?;
    if session.first::<u8>("SELECT @@GLOBAL.wsrep_on")? == Some(1) {
        if binlog_failure::has_failed(&mut session)? {
            return Err(Error::Noted(binlog_failure::note()));
        }
        // Wait for Galera's apply queue. Writing the backup's canary row would do so too, but a read-only member skips
        // that.
        session.execute("SET SESSION wsrep_sync_wait = 1")?;
        session.first::<u8>("SELECT 1")?;
        // The writer is backed up even if it has diverged: it has the rows that clients see, and may be the last copy.
        if Divergence::read().is_outvoted() && !is_galera_writer(&mut session)? {
            return Err(Error::Noted(Note::new("backup-member-diverged")));
        }
    }
    Ok(Completeness::All)
}

fn is_galera_writer(session: &mut Session) -> Result<bool, Error> {
    Ok(writer::read(session)?.map(|row| row.host) == host_database::agent::host_name())
}

fn catch_up_with_primary() -> Result<Completeness, Error> {
    let started = Instant::now();
    let (mut target, mut last_applied, mut stalled_for) = (None, None, Duration::ZERO);
    loop {
        let polled_at = Instant::now();
        let (writable, source, applied) = live_server::read_across_role_change(|session| {
            let source = session.named_rows("SHOW SLAVE STATUS")?.pop().unwrap_or_default();
            let applied = position(session, "gtid_slave_pos");
            Ok((session.is_writable()?, source, applied))
        })?;
        if writable {
            return Ok(Completeness::All);
        }
        let is_running = |thread: &str| source.get(thread).is_some_and(|state| state == "Yes");
        let has_applied = |wanted: &Position| applied.as_ref().is_some_and(|applied| applied.covers(wanted));
        let primary = source_position(&source);
        let is_primary_reachable = primary.is_some();
        target = target.or(primary);
        let has_no_primary = !is_primary_reachable && !is_other_host_leader();
        // Without a primary this may be the last copy, and an imperfect backup is better than none.
        if !has_no_primary && divergence::is_diverged(DATA_DIR.as_ref()) {
            return Err(Error::Noted(Note::new("backup-replica-diverged")));
        }
        let received = source.get("gtid_io_pos").and_then(|received| received.parse().ok());
        let is_applying = is_running("slave_sql_running") && !received.as_ref().is_none_or(has_applied);
        if target.as_ref().is_some_and(has_applied) {
            return Ok(Completeness::All);
        }
        // Wait first, because there is no primary during a failover either.
        if has_no_primary && !is_applying && stalled_for > FAILOVER_GRACE {
            return Ok(Completeness::ReceivedOnly);
        }
        progress::start_stage("catch-up");
        sleep(POLL_INTERVAL);
        if applied != last_applied && (target.is_some() || has_no_primary) {
            stalled_for = Duration::ZERO;
        } else if !(is_applying
            || (is_primary_reachable && is_running("slave_io_running") && is_running("slave_sql_running")))
        {
            // Cumulative, because the agent restarts a failed thread every second.
            stalled_for += polled_at.elapsed();
        }
        last_applied = applied;
        if stalled_for > STALL_TIMEOUT || started.elapsed() > CATCH_UP_TIMEOUT {
            return Err(Error::Noted(Note::new("backup-replica-behind")));
        }
    }
}

fn position(session: &mut Session, variable: &str) -> Option<Position> {
    session.first::<String>(&format!("SELECT @@GLOBAL.{variable}")).ok()??.parse().ok()
}

/// Queries the source's log position with the replica's own login. The agents' reports are up to a second old.
fn source_position(source: &ReplicaStatus) -> Option<Position> {
    let login = source_login(source)?;
    position(&mut Session::open_reserved(&login, SOURCE_TIMEOUT).ok()?, "gtid_binlog_pos")
}

/// Whether this replica refuses backups because its data differs from the primary's.
pub(crate) fn is_diverged() -> bool {
    divergence::is_diverged(DATA_DIR.as_ref()) && is_other_host_leader()
}

fn is_other_host_leader() -> bool {
    agent::status().is_ok_and(|status| status.coordinated && status.leader.is_some_and(|leader| leader != status.host))
}

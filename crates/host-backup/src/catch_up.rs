//! A backup has whatever was acknowledged before it was asked for. A replica may be hours behind, and its copy would pass
//! every test restore: so it first applies all that the primary has.

use std::collections::BTreeMap;
use std::thread::sleep;
use std::time::{Duration, Instant};

use failover::Position;
use host_database::agent;
use host_database::galera::{Divergence, failed_log, writer};
use host_database::mariadb::{DATA, Session};
use host_database::replication::{divergence, source_login};
use host_system::Error;
use wire::Note;

use super::{live, others, progress};

const PAUSE: Duration = Duration::from_millis(250);
const ANSWER: Duration = Duration::from_secs(2);
/// For a replica that is at work: one large transaction shows no progress until it ends.
const LAGGING: Duration = Duration::from_secs(3600);
/// For one that is not.
const HALTED: Duration = Duration::from_secs(20);
const FAILOVER: Duration = Duration::from_secs(8);

/// A row of `SHOW SLAVE STATUS`.
type Source = BTreeMap<String, String>;

/// What the local server has.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Has {
    All,
    /// It found no primary: it is the last host, or cut off from one that goes on.
    WhatItReceived,
}

/// Returns when the local server has what the primary has now; where there is no primary, what it can still apply.
/// That may take long, so callers take their turn afterwards where they can: a restore may be urgent.
pub(super) fn catch_up() -> Result<Has, Error> {
    if others::is_replicated() {
        return with_the_primary();
    }
    let mut session = live::session()?;
    if session.first::<u8>("SELECT @@GLOBAL.wsrep_on")? == Some(1) {
        if failed_log::has_failed(&mut session)? {
            return Err(Error::Noted(failed_log::note()));
        }
        // The canary row would wait for Galera's queue too, but a read-only member writes none.
        session.change("SET SESSION wsrep_sync_wait = 1")?;
        session.first::<u8>("SELECT 1")?;
        // The writer has the rows that clients see, and may be the last copy.
        if Divergence::read().is_outvoted() && !is_galera_writer(&mut session)? {
            return Err(Error::Noted(Note::new("backup-member-diverged")));
        }
    }
    Ok(Has::All)
}

fn is_galera_writer(session: &mut Session) -> Result<bool, Error> {
    Ok(writer::read(session)?.map(|row| row.host) == host_database::agent::host_name())
}

fn with_the_primary() -> Result<Has, Error> {
    let begun = Instant::now();
    let (mut goal, mut reached, mut halted) = (None, None, Duration::ZERO);
    loop {
        let looked = Instant::now();
        let (writable, source, applied) = live::across_role_change(|session| {
            let source = session.named("SHOW SLAVE STATUS")?.pop().unwrap_or_default();
            let applied = position(session, "gtid_slave_pos");
            Ok((session.writable()?, source, applied))
        })?;
        if writable {
            return Ok(Has::All);
        }
        let runs = |thread: &str| source.get(thread).is_some_and(|state| state == "Yes");
        let has = |wanted: &Position| applied.as_ref().is_some_and(|applied| applied.covers(wanted));
        let primary = position_of(&source);
        let answers = primary.is_some();
        goal = goal.or(primary);
        let alone = !answers && !another_leads();
        // Without a primary this may be the last copy, and an imperfect backup is better than none.
        if !alone && divergence::is_known(DATA.as_ref()) {
            return Err(Error::Noted(Note::new("backup-replica-diverged")));
        }
        let received = source.get("gtid_io_pos").and_then(|received| received.parse().ok());
        let applies = runs("slave_sql_running") && !received.as_ref().is_none_or(has);
        if goal.as_ref().is_some_and(has) {
            return Ok(Has::All);
        }
        // Not at the first look: a failover has no primary either.
        if alone && !applies && halted > FAILOVER {
            return Ok(Has::WhatItReceived);
        }
        progress::stage("catch-up");
        sleep(PAUSE);
        if applied != reached && (goal.is_some() || alone) {
            halted = Duration::ZERO;
        } else if !(applies || (answers && runs("slave_io_running") && runs("slave_sql_running"))) {
            // Summed up: the agent starts a failed thread again each second.
            halted += looked.elapsed();
        }
        reached = applied;
        if halted > HALTED || begun.elapsed() > LAGGING {
            return Err(Error::Noted(Note::new("backup-replica-behind")));
        }
    }
}

fn position(session: &mut Session, variable: &str) -> Option<Position> {
    session.first::<String>(&format!("SELECT @@GLOBAL.{variable}")).ok()??.parse().ok()
}

/// How far the source's log goes, asked the way the replica itself connects. What agents report is up to a second old.
fn position_of(source: &Source) -> Option<Position> {
    let way = source_login(source)?;
    position(&mut Session::open_reserved(&way, ANSWER).ok()?, "gtid_binlog_pos")
}

/// Whether this replica refuses backups because its data differs from the primary's.
pub(crate) fn is_diverged() -> bool {
    divergence::is_known(DATA.as_ref()) && another_leads()
}

fn another_leads() -> bool {
    agent::status().is_ok_and(|seen| seen.coordinated && seen.leader.is_some_and(|leader| leader != seen.host))
}

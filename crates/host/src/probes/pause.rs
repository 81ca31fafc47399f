//! Reports a pause of database failover. The agents may be stopped, so the writer's server is queried directly.

use host_database::agent;
use host_database::mariadb::{Session, SessionError};
use net::probes::{PROBE_TIMEOUT, ProbeResult};
use wire::database::pause::{PAUSED, UNAVAILABLE, WRITER};

pub(super) fn probe() -> ProbeResult {
    let record = agent::status().ok().filter(|status| status.coordinated).and_then(|status| status.record);
    let writer = record.map_or_else(marked_writer, |record| record.paused.then_some(record.primary));
    if writer.is_some() && writer == agent::host_name() && can_commit() != Ok(true) {
        return report(writer).with_reading(UNAVAILABLE, "yes");
    }
    report(writer)
}

pub(super) fn timed_out() -> ProbeResult {
    report(marked_writer())
}

fn marked_writer() -> Option<String> {
    host_system::pause::current().map(|pause| pause.writer)
}

fn report(writer: Option<String>) -> ProbeResult {
    match writer {
        Some(writer) => ProbeResult::passed().with_reading(PAUSED, "1").with_reading(WRITER, writer),
        None => ProbeResult::passed().with_reading(PAUSED, "0"),
    }
}

fn can_commit() -> Result<bool, SessionError> {
    let mut session = Session::open(PROBE_TIMEOUT)?;
    let status = session.status("Rpl_semi_sync_master_%")?;
    let is = |name: &str, value: &str| status.iter().any(|(key, it)| key.eq_ignore_ascii_case(name) && it == value);
    // Only the agent replaces a lost synchronous replica.
    let lacks_replica = is("Rpl_semi_sync_master_status", "ON") && is("Rpl_semi_sync_master_clients", "0");
    let rejecting = "SHOW GLOBAL VARIABLES WHERE Variable_name = 'wsrep_reject_queries' AND Value <> 'NONE'";
    Ok(session.is_writable()? && !lacks_replica && session.named_rows(rejecting)?.is_empty())
}

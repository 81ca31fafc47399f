//! Detects why clients cannot write although a member is synced: its server variables, or stalled flow control.

use std::net::{Ipv4Addr, SocketAddr};

use net::probes::{PROBE_TIMEOUT, ProbeResult, http};
use wire::{AGENT_PORT, Note};

use super::suspect_data::{was_wsrep_off, wsrep_off_marker};
use super::{Divergence, Status, binlog_failure, safeguards, writer};
use crate::mariadb::{Session, allows_writes, blocker};

/// A member is stalled after this long without a heartbeat, which the writer sends every second. A merely slow member
/// also pauses the others, but still applies heartbeats.
const STALLED_MS: u64 = 5_000;
/// Prefers an applier that is not committing, because the others wait for it in the commit order.
const APPLIER_STATE_QUERY: &str = "SELECT STATE FROM information_schema.PROCESSLIST \
    WHERE USER = 'system user' AND STATE <> '' AND STATE NOT LIKE 'wsrep%' ORDER BY STATE LIKE '%commit%', TIME_MS DESC";

/// Probes whether this member could be the writer. An unresponsive server passes, because the member's probe reports
/// it.
pub fn probe_writer_eligibility() -> ProbeResult {
    let query = "SELECT @@GLOBAL.wsrep_on, @@GLOBAL.read_only, @@GLOBAL.wsrep_reject_queries";
    let Ok(mut session) = Session::open(PROBE_TIMEOUT) else { return ProbeResult::passed() };
    let Ok(Some((wsrep_on, read_only, reject_queries))) = session.first::<(String, String, String)>(query) else {
        return ProbeResult::passed();
    };
    let variable_error = |name, value| {
        ProbeResult::failed(Note::new("galera-refuses-writes").with("variable", name).with("value", value))
    };
    match () {
        () if reject_queries != "NONE" && binlog_failure::has_failed(&mut session) == Ok(true) => {
            ProbeResult::failed(binlog_failure::note())
        }
        () if binlog_failure::marker_path().exists() => ProbeResult::failed(
            Note::new("galera-binlog-bypassed").with("path", binlog_failure::marker_path().display()),
        ),
        () if was_wsrep_off() => {
            ProbeResult::failed(Note::new("galera-was-switched-off").with("path", wsrep_off_marker().display()))
        }
        () if wsrep_on == "0" => ProbeResult::failed(Note::new("galera-switched-off")),
        () if !allows_writes(&read_only) => variable_error("read_only", "OFF"),
        () if reject_queries != "NONE" => variable_error("wsrep_reject_queries", "NONE"),
        () if is_locked(&mut session) => ProbeResult::failed(Note::new("galera-locked")),
        // Only a warning, because a deployment starts the agents before it creates the table.
        () if writer::is_missing(&writer::read(&mut session)) => {
            ProbeResult { note: Some(Note::new("database-no-table")), ..ProbeResult::passed() }
        }
        // Only a warning: a diverged member still becomes the writer if no other does.
        () => ProbeResult { note: Divergence::read().note().or_else(safeguards::hazard), ..ProbeResult::passed() },
    }
}

/// Whether a client holds a lock on all writes. Ignores the short lock at the end of a backup.
fn is_locked(session: &mut Session) -> bool {
    is_heartbeat_overdue() && blocker::lock_holder(session, "galera-locked-by").is_ok_and(|holder| holder.is_some())
}

/// A note if this member has paused the cluster with flow control, and has applied no heartbeat for [`STALLED_MS`].
pub(super) fn flow_control_stall(status: &Status, session: &mut Session) -> Option<Note> {
    if !status.pauses_others() {
        return None;
    }
    let age = heartbeat_age_ms().filter(|age| *age >= STALLED_MS)?;
    let state = session.first::<String>(APPLIER_STATE_QUERY).ok().flatten().unwrap_or_else(|| "-".to_owned());
    Some(Note::new("galera-holds-all-up").with("seconds", age / 1000).with("state", state))
}

/// A note for the history if this member delays commits with flow control and its heartbeat is overdue. The agent
/// cannot see other accounts' sessions.
pub fn delay_cause(status: &Status, canary_age_ms: u64) -> Option<Note> {
    (status.pauses_others() && canary_age_ms >= STALLED_MS / 2).then(|| Note::new("galera-flow-control"))
}

pub(super) fn is_heartbeat_overdue() -> bool {
    heartbeat_age_ms().is_some_and(|age| age >= STALLED_MS / 2)
}

/// The time since the last heartbeat, from the metric that the alerts use too. Only the agent observes the heartbeat
/// continuously.
fn heartbeat_age_ms() -> Option<u64> {
    http::gauge(SocketAddr::from((Ipv4Addr::LOCALHOST, AGENT_PORT)), "quorate_canary_age_milliseconds")
}

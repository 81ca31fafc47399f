//! What keeps clients from writing although a member is synced: its own variables, and flow control that does not end.

use std::net::{Ipv4Addr, SocketAddr};
use std::path::{Path, PathBuf};

use host_system::{Error, store};
use net::probes::{LIMIT, ProbeResult, http};
use wire::{AGENT_PORT, Note};

use super::{Divergence, Status, failed_log, safeguards, writer};
use crate::mariadb::{DATA, Session, blocker, takes_writes};

/// The writer beats once a second. A member that is merely slow pauses the others too, and still gets the beats.
const STALLED_MS: u64 = 5_000;
const APPLIER: &str = "SELECT STATE FROM information_schema.PROCESSLIST \
    WHERE USER = 'system user' AND STATE <> '' AND STATE NOT LIKE 'wsrep%'";

/// That the server has run outside of Galera: in the data directory, which a full copy empties.
fn mark() -> PathBuf {
    Path::new(DATA).join("quorate-wsrep-off")
}

/// Whether this member may have rows that no other one has.
pub fn was_switched_off() -> bool {
    mark().exists()
}

fn has_bypassed_cluster() -> bool {
    was_switched_off() || failed_log::marker().exists()
}

/// Whether this member may have the only copy of acknowledged writes.
pub(super) fn may_have_only_copy() -> bool {
    has_bypassed_cluster() || Divergence::read().was_served()
}

/// Whether other members are preferred as the writer and as donors.
pub fn is_doubtful() -> bool {
    has_bypassed_cluster() || Divergence::read().is_outvoted()
}

/// Whether this member's rows may differ from another member's, whichever of them is correct.
pub fn may_differ() -> bool {
    has_bypassed_cluster() || !Divergence::read().is_empty()
}

/// Notes it if somebody has switched Galera off. Switched on again, the member calls itself synced, whatever was written
/// there meanwhile. Root only.
pub fn note_switched_off(session: &mut Session) -> Result<(), Error> {
    // A server that has never been a member has no provider.
    let off = session.first::<bool>("SELECT NOT @@GLOBAL.wsrep_on AND @@GLOBAL.wsrep_provider <> 'none'");
    if matches!(off, Ok(Some(true))) && !was_switched_off() { store::replace(&mark(), b"", 0o644) } else { Ok(()) }
}

/// Whether this member could be the writer. Of a server that does not answer the member's own probe speaks.
pub fn could_write() -> ProbeResult {
    let asked = "SELECT @@GLOBAL.wsrep_on, @@GLOBAL.read_only, @@GLOBAL.wsrep_reject_queries";
    let Ok(mut session) = Session::open(LIMIT) else { return ProbeResult::good() };
    let Ok(Some((on, read_only, rejects))) = session.first::<(String, String, String)>(asked) else {
        return ProbeResult::good();
    };
    let refuses =
        |name, value| ProbeResult::bad(Note::new("galera-refuses-writes").with("variable", name).with("value", value));
    match () {
        () if rejects != "NONE" && failed_log::has_failed(&mut session) == Ok(true) => {
            ProbeResult::bad(failed_log::note())
        }
        () if failed_log::marker().exists() => {
            ProbeResult::bad(Note::new("galera-binlog-bypassed").with("path", failed_log::marker().display()))
        }
        () if was_switched_off() => {
            ProbeResult::bad(Note::new("galera-was-switched-off").with("path", mark().display()))
        }
        () if on == "0" => ProbeResult::bad(Note::new("galera-switched-off")),
        () if !takes_writes(&read_only) => refuses("read_only", "OFF"),
        () if rejects != "NONE" => refuses("wsrep_reject_queries", "NONE"),
        () if is_locked(&mut session) => ProbeResult::bad(Note::new("galera-locked")),
        // Only a warning, because a deployment starts the agents before it creates the table.
        () if writer::is_missing(&writer::read(&mut session)) => {
            ProbeResult { note: Some(Note::new("database-no-table")), ..ProbeResult::good() }
        }
        // Only a warning: a diverged member still becomes the writer if no other does.
        () => ProbeResult { note: Divergence::read().note().or_else(safeguards::hazard), ..ProbeResult::good() },
    }
}

/// Not the short lock at the end of a backup.
fn is_locked(session: &mut Session) -> bool {
    is_heartbeat_overdue() && blocker::lock_holder(session, "galera-locked-by").is_ok_and(|holder| holder.is_some())
}

/// That this member has told all others to wait, and has taken in nothing of the writer's for a while.
pub(super) fn holds_all_up(status: &Status, session: &mut Session) -> Option<Note> {
    if !status.pauses_others() {
        return None;
    }
    let age = canary_age_ms().filter(|age| *age >= STALLED_MS)?;
    let state = session.first::<String>(APPLIER).ok().flatten().unwrap_or_else(|| "-".to_owned());
    Some(Note::new("galera-holds-all-up").with("seconds", age / 1000).with("state", state))
}

/// For the history: how this member delays commits, if it has applied no heartbeat for this long. The agent cannot see
/// other accounts' sessions.
pub fn delay_cause(status: &Status, canary_age_ms: u64) -> Option<Note> {
    (status.pauses_others() && canary_age_ms >= STALLED_MS / 2).then(|| Note::new("galera-flow-control"))
}

pub(super) fn is_heartbeat_overdue() -> bool {
    canary_age_ms().is_some_and(|age| age >= STALLED_MS / 2)
}

/// As the alerts have it: only the agent looks all the time.
fn canary_age_ms() -> Option<u64> {
    http::gauge(SocketAddr::from((Ipv4Addr::LOCALHOST, AGENT_PORT)), "quorate_canary_age_milliseconds")
}

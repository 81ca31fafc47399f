//! Before a server is restarted, moves its roles to other hosts: primary and synchronous replica.

use std::thread;
use std::time::{Duration, Instant};

use host_system::{Error, command};
use retry::Retry;
use wire::Note;
use wire::database::replication::{
    AgentReply, AgentRequest, IS_PRIMARY, MAY_TAKE_OVER, MemberState, STOP_REFUSALS, SYNC_HANDOVER_TIMEOUT,
};

use crate::agent;

const SWITCHOVER_TIMEOUT: Duration = Duration::from_secs(60);
const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// Hands this host's roles over if the host is shutting down and another one can take them. systemd bounds the wait.
pub fn before_shutdown() -> Result<(), Error> {
    let stopping =
        command::run("systemctl", &["is-system-running"], command::DEFAULT_TIMEOUT)?.stdout.trim() == "stopping";
    let Ok(status) = agent::status() else { return Ok(()) };
    let Some(record) = status.record.filter(|record| !record.sync.is_empty()) else { return Ok(()) };
    let is_pinned = record.paused && record.primary == status.host;
    if stopping && status.coordinated && status.leader.is_some() && !is_pinned { release_roles() } else { Ok(()) }
}

/// Hands this host's roles over, and returns when the local server may be stopped.
pub(super) fn release_roles() -> Result<(), Error> {
    let mut started = Instant::now();
    let mut handed_over = false;
    let mut last_refusal: Option<Note> = None;
    loop {
        match agent::send_request(&AgentRequest::Rest {}) {
            Ok(AgentReply::Accepted) => return Ok(()),
            Ok(AgentReply::Refused(why)) if STOP_REFUSALS.contains(&why.code.as_str()) => last_refusal = Some(why),
            // A missed reply does not cancel an earlier refusal.
            _ => {}
        }
        // There is no agent, or its version does not support the request.
        let Some(why) = &last_refusal else { return hand_over() };
        // This host may have been promoted during the wait.
        if !handed_over && agent::status().is_ok_and(|status| status.state == MemberState::Primary) {
            hand_over()?;
            (handed_over, started) = (true, Instant::now());
            continue;
        }
        if started.elapsed() >= SYNC_HANDOVER_TIMEOUT {
            return match why.code.as_str() {
                IS_PRIMARY => hand_over(),
                MAY_TAKE_OVER => Err(Error::Noted(why.clone())),
                _ => Ok(()),
            };
        }
        thread::sleep(POLL_INTERVAL);
    }
}

/// Switches over if this host is the primary. Without an agent, it cannot remain the primary for long anyway.
fn hand_over() -> Result<(), Error> {
    let is_primary = |state| matches!(state, MemberState::Primary | MemberState::Promoting | MemberState::HandingOver);
    let Ok(status) = agent::status() else { return Ok(()) };
    if !is_primary(status.state) {
        return Ok(());
    }
    let refused = |note: Note| Error::Noted(note.with("host", &status.host));
    match agent::send_request(&AgentRequest::Switchover { to: None }) {
        Ok(AgentReply::Refused(why)) => {
            return Err(refused(Note::new("replication-handover-refused").with_note("why", &why)));
        }
        Ok(_) => {}
        Err(error) => return Err(refused(Note::new("replication-handover-refused").with("why", error))),
    }
    let has_moved = || agent::status().is_ok_and(|s| !is_primary(s.state) && s.leader.is_some_and(|l| l != s.host));
    if Retry::new(SWITCHOVER_TIMEOUT, POLL_INTERVAL).until_true(has_moved) {
        return Ok(());
    }
    Err(refused(Note::new("replication-handover-late").with("seconds", SWITCHOVER_TIMEOUT.as_secs())))
}

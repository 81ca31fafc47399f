//! Disconnects the local member from its peers, and publishes that state. `failover::galera::quarantine` decides when.

use std::time::Duration;

use failover::galera::quarantine::Condition;
use host_system::{Error, clock, json_file, sockets};
use serde::{Deserialize, Serialize};
use wire::Note;

use super::GROUP_PORT;
use crate::mariadb::{Session, SessionError};

const PATH: &str = "/run/quorate/galera-quarantine.json";
/// An older report is from a stopped daemon, or from a daemon that is waiting for a hung server.
const MAX_AGE: Duration = Duration::from_secs(3);
/// A socket counts as failed after this many TCP retransmissions, which take about 1.5 s.
const MAX_RETRANSMISSIONS: u32 = 3;

/// The state that this member reports to the other members.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct MemberReport {
    pub condition: Condition,
    /// See [`super::Status::view`].
    pub view: Vec<String>,
}

#[derive(Debug, Serialize, Deserialize)]
pub struct QuarantineReport {
    /// The time of the report, from [`clock::now`].
    pub at: Duration,
    pub member: MemberReport,
    /// The server may be isolated.
    pub isolated: bool,
    pub note: Option<Note>,
}

impl QuarantineReport {
    pub fn publish(&self) -> Result<(), Error> {
        json_file::publish(PATH, self)
    }

    pub fn last() -> Option<Self> {
        json_file::read(PATH)
    }

    pub fn current() -> Option<Self> {
        Self::last().filter(|report| clock::now().saturating_sub(report.at) < MAX_AGE)
    }
}

/// Whether the server has no working connection to another member. Galera leaves failed sockets open.
pub fn is_disconnected() -> bool {
    let mut sockets =
        sockets::sockets(sockets::ESTABLISHED).into_iter().filter(|socket| socket.unanswered < MAX_RETRANSMISSIONS);
    !sockets.any(|socket| socket.local.port() == GROUP_PORT || socket.peer.port() == GROUP_PORT)
}

/// Whether a replicated write waits for a client's lock. A long statement is different: it delays all members.
pub fn is_applier_locked(session: &mut Session) -> Result<bool, SessionError> {
    // MariaDB 10.11 calls this state "Waiting to execute in isolation". Parallel appliers also wait for each other.
    let query = "SELECT ID FROM information_schema.PROCESSLIST \
        WHERE USER = 'system user' AND STATE LIKE 'Waiting%' AND STATE NOT LIKE 'Waiting for prior transaction%'";
    Ok(session.first::<u64>(query)?.is_some())
}

/// Isolates or reconnects the member. The server keeps running, so it can be observed and keeps its buffer pool. A
/// restart ends the isolation.
pub fn set_isolated(session: &mut Session, isolated: bool) -> Result<(), SessionError> {
    session.execute(&format!("SET GLOBAL wsrep_provider_options = 'gmcast.isolate={}'", u8::from(isolated))).map(drop)
}

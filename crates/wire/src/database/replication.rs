//! What the helper and the operator's program ask of a database host's agent over its own socket, [`AGENT_SOCKET`]: one
//! JSON line there, one JSON line back.

use std::collections::BTreeMap;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use crate::note::Note;

/// Where the agent of a replicated database listens; for root alone.
pub const AGENT_SOCKET: &str = "/run/quorate/agent.sock";
/// The role in which the agent starts the server, as the unit's environment. Without it nobody starts the server.
pub const ROLE_FILE: &str = "/run/quorate/mariadb-role.env";
/// Tells the agent of exactly one host that it bootstraps the database: every host was looked at, and none has one.
pub const FOUND_FLAG: &str = "/run/quorate/database-found";
/// The database's account of the agents, on their own hosts alone, by certificate.
pub const AGENT_ACCOUNT: &str = "quorate_agent";
/// In the data directory: the identity of the data, written by the agent.
pub const DATA_FILE: &str = "quorate-data";
/// The agent's table of the packet filter: the gate in front of the server's ports.
pub const GATE: &str = "quorate_database";

/// Under which all keys of the agents stand in etcd.
pub const KEYS: &str = "quorate/database/";
/// The key of the record that names the primary, and the prefix of the hosts' reports.
pub const RECORD_KEY: &str = "quorate/database/record";
pub const REPORT_KEYS: &str = "quorate/database/hosts/";

/// The trouble of a replica that has a replication filter, and of one that had.
pub const FILTERED: &str = "replication-filtered";
pub const WAS_FILTERED: &str = "replication-was-filtered";
/// The trouble of a replica whose table checksums differ from the primary's.
pub const ROWS_DIFFER: &str = "replication-rows-differ";
/// A Galera member's tables differ from the majority's.
pub const GALERA_ROWS_DIFFER: &str = "galera-rows-differ";
/// Tables differ between Galera members, and no version has a majority.
pub const GALERA_ROWS_DISPUTED: &str = "galera-rows-disputed";
/// The trouble of a replica that has committed a transaction of its own.
pub const ERRANT: &str = "replication-errant";
/// The trouble of a former primary whose data is older than that of the replica named by the argument `ahead`.
pub const ROLLED_BACK: &str = "replication-rolled-back";

/// The trouble of a replica that has skipped a transaction.
pub const SKIPPED: &str = "replication-skipped";

/// Why a server is needed.
pub const NEEDED: [&str; 3] = [LEADS, AWAITS_RELIEF, MAY_TAKE_OVER];
pub const LEADS: &str = "database-leads";
pub const AWAITS_RELIEF: &str = "replication-awaits-relief";
pub const MAY_TAKE_OVER: &str = "replication-may-take-over";

/// For another replica to become synchronous. One that lags never does; the primary then goes on as if it had no other.
pub const RELIEF: Duration = Duration::from_secs(20);

/// What is asked.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum Ask {
    /// How the database is seen from this host.
    Status {},
    /// Hand the lead over: to this host, or to the synchronous one. Answered when it was accepted, not when it is done.
    Switchover { to: Option<String> },
    /// Let this host become primary although acknowledged writes may be missing here.
    Force {},
    /// Throw this host's data away and copy the primary's.
    Rebuild {},
    /// Compare this replica's tables with the primary's now.
    Verify {},
    /// This host's server is to be stopped. Refused for as long as it is needed, with [`LEADS`], [`AWAITS_RELIEF`] or
    /// [`MAY_TAKE_OVER`]; another replica becomes synchronous meanwhile.
    Rest {},
    /// Pause automatic failover. Only the primary accepts this.
    Pause {},
    /// Resume automatic failover. Only the last primary accepts this, because its fence must be rearmed first.
    Resume {},
}

/// What is answered.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Told {
    Status(Box<Status>),
    /// The order was taken.
    Accepted,
    Refused(Note),
}

/// How the database is seen from a host.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Status {
    pub host: String,
    #[serde(rename = "standing")]
    pub state: MemberState,
    /// The code of what it waits for or why it shuts itself off.
    pub why: Option<String>,
    /// Writes are acknowledged by this host alone. Only of a primary.
    pub asynchronous: bool,
    /// Whether etcd was read lately.
    pub coordinated: bool,
    /// The lease has missed a renewal: writes stop soon, unless the next one comes through. Only of a primary.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub lease_overdue: bool,
    /// It confirms writes, and another replica could.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub relievable: bool,
    /// Who holds the leader key now.
    pub leader: Option<String>,
    /// What etcd keeps of the database; `None`: it was never bootstrapped.
    pub record: Option<RecordSummary>,
    /// The local server, as it was last seen.
    pub server: Server,
    /// Why the server does not start or cannot be copied again, as it was last tried.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub trouble: Option<Note>,
    /// Commits have waited for a replica's acknowledgement for longer than it takes to replace the replica.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub writes_stalled: bool,
    /// Why the primary's heartbeat cannot commit, although its server is alive.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub blocked: Option<Note>,
    /// The primary serves without etcd, because all other members confirm it.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub failsafe: bool,
    /// The agent understands [`Ask::Pause`].
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub pausable: bool,
    /// Failover is paused, and this primary's client access and virtual IP do not expire.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub pinned: bool,
    /// A comparison requested by [`Ask::Verify`] has not finished yet.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub verifying: bool,
    /// The latest comparison with the primary since the agent started.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub verification: Option<Verification>,
}

/// The result of comparing a replica's tables with the primary's, or a Galera member's with the majority's.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Verification {
    /// The number of identical tables.
    pub identical: usize,
    pub different: Vec<String>,
    /// The columns that differ, by table. Absent if rows are missing, or if the columns could not be determined.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub columns: BTreeMap<String, Vec<String>>,
    /// Tables that differ between Galera members without a majority for any version.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub disputed: Vec<String>,
    /// Damage to indexes and definitions, which leaves the rows intact.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub damaged: Vec<Note>,
    /// Findings that may be intended.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<Note>,
    /// Tables that could not be compared completely.
    pub skipped: Vec<String>,
    /// Why the comparison ended early.
    pub error: Option<Note>,
}

impl Status {
    /// Whether the host may lack writes that its log's position counts.
    pub fn filtered(&self) -> bool {
        self.trouble.as_ref().is_some_and(|note| [FILTERED, WAS_FILTERED].contains(&note.code.as_str()))
    }

    /// Whether the host's data is known to be stale, or to differ from the last primary's.
    pub fn has_bad_data(&self) -> bool {
        self.filtered()
            || self
                .trouble
                .as_ref()
                .is_some_and(|note| [ROWS_DIFFER, ERRANT, SKIPPED, ROLLED_BACK].contains(&note.code.as_str()))
    }

    /// How far the host's log would go after a forced failover: the last sequence number of all domains together. That
    /// discards what a stopped applier has not applied.
    pub fn furthest(&self) -> u64 {
        last(&self.server.position).max(if self.server.sql { last(&self.server.received) } else { 0 })
    }
}

/// The last sequence number of all domains of a position together.
pub fn last(position: &str) -> u64 {
    position.split(',').filter_map(|gtid| gtid.rsplit('-').next()?.trim().parse::<u64>().ok()).sum()
}

/// What a host is doing.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum MemberState {
    /// Nothing was read from etcd yet.
    #[default]
    Starting,
    Following,
    Promoting,
    Primary,
    HandingOver,
    Fencing,
}

/// The part of etcd's record that others need.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct RecordSummary {
    pub epoch: u64,
    pub primary: String,
    /// Hosts of which one is sure to have whatever was acknowledged; empty: the primary alone has it.
    pub sync: Vec<String>,
    /// An operator has paused automatic failover.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub paused: bool,
}

/// The local server.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Server {
    /// It answers.
    pub up: bool,
    /// This life of it as a replica.
    pub instance: String,
    pub writable: bool,
    /// Whose log it receives.
    pub source: Option<String>,
    /// It is receiving.
    pub io: bool,
    /// It applies what it received.
    pub sql: bool,
    /// Its own log's end, as MariaDB writes it.
    pub position: String,
    /// How far what it received goes.
    pub received: String,
    /// Milliseconds by which it is behind, where that is known.
    pub lag_ms: Option<u64>,
    /// Its disk has no free blocks or inodes.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub out_of_space: bool,
}

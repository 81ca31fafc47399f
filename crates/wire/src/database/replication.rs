//! Requests from the helper and the CLI to a database host's agent on [`AGENT_SOCKET`]. A request and its reply are one
//! line of JSON each.

use std::collections::BTreeMap;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use crate::note::Note;

/// The socket of a replicated database's agent. Root only.
pub const AGENT_SOCKET: &str = "/run/quorate/agent.sock";
/// The unit's environment file, with the role in which the agent starts the server. The unit cannot start without it.
pub const ROLE_FILE: &str = "/run/quorate/mariadb-role.env";
/// Instructs the agent on exactly one host to bootstrap the database, after all hosts were confirmed to be empty.
pub const BOOTSTRAP_FLAG: &str = "/run/quorate/database-found";
/// The agents' database account. It is valid only on their own hosts, and authenticates by certificate.
pub const AGENT_ACCOUNT: &str = "quorate_agent";
/// In the data directory: the identity of the data, written by the agent.
pub const DATA_FILE: &str = "quorate-data";
/// The agent's nftables table, which controls access to the server's ports.
pub const NFTABLES_TABLE: &str = "quorate_database";

/// The prefix of all the agents' keys in etcd.
pub const KEY_PREFIX: &str = "quorate/database/";
/// The etcd key of the record that names the primary.
pub const RECORD_KEY: &str = "quorate/database/record";
pub const HOST_REPORTS_PREFIX: &str = "quorate/database/hosts/";

/// The note codes of a replica that has a replication filter, and of one that had a filter earlier.
pub const FILTERED: &str = "replication-filtered";
pub const WAS_FILTERED: &str = "replication-was-filtered";
/// The note code of a replica whose table checksums differ from the primary's.
pub const ROWS_DIFFER: &str = "replication-rows-differ";
/// A Galera member's tables differ from the majority's.
pub const GALERA_ROWS_DIFFER: &str = "galera-rows-differ";
/// Tables differ between Galera members, and no version has a majority.
pub const GALERA_ROWS_DISPUTED: &str = "galera-rows-disputed";
/// The note code of a replica that has committed a transaction of its own.
pub const ERRANT: &str = "replication-errant";
/// The note code of a former primary whose data is older than that of the replica named by the argument `ahead`.
pub const ROLLED_BACK: &str = "replication-rolled-back";

/// The note code of a replica that has skipped a transaction.
pub const SKIPPED: &str = "replication-skipped";

/// The note codes with which an agent refuses to stop its server ([`AgentRequest::Rest`]).
pub const STOP_REFUSALS: [&str; 3] = [IS_PRIMARY, AWAITS_REPLACEMENT, MAY_TAKE_OVER];
pub const IS_PRIMARY: &str = "database-leads";
pub const AWAITS_REPLACEMENT: &str = "replication-awaits-relief";
pub const MAY_TAKE_OVER: &str = "replication-may-take-over";

/// How long to wait for another replica to become synchronous. A lagging replica never does; after this time, the
/// primary continues as if it had no other replica.
pub const SYNC_HANDOVER_TIMEOUT: Duration = Duration::from_secs(20);

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum AgentRequest {
    /// Report the database's status as seen from this host.
    Status {},
    /// Switch over to `to`, or else to the synchronous replica. The reply is sent on acceptance, not on completion.
    Switchover { to: Option<String> },
    /// Let this host become primary although acknowledged writes may be missing here.
    Force {},
    /// Discard this host's data, and clone the primary.
    Rebuild {},
    /// Compare this replica's tables with the primary's now.
    Verify {},
    /// Prepare to stop this host's server. Refused with [`IS_PRIMARY`], [`AWAITS_REPLACEMENT`] or [`MAY_TAKE_OVER`]
    /// while the server is needed; meanwhile, another replica becomes synchronous.
    Rest {},
    /// Pause automatic failover. Only the primary accepts this.
    Pause {},
    /// Resume automatic failover. Only the last primary accepts this, because its fence must be rearmed first.
    Resume {},
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum AgentReply {
    Status(Box<Status>),
    Accepted,
    Refused(Note),
}

/// The database's status as seen from one host.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Status {
    pub host: String,
    #[serde(rename = "standing")]
    pub state: MemberState,
    /// The note code of the reason why the host is waiting or fencing itself.
    pub why: Option<String>,
    /// Writes are acknowledged without a replica. Set only on a primary.
    pub asynchronous: bool,
    /// Whether etcd was read recently.
    pub coordinated: bool,
    /// The lease has missed a renewal, so writes stop soon unless the next one succeeds. Set only on a primary.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub lease_overdue: bool,
    /// This is the synchronous replica, and another replica could take that role.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub relievable: bool,
    /// The current holder of the leader key.
    pub leader: Option<String>,
    /// The database's record in etcd. `None` if it was never bootstrapped.
    pub record: Option<RecordSummary>,
    /// The local server, as it was last seen.
    pub server: Server,
    /// Why the last attempt to start or clone the server failed.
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
    /// The agent understands [`AgentRequest::Pause`].
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub pausable: bool,
    /// Failover is paused, and this primary's client access and virtual IP do not expire.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub pinned: bool,
    /// A comparison requested by [`AgentRequest::Verify`] has not finished yet.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub verifying: bool,
    /// The latest comparison with the primary since the agent started.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub verification: Option<TableComparison>,
}

/// The result of comparing a replica's tables with the primary's, or a Galera member's with the majority's.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct TableComparison {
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
    /// Whether a replication filter may have dropped writes that the host's log position includes.
    pub fn may_have_filtered_writes(&self) -> bool {
        self.trouble.as_ref().is_some_and(|note| [FILTERED, WAS_FILTERED].contains(&note.code.as_str()))
    }

    /// Whether the host's data is known to be stale, or to differ from the last primary's.
    pub fn has_bad_data(&self) -> bool {
        self.may_have_filtered_writes()
            || self
                .trouble
                .as_ref()
                .is_some_and(|note| [ROWS_DIFFER, ERRANT, SKIPPED, ROLLED_BACK].contains(&note.code.as_str()))
    }

    /// The host's log position after a forced failover: the sum of all domains' last sequence numbers. A forced
    /// failover discards what a stopped applier has not applied.
    pub fn log_position(&self) -> u64 {
        gtid_sequence_sum(&self.server.position).max(if self.server.sql {
            gtid_sequence_sum(&self.server.received)
        } else {
            0
        })
    }
}

/// The sum of the last sequence numbers of all domains in a GTID position.
pub fn gtid_sequence_sum(position: &str) -> u64 {
    position.split(',').filter_map(|gtid| gtid.rsplit('-').next()?.trim().parse::<u64>().ok()).sum()
}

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

/// The part of the record in etcd that status reports need.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct RecordSummary {
    pub epoch: u64,
    pub primary: String,
    /// The synchronous replicas. At least one has every acknowledged write; if there is none, only the primary does.
    pub sync: Vec<String>,
    /// An operator has paused automatic failover.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub paused: bool,
}

/// The local server.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Server {
    /// The server responds.
    pub up: bool,
    /// Identifies this instance of the server in the list of synchronous replicas.
    pub instance: String,
    pub writable: bool,
    /// The host that it replicates from.
    pub source: Option<String>,
    /// The replication I/O thread is receiving.
    pub io: bool,
    /// The replication SQL thread is running.
    pub sql: bool,
    /// The end of its own binary log, as a GTID position.
    pub position: String,
    /// The GTID position that it has received.
    pub received: String,
    /// The replication lag, if known.
    pub lag_ms: Option<u64>,
    /// Its disk has no free blocks or inodes.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub out_of_space: bool,
}

//! The state of the local server, as observed by one probe.

use crate::Position;

/// The result of one probe of this host.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct LocalState {
    /// The identity of the data directory; `None` before it has one.
    pub data_id: Option<String>,
    pub server: Server,
    /// The server is slow for a known reason: commits wait for a client's lock, or it is writing a lot of data.
    pub busy: bool,
}

/// Whether commits reach the binary log. A commit that is not logged does not wait for a replica either.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub enum BinaryLog {
    #[default]
    Complete,
    /// MariaDB has turned the log off after an error, until its next start.
    Failed,
    /// An option file excludes some commits.
    Filtered,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub enum Server {
    /// No process.
    #[default]
    Stopped,
    /// A process that does not answer. It may be starting, frozen, or hanging on its disk.
    Unresponsive,
    Up(Box<ServerStatus>),
}

/// The state of a responsive server.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct ServerStatus {
    /// An ID that changes when the server restarts or discards its relay log; see [`crate::Member`].
    pub instance: String,
    /// Whether it accepts writes from clients (`read_only=0`).
    pub writable: bool,
    /// Its replication source; `None` for a primary.
    pub source: Option<Source>,
    /// The position of its binary log, which includes all its commits.
    pub written: Position,
    /// Whether commits here wait for an acknowledgement.
    pub semi_sync_primary: bool,
    /// Whether it acknowledges the transactions that it receives.
    pub semi_sync_replica: bool,
    /// The number of connected semi-synchronous replicas.
    pub acking_replicas: u32,
    pub waiting_commits: u32,
    /// Acknowledged commits since the server started.
    pub acked_commits: u64,
    /// How often semi-synchronous mode was turned off. `FLUSH STATUS` resets the count.
    pub fallbacks: u64,
    /// Whether the agent's own test write has completed recently; `None` if none was attempted.
    pub canary: Option<bool>,
    pub log: BinaryLog,
    /// The data directory has run out of blocks or inodes.
    pub out_of_space: bool,
    /// A variable that the durability guarantee depends on does not have its required value.
    pub settings_changed: bool,
    /// A client that is not a member reads the binary log, and might acknowledge commits.
    pub foreign_replica: bool,
}

/// A replica's source and replication status.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Source {
    pub host: String,
    /// The I/O thread is connected or connecting.
    pub io_running: bool,
    /// The applier (SQL thread) is running.
    pub sql_running: bool,
    pub received: Position,
    /// The source lacks the requested position (error 1236), because the logs differ or the source's was purged. Also
    /// set if this server has skipped writes.
    pub diverged: bool,
    /// Its own log has transactions that the source never sent, or may have skipped one. See [`crate::Task::AuditLog`].
    pub unaudited: bool,
    /// Table checksums differ from the source's. Either side may be the damaged one, so the data is not replaced automatically.
    pub rows_differ: bool,
}

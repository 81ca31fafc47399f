//! The state in etcd: the lease holder, the hosts that have every acknowledged write, and each host's latest report.

use std::collections::BTreeMap;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use crate::Position;

/// Determines which hosts may become the primary. Updated only by compare-and-swap.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Record {
    /// The epoch whose primary wrote this record: the revision at which its leader key was created.
    pub epoch: u64,
    /// The primary of that epoch, and its data directory. It is always eligible to reacquire the lease.
    pub primary: DataDirectory,
    /// The epoch in which the primary was promoted. It is kept when the same primary reacquires the lease. Within a
    /// lineage, everything replicated from the primary remains a prefix of its log.
    pub lineage: u64,
    /// The primary's log position at its promotion. Later transactions in another host's log were never acknowledged,
    /// unless they were replicated in this lineage.
    pub begins: Position,
    /// The synchronous replicas, at least one of which has every acknowledged write. Normally there is one, and there
    /// are two while one replaces the other. If it is empty, the primary acknowledges writes alone, and no other host
    /// may be promoted.
    pub sync: Vec<Member>,
    /// The host that the primary asks to become synchronous.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub wanted: Option<String>,
    /// The target of a switchover. For a short time, no other host acquires the lease.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub handover: Option<String>,
    /// An operator has paused automatic failover: only the primary may acquire the lease.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub paused: bool,
    /// The primary's binary log failed or was reset after this sequence number, so no replica can catch up from it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub log_broken_at: Option<u64>,
}

/// A host and its data directory. A recreated directory has a new identity.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct DataDirectory {
    pub host: String,
    /// The directory's ID.
    pub data: String,
}

/// A host and one incarnation of its server as a replica. A server that restarts or discards its relay log is a new
/// instance, because it may lack writes that it has acknowledged.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct Member {
    pub host: String,
    pub instance: String,
}

/// The leader key.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Leader {
    pub host: String,
    /// Its create revision, which is higher than that of every earlier leader key.
    pub epoch: u64,
}

/// The replication status that a host publishes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Report {
    pub instance: String,
    /// Its replication source.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub source: Option<String>,
    /// Whether its I/O thread is receiving from the source.
    pub io: bool,
    /// Whether its applier is running.
    pub sql: bool,
    /// Whether it *may* acknowledge commits. Set before acknowledgements are enabled, and cleared after they are
    /// disabled.
    pub semi: bool,
    /// The last position received, whether applied or not.
    pub received: Position,
    pub applied: Position,
    /// The lineage of which its log is a prefix: the one that it last followed or was cloned from.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lineage: Option<u64>,
    /// The epoch of the promotion for which it has stopped receiving.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub stopped_for: Option<u64>,
    /// Whether the host is about to be stopped.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub rests: bool,
    /// See [`crate::Source::rows_differ`].
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub rows_differ: bool,
    /// See [`crate::ServerStatus::out_of_space`].
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub out_of_space: bool,
    /// The last position received from the primary of `lineage`. Unlike `received`, it is kept while the server is down.
    #[serde(default, skip_serializing_if = "Position::is_empty")]
    pub watermark: Position,
    /// The parameters of the lease that this host holds. If set, the report is a heartbeat, and the host accepts
    /// challenges.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub leads: Option<LeaseParameters>,
    /// When the heartbeat was sent, on the holder's clock. Only differences within an epoch are meaningful.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sent: Option<Duration>,
    /// The revision of the lease holder's last heartbeat, if this host is about to depose the holder.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub challenges: Option<u64>,
}

/// When the holder of a lease may be deposed. The holder publishes this, because hosts have different settings while a
/// change of `timing` is rolled out.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub struct LeaseParameters {
    pub epoch: u64,
    /// How long after its last heartbeat the holder may be deposed.
    pub ttl: Duration,
    /// How long a replica waits for the next heartbeat before it challenges the holder. Part of `ttl`.
    pub suspicion: Duration,
}

/// One consistent read of the leader key, the record and all reports.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct EtcdFacts {
    /// etcd's revision at the read. A view with a lower revision is older.
    pub revision: u64,
    pub leader: Option<Leader>,
    /// The record, and its modification revision for compare-and-swap.
    pub record: Option<(Record, u64)>,
    /// Each host's report and its modification revision.
    pub reports: BTreeMap<String, (Report, u64)>,
}

impl EtcdFacts {
    /// The record's revision, or 0 if it is missing, as in etcd comparisons.
    pub fn record_revision(&self) -> u64 {
        self.record.as_ref().map_or(0, |(_, revision)| *revision)
    }

    pub fn current_record(&self) -> Option<&Record> {
        self.record.as_ref().map(|(record, _)| record)
    }

    /// The revision of a host's report; 0 when there is none.
    pub fn report_revision(&self, host: &str) -> u64 {
        self.reports.get(host).map_or(0, |(_, revision)| *revision)
    }

    pub fn report(&self, host: &str) -> Option<&Report> {
        self.reports.get(host).map(|(report, _)| report)
    }
}

impl Record {
    /// The host's entry among the synchronous replicas.
    pub fn member(&self, host: &str) -> Option<&Member> {
        self.sync.iter().find(|m| m.host == host)
    }
}

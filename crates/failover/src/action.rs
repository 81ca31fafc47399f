//! The inputs (events) and outputs (actions) of the database failover state machine.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use crate::{EtcdFacts, LocalState, Position, Record, Report};

/// How a server is started.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Role {
    /// Commits the unacknowledged tail of its binary log (`--init-rpl-role=MASTER`).
    Primary,
    /// Truncates the unacknowledged tail of its binary log (`--init-rpl-role=SLAVE`).
    Replica,
}

/// An operation on the local server. Only one runs at a time, but [`Action::Kill`] can interrupt it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Task {
    /// Start the stopped server read-only, with replication stopped.
    Start(Role),
    /// Assign a new instance ID, discard the unapplied relay log, and replicate from this host.
    Follow(String),
    /// Stop the I/O thread. Completes only when that thread has ended.
    StopIo,
    /// Restart the I/O thread while the applier runs. The relay log must not be discarded.
    StartIo,
    /// Start or stop sending semi-synchronous acknowledgements, and reconnect so that the source notices. The relay log
    /// must not be discarded.
    SetSemiSyncReplica(bool),
    /// Set whether commits wait for an acknowledgement.
    SetSemiSyncPrimary(bool),
    /// Release waiting commits if the binary log ends at or before this position, which the only synchronous replica
    /// has received. A replica never acknowledges transactions that it received asynchronously.
    ReleaseWaitingCommits(Position),
    /// Close all client sessions, because their locks can block the applier.
    CloseSessions,
    /// Reset the replication source, and stop acknowledging.
    Detach,
    /// Accept writes, unless `until` has passed.
    AcceptWrites { until: Duration },
    /// Close all client sessions and stop accepting writes.
    Quiesce,
    /// Replace the data with a clone of this host, and keep the old data. The server is stopped if it is running.
    Rebuild(String),
    /// Restore the variables that the durability guarantee depends on.
    RestoreSettings,
    /// Revert a manual change of `read_only` to this value, without closing sessions.
    RestoreReadOnly(bool),
    /// Close all sessions, disable semi-synchronous commits, and start an empty binary log after this sequence number.
    RestartLog { after: u64 },
    /// Check whether a replica's unexpected binary log entries changed data. If so, the replica has diverged.
    AuditLog,
}

/// A compare-and-swap update of the [`Record`] in etcd, which names the hosts that may become the primary.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct RecordUpdate {
    pub record: Record,
    /// The expected revision of the record; 0 if it must not exist.
    pub expected_revision: u64,
    /// The leader key must have this create revision; `None`: there must be no leader.
    pub epoch: Option<u64>,
    /// Reports that must not have changed since these revisions (0: that must not exist).
    pub unchanged: BTreeMap<String, u64>,
}

/// An effect that the agent executes.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Action {
    /// Open the client port and hold the virtual IP. The kernel closes the port at `until`.
    OpenGate { until: Duration },
    /// Open the client port of a read-only server until `until`, without the virtual IP.
    OpenGateReadOnly { until: Duration },
    /// Close the client port immediately.
    CloseGate,
    /// Release the virtual IP.
    ReleaseVip,
    /// Allow only these hosts to replicate. Established connections of other hosts are blocked too.
    AdmitReplicas(BTreeSet<String>),
    /// Kill the server's processes (SIGKILL) and wait until they have exited.
    Kill,
    /// Run a task on the server.
    RunTask(Task),
    /// Create the leader key with a new lease, if the key is absent and the record is still at this revision.
    Claim { record: u64 },
    /// Renew the lease.
    Renew,
    /// Call [`crate::Node::confirm_primary`] on all other members. Ends with [`Event::PeersAnswered`].
    RequestConfirmations,
    /// Release the leader key of this epoch.
    Release { epoch: u64 },
    /// Delete another host's leader key of this epoch, if these hosts' reports are still at these revisions. Ends with
    /// [`Event::Released`].
    Depose { epoch: u64, unchanged: BTreeMap<String, u64> },
    /// Update the record. Ends with [`Event::RecordUpdated`].
    UpdateRecord(RecordUpdate),
    /// Publish this host's report if the previous one is still at revision `seen` (0: none), so that a delayed write
    /// cannot replace a newer report. If `record` is set, the record must also still be at that revision.
    PublishReport { report: Report, seen: u64, record: Option<u64> },
    /// Persist the lease for the next agent process. `None` clears it.
    PersistLease(Option<crate::Lease>),
}

/// The outcome of a write to etcd.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum WriteOutcome {
    /// Committed at this revision.
    Done(u64),
    /// Rejected, because a precondition no longer held.
    Refused,
    /// No response. The write may still be committed.
    Unknown,
}

/// The outcome of a [`Task`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum TaskOutcome {
    Done,
    Failed,
    /// The server does not start as a replica: crash recovery cannot truncate its binary log, or rejects its redo log.
    RecoveryFailed,
}

/// An operator's request to this host.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum OperatorCommand {
    /// Bootstrap the database on this host. There is no record, and the plan has checked every host.
    Bootstrap,
    /// Switch over to the given host, or by default to the synchronous replica.
    Switchover { to: Option<String> },
    /// Become primary although acknowledged writes may be missing here.
    Force,
    /// Replace this host's data with a clone of the primary.
    Rebuild,
    /// This host's server is about to be stopped, so another replica should become synchronous.
    PrepareStop,
    /// Pause automatic failover, or resume it.
    Pause(bool),
}

/// An input to the state machine.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[expect(clippy::large_enum_variant, reason = "events are consumed one at a time")]
pub enum Event {
    /// Only time has passed.
    Tick,
    /// A read of etcd that was sent at `as_of`.
    EtcdFacts {
        view: EtcdFacts,
        as_of: Duration,
    },
    /// A probe of the server that started at `as_of`.
    ServerFacts {
        local: LocalState,
        as_of: Duration,
    },
    /// The result of the claim sent at `sent`. On success, the revision is the new epoch.
    Claimed {
        stored: WriteOutcome,
        sent: Duration,
    },
    /// A renewal sent at `sent` succeeded.
    Renewed {
        sent: Duration,
    },
    /// A renewal failed. `gone`: etcd reported that the lease no longer exists.
    RenewalFailed {
        gone: bool,
    },
    /// The result of [`Action::UpdateRecord`].
    RecordUpdated(WriteOutcome),
    /// The result of [`Action::PublishReport`].
    ReportPublished(WriteOutcome),
    /// The leader key was released, or the outcome is unknown.
    Released,
    /// The server's processes have exited.
    Killed,
    TaskEnded {
        task: Task,
        ended: TaskOutcome,
    },
    /// Only these hosts can replicate now.
    ReplicasAdmitted(BTreeSet<String>),
    /// These hosts are in maintenance, so other replicas are preferred as synchronous.
    InMaintenance(BTreeSet<String>),
    /// These hosts have packet loss, an MTU problem or a flapping link.
    Impaired(BTreeSet<String>),
    /// The members that answered the request sent at `sent`, each with the duration of its confirmation.
    PeersAnswered {
        sent: Duration,
        confirmed: BTreeMap<String, Duration>,
    },
    Command(OperatorCommand),
}

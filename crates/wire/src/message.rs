//! What the operator's program asks of a helper, and what it answers.

use std::net::{IpAddr, SocketAddr};

use serde::{Deserialize, Serialize};

use crate::backup::{BackupReply, BackupRequest};
use crate::database::import::{ImportReply, ImportRequest};
use crate::database::pause::Pause;
use crate::database::replication::{Ask, Told, Verification};
use crate::etcd::snapshot::{SnapshotReply, SnapshotRequest};
use crate::facts::{FactQuery, Facts};
use crate::fault::Injection;
use crate::history::{HistoryReply, HistoryRequest};
use crate::lock::{LockGrant, LockRequest};
use crate::logs::{LogPage, LogRequest};
use crate::maintenance::{Drain, Maintenance};
use crate::note::Note;
use crate::probe::{Probe, ProbeReport};
use crate::resource::{Comparison, Resource};
use crate::state::{Begun, ClusterState, HostRecord, Revision};

/// A message with the number that ties a reply to its request; several may be under way at once.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Envelope<T> {
    pub id: u64,
    pub body: T,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum Request {
    /// Everything about the host, and what the components want to know.
    Facts {
        queries: Vec<FactQuery>,
    },
    /// Compare; with `lock`, take the lock in the same round trip.
    Observe {
        resources: Vec<Resource>,
        lock: Option<LockRequest>,
    },
    /// Run the engines' validators on the files of each step, without writing them.
    Validate {
        steps: Vec<Vec<Resource>>,
    },
    Act(Act),
    /// Restore the previous files of these units, if they have not loaded the new ones.
    Revert {
        token: u64,
        cluster: String,
        units: Vec<String>,
    },
    Probe {
        probes: Vec<Probe>,
    },
    Lock(LockRequest),
    /// Run the probes once and give up the lock in the same round trip; with a generation, [`Request::End`] comes first.
    Finish {
        probes: Vec<Probe>,
        token: u64,
        generation: Option<u64>,
    },
    /// Keep this state; refused when the host already has a later generation.
    Store {
        token: u64,
        state: Box<ClusterState>,
    },
    /// What was stored last and how far the host was brought, and nothing else: cheaper than all facts.
    Kept,
    /// The earlier revisions of the cluster file that the host has.
    Revisions,
    /// A page of the systemd journal.
    Logs(LogRequest),
    /// A run is about to take its first step: what it owes until it has ended.
    Begin {
        token: u64,
        begun: Begun,
    },
    /// Everything that the run was to do on this host is done; with a generation, everything of that file.
    End {
        token: u64,
        generation: Option<u64>,
    },
    /// The host has all that says who holds which address by that file, though not everything of it.
    Addressed {
        token: u64,
        generation: u64,
    },
    /// Take back everything in the manifest of this cluster.
    Withdraw {
        token: u64,
        cluster: String,
        delete_data: bool,
    },
    /// Break something, with the order to undo it given to the host first.
    Inject(Injection),
    /// Undo a fault now; fine when its own timer has undone it already.
    Undo {
        id: String,
    },
    /// What is left of any drill on this host.
    Residue,
    /// End the connections at this address, so that clients hear of it and reconnect.
    HangUp {
        token: u64,
        address: IpAddr,
    },
    /// What this host's agent is asked about the replicated database.
    Database(Ask),
    /// Set or clear this host's pause marker, and pin or release its load balancer.
    Pause(Option<Pause>),
    /// Compare this Galera member's tables with the other members'.
    VerifyTables,
    /// Check the generated columns of a server that has no copies.
    InspectTables,
    /// Make, list or restore backups of the database.
    Backup(BackupRequest),
    /// Check, start or control an import into the database.
    Import(ImportRequest),
    /// Take a snapshot of etcd, or pass one on.
    Snapshot(SnapshotRequest),
    /// How much of an image of the engines the host has.
    EnginesHeld {
        digest: String,
    },
    /// The next chunk of an archive of the host's unpacked image. Offset 0 starts a new archive.
    EnginesExport {
        digest: String,
        at: u64,
    },
    /// The next piece of such an image; with the last one it is unpacked.
    Engines {
        digest: String,
        /// SHA-256 of the transferred file: `digest`, unless another host exported it.
        checksum: String,
        /// Of the whole image.
        size: u64,
        /// Where the piece belongs.
        at: u64,
        /// The host may not be changed yet, and keeps the piece in memory.
        ahead: bool,
        /// Behind the JSON in its frame.
        #[serde(skip)]
        data: Vec<u8>,
    },
    /// What the bootstrap pair has, and is to have.
    Bootstrap(crate::registry::Ask),
    /// Transfer a service's files before the step that installs them.
    Upload(crate::upload::Ask),
    /// Who is in maintenance from now on, and which of the hosts this is.
    Maintenance {
        me: String,
        list: Maintenance,
    },
    /// Read or change a platform's own records.
    Sql(crate::database::external::Statement),
    /// Start the whole host again, a second from now.
    Reboot,
    /// Returns when the work has left this host, which is already listed as drained or in maintenance.
    Drain(Drain),
    /// On a control plane node: list, grant or revoke the permissions of user kubeconfigs.
    Access(crate::kubernetes::AccessRequest),
    /// On a control plane node: release the pods and volumes of a Kubernetes node that is powered off or was just removed.
    FenceNode {
        node: String,
        removed: bool,
    },
    /// Read the history that this host stores, or add to it.
    History(HistoryRequest),
    /// The Prometheus metrics of this host's agent, whose port the operator's machine may not reach.
    AgentMetrics(SocketAddr),
    /// Answers at once: keeps the connection known to be alive.
    Ping,
}

/// One step on one host.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Act {
    pub cluster: String,
    pub run: String,
    pub step: String,
    pub token: u64,
    pub resources: Vec<Resource>,
    /// Functions that must be seen performed before the step counts as done.
    pub awaits: Vec<Probe>,
    /// If it fails, its files are made what they were, and its units run with those again.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub rolls_back: bool,
    /// Milliseconds for the whole step.
    pub timeout_ms: u64,
    /// Where to stand still for a test that kills the helper from outside.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hold: Option<Hold>,
}

/// A point inside a step at which a test kills the process from outside.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Hold {
    /// After the intent was written, before the first change.
    BeforeAction,
    /// After the last change, before the result is written.
    BeforeResult,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum Reply {
    Facts(Box<Facts>),
    Comparison {
        observed: Vec<Comparison>,
        lock: Option<LockGrant>,
    },
    Acted(ActResult),
    /// No file was rejected. Holds a warning for each validator that could not run.
    Validated(Vec<Note>),
    Probed(Vec<ProbeReport>),
    Lock(LockGrant),
    Finished {
        reports: Vec<ProbeReport>,
        lock: LockGrant,
    },
    Stored,
    Kept(Box<HostRecord>),
    Revisions(Vec<Revision>),
    Logs(LogPage),
    Noted,
    Withdrawn {
        removed: Vec<String>,
        kept: Vec<String>,
    },
    Injected,
    Undone,
    /// Empty: nothing is left.
    Residue(Vec<Note>),
    Database(Told),
    Verified(Verification),
    Backup(Box<BackupReply>),
    Import(Box<ImportReply>),
    Snapshot(SnapshotReply),
    /// What the host has of an image, and whether it is unpacked.
    Engines {
        bytes: u64,
        whole: bool,
    },
    /// In Base64; empty at the end of the archive.
    EnginesChunk(String),
    Bootstrap(crate::registry::Told),
    Upload(crate::upload::Told),
    /// `None`: there is no such table.
    Rows(Option<crate::database::external::Rows>),
    /// The valid kubeconfigs; empty unless they were asked for.
    Access(Vec<crate::kubernetes::AccessGrant>),
    History(HistoryReply),
    /// `None` if the agent did not answer.
    AgentMetrics(Option<String>),
    Pong,
    /// The request was not carried out.
    Refused(Note),
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ActResult {
    /// Keys of the resources that were changed, in order.
    pub changed: Vec<String>,
    /// `None`: done and seen to work.
    pub failure: Option<Note>,
    /// Validators that could not run.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<Note>,
    pub took_ms: u64,
}

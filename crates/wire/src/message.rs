//! The CLI's requests to a helper, and the helper's replies.

use std::net::{IpAddr, SocketAddr};

use serde::{Deserialize, Serialize};

use crate::backup::{BackupReply, BackupRequest};
use crate::database::import::{ImportReply, ImportRequest};
use crate::database::pause::Pause;
use crate::database::replication::{AgentReply, AgentRequest, TableComparison};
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
use crate::state::{ClusterState, HostRecord, Revision, StartedRun};

/// A message with the ID that matches a reply to its request. Several requests may be in flight at once.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Envelope<T> {
    pub id: u64,
    pub body: T,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum Request {
    /// Collect the host's facts, and answer the components' queries.
    Facts {
        queries: Vec<FactQuery>,
    },
    /// Compare these resources with the host. With `lock`, acquire the run lock in the same round trip.
    Observe {
        resources: Vec<Resource>,
        lock: Option<LockRequest>,
    },
    /// Run the engines' validators on the files of each step, without writing them.
    Validate {
        steps: Vec<Vec<Resource>>,
    },
    Act(StepRequest),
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
    /// Run the probes once and release the lock in the same round trip. With `generation`, [`Request::End`] is
    /// performed first.
    Finish {
        probes: Vec<Probe>,
        token: u64,
        generation: Option<u64>,
    },
    /// Store the cluster state. Refused if the host already has a later generation.
    Store {
        token: u64,
        state: Box<ClusterState>,
    },
    /// Read only the host's [`HostRecord`], which is cheaper than collecting all facts.
    Kept,
    /// The earlier revisions of the cluster file that the host has.
    Revisions,
    /// A page of the systemd journal.
    Logs(LogRequest),
    /// Record a run's pending steps on this host, before its first step starts.
    Begin {
        token: u64,
        begun: StartedRun,
    },
    /// Record that the run has completed its steps on this host. With `generation`, that generation is fully applied.
    End {
        token: u64,
        generation: Option<u64>,
    },
    /// Record that the host has applied this generation's assignment of virtual IPs, although the rest is not applied
    /// yet.
    Addressed {
        token: u64,
        generation: u64,
    },
    /// Uninstall: revert every resource in this cluster's manifest.
    Withdraw {
        token: u64,
        cluster: String,
        delete_data: bool,
    },
    /// Inject a fault, after scheduling its reversal on the host.
    Inject(Injection),
    /// Undo a fault now. Also succeeds if its timer has already undone it.
    Undo {
        id: String,
    },
    /// List the faults and files that drills have left on this host.
    Residue,
    /// Close the connections to this address, so that clients notice and reconnect.
    HangUp {
        token: u64,
        address: IpAddr,
    },
    /// Forward a request about the replicated database to this host's agent.
    Database(AgentRequest),
    /// Set or clear this host's pause marker, and pin or release its load balancer.
    Pause(Option<Pause>),
    /// Compare this Galera member's tables with the other members'.
    VerifyTables,
    /// Check the generated columns of a standalone server.
    InspectTables,
    /// Take, list or restore backups of the database.
    Backup(BackupRequest),
    /// Check, start or control an import into the database.
    Import(ImportRequest),
    /// Take or transfer an etcd snapshot.
    Snapshot(SnapshotRequest),
    /// Report how much of an engine image the host has received.
    EnginesHeld {
        digest: String,
    },
    /// The next chunk of an archive of the host's unpacked image. Offset 0 starts a new archive.
    EnginesExport {
        digest: String,
        at: u64,
    },
    /// The next chunk of an engine image. The image is unpacked after the last chunk.
    Engines {
        digest: String,
        /// SHA-256 of the transferred file: `digest`, unless another host exported it.
        checksum: String,
        /// The size of the whole image.
        size: u64,
        /// The offset of this chunk.
        at: u64,
        /// Sent before the host may be changed, so the host buffers the chunk in memory.
        ahead: bool,
        /// Sent after the JSON, in the same frame.
        #[serde(skip)]
        data: Vec<u8>,
    },
    /// Read or change the content of the bootstrap pair.
    Bootstrap(crate::registry::BootstrapRequest),
    /// Transfer a service's files before the step that installs them.
    Upload(crate::upload::UploadRequest),
    /// Set the list of hosts in maintenance. `me` is the name of the receiving host.
    Maintenance {
        me: String,
        list: Maintenance,
    },
    /// Run one SQL statement on a platform's database.
    Sql(crate::database::external::Statement),
    /// Reboot the host in one second.
    Reboot,
    /// Drain this host, and reply when that is done. It must already be listed as drained or in maintenance.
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
    /// A keepalive, which is answered immediately.
    Ping,
}

impl Request {
    /// Whether the request is known to change nothing.
    ///
    /// The run lock, the history, caches, temporary files and routine log shipping do not count as changes.
    pub fn is_read_only(&self) -> bool {
        use crate::registry::BootstrapRequest::{Catalogue, Look, Uploads};
        match self {
            Self::Facts { .. }
            | Self::Observe { .. }
            | Self::Validate { .. }
            | Self::Probe { .. }
            | Self::Lock(_)
            | Self::Finish { generation: None, .. }
            | Self::Kept
            | Self::History(_)
            | Self::Revisions
            | Self::Logs(_)
            | Self::Residue
            | Self::Access(crate::AccessRequest::List)
            | Self::Ping
            | Self::AgentMetrics(_)
            | Self::Snapshot(_)
            | Self::Upload(_)
            | Self::EnginesHeld { .. }
            | Self::EnginesExport { .. }
            | Self::Engines { ahead: true, .. }
            | Self::Database(AgentRequest::Status {})
            | Self::Import(ImportRequest::Status | ImportRequest::Check { .. })
            | Self::Bootstrap(Look | Catalogue(_) | Uploads)
            | Self::Backup(
                BackupRequest::Maker
                | BackupRequest::List
                | BackupRequest::ListFiles
                | BackupRequest::VerifyFiles { .. }
                | BackupRequest::ListSchemas
                | BackupRequest::ListSets
                | BackupRequest::Progress
                | BackupRequest::Search { .. }
                | BackupRequest::CheckRestore { .. },
            ) => true,
            Self::Sql(statement) => statement.text.starts_with("SELECT "),
            _ => false,
        }
    }
}

/// One step on one host.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct StepRequest {
    pub cluster: String,
    pub run: String,
    pub step: String,
    pub token: u64,
    pub resources: Vec<Resource>,
    /// Probes that must pass before the step is complete.
    pub awaits: Vec<Probe>,
    /// If the step fails, its previous files are restored, and its units run with those again.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub rolls_back: bool,
    /// The timeout of the whole step.
    pub timeout_ms: u64,
    /// The point at which to pause, for a test that kills the helper.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub hold: Option<Breakpoint>,
}

/// A point inside a step at which a test kills the process from outside.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Breakpoint {
    /// After the step's start is written to the journal, before the first change.
    BeforeAction,
    /// After the last change, before the result is written.
    BeforeResult,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum Reply {
    /// The helper's first message, which answers no request: the ID of its [`Dictionary`](crate::dictionary::Dictionary).
    Dictionary(u64),
    Facts(Box<Facts>),
    Comparison {
        observed: Vec<Comparison>,
        lock: Option<LockGrant>,
    },
    Acted(StepResult),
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
    /// The request succeeded, and has no result.
    Noted,
    Withdrawn {
        removed: Vec<String>,
        kept: Vec<String>,
    },
    Injected,
    Undone,
    /// Empty if drills have left nothing behind.
    Residue(Vec<Note>),
    Database(AgentReply),
    Verified(TableComparison),
    Backup(Box<BackupReply>),
    Import(Box<ImportReply>),
    Snapshot(SnapshotReply),
    /// How many bytes of an image the host has, and whether it is unpacked.
    Engines {
        bytes: u64,
        whole: bool,
    },
    /// A chunk of an exported engine image in Base64; empty at the end.
    EnginesChunk(String),
    Bootstrap(crate::registry::BootstrapReply),
    Upload(crate::upload::UploadReply),
    /// `None`: there is no such table.
    Rows(Option<crate::database::external::Rows>),
    /// The valid kubeconfigs; empty unless the request was `List`.
    Access(Vec<crate::kubernetes::AccessGrant>),
    History(HistoryReply),
    /// `None` if the agent did not answer.
    AgentMetrics(Option<String>),
    Pong,
    /// The request was not executed.
    Refused(Note),
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct StepResult {
    /// Keys of the resources that were changed, in order.
    pub changed: Vec<String>,
    /// `None` if the step succeeded and its probes passed.
    pub failure: Option<Note>,
    /// Validators that could not run.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<Note>,
    pub took_ms: u64,
}

//! Tracks whether a command may have changed the cluster, so that a failed command can report that nothing changed.
//!
//! A request counts as a change from the moment it is sent, unless it is known to be read-only.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use wire::backup::BackupRequest;
use wire::database::import::ImportRequest;
use wire::database::replication;
use wire::{Request, registry};

/// A flag that one command's runs and connections share through clones.
#[derive(Clone, Debug, Default)]
pub struct ChangeTracker(Arc<AtomicBool>);

impl ChangeTracker {
    /// Records a change to a host, to the cluster file or to the operator's keys.
    pub fn record(&self) {
        self.0.store(true, Ordering::SeqCst);
    }

    /// Whether any change was attempted.
    pub fn attempted(&self) -> bool {
        self.0.load(Ordering::SeqCst)
    }
}

/// The run lock, the history, caches, temporary files and routine log shipping do not count as changes.
pub(crate) fn is_read_only(request: &Request) -> bool {
    use registry::BootstrapRequest::{Catalogue, Look, Uploads};
    match request {
        Request::Facts { .. }
        | Request::Observe { .. }
        | Request::Validate { .. }
        | Request::Probe { .. }
        | Request::Lock(_)
        | Request::Finish { generation: None, .. }
        | Request::Kept
        | Request::History(_)
        | Request::Revisions
        | Request::Logs(_)
        | Request::Residue
        | Request::Access(wire::AccessRequest::List)
        | Request::Ping
        | Request::AgentMetrics(_)
        | Request::Snapshot(_)
        | Request::Upload(_)
        | Request::EnginesHeld { .. }
        | Request::EnginesExport { .. }
        | Request::Engines { ahead: true, .. }
        | Request::Database(replication::AgentRequest::Status {})
        | Request::Import(ImportRequest::Status | ImportRequest::Check { .. })
        | Request::Bootstrap(Look | Catalogue(_) | Uploads)
        | Request::Backup(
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
        Request::Sql(statement) => statement.text.starts_with("SELECT "),
        _ => false,
    }
}

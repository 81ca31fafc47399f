//! Why a server failed to start. Its unit's hook records the reason, and the helper reports it after a failed update.
//!
//! The hook also prints the reason, but in the journal it is untranslated text among the server's own lines.

use std::fs;
use std::path::Path;

use serde::{Deserialize, Serialize};
use wire::Note;
use wire::service::RUNTIME;

use crate::instance::runtime_file;

const EXTENSION: &str = "start-failure";

/// The last failed start of a service's server.
#[derive(Debug, PartialEq, Serialize, Deserialize)]
pub struct StartFailure {
    /// systemd's invocation ID of that start.
    pub invocation: String,
    /// The process ID of the hook, which identifies its lines in the journal.
    pub hook_pid: u32,
    pub reason: Note,
}

impl StartFailure {
    /// Records the failure of the invocation that runs this hook.
    pub(crate) fn record(name: &str, reason: Note) {
        let Ok(invocation) = std::env::var("INVOCATION_ID") else { return };
        let failure = Self { invocation, hook_pid: std::process::id(), reason };
        if let Err(error) = failure.write(&runtime_file(name, EXTENSION)) {
            tracing::warn!(%error, "cannot record why the server failed to start");
        }
    }

    /// The file is private, because a health command may print secrets.
    fn write(&self, path: &Path) -> Result<(), host_system::Error> {
        host_system::store::replace(path, &serde_json::to_vec(self).unwrap_or_default(), 0o600)
    }

    /// Searches the records of all services, because the name of a package's unit does not identify its service.
    pub fn find(invocation: &str) -> Option<Self> {
        let paths = fs::read_dir(RUNTIME).ok()?.flatten().map(|entry| entry.path());
        paths
            .filter(|path| path.extension().is_some_and(|extension| extension == EXTENSION))
            .filter_map(host_system::json_file::read::<Self>)
            .find(|failure| failure.invocation == invocation)
    }
}

//! An external NFS server: the export that a host mounts, and the checks before it does.

use serde::{Deserialize, Serialize};

use crate::disk::Disk;
use crate::note::Note;

/// Contains the [`Export`] that a host mounts.
pub const CONFIGURATION: &str = "/etc/quorate/mount/export.json";
/// NFS 3 needs this unit for locks.
pub const STATD_UNIT: &str = "rpc-statd.service";

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Export {
    /// The server's name or address.
    pub server: String,
    pub path: String,
    /// The value of the `vers` option. `4` is the latest minor version that the server supports.
    pub version: String,
    pub options: Vec<String>,
}

impl Export {
    /// Whether it uses NFS 3, which has a separate locking protocol.
    pub fn needs_statd(&self) -> bool {
        self.version == "3"
    }

    /// `SERVER:PATH`, as `mount` prints it.
    pub fn source(&self) -> String {
        let Self { server, path, .. } = self;
        if server.contains(':') { format!("[{server}]:{path}") } else { format!("{server}:{path}") }
    }
}

/// One host's check of an export.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExportCheck {
    pub export: Export,
    pub host: String,
    /// The host that checks the export at the same time, and whose lock must exclude this host.
    pub partner: Option<String>,
}

/// The result of an [`ExportCheck`]. `Err` is why root cannot mount the export and write a file there.
pub type ExportCheckResult = Result<ExportFacts, Note>;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ExportFacts {
    /// The negotiated NFS version.
    pub version: String,
    /// Root is not squashed: it owns the files that it creates, and can change their owner.
    pub root_stays: bool,
    pub locks: LockTestResult,
    pub disk: Disk,
    /// The fastest of several round trips, in microseconds.
    pub round_trip_us: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum LockTestResult {
    /// The partner's lock blocked this host.
    Exclusive,
    /// This host and the partner held the same lock at once.
    Doubled,
    /// The server granted a lock, but there was no partner to contend for it.
    Granted,
    Refused(String),
    /// Not tested: the export uses NFS 3, and [`STATD_UNIT`] does not run yet.
    Untried,
}

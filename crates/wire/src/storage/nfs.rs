//! Somebody else's NFS server: what a host mounts of it, and what it finds there before it does.

use serde::{Deserialize, Serialize};

use crate::disk::Disk;
use crate::note::Note;

/// The [`Export`] that a host mounts.
pub const CONFIGURATION: &str = "/etc/quorate/mount/export.json";
/// Without it version 3 has no locks.
pub const STATD: &str = "rpc-statd.service";

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Export {
    /// Its name or address.
    pub server: String,
    pub path: String,
    /// As the option `vers` has it. `4` is the latest minor version that the server has.
    pub version: String,
    pub options: Vec<String>,
}

impl Export {
    /// Whether it is had by version 3, whose locks are a protocol of their own.
    pub fn needs_statd(&self) -> bool {
        self.version == "3"
    }

    /// As `mount` writes it.
    pub fn source(&self) -> String {
        let Self { server, path, .. } = self;
        if server.contains(':') { format!("[{server}]:{path}") } else { format!("{server}:{path}") }
    }
}

/// One host's check of an export.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Examination {
    pub export: Export,
    pub host: String,
    /// The host that checks it at the same time, and whose lock must keep this one out.
    pub partner: Option<String>,
}

/// What was found; `Err`: why root cannot mount it and write a file there.
pub type Examined = Result<Found, Note>;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Found {
    /// The version of NFS that was agreed on.
    pub version: String,
    /// Root's file is root's, and root can give it away.
    pub root_stays: bool,
    pub locks: Locks,
    pub disk: Disk,
    /// The shortest of a few, in microseconds.
    pub round_trip_us: u64,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Locks {
    /// The partner's lock kept this host out.
    Exclusive,
    /// This host had a lock while the partner had the same.
    Doubled,
    /// The server gave one, and there was nobody to contend with.
    Granted,
    Refused(String),
    /// Version 3, and [`STATD`] does not run yet.
    Untried,
}

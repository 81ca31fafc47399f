//! Files and directories on the operator's machine that are copied to a service's hosts.
//!
//! The cluster file has only their paths. The `ops` crate lists their contents before a run, because this crate does no
//! I/O.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use crate::types::Cluster;

/// An entry of `files` with a `source`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct FileSource {
    /// As written: relative to the cluster file, absolute, or under `~/`.
    pub path: PathBuf,
    /// Only root and the service can read the copies.
    pub private: bool,
    #[serde(skip)]
    pub contents: SourceContents,
}

impl FileSource {
    /// Maximum number of entries in all sources of one service. Each is a line of the plan and of the host's manifest.
    pub const MAX_ENTRIES: usize = 1000;
    /// Maximum total size of one service's sources. A host keeps the previous version in memory for a rollback.
    pub const MAX_BYTES: u64 = 128 << 20;
}

/// The contents of a source, if they are known on this machine.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum SourceContents {
    /// The source was not read. Each host keeps its current version.
    #[default]
    Unknown,
    /// The source is missing locally. Each host keeps its version, and a host without one receives this listing.
    Deployed(Listing),
    /// The source was read at `root`.
    Local { root: PathBuf, listing: Listing },
}

/// The entries of a source by their relative paths. The source itself has the empty path.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Listing(pub BTreeMap<String, SourceEntry>);

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum SourceEntry {
    Directory,
    File { sha256: String, size: u64, executable: bool },
}

impl Listing {
    /// Each entry with its path in a copy at `root`. A directory precedes its contents.
    pub fn entries_under<'a>(&'a self, root: &'a Path) -> impl DoubleEndedIterator<Item = (PathBuf, &'a SourceEntry)> {
        // Joining the empty path would append a slash.
        self.0.iter().map(|(path, entry)| (if path.is_empty() { root.to_owned() } else { root.join(path) }, entry))
    }

    /// Whether a file or directory in a source can have this name.
    pub fn allows_name(name: &str) -> bool {
        !matches!(name, "" | "." | "..") && !name.contains(char::is_control)
    }

    /// Whether no entry escapes the root directory. Validates listings received from a host.
    pub fn is_confined(&self) -> bool {
        self.0.keys().all(|path| path.is_empty() || path.split('/').all(Self::allows_name))
    }
}

impl Cluster {
    pub fn file_sources(&self) -> impl Iterator<Item = &FileSource> {
        self.services.iter().flat_map(|service| &service.run).flat_map(|run| run.sources.values())
    }
}

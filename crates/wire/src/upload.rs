//! Files that are copied from the operator's machine to a service's hosts.
//!
//! Plans and comparisons carry only digests. Before a step, the host receives the contents that it lacks in a staging
//! directory, and the step installs them from there.

use std::path::PathBuf;

use serde::{Deserialize, Serialize};

use crate::registry::Digest;
use crate::trigger::UnitTrigger;

/// Bytes per request.
pub const CHUNK_BYTES: u64 = 1 << 20;

/// One path on the host, copied from a source file or directory on the operator's machine.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Upload {
    pub path: PathBuf,
    pub entry: Entry,
    pub touches: Vec<UnitTrigger>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Entry {
    /// Created if it is missing. An existing directory keeps its owner and mode.
    Directory,
    File {
        digest: Digest,
        size: u64,
        owner: String,
        group: String,
        mode: u32,
    },
    /// A file that was deleted from its source. The path reverts to its original state before the service restarts, so
    /// that the new version cannot load the file.
    Removed,
    /// The list of a service's copied files on this host. Plans show no diff of it, because it repeats the other
    /// changes.
    Index(String),
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum UploadRequest {
    /// Empties the staging directory. Answered with the digests of those `files` whose paths have other contents.
    Begin { token: u64, files: Vec<(PathBuf, Digest)> },
    /// The next chunk of a staged file, in Base64. The digest is verified with the last one.
    Put { token: u64, digest: Digest, size: u64, at: u64, data: String },
    /// A chunk of a deployed file, for another host.
    Read { path: PathBuf, at: u64 },
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum UploadReply {
    Lacking(Vec<Digest>),
    Staged,
    /// In Base64.
    Chunk(String),
}

//! The chunked transfer of an etcd snapshot between a host and the operator's machine.

use std::path::PathBuf;

use secret::Secret;
use serde::{Deserialize, Serialize};

use crate::note::Note;

/// The etcd cluster that a snapshot belongs to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum EtcdInstance {
    Cluster,
    Kubernetes,
}

impl EtcdInstance {
    pub const ALL: [Self; 2] = [Self::Cluster, Self::Kubernetes];
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum SnapshotRequest {
    /// Take a snapshot of the running etcd through this host's member, and stage it on this host.
    Take(EtcdInstance),
    /// Decrypt a snapshot from the backup target, and stage it on this host.
    Open { of: EtcdInstance, name: String, identity: Secret },
    /// Decrypt the CAs that are stored next to a Kubernetes snapshot at the backup target.
    OpenAuthorities { name: String, identity: Secret },
    /// Read the staged snapshot from this offset.
    Read { at: u64 },
    /// The next chunk of a snapshot to stage on this host, in Base64.
    Write { at: u64, data: String },
    /// Delete the staged snapshot.
    Drop,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum SnapshotReply {
    /// The path and current size of the staged snapshot.
    Kept {
        path: PathBuf,
        bytes: u64,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        warning: Option<Note>,
    },
    /// A chunk of the snapshot in Base64; empty at the end.
    Piece {
        data: String,
    },
    Dropped,
    /// The CA files as JSON: contents by file name.
    Authorities(Option<Secret>),
}

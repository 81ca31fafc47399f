//! A snapshot of etcd on its way between a host and the operator's machine, in pieces.

use std::path::PathBuf;

use secret::Secret;
use serde::{Deserialize, Serialize};

use crate::note::Note;

/// Whose etcd a snapshot is of.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Of {
    Cluster,
    Kubernetes,
}

impl Of {
    pub const ALL: [Self; 2] = [Self::Cluster, Self::Kubernetes];
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum SnapshotRequest {
    /// Take one of etcd as it runs, through this host's member, and keep it here.
    Take(Of),
    /// Open one of those that lie beside the backups, and keep it here.
    Open { of: Of, name: String, identity: Secret },
    /// Open the authorities that lie beside such a one of Kubernetes.
    OpenAuthorities { name: String, identity: Secret },
    /// The bytes of what is kept here from there on.
    Read { at: u64 },
    /// The next bytes of one that is to be kept here, in Base64.
    Write { at: u64, data: String },
    /// It is not needed any more.
    Drop,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum SnapshotReply {
    /// Where it is kept, and how much of it is there.
    Kept {
        path: PathBuf,
        bytes: u64,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        warning: Option<Note>,
    },
    /// In Base64; empty at its end.
    Piece {
        data: String,
    },
    Dropped,
    /// JSON: the texts of the files, by their names.
    Authorities(Option<Secret>),
}

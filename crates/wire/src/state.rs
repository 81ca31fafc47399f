//! The cluster state that the control hosts store, and the journal of executed steps.

use std::collections::{BTreeMap, BTreeSet};

use secret::Secret;
use serde::{Deserialize, Serialize};

use crate::maintenance::Maintenance;

/// The cluster state on the control hosts. With it, any operator's machine can take over.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ClusterState {
    pub cluster: String,
    /// Incremented whenever the cluster file changes.
    pub generation: u64,
    /// The cluster file's text.
    pub file: String,
    /// The previous generation's text. Hosts may still run it until this generation is applied on all of them.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub previous: Option<String>,
    /// The operator who committed this generation. Earlier releases did not record it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub author: Option<Author>,
    pub secrets: ClusterSecrets,
    /// The engine images of the hosts. `None` if the engines come from the distribution's packages.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub engines: Option<crate::engines::ImageSet>,
    /// Hosts in `file` that have since been removed from the cluster. The next file may omit them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub left: Vec<String>,
    /// Hosts whose removal has started and must be completed.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub leaving: Vec<String>,
    /// Hosts that were removed but are still trusted. Cleared when the CA rotation starts.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub lost: Vec<String>,
    /// Hosts of the file that have not yet been prepared for their new name or address.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub moves: Vec<crate::host_move::HostMove>,
    /// Fencing token of the run that stored this copy. Secrets change within a generation, so the generation alone cannot
    /// distinguish a stale copy, such as one on a host restored from a snapshot.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub token: Option<u64>,
}

impl ClusterState {
    /// Orders copies of the state: the greatest is the newest.
    pub fn version(&self) -> (u64, Option<u64>) {
        (self.generation, self.token)
    }

    /// The current revision of the cluster file.
    pub fn revision(&self) -> Revision {
        Revision {
            generation: self.generation,
            file: self.file.clone(),
            author: self.author.clone(),
            token: self.token,
        }
    }
}

/// A cluster file that was applied.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Revision {
    pub generation: u64,
    pub file: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub author: Option<Author>,
    /// See [`ClusterState::token`]. A commit that reached only a minority leaves another file of the same generation.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub token: Option<u64>,
}

/// The origin of a configuration revision.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Author {
    /// Such as `root@operator (pid 4711)`.
    pub operator: String,
    /// When the confirmed run stored the revision, in milliseconds since 1970 by the hosts' clocks.
    pub at_ms: i64,
}

/// The cluster's CAs, passwords and backup keys. Sent only in protocol frames, and stored only in root's files with
/// mode 0600.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ClusterSecrets {
    /// The root certificate, PEM; its key stays with the operator. During a CA rotation, it is followed by the other
    /// trusted roots.
    pub root_certificate: String,
    pub intermediate_certificate: String,
    pub intermediate_key: Secret,
    /// Replaces the intermediate CA once every host trusts its root.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next_authority: Option<Authority>,
    /// The old CAs have been removed from these secrets, but no run has removed them from all hosts yet.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub forgetting: bool,
    /// The former root CA that external clients still trust. Set once a host has been removed from such a cluster.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub outside: Option<ExternalCa>,
    /// The [Kubernetes CAs](crate::kubernetes::CA_STEMS) that the next CA rotation must include.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub exposed: BTreeSet<String>,
    /// Account name → password.
    pub passwords: BTreeMap<String, Secret>,
    /// Set if the cluster file configures backups.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub backup: Option<BackupSecrets>,
}

impl ClusterSecrets {
    /// Every password and private key. The fields are named, so that the compiler reports a new one.
    pub fn values(&self) -> Vec<&Secret> {
        let Self {
            intermediate_key,
            next_authority,
            outside,
            passwords,
            backup,
            root_certificate: _,
            intermediate_certificate: _,
            forgetting: _,
            exposed: _,
        } = self;
        let mut values = vec![intermediate_key];
        let external_cas = outside.iter().flat_map(|outside| outside.next.iter().chain([&outside.intermediate]));
        values.extend(next_authority.iter().chain(external_cas).map(|authority| &authority.key));
        values.extend(passwords.values());
        if let Some(BackupSecrets { identity, access_key, secret_key, cluster: _, inherited: _ }) = backup {
            values.extend(access_key.iter().chain(secret_key).chain([identity]));
        }
        values
    }
}

/// The certificate and key of a CA.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Authority {
    /// PEM.
    pub certificate: String,
    pub key: Secret,
}

/// A former root CA of the cluster. It remains the root of the certificates that external clients verify.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ExternalCa {
    /// PEM.
    pub root: String,
    pub intermediate: Authority,
    /// Replaces the intermediate CA once every host trusts it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next: Option<Authority>,
    /// The trust anchors, PEM, with which cluster hosts verify client-facing servers. The first is for `intermediate`.
    pub accepted: String,
    /// A removed host had the intermediate's key, or the key of a certificate that it issued.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub exposed: bool,
    #[serde(flatten)]
    pub retirement: Retirement,
}

/// When the CAs for external clients are dropped. From then on, those clients must trust the cluster's root.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(from = "StoredRetirement", into = "StoredRetirement")]
pub enum Retirement {
    NotPlanned,
    /// In the CA rotation that is in progress, or else in the next one.
    Due,
    /// In the next rotation: a host with their keys was lost after the current rotation had decided to keep them.
    Deferred,
}

#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
struct StoredRetirement {
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    lost: bool,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    ends: bool,
}

impl From<StoredRetirement> for Retirement {
    fn from(stored: StoredRetirement) -> Self {
        match stored {
            StoredRetirement { ends: true, .. } => Self::Due,
            StoredRetirement { lost: true, .. } => Self::Deferred,
            _ => Self::NotPlanned,
        }
    }
}

impl From<Retirement> for StoredRetirement {
    fn from(retirement: Retirement) -> Self {
        Self { lost: retirement == Retirement::Deferred, ends: retirement == Retirement::Due }
    }
}

/// The secrets for backups. Only the control hosts and the operators have the decryption key.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct BackupSecrets {
    /// The private key (age, X25519).
    pub identity: Secret,
    /// Distinguishes this cluster from others with the same name, whose backups are left untouched.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cluster: Option<String>,
    /// The key comes from an earlier cluster, and also decrypts that cluster's backups.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub inherited: bool,
    /// For an S3-compatible store.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub access_key: Option<Secret>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub secret_key: Option<Secret>,
}

/// The cluster state that a host stores, and how much of it is applied there.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct HostRecord {
    /// Control hosts only.
    pub state: Option<ClusterState>,
    #[serde(default)]
    pub progress: Progress,
    #[serde(default)]
    pub maintenance: Maintenance,
    /// The condition of the host's engine image, if it uses one.
    #[serde(default)]
    pub image: Option<crate::engines::Condition>,
    #[serde(default)]
    pub version: Option<crate::version::VersionRecord>,
}

/// A host's own record of its applied generation and its unfinished run.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Progress {
    /// The newest generation that is fully applied on this host. `None` if none has been recorded yet.
    #[serde(default)]
    pub generation: Option<u64>,
    /// A run that started on this host and has not completed its steps.
    #[serde(default)]
    pub begun: Option<StartedRun>,
}

/// A started run, as each host records it before the first step.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct StartedRun {
    pub run: String,
    /// Such as `root@operator (pid 4711)`.
    pub holder: String,
    /// The generation of the cluster file that the run applies.
    pub generation: u64,
    /// Milliseconds since 1970 by the operator's clock.
    pub at_ms: i64,
    /// The run's steps on this host. In a reply, only those that are still pending.
    pub steps: Vec<String>,
    /// Whether the run currently holds the run lock.
    #[serde(default)]
    pub under_way: bool,
}

/// One line of a journal: the start of a step ([`Outcome::Intent`]), or its result.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct JournalEntry {
    pub run: String,
    /// Such as `etcd/node1/run`.
    pub step: String,
    /// Milliseconds since 1970 by the clock of the machine that wrote the entry.
    pub at_ms: i64,
    pub outcome: Outcome,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Outcome {
    Intent,
    Done,
    Failed(String),
    /// A later run completed without needing the step.
    Superseded,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn external_ca_retirement_round_trips_through_the_stored_flags() {
        let stored = |flags: &str| {
            format!(r#"{{"root":"r","intermediate":{{"certificate":"c","key":"k"}},"accepted":"r"{flags}}}"#)
        };
        for (read, retirement, written) in [
            ("", Retirement::NotPlanned, ""),
            (r#","exposed":true,"lost":true"#, Retirement::Deferred, r#","exposed":true,"lost":true"#),
            (r#","ends":true"#, Retirement::Due, r#","ends":true"#),
            (r#","lost":true,"ends":true"#, Retirement::Due, r#","ends":true"#),
        ] {
            let ca: ExternalCa = serde_json::from_str(&stored(read)).unwrap();
            assert_eq!((ca.retirement, serde_json::to_string(&ca).unwrap()), (retirement, stored(written)));
        }
    }
}

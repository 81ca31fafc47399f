//! What a cluster remembers of itself, kept on its control hosts, and the journal of what was done.

use std::collections::{BTreeMap, BTreeSet};

use secret::Secret;
use serde::{Deserialize, Serialize};

use crate::maintenance::Maintenance;

/// The cluster as its control hosts keep it: any operator's machine can take over from here.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ClusterState {
    pub cluster: String,
    /// Grows by one with every changed cluster file.
    pub generation: u64,
    /// The cluster file's text.
    pub file: String,
    /// The text of the generation before: what hosts may still be, as long as not all have been brought to this one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub previous: Option<String>,
    /// Who committed this generation. Earlier releases did not record it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub author: Option<Author>,
    pub secrets: ClusterSecrets,
    /// Where the hosts have their engines from; `None`: from the distribution's packages.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub engines: Option<crate::engines::ImageSet>,
    /// Hosts of the file that were taken out of the cluster since: another file may do without them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub left: Vec<String>,
    /// Hosts that are being taken out: what was begun is to be brought to its end.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub leaving: Vec<String>,
    /// Hosts that were removed and are still trusted, until the replacement of the authorities has begun.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub lost: Vec<String>,
    /// Hosts of the file that have not yet been prepared for their new name or address.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub moves: Vec<crate::relocation::HostMove>,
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
    /// Milliseconds since 1970 by the operator's clock.
    pub at_ms: i64,
}

/// Generated once per cluster. Travels only inside frames, rests only in root's files of mode 0600.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ClusterSecrets {
    /// The root certificate, PEM; its key stays with the operator. While the authorities are replaced, others that are
    /// accepted follow it.
    pub root_certificate: String,
    pub intermediate_certificate: String,
    pub intermediate_key: Secret,
    /// Takes the place of the intermediate once every host accepts its root.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next_authority: Option<Authority>,
    /// The former authorities have gone from here, and no run has yet taken them from all hosts.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub forgetting: bool,
    /// Since a host has left a cluster whose servers are trusted outside.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub outside: Option<Outside>,
    /// Those of [Kubernetes' authorities](crate::kubernetes::AUTHORITIES) that the next replacement is to take in.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub exposed: BTreeSet<String>,
    /// Account name → password.
    pub passwords: BTreeMap<String, Secret>,
    /// Where the file asks for backups.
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
        let of_outside = outside.iter().flat_map(|outside| outside.next.iter().chain([&outside.intermediate]));
        values.extend(next_authority.iter().chain(of_outside).map(|authority| &authority.key));
        values.extend(passwords.values());
        if let Some(BackupSecrets { identity, access_key, secret_key, cluster: _, inherited: _ }) = backup {
            values.extend(access_key.iter().chain(secret_key).chain([identity]));
        }
        values
    }
}

/// An authority that issues certificates.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Authority {
    /// PEM.
    pub certificate: String,
    pub key: Secret,
}

/// A former root of the cluster, which goes on standing for what clients outside are shown.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Outside {
    /// PEM.
    pub root: String,
    pub intermediate: Authority,
    /// Takes the place of the intermediate once every host accepts it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next: Option<Authority>,
    /// PEM: what the cluster's own hosts trust of these servers. The first stands for the intermediate.
    pub accepted: String,
    /// A host has left that had the intermediate's key, or one that was issued by it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub exposed: bool,
    /// Such a host was lost during a replacement that leaves them: they go with the one after it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub lost: bool,
    /// They go with the replacement of the authorities that is under way, or else with the next one.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub ends: bool,
}

/// What backups need. Only the control hosts and the operators have the key that opens them.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct BackupSecrets {
    /// The private key (age, X25519).
    pub identity: Secret,
    /// Which cluster this is, among those that had its name: backups of others are left alone.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cluster: Option<String>,
    /// The key was an earlier cluster's, whose backups it opens as well.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub inherited: bool,
    /// Of an S3-compatible store.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub access_key: Option<Secret>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub secret_key: Option<Secret>,
}

/// What a host keeps of its cluster, and how far it was brought to it.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct HostRecord {
    /// Control hosts only.
    pub state: Option<ClusterState>,
    #[serde(default)]
    pub progress: Progress,
    #[serde(default)]
    pub maintenance: Maintenance,
    /// Of the image that its engines come from, if they do.
    #[serde(default)]
    pub image: Option<crate::engines::Condition>,
}

/// How far a host was brought, by its own notes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Progress {
    /// The newest generation of the file of which everything was done here; `None` where nobody has noted one yet.
    #[serde(default)]
    pub generation: Option<u64>,
    /// A run that began here and did not come to the end of its steps.
    #[serde(default)]
    pub begun: Option<Begun>,
}

/// A run that was begun, as each host notes it before the first step.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Begun {
    pub run: String,
    /// Such as `root@operator (pid 4711)`.
    pub holder: String,
    /// The generation of the file that it brings about.
    pub generation: u64,
    /// Milliseconds since 1970 by the operator's clock.
    pub at_ms: i64,
    /// What it was to do on this host; as an answer, what of it is still to be done.
    pub steps: Vec<String>,
    /// Whether it has the run lock now.
    #[serde(default)]
    pub under_way: bool,
}

/// One line of a journal: an intent, or the result of one.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct JournalEntry {
    pub run: String,
    /// Such as `etcd/node1/run`.
    pub step: String,
    /// Milliseconds since 1970 by the writer's clock.
    pub at_ms: i64,
    pub outcome: Outcome,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Outcome {
    Intent,
    Done,
    Failed(String),
    /// A later run came to its end without needing the step again.
    Superseded,
}

//! Node labels and taints, manifests and user kubeconfigs.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use serde::{Deserialize, Serialize};

/// The labels and taints of a node that come from the cluster file.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct NodeLabels {
    pub labels: BTreeMap<String, String>,
    pub taints: BTreeSet<Taint>,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Taint {
    pub key: String,
    #[serde(default)]
    pub value: String,
    pub effect: String,
}

/// In the notation of `kubectl taint`.
impl fmt::Display for Taint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let separator = if self.value.is_empty() { "" } else { "=" };
        write!(f, "{}{separator}{}:{}", self.key, self.value, self.effect)
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ObservedLabels {
    /// As last applied.
    pub recorded: NodeLabels,
    /// The part of `recorded` that the node still has.
    pub present: NodeLabels,
}

/// The objects of the manifests that have changed.
#[derive(Default, Serialize, Deserialize)]
pub struct ManifestUpdate {
    /// By path in the cluster file.
    pub digests: BTreeMap<String, String>,
    /// In the order in which they are applied.
    pub batches: Vec<ManifestBatch>,
}

/// The input of one `kubectl apply`.
#[derive(Serialize, Deserialize)]
pub struct ManifestBatch {
    /// The file, for error messages.
    pub source: String,
    /// The batch may contain a Secret, whose values an error of the API server could quote.
    pub confidential: bool,
    pub text: String,
}

/// A kubeconfig for one user. Its permissions come from a role binding for a group that only its certificate has.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct AccessGrant {
    pub id: String,
    pub user: String,
    /// A ClusterRole.
    pub role: String,
    /// `None`: all namespaces.
    pub namespace: Option<String>,
    pub expires_ms: i64,
}

impl AccessGrant {
    /// The name of its group and of its role binding.
    pub fn group(&self) -> String {
        format!("quorate:kubeconfig:{}", self.id)
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum AccessRequest {
    List,
    /// Creates a grant. Its `certificate` later shows whether it has expired, or is from a former CA.
    Grant {
        grant: AccessGrant,
        certificate: String,
    },
    Revoke {
        id: String,
    },
}

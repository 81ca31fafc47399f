//! The observed state of a node and of the Kubernetes API.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use super::{Addons, Master, ObservedLabels, Release, Roles};
use crate::encryption::EncryptionFacts;

/// What a host has of Kubernetes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct NodeFacts {
    /// A file of a Kubernetes that somebody else has set up.
    pub foreign: Option<String>,
    /// The name that it has as a node.
    pub name: Option<String>,
    pub releases: Vec<Release>,
    /// The versions of etcd and containerd, if they run from upstream releases.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub upstream: BTreeMap<crate::upstream::Project, String>,
    /// The version that the kubelet's unit runs.
    pub kubelet: Option<String>,
    pub kubelet_runs: bool,
    /// A change of that version was begun and not ended.
    pub switching: bool,
    /// The kubelet's certificates are good for a while.
    pub enrolled: bool,
    /// The kubelet was set up by an earlier release, and serves a certificate that cannot be verified.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub self_signed: bool,
    /// What the control plane was last written as.
    pub master: Option<Master>,
    /// It was seen to run so, its manifests are unchanged and no certificate is due.
    pub whole: bool,
    #[serde(default, skip_serializing_if = "EncryptionFacts::is_empty")]
    pub encryption: EncryptionFacts,
    /// Equal on masters that have the same authorities.
    #[serde(default)]
    pub authorities: String,
    /// Its API servers have had another authority, or are getting one.
    #[serde(default)]
    pub replaced: bool,
    /// On a master whose API server answers.
    pub cluster: Option<ApiFacts>,
}

/// What Kubernetes says of itself.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ApiFacts {
    pub addons: Option<Addons>,
    pub roles: BTreeMap<String, Roles>,
    /// By node, for all registered nodes.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub labels: BTreeMap<String, ObservedLabels>,
    /// The digests of the applied manifests, by their paths in the cluster file.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub manifests: BTreeMap<String, String>,
    /// [`ETCD_SECRET`](super::ETCD_SECRET) is good, or the operator's own.
    #[serde(default)]
    pub etcd_secret: bool,
    /// The DaemonSet of [`Work::NetworkProbe`](super::Work::NetworkProbe) does not exist.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub lacks_network_probe: bool,
    /// By name, each with its provisioner.
    #[serde(default)]
    pub storage_classes: BTreeMap<String, String>,
    /// Those of them that Quorate has made.
    #[serde(default)]
    pub own_classes: BTreeSet<String>,
    /// The volumes of [`PROVISIONER`](super::PROVISIONER), by the path at which they expect the shared storage.
    #[serde(default)]
    pub volumes: BTreeMap<String, Vec<String>>,
    /// The claims, as `NAMESPACE/NAME`, of `ReadWriteOnce` volumes that an earlier release created without fencing.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unfenced_claims: Vec<String>,
    /// Servers in pods are still told to accept an authority that has gone.
    #[serde(default)]
    pub former_authorities: bool,
    /// The key with which all Secrets were last rewritten.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub encrypted_with: Option<String>,
    /// [`Work::TellPods`](super::Work::TellPods) is due.
    #[serde(default)]
    pub untold_pods: bool,
    /// [`Work::RestartPods`](super::Work::RestartPods) is due.
    #[serde(default)]
    pub outdated_pods: bool,
    /// By version, the nodes whose kubelet has it.
    pub kubelets: BTreeMap<String, BTreeSet<String>>,
}

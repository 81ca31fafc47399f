//! The observed state of a node and of the Kubernetes API.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use super::{Addons, ControlPlaneNode, ObservedLabels, Release, Roles};
use crate::encryption::EncryptionFacts;

/// The state of Kubernetes on a host.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct NodeFacts {
    /// A file from a Kubernetes installation that Quorate did not set up.
    pub foreign: Option<String>,
    /// The host's node name.
    pub name: Option<String>,
    pub releases: Vec<Release>,
    /// The versions of etcd and containerd, if they run from upstream releases.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub upstream: BTreeMap<crate::upstream::Project, String>,
    /// The version that the kubelet's unit runs.
    pub kubelet: Option<String>,
    pub kubelet_runs: bool,
    /// A change of the kubelet's version has started, but not finished.
    pub switching: bool,
    /// The kubelet's certificates are valid, and do not expire soon.
    pub enrolled: bool,
    /// The kubelet was set up by an earlier release, and serves a certificate that cannot be verified.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub self_signed: bool,
    /// The control plane configuration that was last written.
    pub master: Option<ControlPlaneNode>,
    /// The control plane was seen running with `master`, its manifests are unchanged, and no certificate is due for
    /// renewal.
    pub whole: bool,
    #[serde(default, skip_serializing_if = "EncryptionFacts::is_empty")]
    pub encryption: EncryptionFacts,
    /// A fingerprint of the CAs: equal on control plane nodes that have the same ones.
    #[serde(default)]
    pub authorities: String,
    /// The API servers' CA has been rotated, or is being rotated.
    #[serde(default)]
    pub replaced: bool,
    /// Set on a control plane node whose API server answers.
    pub cluster: Option<ApiFacts>,
}

/// The state that the Kubernetes API reports.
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
    /// [`ETCD_SECRET`](super::ETCD_SECRET) is valid, or is managed by the operator.
    #[serde(default)]
    pub etcd_secret: bool,
    /// The DaemonSet of [`super::NodeOperation::NetworkProbe`] does not exist.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub lacks_network_probe: bool,
    /// The provisioner of each storage class, by name.
    #[serde(default)]
    pub storage_classes: BTreeMap<String, String>,
    /// The storage classes that Quorate created.
    #[serde(default)]
    pub own_classes: BTreeSet<String>,
    /// The volumes of [`PROVISIONER`](super::PROVISIONER), by the path at which they expect the shared storage.
    #[serde(default)]
    pub volumes: BTreeMap<String, Vec<String>>,
    /// The claims, as `NAMESPACE/NAME`, of `ReadWriteOnce` volumes that an earlier release created without fencing.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unfenced_claims: Vec<String>,
    /// Servers in pods are still configured to trust a retired CA.
    #[serde(default)]
    pub former_authorities: bool,
    /// The key with which all Secrets were last rewritten.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub encrypted_with: Option<String>,
    /// Pods still get the previous CA or tokens, so [`super::NodeOperation::TellPods`] is due.
    #[serde(default)]
    pub untold_pods: bool,
    /// Pods have read a CA or token before its rotation, so [`super::NodeOperation::RestartPods`] is due.
    #[serde(default)]
    pub outdated_pods: bool,
    /// The nodes by kubelet version.
    pub kubelets: BTreeMap<String, BTreeSet<String>>,
}

//! The operations that the helper performs on a node.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

use secret::Secret;
use serde::{Deserialize, Serialize};

use super::{Addons, ControlPlaneNode, ETCD_SECRET, NodeLabels, Release, Roles, Suspension, Taint};
use crate::encryption::WriteKey;
use crate::resource::IssuedCertificate;

/// An operation on a node. Each one first checks how far an earlier attempt got.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum NodeOperation {
    /// Downloads binaries and images, without affecting anything that is running.
    Fetch { release: Release, from: String },
    /// The kubelet gets a client certificate and a serving certificate.
    Enrol {
        node: String,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        address: Option<IpAddr>,
        /// Nodes restart their kubelets one at a time.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        rolling: bool,
        /// The serving certificate. Set only when sent to a host, never in a plan.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        serving: Option<IssuedCertificate>,
        /// Set only when sent to a host, never in a plan.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        issued: Option<IssuedCertificate>,
    },
    /// Registers a new node at the endpoint, `HOST:PORT`, before its kubelet starts.
    Register {
        node: String,
        endpoint: String,
        roles: Roles,
        #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
        taints: BTreeSet<Taint>,
    },
    /// Through a control plane node: a node gets these labels and taints instead of those that were last applied.
    Labels { node: String, wanted: NodeLabels },
    /// Through a control plane node: applies manifests, by their paths in the cluster file.
    Manifests {
        apply: Vec<String>,
        /// No longer in the cluster file. Their objects stay.
        forget: Vec<String>,
        /// A [`ManifestUpdate`](super::ManifestUpdate) as JSON. Set only when sent to a host, never in a plan.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        update: Option<Secret>,
    },
    /// Runs the control plane with this configuration. `restarts` is set if one is already running.
    Master {
        master: ControlPlaneNode,
        restarts: bool,
        #[serde(default)]
        write_key: WriteKey,
    },
    /// Through a control plane node: rewrites all Secrets with this key, and purges their old versions from etcd.
    EncryptSecrets { key: String },
    /// Starts the control plane on an additional node of a new cluster, and registers the node. Does not wait for its
    /// API server.
    Join { master: ControlPlaneNode },
    /// Waits until the control plane that [`Self::Join`] started is ready.
    Joined,
    /// After containerd has changed: waits for the control plane, whose pods the kubelet may have to restart.
    AwaitControlPlane,
    /// The kubelet changes to this version.
    Kubelet { version: String, drain: bool },
    /// Through a control plane node. With `ready`, it waits for the nodes, so that the CoreDNS pods spread across them.
    Addons { addons: Addons, nodes: BTreeMap<String, Roles>, ready: bool },
    /// Through a control plane node: every node runs an idle pod of this image, for [`Check::PodNetwork`](super::Check::PodNetwork).
    NetworkProbe { image: String },
    /// Through a control plane node: stores a certificate for Kubernetes' etcd in the Secret [`ETCD_SECRET`].
    EtcdSecret,
    /// Through a control plane node: creates a storage class of [`PROVISIONER`](super::PROVISIONER).
    StorageClass { name: String },
    /// Through a control plane node: removes a class that [`Self::StorageClass`] created. Its volumes stay.
    NoStorageClass { name: String },
    /// Through a control plane node: removes retired CAs from the client CA list that servers in pods use.
    ForgetAuthorities,
    /// Through a control plane node: updates the CA and the tokens that pods get for the API to the current CA and key.
    TellPods,
    /// Through a control plane node: recreates the pods that read a CA or a token before it was rotated.
    RestartPods,
    /// Deletes the kubelet's certificate, whose CA is about to be replaced.
    Unenrol { node: String },
    /// Stops the kubelet and Kubernetes' own pods until the next run, because their view of etcd is about to become
    /// invalid.
    Halt { node: String },
    /// The node stops all pods, and its kubelet cannot start until [`Self::Resume`].
    Suspend { node: String, suspension: Suspension },
    /// Ends a [`Self::Suspend`], so that the next run may start the kubelet.
    Resume { node: String },
    /// The node stops all pods, and drops its certificates and its bridge. A control plane node records `master`, which
    /// the next run starts.
    Readdress { node: String, master: Option<ControlPlaneNode> },
    /// Through a control plane node: drains and deletes a node.
    Leave { node: String },
}

impl NodeOperation {
    /// The resource key that a plan shows.
    pub fn key(&self) -> String {
        match self {
            Self::Fetch { release, .. } => format!("kubernetesRelease:{}", release.version),
            Self::Enrol { node, .. } => format!("kubeletCertificate:{node}"),
            Self::Register { node, .. } => format!("kubernetesNode:{node}"),
            Self::Labels { node, .. } => format!("kubernetesLabelsAndTaints:{node}"),
            Self::Manifests { apply, forget, .. } => {
                format!("kubernetesManifests:{}", [&apply[..], forget].concat().join(","))
            }
            Self::Master { master, .. } | Self::Join { master } => format!("controlPlane:{}", master.version),
            Self::EncryptSecrets { key } => format!("kubernetesEncryption:{key}"),
            Self::Joined => "controlPlaneReady:own".to_owned(),
            Self::AwaitControlPlane => "controlPlaneReady:afterContainerd".to_owned(),
            Self::Kubelet { version, .. } => format!("kubelet:{version}"),
            Self::Addons { .. } => "kubernetesAddons:kube-system".to_owned(),
            Self::NetworkProbe { .. } => "kubernetesNetworkProbe:kube-system".to_owned(),
            Self::EtcdSecret => format!("kubernetesSecret:{}", ETCD_SECRET.join("/")),
            Self::StorageClass { name } => format!("kubernetesStorageClass:{name}"),
            Self::NoStorageClass { name } => format!("kubernetesStorageClassEnd:{name}"),
            Self::ForgetAuthorities => "kubernetesFormerAuthorities:kube-system".to_owned(),
            Self::TellPods => "kubernetesTokens:all".to_owned(),
            Self::RestartPods => "kubernetesOutdatedPods:all".to_owned(),
            Self::Unenrol { node } => format!("kubeletCertificateEnd:{node}"),
            Self::Halt { node } => format!("kubernetesHalt:{node}"),
            Self::Suspend { node, .. } => format!("kubernetesSuspend:{node}"),
            Self::Resume { node } => format!("kubernetesResume:{node}"),
            Self::Readdress { node, .. } => format!("kubernetesNodeAddress:{node}"),
            Self::Leave { node } => format!("kubernetesLeave:{node}"),
        }
    }
}

//! The operations that the helper performs on a node.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

use secret::Secret;
use serde::{Deserialize, Serialize};

use super::{Addons, ETCD_SECRET, Master, NodeLabels, Release, Roles, Suspension, Taint};
use crate::encryption::WriteKey;
use crate::resource::Issued;

/// Something that is done on a node. Each looks first how far an earlier attempt came.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum Work {
    /// Programs and images come; nothing that runs takes them up.
    Fetch { release: Release, from: String },
    /// The kubelet gets a client certificate and a serving certificate.
    Enrol {
        node: String,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        address: Option<IpAddr>,
        /// Nodes restart their kubelets one at a time.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        rolling: bool,
        /// Filled in like `issued`.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        serving: Option<Issued>,
        /// Filled in on the way to a host; never part of a plan.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        issued: Option<Issued>,
    },
    /// A new node makes itself known at the endpoint, `HOST:PORT`, before its kubelet starts.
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
        /// A [`ManifestUpdate`](super::ManifestUpdate) as JSON. Filled in on the way to a host; never part of a plan.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        update: Option<Secret>,
    },
    /// The control plane comes to run so. `restarts`: one runs already.
    Master {
        master: Master,
        restarts: bool,
        #[serde(default)]
        write_key: WriteKey,
    },
    /// Through a control plane node: rewrites all Secrets with this key, and purges their old versions from etcd.
    EncryptSecrets { key: String },
    /// A further master of a new cluster gets its control plane, and becomes a node. Its API server is not waited for.
    Join { master: Master },
    /// That one comes to be ready.
    Joined,
    /// After containerd has changed: waits for the control plane, whose pods the kubelet may have to restart.
    AwaitControlPlane,
    /// The kubelet changes to this version.
    Kubelet { version: String, drain: bool },
    /// Through a master. `ready`: the nodes are waited for, so that CoreDNS' pods spread over them.
    Addons { addons: Addons, nodes: BTreeMap<String, Roles>, ready: bool },
    /// Through a control plane node: every node runs an idle pod of this image, for [`Check::PodNetwork`](super::Check::PodNetwork).
    NetworkProbe { image: String },
    /// Through a master: the Secret [`ETCD_SECRET`] gets a certificate for Kubernetes' etcd.
    EtcdSecret,
    /// Through a master: there is a class of [`PROVISIONER`](super::PROVISIONER) with this name.
    StorageClass { name: String },
    /// Through a master: one that was made so is removed. Its volumes stay.
    NoStorageClass { name: String },
    /// Through a master: the servers in pods are told of no authority that the masters do not accept.
    ForgetAuthorities,
    /// Through a master: what pods are given to speak to the API comes to be of its present authority and key.
    TellPods,
    /// Through a master: the pods that have read something before it was replaced are recreated.
    RestartPods,
    /// The kubelet gives up its certificate, whose authority is about to be replaced.
    Unenrol { node: String },
    /// The kubelet and Kubernetes' own pods end, until the next run: what they have seen of its etcd will be untrue.
    Halt { node: String },
    /// The node stops all pods, and its kubelet cannot start until [`Self::Resume`].
    Suspend { node: String, suspension: Suspension },
    /// The next run may start the kubelet.
    Resume { node: String },
    /// The node stops all pods, and drops its certificates and its bridge. A control plane node records `master`, which
    /// the next run starts.
    Readdress { node: String, master: Option<Master> },
    /// Through a master: a node is drained and forgotten.
    Leave { node: String },
}

impl Work {
    /// As a plan shows it.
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

//! The desired configuration of a node, a control plane and the add-ons.

use std::collections::BTreeMap;
use std::net::{IpAddr, SocketAddr};

use serde::{Deserialize, Serialize};

/// A node's own settings.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Node {
    pub name: String,
    pub drain_s: u64,
    /// With the bridge network: the address range of all pods.
    pub pods: Option<String>,
    /// With the bridge network: each other node's pod range, with that node's address.
    pub routes: BTreeMap<String, IpAddr>,
    /// The API servers on other nodes.
    pub other_masters: Vec<SocketAddr>,
    /// On a control plane node: the address of each node, for which its kubelet may request a serving certificate.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub kubelets: BTreeMap<String, IpAddr>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub proxy: Option<Proxy>,
    /// With a storage class: where the shared storage is mounted.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub storage: Option<String>,
}

/// The HTTP proxy for downloading binaries and images.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Proxy {
    pub url: String,
    /// The domains (with their subdomains), addresses and networks that bypass the proxy.
    pub except: Vec<String>,
}

impl Proxy {
    /// The environment variables that Go programs read.
    pub fn environment(&self) -> [String; 3] {
        let Self { url, except } = self;
        [format!("HTTP_PROXY={url}"), format!("HTTPS_PROXY={url}"), format!("NO_PROXY={}", except.join(","))]
    }
}

/// The complete configuration of a node's control plane. Any change restarts it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ControlPlaneNode {
    pub cluster: String,
    pub version: String,
    /// kubeadm's configuration.
    pub kubeadm: String,
    #[serde(default, skip_serializing_if = "FailoverTiming::is_default")]
    pub failover: FailoverTiming,
    /// The node's own API server.
    pub address: SocketAddr,
    /// The endpoint for clients, as `HOST:PORT`.
    pub endpoint: String,
    /// Names and addresses of the API server.
    pub subjects: Vec<String>,
    /// Names and addresses of the etcd member; the first is its common name. Empty if the cluster's etcd is shared.
    pub etcd_subjects: Vec<String>,
    /// The files that flags refer to, by path. They are written and rolled back together with the manifests.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub files: BTreeMap<String, String>,
    /// The operator's host paths that the pods mount.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub mounts: Vec<String>,
}

impl ControlPlaneNode {
    pub fn shares_etcd(&self) -> bool {
        self.etcd_subjects.is_empty()
    }
}

/// How soon the pods of a lost node are replaced. The default describes a cluster from an earlier release.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct FailoverTiming {
    /// `None`: Kubernetes' defaults.
    pub seconds: Option<u64>,
    /// The cluster was created with fast failover, which then applies without a key in the cluster file.
    pub fast_by_default: bool,
}

impl FailoverTiming {
    fn is_default(&self) -> bool {
        *self == Self::default()
    }
}

/// The cluster-wide objects: kube-proxy, CoreDNS, the network plugin and RBAC rules.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Addons {
    /// The lines of kubeadm's configuration that they depend on.
    pub kubeadm: String,
    pub manifest: Option<String>,
}

/// A node's roles, according to its labels and its taint.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Roles {
    pub master: bool,
    pub worker: bool,
}

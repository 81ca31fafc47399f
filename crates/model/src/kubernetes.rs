//! Kubernetes as Quorate deploys it: control hosts are control plane nodes, and compute hosts are workers.

use std::collections::BTreeMap;
use std::net::{IpAddr, Ipv4Addr};
use std::ops::RangeInclusive;

use ipnet::Ipv4Net;
use serde::{Deserialize, Serialize};

use crate::backup::Snapshots;
use crate::control_plane::ControlPlane;
use crate::manifest::Manifest;
use crate::platform::{Platform, PlatformKind};
use crate::types::{Cluster, Host, Role};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Kubernetes {
    pub minor: u32,
    pub patch: u32,
    /// A URL or a directory on the hosts, with binaries in the layout of the official releases. `None`: the bootstrap
    /// pair, or otherwise the official downloads.
    pub programs: Option<String>,
    #[serde(default, skip_serializing_if = "crate::Upstream::is_empty")]
    pub upstream: crate::Upstream,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub registries: Vec<crate::ImageRegistry>,
    pub image_repository: String,
    pub plugin: NetworkPlugin,
    pub pods: Ipv4Net,
    pub services: Ipv4Net,
    /// How long a drain waits for disruption budgets and for pods to terminate.
    pub drain_s: u64,
    /// The time within which the pods of a lost node are replaced, if the file sets it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub failover_s: Option<u64>,
    /// The HTTP proxy, as `http://HOST:PORT`.
    pub proxy: Option<String>,
    /// Domains, addresses and networks that bypass the proxy.
    pub no_proxy: Vec<String>,
    /// Map from a registry to the mirror that is tried first.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub mirrors: BTreeMap<String, String>,
    /// Whether Kubernetes uses the cluster's etcd instead of a dedicated one.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub shares_etcd: bool,
    #[serde(default, skip_serializing_if = "ControlPlane::is_default")]
    pub control_plane: ControlPlane,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub backup: Option<Snapshots>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub storage_class: Option<String>,
    /// Fields of the KubeletConfiguration that replace Quorate's defaults.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub kubelet: BTreeMap<String, serde_json::Value>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub manifests: Vec<Manifest>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub install: Option<crate::Install>,
    /// Whether workers expose the Kubernetes etcd on their loopback interface.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub etcd_proxy: bool,
    /// Whether that proxy is etcd's grpc-proxy.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub grpc_proxy: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum NetworkPlugin {
    /// A bridge on each node, and routes between them.
    Bridge,
    /// The operator's manifest: a URL, or a path on the control plane nodes.
    Manifest(String),
    /// The operator installs the plugin.
    None,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Taint {
    pub key: String,
    pub value: String,
    pub effect: String,
}

/// Whether Kubernetes accepts this text as the value of a label or taint.
pub fn is_label_value(text: &str) -> bool {
    const SEPARATORS: [char; 3] = ['-', '_', '.'];
    let is_allowed = |c: char| c.is_ascii_alphanumeric() || SEPARATORS.contains(&c);
    text.len() <= 63 && text.chars().all(is_allowed) && text.trim_matches(SEPARATORS) == text
}

impl Kubernetes {
    /// The supported minor versions.
    pub const MINORS: RangeInclusive<u32> = 20..=37;
    pub const PORT: u16 = 6443;
    pub const KUBELET_PORT: u16 = 10250;
    pub const CONTROLLER_MANAGER_PORT: u16 = 10257;
    pub const SCHEDULER_PORT: u16 = 10259;
    /// The pod failover time of new clusters, which is also the minimum.
    pub const DEFAULT_FAILOVER_S: u64 = 60;
    /// The official sources of the Kubernetes binaries and images.
    pub const BINARIES_URL: &str = "https://dl.k8s.io/release";
    pub const DEFAULT_IMAGE_REPOSITORY: &str = "registry.k8s.io";

    /// The roles of the hosts that run pods. Rainbond's gateways and builders are pods too.
    pub fn worker_roles(platform: Option<Platform>) -> &'static [Role] {
        if platform.is_some_and(|platform| platform.kind == PlatformKind::Rainbond) {
            &[Role::Compute, Role::Gateway, Role::Build]
        } else {
            &[Role::Compute]
        }
    }

    /// The worker roles and the `control` role.
    pub fn node_roles(platform: Option<Platform>) -> Vec<Role> {
        [&[Role::Control], Self::worker_roles(platform)].concat()
    }

    /// The version in the form `v1.34.3`.
    pub fn version(&self) -> String {
        format!("v1.{}.{}", self.minor, self.patch)
    }

    /// A node's pod subnet with the bridge plugin. It derives from the node's address, so adding or removing other
    /// hosts does not change it.
    pub fn pod_subnet(&self, node: IpAddr) -> Option<Ipv4Net> {
        let IpAddr::V4(node) = node else { return None };
        let index = node.to_bits() % (1 << 24u8.checked_sub(self.pods.prefix_len())?);
        Ipv4Net::new(Ipv4Addr::from_bits(self.pods.network().to_bits() + (index << 8)), 24).ok()
    }

    /// The service IP at a fixed offset in the service network: 1 is the Kubernetes API, 10 is DNS.
    pub fn service_ip(&self, offset: u32) -> Ipv4Addr {
        Ipv4Addr::from_bits(self.services.network().to_bits() + offset)
    }
}

impl Cluster {
    /// Whether Kubernetes keeps its data in the cluster's etcd.
    pub fn shares_etcd(&self) -> bool {
        self.kubernetes.as_ref().is_some_and(|kubernetes| kubernetes.shares_etcd)
    }

    /// The control plane nodes; empty if Quorate does not deploy Kubernetes.
    pub fn control_plane_nodes(&self) -> Vec<&Host> {
        if self.kubernetes.is_some() { self.with_role(Role::Control) } else { vec![] }
    }

    /// The nodes that run user pods. If no host has a worker role, these are the control plane nodes.
    pub fn workers(&self) -> Vec<&Host> {
        let workers: Vec<_> = self.nodes().into_iter().filter(|host| self.runs_pods(host)).collect();
        if workers.is_empty() { self.control_plane_nodes() } else { workers }
    }

    /// Control plane nodes and workers.
    pub fn nodes(&self) -> Vec<&Host> {
        let is_node = |host: &&Host| host.roles.contains(&Role::Control) || self.runs_pods(host);
        self.hosts.iter().filter(|_| self.kubernetes.is_some()).filter(is_node).collect()
    }

    fn runs_pods(&self, host: &Host) -> bool {
        Kubernetes::worker_roles(self.platform).iter().any(|role| host.roles.contains(role))
    }
}

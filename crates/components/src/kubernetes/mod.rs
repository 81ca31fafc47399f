//! Kubernetes, deployed in this order: node prerequisites, the control plane, the kubelets, and the add-ons.
//!
//! Its CAs are cluster secrets, so all control plane nodes are built alike from the cluster file: none is special, and
//! no host needs a token. kubeadm generates the manifests and add-ons of its own release.

pub(crate) mod addons;
pub mod authorities;
pub(crate) mod balancer;
mod bundle_images;
mod configuration;
mod control_plane;
pub(crate) mod control_plane_nodes;
mod cpu_weights;
pub mod encryption;
mod failover;
pub(crate) mod grpc_proxy;
mod host_network;
mod image;
mod joining;
pub(crate) mod kubelet;
mod kubelet_certificates;
mod kubelet_settings;
mod labels;
pub(crate) mod manifests;
mod nodes;
mod pod_network;
mod readdress;
mod registries;
pub(crate) mod runtime;
mod skew;
pub(crate) mod upgrade_path;
pub(crate) mod upstream;
mod volumes;

use crate::shared::ids;

pub use crate::shared::ids::{KUBE_ETCD as ETCD, KUBERNETES as ID};
pub use balancer::BALANCER;
pub use bundle_images::unmirrored_registries;
pub use configuration::{endpoint, kubeconfig};
pub use control_plane_nodes::HEALTH_PORTS;
pub use host_network::NETWORK_MANAGER_CONFIG;
pub use kubelet::{HEALTH_ADDRESS as KUBELET_HEALTH, PORT as KUBELET_PORT};

pub const COMPONENTS: [&str; 8] = [
    ids::CONTAINERD,
    ids::KUBE_BALANCER,
    ids::KUBE_ETCD,
    ID,
    ids::KUBELET,
    ids::KUBE_ADDONS,
    ids::KUBE_SNAPSHOTS,
    ids::KUBE_ETCD_PROXY,
];

//! The directories and ports of MariaDB, etcd, Kubernetes and NFS, which a cluster file must not use. Components import
//! the same constants, so validation and deployment agree.

use std::path::Path;

pub const DATABASE_DATA_DIR: &str = "/var/lib/mysql";
/// etcd's data: the default directory, and the one used alongside another etcd. kubeadm requires an empty
/// `/var/lib/etcd`, and `kubeadm reset` wipes it.
pub const ETCD_DATA_DIRS: [&str; 2] = ["/var/lib/etcd/quorate", "/var/lib/quorate-etcd/quorate"];
/// The data of the Kubernetes etcd.
pub const KUBE_ETCD_DATA_DIR: &str = "/var/lib/quorate-kube-etcd/quorate";
pub const KUBELET_DATA_DIR: &str = "/var/lib/kubelet";
pub const CONTAINERD_DATA_DIR: &str = "/var/lib/containerd";
/// A host stores container images in the first of these directories that exists.
pub const IMAGE_DIRECTORIES: [&str; 3] = ["/var/lib/docker", CONTAINERD_DATA_DIR, "/var/lib"];

/// The client, peer, and health and metrics ports of the Kubernetes etcd.
pub const KUBE_ETCD_PORTS: [u16; 3] = [2479, 2480, 2481];
/// The loopback port on which every node reaches the ready API servers.
pub const KUBE_BALANCER_PORT: u16 = 6444;
/// The loopback port on which a worker's grpc-proxy reaches the members of the Kubernetes etcd.
pub const KUBE_PROXIED_ETCD_PORT: u16 = 2482;
pub const KUBELET_HEALTH_PORT: u16 = 10248;
pub const NFS_PORT: u16 = 2049;

/// The directories that belong to a member of any etcd.
pub(crate) fn etcd_directories() -> impl Iterator<Item = &'static str> {
    ETCD_DATA_DIRS.into_iter().chain([KUBE_ETCD_DATA_DIR]).filter_map(|data| Path::new(data).parent()?.to_str())
}

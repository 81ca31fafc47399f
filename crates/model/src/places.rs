//! The engines' directories and ports that a cluster file must keep clear of. Components take them from here, so what is
//! checked is what is deployed.

use std::path::Path;

/// MariaDB's data.
pub const DATABASE_DATA: &str = "/var/lib/mysql";
/// etcd's: as usual, and beside another etcd. kubeadm wants `/var/lib/etcd` empty, and its reset wipes it.
pub const ETCD_DATA: [&str; 2] = ["/var/lib/etcd/quorate", "/var/lib/quorate-etcd/quorate"];
/// Those of Kubernetes' etcd.
pub const KUBE_ETCD_DATA: &str = "/var/lib/quorate-kube-etcd/quorate";
pub const KUBELET_DATA: &str = "/var/lib/kubelet";
pub const CONTAINERD_DATA: &str = "/var/lib/containerd";
/// Where a host stores container images: the first of these that exists.
pub const IMAGE_DIRECTORIES: [&str; 3] = ["/var/lib/docker", CONTAINERD_DATA, "/var/lib"];

/// Of Kubernetes' etcd: for clients, for peers, and for its health and metrics.
pub const KUBE_ETCD_PORTS: [u16; 3] = [2479, 2480, 2481];
/// Where every node reaches the API servers that are ready, on its loopback.
pub const KUBE_BALANCER_PORT: u16 = 6444;
/// Where a worker's grpc-proxy reaches the members of that etcd, on its loopback.
pub const KUBE_PROXIED_ETCD_PORT: u16 = 2482;
pub const KUBELET_HEALTH_PORT: u16 = 10248;
pub const NFS_PORT: u16 = 2049;

/// The directories that belong to a member of any etcd.
pub(crate) fn of_etcd() -> impl Iterator<Item = &'static str> {
    ETCD_DATA.into_iter().chain([KUBE_ETCD_DATA]).filter_map(|data| Path::new(data).parent()?.to_str())
}

//! Paths and units on a node, and the names of objects in the cluster.

/// The kubelet's registry credentials, in Docker's format.
pub const REGISTRY_ACCOUNTS: &str = "/var/lib/kubelet/config.json";

/// A [`Node`](super::Node) as JSON.
pub const SETTINGS: &str = "/etc/quorate/kubernetes/node.json";
/// The API server's generated files, and the operator's `files` with one directory per component.
pub const GENERATED_FILES: &str = "/etc/kubernetes/generated";
pub const OPERATOR_FILES: &str = "/etc/kubernetes/files";
pub const ENCRYPTION_CONFIG: &str = "/etc/kubernetes/generated/encryption.json";
pub const AUDIT_LOGS: &str = "/var/log/kubernetes/audit";
pub const KUBELET: &str = "kubelet.service";
pub const NODE_DAEMON_UNIT: &str = "quorate-kube-keeper.service";
/// The kubeconfigs of a node's kubelet, and of root on a control plane node. kubeadm uses the same paths.
pub const KUBELET_CONFIG: &str = "/etc/kubernetes/kubelet.conf";
pub const ADMIN_CONFIG: &str = "/etc/kubernetes/admin.conf";
/// The kubelet's certificate and key, which it renews itself.
pub const KUBELET_IDENTITY: &str = "/var/lib/kubelet/pki/kubelet-client-current.pem";
pub const BRIDGE: &str = "quorate0";
/// The certificates of Kubernetes' etcd.
pub const ETCD_CERTIFICATES: &str = "/etc/quorate/kube-etcd";

/// Namespace and name of the Secret with which the Rainbond platform connects to Kubernetes' etcd (R517-10).
pub const ETCD_SECRET: [&str; 2] = ["rbd-system", "rbd-etcd-secret"];
/// The RBAC group of the kubeconfigs that Quorate issues. Unlike those of `system:masters`, its permissions can be
/// revoked.
pub const ADMINS: &str = "quorate:admins";

/// The storage class's provisioner, and the directory of its volumes on the shared storage.
pub const PROVISIONER: &str = "quorate.dev/shared-storage";
pub const VOLUMES: &str = "kube-volumes";

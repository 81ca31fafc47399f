//! Component identifiers, as they appear in steps, probes, rules and metrics. They must not change.

pub const NAMES: &str = "names";
pub const KERNEL: &str = "kernel";
pub const IDENTITY: &str = "identity";
pub const FIREWALL: &str = "firewall";
pub const SELINUX: &str = "selinux";
pub const TIME: &str = "time";
pub const AGENT: &str = "agent";
pub const NOTIFY: &str = "notify";
pub const CONSOLE: &str = "console";
pub const WATCHDOG: &str = "watchdog";
pub const LEFTOVERS: &str = "leftovers";
pub const OUTSIDE: &str = "outside";
pub const ETCD: &str = "etcd";
pub const KUBE_ETCD: &str = "kube-etcd";
pub const MARIADB: &str = "mariadb";
pub const GALERA: &str = "galera";
pub const ARBITRATOR: &str = "arbitrator";
pub const REPLICATION: &str = "replication";
pub const BALANCER: &str = "balancer";
pub const MAXSCALE: &str = "maxscale";
pub const EXTERNAL: &str = "external";
pub const BACKUP: &str = "backup";
pub const KUBE_SNAPSHOTS: &str = "kube-snapshots";
pub const FILES_BACKUP: &str = "files-backup";
pub const GATEWAY: &str = "gateway";
pub const LVS: &str = "lvs";
pub const VIP: &str = "vip";
pub const LINK: &str = "link";
pub const GLUSTERFS: &str = "glusterfs";
pub const MOUNT: &str = "mount";
pub const NFS: &str = "nfs";
pub const BOOTSTRAP: &str = "bootstrap";
pub const SOURCES: &str = "sources";
pub const CONTAINERD: &str = "containerd";
pub const KUBE_BALANCER: &str = "kube-balancer";
/// The control plane.
pub const KUBERNETES: &str = "kubernetes";
pub const KUBELET: &str = "kubelet";
pub const KUBE_ADDONS: &str = "kube-addons";
pub const KUBE_ETCD_PROXY: &str = "kube-etcd-proxy";
pub const PLATFORM: &str = "platform";
/// The platform that `apply` installs.
pub const RELEASE: &str = "release";
pub const COMPUTE: &str = "compute";
pub const LISTENERS: &str = "listeners";
pub const SERVICE: &str = "service";
pub const FENCE: &str = "fence";
/// The pseudo-component under which probes of published ports are reported.
pub const ENDPOINT: &str = "endpoint";

/// A service's name in rules, probes, alerts and drills.
pub fn service_leaf(name: &str) -> String {
    format!("{SERVICE}/{name}")
}

/// The name of a host's link to a service network in rules, probes, alerts and drills.
pub fn link_leaf(network: &str) -> String {
    format!("{LINK}/{network}")
}

//! The systemd units that a component other than their owner refers to.

pub const AGENT: &str = "quorate-agent.service";
/// Exists only during `quorate db import`, on the database hosts.
pub const IMPORT: &str = "quorate-import.service";
pub const TIME: &str = "quorate-time.service";
pub const BALANCER: &str = "haproxy.service";
/// A separate HAProxy, because the database's balancer ends its sessions with each reload.
pub const GATEWAY: &str = "quorate-gateway.service";
pub const BOOTSTRAP: &str = "quorate-bootstrap.service";
pub const ETCD: &str = "etcd.service";
pub const KEEPALIVED: &str = "keepalived.service";
pub const MARIADB: &str = "mariadb.service";
pub const CONTAINERD: &str = "containerd.service";
pub const KUBE_BALANCER: &str = "quorate-kube-balancer.service";
pub const KUBE_ETCD: &str = "quorate-kube-etcd.service";
pub const KUBE_ETCD_PROXY: &str = "quorate-kube-etcd-proxy.service";

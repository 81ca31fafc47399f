//! Kubernetes health checks, and the keys of their readings (the named values in a probe result).

use std::net::SocketAddr;

use serde::{Deserialize, Serialize};

/// Reading key: the version that a ready node's kubelet has reported to Kubernetes.
pub const KUBELET_VERSION: &str = "kubeletVersion";

/// Reading keys of [`Check::Quota`]. The values are in bytes.
pub const ETCD_SIZE: &str = "etcdSize";
pub const ETCD_QUOTA: &str = "etcdQuota";
pub const ETCD_QUOTA_WARNING_PERCENT: u64 = 80;

/// Reading keys of [`Check::PodNetwork`], each for a list of nodes separated by spaces: the peers that answered, those
/// that did not, and, if a DNS query failed, the nodes of the DNS servers.
pub const PEERS_REACHED: &str = "peersReached";
pub const PEERS_UNREACHED: &str = "peersUnreached";
pub const DNS_UNANSWERED: &str = "dnsUnanswered";
/// Reading key of [`Check::PodNetwork`]: set on a node that is ready, but whose probe pod is not.
pub const NO_PROBE_POD: &str = "noProbePod";
/// Reading key of [`Check::NoBlockedPods`]: some of the [unfenced PVCs](super::ApiFacts::unfenced_claims), if any.
pub const UNFENCED_CLAIMS: &str = "unfencedClaims";
/// Reading key of [`Check::NoBlockedPods`]: some of the lost nodes whose pods Kubernetes deliberately does not evict.
pub const EVICTION_WITHHELD: &str = "evictionWithheld";

/// A health check of one part of Kubernetes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum Check {
    /// The API server is ready, or has waited for etcd no longer than an election takes. Any account can run this
    /// check.
    Serves { address: SocketAddr },
    /// The API server is ready, and accepts a write.
    Writes { address: SocketAddr },
    /// The scheduler or the controller manager reports itself healthy.
    Healthy { program: String, port: u16 },
    /// The kubelet reports itself healthy.
    Kubelet { address: SocketAddr },
    /// The kubelet has been healthy for some seconds without a restart.
    KubeletStable { address: SocketAddr },
    /// How much of its quota etcd has used, by its metrics at this address. Never a failure.
    Quota { address: SocketAddr },
    /// A pod with this image is scheduled, and at least one node is ready. The pod is deleted immediately.
    Schedules { image: String },
    /// A pod of CoreDNS is ready.
    Resolves,
    /// This node's probe pod reaches those of other nodes, and resolves a name. The addresses are those of the DNS and API
    /// Services. Not ok if the pods cannot be listed; without readings if this node has no probe pod.
    PodNetwork { dns: SocketAddr, api: SocketAddr },
    /// This storage class exists, and no PVC waits long for a volume.
    Binds { class: String },
    /// No pod waits for a lost node to be tainted or fenced, or for a volume that another node holds.
    NoBlockedPods,
    /// Kubernetes reports this node as ready, as far as the API can be queried.
    Ready,
    /// Fails if this node waits for its network plugin while one of its host-network pods cannot start.
    NetworkPlugin,
    /// The API answers at the address of its service, so kube-proxy works on this node.
    Service { address: SocketAddr },
}

//! Health checks, and the names of their readings.

use std::net::SocketAddr;

use serde::{Deserialize, Serialize};

/// The reading of a node that is ready: what its kubelet has told Kubernetes.
pub const KUBELET_VERSION: &str = "kubeletVersion";

/// The readings of [`Check::Quota`], in bytes; and the share in percent from which it is told.
pub const ETCD_SIZE: &str = "etcdSize";
pub const ETCD_QUOTA: &str = "etcdQuota";
pub const ETCD_TIGHT: u64 = 80;

/// Readings of [`Check::PodNetwork`], each a list of nodes separated by spaces: the peers that answered, those that did not,
/// and, if a DNS query failed, the nodes of the DNS servers.
pub const PEERS_REACHED: &str = "peersReached";
pub const PEERS_UNREACHED: &str = "peersUnreached";
pub const DNS_UNANSWERED: &str = "dnsUnanswered";
/// A reading of [`Check::PodNetwork`] on a node that is ready, but whose probe pod is not.
pub const NO_PROBE_POD: &str = "noProbePod";
/// A reading of [`Check::NoBlockedPods`]: some of [`ApiFacts::unfenced_claims`](super::ApiFacts::unfenced_claims), if there are any.
pub const UNFENCED_CLAIMS: &str = "unfencedClaims";
/// A reading of [`Check::NoBlockedPods`]: some of the lost nodes whose pods Kubernetes deliberately does not evict.
pub const EVICTION_WITHHELD: &str = "evictionWithheld";

/// How one sees that a part of it works.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum Check {
    /// The API server is ready, or has waited for etcd no longer than an election takes. For any account.
    Serves { address: SocketAddr },
    /// It is ready, and takes a write.
    Writes { address: SocketAddr },
    /// The scheduler or the controller manager calls itself healthy.
    Healthy { program: String, port: u16 },
    /// The kubelet does.
    Kubelet { address: SocketAddr },
    /// The kubelet has been healthy for some seconds without a restart.
    KubeletStable { address: SocketAddr },
    /// How much of its quota etcd has used, by its metrics at this address. Never a failure.
    Quota { address: SocketAddr },
    /// A pod with this image is given a node, and some node is ready. The pod is deleted at once.
    Schedules { image: String },
    /// A pod of CoreDNS is ready.
    Resolves,
    /// This node's probe pod reaches those of other nodes, and resolves a name. The addresses are those of the DNS and API
    /// Services. Not ok if the pods cannot be listed; without readings if this node has no probe pod.
    PodNetwork { dns: SocketAddr, api: SocketAddr },
    /// This storage class is there, and no claim waits long for a volume.
    Binds { class: String },
    /// No pod waits for a lost node to be tainted or fenced, or for a volume that another node holds.
    NoBlockedPods,
    /// Kubernetes calls this node ready, as far as it can be asked.
    Ready,
    /// This node does not wait for its network plugin while one of its host-network pods fails to start.
    NetworkPlugin,
    /// The API answers at the address of its service, so kube-proxy has done its work on this node.
    Service { address: SocketAddr },
}

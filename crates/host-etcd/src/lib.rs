//! Accesses etcd through its JSON gateway (3.4 or later) with a cluster certificate: for probes, and for the database's
//! leases and records.
//!
//! The client tries the endpoint that answered last, and then the next one if there is no prompt reply. Reads and other
//! idempotent requests are retried on the next endpoint. Other requests are retried only if they certainly were not
//! sent, because a rejected second attempt would hide that the first succeeded.

mod client;
mod error;
pub mod integrity;
mod leadership;
mod membership;
mod probe;
mod purge;
mod readdress;
mod redirect;
mod reply;
mod retries;
pub mod snapshot;
mod txn;

pub use client::{Client, EndpointPreference};
pub use components::agent_config::EtcdAccess;
pub use error::EtcdError;
pub use membership::{change, change_kubernetes_etcd};
pub use probe::{member, members};
pub use purge::purge_history;
pub use reply::{Entry, Range, Status};
pub use txn::{Change, Compare, Txn, TxnOutcome};

fn settings() -> String {
    std::fs::read_to_string(components::ETCD_ENV_FILE).unwrap_or_default()
}

/// The endpoint and certificates of the local member of Quorate's etcd. Only root can use them.
pub fn local_access() -> EtcdAccess {
    components::etcd_access(&[components::etcd_local_address(&settings())])
}

/// The endpoint and certificates of the local member of the Kubernetes etcd, on a control plane node.
pub fn kubernetes_access() -> EtcdAccess {
    components::kube_etcd_access(&[([127, 0, 0, 1], components::reserved::KUBE_ETCD_PORTS[0]).into()])
}

/// The data directory of this host's own member.
fn data_dir() -> &'static std::path::Path {
    std::path::Path::new(components::etcd_local_data_dir(&settings()))
}

//! etcd, spoken to over its JSON gateway (as of 3.4) with a certificate of the cluster: for probes, for the database's
//! leases and records.
//!
//! Several endpoints are known; the one that answered last is asked first, and the next one when it does not answer
//! soon. A read, and whatever may be done twice, goes on to the next endpoint in any case. A change goes on only when
//! it certainly did not arrive: done twice, its second attempt would be refused and hide that the first succeeded.

mod answer;
mod client;
pub mod integrity;
mod leadership;
mod membership;
mod probe;
mod purge;
mod redirect;
mod relocation;
pub mod snapshot;
mod trouble;
mod txn;

pub use answer::{Entry, Range, Status};
pub use client::{Answering, Client};
pub use components::agent_config::Access;
pub use membership::{change, change_of_kubernetes};
pub use probe::{member, members};
pub use purge::purge_history;
pub use trouble::Trouble;
pub use txn::{Change, Compare, Swap, Txn};

fn settings() -> String {
    std::fs::read_to_string(components::ETCD_SETTINGS).unwrap_or_default()
}

/// The way to this host's own member, for root.
pub fn own() -> Access {
    components::etcd_access(&[components::etcd_own_address(&settings())])
}

/// The same to the member of Kubernetes' etcd, on a master.
pub fn of_kubernetes() -> Access {
    components::kube_etcd_access(&[([127, 0, 0, 1], components::places::KUBE_ETCD_PORTS[0]).into()])
}

/// Where the host's own member has its data.
fn data() -> &'static std::path::Path {
    std::path::Path::new(components::etcd_own_data(&settings()))
}

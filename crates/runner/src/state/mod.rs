//! What a run stores: the cluster state, the run lock, the journal and its progress on each host.

pub mod journal;
pub mod lock;
pub(crate) mod maintenance_list;
pub(crate) mod progress;
pub mod revision;

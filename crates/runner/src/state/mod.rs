//! The persistent state of a run: the cluster state, the run lock, the journal and the progress on each host.

pub mod journal;
pub mod lock;
pub(crate) mod maintenance_list;
pub(crate) mod progress;
pub mod revision;
pub mod version;

//! Messages about etcd.

pub mod snapshot;

//! Saves and restores etcd snapshots. With `kubernetes`, each function works on the etcd of Kubernetes.

mod checksum;
mod encryption;
mod etcd;
mod kubernetes;
mod restore;
mod save;

pub use self::restore::{RestoreOptions, restore};
pub use self::save::{Saved, fetch, list, save, take};

//! Saves and restores etcd snapshots. The `kubernetes` flag selects the etcd that Kubernetes uses.

mod checksum;
mod encryption;
mod etcd;
mod kubernetes;
mod restore;
mod save;
mod stored;

pub(crate) use self::restore::PreparedRestore;
pub use self::restore::{RestoreOptions, restore};
pub(crate) use self::save::fetch_kubernetes;
pub use self::save::{Saved, fetch, list, save, take};
pub(crate) use self::stored::Download;
pub use self::stored::{Stored, Verified, restore_stored, verify};

//! Saves the primary's lease for the next agent process, so that a restart within the lease does not affect clients.

use std::path::Path;
use std::{fs, io};

use failover::Lease;
use host_system::json_file::read;
use serde::{Deserialize, Serialize};

/// In `/run`, because the expiry is a time since boot.
const FILE: &str = "/run/quorate/database-lease.json";

/// A lease with its etcd lease ID.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct HeldLease {
    pub lease: Lease,
    pub id: u64,
}

/// Loads the lease that the previous process saved.
pub fn load() -> Option<HeldLease> {
    read(FILE)
}

/// Saves the lease, or deletes the file for `None`.
pub fn save(held: Option<HeldLease>) {
    let path = Path::new(FILE);
    let result = match held {
        Some(held) => write(path, &held),
        None => fs::remove_file(path).or_else(|e| if e.kind() == io::ErrorKind::NotFound { Ok(()) } else { Err(e) }),
    };
    if let Err(error) = result {
        tracing::warn!(%error, file = FILE, "cannot update the lease file");
        // An outdated file would understate the lease, for example by omitting that the server was made writable.
        let _ = fs::remove_file(path);
    }
}

fn write(path: &Path, held: &HeldLease) -> io::Result<()> {
    if let Some(directory) = path.parent() {
        fs::create_dir_all(directory)?;
    }
    atomic_file::write_unsynced(path, &serde_json::to_vec(held)?, atomic_file::PRIVATE_MODE)
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt;
    use std::time::Duration;

    use super::*;

    #[test]
    fn the_lease_file_round_trips_and_is_private() {
        let path = std::env::temp_dir().join(format!("quorate-lease-{}", std::process::id()));
        let held = HeldLease {
            lease: Lease { epoch: 7, until: Duration::from_millis(1500), opened: true, pinned: false },
            id: u64::MAX,
        };
        write(&path, &held).unwrap();
        assert_eq!(read(&path), Some(held));
        assert_eq!(fs::metadata(&path).unwrap().permissions().mode() & 0o777, 0o600);
        fs::write(&path, "{").unwrap();
        assert_eq!(read::<HeldLease>(&path), None);
        fs::remove_file(&path).unwrap();
    }
}

//! The memory and the kernel limits that all hosts of a lab share. Exceeding them would fail in obscure ways.

use std::fs;
use std::path::Path;

use procfs::{Current, Meminfo};

use crate::{Error, Result};

/// An idle host with an agent needs about half of this memory. Engines need more, but run on few hosts.
const MIB_PER_HOST: u64 = 32;

struct Limit {
    key: &'static str,
    /// The minimum value to set, which leaves room for several labs.
    minimum: u64,
    per_host: u64,
}

const LIMITS: [Limit; 7] = [
    // Every systemd and journald has inotify instances.
    Limit { key: "fs/inotify/max_user_instances", minimum: 8192, per_host: 16 },
    Limit { key: "fs/inotify/max_user_watches", minimum: 524_288, per_host: 256 },
    // Asynchronous I/O, for the few hosts with a database.
    Limit { key: "fs/aio-max-nr", minimum: 1_048_576, per_host: 0 },
    // All network namespaces share one neighbour table.
    Limit { key: "net/ipv4/neigh/default/gc_thresh1", minimum: 4096, per_host: 0 },
    Limit { key: "net/ipv4/neigh/default/gc_thresh2", minimum: 8192, per_host: 32 },
    Limit { key: "net/ipv4/neigh/default/gc_thresh3", minimum: 16_384, per_host: 64 },
    // The bridge queues a copy of each ARP request for every host, and the operator's machine resolves all hosts at
    // once.
    Limit { key: "net/core/netdev_max_backlog", minimum: 65_536, per_host: 16 },
];

/// Raises the kernel's limits, and refuses a lab that still does not fit.
pub(crate) fn ensure(hosts: usize) -> Result<()> {
    check_memory(hosts, Meminfo::current().ok().and_then(|memory| memory.mem_available))?;
    LIMITS.iter().try_for_each(|limit| limit.ensure(hosts, Path::new("/proc/sys")))
}

fn check_memory(hosts: usize, available_bytes: Option<u64>) -> Result<()> {
    let needed = MIB_PER_HOST.saturating_mul(hosts as u64);
    match available_bytes.map(|bytes| bytes >> 20) {
        Some(available) if available < needed => Err(Error::NoMemory { hosts, needed, available }),
        _ => Ok(()),
    }
}

impl Limit {
    fn ensure(&self, hosts: usize, root: &Path) -> Result<()> {
        let path = root.join(self.key);
        let Some(now) = fs::read_to_string(&path).ok().and_then(|text| text.trim().parse::<u64>().ok()) else {
            return Ok(());
        };
        let needed = self.per_host.saturating_mul(hosts as u64);
        let wanted = self.minimum.max(needed);
        if now >= wanted {
            return Ok(());
        }
        match fs::write(&path, wanted.to_string()) {
            Err(source) if now < needed => {
                Err(Error::KernelLimit { hosts, key: self.key.replace('/', "."), now, needed, source })
            }
            Err(error) => {
                tracing::warn!(key = self.key, wanted, %error, "cannot raise a kernel limit: several labs may exceed it");
                Ok(())
            }
            Ok(()) => Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lab_must_fit_into_the_available_memory() {
        let available = Some(4 << 30);
        check_memory(128, available).unwrap();
        assert!(matches!(check_memory(200, available), Err(Error::NoMemory { needed: 6400, available: 4096, .. })));
    }

    #[test]
    fn a_kernel_limit_is_raised_and_never_lowered() {
        let root = tempfile::tempdir().unwrap();
        let limit = Limit { key: "limit", minimum: 1000, per_host: 16 };
        for (before, hosts, after) in [("128\n", 3, "1000"), ("128\n", 200, "3200"), ("9000\n", 200, "9000\n")] {
            fs::write(root.path().join("limit"), before).unwrap();
            limit.ensure(hosts, root.path()).unwrap();
            assert_eq!(fs::read_to_string(root.path().join("limit")).unwrap(), after);
        }
    }
}

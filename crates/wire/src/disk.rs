//! The filesystem on which an engine keeps its data, and its free space.

use std::path::PathBuf;

use serde::{Deserialize, Serialize};

const MIB: u64 = 1 << 20;
const GIB: u64 = 1 << 30;

/// With fewer free bytes, a disk counts as full: a page or a log segment needs more.
pub const MIN_FREE_BYTES: u64 = MIB;
/// A disk is nearly full once less than this percentage is free, ...
pub const LOW_SPACE_PERCENT: u64 = 15;
/// ... unless more than this many bytes are free, which is enough on any disk.
pub const LOW_SPACE_BYTES: u64 = 50 * GIB;

/// Fewer free inodes count as none: a log rotation or a table rebuild needs several.
pub const MIN_FREE_INODES: u64 = 16;
/// The counterpart of [`LOW_SPACE_BYTES`] for inodes.
pub const LOW_INODES: u64 = 100_000;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Inodes {
    pub total: u64,
    pub free: u64,
}

impl Inodes {
    pub fn are_exhausted(self) -> bool {
        self.free < MIN_FREE_INODES
    }

    pub fn are_low(self) -> bool {
        self.free < LOW_INODES && self.free * 100 < self.total.saturating_mul(LOW_SPACE_PERCENT)
    }
}

/// A filesystem. Sizes are in bytes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Disk {
    pub mount: PathBuf,
    /// Used plus free space.
    pub size: u64,
    /// The space available to users other than root.
    pub free: u64,
    /// The size of the binary and relay logs of a database in the directory; 0 if unknown.
    pub logs: u64,
    /// The kernel reports its block device as rotational. Virtual disks often do, whatever backs them.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub rotational: bool,
    /// `None` if the filesystem has no inode limit.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub inodes: Option<Inodes>,
}

impl Disk {
    pub fn is_full(&self) -> bool {
        self.free < MIN_FREE_BYTES
    }

    pub fn is_nearly_full(&self) -> bool {
        self.free < LOW_SPACE_BYTES && self.free.saturating_mul(100) < self.size.saturating_mul(LOW_SPACE_PERCENT)
    }

    pub fn used_percent(&self) -> u64 {
        100 - self.free.saturating_mul(100).checked_div(self.size).unwrap_or(100).min(100)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_disk_is_reported_as_nearly_full_before_it_is_full() {
        let state = |size: u64, free: u64| {
            let disk = Disk { size, free, ..Disk::default() };
            (disk.is_full(), disk.is_nearly_full(), disk.used_percent())
        };
        assert_eq!(state(100 * GIB, 50 * GIB), (false, false, 50));
        assert_eq!(state(100 * GIB, 11 * GIB), (false, true, 89));
        assert_eq!(state(4000 * GIB, 400 * GIB), (false, false, 90), "400 GiB is enough");
        assert_eq!(state(10 * GIB, 0), (true, true, 100));
        assert_eq!(state(0, 0), (true, false, 0));
    }
}

//! Estimates the size of a physical copy of the data, for progress reports.

use std::fs::{self, DirEntry};
use std::path::Path;
use std::time::{Duration, Instant};

/// A probe must not time out on a server with very many tables.
const SCAN_TIMEOUT: Duration = Duration::from_millis(300);

/// The bytes of the schemas and the system and undo tablespaces in a data directory. Logs, caches and earlier copies
/// are not part of a copy. `None` if the directory is unreadable, or has too many files to count quickly.
pub fn data_size(directory: &Path) -> Option<u64> {
    let deadline = Instant::now() + SCAN_TIMEOUT;
    // A table may be dropped at any time.
    let length = |entry: &DirEntry| entry.metadata().map_or(0, |metadata| metadata.len());
    let mut bytes = 0;
    for entry in fs::read_dir(directory).ok()?.flatten() {
        let name = entry.file_name().to_string_lossy().into_owned();
        if name.starts_with("ibdata") || name.starts_with("undo") && !entry.path().is_dir() {
            bytes += length(&entry);
        } else if !name.starts_with('.') {
            for file in fs::read_dir(entry.path()).into_iter().flatten().flatten() {
                if Instant::now() > deadline {
                    return None;
                }
                bytes += length(&file);
            }
        }
    }
    Some(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn logs_caches_and_earlier_copies_are_not_counted() {
        let data = tempfile::tempdir().unwrap();
        let counted = [("ibdata1", 1), ("undo001", 2), ("shop/orders.ibd", 4), ("undone/a.ibd", 8)];
        let others = ["galera.cache", "ib_logfile0", "mariadb-bin.000001", ".quorate-old/ibdata1", ".sst/ibdata1"];
        for (name, bytes) in counted.into_iter().chain(others.map(|name| (name, 100))) {
            let path = data.path().join(name);
            fs::create_dir_all(path.parent().unwrap()).unwrap();
            fs::write(path, vec![0; bytes]).unwrap();
        }
        assert_eq!(data_size(data.path()), Some(15));
        assert_eq!(data_size(&data.path().join("missing")), None);
    }
}

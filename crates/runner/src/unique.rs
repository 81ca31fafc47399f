//! Names for runs and temporary files. The process ID is not enough, because the web console runs many workflows.

use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering};

/// `PREFIX-PID-NUMBER`, which this process returns only once.
pub fn name(prefix: &str) -> String {
    static NEXT: AtomicU64 = AtomicU64::new(1);
    format!("{prefix}-{}-{}", std::process::id(), NEXT.fetch_add(1, Ordering::Relaxed))
}

/// A path in the same directory, for the next content of `path`.
pub fn temporary(path: &Path) -> PathBuf {
    path.with_extension(name("new"))
}

#[cfg(test)]
mod tests {
    use crate::journal::write_private;

    #[test]
    fn threads_of_one_process_can_replace_the_same_file() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("memory.json");
        std::thread::scope(|scope| {
            for _ in 0..4 {
                scope.spawn(|| (0..20).for_each(|_| write_private(&path, b"content").unwrap()));
            }
        });
        assert_eq!(std::fs::read(&path).unwrap(), b"content");
        assert_eq!(std::fs::read_dir(directory.path()).unwrap().count(), 1);
    }
}

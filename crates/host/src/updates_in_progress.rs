//! Tracks service updates that a helper is still applying after its run has ended. The next run's steps wait for them.
//! Otherwise an update's restart would clear the pending restart of files that the next run wrote meanwhile.

use std::fs::{self, File};
use std::path::Path;

use host_system::Error;

pub const DIRECTORY: &str = "/run/quorate/replacing";

/// Marks an update as in progress until the file is dropped or the process exits.
pub fn begin(directory: &Path, token: u64) -> Result<File, Error> {
    let path = directory.join(token.to_string());
    let file = fs::create_dir_all(directory).and_then(|()| File::create(&path));
    file.and_then(|file| file.lock_shared().map(|()| file)).map_err(Error::file("cannot lock", path))
}

/// Whether a run with another token has an update in progress.
pub fn has_other_run(directory: &Path, token: u64) -> bool {
    let others = fs::read_dir(directory).into_iter().flatten().flatten();
    others.filter(|entry| entry.file_name() != *token.to_string()).any(|entry| {
        let is_locked = File::open(entry.path()).is_ok_and(|file| file.try_lock().is_err());
        if !is_locked {
            let _ = fs::remove_file(entry.path());
        }
        is_locked
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_run_waits_only_for_service_updates_of_other_runs() {
        let directory = tempfile::tempdir().unwrap();
        let replacing = begin(directory.path(), 7).unwrap();
        assert!(has_other_run(directory.path(), 8) && !has_other_run(directory.path(), 7));
        // Unlock explicitly: a process that another test is forking may have a copy of the descriptor.
        replacing.unlock().unwrap();
        assert!(!has_other_run(directory.path(), 8));
    }
}

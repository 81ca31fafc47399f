//! Replaces the Kubernetes volumes on the shared storage with those of a backup. The previous ones are never deleted.

use std::fs;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use host_system::Error;
use secret::Secret;
use wire::backup::MISSED_PATHS_FILE;
use wire::kubernetes::VOLUMES;

use super::context::Context;
use super::{files, now_s};

/// The staging directory in the storage root. Backups exclude names that start with `.quorate.`.
const STAGING_DIR: &str = ".quorate.staged-volumes";

/// Restores the volumes into the staging directory. Returns that directory, and the number of paths that are missing
/// from the backup.
pub(super) fn stage(context: &Context, backup: &str, keys: &Secret) -> Result<(PathBuf, u64), Error> {
    let staged = files::readable_mount()?.join(STAGING_DIR);
    match fs::remove_dir_all(&staged) {
        Err(error) if error.kind() != ErrorKind::NotFound => return Err(Error::file("cannot remove", &staged)(error)),
        _ => {}
    }
    match files::restore(context, backup, keys, &[VOLUMES.to_owned()], STAGING_DIR) {
        // No volume had been claimed yet.
        Err(Error::Noted(note))
            if note.code == "files-no-such" && note.args.get("path").is_some_and(|it| it == VOLUMES) =>
        {
            let empty = staged.join(VOLUMES);
            fs::create_dir_all(&empty).map_err(Error::file("cannot create", &empty))?;
            Ok((staged, 0))
        }
        restored => restored,
    }
}

/// Moves the staged volumes into place, and returns the directory with the previous volumes.
pub(super) fn replace() -> Result<Option<PathBuf>, Error> {
    replace_in(&files::readable_mount()?, now_s())
}

fn replace_in(storage: &Path, now_s: i64) -> Result<Option<PathBuf>, Error> {
    let (staging, live) = (storage.join(STAGING_DIR), storage.join(VOLUMES));
    let staged = staging.join(VOLUMES);
    fs::metadata(&staged).map_err(Error::file("cannot inspect", &staged))?;
    let previous_dir = storage.join(format!("replaced-volumes-{}", backup::format_timestamp(now_s)));
    let previous = match fs::rename(&live, &previous_dir) {
        Ok(()) => Some(previous_dir),
        // No volumes exist, or an interrupted attempt has already moved them.
        Err(error) if error.kind() == ErrorKind::NotFound => None,
        Err(error) => return Err(Error::file("cannot rename", &live)(error)),
    };
    fs::rename(&staged, &live).map_err(Error::file("cannot create", &live))?;
    fs::File::open(storage).and_then(|root| root.sync_all()).map_err(Error::file("cannot flush", storage))?;
    let _ = fs::remove_file(staging.join(MISSED_PATHS_FILE));
    let _ = fs::remove_dir(&staging);
    Ok(previous)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn replacing_volumes_requires_staged_ones_and_keeps_the_previous_ones() {
        let storage = tempfile::tempdir().unwrap();
        let (live, staged) = (storage.path().join(VOLUMES), storage.path().join(STAGING_DIR).join(VOLUMES));
        fs::create_dir_all(live.join("newer")).unwrap();
        assert!(replace_in(storage.path(), 0).is_err() && live.join("newer").exists());

        fs::create_dir_all(staged.join("older")).unwrap();
        let previous = replace_in(storage.path(), 0).unwrap().unwrap();
        assert!(previous.join("newer").exists() && live.join("older").exists());
        assert!(!live.join("newer").exists() && !storage.path().join(STAGING_DIR).exists());

        fs::remove_dir_all(&live).unwrap();
        fs::create_dir_all(staged.join("older")).unwrap();
        assert_eq!(replace_in(storage.path(), 1).unwrap(), None, "interrupted between the renames");
        assert!(live.join("older").exists());
    }
}

//! Verifies and restores the snapshots at the backup target, through a temporary copy on this machine.

use std::fs::{self, File};
use std::path::{Path, PathBuf};

use runner::Report;
use serde::Serialize;

use super::checksum::write_failure;
use super::restore::{RestoreOptions, restore_as};
use super::save::{Saved, fetch};
use crate::cluster_file::ClusterFile;
use crate::failure::Failure;
use crate::session::{Session, boxed};

/// Selects a snapshot at the backup target.
#[derive(Clone, Copy, Debug)]
pub struct Stored<'a> {
    /// A snapshot's name, or `latest`.
    pub name: &'a str,
    pub kubernetes: bool,
    /// A file with the backup key, if neither the cluster nor this machine has it.
    pub key_file: Option<&'a Path>,
}

#[derive(Debug, Serialize)]
pub struct Verified {
    pub backup: String,
    pub bytes: u64,
}

/// Decrypts the snapshot and verifies its checksum. No host is changed.
pub async fn verify(session: &Session, file: &ClusterFile, stored: Stored<'_>) -> Result<Verified, Failure> {
    let download = Download::new(&file.directory)?;
    let (backup, Saved { bytes, .. }) = fetch(session, file, stored, &download.snapshot).await?;
    Ok(Verified { backup, bytes })
}

/// Like [`super::restore`]. The snapshot is downloaded and verified before the confirmation.
pub async fn restore_stored(
    session: &Session,
    file: &ClusterFile,
    stored: Stored<'_>,
    replace: bool,
) -> Result<Report, Failure> {
    let download = Download::new(&file.directory)?;
    let (name, _) = boxed(|| fetch(session, file, stored, &download.snapshot)).await?;
    let options = RestoreOptions { snapshot: download.snapshot.clone(), kubernetes: stored.kubernetes, replace };
    boxed(|| restore_as(session, file, &options, &name)).await
}

/// A place for a decrypted snapshot on this machine. A snapshot may contain keys, so it is deleted after use.
pub(crate) struct Download {
    directory: PathBuf,
    pub snapshot: PathBuf,
    /// Tells other commands that the directory is in use.
    _lock: File,
}

impl Download {
    /// Also deletes the downloads of killed processes from the cluster's state directory.
    pub fn new(state: &Path) -> Result<Self, Failure> {
        let parent = state.join("downloads");
        let create = || {
            fs::create_dir_all(&parent)?;
            // Otherwise another command could delete the new directory before it is locked.
            let creation = File::open(&parent)?;
            let _ = creation.lock();
            for other in fs::read_dir(&parent)?.flatten().map(|entry| entry.path()) {
                if File::open(&other).is_ok_and(|directory| directory.try_lock().is_ok()) {
                    let _ = fs::remove_dir_all(other);
                }
            }
            let directory = parent.join(format!("{:016x}", rand::random::<u64>()));
            fs::create_dir(&directory)?;
            let lock = File::open(&directory)?;
            let _ = lock.lock();
            Ok(Self { snapshot: directory.join("snapshot"), directory, _lock: lock })
        };
        create().map_err(|error: std::io::Error| write_failure(&parent, &error))
    }
}

impl Drop for Download {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.directory);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_download_deletes_abandoned_ones_but_not_those_in_use() {
        let state = tempfile::tempdir().unwrap();
        let in_use = Download::new(state.path()).unwrap();
        fs::write(&in_use.snapshot, "keys").unwrap();
        let abandoned = state.path().join("downloads/killed");
        fs::create_dir(&abandoned).unwrap();
        drop(Download::new(state.path()).unwrap());
        assert!(in_use.snapshot.exists() && !abandoned.exists());
        drop(in_use);
        assert_eq!(fs::read_dir(state.path().join("downloads")).unwrap().count(), 0);
    }
}

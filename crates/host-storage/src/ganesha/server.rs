//! Starts the cluster's single NFS server: nfs-ganesha on a local directory.

use std::fs::{self, DirBuilder};
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};

use host_system::{Error, json_file};
use sd_notify::NotifyState;
use wire::Note;
use wire::storage::nfs_server::{CONFIGURATION, CREATE_FLAG, GANESHA_CONFIGURATION, PID_FILE, Server};

/// The main process of the server's unit.
pub fn serve() -> Result<(), Error> {
    prepare(&json_file::read_required(Path::new(CONFIGURATION))?, Path::new(CREATE_FLAG))?;
    // This host may mount its own export. Without `PR_SET_IO_FLUSHER`, which the server inherits, a memory allocation
    // in the server can deadlock on the writeback of pages that only the server can write.
    if let Err(error) = rustix::process::configure_io_flusher_behavior(true) {
        tracing::warn!(%error, "cannot set PR_SET_IO_FLUSHER (Linux 5.6): a local mount can hang under memory pressure");
    }
    super::supervise(Path::new(GANESHA_CONFIGURATION), PID_FILE, || drop(sd_notify::notify(&[NotifyState::Ready])))
}

pub fn exported_directory() -> Option<PathBuf> {
    json_file::read::<Server>(CONFIGURATION).map(|server| server.export_dir()).filter(|files| files.is_dir())
}

/// Creates a missing directory only if `flag` exists. Otherwise an empty export could replace an unmounted disk, and
/// accept writes that the disk hides when it is mounted again.
fn prepare(server: &Server, flag: &Path) -> Result<(), Error> {
    let (files, recovery) = (server.export_dir(), server.recovery_dir());
    if !files.is_dir() && !flag.exists() {
        return Err(Error::Noted(Note::new("nfs-data-missing").with("path", files.display())));
    }
    for (path, mode) in [(&files, 0o755), (&recovery, 0o700)] {
        DirBuilder::new().recursive(true).mode(mode).create(path).map_err(Error::file("cannot create", path))?;
    }
    if flag.exists() {
        fs::remove_file(flag).map_err(Error::file("cannot remove", flag))?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_empty_export_is_created_only_with_the_one_shot_flag() {
        let root = tempfile::tempdir().unwrap();
        let (server, flag) = (Server { directory: root.path().join("nfs") }, root.path().join("flag"));
        let start = || prepare(&server, &flag).map_err(|error| error.note().code);
        assert_eq!(start(), Err("nfs-data-missing".to_owned()));
        assert!(!server.directory.exists());

        fs::write(&flag, "").unwrap();
        assert_eq!([start(), start()], [Ok(()), Ok(())]);
        assert!(server.export_dir().is_dir() && server.recovery_dir().is_dir());

        fs::remove_dir_all(&server.directory).unwrap();
        assert_eq!(start(), Err("nfs-data-missing".to_owned()));
    }
}

//! Atomic and durable file writes.
//!
//! A reader sees the old file or the new one, never a partial one. When a function without `unsynced` in its name
//! returns `Ok`, the new file also survives a power loss. If only the final directory sync fails, the new file is
//! already in place.
//!
//! A `mode` is that of open(2): it applies from the creation of the file, and the umask restricts it.

use std::ffi::OsString;
use std::fs::{self, DirBuilder, File};
use std::io::{self, ErrorKind, Write};
use std::os::unix::fs::{DirBuilderExt, OpenOptionsExt};
use std::path::{Path, PathBuf};

use tempfile::NamedTempFile;

/// Only the owner can read and write the file.
pub const PRIVATE_MODE: u32 = 0o600;
/// Only the umask restricts access, as with [`fs::write`].
pub const DEFAULT_MODE: u32 = 0o666;

/// Creates or replaces a file.
pub fn write(path: &Path, bytes: &[u8], mode: u32) -> io::Result<()> {
    Replacement::with_content(path, bytes, mode)?.commit()
}

/// Like [`write()`], but never waits for a sync. For files under `/run`, and for files that are harmless to lose.
pub fn write_unsynced(path: &Path, bytes: &[u8], mode: u32) -> io::Result<()> {
    Replacement::with_content(path, bytes, mode)?.commit_unsynced()
}

/// The next version of a file, for callers that set its owner or attributes. Dropping it removes the temporary file.
#[derive(Debug)]
pub struct Replacement {
    temporary: NamedTempFile,
    path: PathBuf,
}

impl Replacement {
    /// Writes a temporary file in the directory of `path`.
    pub fn with_content(path: &Path, bytes: &[u8], mode: u32) -> io::Result<Self> {
        // The name is hidden and loses its extension, so that programs which read `*.conf` ignore it.
        let mut prefix = OsString::from(".");
        prefix.push(path.file_name().unwrap_or_default());
        prefix.push(".quorate-");
        // Unlike `tempfile_in`, this keeps the random name out of error messages.
        let temporary = tempfile::Builder::new().prefix(&prefix).make_in(parent(path), |name| open_new(name, mode))?;
        temporary.as_file().write_all(bytes)?;
        Ok(Self { temporary, path: path.to_owned() })
    }

    pub fn file(&self) -> &File {
        self.temporary.as_file()
    }

    /// Syncs the file, renames it, and syncs its directory.
    pub fn commit(self) -> io::Result<()> {
        self.file().sync_all()?;
        self.temporary.persist(&self.path)?;
        sync_directory(parent(&self.path))
    }

    /// Only renames the file.
    pub fn commit_unsynced(self) -> io::Result<()> {
        self.temporary.persist(&self.path)?;
        Ok(())
    }
}

/// Like [`Replacement::commit`], for a large `file` that the caller has written at `temporary`. A fixed temporary name
/// keeps interrupted attempts from filling the disk.
pub fn commit(file: &File, temporary: &Path, path: &Path) -> io::Result<()> {
    file.sync_all()?;
    fs::rename(temporary, path)?;
    sync_directory(parent(path))
}

/// Creates a file, or fails with [`ErrorKind::AlreadyExists`]. A failed write removes the file.
///
/// This is durable but not atomic, because not every filesystem can rename without overwriting.
pub fn create_new(path: &Path, bytes: &[u8], mode: u32) -> io::Result<()> {
    let mut file = open_new(path, mode)?;
    file.write_all(bytes).and_then(|()| file.sync_all()).inspect_err(|_| drop(fs::remove_file(path)))?;
    sync_directory(parent(path))
}

/// Creates a directory and its missing ancestors durably. A synced file is still lost if its directory's entry is lost.
pub fn create_dir_all(directory: &Path, mode: u32) -> io::Result<()> {
    let is_missing = |path: &&Path| !path.as_os_str().is_empty() && !path.exists();
    let missing: Vec<_> = directory.ancestors().take_while(is_missing).collect();
    DirBuilder::new().recursive(true).mode(mode).create(directory)?;
    missing.into_iter().try_for_each(|created| sync_directory(parent(created)))
}

/// Makes the creation, renaming and removal of a directory's entries durable.
pub fn sync_directory(directory: &Path) -> io::Result<()> {
    match File::open(directory).and_then(|directory| directory.sync_all()) {
        Err(error) if cannot_be_synced(&error) => Ok(()),
        synced => synced,
    }
}

/// Some network and VM filesystems cannot sync directories, and a write-only directory cannot be opened.
fn cannot_be_synced(error: &io::Error) -> bool {
    matches!(error.kind(), ErrorKind::InvalidInput | ErrorKind::Unsupported | ErrorKind::PermissionDenied)
}

fn open_new(path: &Path, mode: u32) -> io::Result<File> {
    File::options().write(true).create_new(true).mode(mode).open(path)
}

fn parent(path: &Path) -> &Path {
    path.parent().filter(|parent| !parent.as_os_str().is_empty()).unwrap_or(Path::new("."))
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::MetadataExt;

    use super::*;

    fn entries(directory: &Path) -> usize {
        fs::read_dir(directory).unwrap().count()
    }

    #[test]
    fn a_file_is_replaced_atomically() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("key");
        for replace in [write, write_unsynced] {
            fs::write(&path, "old").unwrap();
            let reader = File::open(&path).unwrap();
            replace(&path, b"new", PRIVATE_MODE).unwrap();
            assert_eq!(io::read_to_string(reader).unwrap(), "old");
            assert_eq!(fs::read(&path).unwrap(), b"new");
            assert_eq!(fs::metadata(&path).unwrap().mode() & 0o777, PRIVATE_MODE);
            assert_eq!(entries(directory.path()), 1);
        }
    }

    #[test]
    fn the_temporary_file_is_private_and_never_left_behind() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("key");
        let abandoned = Replacement::with_content(&path, b"secret", PRIVATE_MODE).unwrap();
        assert_eq!(abandoned.file().metadata().unwrap().mode() & 0o777, PRIVATE_MODE);
        drop(abandoned);
        assert_eq!(entries(directory.path()), 0);

        fs::create_dir(&path).unwrap();
        assert_eq!(write(&path, b"secret", PRIVATE_MODE).unwrap_err().kind(), ErrorKind::IsADirectory);
        assert_eq!(entries(directory.path()), 1);
    }

    #[test]
    fn threads_can_replace_the_same_file() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("memory.json");
        std::thread::scope(|scope| {
            for _ in 0..4 {
                scope.spawn(|| (0..20).for_each(|_| write_unsynced(&path, b"content", PRIVATE_MODE).unwrap()));
            }
        });
        assert_eq!(fs::read(&path).unwrap(), b"content");
        assert_eq!(entries(directory.path()), 1);
    }

    #[test]
    fn create_new_keeps_an_existing_file() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("key");
        create_new(&path, b"first", PRIVATE_MODE).unwrap();
        assert_eq!(create_new(&path, b"second", PRIVATE_MODE).unwrap_err().kind(), ErrorKind::AlreadyExists);
        assert_eq!(fs::read(&path).unwrap(), b"first");
    }

    #[test]
    fn missing_ancestors_are_created_with_the_mode() {
        let directory = tempfile::tempdir().unwrap();
        let inner = directory.path().join("a/b");
        (0..2).for_each(|_| create_dir_all(&inner, 0o700).unwrap());
        assert_eq!(fs::metadata(parent(&inner)).unwrap().mode() & 0o777, 0o700);
        // The parent of a bare file name.
        create_dir_all(Path::new(""), 0o700).unwrap();
        assert_eq!(parent(Path::new("key")), Path::new("."));
    }

    #[test]
    fn a_failed_directory_sync_is_reported_unless_it_is_unsupported() {
        let directory = tempfile::tempdir().unwrap();
        assert_eq!(sync_directory(&directory.path().join("absent")).unwrap_err().kind(), ErrorKind::NotFound);
        let (eio, einval, enospc) = (5, 22, 28);
        let ignored = [eio, einval, enospc].map(|code| cannot_be_synced(&io::Error::from_raw_os_error(code)));
        assert_eq!(ignored, [false, true, false]);
    }
}

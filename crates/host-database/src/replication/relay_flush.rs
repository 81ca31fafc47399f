//! Flushes a running replica's relay log from outside the server.
//!
//! The kernel reports a lost write once to each descriptor that was open at the time, and later flushes succeed. Files
//! therefore stay open, and a failure is recorded for the other processes that flush the same log.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::time::SystemTime;

use host_system::{Error, store};

use crate::mariadb::log_files::RELAY_INDEX;

/// Exists from a failed flush until the server restarts or discards its relay log. The forwarder's unit creates the
/// directory.
const FAILURE_MARKER: &str = "/run/quorate/relay/flush-failed";

pub fn has_failed() -> bool {
    Path::new(FAILURE_MARKER).exists()
}

pub(super) fn clear_failure() -> Result<(), Error> {
    store::remove_if_present(FAILURE_MARKER.as_ref())
}

#[derive(Debug)]
struct OpenFile {
    file: File,
    /// The length and modification time before the last successful flush.
    flushed: Option<(u64, SystemTime)>,
    has_failed: bool,
}

/// Remembers what it has flushed, because even the flush of an unchanged file waits for the disk.
#[derive(Debug)]
pub struct RelayFlusher {
    data: PathBuf,
    marker: PathBuf,
    files: BTreeMap<PathBuf, OpenFile>,
    has_new_files: bool,
}

impl RelayFlusher {
    pub fn new(data: &Path) -> Self {
        Self { data: data.to_owned(), marker: FAILURE_MARKER.into(), files: BTreeMap::new(), has_new_files: false }
    }

    /// Makes every event that the server has written so far durable. Fails with `NotFound` if there is no relay log.
    pub fn flush(&mut self) -> io::Result<()> {
        self.flush_with(|_, file| file.sync_data())
    }

    /// Frees the disk space of the logs that the server has deleted. It has applied and committed them.
    pub fn close_deleted_files(&mut self) {
        self.files.retain(|_, open| !open.file.metadata().is_ok_and(|it| it.nlink() == 0));
    }

    fn flush_with(&mut self, mut sync: impl FnMut(&Path, &File) -> io::Result<()>) -> io::Result<()> {
        self.open_listed_files()?;
        if !self.files.contains_key(&self.data.join(RELAY_INDEX)) {
            return Err(io::ErrorKind::NotFound.into());
        }
        for (path, open) in &mut self.files {
            // Read first, so that whatever is written during the flush counts as a change next time.
            let metadata = open.file.metadata()?;
            let version = Some((metadata.len(), metadata.modified()?));
            if open.flushed != version {
                sync(path, &open.file).inspect_err(|_| {
                    open.has_failed = true;
                    let _ = fs::write(&self.marker, "");
                })?;
                open.flushed = version;
            }
        }
        if self.has_new_files {
            sync(&self.data, &File::open(&self.data)?)?;
            self.has_new_files = false;
        }
        if self.marker.exists() || self.files.values().any(|open| open.has_failed) {
            return Err(io::Error::other("an earlier flush has failed"));
        }
        Ok(())
    }

    /// Opens the logs and their index. The index is not read, because the server rewrites it in place.
    fn open_listed_files(&mut self) -> io::Result<()> {
        let mut listed = Vec::new();
        for entry in fs::read_dir(&self.data)? {
            let path = entry?.path();
            if path.file_stem() == Path::new(RELAY_INDEX).file_stem() {
                listed.push(path);
            }
        }
        // A name can return with another file, and a file that was moved or linked elsewhere is not deleted.
        let inode = |metadata: io::Result<fs::Metadata>| metadata.ok().map(|it| (it.dev(), it.ino()));
        self.files.retain(|path, open| inode(fs::metadata(path)) == inode(open.file.metadata()));
        listed.retain(|path| !self.files.contains_key(path));
        for path in listed {
            let file = match File::open(&path) {
                Err(error) if error.kind() == io::ErrorKind::NotFound => continue,
                file => file?,
            };
            self.files.insert(path, OpenFile { file, flushed: None, has_failed: false });
            self.has_new_files = true;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn flusher(data: &Path) -> RelayFlusher {
        RelayFlusher { marker: data.join("marker"), ..RelayFlusher::new(data) }
    }

    #[test]
    fn only_changed_files_are_flushed_and_new_ones_with_their_directory() {
        let data = tempfile::tempdir().unwrap();
        let mut flusher = flusher(data.path());
        assert_eq!(flusher.flush().unwrap_err().kind(), io::ErrorKind::NotFound);
        let (first, second) = ("mariadb-relay.1", "mariadb-relay.2");
        for (written, content, expected) in [
            (&[RELAY_INDEX, first, "mariadb-bin.1"][..], "a", &[first, RELAY_INDEX, ""][..]),
            (&[], "", &[]),
            (&[first], "ab", &[first]),
            (&[first, second], "abc", &[first, second, ""]),
        ] {
            written.iter().for_each(|name| fs::write(data.path().join(name), content).unwrap());
            let mut synced = Vec::new();
            let record = |path: &Path, _: &File| {
                synced.push(path.strip_prefix(data.path()).unwrap().to_str().unwrap().to_owned());
                Ok(())
            };
            flusher.flush_with(record).unwrap();
            assert_eq!(synced, expected);
        }
        fs::remove_file(data.path().join(first)).unwrap();
        flusher.close_deleted_files();
        assert_eq!(flusher.files.len(), 2);
    }

    #[test]
    fn a_failed_flush_stops_every_flusher_until_the_log_is_replaced() {
        let data = tempfile::tempdir().unwrap();
        let log = data.path().join("mariadb-relay.1");
        [&log, &data.path().join(RELAY_INDEX)].into_iter().for_each(|path| fs::write(path, "a").unwrap());
        let mut first = flusher(data.path());
        assert!(first.flush_with(|_, _| Err(io::Error::other("EIO"))).is_err());
        assert!(flusher(data.path()).flush().is_err(), "another process, or a restarted one");
        fs::remove_file(&first.marker).unwrap();
        assert!(first.flush().is_err());
        fs::remove_file(&log).unwrap();
        fs::write(&log, "a").unwrap();
        first.flush().unwrap();
    }
}

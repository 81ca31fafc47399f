//! Flushes a running replica's relay log from outside the server.

use std::collections::BTreeMap;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::time::SystemTime;
use std::{fs, io};

use crate::mariadb::log_files::RELAY_INDEX;

/// The state of a file. The server only appends to logs, but can recreate one under the same name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Version {
    inode: u64,
    bytes: u64,
    modified: SystemTime,
}

type Files = BTreeMap<PathBuf, Version>;

/// Remembers what it has flushed, because even the flush of an unchanged file waits for the disk.
#[derive(Debug)]
pub struct RelayFlusher {
    data: PathBuf,
    flushed: Files,
    /// A file whose flush has failed, with its inode. The kernel reports a lost write only once, so a later success proves
    /// nothing.
    failed: Option<(PathBuf, u64)>,
}

impl RelayFlusher {
    pub fn new(data: &Path) -> Self {
        Self { data: data.to_owned(), flushed: Files::new(), failed: None }
    }

    /// Makes every event that the server has written so far durable. Fails with `NotFound` if there is no relay log.
    pub fn flush(&mut self) -> io::Result<()> {
        self.flush_with(|path| fs::File::open(path)?.sync_data())
    }

    fn flush_with(&mut self, mut sync: impl FnMut(&Path) -> io::Result<()>) -> io::Result<()> {
        // Listed first, so that whatever is written during the flush counts as a change next time.
        let files = self.list()?;
        let inode = |files: &Files, path: &Path| files.get(path).map(|version| version.inode);
        if !files.contains_key(&self.data.join(RELAY_INDEX)) {
            return Err(io::ErrorKind::NotFound.into());
        }
        if let Some((path, _)) = self.failed.as_ref().filter(|(path, failed)| inode(&files, path) == Some(*failed)) {
            return Err(io::Error::other(format!("an earlier flush of {} failed", path.display())));
        }
        for (path, version) in files.iter().filter(|(path, version)| self.flushed.get(*path) != Some(version)) {
            match sync(path) {
                // The server deletes a log only after it has applied and committed it.
                Err(error) if error.kind() != io::ErrorKind::NotFound => {
                    self.failed = Some((path.clone(), version.inode));
                    return Err(error);
                }
                _ => {}
            }
        }
        // A recreated file can have its predecessor's inode, but the index changes with it.
        let index = self.data.join(RELAY_INDEX);
        if files.get(&index) != self.flushed.get(&index) || !files.keys().eq(self.flushed.keys()) {
            sync(&self.data)?;
        }
        (self.flushed, self.failed) = (files, None);
        Ok(())
    }

    /// The logs and their index. The index is not read, because the server rewrites it in place.
    fn list(&self) -> io::Result<Files> {
        let mut files = Files::new();
        for entry in fs::read_dir(&self.data)? {
            let path = entry?.path();
            if path.file_stem() != Path::new(RELAY_INDEX).file_stem() {
                continue;
            }
            match fs::metadata(&path) {
                Ok(it) => {
                    _ = files.insert(path, Version { inode: it.ino(), bytes: it.len(), modified: it.modified()? })
                }
                Err(error) if error.kind() == io::ErrorKind::NotFound => {}
                Err(error) => return Err(error),
            }
        }
        Ok(files)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_changed_files_are_flushed_and_new_ones_with_their_directory() {
        let data = tempfile::tempdir().unwrap();
        let mut flusher = RelayFlusher::new(data.path());
        assert_eq!(flusher.flush().unwrap_err().kind(), io::ErrorKind::NotFound);
        for (written, content, expected) in [
            (
                &["mariadb-relay.index", "mariadb-relay.1", "mariadb-bin.1"][..],
                "a",
                "mariadb-relay.1 mariadb-relay.index .",
            ),
            (&[], "", ""),
            (&["mariadb-relay.1"], "ab", "mariadb-relay.1"),
            (&["mariadb-relay.1", "mariadb-relay.2"], "abc", "mariadb-relay.1 mariadb-relay.2 ."),
        ] {
            written.iter().for_each(|name| fs::write(data.path().join(name), content).unwrap());
            let mut synced = Vec::new();
            let record = |path: &Path| {
                synced.push(path.strip_prefix(data.path()).unwrap().to_str().unwrap().to_owned());
                Ok(())
            };
            flusher.flush_with(record).unwrap();
            let names: Vec<_> = synced.iter().map(|name| if name.is_empty() { "." } else { name }).collect();
            assert_eq!(names.join(" "), expected);
        }
    }

    #[test]
    fn after_a_failed_flush_nothing_counts_as_durable_until_that_file_is_gone() {
        let data = tempfile::tempdir().unwrap();
        let log = data.path().join("mariadb-relay.1");
        [&log, &data.path().join(RELAY_INDEX)].into_iter().for_each(|path| fs::write(path, "a").unwrap());
        let mut flusher = RelayFlusher::new(data.path());
        assert!(flusher.flush_with(|_| Err(io::Error::other("EIO"))).is_err());
        assert!(flusher.flush().is_err());
        fs::remove_file(log).unwrap();
        flusher.flush().unwrap();
    }
}

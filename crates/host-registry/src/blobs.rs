//! The blob store of a bootstrap host. A blob is moved into place only when it is complete, verified and synced.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File, Permissions};
use std::io::{self, BufRead, Read, Seek, Write};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::time::Duration;

use host_system::Error;
use net::hash;
use wire::registry::Digest;
use wire::{Note, code};

/// Space that stays free after a transfer, for a generation's links and for other users of the disk.
pub(super) const RESERVED_SPACE: u64 = 64 << 20;
/// The disk overhead of a blob: its directory, and its links in two generations.
const BLOB_OVERHEAD: u64 = 32 << 10;

#[derive(Clone, Debug)]
pub struct BlobStore {
    pub(super) root: PathBuf,
}

/// Creates directories that nginx and the registry can enter, whatever the caller's umask.
pub(super) fn create_directory(directory: &Path) -> io::Result<()> {
    let missing: Vec<_> = directory.ancestors().take_while(|path| !path.is_dir()).collect();
    fs::create_dir_all(directory)?;
    missing.into_iter().try_for_each(|path| fs::set_permissions(path, Permissions::from_mode(0o755)))
}

/// Writes whole buffers, because `io::copy` would need 128 writes per megabyte.
fn append(reader: &mut impl BufRead, file: &mut File) -> io::Result<u64> {
    let mut written = 0;
    loop {
        let length = reader.fill_buf().and_then(|chunk| file.write_all(chunk).map(|()| chunk.len()))?;
        if length == 0 {
            return Ok(written);
        }
        reader.consume(length);
        written += length as u64;
    }
}

pub(super) fn entries(directory: &Path) -> impl Iterator<Item = PathBuf> + use<> {
    fs::read_dir(directory).into_iter().flatten().flatten().map(|entry| entry.path())
}

pub(super) fn digest_in_name(path: &Path) -> Option<Digest> {
    Digest::from_hex(path.file_name()?.to_str()?)
}

impl BlobStore {
    pub fn new(root: impl Into<PathBuf>) -> Self {
        Self { root: root.into() }
    }

    pub(super) fn blobs(&self) -> PathBuf {
        self.root.join("blobs")
    }

    pub(super) fn blob(&self, digest: &Digest) -> PathBuf {
        self.blobs().join(digest.blob_path())
    }

    fn incoming(&self) -> PathBuf {
        self.root.join("incoming")
    }

    /// Whether a blob transfer has started or finished within this time.
    pub(super) fn received_within(&self, time: Duration) -> bool {
        let changed = fs::metadata(self.incoming()).and_then(|directory| directory.modified());
        changed.is_ok_and(|at| at.elapsed().is_ok_and(|age| age < time))
    }

    pub(super) fn stored_blobs(&self) -> impl Iterator<Item = Digest> + use<> {
        entries(&self.blobs().join("sha256"))
            .flat_map(|prefix_dir| entries(&prefix_dir))
            .filter_map(|path| digest_in_name(&path))
    }

    fn has(&self, digest: &Digest, size: u64) -> bool {
        fs::metadata(self.blob(digest)).is_ok_and(|file| file.len() == size)
    }

    /// The blobs that are not stored yet, each with the number of bytes received so far.
    pub(super) fn missing_blobs(&self, blobs: &BTreeMap<Digest, u64>) -> BTreeMap<Digest, u64> {
        let received = |digest: &Digest| fs::metadata(self.incoming().join(digest.hex())).map_or(0, |file| file.len());
        let missing = blobs.iter().filter(|(digest, size)| !self.has(digest, **size));
        missing.map(|(digest, size)| (digest.clone(), received(digest).min(*size))).collect()
    }

    pub(super) fn free_bytes(&self) -> u64 {
        host_system::disk::usage_of_mount(&self.root).map_or(u64::MAX, |disk| disk.free)
    }

    /// The disk space needed to receive these blobs.
    fn space_needed(&self, blobs: &BTreeMap<Digest, u64>) -> u64 {
        let remaining = self
            .missing_blobs(blobs)
            .into_iter()
            .map(|(digest, received)| (blobs[&digest] - received).saturating_add(BLOB_OVERHEAD));
        remaining.fold(RESERVED_SPACE, u64::saturating_add)
    }

    pub(super) fn no_space_error(&self, needed: u64) -> Error {
        let note = Note::new(code::BOOTSTRAP_NO_SPACE).with("directory", self.root.display());
        Error::Noted(note.with("free", self.free_bytes() >> 20).with("needed", needed >> 20))
    }

    /// Like [`Self::missing_blobs`], but fails if the missing blobs do not fit on the disk.
    pub(super) fn require_space(&self, blobs: &BTreeMap<Digest, u64>) -> Result<BTreeMap<Digest, u64>, Error> {
        let (missing, needed) = (self.missing_blobs(blobs), self.space_needed(blobs));
        if missing.is_empty() || self.free_bytes() >= needed { Ok(missing) } else { Err(self.no_space_error(needed)) }
    }

    /// Like [`Self::require_space`], but frees space if necessary: first the leftovers of unfinished pushes, then the
    /// previous generation if that is enough, because the next activation would drop it anyway.
    pub(super) fn reclaim_space(&self, blobs: &BTreeMap<Digest, u64>) -> Result<BTreeMap<Digest, u64>, Error> {
        if let Ok(missing) = self.require_space(blobs) {
            return Ok(missing);
        }
        let _lock = self.lock()?;
        self.collect_garbage(blobs.keys().cloned().collect());
        let (reclaimable, needed, free) = (self.only_in_previous(blobs), self.space_needed(blobs), self.free_bytes());
        if free < needed && reclaimable.values().fold(free, |sum, size| sum.saturating_add(*size)) >= needed {
            reclaimable.keys().for_each(|digest| drop(self.remove(digest)));
        }
        self.require_space(blobs)
    }

    /// The stored blobs that only the previous generation needs, excluding `wanted`.
    pub(super) fn only_in_previous(&self, wanted: &BTreeMap<Digest, u64>) -> BTreeMap<Digest, u64> {
        let both = self.current().and_then(|current| {
            self.required_blobs(&current.previous?).ok().zip(self.required_blobs(&current.content).ok())
        });
        let ((mut previous_blobs, served), uploaded) = both.zip(self.upload_blobs()).unwrap_or_default();
        previous_blobs.retain(|digest, size| {
            let needed = served.contains_key(digest) || wanted.contains_key(digest) || uploaded.contains(digest);
            !needed && self.has(digest, *size)
        });
        previous_blobs
    }

    /// Appends bytes of a blob from `offset`. Returns the stored length, and whether the blob is complete. If `offset`
    /// is not the stored length, the bytes are ignored, and the sender resumes from the returned length.
    pub(super) fn receive(
        &self,
        digest: &Digest,
        size: u64,
        offset: u64,
        reader: &mut dyn BufRead,
    ) -> Result<(u64, bool), Error> {
        let path = self.incoming().join(digest.hex());
        let failed = || Error::file("cannot write", &path);
        create_directory(&self.incoming()).map_err(failed())?;
        let mut file = File::options().create(true).read(true).append(true).open(&path).map_err(failed())?;
        // The daemon may be fetching the same blob.
        file.lock().map_err(failed())?;
        if self.has(digest, size) {
            let _ = fs::remove_file(&path);
            return Ok((size, true));
        }
        let mut received = file.metadata().map_err(failed())?.len();
        if received == offset {
            received += append(&mut reader.take(size.saturating_sub(offset)), &mut file).map_err(failed())?;
        }
        if received < size {
            return Ok((received, false));
        }
        self.store_verified(&mut file, &path, digest).map(|size| (size, true))
    }

    /// Moves a file into the store if it has this digest, and deletes it otherwise. Returns its size.
    pub(super) fn store_verified(&self, file: &mut File, path: &Path, digest: &Digest) -> Result<u64, Error> {
        let (failed, target) = (|| Error::file("cannot write", path), self.blob(digest));
        let (found, size) = file.rewind().and_then(|()| hash::digest_reader(file)).map_err(failed())?;
        if found != *digest {
            fs::remove_file(path).map_err(failed())?;
            return Err(Error::Noted(Note::new(code::BOOTSTRAP_BLOB_DIFFERS).with("digest", digest)));
        }
        file.set_permissions(Permissions::from_mode(0o644))
            .and_then(|()| file.sync_all())
            .and_then(|()| target.parent().map_or(Ok(()), create_directory))
            .and_then(|()| fs::rename(path, &target))
            .map_err(failed())?;
        // Drop the blob from the page cache, so that transfers do not evict the pages of other processes.
        let _ = rustix::fs::fadvise(&*file, 0, None, rustix::fs::Advice::DontNeed);
        Ok(size)
    }

    pub(super) fn remove(&self, digest: &Digest) -> io::Result<()> {
        let path = self.blob(digest);
        let removed = fs::remove_file(&path);
        let _ = path.parent().map(fs::remove_dir);
        removed.or_else(|error| if path.exists() { Err(error) } else { Ok(()) })
    }

    /// The blobs of the two retained generations and of the uploads. `None` if the upload list or the current
    /// generation is damaged.
    pub(super) fn in_use(&self) -> Option<BTreeSet<Digest>> {
        let mut blobs = self.upload_blobs()?;
        let Some(current) = self.current() else { return (!self.has_active_generation()).then_some(blobs) };
        blobs.extend(self.required_blobs(&current.content).ok()?.into_keys());
        blobs.extend(
            current.previous.and_then(|content| self.required_blobs(&content).ok()).unwrap_or_default().into_keys(),
        );
        Some(blobs)
    }

    /// Deletes all complete and partial blobs except `retained` and those in use.
    pub(super) fn collect_garbage(&self, mut retained: BTreeSet<Digest>) {
        let Some(in_use) = self.in_use() else { return };
        retained.extend(in_use);
        self.stored_blobs().filter(|digest| !retained.contains(digest)).for_each(|digest| drop(self.remove(&digest)));
        for path in entries(&self.incoming())
            .filter(|path| digest_in_name(path).is_some_and(|digest| !retained.contains(&digest)))
        {
            let _ = fs::remove_file(path);
        }
    }
}

//! A host's list of uploads, and the blobs that it protects from garbage collection.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::io::{ErrorKind, Read};
use std::path::PathBuf;
use std::time::{Duration, SystemTime};

use host_system::Error;
use host_system::store::replace;
use net::hash;
use wire::registry::{Digest, Image, Revision, UPLOADS_FILE, Uploads, is_repository, is_tag};

use crate::blobs::{create_directory, digest_in_name, entries};
use crate::generations::incomplete_error;
use crate::{BlobStore, publish};

/// How long an unreferenced blob is kept: its manifest may still arrive, or a pull may be in progress.
const HOLD_TIME: Duration = Duration::from_secs(3600);
const DIGEST_HEX_LENGTH: usize = 64;
/// The file with [`Revision::uploads`]. It is written after the list, so it never counts an upload that the list lacks.
const COUNT_FILE: &str = "uploads-count";

/// Parses the list's file, which starts with a checksum. `None` if it is damaged.
pub(crate) fn read(file: &[u8]) -> Option<Uploads> {
    let (digest, list) = (file.get(..DIGEST_HEX_LENGTH)?, file.get(DIGEST_HEX_LENGTH + 1..)?);
    serde_json::from_slice(list)
        .ok()
        .filter(|uploads| hash::digest_bytes(list).hex().as_bytes() == digest && has_valid_names(uploads))
}

/// Whether every name is safe to use as a path.
pub(super) fn has_valid_names(uploads: &Uploads) -> bool {
    let is_pinned = |name: &str| name.split_once('@').is_some_and(|(_, it)| Digest::try_from(it.to_owned()).is_ok());
    uploads.0.keys().all(|name| {
        let (repository, tag) = Image::split(name);
        is_repository(repository) && tag.map_or_else(|| is_pinned(name), is_tag)
    })
}

impl BlobStore {
    fn holds_directory(&self) -> PathBuf {
        self.root.join("held")
    }

    /// `None` if the list is damaged.
    pub(crate) fn uploads(&self) -> Option<Uploads> {
        match fs::read(self.root.join(UPLOADS_FILE)) {
            Ok(file) => read(&file),
            Err(error) => (error.kind() == ErrorKind::NotFound).then(Uploads::default),
        }
    }

    pub(crate) fn require_uploads(&self) -> Result<Uploads, Error> {
        self.uploads().ok_or_else(|| incomplete_error(&[UPLOADS_FILE.to_owned()]))
    }

    /// Reads only the digest at the start of the list.
    pub(crate) fn uploads_digest(&self) -> Option<Digest> {
        let mut digits = [0; DIGEST_HEX_LENGTH];
        File::open(self.root.join(UPLOADS_FILE)).ok()?.read_exact(&mut digits).ok()?;
        Digest::from_hex(std::str::from_utf8(&digits).ok()?)
    }

    pub(crate) fn uploads_size(&self) -> u64 {
        fs::metadata(self.root.join(UPLOADS_FILE)).map_or(0, |file| file.len())
    }

    fn uploads_count(&self) -> u64 {
        crate::read(self.root.join(COUNT_FILE)).unwrap_or(0)
    }

    pub(crate) fn revision(&self) -> Revision {
        Revision { generation: self.current().map_or(0, |current| current.number), uploads: self.uploads_count() }
    }

    /// Raises the upload counter to the value that the peer reported before its list was merged.
    pub(crate) fn adopt_uploads_count(&self, peer_count: u64) -> Result<(), Error> {
        let _lock = self.lock()?;
        if peer_count > self.uploads_count() { publish(self.root.join(COUNT_FILE), &peer_count) } else { Ok(()) }
    }

    pub(crate) fn damaged_uploads(&self) -> Vec<String> {
        let Some(uploads) = self.uploads().map(|uploads| uploads.catalogue()) else {
            return vec![UPLOADS_FILE.to_owned()];
        };
        uploads.items_using(&self.missing_blobs(&uploads.sizes).into_keys().collect())
    }

    /// The blobs that uploads reference, and the temporarily held ones.
    pub(crate) fn upload_blobs(&self) -> Option<BTreeSet<Digest>> {
        let held = entries(&self.holds_directory()).filter_map(|path| digest_in_name(&path));
        Some(self.uploads()?.catalogue().sizes.into_keys().chain(held).collect())
    }

    /// Keeps these blobs for [`HOLD_TIME`], even if no image references them.
    pub(crate) fn hold<'d>(&self, blobs: impl IntoIterator<Item = &'d Digest>) -> Result<(), Error> {
        let hold =
            |digest: &Digest| File::create(self.holds_directory().join(digest.hex()))?.set_modified(SystemTime::now());
        let held = create_directory(&self.holds_directory()).and_then(|()| blobs.into_iter().try_for_each(hold));
        held.map_err(Error::file("cannot write", self.holds_directory()))
    }

    /// Removes expired sessions and unreferenced uploaded blobs. Other unreferenced blobs belong to a resumable push.
    pub(crate) fn remove_expired(&self, now: SystemTime) {
        let is_old = |path: &PathBuf| {
            let age = path.metadata().and_then(|file| file.modified()).ok().and_then(|at| now.duration_since(at).ok());
            age.is_some_and(|age| age > HOLD_TIME)
        };
        let old = |directory: PathBuf| {
            entries(&directory).filter(is_old).filter_map(|path| Some((digest_in_name(&path)?, path)))
        };
        old(self.sessions()).for_each(|(_, path)| drop(fs::remove_file(path)));
        if old(self.holds_directory()).next().is_none() || self.in_use().is_none() {
            return;
        }
        let Ok(_lock) = self.lock() else { return };
        let freed: Vec<_> = old(self.holds_directory()).filter(|(_, path)| fs::remove_file(path).is_ok()).collect();
        let Some(in_use) = self.in_use() else { return };
        freed.iter().filter(|(digest, _)| !in_use.contains(digest)).for_each(|(digest, _)| drop(self.remove(digest)));
    }

    /// Starts serving these uploads. Fails if a blob is missing.
    pub(super) fn accept_uploads(&self, changes: &Uploads) -> Result<(), Error> {
        let lock = self.lock()?;
        let (own, wanted) = (self.require_uploads()?, changes.catalogue());
        match wanted.items_using(&self.missing_blobs(&wanted.sizes).into_keys().collect())[..] {
            [] => self.merge(&lock, Some(own), changes)?,
            ref missing => return Err(incomplete_error(missing)),
        }
        // Increment even if the daemon has already merged the changes: an earlier snapshot must have a lower count.
        publish(self.root.join(COUNT_FILE), &self.uploads_count().saturating_add(1))
    }

    /// Merges the peer's whole list, which also replaces a damaged local one.
    pub(crate) fn restore_uploads(&self, peer_list: &Uploads) -> Result<(), Error> {
        let lock = self.lock()?;
        self.merge(&lock, self.uploads(), peer_list)
    }

    fn merge(&self, lock: &File, own: Option<Uploads>, other: &Uploads) -> Result<(), Error> {
        let (is_intact, mut uploads) = (own.is_some(), own.unwrap_or_default());
        let (changes, path) = (uploads.newer_in(other), self.root.join(UPLOADS_FILE));
        if !is_intact || !changes.0.is_empty() {
            let replaced =
                changes.0.iter().filter_map(|(name, upload)| uploads.0.insert(name.clone(), upload.clone())?.is);
            let replaced: Vec<_> = replaced.flat_map(|uploaded| uploaded.sizes.into_keys()).collect();
            self.hold(&replaced)?;
            // Sync the blobs' directory entries before the list refers to them.
            rustix::fs::syncfs(lock).map_err(|errno| Error::file("cannot write", &path)(errno.into()))?;
            let list = serde_json::to_vec(&uploads.without_old_tombstones()).unwrap_or_default();
            replace(&path, &[hash::digest_bytes(&list).hex().as_bytes(), b"\n", &list].concat(), 0o644)?;
        }
        // Also relink known uploads: an earlier attempt may have stopped before it linked them.
        let to_link = other.0.keys().filter_map(|name| Some((name.clone(), uploads.0.get(name)?.clone())));
        self.current().map_or(Ok(()), |current| self.link_uploads(&current, &uploads, &Uploads(to_link.collect())))
    }
}

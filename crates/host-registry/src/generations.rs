//! The generations (pushed versions of the content) of a bootstrap host. Each is a directory of links to blobs. It is
//! staged alongside the served one, and activated by atomically replacing the `current` symlink.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File};
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};

use host_system::Error;
use net::hash;
use wire::Note;
use wire::registry::{Catalogue, Content, Digest, GENERATION_FILENAME, Generation, Uploads, abbreviated_list};

use super::blobs::{BlobStore, entries};
use super::{publish, read, tree};

const CURRENT_LINK: &str = "current";
/// The name under which a damaged catalogue is reported.
const CATALOGUE: &str = "catalogue";

pub(super) fn incomplete_error(names: &[String]) -> Error {
    Error::Noted(Note::new("bootstrap-not-whole").with("names", abbreviated_list(names)))
}

impl BlobStore {
    /// The generation that is served.
    pub fn current(&self) -> Option<Generation> {
        read(self.root.join(CURRENT_LINK).join(GENERATION_FILENAME))
    }

    /// Whether a generation is active, even if it cannot be read.
    pub(super) fn has_active_generation(&self) -> bool {
        self.root.join(CURRENT_LINK).is_symlink()
    }

    fn generations(&self) -> PathBuf {
        self.root.join("generations")
    }

    fn directory(&self, generation: &Generation) -> PathBuf {
        self.generations().join(format!("{}-{}", generation.number, generation.pushed_ms))
    }

    /// Serializes changes between the helper and the daemon.
    pub(super) fn lock(&self) -> Result<File, Error> {
        File::open(&self.root)
            .and_then(|root| root.lock().map(|()| root))
            .map_err(Error::file("cannot open", &self.root))
    }

    pub(super) fn catalogue(&self, digest: &Digest) -> Result<Catalogue, Error> {
        let bytes = fs::read(self.blob(digest)).ok().filter(|bytes| hash::digest_bytes(bytes) == *digest);
        let catalogue = bytes.and_then(|bytes| serde_json::from_slice::<Catalogue>(&bytes).ok());
        let catalogue = catalogue.ok_or_else(|| incomplete_error(&[CATALOGUE.to_owned()]))?;
        catalogue.check().map_err(Error::Noted)?;
        Ok(catalogue)
    }

    pub(super) fn required_blobs(&self, content: &Content) -> Result<BTreeMap<Digest, u64>, Error> {
        let mut blobs = self.catalogue(&content.catalogue)?.sizes;
        blobs.insert(content.catalogue.clone(), content.catalogue_size);
        Ok(blobs)
    }

    /// The images and files of `content` that have missing blobs.
    fn missing(&self, content: &Content) -> Vec<String> {
        let Ok(catalogue) = self.catalogue(&content.catalogue) else { return vec![CATALOGUE.to_owned()] };
        catalogue.items_using(&self.missing_blobs(&catalogue.sizes).into_keys().collect())
    }

    /// The served images and files that have missing blobs, including uploads.
    pub(super) fn damaged(&self) -> Vec<String> {
        [self.current().map(|current| self.missing(&current.content)).unwrap_or_default(), self.damaged_uploads()]
            .concat()
    }

    fn require_complete(&self, content: &Content) -> Result<(), Error> {
        let missing = self.missing(content);
        if missing.is_empty() { Ok(()) } else { Err(incomplete_error(&missing)) }
    }

    pub(super) fn is_staged(&self, generation: &Generation) -> bool {
        read::<Generation>(self.directory(generation).join(GENERATION_FILENAME)).as_ref() == Some(generation)
    }

    fn link(&self, generation: &Generation, directory: &Path) -> Result<(), Error> {
        let catalogue = self.catalogue(&generation.content.catalogue)?;
        let previous = generation.previous.as_ref().and_then(|content| self.catalogue(&content.catalogue).ok());
        tree::create(self, directory, &catalogue, previous.as_ref()).map_err(Error::file("cannot write", directory))
    }

    /// Applies changed uploads to a generation, which may already be served.
    pub(super) fn link_uploads(
        &self,
        generation: &Generation,
        uploads: &Uploads,
        changes: &Uploads,
    ) -> Result<(), Error> {
        if changes.0.is_empty() {
            return Ok(());
        }
        let (catalogue, directory) = (self.catalogue(&generation.content.catalogue)?, self.directory(generation));
        tree::link_uploads(&directory, &catalogue, uploads, changes).map_err(Error::file("cannot write", &directory))
    }

    fn link_all_uploads(&self, generation: &Generation) -> Result<(), Error> {
        let uploads = self.uploads().unwrap_or_default();
        self.link_uploads(generation, &uploads, &uploads)
    }

    /// Recreates the missing or wrong links of the served generation.
    pub(super) fn relink(&self) -> Result<(), Error> {
        let _lock = self.lock()?;
        let Some(current) = self.current() else { return Ok(()) };
        self.link(&current, &self.directory(&current)).and_then(|()| self.link_all_uploads(&current))
    }

    pub(super) fn stage(&self, generation: &Generation) -> Result<(), Error> {
        let lock = self.lock()?;
        self.require_complete(&generation.content)?;
        if self.is_staged(generation) {
            return self.link(generation, &self.directory(generation));
        }
        let (new, target) = (self.generations().join("new"), self.directory(generation));
        let _ = fs::remove_dir_all(&new);
        let staged = self
            .link(generation, &new)
            .and_then(|()| publish(new.join(GENERATION_FILENAME), generation))
            .and_then(|()| {
                let _ = fs::remove_dir_all(&target);
                // Sync all links before the directory counts as staged.
                let synced = rustix::fs::syncfs(&lock).map_err(std::io::Error::from);
                synced.and_then(|()| fs::rename(&new, &target)).map_err(Error::file("cannot write", &target))
            });
        if staged.is_err() {
            let _ = fs::remove_dir_all(&new);
        }
        staged
    }

    /// Activates a staged generation. Fails if `follows` returns false for the current one.
    pub(super) fn activate(&self, generation: &Generation, follows: impl Fn(&Generation) -> bool) -> Result<(), Error> {
        let lock = self.lock()?;
        if let Some(current) = self.current().filter(|current| current != generation && !follows(current)) {
            return Err(Error::Noted(Note::new("bootstrap-overtaken").with("number", current.number)));
        }
        self.require_complete(&generation.content)?;
        if !self.is_staged(generation) {
            return Err(incomplete_error(&[GENERATION_FILENAME.to_owned()]));
        }
        self.link_all_uploads(generation)?;
        let (place, next, current) = (self.directory(generation), self.root.join("next"), self.root.join(CURRENT_LINK));
        let _ = fs::remove_file(&next);
        File::open(self.generations())
            .and_then(|generations| generations.sync_all())
            .and_then(|()| symlink(&place, &next))
            .and_then(|()| fs::rename(&next, &current))
            .and_then(|()| lock.sync_all())
            .map_err(Error::file("cannot replace", current))?;
        for other in
            entries(&self.generations()).filter(|other| *other != place && other.join(GENERATION_FILENAME).exists())
        {
            let _ = fs::remove_dir_all(other);
        }
        self.collect_garbage(BTreeSet::new());
        Ok(())
    }
}

//! Collects the blobs of a bundle from all sources, deduplicates them, and records their names.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{self, File};
use std::io::Read;
use std::path::{Path, PathBuf};

use bundle::{MAX_ITEMS, read_error};
use net::hash;
use net::oci::Descriptor;
use wire::Note;
use wire::registry::{Digest, is_safe_path};

use crate::bundles::client::Client;
use crate::bundles::download::{self, Request};
use crate::bundles::mirror::Mirror;
use crate::bundles::options::CreateOptions;
use crate::bundles::reference::Reference;
use crate::bundles::registry::Repository;
use crate::bundles::write_error;
use crate::bundles::writer::Writer;

/// A blob's digest and size.
pub type Blob = (Digest, u64);

pub struct Collector<'o> {
    pub options: &'o CreateOptions<'o>,
    pub client: Client<'o>,
    /// The mirror of each registry.
    pub mirrors: BTreeMap<String, Mirror>,
    /// The directory for partial downloads.
    pub work_dir: PathBuf,
    pub platforms: Vec<String>,
    pub writer: Writer,
    /// Whether to hash a local file before copying it, because the bundle may already have it.
    pub hashes_before_copy: bool,
    pub stored: BTreeSet<Digest>,
    pub omitted: BTreeSet<Digest>,
    /// Keyed by the name under which the bootstrap pair serves each image.
    pub images: BTreeMap<String, Descriptor>,
    pub files: BTreeMap<String, Blob>,
}

fn digest_mismatch(expected: &Digest, found: &Digest) -> Note {
    Note::new("bundle-digest").with("expected", expected).with("found", found)
}

impl Collector<'_> {
    /// Resolves a path in the recipe.
    pub fn resolve_path(&self, path: impl AsRef<Path>) -> PathBuf {
        let path = path.as_ref();
        path.strip_prefix("~").map_or_else(|_| self.options.directory.join(path), |rest| self.options.home.join(rest))
    }

    /// Runs `pull` against the registry's mirror, if it has one, and against the registry if that fails.
    pub fn with_repository<T>(
        &mut self,
        image: &Reference,
        pull: impl Fn(&mut Self, &mut Repository<'_>) -> Result<T, Note>,
    ) -> Result<T, Note> {
        let (options, client) = (self.options, self.client.clone());
        let open =
            |image: &Reference, is_plain_http| Repository::new(&client, image, is_plain_http, options.credential_files);
        if let Some(mirror) = self.mirrors.get(&image.registry) {
            let (copy, is_plain_http) = (mirror.locate(image), mirror.is_plain_http());
            match pull(self, &mut open(&copy, is_plain_http).with_upstream(&image.registry)) {
                Err(why) if !crate::bundles::is_fatal(&why) => {
                    let note = Note::new("bundle-mirror-failed").with("mirror", copy.registry);
                    (options.on_warning)(note.with("registry", &image.registry).with_note("why", &why));
                }
                result => return result,
            }
        }
        pull(self, &mut open(image, options.recipe.plain_http.contains(&image.registry)))
    }

    /// References a blob without fetching it. `None` unless the previous bundle or this one already has it.
    pub fn reuse_blob(&mut self, digest: &Digest) -> Option<Blob> {
        let before =
            self.options.previous.and_then(|previous_bundle| previous_bundle.catalogue.sizes.get(digest)).copied();
        let size = before.or_else(|| self.writer.size(digest))?;
        if before.is_some() { &mut self.omitted } else { &mut self.stored }.insert(digest.clone());
        Some((digest.clone(), size))
    }

    /// Stores a blob even if the previous bundle has it, as for manifests.
    pub fn store_blob(&mut self, bytes: &[u8]) -> Result<Blob, Note> {
        let blob = (hash::digest_bytes(bytes), bytes.len() as u64);
        if self.writer.size(&blob.0).is_none() {
            self.writer.add(&mut &*bytes)?.map_err(write_error)?;
        }
        self.stored.insert(blob.0.clone());
        Ok(blob)
    }

    pub fn add_bytes(&mut self, bytes: &[u8]) -> Result<Blob, Note> {
        self.reuse_blob(&hash::digest_bytes(bytes)).map_or_else(|| self.store_blob(bytes), Ok)
    }

    /// Adds the reader's content as a blob. `path` is only for error messages.
    pub fn add_stream(&mut self, reader: &mut dyn Read, path: &Path, expected: Option<&Digest>) -> Result<Blob, Note> {
        let blob = self.writer.add(reader)?.map_err(read_error(path))?;
        match expected {
            Some(expected) if *expected != blob.0 => Err(digest_mismatch(expected, &blob.0)),
            _ => Ok(self.reuse_blob(&blob.0).unwrap_or(blob)),
        }
    }

    pub fn add_file(&mut self, path: &Path, expected: Option<&Digest>) -> Result<Blob, Note> {
        let open = || File::open(path).map_err(read_error(path));
        if self.hashes_before_copy {
            let (found, _) = hash::digest_reader(&mut open()?).map_err(read_error(path))?;
            if let Some(blob) =
                expected.is_none_or(|expected| *expected == found).then(|| self.reuse_blob(&found)).flatten()
            {
                return Ok(blob);
            }
        }
        self.add_stream(&mut open()?, path, expected)
    }

    pub fn download(&mut self, request: Request<'_>, expected: Option<&Digest>, max_bytes: u64) -> Result<Blob, Note> {
        if let Some(blob) = expected.and_then(|digest| self.reuse_blob(digest)) {
            return Ok(blob);
        }
        let spool = self.work_dir.join(expected.map_or("download", Digest::hex));
        download::to_file(request, &spool, expected.is_some(), max_bytes)?;
        let added =
            File::open(&spool).map_err(write_error).and_then(|mut file| self.add_stream(&mut file, &spool, expected));
        if !added.as_ref().is_err_and(crate::bundles::is_fatal) {
            let _ = fs::remove_file(&spool);
        }
        added
    }

    /// Downloads a small file into memory.
    pub fn fetch(&self, request: Request<'_>, expected: Option<&Digest>, max_bytes: u64) -> Result<Vec<u8>, Note> {
        let spool = self.work_dir.join("download");
        let _ = fs::remove_file(&spool);
        // Resuming is safe only if a digest verifies the result.
        download::to_file(request, &spool, expected.is_some(), max_bytes)?;
        let bytes = fs::read(&spool).and_then(|bytes| fs::remove_file(&spool).map(|()| bytes)).map_err(write_error)?;
        verify_digest(bytes, expected)
    }

    pub fn register_image(&mut self, name: String, manifest: Descriptor) -> Result<(), Note> {
        if self.images.get(&name).is_some_and(|other| other.digest != manifest.digest) {
            return Err(Note::new("bundle-twice").with("name", name));
        }
        self.images.insert(name, manifest);
        self.check_item_limit()
    }

    /// Rejects an invalid or conflicting path before anything is fetched for it.
    pub fn check_path(&self, path: &str) -> Result<(), Note> {
        if !is_safe_path(path) {
            return Err(Note::new("bundle-name-refused").with("name", path.escape_debug()));
        }
        let folder = format!("{path}/");
        let is_directory = self.files.range(folder.clone()..).next().is_some_and(|(next, _)| next.starts_with(&folder));
        let has_file_ancestor = path.match_indices('/').any(|(end, _)| self.files.contains_key(&path[..end]));
        if is_directory || has_file_ancestor { Err(Note::new("bundle-twice").with("name", path)) } else { Ok(()) }
    }

    pub fn register_file(&mut self, path: String, blob: Blob) -> Result<(), Note> {
        self.check_path(&path)?;
        if self.files.get(&path).is_some_and(|other| *other != blob) {
            return Err(Note::new("bundle-twice").with("name", path));
        }
        self.files.insert(path, blob);
        self.check_item_limit()
    }

    fn check_item_limit(&self) -> Result<(), Note> {
        let full = self.images.len() + self.files.len() > MAX_ITEMS;
        if full { Err(Note::new("bundle-too-large").with("most", MAX_ITEMS)) } else { Ok(()) }
    }
}

pub fn verify_digest(bytes: Vec<u8>, expected: Option<&Digest>) -> Result<Vec<u8>, Note> {
    let found = hash::digest_bytes(&bytes);
    expected.filter(|expected| **expected != found).map_or(Ok(bytes), |expected| Err(digest_mismatch(expected, &found)))
}

//! Opens a bundle. Its signature is verified first, and then only content that the index references by digest is read.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, Read};
use std::path::{Path, PathBuf};

use net::hash;
use net::oci::{self, Descriptor, Manifest};
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};
use serde::{Deserialize, Serialize};
use wire::Note;
use wire::registry::{
    CHARTS_PREFIX, Catalogue, Content, Digest, FILES_PREFIX, Image, PACKAGES_PREFIX, abbreviated_list,
};

use crate::archive::{self, Entry, INDEX, LAYOUT, SIGNATURE, read_limited};
use crate::parts::Parts;
use crate::read_error;

/// The maximum number of images and files. Each takes one or a few inodes on the hosts.
pub const MAX_ITEMS: usize = 100_000;
/// The maximum number of blobs in the archive, and of layers in all images together.
const MAX_BLOBS: usize = 400_000;
/// The maximum number of manifest bytes that are read. A manifest is counted once per reference.
const MAX_TOTAL_MANIFEST_BYTES: u64 = 512 << 20;
const URL_ESCAPED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'/').remove(b'.').remove(b'-').remove(b'_');

/// The file `signature.json`.
#[derive(Serialize, Deserialize)]
pub struct Signature {
    pub signer: String,
    pub signature: String,
}

#[derive(Debug)]
pub struct Bundle {
    pub name: String,
    pub created_s: i64,
    pub signer: String,
    pub catalogue: Catalogue,
    /// The platforms for which it was created, such as `linux/amd64`.
    pub platforms: Vec<String>,
    /// Blobs that it references but omits, because the previous bundle has them.
    pub omitted: BTreeSet<Digest>,
    parts: Parts,
    blobs: BTreeMap<Digest, Entry>,
}

/// The index annotation that lists the omitted blobs.
pub const OMITTED_ANNOTATION: &str = "dev.quorate.left-out";

/// The difference between two catalogues.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Difference {
    pub added: Vec<String>,
    pub changed: Vec<String>,
    pub removed: Vec<String>,
    /// The size of the new blobs.
    pub bytes: u64,
}

impl Difference {
    pub fn between(old: &Catalogue, new: &Catalogue) -> Self {
        let (before, after) = (old.items(), new.items());
        let collect_names = |names: &mut dyn Iterator<Item = &&str>| names.map(|name| (*name).to_owned()).collect();
        Self {
            added: collect_names(&mut after.keys().filter(|name| !before.contains_key(*name))),
            changed: collect_names(&mut after.keys().filter(|name| {
                before.get(*name).is_some_and(|old_item| {
                    *old_item != after[*name] || old.images.get(**name) != new.images.get(**name)
                })
            })),
            removed: collect_names(&mut before.keys().filter(|name| !after.contains_key(*name))),
            bytes: new.sizes.iter().filter(|(digest, _)| !old.sizes.contains_key(digest)).map(|(_, size)| size).sum(),
        }
    }
}

fn too_large() -> Note {
    Note::new("bundle-too-large").with("most", MAX_ITEMS)
}

impl Bundle {
    /// Opens a bundle and verifies its signature. `trusted` is the required signer, if any.
    ///
    /// # Errors
    /// If the file is not a bundle, or is damaged or untrusted.
    pub fn open(path: &Path, trusted: Option<&str>) -> Result<Self, Note> {
        let parts = Parts::find(path).map_err(read_error(path))?;
        Self::read(parts, trusted)
            .map_err(|why| Note::new("bundle-refused").with("path", path.display()).with_note("why", &why))
    }

    fn read(parts: Parts, trusted: Option<&str>) -> Result<Self, Note> {
        let (blobs, files) = index_entries(&parts)?;
        let file = |name: &str| {
            let entry = files.get(name).ok_or_else(|| Note::new("bundle-none"))?;
            read_limited(oci::MAX_INDEX_BYTES, parts.read(entry.offset, entry.size))
                .map_err(read_error(Path::new(name)))
        };
        let (index, signature) = (file(INDEX)?, serde_json::from_slice::<Signature>(&file(SIGNATURE)?).ok());
        let signed = signature.filter(|s| signer::has_signed(&s.signer, &index, &s.signature));
        let signer = signed.ok_or_else(|| Note::new("bundle-tampered"))?.signer;
        if trusted.is_some_and(|trusted| trusted != signer) {
            return Err(Note::new("bundle-other-signer").with("signer", signer));
        }
        let index = Manifest::read(&index)?;
        let annotation = |key: &str| index.annotations.as_ref().and_then(|all| all.get(key)).map_or("", String::as_str);
        let mut bundle = Self {
            name: annotation(oci::TITLE_ANNOTATION).chars().filter(|c| !c.is_control()).take(100).collect(),
            created_s: annotation(oci::CREATED_ANNOTATION).parse().map_err(|_| Note::new("bundle-none"))?,
            signer,
            catalogue: Catalogue::default(),
            platforms: annotation(oci::PLATFORMS_ANNOTATION).split(' ').map(str::to_owned).collect(),
            omitted: annotation(OMITTED_ANNOTATION).split(' ').filter_map(Digest::from_hex).collect(),
            parts,
            blobs,
        };
        bundle.catalogue = bundle.build_catalogue(&index, &bundle.platforms)?;
        bundle.catalogue.check()?;
        let is_present = |(digest, size): &(&Digest, &u64)| match bundle.blobs.get(*digest) {
            Some(entry) => entry.size == **size,
            None => bundle.omitted.contains(*digest),
        };
        bundle.fail_if_damaged(
            &bundle.catalogue.sizes.iter().filter(|blob| !is_present(blob)).map(|(d, _)| d.clone()).collect(),
        )?;
        Ok(bundle)
    }

    fn build_catalogue(&self, index: &Manifest, platforms: &[String]) -> Result<Catalogue, Note> {
        let (mut catalogue, mut layers, mut read) = (Catalogue::default(), 0, 0);
        for top in index.manifests.iter().flatten() {
            let blobs = if let Some(name) = top.annotation(oci::NAME_ANNOTATION) {
                let (image, blobs) = oci::walk(top, platforms, &mut |manifest| {
                    let bytes = self.manifest(manifest, oci::MAX_MANIFEST_BYTES)?;
                    read += manifest.size;
                    catalogue.sizes.insert(manifest.digest.clone(), manifest.size);
                    if read > MAX_TOTAL_MANIFEST_BYTES { Err(too_large()) } else { Ok(bytes) }
                })?;
                catalogue.images.insert(name.to_owned(), image);
                blobs
            } else {
                read += top.size;
                let files = Manifest::read(&self.manifest(top, oci::MAX_INDEX_BYTES)?)?.layers.unwrap_or_default();
                let named = |file: &Descriptor| {
                    (file.annotation(oci::TITLE_ANNOTATION).unwrap_or_default().to_owned(), file.digest.clone())
                };
                catalogue.files.extend(files.iter().map(named));
                files
            };
            layers += blobs.len();
            catalogue.sizes.extend(blobs.into_iter().map(|blob| (blob.digest, blob.size)));
            if layers > MAX_BLOBS
                || read > MAX_TOTAL_MANIFEST_BYTES
                || catalogue.images.len() + catalogue.files.len() > MAX_ITEMS
            {
                return Err(too_large());
            }
        }
        Ok(catalogue)
    }

    fn manifest(&self, descriptor: &Descriptor, max_bytes: u64) -> Result<Vec<u8>, Note> {
        if descriptor.size > max_bytes {
            return Err(too_large());
        }
        let bytes = self.blob(&descriptor.digest).and_then(|blob| read_limited(descriptor.size, blob).ok());
        let verified = bytes.filter(|bytes| {
            (hash::digest_bytes(bytes), bytes.len() as u64) == (descriptor.digest.clone(), descriptor.size)
        });
        verified.ok_or_else(|| {
            Note::new("bundle-damaged")
                .with("names", descriptor.annotation(oci::NAME_ANNOTATION).unwrap_or(INDEX).escape_debug())
        })
    }

    /// Fails with the images and files that need these damaged blobs, if there are any.
    pub fn fail_if_damaged(&self, blobs: &BTreeSet<Digest>) -> Result<(), Note> {
        let names = self.catalogue.items_using(blobs);
        if names.is_empty() { Ok(()) } else { Err(Note::new("bundle-damaged").with("names", abbreviated_list(&names))) }
    }

    /// Hashes every blob, and returns their total size.
    ///
    /// # Errors
    /// If a blob is damaged.
    pub fn verify(&self) -> Result<u64, Note> {
        let mut blobs: Vec<_> = self.blobs.iter().collect();
        blobs.sort_by_key(|(_, entry)| entry.offset);
        let is_intact = |digest: &Digest| {
            self.blob(digest)
                .and_then(|mut blob| hash::digest_reader(&mut blob).ok())
                .is_some_and(|(d, _)| d == *digest)
        };
        self.fail_if_damaged(
            &blobs.iter().map(|(digest, _)| (*digest).clone()).filter(|digest| !is_intact(digest)).collect(),
        )?;
        Ok(self.total_blob_size())
    }

    /// The total size of the blobs in the archive.
    pub fn total_blob_size(&self) -> u64 {
        self.blobs.values().map(|entry| entry.size).sum()
    }

    pub fn files(&self) -> Vec<PathBuf> {
        self.parts.files()
    }

    pub fn contains_blob(&self, digest: &Digest) -> bool {
        self.blobs.contains_key(digest)
    }

    /// Reads a blob without verifying it. The receiver must check its digest.
    pub fn blob(&self, digest: &Digest) -> Option<impl Read> {
        self.blobs.get(digest).map(|entry| self.parts.read(entry.offset, entry.size))
    }

    /// Reads at most `max_bytes` of a blob from offset `from`.
    pub fn read_range(&self, digest: &Digest, from: u64, max_bytes: u64) -> Result<Vec<u8>, Note> {
        let (offset, left) =
            self.blobs.get(digest).map_or((0, 0), |e| (e.offset + from.min(e.size), e.size.saturating_sub(from)));
        let mut bytes = vec![0; usize::try_from(left.min(max_bytes)).unwrap_or_default()];
        self.parts.read(offset, left).read_exact(&mut bytes).map_err(read_error(&self.parts.file_of(offset)))?;
        Ok(bytes)
    }

    /// The summary that identifies this bundle in a generation of the bootstrap pair, and the serialized catalogue.
    pub fn content(&self) -> (Content, Vec<u8>) {
        let bytes = serde_json::to_vec(&self.catalogue).unwrap_or_default();
        let (catalogue, catalogue_size) = (hash::digest_bytes(&bytes), bytes.len() as u64);
        let samples = probe_paths(&self.catalogue);
        (Content { bundle: self.name.clone(), created_s: self.created_s, catalogue, catalogue_size, samples }, bytes)
    }
}

type ArchiveEntries = (BTreeMap<Digest, Entry>, BTreeMap<String, Entry>);

/// The blobs of an archive, and its three other files. Other entries are rejected, so manual unpacking is safe.
fn index_entries(parts: &Parts) -> Result<ArchiveEntries, Note> {
    let (mut blobs, mut files) = ArchiveEntries::default();
    if let Some(part) = parts.find_incomplete_part() {
        return Err(Note::new("bundle-cut-off").with("file", part.display()));
    }
    for (count, entry) in archive::entries(parts).enumerate() {
        let entry = entry.map_err(|(offset, error)| match error.kind() {
            io::ErrorKind::UnexpectedEof | io::ErrorKind::InvalidData if offset == 0 => Note::new("bundle-none"),
            io::ErrorKind::UnexpectedEof
            | io::ErrorKind::InvalidData
            | io::ErrorKind::NotFound
            | io::ErrorKind::InvalidInput => Note::new("bundle-cut-off").with("file", parts.file_of(offset).display()),
            _ => read_error(&parts.file_of(offset))(error),
        })?;
        let folder = entry.kind.is_dir() && ["", "blobs/", "blobs/sha256/"].contains(&entry.name.as_str());
        if count > MAX_BLOBS {
            return Err(too_large());
        } else if let Some(digest) = entry.blob_digest() {
            blobs.insert(digest, entry);
        } else if entry.kind.is_file() && [LAYOUT, INDEX, SIGNATURE].contains(&entry.name.as_str()) {
            files.insert(entry.name.clone(), entry);
        } else if !folder {
            return Err(Note::new("bundle-stray").with("name", entry.name.escape_debug()));
        }
    }
    Ok((blobs, files))
}

/// The URL paths of a sample to probe: one manifest, layer, chart, file and package, if the catalogue has them.
fn probe_paths(catalogue: &Catalogue) -> Vec<String> {
    let is_non_empty = |digest: &Digest| catalogue.sizes.get(digest).is_some_and(|size| *size > 0);
    let image = catalogue.images.iter().min_by_key(|(name, _)| name.starts_with(CHARTS_PREFIX)).into_iter().flat_map(
        |(name, image)| {
            let (repository, tag) = Image::split(name);
            let manifest =
                format!("v2/{repository}/manifests/{}", tag.map_or_else(|| image.manifest.to_string(), str::to_owned));
            let layer = image
                .layers
                .iter()
                .rfind(|layer| is_non_empty(layer))
                .map(|layer| format!("v2/{repository}/blobs/{layer}"));
            std::iter::once(manifest).chain(layer)
        },
    );
    let file = |kind: &str| {
        let of_kind = catalogue.files.iter().filter(|(path, digest)| path.starts_with(kind) && is_non_empty(digest));
        let (path, _) = of_kind.min_by_key(|(path, _)| !path.ends_with(".tgz") && !path.ends_with(".deb"))?;
        Some(utf8_percent_encode(path, URL_ESCAPED).to_string())
    };
    image.chain([CHARTS_PREFIX, FILES_PREFIX, PACKAGES_PREFIX].into_iter().filter_map(file)).collect()
}

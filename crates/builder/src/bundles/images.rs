//! Adds images from a registry or a local OCI image layout to a bundle. They are copied unchanged, so digests are kept.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, Read};
use std::path::{Path, PathBuf};

use bundle::archive::{self, Entry, read_limited};
use bundle::parts::Parts;
use bundle::read_error;
use net::hash;
use net::oci::{self, Descriptor, Manifest, Platform};
use wire::Note;
use wire::registry::Digest;

use crate::bundles::collector::{Collector, verify_digest};
use crate::bundles::recipe::Archive;
use crate::bundles::reference::Reference;
use crate::bundles::registry::Repository;
use crate::bundles::write_error;

/// The annotation in which `docker save` and containerd store an image's full name.
const FULL_NAME_ANNOTATION: &str = "io.containerd.image.name";

fn manifest_path(collector: &Collector<'_>, digest: &Digest) -> PathBuf {
    collector.work_dir.join(format!("manifest-{}", digest.hex()))
}

/// A manifest from this run, an interrupted run or the previous bundle.
fn cached_manifest(collector: &Collector<'_>, digest: &Digest) -> Option<Vec<u8>> {
    let previous = || read_limited(oci::MAX_MANIFEST_BYTES, collector.options.previous?.blob(digest)?).ok();
    let bytes =
        collector.writer.read(digest).or_else(previous).or_else(|| fs::read(manifest_path(collector, digest)).ok())?;
    verify_digest(bytes, Some(digest)).ok()
}

/// The manifest that a name currently resolves to. HEAD is tried first, because Docker Hub counts only GET requests
/// against its rate limit.
pub fn resolve(
    collector: &Collector<'_>,
    repository: &mut Repository<'_>,
    reference: &Reference,
) -> Result<Vec<u8>, Note> {
    let tag_or_digest =
        reference.digest.as_ref().map(Digest::to_string).or_else(|| reference.tag.clone()).unwrap_or_default();
    let digest = reference
        .digest
        .clone()
        .or_else(|| collector.hashes_before_copy.then(|| repository.digest_of(&tag_or_digest)).flatten());
    if let Some(bytes) = digest.and_then(|digest| cached_manifest(collector, &digest)) {
        return Ok(bytes);
    }
    let path = format!("manifests/{tag_or_digest}");
    let bytes = collector.fetch(
        &mut |headers| repository.get(&path, headers),
        reference.digest.as_ref(),
        oci::MAX_MANIFEST_BYTES,
    )?;
    // Cache the manifest on disk, because the bundle does not keep a chart's original manifest.
    fs::write(manifest_path(collector, &hash::digest_bytes(&bytes)), &bytes).map_err(write_error)?;
    Ok(bytes)
}

pub fn pull(collector: &mut Collector<'_>, name: &str) -> Result<(), Note> {
    let reference = Reference::parse(name)?;
    let top = collector.with_repository(&reference, |collector, repository| copy(collector, repository, &reference))?;
    warn_about_missing_platforms(collector, name, &top);
    collector.register_image(reference.served_name(&top.digest), top)
}

fn copy(
    collector: &mut Collector<'_>,
    repository: &mut Repository<'_>,
    reference: &Reference,
) -> Result<Descriptor, Note> {
    let first = resolve(collector, repository, reference)?;
    let top = Descriptor::new(Manifest::read(&first)?.effective_media_type(), collector.store_blob(&first)?);
    let (_, blobs) = oci::walk(&top, &collector.platforms.clone(), &mut |Descriptor { digest, .. }| {
        let bytes = resolve(collector, repository, &Reference { digest: Some(digest.clone()), ..reference.clone() })?;
        collector.store_blob(&bytes).map(|_| bytes)
    })?;
    for Descriptor { digest, size, .. } in blobs {
        collector.download(&mut |headers| repository.get(&format!("blobs/{digest}"), headers), Some(&digest), size)?;
    }
    Ok(top)
}

/// Warns if an image lacks a platform of the recipe. This is not an error, because few sites run every image on every
/// host.
fn warn_about_missing_platforms(collector: &Collector<'_>, name: &str, top: &Descriptor) {
    let Some(manifest) = collector.writer.read(&top.digest).and_then(|bytes| Manifest::read(&bytes).ok()) else {
        return;
    };
    let config_platform = manifest
        .config
        .and_then(|config| serde_json::from_slice::<Platform>(&collector.writer.read(&config.digest)?).ok());
    let available: Vec<_> =
        manifest.manifests.into_iter().flatten().filter_map(|child| child.platform).chain(config_platform).collect();
    let missing: Vec<_> = collector
        .platforms
        .iter()
        .filter(|name| !available.iter().any(|platform| platform.has_name(name)))
        .cloned()
        .collect();
    if !available.is_empty() && !missing.is_empty() {
        (collector.options.on_warning)(
            Note::new("bundle-item")
                .with("item", name)
                .with_note("why", &oci::missing_platform_error(&missing, available.iter())),
        );
    }
}

enum Layout {
    Directory(PathBuf),
    Archive(Parts, BTreeMap<String, Entry>),
}

impl Layout {
    fn from_path(path: &Path) -> Result<Self, Note> {
        if path.is_dir() {
            return Ok(Self::Directory(path.to_owned()));
        }
        let parts = Parts::find(path).map_err(read_error(path))?;
        let entries = archive::entries(&parts).map_while(Result::ok).filter(|entry| entry.kind.is_file());
        let entries = entries.map(|entry| (entry.name.clone(), entry)).collect();
        Ok(Self::Archive(parts, entries))
    }

    fn open(&self, name: &str) -> io::Result<Box<dyn Read + '_>> {
        Ok(match self {
            Self::Directory(path) => Box::new(File::open(path.join(name))?),
            Self::Archive(parts, entries) => {
                let entry = entries.get(name).ok_or(io::ErrorKind::NotFound)?;
                Box::new(parts.read(entry.offset, entry.size))
            }
        })
    }
}

pub fn add_from_layout(collector: &mut Collector<'_>, archive: &Archive) -> Result<(), Note> {
    let (reference, path) = (Reference::parse(&archive.name)?, collector.resolve_path(&archive.from));
    let layout = Layout::from_path(&path)?;
    let index = layout.open(archive::INDEX).and_then(|index| read_limited(oci::MAX_INDEX_BYTES, index));
    let all = Manifest::read(&index.map_err(|_| Note::new("bundle-no-layout"))?)?.manifests.unwrap_or_default();
    let named = |text: &str| Reference::parse(text).as_ref() == Ok(&reference);
    let by_name = all.iter().find(|image| {
        [FULL_NAME_ANNOTATION, oci::NAME_ANNOTATION].iter().filter_map(|key| image.annotation(key)).any(named)
    });
    let by_tag = || {
        all.iter().find(|image| {
            image.annotation(FULL_NAME_ANNOTATION).is_none()
                && image.annotation(oci::NAME_ANNOTATION) == reference.tag.as_deref()
        })
    };
    let top = by_name.or_else(by_tag).or(all.first().filter(|_| all.len() == 1));
    let top =
        top.filter(|top| reference.digest.as_ref().is_none_or(|digest| *digest == top.digest)).ok_or_else(|| {
            let names = all.iter().map(|image| {
                image
                    .annotation(FULL_NAME_ANNOTATION)
                    .or(image.annotation(oci::NAME_ANNOTATION))
                    .unwrap_or("-")
                    .to_owned()
            });
            Note::new("bundle-which-image").with("names", wire::registry::abbreviated_list(&names.collect::<Vec<_>>()))
        })?;
    let (_, blobs) = oci::walk(top, &collector.platforms.clone(), &mut |Descriptor { digest, .. }| {
        let name = archive::blob_path(digest);
        let bytes = layout
            .open(&name)
            .and_then(|blob| read_limited(oci::MAX_MANIFEST_BYTES, blob))
            .map_err(read_error(&path.join(&name)))?;
        verify_digest(bytes, Some(digest)).and_then(|bytes| collector.store_blob(&bytes).map(|_| bytes))
    })?;
    for Descriptor { digest, .. } in blobs {
        let name = archive::blob_path(&digest);
        if collector.reuse_blob(&digest).is_none() {
            collector.add_stream(
                &mut layout.open(&name).map_err(read_error(&path.join(&name)))?,
                &path.join(&name),
                Some(&digest),
            )?;
        }
    }
    warn_about_missing_platforms(collector, &archive.name, top);
    collector.register_image(
        reference.served_name(&top.digest),
        Descriptor::new(&top.media_type, (top.digest.clone(), top.size)),
    )
}

//! Creates a catalogue's directory trees: the registry's storage tree, and a directory for nginx. Both link to blobs.

use std::collections::BTreeSet;
use std::fs::{self, Permissions};
use std::io;
use std::os::unix::fs::{PermissionsExt, symlink};
use std::path::Path;

use wire::registry::{Catalogue, Digest, Image, Uploads};

use super::blobs::{self, BlobStore};

const REGISTRY: &str = "registry/docker/registry/v2";
const REVISIONS: &str = "_manifests/revisions/sha256";
const TAGS: &str = "_manifests/tags";

/// Creates the tree. Correct links are not touched.
pub(super) fn create(
    store: &BlobStore,
    directory: &Path,
    catalogue: &Catalogue,
    previous: Option<&Catalogue>,
) -> io::Result<()> {
    let (www, registry) = (directory.join("www"), directory.join(REGISTRY));
    let repositories = registry.join("repositories");
    blobs::create_directory(&www)?;
    blobs::create_directory(&repositories)?;
    ensure_symlink(&registry.join("blobs"), &store.blobs())?;
    for (path, digest) in &catalogue.files {
        ensure_symlink(&www.join(path), &store.blob(digest))?;
    }
    let mut known = BTreeSet::new();
    for (name, image) in &catalogue.images {
        known.insert(Image::split(name).0);
        link_by_name(&repositories, name, image)?;
    }
    // A pull that resolved its tag just before the activation must still get the rest of that image.
    let previous_images =
        previous.iter().flat_map(|previous| &previous.images).map(|(name, image)| (Image::split(name).0, image));
    previous_images
        .filter(|(name, _)| known.contains(name))
        .try_for_each(|(name, image)| link_by_digest(&repositories.join(name), image))
}

/// Updates the links of the tags and digests in `changes` to match `uploads`. The bundle's images are not touched.
pub(super) fn link_uploads(
    directory: &Path,
    bundle: &Catalogue,
    uploads: &Uploads,
    changes: &Uploads,
) -> io::Result<()> {
    let repositories = directory.join(REGISTRY).join("repositories");
    let images = bundle.images.iter().chain(uploads.live().map(|(name, uploaded)| (name, &uploaded.image)));
    let manifests =
        images.flat_map(|(name, image)| image.manifests().map(|digest| (Image::split(name).0, digest.hex())));
    let needed: BTreeSet<_> = manifests.collect();
    for (name, upload) in changes.0.iter().filter(|(name, _)| !bundle.images.contains_key(*name)) {
        let (repository, hex) = (Image::split(name).0, name.rsplit(':').next().unwrap_or_default());
        let is_empty = needed.range((repository, "")..).next().is_none_or(|(next, _)| *next != repository);
        let obsolete = match (&upload.is, Image::split(name).1) {
            (Some(uploaded), _) => link_by_name(&repositories, name, &uploaded.image).map(|()| vec![])?,
            // Keep the repository's directory: other repositories may be nested in it.
            (None, _) if is_empty => vec!["_manifests".into(), "_layers".into()],
            (None, Some(tag)) => vec![Path::new(TAGS).join(tag)],
            (None, None) if needed.contains(&(repository, hex)) => vec![],
            (None, None) => vec![Path::new(REVISIONS).join(hex)],
        };
        let obsolete = obsolete.into_iter().map(|obsolete| repositories.join(repository).join(obsolete));
        obsolete.filter(|path| path.exists()).try_for_each(fs::remove_dir_all)?;
    }
    Ok(())
}

/// Links the tag last, so that a visible tag always refers to a complete image.
fn link_by_name(repositories: &Path, name: &str, image: &Image) -> io::Result<()> {
    let (repository, tag) = Image::split(name);
    let repository = repositories.join(repository);
    link_by_digest(&repository, image)?;
    blobs::create_directory(&repository.join(TAGS))?;
    tag.map_or(Ok(()), |tag| link(&repository.join(TAGS).join(tag).join("current"), &image.manifest))
}

fn link_by_digest(repository: &Path, image: &Image) -> io::Result<()> {
    let manifests = image.platforms.iter().chain([&image.manifest]).map(|digest| (REVISIONS, digest));
    let layers = image.layers.iter().map(|digest| ("_layers/sha256", digest));
    layers.chain(manifests).try_for_each(|(kind, digest)| link(&repository.join(kind).join(digest.hex()), digest))
}

fn ensure_symlink(path: &Path, target: &Path) -> io::Result<()> {
    if fs::read_link(path).is_ok_and(|found| found == target) {
        return Ok(());
    }
    path.parent().map_or(Ok(()), blobs::create_directory)?;
    let _ = fs::remove_file(path);
    symlink(target, path)
}

fn link(directory: &Path, digest: &Digest) -> io::Result<()> {
    let path = directory.join("link");
    if fs::read_to_string(&path).is_ok_and(|text| text == digest.to_string()) {
        return Ok(());
    }
    blobs::create_directory(directory)?;
    // Replace atomically, because the registry may be reading the file.
    let new = atomic_file::Replacement::with_content(&path, digest.to_string().as_bytes(), 0o644)?;
    new.file().set_permissions(Permissions::from_mode(0o644))?;
    // A generation has many links, so its filesystem is synced once for all of them.
    new.commit_unsynced()
}

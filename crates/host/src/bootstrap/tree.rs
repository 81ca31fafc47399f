//! A catalogue as the servers read it: the registry's own layout, and a directory for nginx. Both only point to blobs.

use std::collections::BTreeSet;
use std::fs::{self, Permissions};
use std::io;
use std::os::unix::fs::{PermissionsExt, symlink};
use std::path::Path;

use wire::bootstrap::{Catalogue, Digest, Image};

use super::blobs::{self, Depot};

/// What is right already stays as it is.
pub(super) fn make(
    depot: &Depot,
    directory: &Path,
    catalogue: &Catalogue,
    before: Option<&Catalogue>,
) -> io::Result<()> {
    let (www, registry) = (directory.join("www"), directory.join("registry/docker/registry/v2"));
    let repositories = registry.join("repositories");
    blobs::make(&www)?;
    blobs::make(&repositories)?;
    point(&registry.join("blobs"), &depot.blobs())?;
    for (path, digest) in &catalogue.files {
        point(&www.join(path), &depot.blob(digest))?;
    }
    let mut known = BTreeSet::new();
    for (name, image) in &catalogue.images {
        let (repository, tag) = Image::split(name);
        known.insert(repository);
        let repository = repositories.join(repository);
        by_digest(&repository, image)?;
        blobs::make(&repository.join("_manifests/tags"))?;
        if let Some(tag) = tag {
            link(&repository.join("_manifests/tags").join(tag).join("current"), &image.manifest)?;
        }
    }
    // A pull that has read its tag just before the flip gets the rest of that image.
    let former = before.iter().flat_map(|before| &before.images).map(|(name, image)| (Image::split(name).0, image));
    former
        .filter(|(name, _)| known.contains(name))
        .try_for_each(|(name, image)| by_digest(&repositories.join(name), image))
}

fn by_digest(repository: &Path, image: &Image) -> io::Result<()> {
    let manifests = image.manifests().map(|digest| ("_manifests/revisions/sha256", digest));
    let layers = image.layers.iter().map(|digest| ("_layers/sha256", digest));
    manifests.chain(layers).try_for_each(|(kind, digest)| link(&repository.join(kind).join(digest.hex()), digest))
}

fn point(path: &Path, to: &Path) -> io::Result<()> {
    if fs::read_link(path).is_ok_and(|found| found == to) {
        return Ok(());
    }
    path.parent().map_or(Ok(()), blobs::make)?;
    let _ = fs::remove_file(path);
    symlink(to, path)
}

fn link(directory: &Path, digest: &Digest) -> io::Result<()> {
    let path = directory.join("link");
    if fs::read_to_string(&path).is_ok_and(|text| text == digest.to_string()) {
        return Ok(());
    }
    blobs::make(directory)?;
    fs::write(&path, digest.to_string())?;
    fs::set_permissions(path, Permissions::from_mode(0o644))
}

//! Keeps the platform's previous version in an incremental bundle. It runs until the upgrade ends, and a restore needs it.

use net::oci::{Descriptor, Manifest};
use wire::Note;

use super::{Paths, Platform, find_image, read_blob, read_file, read_list};
use crate::bundles::collector::Collector;

/// Must run after the images are added, because a tag that both versions use gets the new content.
pub fn keep_previous(into: &mut Collector<'_>, platform: Platform<'_>) -> Result<(), Note> {
    let Some(former) = into.options.previous else { return Ok(()) };
    let versions = platform.versions(former.catalogue.files.keys());
    let Some(&previous) = versions.range(..platform.version).next_back() else { return Ok(()) };
    let Paths { chart, checksum, images } = platform.paths(previous);
    for listed in read_list(former, &images)?.unwrap_or_default() {
        let found = find_image(&former.catalogue, &listed).filter(|(name, _)| !into.images.contains_key(*name));
        let Some((name, image)) = found else { continue };
        for digest in &image.platforms {
            into.store_blob(&read_blob(former, digest)?)?;
        }
        for digest in &image.layers {
            into.reuse_blob(digest);
        }
        let top = read_blob(former, &image.manifest)?;
        let descriptor = Descriptor::new(Manifest::read(&top)?.kind(), into.store_blob(&top)?);
        into.register_image(name.clone(), descriptor)?;
    }
    for path in [chart, checksum, images] {
        if let Some(bytes) = read_file(former, &path)? {
            let blob = into.store_blob(&bytes)?;
            into.register_file(path, blob)?;
        }
    }
    Ok(())
}

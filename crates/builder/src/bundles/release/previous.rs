//! Keeps the platform's previous version in an incremental bundle. That version runs until the upgrade ends, and a
//! restore needs it.

use net::oci::{Descriptor, Manifest};
use wire::Note;

use super::{Paths, Platform, find_image, read_blob, read_file, read_image_list};
use crate::bundles::collector::Collector;

/// Call this after the new version's images are added, so that a tag that both versions use gets the new content.
pub fn keep_previous(collector: &mut Collector<'_>, platform: Platform<'_>) -> Result<(), Note> {
    let Some(previous_bundle) = collector.options.previous else { return Ok(()) };
    let versions = platform.versions(previous_bundle.catalogue.files.keys());
    let Some(&previous) = versions.range(..platform.version).next_back() else { return Ok(()) };
    let Paths { chart, checksum, images } = platform.paths(previous);
    for listed in read_image_list(previous_bundle, &images)?.unwrap_or_default() {
        let found =
            find_image(&previous_bundle.catalogue, &listed).filter(|(name, _)| !collector.images.contains_key(*name));
        let Some((name, image)) = found else { continue };
        for digest in &image.platforms {
            collector.store_blob(&read_blob(previous_bundle, digest)?)?;
        }
        for digest in &image.layers {
            collector.reuse_blob(digest);
        }
        let top = read_blob(previous_bundle, &image.manifest)?;
        let descriptor = Descriptor::new(Manifest::read(&top)?.effective_media_type(), collector.store_blob(&top)?);
        collector.register_image(name.clone(), descriptor)?;
    }
    for path in [chart, checksum, images] {
        if let Some(bytes) = read_file(previous_bundle, &path)? {
            let blob = collector.store_blob(&bytes)?;
            collector.register_file(path, blob)?;
        }
    }
    Ok(())
}

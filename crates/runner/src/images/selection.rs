//! Decides which engine images a run deploys, and refuses those that the hosts or their data cannot use.

use std::collections::{BTreeMap, BTreeSet};

use model::{Cluster, HostName};
use planner::preflight::{first_image_refusal, newer_data_refusal, select_images, signer_refusal, upgrade};
use wire::engines::ImageSet;
use wire::{Facts, Note};

use crate::Error;
use crate::images::engines::{self, Source};

/// `None` if the hosts are to use their distribution's packages. Adds warnings to `notes`.
pub(crate) fn choose(
    cluster: &Cluster,
    facts: &BTreeMap<HostName, Facts>,
    stored: Option<&ImageSet>,
    source: Option<&Source>,
    notes: &mut Vec<Note>,
) -> Result<Option<ImageSet>, Error> {
    if matches!(source, Some(Source::Packages)) {
        return Ok(None);
    }
    let missing = engines::missing_file_errors(source);
    if let Some(note) = missing.first().filter(|_| stored.is_none()) {
        return Err(note.clone().into());
    }
    notes.extend(missing.iter().map(|note| Note { code: "engines-kept".to_owned(), ..note.clone() }));
    let provided: Vec<_> = engines::files(source).iter().map(|file| &file.image).collect();
    let mut warnings = BTreeSet::new();
    for image in &provided {
        // The first image of a new architecture must match the data versions and the signer of the other architectures.
        let before = stored.map(|stored| stored.get_or_first(image.architecture));
        if let Some(note) = signer_refusal(before, cluster.signer(), image) {
            return Err(note.into());
        }
        let version = |name: &str| image.version(name);
        if let Some(before) = before {
            warnings.extend(upgrade(cluster, &|name| before.version(name), &version)?);
        }
        let mut users = facts.iter().filter(|(_, facts)| facts.architecture == image.architecture);
        if let Some((host, note)) = users.find_map(|(host, facts)| Some((host, newer_data_refusal(facts, version)?))) {
            return Err(Error::AtHost { host: host.clone(), note });
        }
    }
    notes.extend(warnings);
    let images = select_images(cluster, facts, stored, &provided)?;
    match images.as_ref().and_then(|images| first_image_refusal(cluster, facts, images)) {
        Some((host, note)) => Err(Error::AtHost { host, note }),
        None => Ok(images),
    }
}

//! Selects the engine image for each architecture of a cluster, and checks that the images can run together.

use std::collections::{BTreeMap, BTreeSet};

use model::{Cluster, HostName};
use wire::engines::{Image, ImageSet, file_name};
use wire::registry::abbreviated_list;
use wire::{Facts, Note};

use super::upgrade::major_minor;

/// The cluster's images after a run: `given` replace the `stored` ones of their architecture. `None` if there are
/// neither.
///
/// Fails if a host has no image, or if the images cannot run together.
pub fn select_images(
    cluster: &Cluster,
    facts: &BTreeMap<HostName, Facts>,
    stored: Option<&ImageSet>,
    given: &[&Image],
) -> Result<Option<ImageSet>, Note> {
    let Some(all) = ImageSet::new(stored.into_iter().flat_map(ImageSet::images).chain(given.iter().copied())) else {
        return Ok(None);
    };
    let used: BTreeSet<_> = facts.values().map(|facts| facts.architecture).collect();
    if let Some(architecture) = used.iter().copied().find(|architecture| all.get(*architecture).is_none()) {
        let hosts = facts.iter().filter(|(_, facts)| facts.architecture == architecture);
        let hosts: Vec<_> = hosts.map(|(host, _)| host.to_string()).collect();
        let note = Note::new("engines-no-architecture").with("hosts", abbreviated_list(&hosts));
        return Err(note.with("architecture", architecture).with("file", file_name(architecture)));
    }
    // An unused image would block the next upgrade. An unreachable host may be of any architecture.
    let all_reached = cluster.hosts.iter().all(|host| facts.contains_key(&host.name));
    let selected = ImageSet::new(all.images().filter(|image| !all_reached || used.contains(&image.architecture)));
    let conflict = selected.as_ref().and_then(|images| incompatible_images(cluster, images));
    conflict.map_or(Ok(selected), Err)
}

/// Why these images cannot be used in one cluster. Patch versions may differ: Debian does not publish an update for all
/// architectures at the same time.
pub fn incompatible_images(cluster: &Cluster, images: &ImageSet) -> Option<Note> {
    let first = images.images().next()?;
    images.images().skip(1).find_map(|second| {
        let note = |code: &str| Note::new(code).with("first", first.architecture).with("second", second.architecture);
        if first.signer.as_ref().zip(second.signer.as_ref()).is_some_and(|(one, other)| one != other) {
            return Some(note("engines-signers-differ"));
        }
        let deployed = components::all().iter().filter(|component| !component.hosts(cluster).is_empty());
        deployed.filter_map(|component| component.descriptor().engine).find_map(|engine| {
            let (one, other) = first.version(engine.package).zip(second.version(engine.package))?;
            let differ = major_minor(&one) != major_minor(&other);
            let note = || note("engines-versions-differ").with("package", engine.package);
            differ.then(|| note().with("one", one).with("other", other))
        })
    })
}

#[cfg(test)]
mod tests {
    use wire::Architecture::{self, Aarch64, X86_64};
    use wire::engines::ImagePackage;

    use super::*;

    fn image(architecture: Architecture, etcd: &str) -> Image {
        let packages =
            [("etcd-server".to_owned(), ImagePackage { version: etcd.to_owned(), ..ImagePackage::default() })];
        Image { architecture, packages: packages.into(), signer: Some("ours".to_owned()), ..Image::default() }
    }

    /// The selected images, or the error code, for a three-node cluster whose reachable hosts have these architectures.
    fn select(hosts: &[Architecture], stored: &[&Image], given: &[&Image]) -> String {
        let cluster = model::parse(model::preset(model::Preset::ThreeNode)).unwrap();
        let facts = hosts.iter().map(|architecture| Facts { architecture: *architecture, ..Facts::default() });
        let facts = cluster.hosts.iter().map(|host| host.name.clone()).zip(facts).collect();
        match select_images(&cluster, &facts, ImageSet::new(stored.iter().copied()).as_ref(), given) {
            Ok(images) => {
                let summary =
                    |image: &Image| format!("{} {}", image.architecture, image.packages["etcd-server"].version);
                images.iter().flat_map(ImageSet::images).map(summary).collect::<Vec<_>>().join(", ")
            }
            Err(note) => note.code,
        }
    }

    #[test]
    fn every_host_gets_an_image_with_the_same_minor_versions() {
        let (x86, arm) = (&image(X86_64, "3.4.23"), &image(Aarch64, "3.4.30"));
        let (new_x86, new_arm) = (&image(X86_64, "3.5.16"), &image(Aarch64, "3.5.16"));
        let (mixed, uniform) = ([X86_64, X86_64, Aarch64], [X86_64; 3]);
        assert_eq!(select(&mixed, &[], &[]), "");
        assert_eq!(select(&mixed, &[x86], &[]), "engines-no-architecture");
        assert_eq!(select(&uniform, &[], &[arm]), "engines-no-architecture");
        assert_eq!(select(&mixed, &[x86], &[arm]), "x86_64 3.4.23, aarch64 3.4.30");
        assert_eq!(select(&mixed, &[x86], &[new_arm]), "engines-versions-differ");
        assert_eq!(select(&mixed, &[x86, arm], &[new_x86]), "engines-versions-differ");
        assert_eq!(select(&mixed, &[x86, arm], &[new_x86, new_arm]), "x86_64 3.5.16, aarch64 3.5.16");
        assert_eq!(select(&uniform, &[x86, arm], &[new_x86]), "x86_64 3.5.16", "the last ARM host has left");
        assert_eq!(select(&mixed[..2], &[x86, arm], &[]), "x86_64 3.4.23, aarch64 3.4.30", "it is only unreachable");
    }

    #[test]
    fn images_with_different_signers_are_rejected() {
        let signed_by = |signer: Option<&str>| {
            let x86 = Image { signer: signer.map(str::to_owned), ..image(X86_64, "3.4.23") };
            select(&[X86_64, X86_64, Aarch64], &[&x86], &[&image(Aarch64, "3.4.23")])
        };
        assert_eq!(signed_by(Some("theirs")), "engines-signers-differ");
        assert_eq!(signed_by(None), "x86_64 3.4.23, aarch64 3.4.23", "earlier releases did not sign");
    }
}

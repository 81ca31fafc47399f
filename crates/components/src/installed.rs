//! Reproduces the effects of installing engine packages on hosts that use the engine image: the same accounts,
//! directories and initial data.

use model::Cluster;
use wire::engines::{DROP_IN_NAME, Image};
use wire::{Resource, UnitEffect, UnitTrigger};

use crate::builtin;
use crate::component::{Component, HostFacts};
use crate::service::image;
use crate::shared::images::{is_in_every_image, with_image};

pub use crate::component::package::{Package, is_from_image, package_of_tmpfiles_key};
pub use crate::shared::images::uses_image;

/// The image's packages in addition to those that components declare: their undeclared dependencies, a shell for their
/// scripts, and the dm-verity tools.
pub const BASE_PACKAGES: &[&str] = &[
    "bash",
    "bsdutils",
    "coreutils",
    "cryptsetup-bin",
    "dash",
    "debianutils",
    "e2fsprogs",
    "findutils",
    "gawk",
    "grep",
    "hostname",
    "iproute2",
    "libc-bin",
    "openssl",
    "procps",
    "sed",
    "socat",
    "tar",
    "util-linux",
];

/// Whether every image has this package, unless the image is older than the component that needs it.
pub fn in_every_image(name: &str) -> bool {
    is_in_every_image(name, &packages())
}

/// The packages of an image for these clusters.
pub fn packages_for(clusters: &[Cluster]) -> Vec<Package> {
    let needed = |package: &Package| package.only_for.is_none_or(|needs| clusters.iter().any(needs));
    packages().into_iter().filter(needed).collect()
}

/// The packages that this cluster needs in an image and that this image lacks.
pub fn missing_from_image(cluster: &Cluster, image: &Image) -> Vec<String> {
    let engines =
        packages().into_iter().filter(|p| p.only_for.is_some_and(|needs| needs(cluster)) && !image.has(p.name));
    engines.map(|p| p.name.to_owned()).chain(&image::service_packages(cluster) - &image.of_services).collect()
}

/// All packages that components declare, without duplicates.
pub fn packages() -> Vec<Package> {
    let mut packages: Vec<Package> = Vec::new();
    for package in builtin::all().iter().flat_map(|c| c.descriptor().packages) {
        if !packages.iter().any(|p| p.name == package.name) {
            packages.push(*package);
        }
    }
    packages
}

/// A component's desired state on a host that gets the engines from this image. A component that declares no packages keeps
/// its resources: the operator's own packages are not engines.
pub fn desired(component: &dyn Component, at: HostFacts<'_>, image: &Image) -> Vec<Resource> {
    let packages = packages();
    component.desired_in_image(at, image, &packages).unwrap_or_else(|| match component.descriptor().packages {
        [] => component.desired(at),
        _ => with_image(component.desired(at), image, &at.facts.links, &packages),
    })
}

/// Converts resources for a host that switches from an image back to packages.
pub fn with_packages(resources: Vec<Resource>) -> Vec<Resource> {
    let restart = |unit: &&str| UnitTrigger { unit: (*unit).to_owned(), effect: UnitEffect::Restart };
    let convert = |resource| match resource {
        Resource::Package { name, .. } => {
            let units = packages().into_iter().find(|p| p.name == name).map_or(&[][..], |p| p.units);
            let touches = units.iter().map(restart).collect();
            Resource::Package { name, image: None, newest: false, touches }
        }
        other => other,
    };
    resources.into_iter().map(convert).collect()
}

/// Converts resources so that the engines are upgraded to the newest versions in the package source.
pub fn with_newest_versions(resources: Vec<Resource>) -> Vec<Resource> {
    let newest = |resource| match resource {
        // A package without a unit is upgraded with those that have one.
        Resource::Package { name, image: None, touches, .. } if !touches.is_empty() && in_every_image(&name) => {
            Resource::Package { name, image: None, newest: true, touches }
        }
        other => other,
    };
    with_packages(resources).into_iter().map(newest).collect()
}

/// Whether a resource exists only for an image. It must not be removed before the package is installed.
pub fn is_image_resource(key: &str) -> bool {
    let unit = |name: &str| packages().iter().any(|p| p.units.contains(&name) && !name.starts_with("quorate-"));
    key.ends_with(DROP_IN_NAME)
        || package_of_tmpfiles_key(key).is_some()
        || key.strip_prefix("file:/etc/systemd/system/").is_some_and(unit)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use wire::engines::HostLinks;

    use super::*;

    #[test]
    fn an_image_package_adds_units_that_run_in_the_image() {
        let packaged = wire::engines::ImagePackage {
            version: "3.4".to_owned(),
            units: BTreeMap::from([("etcd.service".to_owned(), Some("[Service]\n".to_owned()))]),
            setup: packages().iter().find(|p| p.name == "etcd-server").unwrap().setup(),
        };
        let image = Image {
            digest: "0123456789abcdef0123".to_owned(),
            packages: BTreeMap::from([("etcd-server".to_owned(), packaged)]),
            ..Image::default()
        };
        let package = Resource::package("etcd-server");
        let keys: Vec<_> =
            with_image(vec![package], &image, &HostLinks::default(), &packages()).iter().map(Resource::key).collect();
        let unit = "file:/etc/systemd/system/etcd.service";
        let expected = [
            "file:/etc/tmpfiles.d/quorate-etcd-server.conf".to_owned(),
            "package:etcd-server".to_owned(),
            unit.to_owned(),
            "directory:/etc/systemd/system/etcd.service.d".to_owned(),
            format!("{unit}.d/quorate-engines.conf"),
        ];
        assert_eq!(keys, expected);
    }

    #[test]
    fn every_package_that_components_install_is_declared() {
        let text = model::preset(model::Preset::ThreeNode);
        let cluster = model::parse(text).unwrap();
        let facts = wire::Facts::default();
        for component in crate::all() {
            for host in component.hosts(&cluster) {
                for resource in component.desired(crate::HostFacts { cluster: &cluster, host, facts: &facts }) {
                    let Resource::Package { name, .. } = resource else { continue };
                    assert!(packages().iter().any(|p| p.name == name), "{name}");
                }
            }
        }
    }
}

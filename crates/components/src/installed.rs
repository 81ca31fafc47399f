//! What the packages of engines do on a host when they are installed, for hosts that get the engines from Quorate's image:
//! the same accounts, directories and first data as on a host with the packages.

use model::Cluster;
use wire::engines::{Image, SETTINGS};
use wire::{Resource, Touch, UnitEffect};

use crate::builtin;
use crate::component::{At, Component};
use crate::service::image;
use crate::shared::images::{inside, is_standard};

pub use crate::component::package::{Package, declared_by, is_taken};
pub use crate::shared::images::is_inside;

/// What is in an image beside the packages that components name: what these need and do not say, a shell that their
/// scripts use, and what puts the image under dm-verity.
pub const BESIDE: &[&str] = &[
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

/// Whether every image has this package, unless it is older than the component that needs it.
pub fn in_every_image(name: &str) -> bool {
    is_standard(name, &packages())
}

/// What an image for these clusters is made of.
pub fn packages_for(clusters: &[Cluster]) -> Vec<Package> {
    let needed = |package: &Package| package.only_for.is_none_or(|needs| clusters.iter().any(needs));
    packages().into_iter().filter(needed).collect()
}

/// What an image that is made for this cluster would have, and this one has not.
pub fn left_out(cluster: &Cluster, image: &Image) -> Vec<String> {
    let engines =
        packages().into_iter().filter(|p| p.only_for.is_some_and(|needs| needs(cluster)) && !image.has(p.name));
    engines.map(|p| p.name.to_owned()).chain(&image::own_packages(cluster) - &image.of_services).collect()
}

/// Every package that a component names, once.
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
pub fn desired(component: &dyn Component, at: At<'_>, image: &Image) -> Vec<Resource> {
    let packages = packages();
    component.desired_in_image(at, image, &packages).unwrap_or_else(|| match component.descriptor().packages {
        [] => component.desired(at),
        _ => inside(component.desired(at), image, &at.facts.links, &packages),
    })
}

/// The same resources for a host that has its engines from an image and is to have them from packages again.
pub fn outside(resources: Vec<Resource>) -> Vec<Resource> {
    let touch = |unit: &&str| Touch { unit: (*unit).to_owned(), effect: UnitEffect::Restart };
    let outside = |resource| match resource {
        Resource::Package { name, .. } => {
            let units = packages().into_iter().find(|p| p.name == name).map_or(&[][..], |p| p.units);
            let touches = units.iter().map(touch).collect();
            Resource::Package { name, image: None, newest: false, touches }
        }
        other => other,
    };
    resources.into_iter().map(outside).collect()
}

/// The same resources for a host whose engines are to be the newest that its package source offers.
pub fn newest(resources: Vec<Resource>) -> Vec<Resource> {
    let newest = |resource| match resource {
        // One without a unit of its own comes with those that have one.
        Resource::Package { name, image: None, touches, .. } if !touches.is_empty() && in_every_image(&name) => {
            Resource::Package { name, image: None, newest: true, touches }
        }
        other => other,
    };
    outside(resources).into_iter().map(newest).collect()
}

/// Whether something that Quorate has made is there for an image alone. It goes when the package is there, not before.
pub fn is_of_image(key: &str) -> bool {
    let unit = |name: &str| packages().iter().any(|p| p.units.contains(&name) && !name.starts_with("quorate-"));
    key.ends_with(SETTINGS)
        || declared_by(key).is_some()
        || key.strip_prefix("file:/etc/systemd/system/").is_some_and(unit)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use wire::engines::HostLinks;

    use super::*;

    #[test]
    fn a_package_of_an_image_brings_its_units_which_run_in_it() {
        let packaged = wire::engines::Packaged {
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
            inside(vec![package], &image, &HostLinks::default(), &packages()).iter().map(Resource::key).collect();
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
    fn the_image_has_what_components_ask_for() {
        let text = model::preset(model::Preset::ThreeNode);
        let cluster = model::parse(text).unwrap();
        let facts = wire::Facts::default();
        for component in crate::all() {
            for host in component.hosts(&cluster) {
                for resource in component.desired(crate::At { cluster: &cluster, host, facts: &facts }) {
                    let Resource::Package { name, .. } = resource else { continue };
                    assert!(packages().iter().any(|p| p.name == name), "{name}");
                }
            }
        }
    }
}

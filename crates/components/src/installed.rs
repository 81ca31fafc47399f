//! What the packages of engines do on a host when they are installed, for hosts that get the engines from Quorate's image:
//! the same accounts, directories and first data as on a host with the packages.

use std::collections::BTreeMap;

use model::Cluster;
use wire::engines::{DECLARED, ENGINES, HostLinks, Image, SETTINGS};
use wire::{Resource, Touch, UnitEffect};

use crate::service::image;
use crate::shared::{files, units};

pub use crate::component::package::{Package, declared_by, is_taken};

pub(crate) const WRITTEN: &str = "# Written by Quorate; changes made here are shown as drift and put back.";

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
    packages().iter().any(|package| package.name == name && package.only_for.is_none())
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
    for package in crate::all().iter().flat_map(|c| c.packages()) {
        if !packages.iter().any(|p| p.name == package.name) {
            packages.push(package);
        }
    }
    packages
}

/// The same resources for a host that gets the engines from an image: its packages are those of the image, and their units
/// run in it.
pub fn inside(resources: Vec<Resource>, image: &Image, links: &HostLinks) -> Vec<Resource> {
    let mut inside: Vec<Resource> = Vec::new();
    let keys: Vec<String> = resources.iter().map(Resource::key).collect();
    for resource in resources {
        let Resource::Package { name, .. } = resource else {
            inside.push(resource);
            continue;
        };
        if !image.has(&name) && !in_every_image(&name) {
            inside.push(Resource::package(&name));
            continue;
        }
        let package = packages().into_iter().find(|p| p.name == name).unwrap_or(Package::plain(""));
        let mut packaged = image.packages.get(&name).cloned().unwrap_or_default();
        // Units of Quorate's own are there where they are asked for, and an image may be older than they are.
        packaged.units.retain(|unit, _| !unit.starts_with("quorate-"));
        let own =
            package.units.iter().filter(|unit| unit.starts_with("quorate-") && keys.contains(&format!("unit:{unit}")));
        packaged.units.extend(own.map(|unit| ((*unit).to_owned(), None)));
        inside.extend(take(&name, image));
        inside.extend(of_units(&package, &packaged.units, &image.digest, links));
    }
    // A component may have asked for a unit's directory itself.
    let mut once: Vec<Resource> = Vec::new();
    for resource in inside {
        if !once.contains(&resource) {
            once.push(resource);
        }
    }
    once
}

/// What gives a host one package out of an image, but for its units.
pub(crate) fn take(name: &str, image: &Image) -> Vec<Resource> {
    let directories = image.packages.get(name).map_or("", |packaged| &packaged.setup.directories);
    // Those below /run are gone after each boot. Without any, the file tells that the next image must have the package too.
    let declared = (!directories.is_empty() || !in_every_image(name))
        .then(|| files::plain_file(&format!("{DECLARED}{name}.conf"), format!("{WRITTEN}\n{directories}"), vec![]));
    let package =
        Resource::Package { name: name.to_owned(), image: Some(image.digest.clone()), newest: false, touches: vec![] };
    declared.into_iter().chain([package]).collect()
}

/// Ends the settings of a unit that uses an image without `RootDirectory`, which would say it.
fn after_its_disk() -> String {
    format!("\n[Unit]\nRequiresMountsFor={ENGINES}\n")
}

/// Adds settings to the section `[Service]` of a unit whose file is among the resources.
pub(crate) fn add_settings(resources: &mut [Resource], unit: &str, settings: &str) {
    let key = format!("file:/etc/systemd/system/{unit}");
    if let Some(Resource::File { content, .. }) = resources.iter_mut().find(|resource| resource.key() == key) {
        *content += &format!("\n[Service]\n{settings}\n{}", after_its_disk());
    }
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

/// Whether a host has engines from an image, by what Quorate has made there.
pub fn is_inside(owned: &[String]) -> bool {
    owned.iter().any(|key| key.ends_with(SETTINGS))
}

/// Whether something that Quorate has made is there for an image alone. It goes when the package is there, not before.
pub fn is_of_image(key: &str) -> bool {
    let unit = |name: &str| packages().iter().any(|p| p.units.contains(&name) && !name.starts_with("quorate-"));
    key.ends_with(SETTINGS)
        || declared_by(key).is_some()
        || key.strip_prefix("file:/etc/systemd/system/").is_some_and(unit)
}

/// Prefixes of the settings that take effect at a unit's next start. A unit that runs is not restarted for its view of the
/// host, except chrony, which cannot work without the resolver and has no clients to interrupt.
fn deferred_settings(unit: &str) -> Vec<String> {
    let binds = (unit != units::TIME).then_some("BindReadOnlyPaths=");
    let environment = ["LD_LIBRARY_PATH", "PATH", "SSL_CERT_FILE"].map(|name| format!("Environment={name}="));
    ["TemporaryFileSystem=", "InaccessiblePaths="]
        .into_iter()
        .chain(binds)
        .map(str::to_owned)
        .chain(environment)
        .collect()
}

fn of_units(
    package: &Package,
    units: &BTreeMap<String, Option<String>>,
    digest: &str,
    links: &HostLinks,
) -> Vec<Resource> {
    let in_image = [wire::engines::settings(digest), links.settings(digest)].concat().join("\n");
    let file = |path: String, content: String, unit: &str| Resource::File {
        path: path.into(),
        content,
        owner: "root".to_owned(),
        group: "root".to_owned(),
        mode: 0o644,
        touches: vec![Touch { unit: unit.to_owned(), effect: UnitEffect::Restart }],
        later: if package.in_hosts_root.is_some() { vec![] } else { deferred_settings(unit) },
    };
    let mut resources = Vec::new();
    for (unit, text) in units {
        let directory = format!("/etc/systemd/system/{unit}.d");
        if let Some(text) = text {
            resources.push(file(format!("/etc/systemd/system/{unit}"), text.clone(), unit));
        }
        resources.push(files::directory(&directory, "root", "root", 0o755));
        let settings =
            package.in_hosts_root.map(|settings| settings(digest) + &after_its_disk()).unwrap_or_else(|| {
                let own = package.settings.iter().find(|(name, _)| name == unit).map_or("", |(_, settings)| settings);
                format!("{in_image}\nBindPaths=-/tmp\n{own}")
            });
        // Its programs are not where the host would look for them.
        let looked_for = text.as_ref().is_some_and(|text| text.contains("\nConditionFileIsExecutable=/usr/"));
        let unit_settings = if looked_for { "[Unit]\nConditionFileIsExecutable=\n\n" } else { "" };
        let content = format!("{WRITTEN}\n{unit_settings}[Service]\n{settings}");
        resources.push(file(format!("{directory}/{SETTINGS}"), content, unit));
    }
    resources
}

#[cfg(test)]
mod tests {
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
            architecture: "amd64".to_owned(),
            packages: BTreeMap::from([("etcd-server".to_owned(), packaged)]),
            ..Image::default()
        };
        let package = Resource::package("etcd-server");
        let keys: Vec<_> = inside(vec![package], &image, &HostLinks::default()).iter().map(Resource::key).collect();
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

//! Converts resources for a host that gets its engines from an image. `packages` are those of all components.

use std::collections::BTreeMap;
use std::path::Path;

use wire::engines::{DROP_IN_NAME, HostLinks, IMAGES_DIR, Image, TMPFILES_PREFIX, library_path_setting};
use wire::{Resource, UnitEffect, UnitTrigger};

use super::files::{self, deferred_file};
use super::{credentials, units};
use crate::HostFacts;
use crate::package::Package;

pub const MANAGED_HEADER: &str = "# Written by Quorate; changes made here are shown as drift and put back.";

/// Whether every image includes this package.
pub fn is_in_every_image(name: &str, packages: &[Package]) -> bool {
    packages.iter().any(|package| package.name == name && package.only_for.is_none())
}

/// Whether a host gets its engines from an image, based on the resources that Quorate owns there.
pub fn uses_image(owned: &[String]) -> bool {
    owned.iter().any(|key| key.ends_with(DROP_IN_NAME))
}

/// Converts resources so that packages come from the image and their units run in it.
pub fn with_image(resources: Vec<Resource>, image: &Image, links: &HostLinks, packages: &[Package]) -> Vec<Resource> {
    let mut converted: Vec<Resource> = Vec::new();
    let keys: Vec<String> = resources.iter().map(Resource::key).collect();
    for resource in resources {
        let Resource::Package { name, .. } = resource else {
            converted.push(resource);
            continue;
        };
        if !image.has(&name) && !is_in_every_image(&name, packages) {
            converted.push(Resource::package(&name));
            continue;
        }
        let package = packages.iter().copied().find(|p| p.name == name).unwrap_or(Package::plain(""));
        let mut packaged = image.packages.get(&name).cloned().unwrap_or_default();
        // Quorate's own units come from the resources, because the image may predate them.
        packaged.units.retain(|unit, _| !unit.starts_with("quorate-"));
        let own =
            package.units.iter().filter(|unit| unit.starts_with("quorate-") && keys.contains(&format!("unit:{unit}")));
        packaged.units.extend(own.map(|unit| ((*unit).to_owned(), None)));
        converted.extend(package_from_image(&name, image, packages));
        converted.extend(unit_resources(&package, &packaged.units, image, links));
    }
    // A component may already declare a unit's drop-in directory.
    let mut unique: Vec<Resource> = Vec::new();
    for resource in converted {
        if !unique.contains(&resource) {
            unique.push(resource);
        }
    }
    unique
}

/// The resources that provide one package from an image, without its units.
pub fn package_from_image(name: &str, image: &Image, packages: &[Package]) -> Vec<Resource> {
    let directories = image.packages.get(name).map_or("", |packaged| &packaged.setup.directories);
    // Only directories below /run must be recreated at boot. An SELinux policy may deny systemd-tmpfiles access to the
    // others.
    let volatile: String = directories.split_inclusive('\n').filter(|line| line.contains(" /run/")).collect();
    // Even without directories, the file records that the next image must include the package.
    let declared = (!directories.is_empty() || !is_in_every_image(name, packages)).then(|| {
        files::plain_file(&format!("{TMPFILES_PREFIX}{name}.conf"), format!("{MANAGED_HEADER}\n{volatile}"), vec![])
    });
    let package =
        Resource::Package { name: name.to_owned(), image: Some(image.digest.clone()), newest: false, touches: vec![] };
    declared.into_iter().chain([package]).collect()
}

/// The mount dependency of a unit that uses an image without `RootDirectory`, which would imply it.
fn image_mount_dependency() -> String {
    format!("\n[Unit]\nRequiresMountsFor={IMAGES_DIR}\n")
}

/// Adds settings to the section `[Service]` of a unit whose file is among the resources.
pub fn add_settings(resources: &mut [Resource], unit: &str, settings: &str) {
    let key = format!("file:/etc/systemd/system/{unit}");
    if let Some(Resource::File { content, .. }) = resources.iter_mut().find(|resource| resource.key() == key) {
        *content += &format!("\n[Service]\n{settings}\n{}", image_mount_dependency());
    }
}

/// Replaces the packages among the resources with those of an image, without their units.
pub fn packages_from_image(resources: Vec<Resource>, image: &Image, packages: &[Package]) -> Vec<Resource> {
    let convert = |resource| match resource {
        Resource::Package { name, .. } => package_from_image(&name, image, packages),
        other => vec![other],
    };
    resources.into_iter().flat_map(convert).collect()
}

/// Mounts the `/usr` of `root`, a directory of an image, into a unit that otherwise sees the host. `is_packaged`: its
/// binary comes from the image, and must not load the host's libraries.
pub fn bind_usr(resources: &mut Vec<Resource>, at: HostFacts<'_>, root: &Path, unit: &str, is_packaged: bool) {
    // On some hosts, `/bin` and `/lib` are not links into `/usr`.
    let usr = format!("{0}:/usr {0}/bin:/bin {0}/lib:/lib -{0}/lib64:/lib64", root.join("usr").display());
    let ca_bundle = credentials::ca_bundle(at).display();
    let settings =
        format!("BindReadOnlyPaths={usr} /usr/local -/usr/share/zoneinfo\nEnvironment=SSL_CERT_FILE={ca_bundle}");
    add_settings(resources, unit, &settings);

    // This drop-in keeps links from `/etc` into the host's `/usr` working. It takes effect at the next start.
    let mut lines = vec![MANAGED_HEADER.to_owned(), "[Service]".to_owned()];
    let hidden = at.facts.links.mountable(root).into_iter().filter(|path| path.starts_with("/usr"));
    lines.extend(hidden.map(|path| format!("BindReadOnlyPaths=-{}", path.display())));
    if is_packaged {
        lines.extend([library_path_setting(at.facts.architecture), "InaccessiblePaths=-/etc/ld.so.preload".to_owned()]);
    }
    let directory = format!("/etc/systemd/system/{unit}.d");
    let file = files::plain_file(&format!("{directory}/quorate-host-files.conf"), lines.join("\n") + "\n", vec![]);
    resources.extend([files::directory(&directory, "root", "root", 0o755), file]);
}

/// Prefixes of the settings that take effect at a unit's next start. Changed bind mounts restart only chrony, which
/// cannot work without the resolver and has no clients to interrupt.
fn deferred_settings(unit: &str) -> Vec<String> {
    let binds = (unit != units::TIME).then_some("BindReadOnlyPaths=");
    let environment = ["LD_LIBRARY_PATH", "PATH", "SSL_CERT_FILE"].map(|name| format!("Environment={name}="));
    ["TemporaryFileSystem=", "InaccessiblePaths=", "BindLogSockets="]
        .into_iter()
        .chain(binds)
        .map(str::to_owned)
        .chain(environment)
        .collect()
}

fn unit_resources(
    package: &Package,
    units: &BTreeMap<String, Option<String>>,
    image: &Image,
    links: &HostLinks,
) -> Vec<Resource> {
    let digest = image.digest.as_str();
    let in_image = [wire::engines::settings(digest, image.architecture), links.settings(digest)].concat().join("\n");
    let file = |path: String, content: String, unit: &str| {
        deferred_file(
            &path,
            content,
            vec![UnitTrigger { unit: unit.to_owned(), effect: UnitEffect::Restart }],
            if package.host_root_settings.is_some() { vec![] } else { deferred_settings(unit) },
        )
    };
    let mut resources = Vec::new();
    for (unit, text) in units {
        let directory = format!("/etc/systemd/system/{unit}.d");
        if let Some(text) = text {
            resources.push(file(format!("/etc/systemd/system/{unit}"), text.clone(), unit));
        }
        resources.push(files::directory(&directory, "root", "root", 0o755));
        let settings = package
            .host_root_settings
            .map(|settings| settings(digest) + &image_mount_dependency())
            .unwrap_or_else(|| {
                let own = package.settings.iter().find(|(name, _)| name == unit).map_or("", |(_, settings)| settings);
                format!("{in_image}\nBindPaths=-/tmp\n{own}")
            });
        // The condition would look for the binary on the host.
        let has_executable_condition =
            text.as_ref().is_some_and(|text| text.contains("\nConditionFileIsExecutable=/usr/"));
        let unit_settings = if has_executable_condition { "[Unit]\nConditionFileIsExecutable=\n\n" } else { "" };
        let content = format!("{MANAGED_HEADER}\n{unit_settings}[Service]\n{settings}");
        resources.push(file(format!("{directory}/{DROP_IN_NAME}"), content, unit));
    }
    resources
}

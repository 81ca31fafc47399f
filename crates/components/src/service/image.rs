//! Servers whose binaries come from the engine image. Their files may be anywhere on the host, so they keep the host's
//! root directory and get only `/usr` from the image.

use std::collections::BTreeSet;

use model::{Cluster, Part, Program, Service};
use wire::engines::{Image, SERVICES_ROOT, directory};
use wire::{Note, Resource};

use super::server;
use super::values::ServiceInstance;
use crate::component::{HostFacts, Package};
use crate::shared::images;
use crate::shared::services::with_health_check;
use crate::storage::ganesha;

/// The packages of a service that an image can provide. A packaged unit needs the package's install scripts.
fn image_packages(service: &Service) -> &[String] {
    let run = service.run.as_ref().filter(|run| matches!(run.program, Program::Command(_)));
    run.map_or(&[], |run| &run.packages)
}

/// The packages of all services that an image can provide.
pub fn service_packages(cluster: &Cluster) -> BTreeSet<String> {
    cluster.services.iter().flat_map(image_packages).cloned().collect()
}

/// The root directory in this image that has all of a server's packages.
fn root(at: HostFacts<'_>, service: &Service, image: &Image) -> Option<&'static str> {
    if service.is_export() {
        return ganesha::GLUSTER.is_from_image(at, image).then_some("");
    }
    let packages = image_packages(service);
    (!packages.is_empty() && packages.iter().all(|name| image.of_services.contains(name))).then_some(SERVICES_ROOT)
}

/// Refuses an image if a service would need packages from both the image and the package source.
pub(super) fn refusal(at: HostFacts<'_>, image: &Image) -> Option<Note> {
    let (inside, outside): (Vec<_>, Vec<_>) =
        with_health_check(at.cluster, at.host).partition(|service| root(at, service, image).is_some());
    outside.into_iter().find_map(|service| {
        let (present, missing): (Vec<_>, Vec<_>) =
            image_packages(service).iter().partition(|name| image.of_services.contains(*name));
        if let Some(name) = missing.first().filter(|_| !present.is_empty()) {
            return Some(Note::new("engines-lack").with("package", name));
        }
        let both = service
            .run
            .as_ref()?
            .packages
            .iter()
            .find(|name| inside.iter().any(|other| image_packages(other).contains(name)))?;
        Some(Note::new("service-package-twice").with("service", &service.name).with("package", both))
    })
}

/// A server's resources, from the image if that has its packages.
pub(super) fn desired(
    at: HostFacts<'_>,
    instance: ServiceInstance<'_>,
    image: &Image,
    packages: &[Package],
) -> Vec<Resource> {
    let resources = server::desired(at, instance);
    let Some(root) = root(at, instance.service, image) else { return resources };
    let mut resources = images::packages_from_image(resources, image, packages);
    let root = directory(&image.digest).join(root);
    for unit in std::iter::once(instance).chain(instance.on_spare_port()).filter_map(server::unit_of) {
        images::bind_usr(&mut resources, at, &root, &unit, is_packaged(instance.service));
    }
    resources
}

/// Whether the server's binary comes from a package. The operator's own may depend on libraries that it bundles or
/// finds in /usr/local.
fn is_packaged(service: &Service) -> bool {
    let program = service.run.as_ref().and_then(|run| run.templates().next()?.0.first());
    let packaged =
        |path: &str| ["/usr/", "/bin/"].iter().any(|top| path.starts_with(top)) && !path.starts_with("/usr/local/");
    service.is_export() || matches!(program, Some(Part::Text(path)) if packaged(path))
}

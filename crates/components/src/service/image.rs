//! Servers whose programs come out of Quorate's image. Their files may lie anywhere on the host, so they keep its root and
//! get only `/usr` from the image.

use std::collections::BTreeSet;
use std::path::Path;

use model::{Cluster, Part, Program, Service};
use wire::engines::{Image, OF_SERVICES, directory, library_path};
use wire::{Note, Resource};

use super::server;
use super::values::Values;
use crate::component::{At, Package};
use crate::shared::services::checked;
use crate::shared::{credentials, files, images};
use crate::storage::ganesha;

/// The packages of a service that an image can bring. A package's own unit needs the package's scripts.
fn of(service: &Service) -> &[String] {
    let run = service.run.as_ref().filter(|run| matches!(run.program, Program::Command(_)));
    run.map_or(&[], |run| &run.packages)
}

/// Those of all services.
pub fn own_packages(cluster: &Cluster) -> BTreeSet<String> {
    cluster.services.iter().flat_map(of).cloned().collect()
}

/// The root in this image that has all of a server's packages.
fn root(at: At<'_>, service: &Service, image: &Image) -> Option<&'static str> {
    if service.is_export() {
        return ganesha::package(at).filter(|_| image.has(ganesha::PACKAGE.name)).map(|_| "");
    }
    let packages = of(service);
    (!packages.is_empty() && packages.iter().all(|name| image.of_services.contains(name))).then_some(OF_SERVICES)
}

/// Why a host's services cannot have this image: a host has each package from it or from its package source, not from both.
pub(super) fn refusal(at: At<'_>, image: &Image) -> Option<Note> {
    let (inside, outside): (Vec<_>, Vec<_>) =
        checked(at.cluster, at.host).partition(|service| root(at, service, image).is_some());
    outside.into_iter().find_map(|service| {
        let (has, lacks): (Vec<_>, Vec<_>) = of(service).iter().partition(|name| image.of_services.contains(*name));
        if let Some(name) = lacks.first().filter(|_| !has.is_empty()) {
            return Some(Note::new("engines-lack").with("package", name));
        }
        let both =
            service.run.as_ref()?.packages.iter().find(|name| inside.iter().any(|other| of(other).contains(name)))?;
        Some(Note::new("service-package-twice").with("service", &service.name).with("package", both))
    })
}

/// What a server needs, out of the image where that has its packages.
pub(super) fn desired(at: At<'_>, of: Values<'_>, image: &Image, packages: &[Package]) -> Vec<Resource> {
    let resources = server::desired(at, of);
    let Some(root) = root(at, of.service, image) else { return resources };
    let taken = |resource| match resource {
        Resource::Package { name, .. } => images::take(&name, image, packages),
        other => vec![other],
    };
    let mut resources: Vec<_> = resources.into_iter().flat_map(taken).collect();
    let root = directory(&image.digest).join(root);
    let usr = root.join("usr");
    // Not every host has those at the top as links into `/usr`.
    let usr = format!("{0}:/usr {0}/bin:/bin {0}/lib:/lib -{0}/lib64:/lib64", usr.display());
    let authorities = credentials::ca_bundle(at).display();
    let settings =
        format!("BindReadOnlyPaths={usr} /usr/local -/usr/share/zoneinfo\nEnvironment=SSL_CERT_FILE={authorities}");
    for unit in std::iter::once(of).chain(of.beside()).filter_map(server::unit_of) {
        images::add_settings(&mut resources, &unit, &settings);
        resources.extend(host_files(at, of.service, &root, &unit));
    }
    resources
}

/// A drop-in that keeps links from `/etc` into the host's `/usr` working, and the host's libraries out. It takes effect at
/// the next start.
fn host_files(at: At<'_>, service: &Service, root: &Path, unit: &str) -> [Resource; 2] {
    let mut lines = vec![images::WRITTEN.to_owned(), "[Service]".to_owned()];
    let hidden = at.facts.links.mountable(root).into_iter().filter(|path| path.starts_with("/usr"));
    lines.extend(hidden.map(|path| format!("BindReadOnlyPaths=-{}", path.display())));
    // The operator's own program may depend on libraries that it bundles or finds in /usr/local.
    let program = service.run.as_ref().and_then(|run| run.templates().next()?.0.first());
    let packaged =
        |path: &str| ["/usr/", "/bin/"].iter().any(|top| path.starts_with(top)) && !path.starts_with("/usr/local/");
    if service.is_export() || matches!(program, Some(Part::Text(path)) if packaged(path)) {
        lines.extend([library_path(), "InaccessiblePaths=-/etc/ld.so.preload".to_owned()]);
    }
    let directory = format!("/etc/systemd/system/{unit}.d");
    let file = files::plain_file(&format!("{directory}/quorate-host-files.conf"), lines.join("\n") + "\n", vec![]);
    [files::directory(&directory, "root", "root", 0o755), file]
}

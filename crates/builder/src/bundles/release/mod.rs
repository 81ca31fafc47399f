//! Bundles a platform such as Rancher: Helm, the chart, the images, and a list of these images for each version.

mod check;
mod collect;
mod previous;
mod render;

use std::collections::BTreeSet;
use std::io::{self, Cursor, Read};

use bundle::Bundle;
use bundle::archive::read_limited;
use components::release::{self, Definition};
use helm::fetch::VerifiedChart;
use model::{ChartLocation, Cluster, Install, Version};
use wire::platform::{Chart, FOLDER, Release, Source};
use wire::registry::{Catalogue, Digest, FILES_PREFIX, Image};
use wire::upstream::Asset;
use wire::{Architecture, Note};

pub use self::check::{check_platform, removed_platform_warning};
pub(super) use self::collect::add;
pub(super) use self::previous::keep_previous;
use crate::bundles::collector::verify_digest;
use crate::bundles::reference::Reference;

/// The size limit of Helm's archive and of a chart.
const MAX_BYTES: u64 = 128 << 20;

/// The platform that a cluster file installs.
#[derive(Clone, Copy)]
pub(super) struct Platform<'c> {
    cluster: &'c Cluster,
    install: &'c Install,
    definition: &'static dyn Definition,
    version: Version,
}

/// The paths of one version's files in a bundle.
struct Paths {
    chart: String,
    checksum: String,
    /// One image per line.
    images: String,
}

impl<'c> Platform<'c> {
    pub fn for_cluster(cluster: &'c Cluster) -> Option<Self> {
        let ((definition, version), install) = release::definition_of(cluster).zip(cluster.install())?;
        Some(Self { cluster, install, definition, version })
    }

    pub fn title(self) -> String {
        format!("{} {}", self.definition.profile().title, self.version)
    }

    fn paths(self, version: Version) -> Paths {
        let chart = bundle_path(&release::bundled_chart(self.definition.profile().id, version));
        let images = format!("{}.images", chart.trim_end_matches(".tgz"));
        Paths { checksum: format!("{chart}.sha256"), images, chart }
    }

    /// The versions of this platform whose lists of images are among these paths.
    fn versions<'p>(self, paths: impl IntoIterator<Item = &'p String>) -> BTreeSet<Version> {
        let version = |path: &String| {
            let version = Version::parse(path.strip_suffix(".images")?.rsplit('-').next()?)?;
            (self.paths(version).images == *path).then_some(version)
        };
        paths.into_iter().filter_map(version).collect()
    }

    /// Helm's download for an operating system and architecture, such as `linux/amd64`.
    fn helm_asset(self, machine: &str) -> Asset {
        let mut parts = machine.split('/');
        let (system, architecture) = (parts.next().unwrap_or_default(), parts.next().unwrap_or_default());
        Asset::helm(&self.install.helm.to_string(), system, architecture)
    }

    /// A local chart is sent to the hosts with each release, so bundles omit it.
    fn has_local_chart(self) -> bool {
        matches!(self.install.chart, Some(ChartLocation::Local(_)))
    }

    fn local_chart(self, release: &Release) -> Result<VerifiedChart, Note> {
        let archive = self.install.inputs.as_ref().and_then(|inputs| inputs.chart.as_deref());
        helm::fetch::fetch(&release.chart, archive, &|_| Err(io::ErrorKind::NotFound.into()))
    }

    fn is_mirrored(self, registry: &str) -> bool {
        self.cluster.bootstrap.iter().flat_map(|pair| &pair.mirrors).any(|mirrored| mirrored == registry)
    }

    /// Whether nodes depend on the bundle for this image. They do not if the cluster file configures a registry or a
    /// mirror for it.
    fn needs_bundled(self, image: &str) -> bool {
        let (cluster, registry) = (self.cluster, registry_of(image));
        let is_configured = cluster.image_registry(registry).is_some()
            || cluster.kubernetes.as_ref().is_some_and(|kubernetes| kubernetes.mirrors.contains_key(registry))
            || components::registry::service(cluster).is_some_and(|pair| pair.to_string() == registry);
        self.is_mirrored(registry) || !is_configured
    }

    /// A warning that lists the registries of these images that the bootstrap pair does not mirror.
    fn unmirrored_warning(self, images: &BTreeSet<String>) -> Option<Note> {
        let registries: BTreeSet<_> = images.iter().map(|image| registry_of(image)).collect();
        let missing: Vec<_> = registries.into_iter().filter(|registry| !self.is_mirrored(registry)).collect();
        let note = Note::new("bundle-platform-unmirrored").with("platform", self.title());
        (!missing.is_empty()).then(|| note.with("registries", missing.join(", ")))
    }
}

/// The registry of a fully qualified image name.
fn registry_of(image: &str) -> &str {
    image.split('/').next().unwrap_or_default()
}

fn bundle_path(name: &str) -> String {
    format!("{FILES_PREFIX}{FOLDER}/{name}")
}

/// This machine's platform in the notation of Helm's downloads.
fn native_helm_platform() -> String {
    format!("{}/{}", if cfg!(target_os = "macos") { "darwin" } else { "linux" }, Architecture::NATIVE.debian_name())
}

/// Verifies a chart archive against the digests that the release pins, if any, as a host does after downloading it.
fn verify(chart: &Chart, name: &str, archive: &[u8]) -> Result<VerifiedChart, Note> {
    let open = |url: &str| -> io::Result<Box<dyn Read>> {
        let bytes = if url == name { archive.to_vec() } else { helm::archive::sha256(archive).into_bytes() };
        Ok(Box::new(Cursor::new(bytes)))
    };
    helm::fetch::fetch(&Chart { source: Source::Archive { url: name.to_owned() }, ..chart.clone() }, None, &open)
}

fn read_blob(bundle: &Bundle, digest: &Digest) -> Result<Vec<u8>, Note> {
    let bytes = bundle.blob(digest).and_then(|blob| read_limited(MAX_BYTES, blob).ok());
    let names = || bundle.catalogue.items_using(&[digest.clone()].into()).join(", ");
    bytes
        .and_then(|it| verify_digest(it, Some(digest)).ok())
        .ok_or_else(|| Note::new("bundle-damaged").with("names", names()))
}

/// `None` if the bundle lacks the file, or omits its content because an earlier bundle has it.
fn read_file(bundle: &Bundle, path: &str) -> Result<Option<Vec<u8>>, Note> {
    let digest = bundle.catalogue.files.get(path).filter(|digest| bundle.contains_blob(digest));
    digest.map(|digest| read_blob(bundle, digest)).transpose()
}

fn read_image_list(bundle: &Bundle, path: &str) -> Result<Option<BTreeSet<String>>, Note> {
    Ok(read_file(bundle, path)?.map(|list| String::from_utf8_lossy(&list).lines().map(str::to_owned).collect()))
}

/// The entry that the bootstrap pair serves when a node pulls this image.
fn find_image<'c>(catalogue: &'c Catalogue, image: &str) -> Option<(&'c String, &'c Image)> {
    let reference = Reference::parse(image).ok()?;
    let repository = reference.served_repository();
    catalogue.images.iter().find(|(name, image)| {
        let (entry_repository, tag) = Image::split(name);
        let has_digest = |digest| image.manifests().any(|manifest| manifest == digest);
        entry_repository == repository && reference.digest.as_ref().map_or(tag == reference.tag.as_deref(), has_digest)
    })
}

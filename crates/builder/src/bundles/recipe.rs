//! The recipe: the operator's list of a bundle's contents. Paths are relative to the recipe's directory.

use std::collections::BTreeMap;
use std::marker::PhantomData;
use std::path::PathBuf;

use serde::de::value::{MapAccessDeserializer, MapDeserializer};
use serde::de::{Error, MapAccess, Visitor};
use serde::{Deserialize, Deserializer};

use crate::bundles::reference::Reference;

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Recipe {
    /// The bundle's name in `status`, such as `site 2026-12`.
    pub name: String,
    /// A cluster file, whose requirements are added to the recipe.
    pub cluster: Option<PathBuf>,
    #[serde(default)]
    /// Download sources for the application platform that the cluster installs, such as Rancher.
    pub platform: PlatformSources,
    /// The OS and architecture of images, Kubernetes and packages, such as `linux/amd64`. Defaults to this machine's.
    #[serde(default)]
    pub platforms: Vec<String>,
    /// Images to pull from registries.
    #[serde(default)]
    pub images: Vec<String>,
    /// Images on this machine.
    #[serde(default)]
    pub archives: Vec<Archive>,
    #[serde(default, deserialize_with = "with_shorthand")]
    pub charts: Vec<Chart>,
    #[serde(default, deserialize_with = "with_shorthand")]
    pub files: Vec<File>,
    pub packages: Option<Packages>,
    /// Releases of Kubernetes, each with its binaries and images, and the packages that nodes need.
    #[serde(default)]
    pub kubernetes: Vec<Kubernetes>,
    /// Engine images from `quorate engines build`, one per architecture.
    #[serde(default, deserialize_with = "engine_images")]
    pub engines: Vec<String>,
    /// CA certificates to trust in addition to this machine's.
    pub authorities: Option<PathBuf>,
    /// Registries without TLS.
    #[serde(default)]
    pub plain_http: Vec<String>,
    /// For each registry, the URL of a mirror that is tried first.
    #[serde(default)]
    pub registry_mirrors: BTreeMap<String, String>,
}

impl Recipe {
    /// Whether the image is among the recipe's archives, so it must not be pulled.
    pub(super) fn has_archive_of(&self, image: &str) -> bool {
        self.archives.iter().any(|archive| Reference::parse(&archive.name) == Reference::parse(image))
    }

    /// A recipe key that is set and works only on Linux: `kubernetes` needs kubeadm, and `packages` needs apt.
    pub(super) fn key_that_needs_linux(&self) -> Option<&'static str> {
        if self.kubernetes.is_empty() { self.packages.as_ref().map(|_| "packages") } else { Some("kubernetes") }
    }
}

#[derive(Clone, Debug, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Kubernetes {
    pub version: String,
    /// The source of the binaries: a URL or a directory in Kubernetes' published layout.
    pub programs: Option<String>,
    pub image_repository: Option<String>,
    #[serde(default)]
    pub upstream: Upstream,
}

/// Overrides where the cluster's Helm and chart come from.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct PlatformSources {
    /// An HTTPS URL or a directory with Helm's archives and their checksum files.
    pub helm_from: Option<String>,
    /// Other machines on which `apply --from` runs, such as `darwin/arm64`.
    #[serde(default)]
    pub helm_for: Vec<String>,
    /// The path or HTTPS URL of the chart's archive.
    pub chart: Option<String>,
}

/// The same keys as under `platform.upstream` in the cluster file.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Upstream {
    pub etcd: Option<String>,
    pub containerd: Option<String>,
    pub runc: Option<String>,
    pub cni_plugins: Option<String>,
    /// An HTTPS URL or a directory with the release files at their GitHub paths.
    pub from: Option<String>,
}

/// An OCI image layout, as a directory or a tar archive.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Archive {
    pub from: PathBuf,
    /// The image's name, which also selects one if the layout has several.
    #[serde(rename = "as")]
    pub name: String,
}

#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Chart {
    /// The path or URL of a packed chart. With `name` and `version`, a repository (`https://`, `oci://`).
    pub from: String,
    pub name: Option<String>,
    pub version: Option<String>,
}

#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct File {
    /// A local file or directory, or a URL.
    pub from: String,
    /// Its path below `files/`. Defaults to the source's base name.
    #[serde(rename = "as")]
    pub name: Option<String>,
    pub sha256: Option<String>,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Packages {
    #[serde(default)]
    pub names: Vec<String>,
    /// The Debian release. Defaults to bookworm.
    pub release: Option<String>,
    /// An apt source list, instead of this machine's.
    pub sources: Option<PathBuf>,
}

/// Deserializes one path or a list of paths. A key without a value is treated as absent.
fn engine_images<'de, D: Deserializer<'de>>(value: D) -> Result<Vec<String>, D::Error> {
    #[derive(Deserialize)]
    #[serde(transparent)]
    struct Paths(#[serde(deserialize_with = "model::one_or_more")] Vec<String>);

    Ok(Option::<Paths>::deserialize(value)?.map(|Paths(paths)| paths).unwrap_or_default())
}

/// A list in which `a` stands for `{ from: a }`. Unlike an untagged enum, it preserves the error messages for invalid
/// keys.
fn with_shorthand<'de, D: Deserializer<'de>, T: Deserialize<'de>>(list: D) -> Result<Vec<T>, D::Error> {
    struct Entry<T>(T);
    struct ShorthandVisitor<T>(PhantomData<T>);

    impl<'de, T: Deserialize<'de>> Visitor<'de> for ShorthandVisitor<T> {
        type Value = T;

        fn expecting(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
            f.write_str("a path, an address, or `{ from: … }`")
        }

        fn visit_str<E: Error>(self, from: &str) -> Result<T, E> {
            T::deserialize(MapDeserializer::new([("from", from)].into_iter()))
        }

        fn visit_map<A: MapAccess<'de>>(self, keys: A) -> Result<T, A::Error> {
            T::deserialize(MapAccessDeserializer::new(keys))
        }
    }

    impl<'de, T: Deserialize<'de>> Deserialize<'de> for Entry<T> {
        fn deserialize<D: Deserializer<'de>>(entry: D) -> Result<Self, D::Error> {
            entry.deserialize_any(ShorthandVisitor(PhantomData)).map(Self)
        }
    }

    Ok(Vec::<Entry<T>>::deserialize(list)?.into_iter().map(|Entry(entry)| entry).collect())
}

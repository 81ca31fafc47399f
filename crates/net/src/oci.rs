//! The parts of OCI manifests and indexes that list an image's content. Docker's formats have the same structure.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use wire::registry::{Digest, Image};
use wire::{Architecture, Note, code};

pub const INDEX_MEDIA_TYPE: &str = "application/vnd.oci.image.index.v1+json";
pub const MANIFEST_MEDIA_TYPE: &str = "application/vnd.oci.image.manifest.v1+json";
/// The config media type of the manifest whose layers are a bundle's files.
pub const FILES_MEDIA_TYPE: &str = "application/vnd.quorate.files.v1+json";
/// Annotation keys for an image's name in an OCI layout, and for a file's path.
pub const NAME_ANNOTATION: &str = "org.opencontainers.image.ref.name";
pub const TITLE_ANNOTATION: &str = "org.opencontainers.image.title";
/// Annotations of a bundle's index.
pub const CREATED_ANNOTATION: &str = "dev.quorate.created";
pub const PLATFORMS_ANNOTATION: &str = "dev.quorate.platforms";
/// Size limits: for an image manifest, as in registries, and for an index or the manifest of all files.
pub const MAX_MANIFEST_BYTES: u64 = 4 << 20;
pub const MAX_INDEX_BYTES: u64 = 64 << 20;

#[derive(Clone, Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Descriptor {
    #[serde(default)]
    pub media_type: String,
    pub digest: Digest,
    pub size: u64,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub urls: Option<Vec<String>>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub platform: Option<Platform>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub annotations: Option<BTreeMap<String, String>>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Platform {
    pub os: String,
    pub architecture: String,
    #[serde(default)]
    pub variant: String,
}

/// A manifest, or an index.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Manifest {
    pub schema_version: u32,
    pub media_type: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub config: Option<Descriptor>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub layers: Option<Vec<Descriptor>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub manifests: Option<Vec<Descriptor>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub annotations: Option<BTreeMap<String, String>>,
}

impl Descriptor {
    pub fn new(media_type: &str, (digest, size): (Digest, u64)) -> Self {
        Self { media_type: media_type.to_owned(), digest, size, urls: None, platform: None, annotations: None }
    }

    #[must_use]
    pub fn with(mut self, annotation: &str, value: &str) -> Self {
        self.annotations.get_or_insert_default().insert(annotation.to_owned(), value.to_owned());
        self
    }

    pub fn annotation(&self, annotation: &str) -> Option<&str> {
        self.annotations.as_ref()?.get(annotation).map(String::as_str)
    }

    fn is_for(&self, platforms: &[String]) -> bool {
        self.platform.as_ref().is_none_or(|platform| platforms.iter().any(|name| platform.has_name(name)))
    }
}

impl Platform {
    pub fn has_name(&self, name: &str) -> bool {
        name == self.to_string() || name == format!("{self}/{}", self.variant)
    }
}

impl std::fmt::Display for Platform {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}/{}", self.os.escape_debug(), self.architecture.escape_debug())
    }
}

/// Normalizes a platform to its OCI name. Also accepts the architecture names of `uname`.
pub fn normalize_platform(written: &str) -> String {
    let written = written.trim().to_ascii_lowercase();
    let name =
        Architecture::ALL.into_iter().fold(written, |name, known| name.replace(known.name(), known.debian_name()));
    if name.contains('/') { name } else { format!("linux/{name}") }
}

/// The error for an image that lacks the wanted platforms.
pub fn missing_platform_error<'p>(wanted: &[String], available: impl Iterator<Item = &'p Platform>) -> Note {
    let available: BTreeSet<_> = available.map(Platform::to_string).filter(|name| name != "unknown/unknown").collect();
    Note::new("bundle-no-platform")
        .with("platforms", wanted.join(", "))
        .with("has", Vec::from_iter(available).join(", "))
}

impl Manifest {
    pub fn for_image(config: Descriptor, layers: Vec<Descriptor>) -> Self {
        Self {
            schema_version: 2,
            media_type: MANIFEST_MEDIA_TYPE.to_owned(),
            config: Some(config),
            layers: Some(layers),
            ..Self::default()
        }
    }

    /// Parses a manifest. Refuses foreign layers, whose URLs would send a client to another server.
    pub fn read(bytes: &[u8]) -> Result<Self, Note> {
        let invalid = |error: String| Note::new("bundle-manifest").with("error", error);
        let manifest: Self = serde_json::from_slice(bytes).map_err(|error| invalid(error.to_string()))?;
        if manifest.schema_version != 2 || manifest.config.is_some() == manifest.manifests.is_some() {
            return Err(invalid(format!("schemaVersion {}", manifest.schema_version)));
        }
        let all = manifest.blobs().chain(manifest.manifests.iter().flatten());
        let foreign = all.filter_map(|descriptor| descriptor.urls.as_ref()?.first()).next().cloned();
        foreign.map_or(Ok(manifest), |url| Err(Note::new(code::BUNDLE_FOREIGN).with("url", url.escape_debug())))
    }

    pub fn bytes(&self) -> Vec<u8> {
        serde_json::to_vec(self).unwrap_or_default()
    }

    /// The media type, which is inferred if the field is missing.
    pub fn effective_media_type(&self) -> &str {
        match (self.media_type.as_str(), &self.manifests) {
            ("", Some(_)) => INDEX_MEDIA_TYPE,
            ("", None) => MANIFEST_MEDIA_TYPE,
            (declared, _) => declared,
        }
    }

    pub fn blobs(&self) -> impl Iterator<Item = &Descriptor> {
        self.config.iter().chain(self.layers.iter().flatten())
    }
}

/// Collects an image's manifests for these platforms, and their layers and configurations. The index is not filtered,
/// so its digest is preserved. `read` fetches a manifest.
pub fn walk(
    top: &Descriptor,
    platforms: &[String],
    read: &mut dyn FnMut(&Descriptor) -> Result<Vec<u8>, Note>,
) -> Result<(Image, Vec<Descriptor>), Note> {
    walk_for(top, Some(platforms), read)
}

/// Like [`walk`]; `None` selects all platforms.
pub fn walk_for(
    top: &Descriptor,
    platforms: Option<&[String]>,
    read: &mut dyn FnMut(&Descriptor) -> Result<Vec<u8>, Note>,
) -> Result<(Image, Vec<Descriptor>), Note> {
    let manifest = Manifest::read(&read(top)?)?;
    let mut blobs: Vec<_> = manifest.blobs().cloned().collect();
    let is_chosen = |child: &&Descriptor| platforms.is_none_or(|platforms| child.is_for(platforms));
    let chosen: Vec<_> = manifest.manifests.iter().flatten().filter(is_chosen).collect();
    if manifest.manifests.is_some() && !(1..=64).contains(&chosen.len()) {
        return Err(missing_platform_error(
            platforms.unwrap_or_default(),
            manifest.manifests.iter().flatten().filter_map(|child| child.platform.as_ref()),
        ));
    }
    for child in &chosen {
        let child = Manifest::read(&read(child)?)?;
        if child.config.is_none() {
            return Err(Note::new("bundle-manifest").with("error", "nested image indexes are not supported"));
        }
        blobs.extend(child.blobs().cloned());
    }
    let platforms = chosen.into_iter().map(|child| child.digest.clone()).collect();
    let layers = blobs.iter().map(|blob| blob.digest.clone()).collect();
    Ok((Image { manifest: top.digest.clone(), platforms, layers }, blobs))
}

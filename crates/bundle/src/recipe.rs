//! What goes into a bundle, as the operator writes it. Paths begin at the recipe's directory.

use std::path::PathBuf;

use serde::Deserialize;

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Recipe {
    /// What `status` calls the bundle, such as `site 2026-12`.
    pub name: String,
    /// Of images that are made for several; this machine's where there is none.
    #[serde(default)]
    pub platforms: Vec<String>,
    /// In registries.
    #[serde(default)]
    pub images: Vec<String>,
    /// Images on this machine.
    #[serde(default)]
    pub archives: Vec<Archive>,
    #[serde(default)]
    pub charts: Vec<Chart>,
    #[serde(default)]
    pub files: Vec<File>,
    pub packages: Option<Packages>,
    /// Releases of Kubernetes, each with its programs and images, and the packages that nodes need.
    #[serde(default)]
    pub kubernetes: Vec<Kubernetes>,
    /// An image of `quorate engines build`.
    pub engines: Option<PathBuf>,
    /// Certificates of authorities beside this machine's.
    pub authorities: Option<PathBuf>,
    /// Registries that speak no TLS.
    #[serde(default)]
    pub plain_http: Vec<String>,
}

#[derive(Clone, Debug, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct Kubernetes {
    pub version: String,
    /// An address or a directory with releases as Kubernetes publishes them.
    pub programs: Option<String>,
    pub image_repository: Option<String>,
}

/// An OCI image layout, as a directory or a tar archive.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Archive {
    pub from: PathBuf,
    /// The image's name, which also chooses among several.
    #[serde(rename = "as")]
    pub name: String,
}

#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Chart {
    /// A packed chart, here or at an address; or with `name` and `version`, a repository (`https://`, `oci://`).
    pub from: String,
    pub name: Option<String>,
    pub version: Option<String>,
}

#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct File {
    /// A file or a directory here, or an address.
    pub from: String,
    /// Its path below `files/`; its own name otherwise.
    #[serde(rename = "as")]
    pub name: Option<String>,
    pub sha256: Option<String>,
}

#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Packages {
    #[serde(default)]
    pub names: Vec<String>,
    /// Of Debian; bookworm otherwise.
    pub release: Option<String>,
    /// An apt source list, in place of this machine's own.
    pub sources: Option<PathBuf>,
}

//! The index of a bundle's images and files, and the validation of their names, which become paths on bootstrap hosts.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use crate::Architecture;
use crate::note::Note;

/// The path prefixes under which each kind of file is served.
pub const FILES_PREFIX: &str = "files/";
pub const CHARTS_PREFIX: &str = "charts/";
pub const PACKAGES_PREFIX: &str = "debian/";

/// The path of the engine image for an architecture.
pub const fn engine_image(architecture: Architecture) -> &'static str {
    match architecture {
        Architecture::X86_64 => "engines/quorate-engines.img",
        Architecture::Aarch64 => "engines/quorate-engines-aarch64.img",
    }
}

/// A SHA-256 digest in OCI notation: `sha256:` and 64 hexadecimal digits.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct Digest(String);

impl Digest {
    pub fn new(bytes: [u8; 32]) -> Self {
        Self(bytes.iter().map(|byte| format!("{byte:02x}")).collect())
    }

    /// Parses the digits without the `sha256:` prefix.
    pub fn from_hex(hex: &str) -> Option<Self> {
        let is_valid = hex.len() == 64 && hex.bytes().all(|b| matches!(b, b'0'..=b'9' | b'a'..=b'f'));
        is_valid.then(|| Self(hex.to_owned()))
    }

    pub fn hex(&self) -> &str {
        &self.0
    }

    /// The blob's path, relative to the registry's blob directory.
    pub fn blob_path(&self) -> String {
        format!("sha256/{}/{}/data", &self.0[..2], self.0)
    }
}

impl std::fmt::Display for Digest {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "sha256:{}", self.0)
    }
}

impl From<Digest> for String {
    fn from(digest: Digest) -> Self {
        digest.to_string()
    }
}

impl TryFrom<String> for Digest {
    type Error = &'static str;

    fn try_from(text: String) -> Result<Self, Self::Error> {
        text.strip_prefix("sha256:").and_then(Self::from_hex).ok_or("a digest is `sha256:` and 64 hexadecimal digits")
    }
}

/// An image, or a chart in the same form.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Image {
    pub manifest: Digest,
    /// If `manifest` is an index: the manifests of the included platforms.
    pub platforms: Vec<Digest>,
    /// The layers and configurations of all its manifests.
    pub layers: Vec<Digest>,
}

impl Image {
    pub fn manifests(&self) -> impl Iterator<Item = &Digest> {
        std::iter::once(&self.manifest).chain(&self.platforms)
    }

    pub fn blobs(&self) -> impl Iterator<Item = &Digest> {
        self.manifests().chain(&self.layers)
    }

    /// The repository in an image's name, and its tag if it has one.
    pub fn split(name: &str) -> (&str, Option<&str>) {
        match (name.split_once('@'), name.split_once(':')) {
            (Some((repository, _)), _) => (repository, None),
            (None, Some((repository, tag))) => (repository, Some(tag)),
            (None, None) => (name, None),
        }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Catalogue {
    /// By `repository:tag`, or by `repository@digest`.
    pub images: BTreeMap<String, Image>,
    pub files: BTreeMap<String, Digest>,
    /// The size of every blob of these images and files.
    pub sizes: BTreeMap<Digest, u64>,
}

impl Catalogue {
    /// Every image and file, with its digest.
    pub fn items(&self) -> BTreeMap<&str, &Digest> {
        let images = self.images.iter().map(|(name, image)| (name.as_str(), &image.manifest));
        images.chain(self.files.iter().map(|(path, digest)| (path.as_str(), digest))).collect()
    }

    /// The images and files that need any of these blobs.
    pub fn items_using(&self, blobs: &BTreeSet<Digest>) -> Vec<String> {
        let images = self.images.iter().filter(|(_, image)| image.blobs().any(|blob| blobs.contains(blob)));
        let files = self.files.iter().filter(|(_, blob)| blobs.contains(blob));
        images.map(|(name, _)| name).chain(files.map(|(path, _)| path)).cloned().collect()
    }

    /// Rejects a name that would escape its directory, or be both a file and a directory.
    ///
    /// # Errors
    /// The first such name.
    pub fn check(&self) -> Result<(), Note> {
        let is_valid_image = |(name, image): &(&String, &Image)| match Image::split(name) {
            (repository, Some(tag)) => is_repository(repository) && is_tag(tag),
            (repository, None) => is_repository(repository) && **name == format!("{repository}@{}", image.manifest),
        };
        let is_valid_file = |path: &&String| {
            let known = [FILES_PREFIX, CHARTS_PREFIX, PACKAGES_PREFIX].iter().any(|kind| path.starts_with(kind))
                || Architecture::ALL.map(engine_image).contains(&path.as_str());
            known
                && is_safe_path(path)
                && !path.match_indices('/').any(|(end, _)| self.files.contains_key(&path[..end]))
        };
        let invalid_image = self.images.iter().find(|entry| !is_valid_image(entry)).map(|(name, _)| name);
        match invalid_image.or_else(|| self.files.keys().find(|path| !is_valid_file(path))) {
            Some(name) => Err(Note::new("bundle-name-refused").with("name", name.escape_debug())),
            None => Ok(()),
        }
    }
}

/// Whether it is a relative path that cannot escape its directory, and is valid on all host filesystems.
pub fn is_safe_path(path: &str) -> bool {
    let part = |part: &str| !matches!(part, "" | "." | "..") && part.len() <= 255;
    path.len() <= 1024 && path.split('/').all(part) && !path.contains(|c: char| c.is_control() || c == '\\')
}

/// Whether it is a valid repository name in the distribution protocol.
pub fn is_repository(name: &str) -> bool {
    let is_alphanumeric = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit();
    let is_separator = |separator: &str| matches!(separator, "." | "_" | "__") || separator.bytes().all(|b| b == b'-');
    let part = |part: &str| {
        part.starts_with(is_alphanumeric)
            && part.ends_with(is_alphanumeric)
            && part.split(is_alphanumeric).all(is_separator)
    };
    name.len() <= 255 && name.split('/').all(part)
}

/// Whether it is a valid tag in the distribution protocol.
pub fn is_tag(tag: &str) -> bool {
    let is_word_char = |c: char| c.is_ascii_alphanumeric() || c == '_';
    tag.len() <= 128 && tag.starts_with(is_word_char) && tag.chars().all(|c| is_word_char(c) || c == '.' || c == '-')
}

#[cfg(test)]
mod tests {
    use super::*;

    fn is_accepted(images: &[&str], files: &[&str]) -> bool {
        let digest = Digest::new([7; 32]);
        let image = Image { manifest: digest.clone(), platforms: vec![], layers: vec![] };
        let images = images.iter().map(|name| ((*name).to_owned(), image.clone())).collect();
        let files = files.iter().map(|path| ((*path).to_owned(), digest.clone())).collect();
        Catalogue { images, files, sizes: BTreeMap::new() }.check().is_ok()
    }

    #[test]
    fn path_traversal_in_image_and_file_names_is_rejected() {
        let pinned = format!("a/b@{}", Digest::new([7; 32]));
        assert!(is_accepted(
            &["example.com-5000/a__b/c--d:V1.2_x", &pinned],
            &["files/安装 包/a..b", "files/a", "files/a-b/c"]
        ));
        for name in
            ["../a:1", "a/../b:1", "a:..", "a:b/c", "/a:1", "A:1", "a", "a/_manifests:1", "a@sha256:0", "a..b:1"]
        {
            assert!(!is_accepted(&[name], &[]), "{name}");
        }
        for path in
            ["files/../../etc/x", "/etc/x", "files//a", "files/", "files/a\n", "files/a\\b", "v2/a", "quorate/x"]
        {
            assert!(!is_accepted(&[], &[path]), "{path}");
        }
        assert!(
            !is_accepted(&[], &["files/a", "files/a/b"]),
            "the second would be written through the link of the first"
        );
    }

    #[test]
    fn malformed_digests_are_rejected() {
        let read = |text: &str| serde_json::from_value::<Digest>(text.into()).is_ok();
        assert!(read(&Digest::new([255; 32]).to_string()));
        assert!(!read(&format!("sha256:../{}", "a".repeat(61))) && !read("sha256:") && !read(&"a".repeat(64)));
    }
}

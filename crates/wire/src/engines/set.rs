//! The engine images of a cluster: at most one for each architecture.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::Image;
use crate::Architecture;

/// Never empty, and ordered by architecture. A set of one is serialized as that image, which is what earlier releases stored.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ImageSet {
    #[serde(flatten)]
    first: Image,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    other_architectures: Vec<Image>,
}

impl ImageSet {
    /// A later image replaces an earlier one of the same architecture. `None` if there is no image.
    pub fn new<'a>(images: impl IntoIterator<Item = &'a Image>) -> Option<Self> {
        let unique: BTreeMap<_, _> = images.into_iter().map(|image| (image.architecture, image)).collect();
        let mut ordered = unique.into_values().cloned();
        Some(Self { first: ordered.next()?, other_architectures: ordered.collect() })
    }

    pub fn images(&self) -> impl Iterator<Item = &Image> {
        std::iter::once(&self.first).chain(&self.other_architectures)
    }

    pub fn get(&self, architecture: Architecture) -> Option<&Image> {
        self.images().find(|image| image.architecture == architecture)
    }

    /// The image for this architecture, or else another one, which has the same engines. A run refuses a host without an
    /// image before it plans, so the substitute is only ever used to compare versions and contents.
    pub fn get_or_first(&self, architecture: Architecture) -> &Image {
        self.get(architecture).unwrap_or(&self.first)
    }
}

impl From<Image> for ImageSet {
    fn from(first: Image) -> Self {
        Self { first, other_architectures: vec![] }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_single_image_format_of_earlier_releases_round_trips() {
        let stored =
            r#"{"digest":"01","signer":"key","architecture":"amd64","packages":{"a":{"version":"1","setup":{}}}}"#;
        let set: ImageSet = serde_json::from_str(stored).unwrap();
        assert_eq!(set.get(Architecture::X86_64).unwrap().version("a").unwrap(), "1");
        assert_eq!(set.get(Architecture::Aarch64), None);
        assert_eq!(serde_json::to_string(&set).unwrap(), stored);
    }

    #[test]
    fn a_later_image_replaces_only_the_same_architecture() {
        let image = |architecture, digest: &str| Image { architecture, digest: digest.to_owned(), ..Image::default() };
        let given = [
            image(Architecture::Aarch64, "old"),
            image(Architecture::X86_64, "x86"),
            image(Architecture::Aarch64, "new"),
        ];
        let set = ImageSet::new(&given).unwrap();
        assert_eq!(set.images().map(|image| image.digest.as_str()).collect::<Vec<_>>(), ["x86", "new"]);
        let stored = serde_json::to_string(&set).unwrap();
        assert_eq!(serde_json::from_str::<ImageSet>(&stored).unwrap(), set);
        assert_eq!(serde_json::from_str::<Image>(&stored).unwrap(), given[1], "earlier releases see the x86-64 image");
    }
}

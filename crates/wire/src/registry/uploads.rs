//! The images that clients have uploaded to the bootstrap pair. They are stored apart from the bundle generations, and
//! outlive them.
//!
//! Two such lists merge in any order: for each name, the last write wins, and a deletion leaves a tombstone.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::catalogue::{Catalogue, Digest, Image};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct UploadedImage {
    pub image: Image,
    pub sizes: BTreeMap<Digest, u64>,
    /// The image has had a tag, so it was not uploaded only as part of an index.
    pub tagged: bool,
}

/// The latest upload or deletion of a name.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Upload {
    pub at_ms: i64,
    /// The image, or `None` if the name was deleted.
    pub is: Option<UploadedImage>,
}

impl Upload {
    /// The sort key. The digest breaks ties, because two hosts may write in the same millisecond.
    fn rank(&self) -> (i64, Option<&Digest>) {
        (self.at_ms, self.is.as_ref().map(|uploaded| &uploaded.image.manifest))
    }
}

/// The latest upload or deletion of each `repository:tag` and `repository@digest`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Uploads(pub BTreeMap<String, Upload>);

impl Uploads {
    pub fn live(&self) -> impl Iterator<Item = (&String, &UploadedImage)> {
        self.0.iter().filter_map(|(name, upload)| Some((name, upload.is.as_ref()?)))
    }

    pub fn catalogue(&self) -> Catalogue {
        Catalogue {
            images: self.live().map(|(name, uploaded)| (name.clone(), uploaded.image.clone())).collect(),
            files: BTreeMap::new(),
            sizes: self.live().flat_map(|(_, uploaded)| uploaded.sizes.clone()).collect(),
        }
    }

    /// The entries of `other` that are newer than those in this list.
    #[must_use]
    pub fn newer_in(&self, other: &Self) -> Self {
        let is_newer =
            |(name, candidate): &(&String, &Upload)| self.0.get(*name).is_none_or(|own| candidate.rank() > own.rank());
        Self(other.0.iter().filter(is_newer).map(|(name, upload)| (name.clone(), upload.clone())).collect())
    }

    /// The list without old tombstones. Both hosts have applied each deletion, so none is needed for long.
    #[must_use]
    pub fn without_old_tombstones(&self) -> Self {
        const MONTH_MS: i64 = 30 * 86_400_000;
        let since = self.0.values().map(|upload| upload.at_ms).max().unwrap_or(0).saturating_sub(MONTH_MS);
        let kept = self.0.iter().filter(|(_, upload)| upload.is.is_some() || upload.at_ms > since);
        Self(kept.map(|(name, upload)| (name.clone(), upload.clone())).collect())
    }

    /// Entries for these names that are newer than the existing ones, even if the clock has gone backwards.
    fn newer_entries(&self, names: impl Iterator<Item = String>, is: Option<&UploadedImage>, now_ms: i64) -> Self {
        let entry = |name: String| {
            let at_ms = self.0.get(&name).map_or(now_ms, |before| now_ms.max(before.at_ms.saturating_add(1)));
            (name, Upload { at_ms, is: is.cloned() })
        };
        Self(names.map(entry).collect())
    }

    /// The entries that add an image. It is also named by its digest, so it stays available when its tag moves.
    #[must_use]
    pub fn entries_to_add(&self, repository: &str, tag: Option<&str>, is: &UploadedImage, now_ms: i64) -> Self {
        let pinned = format!("{repository}@{}", is.image.manifest);
        let before = self.0.get(&pinned).and_then(|upload| upload.is.as_ref());
        let is = UploadedImage { tagged: tag.is_some() || before.is_some_and(|before| before.tagged), ..is.clone() };
        self.newer_entries(tag.map(|tag| format!("{repository}:{tag}")).into_iter().chain([pinned]), Some(&is), now_ms)
    }

    /// The tombstones that delete a name; empty if it does not exist. Deleting a digest also deletes its tags, and the
    /// manifests of its platforms that never had a tag.
    #[must_use]
    pub fn entries_to_delete(&self, name: &str, now_ms: i64) -> Self {
        let Some(deleted) = self.0.get(name).and_then(|upload| upload.is.as_ref()) else { return Self::default() };
        let (repository, tag) = Image::split(name);
        let in_repository = self.live().filter(|(other, _)| Image::split(other).0 == repository);
        let is_deleted = |(other, uploaded): &(&String, &UploadedImage)| match (tag, &uploaded.image.manifest) {
            (Some(_), _) => *other == name,
            (None, digest) => {
                *digest == deleted.image.manifest || (deleted.image.platforms.contains(digest) && !uploaded.tagged)
            }
        };
        self.newer_entries(in_repository.filter(is_deleted).map(|(other, _)| other.clone()), None, now_ms)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn image(manifest: u8, platforms: &[u8]) -> UploadedImage {
        let platforms = platforms.iter().map(|n| Digest::new([*n; 32])).collect();
        let image = Image { manifest: Digest::new([manifest; 32]), platforms, layers: vec![] };
        UploadedImage { image, sizes: BTreeMap::new(), tagged: false }
    }

    fn merged(lists: &[&Uploads]) -> Uploads {
        let mut all = Uploads::default();
        for list in lists {
            all.0.extend(all.newer_in(list).0);
        }
        all
    }

    fn names(uploads: &Uploads) -> Vec<String> {
        uploads.live().map(|(name, _)| name.replace("sha256:0", "").chars().take(3).collect()).collect()
    }

    #[test]
    fn uploads_merge_in_any_order_and_the_last_write_wins_despite_clock_skew() {
        let none = Uploads::default();
        let (first, rival) = (
            none.entries_to_add("a", Some("x"), &image(1, &[]), 9),
            none.entries_to_add("a", Some("x"), &image(2, &[]), 9),
        );
        assert_eq!(merged(&[&first, &rival]), merged(&[&rival, &first]));
        let deleted = first.entries_to_delete("a:x", 0);
        assert_eq!(merged(&[&first, &deleted]), merged(&[&deleted, &first, &first]));
        assert_eq!(names(&merged(&[&deleted, &first])), ["a@1"]);
        let kept = |later| {
            merged(&[&first, &deleted, &none.entries_to_add("b", None, &image(2, &[]), later)]).without_old_tombstones()
        };
        assert_eq!([1 << 30, 1 << 32].map(|later| kept(later).0.len()), [3, 2]);
    }

    #[test]
    fn deleting_a_digest_deletes_its_tags_and_its_never_tagged_platforms() {
        let none = Uploads::default();
        let all = merged(&[
            &none.entries_to_add("a", None, &image(1, &[]), 0),
            &none.entries_to_add("a", Some("y"), &image(2, &[]), 0),
            &none.entries_to_add("a", Some("x"), &image(3, &[1, 2]), 0),
            &none.entries_to_add("b", Some("x"), &image(3, &[1, 2]), 0),
        ]);
        let index = format!("a@{}", Digest::new([3; 32]));
        let untagged = merged(&[&all, &all.entries_to_delete("a:y", 0)]);
        let again = merged(&[&untagged, &untagged.entries_to_add("a", None, &image(2, &[]), 0)]);
        assert_eq!(names(&merged(&[&again, &again.entries_to_delete(&index, 0)])), ["a@2", "b:x", "b@3"]);
        let deleted = all.entries_to_delete(&index, 0);
        assert_eq!(names(&merged(&[&all, &deleted])), ["a:y", "a@2", "b:x", "b@3"]);
        assert_eq!(all.entries_to_delete("a:z", 0), none);
    }
}

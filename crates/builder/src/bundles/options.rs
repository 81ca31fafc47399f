//! The options of `bundle create`.

use std::path::{Path, PathBuf};

use bundle::Bundle;
use engine_image::Key;
use model::Cluster;
use wire::Note;

use crate::bundles::recipe::Recipe;

pub struct CreateOptions<'o> {
    pub recipe: &'o Recipe,
    /// The cluster whose requirements were added to the recipe, with its platform's local chart and values loaded.
    pub cluster: Option<&'o Cluster>,
    /// The base of the recipe's relative paths. `home` is the base of those with `~`.
    pub directory: &'o Path,
    pub home: &'o Path,
    /// Files with saved registry credentials.
    pub credential_files: &'o [PathBuf],
    /// Helm's `repositories.yaml`.
    pub helm_repositories: &'o Path,
    pub output: &'o Path,
    pub part_size: Option<u64>,
    /// The previous bundle, whose blobs are omitted.
    pub previous: Option<&'o Bundle>,
    pub key: &'o Key,
    pub key_file: &'o Path,
    pub now_s: i64,
    /// Called before each item is fetched.
    pub on_item: &'o dyn Fn(&str),
    pub on_warning: &'o dyn Fn(Note),
}

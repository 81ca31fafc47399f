//! The parameters of creating a bundle.

use std::path::{Path, PathBuf};

use bundle::Bundle;
use engine_image::Key;
use model::Cluster;
use wire::Note;

use crate::bundles::recipe::Recipe;

/// What to make, of what, and where.
pub struct Order<'o> {
    pub recipe: &'o Recipe,
    /// The cluster that was added to the recipe, with the inputs of its platform.
    pub cluster: Option<&'o Cluster>,
    /// Where the recipe's paths begin, and those with `~`.
    pub directory: &'o Path,
    pub home: &'o Path,
    /// Files in which accounts of registries are saved.
    pub logins: &'o [PathBuf],
    /// Helm's `repositories.yaml`.
    pub helm_repositories: &'o Path,
    pub output: &'o Path,
    pub part_size: Option<u64>,
    /// Blobs of this one are left out.
    pub former: Option<&'o Bundle>,
    pub key: &'o Key,
    pub key_file: &'o Path,
    pub now_s: i64,
    /// Is told of each thing before it is fetched.
    pub begins: &'o dyn Fn(&str),
    /// And of what is probably not meant.
    pub warns: &'o dyn Fn(Note),
}

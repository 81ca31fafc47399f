//! The scrub's findings, which the bricks exchange in their reports.

use std::collections::BTreeSet;
use std::path::Path;

use host_system::json_file::read;
use serde::{Deserialize, Serialize};

pub(super) const SUMMARY_FILE: &str = "/run/quorate-brick/scrub.json";

/// Paths are hashed, because agents serve the summary without authentication.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Summary {
    pub divergent: BTreeSet<String>,
    /// The versions of files that this brick has saved, and that may be overwritten.
    pub(super) conceded: BTreeSet<String>,
}

impl Summary {
    pub fn load() -> Self {
        read(Path::new(SUMMARY_FILE)).unwrap_or_default()
    }
}

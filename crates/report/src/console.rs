//! How to reach a cluster's read-only console.

use std::path::Path;

use messages::Texts;
use model::Cluster;

use crate::{Line, Tone, shell};

/// The addresses, then the password command and the `root` certificate. Empty for a cluster without a console.
pub fn access(cluster: &Cluster, file: &Path, root: Option<&Path>, texts: &Texts) -> Vec<Line> {
    let urls = components::console::urls(cluster);
    if urls.is_empty() {
        return vec![];
    }
    let file = shell::file_argument(file).map(|name| format!(" {}", shell::quote(&name))).unwrap_or_default();
    let line = |id, name, value| Line::new(Tone::Plain, id, &[(name, value)], texts);
    let mut lines =
        vec![line("console-deployed", "urls", urls.join("  ")), line("console-deployed-password", "file", file)];
    lines.extend(root.map(|root| line("console-deployed-ca", "path", root.display().to_string())));
    lines
}

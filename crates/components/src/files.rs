//! Files and directories as most components want them.

use wire::{Resource, Touch};

/// A file that everybody may read and root alone may change.
pub fn plain_file(path: &str, content: String, touches: Vec<Touch>) -> Resource {
    Resource::File {
        path: path.into(),
        content,
        owner: "root".to_owned(),
        group: "root".to_owned(),
        mode: 0o644,
        touches,
        later: vec![],
    }
}

/// A directory resource.
pub fn directory(path: &str, owner: &str, group: &str, mode: u32) -> Resource {
    Resource::Directory { path: path.into(), owner: owner.to_owned(), group: group.to_owned(), mode }
}

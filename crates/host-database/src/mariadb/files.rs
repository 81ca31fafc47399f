//! Facts that can be read from files while the server is stopped.

use std::fs;

use host_system::store::Store;

use super::{DATA_DIR, SYSTEM_SCHEMAS, UNIT};

/// Directories of a fresh installation, in addition to the system schemas.
const DEFAULT_DIRECTORIES: [&str; 2] = ["test", "lost+found"];

/// The schemas in the data directory, except those of a fresh installation.
pub fn foreign_schemas() -> Vec<String> {
    let mut found: Vec<String> = fs::read_dir(DATA_DIR)
        .into_iter()
        .flatten()
        .flatten()
        .filter(|e| e.path().is_dir())
        .map(|e| e.file_name().to_string_lossy().into_owned())
        .filter(|n| {
            !SYSTEM_SCHEMAS.contains(&n.as_str())
                && !DEFAULT_DIRECTORIES.contains(&n.as_str())
                && !n.starts_with('.')
                && !n.starts_with('#')
        })
        .map(|n| decode_schema_name(&n))
        .collect();
    found.sort();
    found
}

/// Decodes a directory name. MariaDB encodes most characters other than ASCII letters and digits, such as `-` as
/// `@002d`.
fn decode_schema_name(directory: &str) -> String {
    let mut parts = directory.split('@');
    let mut name = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let code = part.get(..4).and_then(|code| char::from_u32(u32::from_str_radix(code, 16).ok()?));
        match code {
            Some(character) => name.extend([character.to_string().as_str(), part.get(4..).unwrap_or_default()]),
            None => name.extend(["@", part]),
        }
    }
    name
}

/// Whether the server has ever been healthy on this host. Assumes so if the manifest cannot be read.
pub fn was_ever_healthy() -> bool {
    let manifest = Store::new(wire::STATE_DIR).manifest().ok().flatten();
    manifest.is_none_or(|manifest| manifest.came_up.contains(UNIT))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn directory_names_are_decoded() {
        // The directories that MariaDB 10.11 creates for `web-shop` and `商店`.
        let directories = ["platform", "web@002dshop", "@5546@5e97", "a@b", "@"];
        assert_eq!(directories.map(decode_schema_name), ["platform", "web-shop", "商店", "a@b", "@"]);
    }
}

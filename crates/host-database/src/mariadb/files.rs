//! What a data directory tells of a server that does not run.

use std::fs;

use host_system::store::Store;

use super::{DATA, SYSTEM_SCHEMAS, UNIT};

/// Directories of a pristine server that are no schemas of its own.
const PRISTINE: [&str; 2] = ["test", "lost+found"];

/// Databases that are not the server's own (nor ours), as directories.
pub fn foreign_schemas() -> Vec<String> {
    let mut found: Vec<String> = fs::read_dir(DATA)
        .into_iter()
        .flatten()
        .flatten()
        .filter(|e| e.path().is_dir())
        .map(|e| e.file_name().to_string_lossy().into_owned())
        .filter(|n| {
            !SYSTEM_SCHEMAS.contains(&n.as_str())
                && !PRISTINE.contains(&n.as_str())
                && !n.starts_with('.')
                && !n.starts_with('#')
        })
        .map(|n| schema(&n))
        .collect();
    found.sort();
    found
}

/// The schema whose directory it is: MariaDB writes most characters beyond ASCII's letters and digits as `@002d`.
fn schema(directory: &str) -> String {
    let mut pieces = directory.split('@');
    let mut name = pieces.next().unwrap_or_default().to_owned();
    for piece in pieces {
        let code = piece.get(..4).and_then(|code| char::from_u32(u32::from_str_radix(code, 16).ok()?));
        match code {
            Some(character) => name.extend([character.to_string().as_str(), piece.get(4..).unwrap_or_default()]),
            None => name.extend(["@", piece]),
        }
    }
    name
}

/// Whether the server has ever been seen to work on this host. Where that cannot be read, it may have.
pub fn has_come_up() -> bool {
    let manifest = Store::new(wire::STATE_DIR).manifest().ok().flatten();
    manifest.is_none_or(|manifest| manifest.came_up.contains(UNIT))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_directory_names_its_schema() {
        // As MariaDB 10.11 made them for `web-shop` and `商店`.
        let directories = ["platform", "web@002dshop", "@5546@5e97", "a@b", "@"];
        assert_eq!(directories.map(schema), ["platform", "web-shop", "商店", "a@b", "@"]);
    }
}

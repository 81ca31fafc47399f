//! A digest of the files in an image that does not depend on how they were packed.
//!
//! Hosts keep only the unpacked image, so an archive exported from a host differs from the image file. Hosts also add
//! mount points, so directories and empty files are ignored.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, Read};
use std::path::{Component, Path, PathBuf};

use tar::EntryType;

use crate::file::Sha256;

#[derive(Clone, PartialEq, Eq)]
enum Node {
    Directory,
    EmptyFile,
    /// A file's mode and hash, or a symbolic link's target.
    Content(Vec<u8>),
}

/// The digest of a compressed archive that a host has exported.
pub fn content_digest_of_copy(path: &Path) -> io::Result<String> {
    content_digest(zstd::Decoder::new(File::open(path)?)?)
}

/// The digest of a tar archive. Fails for an archive that could unpack to files other than those that it lists.
pub fn content_digest(archive: impl Read) -> io::Result<String> {
    let mut nodes: BTreeMap<PathBuf, Node> = BTreeMap::new();
    for entry in tar::Archive::new(archive).entries()? {
        let mut entry = entry?;
        let (path, target) = (normalize(&entry.path()?), entry.link_name()?.map(|name| normalize(&name)));
        let (kind, mode) = (entry.header().entry_type(), entry.header().mode()? & 0o777);
        let unexpected = || io::Error::other(format!("unexpected entry {}", path.to_string_lossy().escape_debug()));
        let node = match (kind, target) {
            (EntryType::Symlink, Some(target)) => {
                Node::Content([b"link ", target.as_os_str().as_encoded_bytes()].concat())
            }
            _ if mode & 0o022 != 0 => return Err(unexpected()),
            (EntryType::Link, Some(target)) => nodes.get(&target).cloned().ok_or_else(unexpected)?,
            (EntryType::Directory, _) => Node::Directory,
            (EntryType::Regular, _) if entry.size() == 0 => Node::EmptyFile,
            (EntryType::Regular, _) => {
                let mut hash = Sha256::of(&[]);
                io::copy(&mut entry, &mut hash)?;
                Node::Content(format!("file {mode:o} {}", hash.hex()).into_bytes())
            }
            _ => return Err(unexpected()),
        };
        // An entry below a link, or a second one with the same name, could replace a file that was already counted.
        let in_directory = path.file_name().is_some()
            && path.parent().is_some_and(|parent| nodes.get(parent) == Some(&Node::Directory));
        if !(in_directory || path == Path::new("usr")) || nodes.contains_key(&path) {
            return Err(unexpected());
        }
        nodes.insert(path, node);
    }
    let mut hash = Sha256::of(&[]);
    for (path, node) in &nodes {
        if let Node::Content(content) = node {
            for field in [path.as_os_str().as_encoded_bytes(), content.as_slice()] {
                hash.update(&(field.len() as u64).to_be_bytes());
                hash.update(field);
            }
        }
    }
    Ok(hash.hex())
}

fn normalize(path: &Path) -> PathBuf {
    path.components().filter(|part| *part != Component::CurDir).collect()
}

#[cfg(test)]
mod tests {
    use EntryType::{Char, Directory, Link, Regular, Symlink};

    use super::*;

    /// Type, path, mode, and content or target.
    type Entry = (EntryType, &'static str, u32, &'static str);

    fn digest(entries: &[Entry]) -> Option<String> {
        let mut archive = tar::Builder::new(vec![]);
        for (kind, path, mode, text) in [(Directory, "usr", 0o755, "")].iter().chain(entries) {
            let mut header = tar::Header::new_gnu();
            header.set_entry_type(*kind);
            header.set_mode(*mode);
            if *kind == Regular || text.is_empty() {
                header.set_size(text.len() as u64);
                archive.append_data(&mut header, path, text.as_bytes()).unwrap();
            } else {
                header.set_size(0);
                archive.append_link(&mut header, path, text).unwrap();
            }
        }
        content_digest(&archive.into_inner().unwrap()[..]).ok()
    }

    #[test]
    fn the_digest_depends_on_contents_but_not_on_packing_or_mount_points() {
        let (a, b, link) =
            ((Regular, "usr/a", 0o755, "x"), (Regular, "usr/b", 0o755, "x"), (Symlink, "usr/l", 0o777, "."));
        let built = digest(&[a, (Link, "usr/b", 0o755, "usr/a"), link]).unwrap();
        let exported = digest(&[link, b, (Directory, "usr/d", 0o755, ""), (Regular, "usr/d/point", 0o755, ""), a]);
        assert_eq!(exported.unwrap(), built);
        for changed in [(Regular, "usr/a", 0o755, "y"), (Regular, "usr/a", 0o644, "x"), (Regular, "usr/a", 0o755, "")] {
            assert_ne!(digest(&[changed, b, link]).unwrap(), built, "{changed:?}");
        }
        assert_ne!(digest(&[a, b, (Symlink, "usr/l", 0o777, "a")]).unwrap(), built);
        for added in [
            (Regular, "usr/a", 0o755, ""),
            (Regular, "usr/l/a", 0o755, ""),
            (Regular, "etc", 0o755, ""),
            (Directory, "usr/d", 0o777, ""),
            (Char, "usr/device", 0o644, ""),
        ] {
            assert_eq!(digest(&[a, b, link, added]), None, "{added:?}");
        }
    }
}

//! Lists a local file or directory, within the limits of its service.

use std::collections::BTreeMap;
use std::fs::{self, File, Metadata};
use std::io::{self, Read};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};

use model::{FileSource, Listing, SourceEntry};
use wire::Note;
use wire::text::printable;

/// A larger file is not considered a key, because binaries contain the same marker.
const MAX_KEY_BYTES: u64 = 64 << 10;

/// The entries and bytes that one service's sources use, which count towards its limits.
#[derive(Default)]
pub(super) struct Usage {
    entries: usize,
    bytes: u64,
}

/// The entries of a source by their relative paths. No file has been read yet, so that a limit is enforced early.
pub(super) struct Tree(BTreeMap<String, (PathBuf, Metadata)>);

fn with_path(note: Note, path: &Path) -> Note {
    note.with("path", printable(&path.to_string_lossy()))
}

fn unreadable(path: &Path) -> impl Fn(io::Error) -> Note {
    move |error| with_path(Note::new("source-unreadable"), path).with("error", error)
}

/// `root` may be a symbolic link. Below it, only links to regular files inside the source are followed: any other link
/// could copy something that the operator did not intend, or loop.
pub(super) fn walk(root: &Path, usage: &mut Usage) -> Result<Tree, Note> {
    let real_root = root.canonicalize().map_err(unreadable(root))?;
    let (mut tree, mut pending) = (BTreeMap::new(), vec![(String::new(), root.to_owned())]);
    usage.add(root, 1, 0)?;
    while let Some((relative, path)) = pending.pop() {
        if !relative.is_empty()
            && path.is_symlink()
            && !path.canonicalize().is_ok_and(|real| real.starts_with(&real_root) && real.is_file())
        {
            return Err(with_path(Note::new("source-link"), &path));
        }
        let metadata = fs::metadata(&path).map_err(unreadable(&path))?;
        if metadata.is_dir() {
            for child in fs::read_dir(&path).map_err(unreadable(&path))? {
                let child = child.map_err(unreadable(&path))?;
                let name = child.file_name().into_string().ok();
                let name = name.filter(|name| Listing::allows_name(name) && printable(name) == name.as_str());
                let name = name.ok_or_else(|| with_path(Note::new("source-name"), &child.path()))?;
                usage.add(root, 1, 0)?;
                pending.push((if relative.is_empty() { name } else { format!("{relative}/{name}") }, child.path()));
            }
        } else if metadata.is_file() {
            usage.add(root, 0, metadata.len())?;
        } else {
            return Err(with_path(Note::new("source-special"), &path));
        }
        tree.insert(relative, (path, metadata));
    }
    Ok(Tree(tree))
}

impl Usage {
    fn add(&mut self, root: &Path, entries: usize, bytes: u64) -> Result<(), Note> {
        self.entries += entries;
        self.bytes = self.bytes.saturating_add(bytes);
        if self.entries <= FileSource::MAX_ENTRIES && self.bytes <= FileSource::MAX_BYTES {
            return Ok(());
        }
        let note = with_path(Note::new("source-too-large"), root);
        Err(note.with("entries", FileSource::MAX_ENTRIES).with("mib", FileSource::MAX_BYTES >> 20))
    }
}

impl Tree {
    /// Hashes the files.
    pub(super) fn listing(&self) -> Result<Listing, Note> {
        let entry = |(path, metadata): &(PathBuf, Metadata)| {
            if metadata.is_dir() {
                return Ok(SourceEntry::Directory);
            }
            // `take` keeps a growing file within the limit. The host rejects such a file later.
            let hashed = File::open(path).and_then(|file| net::hash::digest_reader(&mut file.take(metadata.len())));
            let (digest, size) = hashed.map_err(unreadable(path))?;
            // Only the bit that Git tracks, so that operators with different umasks get the same plan.
            let executable = metadata.permissions().mode() & 0o100 != 0;
            Ok(SourceEntry::File { sha256: digest.hex().to_owned(), size, executable })
        };
        self.0.iter().map(|(name, found)| Ok((name.clone(), entry(found)?))).collect::<Result<_, _>>().map(Listing)
    }

    pub(super) fn has_files(&self) -> bool {
        self.0.values().any(|(_, metadata)| metadata.is_file())
    }

    /// The first file that contains a private key in PEM.
    pub(super) fn find_private_key(&self) -> Option<&Path> {
        let small = self.0.values().filter(|(_, metadata)| metadata.is_file() && metadata.len() <= MAX_KEY_BYTES);
        let is_key = |path: &&Path| fs::read_to_string(path).is_ok_and(|text| text.contains("PRIVATE KEY-----"));
        small.map(|(path, _)| path.as_path()).find(is_key)
    }
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::symlink;
    use std::os::unix::net::UnixListener;

    use super::*;

    /// The listing of a directory with an executable and a subdirectory, after `prepare`.
    fn list(prepare: &dyn Fn(&Path)) -> Result<Listing, Note> {
        let parent = tempfile::tempdir().unwrap();
        let root = parent.path().join("dist");
        fs::create_dir_all(root.join("static")).unwrap();
        fs::write(parent.path().join("outside"), "").unwrap();
        fs::write(root.join("server"), b"\x7fELF\0\xff").unwrap();
        fs::set_permissions(root.join("server"), fs::Permissions::from_mode(0o700)).unwrap();
        prepare(&root);
        walk(&root, &mut Usage::default())?.listing()
    }

    #[test]
    fn files_directories_and_internal_symlinks_are_listed() {
        let listing = list(&|root| {
            fs::write(root.join("static/首页 1.html"), "").unwrap();
            symlink("../server", root.join("static/.link")).unwrap();
        });
        let file = |content: &[u8], executable| SourceEntry::File {
            sha256: net::hash::digest_bytes(content).hex().to_owned(),
            size: content.len() as u64,
            executable,
        };
        let expected = [
            ("", SourceEntry::Directory),
            ("server", file(b"\x7fELF\0\xff", true)),
            ("static", SourceEntry::Directory),
            ("static/.link", file(b"\x7fELF\0\xff", true)),
            ("static/首页 1.html", file(b"", false)),
        ];
        assert_eq!(listing.unwrap().0, BTreeMap::from(expected.map(|(path, entry)| (path.to_owned(), entry))));
    }

    #[test]
    fn unsafe_symlinks_special_files_and_oversized_sources_are_refused() {
        let many =
            |root: &Path, count: usize| (0..count).for_each(|n| fs::write(root.join(n.to_string()), "").unwrap());
        let refusal = |prepare: &dyn Fn(&Path)| list(prepare).err().map(|note| note.code).unwrap_or_default();
        for target in ["../outside", "static", ".", "missing", "link"] {
            assert_eq!(refusal(&|root| symlink(target, root.join("link")).unwrap()), "source-link", "{target}");
        }
        assert_eq!(refusal(&|root| drop(UnixListener::bind(root.join("socket")).unwrap())), "source-special");
        assert_eq!(refusal(&|root| fs::write(root.join("a\x1b[2J"), "").unwrap()), "source-name");
        assert_eq!(refusal(&|root| many(root, FileSource::MAX_ENTRIES - 3)), "");
        assert_eq!(refusal(&|root| many(root, FileSource::MAX_ENTRIES - 2)), "source-too-large");
        let sparse = |root: &Path| File::create(root.join("big")).unwrap().set_len(FileSource::MAX_BYTES).unwrap();
        assert_eq!(refusal(&sparse), "source-too-large");
    }

    #[test]
    fn a_source_with_only_directories_has_no_files() {
        let root = tempfile::tempdir().unwrap();
        let has_files = |path: &Path| walk(path, &mut Usage::default()).unwrap().has_files();
        assert!(!has_files(root.path()));
        fs::create_dir(root.path().join("static")).unwrap();
        assert!(!has_files(root.path()));
        fs::write(root.path().join("static/empty"), "").unwrap();
        assert!(has_files(root.path()) && has_files(&root.path().join("static/empty")));
    }
}

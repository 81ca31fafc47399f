//! Reads and writes the operator's files, in common text encodings and within size limits. An oversized file is refused
//! by its size, or, for a pipe or a device, when the limit is exceeded.

use std::fs::File;
use std::io::Read;
use std::os::unix::fs::{MetadataExt, fchown};
use std::path::Path;

use atomic_file::Replacement;
pub use runner::connection::targets::expand_home;
pub use runner::state::journal::write_private;
use textfile::DecodeError;
use wire::Note;

use crate::failure::Failure;

/// Saved plans and predictions of the largest clusters are far smaller.
const MAX_JSON_BYTES: usize = 64 << 20;
/// A key is a few lines.
const MAX_KEY_BYTES: usize = 1 << 20;

pub fn read_cluster_file(path: &Path) -> Result<String, Failure> {
    read_text(path, model::MAX_BYTES, "file-unreadable", textfile::decode)
}

pub fn read_recipe(path: &Path) -> Result<String, Failure> {
    read_text(path, model::MAX_BYTES, "recipe-unreadable", textfile::decode)
}

/// The text of an Open-PSA fault tree, which may declare its encoding.
pub fn read_open_psa(path: &Path) -> Result<String, Failure> {
    read_text(path, survival::open_psa::MAX_BYTES, "model-unreadable", textfile::decode_xml)
}

/// The text of a file that Quorate saved. `unreadable` is the code of the note for a read error.
pub fn read_saved(path: &Path, unreadable: &'static str) -> Result<String, Failure> {
    read_text(path, MAX_JSON_BYTES, unreadable, textfile::decode)
}

/// The text of a PEM file. MySQL's PEM files end with a NUL byte.
pub fn read_pem(path: &Path, unreadable: &'static str) -> Result<String, Failure> {
    read_text(path, MAX_JSON_BYTES, unreadable, |bytes| {
        textfile::decode(bytes.strip_suffix(b"\0").filter(|rest| !rest.contains(&0)).unwrap_or(bytes))
    })
}

/// A value that Quorate saved as JSON.
pub fn read_json<T: serde::de::DeserializeOwned>(path: &Path, unreadable: &'static str) -> Result<T, Failure> {
    let parsed = serde_json::from_str(&read_saved(path, unreadable)?);
    parsed.map_err(|error| Failure::input(Note::new(unreadable).with("path", path.display()).with("error", error)))
}

pub fn read_key(path: &Path) -> Result<String, Failure> {
    read_text(path, MAX_KEY_BYTES, "key-unreadable", textfile::decode)
}

/// Fails if [`replace`] could not create its temporary file next to `path`.
pub fn check_replaceable(path: &Path) -> Result<(), Failure> {
    let result =
        path.canonicalize().and_then(|path| Replacement::with_content(&path, b"", atomic_file::PRIVATE_MODE)).map(drop);
    result.map_err(|error| Note::new("file-unwritable").with("path", path.display()).with("error", error).into())
}

/// Refuses to overwrite a non-empty file that is not HTML: the cluster file is easily passed as the output by mistake.
pub fn check_html_destination(path: &Path) -> Result<(), Failure> {
    let mut head = Vec::new();
    let exists = path.is_file() && File::open(path).and_then(|f| f.take(64).read_to_end(&mut head)).is_ok();
    let is_html = String::from_utf8_lossy(&head).trim_start().to_ascii_lowercase().starts_with("<!doctype html");
    if exists && !head.is_empty() && !is_html {
        return Err(Failure::input(Note::new("file-is-no-page").with("path", path.display())));
    }
    Ok(())
}

/// Atomically replaces the text of a cluster file, preserving its encoding, owner and mode. Returns `false` and changes
/// nothing if the file no longer contains `expected`.
pub fn replace(path: &Path, expected: &str, text: &str) -> Result<bool, Failure> {
    let replaced = || -> std::io::Result<bool> {
        // Replace the target of a symbolic link, not the link.
        let path = path.canonicalize()?;
        // Lock the directory, because the file gets a new inode. If that is unsupported, rely on the comparison.
        let _lock = path.parent().and_then(|folder| File::open(folder).ok()).filter(|folder| folder.lock().is_ok());
        let present = read_bytes(&path, model::MAX_BYTES)?
            .filter(|content| textfile::decode(content).is_ok_and(|content| content == expected));
        let Some(present) = present else { return Ok(false) };
        let metadata = std::fs::metadata(&path)?;
        let next = Replacement::with_content(&path, &textfile::encode_like(&present, text), atomic_file::PRIVATE_MODE)?;
        let file = next.file();
        // Users other than root can preserve only a group that they belong to.
        let _ = fchown(file, Some(metadata.uid()), Some(metadata.gid()))
            .or_else(|_| fchown(file, None, Some(metadata.gid())));
        file.set_permissions(metadata.permissions())?;
        next.commit().map(|()| true)
    };
    let unwritable = |e| Note::new("file-unwritable").with("path", path.display()).with("error", e);
    replaced().map_err(|e| Failure::failed(unwritable(e)))
}

/// Creates a cluster file. Returns `false` and changes nothing if it already exists.
pub fn create(path: &Path, text: &str) -> Result<bool, Failure> {
    let unwritable = |e| Failure::failed(Note::new("file-unwritable").with("path", path.display()).with("error", e));
    match atomic_file::create_new(path, text.as_bytes(), atomic_file::DEFAULT_MODE) {
        Err(error) if error.kind() == std::io::ErrorKind::AlreadyExists => Ok(false),
        created => created.map(|()| true).map_err(unwritable),
    }
}

pub fn write_html(path: &Path, page: &str) -> Result<(), Failure> {
    check_html_destination(path)?;
    let unwritable = |e| Note::new("file-unwritable").with("path", path.display()).with("error", e);
    std::fs::write(path, page).map_err(|e| Failure::failed(unwritable(e)))
}

fn read_text(
    path: &Path,
    max_bytes: usize,
    unreadable: &'static str,
    decode: fn(&[u8]) -> Result<String, DecodeError>,
) -> Result<String, Failure> {
    let path_note = |code: &'static str| Note::new(code).with("path", path.display());
    let bytes = read_bytes(path, max_bytes).map_err(|error| {
        // Shells do not expand the tilde in `--file=~/x`.
        Failure::input(if error.kind() == std::io::ErrorKind::NotFound && path.starts_with("~") {
            path_note(unreadable).with_note("error", &Note::new("tilde-not-expanded"))
        } else {
            path_note(unreadable).with("error", error)
        })
    })?;
    let bytes =
        bytes.ok_or_else(|| Failure::input(path_note("file-too-large").with("mib", max_bytes.div_ceil(1 << 20))))?;
    let not_text = |why: &str, line: usize, encoding: &str| {
        let note = path_note("file-not-text").with("why", why).with("line", line).with("encoding", encoding);
        Failure::input(note)
    };
    let text = decode(&bytes).map_err(|e| match e {
        DecodeError::OtherEncoding { line, encoding } => not_text("other", line, encoding),
        DecodeError::Mixed { line, encoding } => not_text("mixed", line, encoding),
        DecodeError::WrongEncoding { line, encoding } => not_text("wrong", line, encoding),
        DecodeError::UnknownEncoding { encoding } => not_text("unknown", 1, &encoding),
        DecodeError::DamagedUtf16 => not_text("damaged", 1, "UTF-16"),
        DecodeError::Truncated { line } => not_text("cut", line, ""),
        DecodeError::Binary => not_text("binary", 1, ""),
    })?;
    match text.split_once('\0') {
        Some((before, _)) => Err(not_text("zeroes", before.matches('\n').count() + 1, "")),
        None => Ok(text),
    }
}

/// Reads a file. `None` if it has more than `max_bytes` bytes.
fn read_bytes(path: &Path, max_bytes: usize) -> std::io::Result<Option<Vec<u8>>> {
    // By convention, `-` is standard input.
    let file = File::open(if path == Path::new("-") { Path::new("/dev/stdin") } else { path })?;
    let metadata = file.metadata()?;
    if metadata.is_file() && metadata.len() > max_bytes as u64 {
        return Ok(None);
    }
    let mut bytes = Vec::new();
    file.take(max_bytes as u64 + 1).read_to_end(&mut bytes)?;
    Ok((bytes.len() <= max_bytes).then_some(bytes))
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::{MetadataExt, chown};

    use super::{read_bytes, replace, write_html};

    #[test]
    fn replace_preserves_encoding_and_owner_and_refuses_a_changed_file() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("file");
        std::fs::write(&path, b"\xff\xfea\0").unwrap();
        let _ = chown(&path, Some(1234), Some(1234));
        let owner = || std::fs::metadata(&path).map(|file| (file.uid(), file.gid())).unwrap();
        let before = owner();
        assert!(replace(&path, "a", "b").is_ok_and(|done| done));
        assert!(replace(&path, "a", "c").is_ok_and(|done| !done));
        assert_eq!((std::fs::read(&path).unwrap(), owner()), (b"\xff\xfeb\0".to_vec(), before));
    }

    #[test]
    fn write_html_overwrites_only_html_or_empty_files() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("file");
        for (before, written) in [("", true), ("<!DOCTYPE html>\n<p>old", true), ("kind: Cluster\n", false)] {
            std::fs::write(&path, before).unwrap();
            assert_eq!(write_html(&path, "new").is_ok(), written, "{before}");
            assert_eq!(std::fs::read_to_string(&path).unwrap(), if written { "new" } else { before });
        }
        assert!(write_html(&folder.path().join("fresh"), "new").is_ok());
    }

    #[test]
    fn an_oversized_file_is_not_read() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("file");
        // A sparse file: reading a terabyte would be noticed.
        std::fs::File::create(&path).unwrap().set_len(1 << 40).unwrap();
        assert_eq!(read_bytes(&path, 10).unwrap(), None);
        assert_eq!(read_bytes("/dev/zero".as_ref(), 10).unwrap(), None);
        std::fs::write(&path, "0123456789").unwrap();
        assert_eq!(read_bytes(&path, 10).unwrap().as_deref(), Some(b"0123456789".as_slice()));
        assert!(read_bytes(folder.path(), 10).is_err());
    }
}

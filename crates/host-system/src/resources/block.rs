//! A marked block in a file that other programs also edit.

use std::fs;
use std::os::unix::fs::MetadataExt;
use std::path::Path;
use std::time::Duration;

use retry::Retry;
use wire::{Change, Difference, Note};

use super::{change, from_changes};
use crate::Error;
use crate::store::{self, OriginalState, Store};

const LOCK_TIMEOUT: Duration = Duration::from_secs(10);

fn begin_marker(marker: &str) -> String {
    format!("# quorate {marker}: begin. Changes between these two lines are put back.")
}

fn end_marker(marker: &str) -> String {
    format!("# quorate {marker}: end.")
}

/// The file without the block, and the block's content if it has both markers. Other lines may be in any encoding.
///
/// A block that has lost a marker is removed only if it still matches `expected`. Otherwise, a missing end marker gives
/// `None`, because the owner of the following lines is unknown.
fn split(text: &[u8], marker: &str, expected: Option<&str>) -> Option<(Vec<u8>, Option<Vec<u8>>)> {
    let (begin, end) = (begin_marker(marker), end_marker(marker));
    let (mut rest, mut block, mut open) = (Vec::new(), None::<Vec<u8>>, None::<Vec<u8>>);
    for line in text.split_inclusive(|byte| *byte == b'\n') {
        let [is_begin, is_end] = [&begin, &end].map(|marker| line.trim_ascii_end() == marker.as_bytes());
        match &mut open {
            Some(_) if is_begin => return None,
            Some(_) if is_end => block.get_or_insert_default().extend(open.take()?),
            Some(lines) => lines.extend(line),
            None if is_begin => open = Some(Vec::new()),
            None => match expected.filter(|content| is_end && rest.ends_with(content.as_bytes())) {
                Some(content) => rest.truncate(rest.len() - content.len()),
                None => rest.extend(line),
            },
        }
    }
    match open {
        None => Some((rest, block)),
        Some(lines) => format!("{}{end}", expected?).as_bytes().starts_with(&lines).then_some((rest, None)),
    }
}

fn append_block(rest: &[u8], marker: &str, content: &str) -> Vec<u8> {
    let gap = if rest.is_empty() || rest.ends_with(b"\n") { "" } else { "\n" };
    [rest, format!("{gap}{}\n{content}{}\n", begin_marker(marker), end_marker(marker)).as_bytes()].concat()
}

fn bytes_of(path: &Path) -> Result<Vec<u8>, Error> {
    match fs::read(path) {
        Err(e) if e.kind() == std::io::ErrorKind::NotFound => Ok(Vec::new()),
        read => read.map_err(Error::file("cannot read", path)),
    }
}

fn read(path: &Path, marker: &str, expected: Option<&str>) -> Result<(Vec<u8>, Option<Vec<u8>>), Error> {
    let without_end = || Error::Noted(Note::block_without_end(path, &end_marker(marker)));
    split(&bytes_of(path)?, marker, expected).ok_or_else(without_end)
}

pub fn observe(path: &Path, marker: &str, content: &str) -> Result<Difference, Error> {
    let Some((_, block)) = split(&bytes_of(path)?, marker, Some(content)) else {
        return Ok(from_changes(vec![change(Change::BLOCK_END, "", end_marker(marker))]));
    };
    Ok(match block {
        None => Difference::Missing,
        Some(block) if block == content.as_bytes() => Difference::None,
        // A carriage return would be invisible in the diff.
        Some(block) => {
            from_changes(vec![change("content", String::from_utf8_lossy(&block).replace('\r', "\\r"), content)])
        }
    })
}

/// The content of the block, if the file has a complete one.
pub fn content(path: &Path, marker: &str) -> Option<String> {
    String::from_utf8(read(path, marker, None).ok()?.1?).ok()
}

/// Whether the file has the block with exactly this content.
pub fn has_block(path: &Path, marker: &str, content: &str) -> bool {
    observe(path, marker, content).is_ok_and(|difference| difference == Difference::None)
}

pub fn apply(store: &Store, cluster: &str, path: &Path, marker: &str, content: &str) -> Result<(), Error> {
    store.record_original(cluster, &format!("block:{}:{marker}", path.display()), || Ok(OriginalState::Nothing))?;
    put(path, marker, content)
}

/// Writes the block without a manifest entry, for callers that keep their own record.
pub fn put(path: &Path, marker: &str, content: &str) -> Result<(), Error> {
    let _lock = lock_directory(path);
    write(path, &append_block(&read(path, marker, Some(content))?.0, marker, content))
}

/// Returns the text that [`put`] would write, with invalid UTF-8 replaced.
pub(crate) fn rendered(path: &Path, marker: &str, content: &str) -> Result<String, Error> {
    let bytes = append_block(&read(path, marker, Some(content))?.0, marker, content);
    Ok(String::from_utf8_lossy(&bytes).into_owned())
}

/// Locks the file's directory, because blocks of one file are written in parallel and each write replaces the file. Any
/// account could hold that lock, so the wait has a timeout.
fn lock_directory(path: &Path) -> Option<fs::File> {
    let directory = fs::File::open(path.parent()?).ok()?;
    let is_locked = || matches!(directory.try_lock(), Err(fs::TryLockError::WouldBlock));
    Retry::new(LOCK_TIMEOUT, Duration::from_millis(2)).until_true(|| !is_locked());
    Some(directory)
}

/// Removes the block, and leaves the rest of the file unchanged.
pub fn remove(path: &Path, marker: &str) -> Result<(), Error> {
    let _lock = lock_directory(path);
    let (rest, block) = read(path, marker, None)?;
    if block.is_some() { write(path, &rest) } else { Ok(()) }
}

fn write(path: &Path, bytes: &[u8]) -> Result<(), Error> {
    let (owner, group, mode) = fs::metadata(path).map_or(("root".to_owned(), "root".to_owned(), 0o644), |m| {
        let (owner, group) = super::owner_of(&m);
        (owner, group, m.mode() & 0o7777)
    });
    store::replace_with(path, bytes, mode, |file| super::set_owner(file, &owner, &group))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_outside_the_block_are_preserved_in_any_encoding() {
        let foreign = b"127.0.0.1 localhost # \xd6\xd0\xce\xc4\n";
        let text = append_block(foreign, "demo", "10.0.0.1 a\n");
        assert_eq!(split(&text, "demo", None).unwrap(), (foreign.to_vec(), Some(b"10.0.0.1 a\n".to_vec())));
        let updated = append_block(&split(&text, "demo", None).unwrap().0, "demo", "10.0.0.2 b\n");
        assert_eq!(split(&updated, "demo", None).unwrap().1.unwrap(), b"10.0.0.2 b\n");
        assert_eq!(split(&updated, "other", None).unwrap(), (updated.clone(), None));
    }

    #[test]
    fn a_block_without_an_end_marker_is_rejected() {
        let unterminated = format!("{}\n10.0.0.1 a\n192.0.2.1 theirs\n", begin_marker("demo")).into_bytes();
        assert_eq!(split(&unterminated, "demo", Some("10.0.0.1 a\n")), None);
        assert_eq!(split(&append_block(&unterminated, "demo", "10.0.0.1 a\n"), "demo", Some("10.0.0.1 a\n")), None);
    }

    #[test]
    fn a_damaged_block_with_only_the_expected_lines_is_repaired() {
        let (directory, content) = (tempfile::tempdir().unwrap(), "10.0.0.1 a\n10.0.0.2 b\n");
        let path = directory.path().join("hosts");
        let intact = String::from_utf8(append_block(b"::1 localhost\n", "demo", content)).unwrap();
        let without_begin = intact.replace(&format!("{}\n", begin_marker("demo")), "");
        for damaged in [&intact[..intact.len() - 5], &intact[..intact.len() - 28], &without_begin] {
            fs::write(&path, damaged).unwrap();
            assert_eq!(observe(&path, "demo", content).unwrap(), Difference::Missing, "{damaged}");
            put(&path, "demo", content).unwrap();
            assert_eq!(fs::read_to_string(&path).unwrap(), intact);
        }
        fs::write(&path, intact.replace("a\n", "a\r\n")).unwrap();
        let shown = change("content", "10.0.0.1 a\\r\n10.0.0.2 b\n", content);
        assert_eq!(observe(&path, "demo", content).unwrap(), Difference::Differs(vec![shown]));
    }

    #[test]
    fn parallel_writes_keep_all_blocks() {
        let directory = tempfile::tempdir().unwrap();
        let (path, markers) = (directory.path().join("hosts"), ["a", "b", "c", "d", "e", "f"]);
        fs::write(&path, "").unwrap();
        std::thread::scope(|scope| {
            for marker in markers {
                let path = &path;
                scope.spawn(move || put(path, marker, "first\n").unwrap());
            }
        });
        assert!(markers.iter().all(|marker| has_block(&path, marker, "first\n")));
    }

    #[test]
    fn a_missing_trailing_newline_is_added_before_the_block() {
        assert!(append_block(b"a", "m", "b\n").starts_with(b"a\n# quorate m: begin"));
    }
}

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

/// The file without the block, and the block's content if there is one. `None` if the block has no end marker, because
/// the owner of the following lines is then unknown.
fn split(text: &str, marker: &str) -> Option<(String, Option<String>)> {
    let (mut rest, mut block, mut inside) = (String::new(), None::<String>, false);
    for line in text.split_inclusive('\n') {
        match line.trim_end() {
            l if inside && l == begin_marker(marker) => return None,
            l if l == begin_marker(marker) => {
                inside = true;
                block.get_or_insert_default();
            }
            l if inside && l == end_marker(marker) => inside = false,
            _ if inside => block.get_or_insert_default().push_str(line),
            _ => rest.push_str(line),
        }
    }
    (!inside).then_some((rest, block))
}

fn append_block(rest: &str, marker: &str, content: &str) -> String {
    let gap = if rest.is_empty() || rest.ends_with('\n') { "" } else { "\n" };
    format!("{rest}{gap}{}\n{content}{}\n", begin_marker(marker), end_marker(marker))
}

fn text_of(path: &Path) -> Result<String, Error> {
    match fs::read_to_string(path) {
        Err(e) if e.kind() == std::io::ErrorKind::NotFound => Ok(String::new()),
        read => read.map_err(Error::file("cannot read", path)),
    }
}

fn read(path: &Path, marker: &str) -> Result<(String, Option<String>), Error> {
    split(&text_of(path)?, marker).ok_or_else(|| Error::Noted(Note::block_without_end(path, &end_marker(marker))))
}

pub fn observe(path: &Path, marker: &str, content: &str) -> Result<Difference, Error> {
    let Some((_, block)) = split(&text_of(path)?, marker) else {
        return Ok(from_changes(vec![change(Change::BLOCK_END, "", end_marker(marker))]));
    };
    Ok(match block {
        None => Difference::Missing,
        Some(block) if block == content => Difference::None,
        Some(block) => from_changes(vec![change("content", block, content)]),
    })
}

/// The content of the block, if the file has a complete one.
pub fn content(path: &Path, marker: &str) -> Option<String> {
    read(path, marker).ok()?.1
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
    write(path, &rendered(path, marker, content)?)
}

/// Returns the text that [`put`] would write.
pub(crate) fn rendered(path: &Path, marker: &str, content: &str) -> Result<String, Error> {
    Ok(append_block(&read(path, marker)?.0, marker, content))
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
    let (rest, block) = read(path, marker)?;
    if block.is_some() { write(path, &rest) } else { Ok(()) }
}

fn write(path: &Path, text: &str) -> Result<(), Error> {
    let (owner, group, mode) = fs::metadata(path).map_or(("root".to_owned(), "root".to_owned(), 0o644), |m| {
        let (owner, group) = super::owner_of(&m);
        (owner, group, m.mode() & 0o7777)
    });
    store::replace_with(path, text.as_bytes(), mode, |file| super::set_owner(file, &owner, &group))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_outside_the_block_are_preserved() {
        let foreign = "127.0.0.1 localhost\n";
        let text = append_block(foreign, "demo", "10.0.0.1 a\n");
        assert_eq!(split(&text, "demo").unwrap(), (foreign.to_owned(), Some("10.0.0.1 a\n".to_owned())));
        let updated = append_block(&split(&text, "demo").unwrap().0, "demo", "10.0.0.2 b\n");
        assert_eq!(split(&updated, "demo").unwrap().1.unwrap(), "10.0.0.2 b\n");
        assert_eq!(split(&updated, "other").unwrap(), (updated.clone(), None));
    }

    #[test]
    fn a_block_without_an_end_marker_is_rejected() {
        let unterminated = format!("{}\n10.0.0.1 a\n192.0.2.1 theirs\n", begin_marker("demo"));
        assert_eq!(split(&unterminated, "demo"), None);
        assert_eq!(split(&append_block(&unterminated, "demo", "10.0.0.1 a\n"), "demo"), None);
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
        assert!(append_block("a", "m", "b\n").starts_with("a\n# quorate m: begin"));
    }
}

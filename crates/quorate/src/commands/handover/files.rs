//! The installer's files on this machine. Those of an earlier run are replaced; what somebody has changed there stays.

use std::fmt::Display;
use std::fs;
use std::io::ErrorKind;
use std::path::Path;

use ops::Failure;
use runner::journal::write_private;
use secret::Secret;
use sha2::{Digest, Sha256};
use wire::Note;

/// A line for every file that was written here, as `sha256sum` prints it.
const WRITTEN: &str = ".written";

fn line(name: &str, content: &[u8]) -> String {
    format!("{:x}  {name}\n", Sha256::digest(content))
}

fn failed(path: &Path, error: impl Display) -> Failure {
    Failure::failed(Note::new("handover-not-written").with("path", path.display()).with("error", error))
}

/// For this account alone to read. Where one of them is somebody else's, nothing is written.
pub fn write(directory: &Path, files: &[(&str, Secret)]) -> Result<(), Failure> {
    let list = directory.join(WRITTEN);
    let mut written = fs::read_to_string(&list).unwrap_or_default();
    for (name, content) in files {
        let (path, wanted) = (directory.join(name), line(name, content.expose().as_bytes()));
        if !written.contains(&wanted) {
            written += &wanted;
        }
        match fs::read(&path) {
            Ok(there) if written.contains(&line(name, &there)) => {}
            Ok(_) => {
                return Err(Failure::input(Note::new("handover-file-differs").with("path", path.display())));
            }
            Err(error) if error.kind() == ErrorKind::NotFound => {}
            Err(error) => return Err(failed(&path, error)),
        }
    }
    // First, so that a run that is cut off leaves nothing that the next one takes for somebody else's.
    write_private(&list, written.as_bytes()).map_err(|error| failed(&list, error))?;
    files.iter().try_for_each(|(name, content)| {
        let path = directory.join(name);
        write_private(&path, content.expose().as_bytes()).map_err(|error| failed(&path, error))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn its_own_files_are_replaced_and_none_beside_one_that_was_edited() {
        let directory = tempfile::tempdir().unwrap();
        let wrote =
            |text: &str| write(directory.path(), &["a", "b"].map(|name| (name, Secret::new(text.to_owned())))).is_ok();
        let read = || ["a", "b"].map(|name| fs::read_to_string(directory.path().join(name)).unwrap());
        assert!(wrote("one") && wrote("one") && wrote("two"));
        assert_eq!(read(), ["two", "two"]);
        fs::write(directory.path().join("b"), "mine").unwrap();
        assert!(!wrote("three"));
        assert_eq!(read(), ["two", "mine"]);
    }
}

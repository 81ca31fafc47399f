//! Writes the installer's files. Files of an earlier run are replaced, unless they were edited.

use std::fmt::Display;
use std::fs;
use std::io::ErrorKind;
use std::path::Path;

use ops::Failure;
use ops::files::write_private;
use secret::Secret;
use wire::Note;

/// The file with the checksums of all files written to the directory, in `sha256sum` format.
const CHECKSUM_FILE: &str = ".written";

fn checksum_line(name: &str, content: &[u8]) -> String {
    format!("{}  {name}\n", net::hash::digest_bytes(content).hex())
}

fn failed(path: &Path, error: impl Display) -> Failure {
    Failure::failed(Note::new("handover-not-written").with("path", path.display()).with("error", error))
}

/// Writes files that only this user can read. If any existing file was not written by Quorate, nothing is written.
pub fn write(directory: &Path, files: &[(&str, Secret)]) -> Result<(), Failure> {
    let list = directory.join(CHECKSUM_FILE);
    let mut checksums = fs::read_to_string(&list).unwrap_or_default();
    for (name, content) in files {
        let (path, wanted) = (directory.join(name), checksum_line(name, content.expose().as_bytes()));
        if !checksums.contains(&wanted) {
            checksums += &wanted;
        }
        match fs::read(&path) {
            Ok(existing) if checksums.contains(&checksum_line(name, &existing)) => {}
            Ok(_) => {
                return Err(Failure::input(Note::new("handover-file-differs").with("path", path.display())));
            }
            Err(error) if error.kind() == ErrorKind::NotFound => {}
            Err(error) => return Err(failed(&path, error)),
        }
    }
    // The checksums are written first, so that the files of an interrupted run do not look edited.
    write_private(&list, checksums.as_bytes()).map_err(|error| failed(&list, error))?;
    files.iter().try_for_each(|(name, content)| {
        let path = directory.join(name);
        write_private(&path, content.expose().as_bytes()).map_err(|error| failed(&path, error))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn generated_files_are_replaced_unless_one_was_edited() {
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

//! Verifies a snapshot file.

use std::fs::File;
use std::io::Read;
use std::path::Path;

use backup::snapshot::SnapshotVerifier;
use wire::Note;

use crate::failure::Failure;

pub(super) fn is_intact(path: &Path) -> Result<bool, Failure> {
    let unreadable = |error: std::io::Error| {
        Failure::input(Note::new("snapshot-unreadable").with("path", path.display()).with("error", error))
    };
    let mut file = File::open(path).map_err(unreadable)?;
    let (mut verifier, mut buffer) = (SnapshotVerifier::default(), vec![0; 1 << 20]);
    loop {
        match file.read(&mut buffer).map_err(unreadable)? {
            0 => break,
            read => verifier.update(buffer.get(..read).unwrap_or_default()),
        }
    }
    Ok(verifier.is_intact())
}

pub(super) fn write_failure(path: &Path, error: &std::io::Error) -> Failure {
    let note = Note::new("snapshot-unwritable").with("path", path.display()).with("error", error);
    Failure::failed(note)
}

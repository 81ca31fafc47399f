//! Manual pages, generated from the clap definitions.

use std::path::Path;
use std::process::ExitCode;

use ops::Failure;
use wire::Note;

/// Writes one page for the binary and one for each command, in English only.
pub fn write(directory: &Path) -> Result<ExitCode, Failure> {
    let written =
        std::fs::create_dir_all(directory).and_then(|()| clap_mangen::generate_to(super::definition(), directory));
    written.map_err(|error| {
        let note = Note::new("file-unwritable").with("path", directory.display()).with("error", error);
        Failure::failed(note)
    })?;
    Ok(ExitCode::SUCCESS)
}

//! Manual pages, from the definitions that the help is made of.

use std::path::Path;
use std::process::ExitCode;

use clap::CommandFactory;
use ops::Failure;
use wire::Note;

use crate::args::Cli;

/// One page for the program and one for each command. `man` itself speaks English, and so do its pages.
pub fn write(directory: &Path) -> Result<ExitCode, Failure> {
    let written = std::fs::create_dir_all(directory).and_then(|()| clap_mangen::generate_to(Cli::command(), directory));
    written.map_err(|error| {
        let note = Note::new("file-unwritable").with("path", directory.display()).with("error", error);
        Failure::failed(note)
    })?;
    Ok(ExitCode::SUCCESS)
}

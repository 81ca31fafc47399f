//! Manual pages, generated from the clap definitions.

use std::path::Path;
use std::process::ExitCode;

use ops::Failure;
use wire::Note;

/// Writes one page for the binary and one for each command, in English only.
pub fn write(directory: &Path) -> Result<ExitCode, Failure> {
    let mut command = super::definition().disable_help_subcommand(true);
    command.build();
    let written = std::fs::create_dir_all(directory).and_then(|()| write_pages(&command, directory));
    written.map_err(|error| {
        let note = Note::new("file-unwritable").with("path", directory.display()).with("error", error);
        Failure::failed(note)
    })?;
    Ok(ExitCode::SUCCESS)
}

fn write_pages(command: &clap::Command, directory: &Path) -> std::io::Result<()> {
    let page = clap_mangen::Man::new(command.clone()).source(concat!("quorate ", env!("CARGO_PKG_VERSION")));
    page.generate_to(directory)?;
    command.get_subcommands().filter(|it| !it.is_hide_set()).try_for_each(|it| write_pages(it, directory))
}

//! Host names and addresses on the command line.

use std::path::Path;

use model::HostName;
use ops::Failure;
use wire::Note;

/// Rejects a second host given as the cluster file. Several hosts must be separated by commas.
pub fn parse_names(hosts: &[String], path: &Path) -> Result<Vec<HostName>, Failure> {
    if path.exists() || path.extension().is_some() {
        return Ok(hosts.iter().cloned().map(HostName).collect());
    }
    let note = Note::new("node-commas").with("first", hosts.join(",")).with("second", path.display());
    Err(Failure::input(note))
}

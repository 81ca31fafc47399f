//! Host names and addresses on the command line.

use std::path::Path;

use model::HostName;
use ops::Failure;
use wire::Note;

/// Rejects a cluster file given as a host, and a second host given as the file. Several hosts must be separated by
/// commas.
pub fn parse_names(hosts: &[String], path: &Path) -> Result<Vec<HostName>, Failure> {
    if let Some(file) = hosts.iter().find(|host| Path::new(host).extension().is_some() && Path::new(host).exists()) {
        return Err(Failure::input(Note::new("node-not-named").with("file", file)));
    }
    if path.exists() || path.extension().is_some() {
        return Ok(hosts.iter().cloned().map(HostName).collect());
    }
    let note = Note::new("node-commas").with("first", hosts.join(",")).with("second", path.display());
    Err(Failure::input(note))
}

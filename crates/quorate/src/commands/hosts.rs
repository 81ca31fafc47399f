//! Host names and addresses on the command line.

use std::path::Path;

use model::HostName;
use ops::Failure;
use ops::node::NewHost;
use wire::Note;

/// Such as `node4=10.88.0.14`.
pub fn with_address(host: &str) -> Result<NewHost, Failure> {
    let parts = host.split_once(['=', '＝']).map(|(name, address)| (name.trim(), address.trim()));
    // The file's own check says more of a name that it can be given.
    let fits = |name: &str| !name.is_empty() && name.chars().all(|c| c.is_alphanumeric() || "-._".contains(c));
    let named = parts
        .filter(|(name, _)| fits(name))
        .and_then(|(name, address)| Some(NewHost { name: name.into(), address: address.parse().ok()? }));
    // What cannot be seen is spelt out.
    named.ok_or_else(|| Failure::input(Note::new("node-address").with("host", host.escape_debug())))
}

/// Several names stand in one word, before the file: the second of two would be taken for it, and it for the only one.
pub fn names(hosts: &[String], path: &Path) -> Result<Vec<HostName>, Failure> {
    if let Some(file) = hosts.iter().find(|host| Path::new(host).extension().is_some() && Path::new(host).exists()) {
        return Err(Failure::input(Note::new("node-not-named").with("file", file)));
    }
    if path.exists() || path.extension().is_some() {
        return Ok(hosts.iter().cloned().map(HostName).collect());
    }
    let note = Note::new("node-commas").with("first", hosts.join(",")).with("second", path.display());
    Err(Failure::input(note))
}

//! The Quorate binary at a fixed path for units: a symlink to the running helper.

use std::fs;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};

use wire::{Difference, PROGRAM};

use super::{change, from_changes};
use crate::Error;
use crate::store::{OriginalState, Store};

/// The path of this helper. If another run has uploaded it again, the kernel reports the running file as deleted. The
/// file is named after its hash, so the replacement is identical.
pub fn running_binary() -> Result<PathBuf, Error> {
    let link = fs::read_link("/proc/self/exe").map_err(Error::file("cannot read", "/proc/self/exe"))?;
    let replaced = link.to_str().and_then(|path| path.strip_suffix(" (deleted)")).map(PathBuf::from);
    Ok(replaced.unwrap_or(link))
}

pub fn observe() -> Result<Difference, Error> {
    let running = running_binary()?;
    Ok(match fs::read_link(PROGRAM) {
        Ok(target) if target == running => Difference::None,
        Ok(target) => from_changes(vec![change("program", target.display(), running.display())]),
        Err(_) if Path::new(PROGRAM).exists() => from_changes(vec![change("program", "a file", running.display())]),
        Err(_) => Difference::Missing,
    })
}

pub fn apply(store: &Store, cluster: &str) -> Result<(), Error> {
    store.record_original(cluster, &format!("program:{PROGRAM}"), || Ok(OriginalState::Nothing))?;
    let path = Path::new(PROGRAM);
    if let Some(parent) = path.parent() {
        fs::create_dir_all(parent).map_err(Error::file("cannot create the directory", parent))?;
    }
    let temporary = path.with_extension("new");
    let _ = fs::remove_file(&temporary);
    let running = running_binary()?;
    fs::metadata(&running).map_err(Error::file("cannot find", &running))?;
    symlink(running, &temporary).map_err(Error::file("cannot link", &temporary))?;
    fs::rename(&temporary, path).map_err(Error::file("cannot replace", path))
}

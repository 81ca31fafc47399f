//! The shared storage on a host, whoever keeps its files: where it is mounted, and whether it can be written.
//!
//! A mount whose servers are silent stops whoever touches it, and only root can read a brick. So each has a watcher, which leaves
//! what it has seen in a file, and probes read that.

pub mod point;
pub mod writing;

use std::fs;
use std::path::Path;
use std::time::Duration;

use serde::Serialize;
use serde::de::DeserializeOwned;
use wire::storage::{WATCH, Watch};

use crate::error::Error;

/// From one look of a watcher to the next.
pub(crate) const ROUND: Duration = Duration::from_secs(1);

pub(crate) fn read<T: DeserializeOwned>(path: &Path) -> Option<T> {
    serde_json::from_slice(&fs::read(path).ok()?).ok()
}

pub(crate) fn configured<T: DeserializeOwned>(path: &Path) -> Result<T, Error> {
    read(path).ok_or_else(|| Error::Damaged(format!("{} cannot be read", path.display())))
}

pub(crate) fn told(dir: &str) -> Result<Watch, Error> {
    configured(&Path::new(dir).join(WATCH))
}

/// For the agent too, which has an account of its own.
pub(crate) fn publish(path: &str, seen: &impl Serialize) -> Result<(), Error> {
    crate::store::replace(Path::new(path), &serde_json::to_vec(seen).unwrap_or_default(), 0o644)
}

/// Whether the program was replaced since this process began. A watcher then ends, and its unit starts the new one.
pub(crate) fn superseded() -> bool {
    // An upgrade changes the link, and the previous binary stays on the host.
    static STARTED_AS: std::sync::OnceLock<Option<std::path::PathBuf>> = std::sync::OnceLock::new();
    let current = fs::read_link(wire::PROGRAM).ok();
    *STARTED_AS.get_or_init(|| current.clone()) != current
        || fs::read_link("/proc/self/exe").is_ok_and(|program| program.to_string_lossy().ends_with(" (deleted)"))
}

//! GlusterFS on a host: its brick and its mount.
//!
//! A mount whose bricks are silent stops whoever touches it, and only root can read a brick. So each has a watcher, which leaves
//! what it has seen in a file, and probes read that.

pub mod brick;
mod handles;
pub mod healing;
pub mod mount;
mod volfile;
pub mod writing;

use std::fs;
use std::path::Path;
use std::time::Duration;

use serde::Serialize;
use serde::de::DeserializeOwned;
use wire::storage::{WATCH, Watch};

use crate::error::Error;

/// From one look of a watcher to the next.
const ROUND: Duration = Duration::from_secs(1);

fn read<T: DeserializeOwned>(path: &Path) -> Option<T> {
    serde_json::from_slice(&fs::read(path).ok()?).ok()
}

fn told(dir: &str) -> Result<Watch, Error> {
    let path = Path::new(dir).join(WATCH);
    read(&path).ok_or_else(|| Error::Damaged(format!("{} cannot be read", path.display())))
}

/// For the agent too, which has an account of its own.
fn publish(path: &str, seen: &impl Serialize) -> Result<(), Error> {
    crate::store::replace(Path::new(path), &serde_json::to_vec(seen).unwrap_or_default(), 0o644)
}

/// Whether the program was replaced since this process began. A watcher then ends, and its unit starts the new one.
fn superseded() -> bool {
    fs::read_link("/proc/self/exe").is_ok_and(|program| program.to_string_lossy().ends_with(" (deleted)"))
}

/// Whether the client at this mount point is connected to a brick, by its own word.
fn connected(mount: &Path, subvolume: &str) -> Option<bool> {
    let state = fs::read_to_string(mount.join(".meta/graphs/active").join(subvolume).join("private")).ok()?;
    state.lines().find_map(|line| line.strip_prefix("connected = ")).map(|connected| connected == "1")
}

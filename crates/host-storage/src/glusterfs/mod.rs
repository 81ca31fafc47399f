//! GlusterFS on a host: its brick and its client.
//!
//! A brick's position ("place") is its index in the volume. A brick "blames" another when it records changes that the
//! other has missed.

pub mod admission;
pub mod binaries;
pub mod brick;
mod changelog;
pub mod client;
pub mod expansion;
mod gfid_links;
pub mod healing;
pub mod hosts_file;
mod isolation;
mod ledger;
mod local_state;
mod partial_rmdir;
pub mod peers;
mod pending_heals;
pub mod refill;
pub mod scrub;
mod temporary_mount;
mod withdrawal;

use std::fs;
use std::path::Path;

/// The prefix of GlusterFS's internal entries in a brick.
const INTERNAL_PREFIX: &str = ".glusterfs";

/// The client's state dump for one brick.
fn client_state(mount: &Path, subvolume: &str) -> Option<String> {
    fs::read_to_string(mount.join(".meta/graphs/active").join(subvolume).join("private")).ok()
}

/// Whether the client at this mount point reports a connection to a brick.
fn connected(mount: &Path, subvolume: &str) -> Option<bool> {
    let state = client_state(mount, subvolume)?;
    state.lines().find_map(|line| line.strip_prefix("connected = ")).map(|connected| connected == "1")
}

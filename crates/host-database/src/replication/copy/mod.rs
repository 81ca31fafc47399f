//! Clones another host's data. mariabackup copies the data on the running donor, and the agents transfer it over mutual
//! TLS. It is then prepared here and replaces the old data, which is kept.

mod donor;
mod frames;
mod logs;
mod receive;
mod retention;
mod swap;

use std::fs;
use std::net::SocketAddr;
use std::path::Path;

use failover::Position;
use host_system::Error;

pub use donor::serve_clone;
pub use logs::{LogSelection, fetch_logs};
pub use receive::receive;
pub use swap::{replace, resume_swap};

/// The directory that receives a clone. It is inside the data directory, which may be a mount point.
const INCOMING_DIR: &str = ".quorate-new";
/// Holds the data that the last clone replaced.
pub(super) const REPLACED_DIR: &str = ".quorate-old";
/// The file with a clone's GTID position. It exists until replication starts from that position.
const POSITION_FILE: &str = "quorate-copied";

/// The host that serves a clone.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Donor {
    pub host: String,
    pub address: SocketAddr,
}

/// The position of cloned data that has not replicated from a source yet.
pub fn position(data: &Path) -> Option<Position> {
    fs::read_to_string(data.join(POSITION_FILE)).ok()?.trim().parse().ok()
}

/// Deletes the clone's position file, because the server tracks its position from now on.
pub fn remove_position(data: &Path) -> Result<(), Error> {
    let path = data.join(POSITION_FILE);
    match fs::remove_file(&path) {
        Err(e) if e.kind() != std::io::ErrorKind::NotFound => Err(Error::file("removing", path)(e)),
        _ => Ok(()),
    }
}

/// The approximate size of a clone: the whole directory, except for the leftovers of other clones.
fn clone_size(directory: &Path) -> u64 {
    let Ok(entries) = fs::read_dir(directory) else { return 0 };
    let entry_size = |entry: fs::DirEntry| {
        let name = entry.file_name();
        match entry.file_type() {
            Ok(kind) if kind.is_dir() && name != INCOMING_DIR && name != REPLACED_DIR => clone_size(&entry.path()),
            Ok(kind) if kind.is_file() => entry.metadata().map_or(0, |m| m.len()),
            _ => 0,
        }
    };
    entries.flatten().map(entry_size).sum()
}

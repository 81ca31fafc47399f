//! Manages the shared storage on a host, for every backend: its mount, and whether it is writable.
//!
//! Any access to a mount with unresponsive servers blocks, and only root can read a brick. The mount and the brick
//! therefore each have a watcher, which writes its observations to a file for the probes.

pub mod ganesha;
pub mod glusterfs;
pub mod mount_point;
pub mod mount_watcher;
pub mod nfs;

use std::path::Path;

use host_system::Error;
use host_system::json_file::read_required;
use wire::storage::{WATCH_CONFIG, WatcherConfig};

fn read_config(dir: &str) -> Result<WatcherConfig, Error> {
    read_required(&Path::new(dir).join(WATCH_CONFIG))
}

//! The shared storage on a host, whoever keeps its files: where it is mounted, and whether it can be written.
//!
//! A mount whose servers are silent stops whoever touches it, and only root can read a brick. So each has a watcher, which leaves
//! what it has seen in a file, and probes read that.

pub mod ganesha;
pub mod glusterfs;
pub mod nfs;
pub mod point;
pub mod writing;

use std::path::Path;

use host_system::Error;
use host_system::json_file::configured;
use wire::storage::{WATCH, Watch};

fn told(dir: &str) -> Result<Watch, Error> {
    configured(&Path::new(dir).join(WATCH))
}

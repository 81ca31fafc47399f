//! This host's marker of a paused database failover. With replication, the record in etcd takes precedence.

use std::path::{Path, PathBuf};

use wire::STATE_DIR;
use wire::database::pause::{FILE, Pause};

use crate::json_file;

pub fn path() -> PathBuf {
    Path::new(STATE_DIR).join(FILE)
}

/// Needs no privileges.
pub fn current() -> Option<Pause> {
    json_file::read(path())
}

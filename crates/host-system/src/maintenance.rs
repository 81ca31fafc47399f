//! The hosts in maintenance, as last recorded on this host.

use std::path::Path;

use wire::STATE_DIR;
use wire::maintenance::{FILE, Maintenance};

use crate::json_file;

/// The list that was noted here last.
pub fn maintained() -> Maintenance {
    json_file::read(Path::new(STATE_DIR).join(FILE)).unwrap_or_default()
}

//! The hosts in maintenance, as last recorded on this host.

use std::fs;
use std::path::Path;

use wire::STATE_DIR;
use wire::maintenance::{FILE, Maintenance};

/// The list that was noted here last.
pub fn maintained() -> Maintenance {
    let text = fs::read(Path::new(STATE_DIR).join(FILE)).unwrap_or_default();
    serde_json::from_slice(&text).unwrap_or_default()
}

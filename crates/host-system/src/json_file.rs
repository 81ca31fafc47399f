//! Small JSON files through which processes on a host share settings and status.

use std::fs;
use std::path::Path;

use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::Error;

pub fn read<T: DeserializeOwned>(path: impl AsRef<Path>) -> Option<T> {
    serde_json::from_slice(&fs::read(path).ok()?).ok()
}

pub fn read_required<T: DeserializeOwned>(path: &Path) -> Result<T, Error> {
    read(path).ok_or_else(|| Error::Other(format!("{} cannot be read", path.display())))
}

/// Writes a world-readable file, because the agent runs under its own account.
pub fn publish(path: impl AsRef<Path>, value: &impl Serialize) -> Result<(), Error> {
    crate::store::replace(path.as_ref(), &serde_json::to_vec(value).unwrap_or_default(), 0o644)
}

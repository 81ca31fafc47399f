//! Loads the daemons' configuration files.

use std::path::Path;

use crate::Error;

pub fn load<C: for<'de> serde::Deserialize<'de>>(path: &Path) -> Result<C, Error> {
    let bytes = std::fs::read(path).map_err(|source| Error::Read { path: path.to_owned(), source })?;
    serde_json::from_slice(&bytes).map_err(|source| Error::InvalidConfig { path: path.to_owned(), source })
}

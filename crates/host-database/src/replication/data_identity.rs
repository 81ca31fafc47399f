//! The data directory's identity. A recreated directory gets a new one.

use std::fs;
use std::path::Path;

use host_system::Error;
use wire::database::replication::DATA_FILE;

use super::instance;

/// Every MariaDB data directory has this schema.
const SYSTEM_SCHEMA: &str = "mysql";

/// Returns the data's identity, and assigns one if necessary. `None` if there is no data.
pub fn identity(data: &Path) -> Option<String> {
    match fs::read_to_string(data.join(DATA_FILE)) {
        Ok(identity) if !identity.trim().is_empty() => Some(identity.trim().to_owned()),
        Ok(_) | Err(_) if data.join(SYSTEM_SCHEMA).is_dir() => assign(data).ok(),
        Ok(_) | Err(_) => None,
    }
}

/// Gives the directory a new identity, and writes it durably.
pub fn assign(data: &Path) -> Result<String, Error> {
    let identity = instance::random_hex()?;
    let path = data.join(DATA_FILE);
    atomic_file::write(&path, identity.as_bytes(), atomic_file::DEFAULT_MODE).map_err(Error::file("writing", &path))?;
    Ok(identity)
}

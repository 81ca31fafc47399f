//! A replica's instance ID. While the ID is unchanged, the server still has every write that it has acknowledged.
//!
//! The ID is systemd's invocation ID, which identifies the process, and a random suffix. The suffix changes before any
//! operation that may discard the relay log.

use std::path::Path;
use std::{fs, io};

use host_system::Error;

use super::RUN_DIR;

const FILE: &str = "mariadb-instance";

/// The current instance ID. `None` while no process of the unit is known.
pub fn current_id(unit: &str) -> Option<String> {
    let invocation = host_system::systemd::invocation(unit)?;
    let suffix = fs::read_to_string(Path::new(RUN_DIR).join(FILE)).unwrap_or_default();
    Some(format_id(&invocation.to_string_lossy(), suffix.trim()))
}

fn format_id(invocation: &str, suffix: &str) -> String {
    if suffix.is_empty() { invocation.to_owned() } else { format!("{invocation}-{suffix}") }
}

/// Starts a new instance. Returns the previous suffix, for [`restore`] if the relay log turns out to be intact.
pub fn renew() -> Result<String, Error> {
    let path = Path::new(RUN_DIR).join(FILE);
    let before = fs::read_to_string(&path).unwrap_or_default();
    write_suffix(&random_hex()?)?;
    Ok(before)
}

/// Restores the instance that [`renew`] ended.
pub fn restore(before: &str) -> Result<(), Error> {
    write_suffix(before.trim())
}

fn write_suffix(suffix: &str) -> Result<(), Error> {
    let path = Path::new(RUN_DIR).join(FILE);
    fs::create_dir_all(RUN_DIR)
        .and_then(|()| atomic_file::write_unsynced(&path, suffix.as_bytes(), atomic_file::DEFAULT_MODE))
        .map_err(Error::file("writing", path))
}

/// 64 random bits in hexadecimal.
pub fn random_hex() -> Result<String, Error> {
    let mut bytes = [0u8; 8];
    let read = rustix::rand::getrandom(&mut bytes, rustix::rand::GetRandomFlags::empty());
    read.map_err(|e| Error::file("reading random bytes for", FILE)(io::Error::from(e)))?;
    Ok(host_system::store::hex(&bytes))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_instance_id_has_the_invocation_and_a_suffix() {
        assert_eq!(format_id("0a1b", ""), "0a1b");
        assert_eq!(format_id("0a1b", "77"), "0a1b-77");
        assert_ne!(random_hex().unwrap(), random_hex().unwrap());
    }
}

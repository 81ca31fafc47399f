//! Whether a replica reaches its source directly or through the relay forwarder, and which host that source is.
//!
//! A forwarded replica's `MASTER_HOST` is the forwarder, so the source is recorded in the data directory.

use std::collections::BTreeMap;
use std::fs;
use std::net::SocketAddr;
use std::path::Path;

use components::{RELAY_FORWARDER_ADDRESS as FORWARDER, RELAY_FORWARDER_UNIT};
use host_system::sockets::{LISTEN, sockets_on_port};
use host_system::{Error, processes, procfs, store};

use crate::mariadb::{Session, SessionError};

const SOURCE_FILE: &str = "quorate-relay-source";

/// A row of `SHOW SLAVE STATUS`.
type ReplicaStatus = BTreeMap<String, String>;

/// Whether the forwarder runs, and speaks the servers' TLS. Otherwise the replica connects directly and flushes every
/// event, which is slower but as safe. All members have the same TLS settings.
pub(super) fn can_forward(session: &mut Session) -> Result<bool, SessionError> {
    let has_usual_tls = "SELECT IFNULL(@@ssl_cipher, '') = '' AND @@tls_version REGEXP '1[.][23]'";
    Ok(is_forwarder_listening() && session.first(has_usual_tls)? == Some(true))
}

/// Points the forwarder at `source`, and returns its address. Replication must be stopped.
pub(super) fn forward_to(data: &Path, source: SocketAddr) -> Result<SocketAddr, Error> {
    store::replace(&data.join(SOURCE_FILE), source.to_string().as_bytes(), 0o644).map(|()| FORWARDER)
}

/// The source to which the forwarder connects.
pub fn forwarded_source(data: &Path) -> Option<SocketAddr> {
    fs::read_to_string(data.join(SOURCE_FILE)).ok()?.parse().ok()
}

/// Records that the replica connects to its source directly.
pub(super) fn clear_forwarded_source(data: &Path) -> Result<(), Error> {
    store::remove_if_present(&data.join(SOURCE_FILE))
}

/// False if another program has the port. During a restart, systemd (PID 1) holds the forwarder's socket.
pub(super) fn is_forwarder_listening() -> bool {
    let listening = sockets_on_port(LISTEN, FORWARDER.port());
    let mut own = processes::pids(RELAY_FORWARDER_UNIT).into_iter().chain([1]).flat_map(procfs::open_sockets);
    !listening.is_empty() && own.any(|(_, inode)| listening.iter().any(|socket| socket.inode == inode))
}

pub(super) fn is_forwarded(status: &ReplicaStatus) -> bool {
    connects_to(status) == Some(FORWARDER)
}

/// The address of the replica's source, with or without the forwarder.
pub(super) fn source(status: &ReplicaStatus, data: &Path) -> Option<SocketAddr> {
    if is_forwarded(status) { forwarded_source(data) } else { connects_to(status) }
}

fn connects_to(status: &ReplicaStatus) -> Option<SocketAddr> {
    Some(SocketAddr::new(status.get("master_host")?.parse().ok()?, status.get("master_port")?.parse().ok()?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_recorded_source_counts_only_for_a_forwarded_replica() {
        let data = tempfile::tempdir().unwrap();
        let source_of = |address: SocketAddr| {
            let fields = [("master_host", address.ip().to_string()), ("master_port", address.port().to_string())];
            source(&fields.map(|(name, value)| (name.to_owned(), value)).into(), data.path())
        };
        assert_eq!(source_of(FORWARDER), None);
        fs::write(data.path().join(SOURCE_FILE), "[fd00::2]:3307").unwrap();
        assert_eq!(source_of(FORWARDER), "[fd00::2]:3307".parse().ok());
        let direct = "10.0.0.3:3307".parse().unwrap();
        assert_eq!(source_of(direct), Some(direct));
    }
}

//! Deletes this host's etcd keys for a singleton service, which unfences the host. Normally the lease controller does
//! that. If there is none, as on a reinstalled host, the fence daemon or the mount watcher does.

use failover::singleton::{Key, Records};
use host_etcd::{Change, Compare, EtcdError, Range, Txn};
use host_system::processes;
use wire::singleton::{MOUNT_FENCE_CONFIG, lease_controller_unit};

use super::server::Unit;
use super::{EtcdConnection, records};

/// Call this only after verifying that the server has stopped.
pub(super) fn release(connection: &mut EtcdConnection, service: &str, current: &Records) -> Result<(), EtcdError> {
    let host = &connection.site.host;
    let mut keys = vec![(Key::Running(host), Some(current.running.get(host).map_or(0, |runs| runs.revision)))];
    if let Some(holder) = current.holder.as_ref().filter(|holder| holder.host == *host) {
        keys.extend([(Key::Lease, Some(holder.revision)), (Key::Serving, None)]);
    }
    // A delayed request must not delete the keys of a later term.
    let unchanged = |(key, revision): &(Key<'_>, Option<u64>)| {
        Some(Compare::Modified { key: key.path(service), revision: (*revision)? })
    };
    let txn = Txn {
        compares: keys.iter().filter_map(unchanged).collect(),
        changes: keys.iter().map(|(key, _)| Change::Delete { key: key.path(service) }).collect(),
    };
    connection.request(|etcd, deadline| etcd.txn(&txn, deadline)).map(drop)
}

/// Releases the services that have no lease, lease controller or server on this host.
pub(super) fn release_abandoned(connection: &mut EtcdConnection, range: &Range) -> Result<(), EtcdError> {
    let host = connection.site.host.clone();
    for service in connection.site.services.clone() {
        let current = records(&service, range);
        let Some((_, runs)) = current.hosts_to_fence().find(|(fenced, _)| **fenced == host) else { continue };
        // A frozen lease controller may be about to start the server.
        if !processes::has_processes(&lease_controller_unit(&service)) && Unit::new(&service, &runs.unit).has_exited() {
            tracing::info!(service, "the service has stopped on this host; releasing it on the bricks");
            release(connection, &service, &current)?;
        }
    }
    Ok(())
}

/// Releases abandoned services. The mount watcher calls it while writes to the shared storage fail.
pub fn try_release_abandoned() {
    if let Ok(mut connection) = EtcdConnection::new(MOUNT_FENCE_CONFIG.into()) {
        // The caller retries for as long as the mount fails.
        let _ = connection.range().and_then(|range| release_abandoned(&mut connection, &range));
    }
}

/// Releases the keys of a lease controller that was stopped too early to do so, which avoids needless fencing.
pub(super) fn release_after_controller_exit(service: &str) {
    if let Ok(mut connection) = EtcdConnection::new(MOUNT_FENCE_CONFIG.into()) {
        let _ = connection.range().and_then(|range| release(&mut connection, service, &records(service, &range)));
    }
}

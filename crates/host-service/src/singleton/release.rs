//! Deletes this host's keys, which lifts its fence. Normally the lease controller does that. If there is none, as on a
//! reinstalled host, the fence daemon or the mount watcher does.

use failover::singleton::{Key, Records};
use host_etcd::{Change, Compare, EtcdError, Range, Txn};
use host_system::processes;
use wire::singleton::{SITE, lease_controller_unit};

use super::server::Unit;
use super::{EtcdConnection, records};

/// Call this only after verifying that the server has stopped.
pub(super) fn release(link: &mut EtcdConnection, service: &str, seen: &Records) -> Result<(), EtcdError> {
    let host = &link.site.host;
    let mut keys = vec![(Key::Runs(host), Some(seen.runs.get(host).map_or(0, |runs| runs.revision)))];
    if let Some(holder) = seen.holder.as_ref().filter(|holder| holder.host == *host) {
        keys.extend([(Key::Lease, Some(holder.revision)), (Key::Serves, None)]);
    }
    // A delayed request must not delete the keys of a later term.
    let same = |(key, revision): &(Key<'_>, Option<u64>)| {
        Some(Compare::Modified { key: key.path(service), revision: (*revision)? })
    };
    let txn = Txn {
        compares: keys.iter().filter_map(same).collect(),
        changes: keys.iter().map(|(key, _)| Change::Delete { key: key.path(service) }).collect(),
    };
    link.request(|etcd, deadline| etcd.txn(&txn, deadline)).map(drop)
}

/// Releases the services that have no lease, lease controller or server on this host.
pub(super) fn release_abandoned(link: &mut EtcdConnection, range: &Range) -> Result<(), EtcdError> {
    let host = link.site.host.clone();
    for service in link.site.services.clone() {
        let seen = records(&service, range);
        let Some((_, runs)) = seen.to_fence().find(|(fenced, _)| **fenced == host) else { continue };
        // A frozen lease controller may be about to start the server.
        if !processes::runs(&lease_controller_unit(&service)) && Unit::new(&service, &runs.unit).is_gone() {
            tracing::info!(service, "the service has stopped on this host; releasing it on the bricks");
            release(link, &service, &seen)?;
        }
    }
    Ok(())
}

/// Releases abandoned services when the shared mount cannot write.
pub fn abandoned() {
    if let Ok(mut link) = EtcdConnection::new(SITE.into()) {
        // The caller retries for as long as the mount fails.
        let _ = link.range().and_then(|range| release_abandoned(&mut link, &range));
    }
}

/// For a lease controller that was stopped before it could release. Otherwise the host would be fenced needlessly.
pub(super) fn release_after_controller_exit(service: &str) {
    if let Ok(mut link) = EtcdConnection::new(SITE.into()) {
        let _ = link.range().and_then(|range| release(&mut link, service, &records(service, &range)));
    }
}

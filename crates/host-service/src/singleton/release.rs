//! Taking this host's keys back, which lifts its fence. Its keeper does that; and where there is none any more, such as on a host
//! that was installed again, whoever finds the bricks shut.

use failover::singleton::{Key, Records};
use host_etcd::{Change, Compare, Range, Trouble, Txn};
use host_system::processes;
use wire::singleton::{SITE, keeper};

use super::server::Unit;
use super::{Link, records};

/// Only after the server was seen to have ended.
pub(super) fn release(link: &mut Link, service: &str, seen: &Records) -> Result<(), Trouble> {
    let host = &link.site.host;
    let mut keys = vec![(Key::Runs(host), Some(seen.runs.get(host).map_or(0, |runs| runs.revision)))];
    if let Some(holder) = seen.holder.as_ref().filter(|holder| holder.host == *host) {
        keys.extend([(Key::Lease, Some(holder.revision)), (Key::Serves, None)]);
    }
    // One that arrives late must not remove the keys of a later term.
    let same = |(key, revision): &(Key<'_>, Option<u64>)| {
        Some(Compare::Modified { key: key.of(service), revision: (*revision)? })
    };
    let txn = Txn {
        compares: keys.iter().filter_map(same).collect(),
        changes: keys.iter().map(|(key, _)| Change::Delete { key: key.of(service) }).collect(),
    };
    link.ask(|etcd, deadline| etcd.txn(&txn, deadline)).map(drop)
}

/// Of the services that have neither a lease, a keeper nor a server here.
pub(super) fn of_abandoned(link: &mut Link, range: &Range) -> Result<(), Trouble> {
    let host = link.site.host.clone();
    for service in link.site.services.clone() {
        let seen = records(&service, range);
        let Some((_, runs)) = seen.to_fence().find(|(fenced, _)| **fenced == host) else { continue };
        // A keeper that is frozen may be about to start it.
        if !processes::runs(&keeper(&service)) && Unit::new(&service, &runs.unit).is_gone() {
            tracing::info!(service, "the service has stopped on this host; releasing it on the bricks");
            release(link, &service, &seen)?;
        }
    }
    Ok(())
}

/// The same for a mount that cannot write.
pub fn abandoned() {
    if let Ok(mut link) = Link::new(SITE.into()) {
        // It is tried for as long as the mount fails.
        let _ = link.range().and_then(|range| of_abandoned(&mut link, &range));
    }
}

/// For a keeper that was ended before it could: the host would be fenced for nothing.
pub(super) fn after_keeper(service: &str) {
    if let Ok(mut link) = Link::new(SITE.into()) {
        let _ = link.range().and_then(|range| release(&mut link, service, &records(service, &range)));
    }
}

//! Whether this host's network is impaired. The queries can take a second, too long for the loop that renews the lease.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;
use std::time::Duration;

use components::SingletonConfig;
use host_system::json_file::read;
use host_system::network_quality;
use wire::singleton::MOUNT_FENCE_CONFIG;

const INTERVAL: Duration = Duration::from_secs(1);
/// Rounds without a report after which the last result expires. A faulty link loses many of the peers' reports.
const MAX_UNANSWERED: u32 = 10;

/// Starts a thread that keeps the result current.
pub(super) fn watch() -> Arc<AtomicBool> {
    let is_impaired = Arc::new(AtomicBool::new(false));
    let shared = Arc::clone(&is_impaired);
    thread::spawn(move || {
        let mut unanswered = 0_u32;
        loop {
            let report = read::<SingletonConfig>(MOUNT_FENCE_CONFIG).and_then(|site| {
                let etcd = site.etcd.endpoints.iter().map(std::net::SocketAddr::ip);
                let peers =
                    || site.addresses.values().copied().chain(etcd).collect::<BTreeSet<_>>().into_iter().collect();
                network_quality::own_link_report(&site.host, peers)
            });
            unanswered = if report.is_some() { 0 } else { unanswered.saturating_add(1) };
            if report.is_some() || unanswered > MAX_UNANSWERED {
                shared.store(report.is_some_and(|report| report.own_impairment().is_some()), Ordering::Relaxed);
            }
            thread::sleep(INTERVAL);
        }
    });
    is_impaired
}

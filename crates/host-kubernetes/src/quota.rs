//! Probes the quota usage of Kubernetes' etcd, from the local member's metrics.

use std::net::SocketAddr;
use std::sync::{Mutex, PoisonError};
use std::time::{Duration, Instant};

use net::http;
use net::probes::{PROBE_TIMEOUT, ProbeResult};
use wire::Note;
use wire::kubernetes::{ETCD_QUOTA, ETCD_QUOTA_WARNING_PERCENT, ETCD_SIZE};

/// The metrics have more than a thousand lines, so the agent does not fetch them in every round.
const CACHE_TTL: Duration = Duration::from_secs(20);

static LAST: Mutex<Option<(Instant, ProbeResult)>> = Mutex::new(None);

/// Warns if the database nears its quota. Passes if the member is unresponsive, which another probe reports.
pub(super) fn probe(address: SocketAddr) -> ProbeResult {
    let mut last = LAST.lock().unwrap_or_else(PoisonError::into_inner);
    if last.as_ref().is_none_or(|(fetched_at, _)| fetched_at.elapsed() >= CACHE_TTL) {
        let response = http::client(http::direct_config(PROBE_TIMEOUT / 2).build())
            .get(format!("http://{address}/metrics"))
            .call();
        let page = response.and_then(|mut reply| reply.body_mut().read_to_string()).unwrap_or_default();
        *last = Some((Instant::now(), evaluate(&page).unwrap_or_else(ProbeResult::passed)));
    }
    last.as_ref().map_or_else(ProbeResult::passed, |(_, seen)| seen.clone())
}

fn evaluate(page: &str) -> Option<ProbeResult> {
    // Large values use scientific notation.
    let metric = |name: &str| {
        let value: f64 = page.lines().find_map(|line| line.strip_prefix(name)?.strip_prefix(' '))?.parse().ok()?;
        format!("{value:.0}").parse::<u64>().ok()
    };
    let (size, quota) = (metric("etcd_mvcc_db_total_size_in_bytes")?, metric("etcd_server_quota_backend_bytes")?);
    let note = || Note::new("kubernetes-quota").with("size", size >> 20).with("quota", quota >> 20);
    let seen =
        ProbeResult { note: (size >= quota / 100 * ETCD_QUOTA_WARNING_PERCENT).then(note), ..ProbeResult::passed() };
    Some(seen.with_reading(ETCD_SIZE, size).with_reading(ETCD_QUOTA, quota))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn etcd_size_warning_appears_before_the_quota_is_reached() {
        let result_for = |size: &str| {
            let page = format!(
                "# HELP etcd_server_quota_backend_bytes Current\netcd_mvcc_db_total_size_in_bytes {size}\n\
                 etcd_mvcc_db_total_size_in_use_in_bytes 1\netcd_server_quota_backend_bytes 4.294967296e+09\n"
            );
            evaluate(&page)
                .map(|seen| (seen.ok, seen.readings[ETCD_SIZE].clone(), seen.note.map(|note| note.to_string())))
        };
        assert_eq!(result_for("20480"), Some((true, "20480".to_owned(), None)));
        let note = Some("kubernetes-quota quota=4096 size=3337".to_owned());
        assert_eq!((result_for("3.5e+09"), result_for("NaN")), (Some((true, "3500000000".to_owned(), note)), None));
    }
}

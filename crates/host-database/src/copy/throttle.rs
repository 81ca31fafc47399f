//! Paces writes on a primary, so that its replicas stay ready for a quick failover.

use std::net::SocketAddr;
use std::sync::Mutex;
use std::thread::sleep;
use std::time::{Duration, Instant};

use serde::Deserialize;

use super::lock;
use crate::agent;

const CHECK_INTERVAL: Duration = Duration::from_secs(1);
const POLL_INTERVAL: Duration = Duration::from_millis(250);
/// Half of the lag at which a replica stops serving reads.
const MAX_LAG_MS: u64 = 5_000;
/// A replica that is unreachable, or lags for another reason, must not stop the import.
const MAX_WAIT: Duration = Duration::from_secs(60);
const SKIP_REPLICA_DURATION: Duration = Duration::from_secs(60);

/// The agent of each replica, and when to query it next. Empty unless the database uses replication.
pub(super) struct Throttle(Mutex<Vec<(SocketAddr, Instant)>>);

impl Throttle {
    pub fn for_host(host: &str) -> Self {
        let hosts = agent::replication().into_iter().flat_map(|replication| replication.addresses);
        let agents = hosts.filter(|(name, _)| name != host).map(|(_, ip)| SocketAddr::new(ip, wire::AGENT_PORT));
        // A short copy, such as an import's cutover, never waits.
        let first = Instant::now() + Duration::from_millis(MAX_LAG_MS);
        Self(Mutex::new(agents.map(|agent| (agent, first)).collect()))
    }

    /// Blocks all threads while a replica lags.
    pub fn wait(&self, is_cancelled: impl Fn() -> bool) {
        for (agent, due) in lock(&self.0).iter_mut().filter(|(_, due)| *due <= Instant::now()) {
            let started = Instant::now();
            let pause = loop {
                match lag_ms(*agent) {
                    Some(lag) if lag <= MAX_LAG_MS || is_cancelled() => break CHECK_INTERVAL,
                    Some(_) if started.elapsed() < MAX_WAIT => sleep(POLL_INTERVAL),
                    _ => break SKIP_REPLICA_DURATION,
                }
            };
            *due = Instant::now() + pause;
        }
    }
}

/// `None` unless the host is a running replica.
fn lag_ms(agent: SocketAddr) -> Option<u64> {
    #[derive(Deserialize)]
    #[serde(rename_all = "camelCase")]
    struct ReplicaReply {
        lag_ms: Option<u64>,
    }
    let body = net::probes::http::body(agent, &format!("/replica?max_lag={}", u32::MAX))?;
    serde_json::from_str::<ReplicaReply>(&body).ok()?.lag_ms
}

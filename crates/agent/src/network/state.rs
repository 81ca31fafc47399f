//! The measurements of network quality, shared with the agent's other threads.

use std::collections::BTreeMap;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use host_etcd::EndpointPreference;
use host_system::clock;
use wire::network::NetworkReport;

use super::path::Path;

/// How long a peer's report of being able to take over is valid. An impaired host may fail to fetch most reports.
pub(super) const MAX_FITNESS_AGE: Duration = Duration::from_secs(12);
/// Longer than two holders of a virtual IP need to notice each other after a partition.
const RECONNECT_DELAY: Duration = Duration::from_secs(2);

#[derive(Default)]
pub(crate) struct Network {
    state: Mutex<State>,
    etcd: EndpointPreference,
}

#[derive(Default)]
pub(super) struct State {
    pub(super) paths: BTreeMap<String, Path>,
    /// Each peer's last report, and when it arrived.
    pub(super) received: BTreeMap<String, (NetworkReport, Duration)>,
    pub(super) own_report: NetworkReport,
    pub(super) majority_since: Option<Duration>,
}

impl State {
    pub(super) fn path(&mut self, peer: &str) -> &mut Path {
        self.paths.entry(peer.to_owned()).or_default()
    }

    pub(super) fn reports(&self, max_age: Duration) -> impl Iterator<Item = &NetworkReport> {
        self.received.values().filter(move |(_, at)| clock::now() <= *at + max_age).map(|(report, _)| report)
    }

    /// The healthy peers that could take over a role.
    pub(super) fn fit_peers(&self, role: &str) -> Vec<String> {
        let is_fit =
            |peer: &&NetworkReport| peer.fit.contains(role) && !self.own_report.impaired.contains_key(&peer.host);
        self.reports(MAX_FITNESS_AGE).filter(is_fit).map(|peer| peer.host.clone()).collect()
    }
}

impl Network {
    pub(super) fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(crate) fn report(&self) -> NetworkReport {
        self.lock().own_report.clone()
    }

    pub(crate) fn is_impaired(&self) -> bool {
        self.lock().own_report.own_impairment().is_some()
    }

    /// If this host is impaired, the healthy hosts that could take over a role.
    pub(crate) fn successors(&self, role: &str) -> Vec<String> {
        if self.is_impaired() { self.lock().fit_peers(role) } else { vec![] }
    }

    /// Whether this host reaches a majority of the measured hosts, and has not just returned from a partition.
    pub(crate) fn reaches_majority(&self) -> bool {
        self.lock().majority_since.is_some_and(|since| clock::now() >= since + RECONNECT_DELAY)
    }

    /// The endpoint order for this agent's etcd clients, in which impaired peers come last.
    pub(crate) fn etcd_endpoints(&self) -> EndpointPreference {
        self.etcd.clone()
    }
}

//! Collects the facts that preflight judges, outside a run.

use std::collections::BTreeMap;
use std::time::Duration;

use model::{Cluster, Host, HostName};
use planner::preflight;
use runner::Fleet;
use secret::Secret;
use wire::{FactQuery, Facts};

/// Queries that listen to the network take more than a second.
pub const LIMIT: Duration = Duration::from_secs(20);

/// The hosts' answers to preflight's questions and to some more, and by how many milliseconds each one's clock is ahead.
pub async fn ask_hosts(
    cluster: &Cluster,
    fleet: &mut Fleet,
    passwords: &BTreeMap<String, Secret>,
    besides: impl Fn(&Host) -> Vec<FactQuery>,
) -> (BTreeMap<HostName, Facts>, BTreeMap<HostName, i64>) {
    // Clocks first: the slow questions of the second round would blur the measurement.
    let clocks = runner::observe::facts(cluster, fleet, LIMIT, |_| vec![]).await.skew_ms;
    let queries = |host: &Host| {
        let queries = preflight::queries(cluster, host).into_iter().chain(besides(host));
        queries.map(|query| runner::secrets::fill_query(query, passwords)).collect()
    };
    (runner::observe::facts(cluster, fleet, LIMIT, queries).await.facts, clocks)
}

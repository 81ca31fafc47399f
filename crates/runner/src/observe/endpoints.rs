//! Probes the cluster's endpoints from the operator's machine, as a client would.

use model::Cluster;
use net::probes::{NETWORK_PROBER, ProbeScheduler};
use wire::{Probe, ProbeReport};

/// Tries every published port, with the probes that the hosts use.
pub async fn probe_endpoints(cluster: &Cluster) -> Vec<ProbeReport> {
    let published = components::published(cluster).into_iter().map(|p| p.probe);
    let probes: Vec<Probe> =
        published.chain(components::external_balancer::backend_probes_from(cluster, None)).collect();
    // If the task fails, there are no reports from this machine, and only those of the hosts count.
    tokio::task::spawn_blocking(move || ProbeScheduler::new(NETWORK_PROBER, &probes).run()).await.unwrap_or_default()
}

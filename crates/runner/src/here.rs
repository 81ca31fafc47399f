//! What clients would find from this machine.

use model::Cluster;
use net::probes::{NETWORK, Rounds};
use wire::{Probe, ProbeReport};

/// Tries every published port, with the probes that the hosts use.
pub async fn tried(cluster: &Cluster) -> Vec<ProbeReport> {
    let published = components::published(cluster).into_iter().map(|p| p.probe);
    let probes: Vec<Probe> = published.chain(components::external_balancer::doors_from(cluster, None)).collect();
    // Without an answer nothing is said of this machine, and the hosts' word stands.
    tokio::task::spawn_blocking(move || Rounds::new(NETWORK, &probes).run()).await.unwrap_or_default()
}

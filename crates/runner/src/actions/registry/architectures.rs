//! Compares the architectures of the hosts with those of a bundle.

use std::collections::BTreeMap;

use bundle::Bundle;
use components::registry::{ArchitectureGaps, architecture_gaps};
use model::{Cluster, HostName};
use wire::registry::Generation;
use wire::{Architecture, Facts, Note};

use super::hosts::QUERY_TIMEOUT;
use super::push::catalogue_of;
use crate::Fleet;
use crate::connection::{call, fleet};

/// Checks a bundle that is about to be pushed. Returns a warning if it lacks only container images, which few sites run
/// on every host.
///
/// # Errors
/// If the bundle has packages or Kubernetes binaries, but none for a reachable host that would fetch them.
pub async fn check_architectures(cluster: &Cluster, fleet: &Fleet, bundle: &Bundle) -> Result<Option<Note>, Note> {
    let facts = fleet::successes(fleet::call_each(&fleet.links, QUERY_TIMEOUT, |_| Some(call::facts(vec![]))).await);
    let gaps = architecture_gaps(cluster, &bundle.catalogue, &bundle.platforms, &architectures(&facts));
    gaps.binaries.or(gaps.packages).map_or(Ok(gaps.images), Err)
}

/// The architectures of new hosts that the served bundle lacks.
pub(crate) async fn served_architecture_gaps(
    cluster: &Cluster,
    fleet: &Fleet,
    facts: &BTreeMap<HostName, Facts>,
    new_hosts: &[HostName],
) -> ArchitectureGaps {
    let pair: Vec<_> = cluster.bootstrap_hosts().into_iter().map(|host| host.name.clone()).collect();
    let states =
        fleet::call_each(&fleet.links, QUERY_TIMEOUT, |host| pair.contains(host).then(call::registry_state)).await;
    let served = states.into_values().filter_map(|state| state.ok()?.generation).max_by_key(Generation::rank);
    let Some(served) = served else { return ArchitectureGaps::default() };
    let catalogue = catalogue_of(cluster, fleet, &served).await.unwrap_or_default();
    let mut hosts = architectures(facts);
    hosts.retain(|host, _| new_hosts.contains(host));
    architecture_gaps(cluster, &catalogue, &[], &hosts)
}

fn architectures(facts: &BTreeMap<HostName, Facts>) -> BTreeMap<HostName, Architecture> {
    facts.iter().map(|(host, facts)| (host.clone(), facts.architecture)).collect()
}

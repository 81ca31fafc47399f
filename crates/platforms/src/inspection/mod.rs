//! Checks an installed platform from its users' perspective, and finds settings that depend on a single host.
//!
//! Hosts are queried in two rounds: first for what is installed, and then, with the tools found, for its health. A
//! platform that is not installed yields no checks.

mod bootstrap;
mod check;
mod coredns;
mod grctl;
mod health_pages;
mod kubernetes;
pub mod region;
mod single_host;

use model::{Cluster, Host};
use wire::FactQuery;

use crate::component::ClusterFacts;

pub use super::installer::platform;
pub use check::{Check, Impairment};
pub(super) use kubernetes::{KUBECONFIGS, KUBECTL_PATHS};

/// Whether the cluster may have anything to inspect.
pub fn applies_to(cluster: &Cluster) -> bool {
    platform(cluster).is_some() || (cluster.kubernetes.is_some() && coredns::bootstrap_name(cluster).is_some())
}

/// The first round of queries: what is installed.
pub fn discovery_queries(cluster: &Cluster, host: &Host) -> Vec<FactQuery> {
    [
        kubernetes::discovery_queries(cluster, host),
        grctl::discovery_queries(cluster, host),
        single_host::discovery_queries(cluster, host),
    ]
    .concat()
}

/// The second round of queries, based on all hosts' answers to the first.
pub fn queries(view: ClusterFacts<'_>, host: &Host) -> Vec<FactQuery> {
    let builders = [
        kubernetes::queries,
        grctl::queries,
        single_host::queries,
        health_pages::queries,
        bootstrap::queries,
        coredns::queries,
    ];
    builders.iter().flat_map(|queries| queries(view, host)).collect()
}

/// Evaluates the answers to both rounds.
pub fn checks(view: ClusterFacts<'_>) -> Vec<Check> {
    let installed = is_installed(view);
    let sources = health_pages::check_bootstrap(view);
    let name = sources.as_ref().and_then(|_| bootstrap::check(view));
    let checks = [
        kubernetes::check_api(view),
        kubernetes::check_nodes(view),
        grctl::check(view),
        health_pages::check(view, installed),
        sources,
        name,
        coredns::check(view),
    ];
    checks.into_iter().chain([single_host::check(view).filter(|_| installed)]).flatten().collect()
}

/// Whether the installer has deployed its own Kubernetes, or a console on Quorate's.
pub fn is_installed(view: ClusterFacts<'_>) -> bool {
    kubernetes::is_installed(view)
}

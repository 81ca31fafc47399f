//! An installed platform, looked at as its users do, and what of it still hangs on one host.
//!
//! Hosts are asked twice: what is there, and then, with the programs that were found, how it is. A platform that is not
//! installed gives no check at all.

mod bootstrap;
mod check;
mod coredns;
mod grctl;
mod kubernetes;
mod pages;
pub mod region;
mod tied;

use model::{Cluster, Host};
use wire::FactQuery;

use crate::component::ClusterFacts;

pub use super::installer::platform;
pub use check::{Check, Impairment};
pub(super) use kubernetes::{ACCESS, KUBECTL};

/// Whether there may be anything to look at.
pub fn is_wanted(cluster: &Cluster) -> bool {
    platform(cluster).is_some() || (cluster.kubernetes.is_some() && coredns::name(cluster).is_some())
}

/// What a host is asked first.
pub fn present(cluster: &Cluster, host: &Host) -> Vec<FactQuery> {
    [kubernetes::present(cluster, host), grctl::present(cluster, host), tied::present(cluster, host)].concat()
}

/// What it is asked when all have answered that.
pub fn queries(view: ClusterFacts<'_>, host: &Host) -> Vec<FactQuery> {
    let asked =
        [kubernetes::queries, grctl::queries, tied::queries, pages::queries, bootstrap::queries, coredns::queries];
    asked.iter().flat_map(|queries| queries(view, host)).collect()
}

/// What the answers to both show.
pub fn checks(view: ClusterFacts<'_>) -> Vec<Check> {
    let installed = is_installed(view);
    let sources = pages::of_bootstrap(view);
    let name = sources.as_ref().and_then(|_| bootstrap::check(view));
    let checks = [
        kubernetes::api(view),
        kubernetes::nodes(view),
        grctl::check(view),
        pages::check(view, installed),
        sources,
        name,
        coredns::check(view),
    ];
    checks.into_iter().chain([tied::check(view).filter(|_| installed)]).flatten().collect()
}

/// Whether its installer has left a Kubernetes, or a console on Quorate's.
pub fn is_installed(view: ClusterFacts<'_>) -> bool {
    kubernetes::is_installed(view)
}

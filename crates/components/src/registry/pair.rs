//! The bootstrap pair's name and settings, for its servers and its clients.

use model::Cluster;
use wire::{Resource, query};

use crate::component::HostFacts;
use crate::shared::addresses;

pub use addresses::pair_service as service;

pub(super) fn accepts_uploads(cluster: &Cluster) -> bool {
    cluster.bootstrap.as_ref().is_some_and(|pair| pair.uploads)
}

/// The prefix under which the pair stores a registry's images. A repository name cannot contain a colon.
pub fn repository_prefix(registry: &str) -> String {
    registry.replace(':', "-")
}

/// Disables a package's own unit, unless it is running.
pub(super) fn disable_if_inactive(at: HostFacts<'_>, unit: &str) -> Option<Resource> {
    let runs = at.fact(&query::unit(unit)).is_some_and(|unit| unit.active == "active");
    (!runs).then(|| Resource::Unit { name: unit.to_owned(), enabled: false, active: false })
}

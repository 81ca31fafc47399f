//! The components' own CAs. They are cluster secrets, and are rotated in the same three steps as the cluster's root CA.

use wire::state::ClusterSecrets;

use crate::builtin;

pub use crate::component::ca::{ComponentCas, RotationPhase, SuppliedSecrets};

/// The CAs of all components.
pub fn all() -> impl Iterator<Item = ComponentCas> {
    builtin::all().iter().filter_map(|component| component.descriptor().cas)
}

/// The trusted certificates of the named CA, from any component.
pub fn certificate(secrets: &ClusterSecrets, name: &str) -> Option<String> {
    all().filter(|own| own.names.contains(&name)).find_map(|own| (own.certificate)(secrets, name))
}

/// Marks the existing CAs that `which` selects as exposed, so that the next rotation replaces them.
pub fn mark_exposed(secrets: &mut ClusterSecrets, which: impl Fn(ComponentCas) -> &'static [&'static str]) {
    let existing: Vec<_> = all().flat_map(which).filter(|name| certificate(secrets, name).is_some()).collect();
    secrets.exposed.extend(existing.into_iter().map(|name| (*name).to_owned()));
}

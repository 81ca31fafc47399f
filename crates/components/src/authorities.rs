//! Authorities that an engine has apart from the cluster's root. They are among the cluster's secrets, and are replaced in the
//! same three steps.

use wire::state::ClusterSecrets;

use crate::builtin;

pub use crate::component::authorities::{Given, OwnAuthorities, Phase};

/// Of all components.
pub fn all() -> impl Iterator<Item = OwnAuthorities> {
    builtin::all().iter().filter_map(|component| component.descriptor().authorities)
}

/// What is accepted under this name, whoever has it.
pub fn certificate(secrets: &ClusterSecrets, name: &str) -> Option<String> {
    all().filter(|own| own.names.contains(&name)).find_map(|own| (own.certificate)(secrets, name))
}

/// The next replacement is to take those in that `which` names and the cluster has.
pub fn expose(secrets: &mut ClusterSecrets, which: impl Fn(OwnAuthorities) -> &'static [&'static str]) {
    let there: Vec<_> = all().flat_map(which).filter(|name| certificate(secrets, name).is_some()).collect();
    secrets.exposed.extend(there.into_iter().map(|name| (*name).to_owned()));
}

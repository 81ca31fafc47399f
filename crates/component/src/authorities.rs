//! A component's own certificate authorities (CAs), and the phases of a CA rotation.

use std::collections::BTreeMap;

use model::{Cluster, HostName};
use secret::Secret;
use time::OffsetDateTime;
use wire::state::ClusterSecrets;
use wire::{Note, Resource};

/// How far a replacement of the authorities has come.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Phase {
    /// There is one root.
    Settled,
    /// Certificates come from the old one, and the new one is accepted as well.
    Announced,
    /// Certificates come from the new one, and the old one is still accepted.
    Replaced,
}

impl Phase {
    /// Read from the cluster's secrets: whoever comes later goes on from there.
    pub fn of(secrets: &ClusterSecrets) -> Self {
        match pki::first(&secrets.root_certificate) {
            _ if secrets.next_authority.is_some() => Self::Announced,
            first if first.trim_end() != secrets.root_certificate.trim_end() => Self::Replaced,
            _ => Self::Settled,
        }
    }
}

/// Secrets that the operator gives, by their names.
pub type Given = BTreeMap<String, Secret>;

/// One component's.
#[derive(Clone, Copy)]
pub struct OwnAuthorities {
    /// As a certificate names its `authority`. No two components share one.
    pub names: &'static [&'static str],
    /// Makes those that the file needs and the secrets lack.
    pub complete: fn(&Cluster, &mut ClusterSecrets, &Given, OffsetDateTime) -> Result<(), pki::Error>,
    /// What is accepted under a name.
    pub certificate: fn(&ClusterSecrets, &str) -> Option<String>,
    /// Gives a resource the certificate that it wants of them, if any.
    pub issue: fn(&mut Resource, &ClusterSecrets, OffsetDateTime) -> Result<(), Note>,
    /// Those of which these hosts have a key or a certificate.
    pub known_to: fn(&Cluster, &[HostName]) -> &'static [&'static str],
    /// Their part in the step that follows a phase, for the cluster of this name.
    pub advance: fn(&str, &mut ClusterSecrets, Phase, OffsetDateTime) -> Result<(), pki::Error>,
    /// Why the secret of this name cannot be rotated like a password.
    pub no_password: fn(&str) -> Option<Note>,
    /// Starts a rotation of the key that encrypts the component's data at rest.
    pub add_encryption_key: fn(&mut ClusterSecrets),
    /// Ends that rotation by dropping all keys except the named one.
    pub retire_encryption_keys: fn(&mut ClusterSecrets, &str) -> Result<(), Note>,
    /// The advice for `status` if that rotation was started and has not ended.
    pub incomplete_key_rotation: fn(&Cluster, &ClusterSecrets) -> Option<Note>,
}

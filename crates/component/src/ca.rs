//! A component's own certificate authorities (CAs), and the phases of a CA rotation.

use std::collections::BTreeMap;

use model::{Cluster, HostName};
use secret::Secret;
use time::OffsetDateTime;
use wire::state::ClusterSecrets;
use wire::{Note, Resource};

/// The progress of a CA rotation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RotationPhase {
    /// No rotation is in progress.
    Idle,
    /// The old CA issues certificates, and the new one is trusted too.
    NewCaTrusted,
    /// The new CA issues certificates, and the old one is still trusted.
    NewCaIssuing,
}

impl RotationPhase {
    /// Derived from the cluster's secrets, so that any run can resume a rotation.
    pub fn from_secrets(secrets: &ClusterSecrets) -> Self {
        match pki::first_certificate(&secrets.root_certificate) {
            _ if secrets.next_authority.is_some() => Self::NewCaTrusted,
            first if first.trim_end() != secrets.root_certificate.trim_end() => Self::NewCaIssuing,
            _ => Self::Idle,
        }
    }
}

/// Secrets that the operator supplies, by name.
pub type SuppliedSecrets = BTreeMap<String, Secret>;

/// The CAs of one component.
#[derive(Clone, Copy)]
pub struct ComponentCas {
    /// The names that a certificate uses as its `authority`. They are unique across components.
    pub names: &'static [&'static str],
    /// Generates the CAs that the cluster file needs and the secrets lack.
    pub generate_missing: fn(&Cluster, &mut ClusterSecrets, &SuppliedSecrets, OffsetDateTime) -> Result<(), pki::Error>,
    /// The trusted certificates of the named CA.
    pub certificate: fn(&ClusterSecrets, &str) -> Option<String>,
    /// Issues the certificate that a resource requests from these CAs, if any.
    pub issue: fn(&mut Resource, &ClusterSecrets, OffsetDateTime) -> Result<(), Note>,
    /// The CAs whose key or certificate these hosts have.
    pub exposed_to: fn(&Cluster, &[HostName]) -> &'static [&'static str],
    /// Advances these CAs from the given phase to the next, for the named cluster.
    pub advance: fn(&str, &mut ClusterSecrets, RotationPhase, OffsetDateTime) -> Result<(), pki::Error>,
    /// Why the secret of this name cannot be rotated like a password.
    pub rotation_refusal: fn(&str) -> Option<Note>,
    /// Starts a rotation of the key that encrypts the component's data at rest.
    pub add_encryption_key: fn(&mut ClusterSecrets),
    /// Ends an encryption key rotation by dropping all keys except the named one.
    pub retire_encryption_keys: fn(&mut ClusterSecrets, &str) -> Result<(), Note>,
    /// The advice for `status` if an encryption key rotation was started and is incomplete.
    pub incomplete_key_rotation: fn(&Cluster, &ClusterSecrets) -> Option<Note>,
}

//! Encryption of Secrets at rest.
//!
//! The keyring is a cluster secret, and every API server loads all of its keys. A key becomes the write key only when
//! every API server has loaded it. Existing Secrets are rewritten only when every API server writes with it. Each phase
//! is derived from the nodes' facts, so any run continues an interrupted migration or rotation.

use model::{Cluster, Host};
use secret::Secret;
use wire::Note;
use wire::encryption::{API_SERVER_FLAG, KEYRING, Keyring, WriteKey};
use wire::kubernetes::{NodeFacts, NodeOperation, secret_name};
use wire::state::ClusterSecrets;

use super::nodes::reachable_nodes;
use crate::component::ClusterFacts;
use crate::component::ca::SuppliedSecrets;

/// A cluster secret that exists during a rotation. A second key does not imply a rotation, because a restore imports
/// keys too.
const ROTATION_MARKER: &str = "encryption.rotating";

pub fn keyring(secrets: &ClusterSecrets) -> Keyring {
    secrets.passwords.get(&secret_name(KEYRING)).map(|text| Keyring::parse(text.expose())).unwrap_or_default()
}

fn store(secrets: &mut ClusterSecrets, keyring: &Keyring) {
    secrets.passwords.insert(secret_name(KEYRING), keyring.text());
}

/// Generates the first key, and adds those that a restored snapshot needs.
pub(super) fn ensure_keys(secrets: &mut ClusterSecrets, supplied: &SuppliedSecrets) {
    if keyring(secrets).current().is_none() {
        add_key(secrets);
    }
    if let Some(restored) = supplied.get(&secret_name(KEYRING)) {
        store(secrets, &keyring(secrets).merge(Keyring::parse(restored.expose())));
    }
}

fn add_key(secrets: &mut ClusterSecrets) {
    store(secrets, &pki::kubernetes::new_encryption_key().merge(keyring(secrets)));
}

pub(super) fn start_rotation(secrets: &mut ClusterSecrets) {
    add_key(secrets);
    secrets
        .passwords
        .insert(secret_name(ROTATION_MARKER), Secret::new("# The old keys are not retired yet.\n".to_owned()));
}

pub(super) fn incomplete_rotation(cluster: &Cluster, secrets: &ClusterSecrets) -> Option<Note> {
    (cluster.kubernetes.is_some() && secrets.passwords.contains_key(&secret_name(ROTATION_MARKER)))
        .then(|| Note::new("kubernetes-key-rotation-unfinished"))
}

/// Whether a rotation has not retired the old keys yet, or an API server still has a retired key loaded.
pub fn is_rotating(view: ClusterFacts<'_>, secrets: &ClusterSecrets) -> bool {
    let names = keyring(secrets).names();
    incomplete_rotation(view.cluster, secrets).is_some()
        || deployed_nodes(view).any(|facts| !facts.encryption.reads.is_subset(&names))
}

/// Ends a rotation. `in_use` is the result of [`settled_key`], which proves that no Secret needs another key.
pub fn retire_keys(secrets: &mut ClusterSecrets, in_use: &str) -> Result<(), Note> {
    let keys = keyring(secrets);
    if keys.current() != Some(in_use) {
        return Err(Note::new("kubernetes-key-rotation-unfinished"));
    }
    store(secrets, &keys.filter(|name| name == in_use));
    secrets.passwords.remove(&secret_name(ROTATION_MARKER));
    Ok(())
}

/// The reachable nodes on which the control plane is deployed.
fn deployed_nodes(view: ClusterFacts<'_>) -> impl Iterator<Item = &NodeFacts> {
    reachable_nodes(view, view.cluster.control_plane_nodes())
        .map(|(_, facts)| facts)
        .filter(|facts| facts.master.is_some())
}

/// The current key, if every API server can decrypt with it. An unreachable node may return with an older configuration.
fn readable_key(view: ClusterFacts<'_>) -> Option<&str> {
    let key = deployed_nodes(view).next()?.encryption.current.as_deref()?;
    let has_loaded =
        |facts: &NodeFacts| facts.encryption.current.as_deref() == Some(key) && facts.encryption.reads.contains(key);
    (view.unreachable_hosts(&view.cluster.control_plane_nodes()).is_empty() && deployed_nodes(view).all(has_loaded))
        .then_some(key)
}

/// The current key, if every API server also encrypts with it.
fn written_key(view: ClusterFacts<'_>) -> Option<&str> {
    readable_key(view).filter(|key| deployed_nodes(view).all(|facts| facts.encryption.writes.as_deref() == Some(*key)))
}

/// The current key, if all Secrets have been rewritten with it.
pub fn settled_key(view: ClusterFacts<'_>) -> Option<&str> {
    let api = deployed_nodes(view).find_map(|facts| facts.cluster.as_ref())?;
    written_key(view).filter(|key| api.encrypted_with.as_deref() == Some(*key))
}

/// The write key for a node in this pass, and whether it differs from the node's current write key.
pub(super) fn write_key(view: ClusterFacts<'_>, node: &NodeFacts) -> (WriteKey, bool) {
    // A key that one API server already writes with is known to all. A joining node adopts it.
    let Some(reference) = deployed_nodes(view).next().map(|other| if node.master.is_some() { node } else { other })
    else {
        return (WriteKey::Current, true);
    };
    let key = readable_key(view).or(reference.encryption.writes.as_deref());
    (key.map_or(WriteKey::Plaintext, |key| WriteKey::Named(key.to_owned())), key != node.encryption.writes.as_deref())
}

/// The unreachable hosts that block the next phase. Every etcd member must be defragmented.
fn blocking_hosts(view: ClusterFacts<'_>) -> Vec<&Host> {
    let cluster = view.cluster;
    view.unreachable_hosts(&if cluster.shares_etcd() { cluster.etcd_members() } else { cluster.control_plane_nodes() })
}

pub(super) fn rewrite_secrets(view: ClusterFacts<'_>) -> Option<NodeOperation> {
    let api =
        deployed_nodes(view).find_map(|facts| facts.cluster.as_ref()).filter(|_| blocking_hosts(view).is_empty())?;
    let key = written_key(view).filter(|key| api.encrypted_with.as_deref() != Some(*key))?;
    Some(NodeOperation::EncryptSecrets { key: key.to_owned() })
}

/// Announces the encryption phases that the run performs after the plan's listed steps.
pub(super) fn remarks(view: ClusterFacts<'_>) -> Vec<Note> {
    let migrates = deployed_nodes(view)
        .filter_map(|facts| facts.master.as_ref())
        .any(|node| !node.kubeadm.contains(API_SERVER_FLAG));
    let is_pending = |facts: &NodeFacts| {
        let current = &facts.encryption.current;
        facts.encryption.writes != *current || facts.cluster.as_ref().is_some_and(|api| api.encrypted_with != *current)
    };
    let pending = deployed_nodes(view).any(is_pending);
    let absent: Vec<_> = blocking_hosts(view).iter().map(|host| host.name.as_str()).collect();
    let remarks = [
        migrates.then(|| Note::new("plan-kubernetes-secure-defaults")),
        (!migrates && pending && absent.is_empty()).then(|| Note::new("plan-kubernetes-encryption")),
        ((migrates || pending) && !absent.is_empty())
            .then(|| Note::new("plan-kubernetes-encryption-waits").with("hosts", absent.join(", "))),
    ];
    remarks.into_iter().flatten().collect()
}

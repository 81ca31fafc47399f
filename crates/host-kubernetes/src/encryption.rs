//! Encryption of Secrets on a control plane node: the API server's key configuration.

use std::collections::BTreeSet;
use std::fs;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::time::Duration;

use components::reserved::{ETCD_DATA_DIRS, KUBE_ETCD_DATA_DIR};
use host_system::Error;
use net::kubernetes::Api;
use secret::Secret;
use serde_json::{Value, json};
use wire::Note;
use wire::encryption::{KEYRING, Keyring, WriteKey};
use wire::kubernetes::{ENCRYPTION_CONFIG, PKI};

use super::{ADDONS_RECORD, api, retry_until, write_if_changed};

/// The ConfigMap that records which key encrypts all Secrets. A restore resets it together with the Secrets.
pub(super) const KEY_CONFIG_MAP: &str = "quorate-encryption";
pub(super) const API_TIMEOUT: Duration = Duration::from_secs(30);

fn etcd_directories() -> impl Iterator<Item = &'static Path> {
    [KUBE_ETCD_DATA_DIR].into_iter().chain(ETCD_DATA_DIRS).map(Path::new)
}

fn read_keyring(path: PathBuf) -> Keyring {
    Keyring::parse(Secret::new(fs::read_to_string(path).unwrap_or_default()).expose())
}

pub(super) fn current_key() -> Option<String> {
    read_keyring(Path::new(PKI).join(KEYRING)).current().map(str::to_owned)
}

/// The cluster's keys, and those of etcd data that was kept by `destroy`.
pub(super) fn keyring() -> Keyring {
    let directories = [Path::new(PKI)].into_iter().chain(etcd_directories());
    directories.map(|directory| read_keyring(directory.join(KEYRING))).fold(Keyring::default(), Keyring::merge)
}

/// Copies the keys into etcd's data directory. `destroy` keeps that data but deletes the original keys.
pub(super) fn keep_keys_with_data() -> Result<(), Error> {
    let keys = keyring();
    let data = etcd_directories().find(|directory| directory.join("member").exists());
    match data.filter(|_| keys.current().is_some()) {
        Some(directory) => write_if_changed(&directory.join(KEYRING), keys.text().expose().as_bytes(), 0o600),
        None => Ok(()),
    }
}

fn missing_key() -> Error {
    Error::Noted(Note::new("kubernetes-key-missing").with("path", format!("{PKI}/{KEYRING}")))
}

pub(super) fn resolve(key: &WriteKey) -> Result<Option<String>, Error> {
    let current = current_key().ok_or_else(missing_key)?;
    Ok(match key {
        WriteKey::Plaintext => None,
        WriteKey::Named(name) => Some(name.clone()),
        WriteKey::Current => Some(current),
    })
}

/// The first provider's first key encrypts. `identity` is kept, so that snapshots with plaintext Secrets stay readable.
fn configuration(keyring: &Keyring, write_key: Option<&str>) -> Option<Value> {
    let names = keyring.names();
    let others = names.iter().map(String::as_str).filter(|name| Some(*name) != write_key);
    let entry = |name: &str| Some(json!({ "name": name, "secret": keyring.get(name)?.expose() }));
    let keys: Vec<_> = write_key.into_iter().chain(others).map(entry).collect::<Option<_>>()?;
    let mut providers = [json!({ "secretbox": { "keys": keys } }), json!({ "identity": {} })];
    if write_key.is_none() {
        providers.reverse();
    }
    keyring.current().map(|_| {
        json!({
            "apiVersion": "apiserver.config.k8s.io/v1", "kind": "EncryptionConfiguration",
            "resources": [{ "resources": ["secrets"], "providers": providers }],
        })
    })
}

/// Writes the API server's configuration, and returns the names of the keys in it.
pub(super) fn configure(write_key: Option<&str>) -> Result<BTreeSet<String>, Error> {
    let keys = keyring();
    let text = Secret::new(configuration(&keys, write_key).ok_or_else(missing_key)?.to_string());
    write_if_changed(Path::new(ENCRYPTION_CONFIG), text.expose().as_bytes(), 0o600)?;
    Ok(keys.names())
}

pub(super) fn is_configured(write_key: Option<&str>) -> bool {
    super::read::<Value>(ENCRYPTION_CONFIG).is_some_and(|file| Some(file) == configuration(&keyring(), write_key))
}

pub(super) fn recorded_key(api: &Api) -> Result<Option<String>, Note> {
    api.read_config_map(KEY_CONFIG_MAP)
}

/// Records that all Secrets use `key`, so that they need no rewrite. Skipped if add-ons exist: then the data is from an
/// earlier deployment.
pub(super) fn record_new_cluster(address: SocketAddr, key: &str) {
    let record = || {
        let api = api::admin(address, Duration::from_secs(5))?;
        if api.read_config_map(ADDONS_RECORD)?.is_some() { Ok(()) } else { api.write_config_map(KEY_CONFIG_MAP, key) }
    };
    // Without the record, the next `apply` rewrites the Secrets.
    if let Err(error) = retry_until(API_TIMEOUT, record) {
        tracing::warn!("cannot record the encryption key: {error}");
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn all_keys_decrypt_and_only_the_write_key_encrypts() {
        let keys = pki::kubernetes::new_encryption_key().merge(pki::kubernetes::new_encryption_key());
        let providers = |key| configuration(&keys, key).map(|mut it| it["resources"][0]["providers"].take());
        for name in &keys.names() {
            let providers = configuration(&keys, Some(name)).unwrap()["resources"][0]["providers"].take();
            let listed = providers[0]["secretbox"]["keys"].as_array().unwrap();
            assert_eq!((&listed[0]["name"], listed.len()), (&json!(name), 2));
            assert_eq!(providers[1], json!({ "identity": {} }));
        }
        let reading = providers(None).unwrap();
        assert!(reading[0]["identity"].is_object() && reading[1]["secretbox"]["keys"][1].is_object());
        assert_eq!([providers(Some("unknown")), configuration(&Keyring::default(), None)], [None, None]);
    }
}

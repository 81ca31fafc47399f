//! Encryption of Secrets on a control plane node: the API server's key configuration, and the rewrite of all Secrets.

use std::collections::BTreeSet;
use std::fs;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::time::Duration;

use components::places::{ETCD_DATA, KUBE_ETCD_DATA};
use host_system::store::Store;
use host_system::{Error, lock};
use net::kubernetes::Api;
use secret::Secret;
use serde_json::{Value, json};
use wire::Note;
use wire::encryption::{KEYRING, Keyring, WriteKey};
use wire::kubernetes::{ENCRYPTION_CONFIG, PKI};

use super::control_plane::ControlPlaneRecord;
use super::{addons, api, retry_until, write_if_changed};

/// The ConfigMap that names the key of all Secrets. A restore resets it together with the Secrets.
const RECORD: &str = "quorate-encryption";
/// Secrets can have 1 MiB each, and a page must fit the client's response limit.
const PAGE: usize = 40;
const WRITERS: usize = 4;
const RETRY: Duration = Duration::from_secs(30);

/// Removes old revisions from etcd's database files. The argument says whether the etcd is shared.
pub type PurgeHistory = fn(bool) -> Result<(), Error>;

fn etcd_directories() -> impl Iterator<Item = &'static Path> {
    [KUBE_ETCD_DATA].into_iter().chain(ETCD_DATA).map(Path::new)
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

/// `destroy` keeps the etcd data but deletes the cluster secrets, without which the Secrets in it would be lost.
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

/// The first key of the first provider encrypts. `identity` stays, so that snapshots with plaintext Secrets can be restored.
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
    // An earlier release would restart the API server without the keys.
    lock::exclude_earlier_releases(&Store::new(wire::STATE_DIR))?;
    write_if_changed(Path::new(ENCRYPTION_CONFIG), text.expose().as_bytes(), 0o600)?;
    Ok(keys.names())
}

pub(super) fn is_configured(write_key: Option<&str>) -> bool {
    super::read::<Value>(ENCRYPTION_CONFIG).is_some_and(|file| Some(file) == configuration(&keyring(), write_key))
}

pub(super) fn recorded_key(api: &Api) -> Result<Option<String>, Note> {
    api.written(RECORD)
}

/// A cluster that is encrypted from its first start needs no rewrite. One with add-ons has data from an earlier deployment.
pub(super) fn record_new_cluster(address: SocketAddr, key: &str) {
    let record = || {
        let api = api::admin(address, Duration::from_secs(5))?;
        if addons::were_applied(&api)? { Ok(()) } else { api.write(RECORD, key) }
    };
    // Without the record, the next pass rewrites the Secrets.
    if let Err(error) = retry_until(RETRY, record) {
        tracing::warn!("cannot record the encryption key: {error}");
    }
}

fn secret_paths(api: &Api) -> Result<Vec<Value>, Note> {
    api.list_in_pages("/api/v1/secrets", PAGE, |secret| {
        let [namespace, name] = api::name(&secret);
        json!(format!("/api/v1/namespaces/{namespace}/secrets/{name}"))
    })
}

/// The API server stores an unchanged object again only if it was not encrypted with the write key.
fn rewrite(api: &Api, path: &str) -> Result<(), Error> {
    let patch = || api.ask("PATCH", path, Some(("merge-patch+json", &json!({}))), &[404]).map(drop);
    retry_until(RETRY, patch)
        .map_err(|why| Error::Noted(Note::new("kubernetes-secret-not-rewritten").with_note("why", &why.note())))
}

/// Every API server must already write with `key`.
pub(super) fn encrypt_secrets(key: &str, purge_history: PurgeHistory) -> Result<(), Error> {
    let written = ControlPlaneRecord::load().ok_or_else(|| Error::Noted(Note::new("kubernetes-master-missing")))?;
    let api = &api::admin_client().map_err(Error::Noted)?;
    let paths = retry_until(RETRY, || secret_paths(api))?;
    std::thread::scope(|scope| {
        let rewrite_all = |part: &[Value]| part.iter().filter_map(Value::as_str).try_for_each(|it| rewrite(api, it));
        let parts = paths.chunks(paths.len().div_ceil(WRITERS).max(1));
        let writers: Vec<_> = parts.map(|part| scope.spawn(move || rewrite_all(part))).collect();
        writers.into_iter().try_for_each(|it| it.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)))
    })?;
    purge_history(written.master.shares_etcd())?;
    retry_until(RETRY, || api.write(RECORD, key))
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

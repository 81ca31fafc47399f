//! This node's copy of the Kubernetes CAs. During a CA rotation, a CA file has two certificates.

use std::collections::BTreeSet;
use std::fs;
use std::time::Duration;

use host_system::Error;
use net::hash;
use net::kubernetes::{Api, SYSTEM_CONFIG_MAPS_PATH};
use pki::Intermediate;
use pki::kubernetes::{find_ca_by_key, valid_until};
use secret::Secret;
use serde_json::json;
use time::OffsetDateTime;
use wire::Note;
use wire::kubernetes::{CA_STEMS, CLIENT_CA, FRONT_PROXY_CA, PKI, TOKEN_SIGNING_KEYS, pki_file};

use super::retry_until;

/// The ConfigMap from which extension servers and the scheduler read the client CAs. `KEYS` maps its keys to CAs.
const CLIENT_CA_CONFIG_MAP: &str = "extension-apiserver-authentication";
const KEYS: [(&str, &str); 2] = [("client-ca-file", CLIENT_CA), ("requestheader-client-ca-file", FRONT_PROXY_CA)];
const API_TIMEOUT: Duration = Duration::from_secs(120);

pub(crate) fn read(name: &str) -> Option<String> {
    pki_file(name, |name| fs::read_to_string(format!("{PKI}/{name}")).ok())
}

/// The trusted certificates of the CA in `<stem>.crt`. The first is the current one.
pub(super) fn trusted(stem: &str) -> String {
    read(&format!("{stem}.crt")).unwrap_or_default()
}

/// The CA certificate whose key this node has.
pub(super) fn issuer(stem: &str) -> Intermediate {
    let (certificate, key) = (trusted(stem), Secret::new(read(&format!("{stem}.key")).unwrap_or_default()));
    find_ca_by_key(&certificate, &key).unwrap_or(Intermediate { certificate, key })
}

/// A certificate's expiry time, if the current CA issued it.
pub(super) fn valid_until_if_current(leaf: &str, stem: &str) -> Option<OffsetDateTime> {
    valid_until(leaf, &trusted(stem))
}

fn certificates(text: &str) -> BTreeSet<String> {
    pki::split_certificates(text)
        .map(|certificate| certificate.split_whitespace().collect::<String>())
        .filter(|certificate| !certificate.is_empty())
        .collect()
}

/// A fingerprint of the trusted CAs and the service account keys.
pub(super) fn fingerprint() -> String {
    let all: String =
        CA_STEMS.into_iter().flat_map(|stem| certificates(&trusted(stem))).chain(read(TOKEN_SIGNING_KEYS[1])).collect();
    hash::digest_bytes(all.as_bytes()).hex().to_owned()
}

/// Whether the ConfigMap still lists a retired CA. API servers add CAs to it, but remove only expired ones.
pub(super) fn are_retired_published(api: &Api) -> Result<bool, Note> {
    let map = api.get(&format!("{SYSTEM_CONFIG_MAPS_PATH}/{CLIENT_CA_CONFIG_MAP}"))?.unwrap_or_default();
    let has_retired_ca = |(key, stem): (&str, &str)| {
        !certificates(map["data"][key].as_str().unwrap_or_default()).is_subset(&certificates(&trusted(stem)))
    };
    Ok(KEYS.into_iter().any(has_retired_ca))
}

/// Removes retired CAs from the ConfigMap. All API servers must have restarted, or one would add them again.
pub(super) fn unpublish_retired(api: &Api) -> Result<(), Error> {
    let data: serde_json::Map<_, _> = KEYS.into_iter().map(|(key, stem)| (key.into(), trusted(stem).into())).collect();
    retry_until(API_TIMEOUT, || {
        api.merge_patch(&format!("{SYSTEM_CONFIG_MAPS_PATH}/{CLIENT_CA_CONFIG_MAP}"), &json!({ "data": data }))
    })
}

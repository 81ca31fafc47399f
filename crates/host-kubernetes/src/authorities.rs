//! Kubernetes' authorities as this node has them. While one is replaced, its file has two certificates.

use std::collections::BTreeSet;
use std::fs;
use std::time::Duration;

use host_system::Error;
use net::hash;
use net::kubernetes::{Api, MAPS};
use pki::Intermediate;
use pki::kubernetes::{find_ca_by_key, valid_until};
use secret::Secret;
use serde_json::json;
use time::OffsetDateTime;
use wire::Note;
use wire::kubernetes::{AUTHORITIES, CLIENT_CA, FRONT_PROXY_CA, PKI, SIGNING, pki_file};

use super::patiently;

/// The ConfigMap from which servers in pods, and the scheduler, learn whom to accept; its keys, each with its authority.
const PUBLISHED: &str = "extension-apiserver-authentication";
const KEYS: [(&str, &str); 2] = [("client-ca-file", CLIENT_CA), ("requestheader-client-ca-file", FRONT_PROXY_CA)];
const LIMIT: Duration = Duration::from_secs(120);

pub(crate) fn read(name: &str) -> Option<String> {
    pki_file(name, |name| fs::read_to_string(format!("{PKI}/{name}")).ok())
}

/// The certificates, of which the first is the one to have.
pub(super) fn accepted(stem: &str) -> String {
    read(&format!("{stem}.crt")).unwrap_or_default()
}

/// The one that this master can issue with.
pub(super) fn issuer(stem: &str) -> Intermediate {
    let (certificate, key) = (accepted(stem), Secret::new(read(&format!("{stem}.key")).unwrap_or_default()));
    find_ca_by_key(&certificate, &key).unwrap_or(Intermediate { certificate, key })
}

/// Until when a certificate is valid, if it is of the authority to have.
pub(super) fn current(leaf: &str, stem: &str) -> Option<OffsetDateTime> {
    valid_until(leaf, &accepted(stem))
}

fn each(text: &str) -> BTreeSet<String> {
    pki::each(text).map(|one| one.split_whitespace().collect::<String>()).filter(|one| !one.is_empty()).collect()
}

/// Changes when one comes or goes, and with the keys for tokens.
pub(super) fn stamp() -> String {
    let all: String = AUTHORITIES.into_iter().flat_map(|stem| each(&accepted(stem))).chain(read(SIGNING[1])).collect();
    hash::of(all.as_bytes()).hex().to_owned()
}

/// API servers add to what is published, and take away only what has ended.
pub(super) fn former_are_published(api: &Api) -> Result<bool, Note> {
    let map = api.get(&format!("{MAPS}/{PUBLISHED}"))?.unwrap_or_default();
    let more = |(key, stem): (&str, &str)| {
        !each(map["data"][key].as_str().unwrap_or_default()).is_subset(&each(&accepted(stem)))
    };
    Ok(KEYS.into_iter().any(more))
}

/// After all masters have restarted: one that had not would put them back.
pub(super) fn forget_former(api: &Api) -> Result<(), Error> {
    let data: serde_json::Map<_, _> = KEYS.into_iter().map(|(key, stem)| (key.into(), accepted(stem).into())).collect();
    patiently(LIMIT, || api.merge(&format!("{MAPS}/{PUBLISHED}"), &json!({ "data": data })))
}

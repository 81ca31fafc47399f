//! The Secret with which a platform keeps its own data in Kubernetes' etcd. A master issues it, so the key is in no plan.

use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use pki::kubernetes::{AUTHORITY_DAYS, Holder, issue, valid_until};
use serde_json::json;
use time::OffsetDateTime;
use wire::Note;
use wire::kubernetes::{ETCD_CA, ETCD_SECRET};

use super::credentials::{authority, unissued};
use super::{Api, patiently};
use crate::error::Error;

const MANAGER: &str = "app.kubernetes.io/managed-by";
const LIMIT: Duration = Duration::from_secs(120);

fn namespace() -> String {
    format!("/api/v1/namespaces/{}", ETCD_SECRET[0])
}

fn path() -> String {
    format!("{}/secrets/{}", namespace(), ETCD_SECRET[1])
}

/// One that somebody else has made is never replaced.
pub(super) fn is_good(api: &Api) -> Result<bool, Note> {
    let Some(secret) = api.get(&path())? else { return Ok(false) };
    let file = |name: &str| {
        let bytes = STANDARD.decode(secret["data"][name].as_str().unwrap_or_default()).unwrap_or_default();
        String::from_utf8(bytes).unwrap_or_default()
    };
    let (ca, certificate) = (authority(ETCD_CA).certificate, file("cert-file"));
    let fits = pki::fits(&certificate, &secret::Secret::new(file("key-file")));
    let works = file("ca-file") == ca && valid_until(&certificate, &ca).is_some() && fits;
    Ok(works || secret["metadata"]["labels"][MANAGER] != "quorate")
}

pub(super) fn make() -> Result<(), Error> {
    let ([space, name], api) = (ETCD_SECRET, Api::any_master().map_err(Error::Noted)?);
    // The platform's pods read it once, so a renewal would not reach them: it ends with its authority.
    let (ca, holder) = (authority(ETCD_CA), Holder { days: AUTHORITY_DAYS, ..Holder::client(name, None) });
    let issued = issue(&ca, holder, None, OffsetDateTime::now_utc()).map_err(unissued)?;
    let [ca, certificate, key] =
        [&ca.certificate, &issued.chain, issued.key.expose()].map(|pem: &str| STANDARD.encode(pem));
    let secret = json!({
        "apiVersion": "v1", "kind": "Secret", "metadata": { "name": name, "labels": { MANAGER: "quorate" } },
        "data": { "ca-file": ca, "cert-file": certificate, "key-file": key },
    });
    patiently(LIMIT, || {
        if is_good(&api)? {
            return Ok(());
        }
        api.apply(&namespace(), &json!({ "apiVersion": "v1", "kind": "Namespace", "metadata": { "name": space } }))?;
        api.apply(&path(), &secret)
    })
}

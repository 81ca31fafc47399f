//! The Secret with which a platform keeps its own data in Kubernetes' etcd. A master issues it, so the key is in no plan.

use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use host_system::Error;
use net::kubernetes::Api;
use pki::kubernetes::{AUTHORITY_DAYS, Holder, issue};
use serde_json::{Value, json};
use time::OffsetDateTime;
use wire::Note;
use wire::kubernetes::{ETCD_CA, ETCD_SECRET};

use super::api::{file, items};
use super::authorities::{accepted, current, issuer};
use super::credentials::unissued;
use super::restart::{Outdated, comes_back};
use super::{api, patiently};

const MANAGER: &str = "app.kubernetes.io/managed-by";
/// The annotation with the pods that have read what was in it before.
const OUTDATED: &str = "quorate.dev/outdated-pods";
const LIMIT: Duration = Duration::from_secs(120);

fn namespace() -> String {
    format!("/api/v1/namespaces/{}", ETCD_SECRET[0])
}

fn path() -> String {
    format!("{}/secrets/{}", namespace(), ETCD_SECRET[1])
}

pub(super) fn read(api: &Api) -> Result<Option<Value>, Note> {
    api.get(&path())
}

/// The pods that mount it, and that a controller would make again.
fn users(api: &Api) -> Result<Option<Outdated>, Note> {
    let mounts = |volume: &Value| volume["secret"]["secretName"] == ETCD_SECRET[1];
    let uses = |pod: &Value| items(&pod["spec"]["volumes"]).any(mounts) && comes_back(pod);
    Ok(Outdated::among(&api.list(&format!("{}/pods", namespace()))?, uses))
}

/// Whether it needs no new certificate. One that somebody else has made is never replaced.
pub(super) fn works(secret: &Value) -> bool {
    let certificate = file(secret, "cert-file");
    let fits = pki::fits(&certificate, &secret::Secret::new(file(secret, "key-file")));
    let works = file(secret, "ca-file") == accepted(ETCD_CA) && current(&certificate, ETCD_CA).is_some() && fits;
    works || secret["metadata"]["labels"][MANAGER] != "quorate"
}

pub(super) fn outdated(secret: &Value) -> Option<Outdated> {
    serde_json::from_str(secret["metadata"]["annotations"][OUTDATED].as_str()?).ok()?
}

pub(super) fn restarted(api: &Api) -> Result<(), Note> {
    api.merge(&path(), &json!({ "metadata": { "annotations": { OUTDATED: null } } }))
}

pub(super) fn make() -> Result<(), Error> {
    let ([space, name], api) = (ETCD_SECRET, api::any_master().map_err(Error::Noted)?);
    // The platform's pods read it once, so a renewal would not reach them: it ends with its authority.
    let holder = Holder { days: AUTHORITY_DAYS, ..Holder::client(name, None) };
    let issued = issue(&issuer(ETCD_CA), holder, None, OffsetDateTime::now_utc()).map_err(unissued)?;
    let [ca, certificate, key] =
        [&accepted(ETCD_CA), &issued.chain, issued.key.expose()].map(|pem: &str| STANDARD.encode(pem));
    patiently(LIMIT, || {
        if read(&api)?.as_ref().is_some_and(works) {
            return Ok(());
        }
        api.apply(&namespace(), &json!({ "apiVersion": "v1", "kind": "Namespace", "metadata": { "name": space } }))?;
        let annotations = json!({ OUTDATED: json!(users(&api)?).to_string() });
        let secret = json!({
            "apiVersion": "v1", "kind": "Secret",
            "metadata": { "name": name, "labels": { MANAGER: "quorate" }, "annotations": annotations },
            "data": { "ca-file": ca, "cert-file": certificate, "key-file": key },
        });
        api.apply(&path(), &secret)
    })
}

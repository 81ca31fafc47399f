//! The Secret with the client certificate that a platform on Kubernetes uses for Kubernetes' etcd. A control plane node
//! issues it, so the private key is never in a plan.

use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use host_system::Error;
use net::kubernetes::Api;
use pki::kubernetes::{CA_DAYS, Subject, issue};
use serde_json::{Value, json};
use time::OffsetDateTime;
use wire::Note;
use wire::kubernetes::{ETCD_CA, ETCD_SECRET};

use super::api::{items, secret_value};
use super::ca::{issuer, trusted, valid_until_if_current};
use super::credentials::issue_error;
use super::outdated_pods::{OutdatedPods, is_recreated};
use super::{api, retry_until};

const MANAGED_BY: &str = "app.kubernetes.io/managed-by";
/// The annotation that lists the pods that still use the Secret's previous content.
const OUTDATED_ANNOTATION: &str = "quorate.dev/outdated-pods";
const API_TIMEOUT: Duration = Duration::from_secs(120);

fn namespace_path() -> String {
    format!("/api/v1/namespaces/{}", ETCD_SECRET[0])
}

fn path() -> String {
    format!("{}/secrets/{}", namespace_path(), ETCD_SECRET[1])
}

pub(super) fn read(api: &Api) -> Result<Option<Value>, Note> {
    api.get(&path())
}

/// The pods that mount the Secret, and that a controller would recreate.
fn dependent_pods(api: &Api) -> Result<Option<OutdatedPods>, Note> {
    let mounts = |volume: &Value| volume["secret"]["secretName"] == ETCD_SECRET[1];
    let uses = |pod: &Value| items(&pod["spec"]["volumes"]).any(mounts) && is_recreated(pod);
    Ok(OutdatedPods::collect(&api.list(&format!("{}/pods", namespace_path()))?, uses))
}

/// Whether the Secret needs no new certificate. One that Quorate does not manage is never replaced.
pub(super) fn is_current(secret: &Value) -> bool {
    let certificate = secret_value(secret, "cert-file");
    let key_matches = pki::key_matches(&certificate, &secret::Secret::new(secret_value(secret, "key-file")));
    let is_valid = secret_value(secret, "ca-file") == trusted(ETCD_CA)
        && valid_until_if_current(&certificate, ETCD_CA).is_some()
        && key_matches;
    is_valid || secret["metadata"]["labels"][MANAGED_BY] != "quorate"
}

pub(super) fn outdated(secret: &Value) -> Option<OutdatedPods> {
    serde_json::from_str(secret["metadata"]["annotations"][OUTDATED_ANNOTATION].as_str()?).ok()?
}

pub(super) fn clear_outdated(api: &Api) -> Result<(), Note> {
    api.merge_patch(&path(), &json!({ "metadata": { "annotations": { OUTDATED_ANNOTATION: null } } }))
}

pub(super) fn issue_secret() -> Result<(), Error> {
    let ([namespace_name, name], api) = (ETCD_SECRET, api::admin_client().map_err(Error::Noted)?);
    // The platform's pods read the certificate once and would miss a renewal, so it is valid as long as its CA.
    let subject = Subject { days: CA_DAYS, ..Subject::client(name, None) };
    let issued = issue(&issuer(ETCD_CA), subject, None, OffsetDateTime::now_utc()).map_err(issue_error)?;
    let [ca, certificate, key] =
        [&trusted(ETCD_CA), &issued.chain, issued.key.expose()].map(|pem: &str| STANDARD.encode(pem));
    retry_until(API_TIMEOUT, || {
        if read(&api)?.as_ref().is_some_and(is_current) {
            return Ok(());
        }
        api.apply(
            &namespace_path(),
            &json!({ "apiVersion": "v1", "kind": "Namespace", "metadata": { "name": namespace_name } }),
        )?;
        let annotations = json!({ OUTDATED_ANNOTATION: json!(dependent_pods(&api)?).to_string() });
        let secret = json!({
            "apiVersion": "v1", "kind": "Secret",
            "metadata": { "name": name, "labels": { MANAGED_BY: "quorate" }, "annotations": annotations },
            "data": { "ca-file": ca, "cert-file": certificate, "key-file": key },
        });
        api.apply(&path(), &secret)
    })
}

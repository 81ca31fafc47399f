//! The Secret with which a platform keeps its own data in Kubernetes' etcd. A master issues it, so the key is in no plan.

use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use pki::kubernetes::{AUTHORITY_DAYS, Holder, issue};
use serde_json::{Value, json};
use time::OffsetDateTime;
use wire::Note;
use wire::kubernetes::{ETCD_CA, ETCD_SECRET};

use super::authorities::{accepted, current, issuer};
use super::credentials::unissued;
use super::{Api, patiently};
use crate::error::Error;

const MANAGER: &str = "app.kubernetes.io/managed-by";
/// The annotations with the pods that have read what was in it before, and with how many of them were ready.
const OUTDATED: &str = "quorate.dev/outdated-pods";
const READY: &str = "quorate.dev/ready-pods";
const LIMIT: Duration = Duration::from_secs(120);
const RESTART: Duration = Duration::from_secs(600);

fn namespace() -> String {
    format!("/api/v1/namespaces/{}", ETCD_SECRET[0])
}

fn path() -> String {
    format!("{}/secrets/{}", namespace(), ETCD_SECRET[1])
}

/// The pods that mount it, and that a controller would make anew.
fn users(api: &Api) -> Result<Vec<Value>, Note> {
    let mounts = |volume: &Value| volume["secret"]["secretName"] == ETCD_SECRET[1];
    let uses = |pod: &Value| {
        pod["spec"]["volumes"].as_array().is_some_and(|volumes| volumes.iter().any(mounts))
            && pod["metadata"]["ownerReferences"].is_array()
            && pod["metadata"]["deletionTimestamp"].is_null()
    };
    Ok(api.list(&format!("{}/pods", namespace()))?.into_iter().filter(uses).collect())
}

fn uid(pod: &Value) -> &str {
    pod["metadata"]["uid"].as_str().unwrap_or_default()
}

fn is_ready(pod: &Value) -> bool {
    let conditions = pod["status"]["conditions"].as_array();
    conditions.is_some_and(|all| all.iter().any(|it| it["type"] == "Ready" && it["status"] == "True"))
}

fn ready(pods: &[Value]) -> usize {
    pods.iter().filter(|pod| is_ready(pod)).count()
}

/// Whether it needs no new certificate. One that somebody else has made is never replaced.
fn works(secret: &Value) -> bool {
    let file = |name: &str| {
        let bytes = STANDARD.decode(secret["data"][name].as_str().unwrap_or_default()).unwrap_or_default();
        String::from_utf8(bytes).unwrap_or_default()
    };
    let certificate = file("cert-file");
    let fits = pki::fits(&certificate, &secret::Secret::new(file("key-file")));
    let works = file("ca-file") == accepted(ETCD_CA) && current(&certificate, ETCD_CA).is_some() && fits;
    works || secret["metadata"]["labels"][MANAGER] != "quorate"
}

fn outdated<'p>(secret: &Value, users: &'p [Value]) -> Option<&'p Value> {
    let listed = secret["metadata"]["annotations"][OUTDATED].as_str()?;
    users.iter().find(|pod| listed.split(',').any(|it| it == uid(pod)))
}

pub(super) fn is_good(api: &Api) -> Result<bool, Note> {
    let Some(secret) = api.get(&path())? else { return Ok(false) };
    Ok(works(&secret) && outdated(&secret, &users(api)?).is_none())
}

pub(super) fn make() -> Result<(), Error> {
    let ([space, name], api) = (ETCD_SECRET, Api::any_master().map_err(Error::Noted)?);
    // The platform's pods read it once, so a renewal would not reach them: it ends with its authority.
    let holder = Holder { days: AUTHORITY_DAYS, ..Holder::client(name, None) };
    let issued = issue(&issuer(ETCD_CA), holder, None, OffsetDateTime::now_utc()).map_err(unissued)?;
    let [ca, certificate, key] =
        [&accepted(ETCD_CA), &issued.chain, issued.key.expose()].map(|pem: &str| STANDARD.encode(pem));
    let secret = patiently(LIMIT, || {
        if let Some(secret) = api.get(&path())?.filter(works) {
            return Ok(secret);
        }
        api.apply(&namespace(), &json!({ "apiVersion": "v1", "kind": "Namespace", "metadata": { "name": space } }))?;
        let users = users(&api)?;
        let annotations =
            json!({ OUTDATED: users.iter().map(uid).collect::<Vec<_>>().join(","), READY: ready(&users).to_string() });
        let secret = json!({
            "apiVersion": "v1", "kind": "Secret",
            "metadata": { "name": name, "labels": { MANAGER: "quorate" }, "annotations": annotations },
            "data": { "ca-file": ca, "cert-file": certificate, "key-file": key },
        });
        api.apply(&path(), &secret).map(|()| secret)
    })?;
    restart_outdated(&api, &secret)
}

/// One at a time, each when as many are ready as were before.
fn restart_outdated(api: &Api, secret: &Value) -> Result<(), Error> {
    let before = secret["metadata"]["annotations"][READY].as_str().and_then(|count| count.parse().ok()).unwrap_or(0);
    let enough = || match users(api)? {
        users if ready(&users) >= before => Ok(users),
        _ => Err(Note::new("kubernetes-secret-users").with("secret", ETCD_SECRET.join("/"))),
    };
    while let Some(pod) = outdated(secret, &patiently(RESTART, enough)?) {
        let path = format!("{}/pods/{}", namespace(), pod["metadata"]["name"].as_str().unwrap_or_default());
        patiently(LIMIT, || api.ask("DELETE", &path, None, &[404]))?;
    }
    Ok(())
}

//! The role bindings of user kubeconfigs.
//!
//! Kubernetes cannot revoke a certificate, so revocation deletes the binding. A snapshot restore could recreate it, so
//! each control plane node also records the revocation on disk, and its daemon deletes the binding again.

use std::fs;
use std::time::{Duration, SystemTime};

use host_system::Error;
use net::kubernetes::Api;
use pki::kubernetes::{LEAF_DAYS, valid_until};
use serde_json::{Value, json};
use time::OffsetDateTime;
use wire::Note;
use wire::kubernetes::{AccessGrant, AccessRequest, CLIENT_CA};

use super::api::namespaced_name;
use super::{api, ca, state_file, write_if_changed};

const RBAC: &str = "rbac.authorization.k8s.io";
/// The key of both the label with the ID and the annotation with the [`AccessGrant`].
const KEY: &str = "quorate.dev/kubeconfig";
const CERTIFICATE_ANNOTATION: &str = "quorate.dev/certificate";
/// A directory with an empty file for each revoked ID.
const REVOKED_DIR: &str = "revoked-kubeconfigs";
/// How long a revocation is enforced: longer than any certificate is valid.
const RETENTION: Duration = Duration::from_secs((LEAF_DAYS.unsigned_abs() + 1) * 86_400);

fn bindings_path(namespace: Option<&str>) -> String {
    match namespace {
        Some(namespace) => format!("/apis/{RBAC}/v1/namespaces/{namespace}/rolebindings"),
        None => format!("/apis/{RBAC}/v1/clusterrolebindings"),
    }
}

fn bindings(api: &Api) -> Result<Vec<Value>, Note> {
    let list = |kind: &str| api.list(&format!("/apis/{RBAC}/v1/{kind}?labelSelector={KEY}"));
    Ok([list("clusterrolebindings")?, list("rolebindings")?].concat())
}

fn id(binding: &Value) -> &str {
    binding["metadata"]["labels"][KEY].as_str().unwrap_or_default()
}

fn delete(api: &Api, binding: &Value) -> Result<(), Note> {
    let path = format!("{}/{}", bindings_path(binding["metadata"]["namespace"].as_str()), namespaced_name(binding)[1]);
    api.request("DELETE", &path, None, &[404]).map(drop)
}

fn grant_of(binding: &Value) -> Option<AccessGrant> {
    serde_json::from_str(binding["metadata"]["annotations"][KEY].as_str()?).ok()
}

/// Whether the binding's certificate is unexpired and from a CA that the API servers trust.
fn is_valid(binding: &Value) -> bool {
    let certificate = binding["metadata"]["annotations"][CERTIFICATE_ANNOTATION].as_str().unwrap_or_default();
    let until = pki::split_certificates(&ca::trusted(CLIENT_CA)).find_map(|ca| valid_until(certificate, ca));
    until.is_some_and(|until| until > OffsetDateTime::now_utc())
}

fn create(api: &Api, grant: &AccessGrant, certificate: &str) -> Result<(), Note> {
    if api.get(&format!("/apis/{RBAC}/v1/clusterroles/{}", grant.role))?.is_none() {
        return Err(Note::new("kubeconfig-no-role").with("role", &grant.role));
    }
    if let Some(namespace) = &grant.namespace
        && api.get(&format!("/api/v1/namespaces/{namespace}"))?.is_none()
    {
        return Err(Note::new("kubeconfig-no-namespace").with("namespace", namespace));
    }
    let now_ms = host_system::clock::now_ms();
    let has_expired = |binding: &&Value| grant_of(binding).is_some_and(|it| it.expires_ms < now_ms);
    bindings(api)?.iter().filter(has_expired).try_for_each(|binding| delete(api, binding))?;
    let annotations = json!({ KEY: json!(grant).to_string(), CERTIFICATE_ANNOTATION: certificate });
    let binding = json!({
        "metadata": { "name": grant.group(), "labels": { KEY: grant.id }, "annotations": annotations },
        "roleRef": { "apiGroup": RBAC, "kind": "ClusterRole", "name": grant.role },
        "subjects": [{ "apiGroup": RBAC, "kind": "Group", "name": grant.group() }],
    });
    // The binding already exists if another node created it and the response was lost.
    api.request("POST", &bindings_path(grant.namespace.as_deref()), Some(("json", &binding)), &[409]).map(drop)
}

fn delete_revoked(api: &Api, ids: &[String]) -> Result<(), Note> {
    let is_revoked = |binding: &&Value| ids.iter().any(|revoked| revoked == id(binding));
    bindings(api)?.iter().filter(is_revoked).try_for_each(|binding| delete(api, binding))
}

pub fn answer(request: &AccessRequest) -> Result<Vec<AccessGrant>, Error> {
    let api = api::admin_client().map_err(Error::Noted)?;
    let result = match request {
        AccessRequest::List => {
            bindings(&api).map(|all| all.iter().filter(|it| is_valid(it)).filter_map(grant_of).collect())
        }
        AccessRequest::Grant { grant, certificate } => create(&api, grant, certificate).map(|()| vec![]),
        // The ID becomes a file name.
        AccessRequest::Revoke { id } if id.is_empty() || !id.bytes().all(|b| b.is_ascii_hexdigit()) => {
            Err(Note::new("kubeconfig-unknown").with("id", id))
        }
        AccessRequest::Revoke { id } => {
            write_if_changed(&state_file(REVOKED_DIR).join(id), b"", 0o600)?;
            delete_revoked(&api, std::slice::from_ref(id)).map(|()| vec![])
        }
    };
    result.map_err(Error::Noted)
}

/// Deletes the bindings of revoked kubeconfigs again. The node daemon calls this periodically.
pub(super) fn enforce_revocations() -> Result<(), Error> {
    let is_recent = |file: &fs::DirEntry| {
        let revoked = file.metadata().and_then(|metadata| metadata.modified());
        revoked.ok().is_none_or(|at| at + RETENTION > SystemTime::now())
    };
    let files = fs::read_dir(state_file(REVOKED_DIR)).into_iter().flatten().flatten().filter(is_recent);
    let ids: Vec<_> = files.filter_map(|file| file.file_name().into_string().ok()).collect();
    if ids.is_empty() {
        Ok(())
    } else {
        api::admin_client().and_then(|api| delete_revoked(&api, &ids)).map_err(Error::Noted)
    }
}

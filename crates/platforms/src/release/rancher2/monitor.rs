//! Rancher's monitoring account, which can log in and change one Secret.
//!
//! Every login passes through the webhook, because Rancher records its time in a UserAttribute. From 2.15, so does
//! every write of a Secret.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use secret::Secret;
use serde_json::{Value, json};
use wire::Note;
use wire::platform::{Account, HttpRequest, HttpResponse};

use super::MANAGEMENT_API;
use crate::release::{Http, Kubernetes, Session};

/// The name of the Secret and of its namespace. In `cattle-system`, Helm and Rancher would act on the Secret's labels.
const PROBE_SECRET: &str = "quorate-probe";
const PASSWORDS_PATH: &str = "/api/v1/namespaces/cattle-local-user-passwords/secrets";

pub(super) fn create(account: &Account, kubernetes: &dyn Kubernetes) -> Result<(), Note> {
    // The webhook refuses a duplicate user before Kubernetes can report the conflict, so existence is checked first.
    let ensure = |collection: &str, name: &str, api: &str, kind: &str, mut object: Value| {
        if kubernetes.get(&format!("{collection}/{name}"))?.is_some() {
            return Ok(false);
        }
        helm::values::overlay(&mut object, &json!({ "apiVersion": api, "kind": kind, "metadata": { "name": name } }));
        kubernetes.create(collection, &object).map(|()| true)
    };
    let (user, rancher, rbac) = (account.user.as_str(), "management.cattle.io/v3", "rbac.authorization.k8s.io/v1");
    // Without `principalIds`, a login would create a second user with the default roles.
    let principals = [format!("local://{user}")];
    let fields = json!({ "username": user, "displayName": "Quorate monitoring", "principalIds": principals });
    ensure(&format!("{MANAGEMENT_API}/users"), user, rancher, "User", fields)?;
    let fields = json!({ "userName": user, "globalRoleName": "user-base" });
    ensure(&format!("{MANAGEMENT_API}/globalrolebindings"), user, rancher, "GlobalRoleBinding", fields)?;

    ensure("/api/v1/namespaces", PROBE_SECRET, "v1", "Namespace", json!({}))?;
    ensure(&format!("/api/v1/namespaces/{PROBE_SECRET}/secrets"), PROBE_SECRET, "v1", "Secret", json!({}))?;
    let rule = json!({ "apiGroups": [""], "resources": ["secrets"], "resourceNames": [PROBE_SECRET], "verbs": ["get", "patch"] });
    ensure(
        &format!("/apis/{rbac}/namespaces/{PROBE_SECRET}/roles"),
        PROBE_SECRET,
        rbac,
        "Role",
        json!({ "rules": [rule] }),
    )?;
    let reference =
        |kind: &str, name: &str| json!({ "apiGroup": "rbac.authorization.k8s.io", "kind": kind, "name": name });
    let fields = json!({ "roleRef": reference("Role", PROBE_SECRET), "subjects": [reference("User", user)] });
    ensure(&format!("/apis/{rbac}/namespaces/{PROBE_SECRET}/rolebindings"), PROBE_SECRET, rbac, "RoleBinding", fields)?;

    // The webhook hashes the password of a Secret that lacks the `password-hash` annotation.
    let data = json!({ "password": STANDARD.encode(account.password.expose()) });
    if ensure(PASSWORDS_PATH, user, "v1", "Secret", json!({ "data": data }))? {
        return Ok(());
    }
    let patch = json!({ "metadata": { "annotations": { "cattle.io/password-hash": null } }, "data": data });
    kubernetes.merge(&format!("{PASSWORDS_PATH}/{user}"), &patch)
}

fn send(http: Http<'_>, request: &HttpRequest) -> Result<HttpResponse, Note> {
    let response = http(request)?;
    if response.status == 200 {
        return Ok(response);
    }
    Err(Note::new("platform-response").with("url", &request.url).with("status", response.status))
}

/// The session cookie's value is also a bearer token, which needs no CSRF header.
fn authorized(method: &'static str, url: String, session: &Session) -> HttpRequest {
    let request = HttpRequest::new(method, url).header("accept", "application/json");
    request.header("authorization", format!("Bearer {}", session.token.expose()))
}

/// The URL of the probe Secret. Rancher forwards this path to Kubernetes as the user, without a cache.
fn probe_url(url: &str) -> String {
    format!("{url}/api/v1/namespaces/{PROBE_SECRET}/secrets/{PROBE_SECRET}")
}

fn unexpected(url: &str) -> Note {
    Note::new("platform-rancher2-response").with("url", url)
}

pub(super) fn log_in(http: Http<'_>, url: &str, account: &Account) -> Result<Session, Note> {
    let request = HttpRequest::new("POST", format!("{url}/v1-public/login")).json(&json!({
        "type": "localProvider", "responseType": "cookie", "description": "Quorate",
        "username": account.user, "password": account.password.expose(),
    }));
    let response = send(http, &request)?;
    let token = response.header("set-cookie").find_map(|cookie| cookie.strip_prefix("R_SESS=")?.split(';').next());
    let token = token.filter(|token| !token.is_empty()).ok_or_else(|| unexpected(&request.url))?;
    let session = Session { token: Secret::new(token.to_owned()), user_id: String::new() };
    // Each session is an object in etcd for 16 hours, so log out of an unusable one.
    read(http, url, &session).inspect_err(|_| drop(log_out(http, url, &session)))?;
    Ok(session)
}

pub(super) fn log_out(http: Http<'_>, url: &str, session: &Session) -> Result<(), Note> {
    send(http, &authorized("POST", format!("{url}/v1/logout"), session).json(&json!({}))).map(drop)
}

pub(super) fn write(http: Http<'_>, url: &str, session: &Session, text: &str) -> Result<(), Note> {
    let request =
        authorized("PATCH", probe_url(url), session).json(&json!({ "data": { "text": STANDARD.encode(text) } }));
    send(http, &request.header("content-type", "application/merge-patch+json")).map(drop)
}

pub(super) fn read(http: Http<'_>, url: &str, session: &Session) -> Result<Option<String>, Note> {
    let request = authorized("GET", probe_url(url), session);
    let secret = send(http, &request)?.json();
    if secret["kind"] != "Secret" {
        return Err(unexpected(&request.url));
    }
    Ok(secret["data"]["text"].as_str().and_then(|text| String::from_utf8(STANDARD.decode(text).ok()?).ok()))
}

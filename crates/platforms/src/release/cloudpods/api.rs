//! Accounts in keystone, and sessions at the API gateway.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use secret::Secret;
use serde_json::{Value, json};
use wire::Note;
use wire::platform::{Account, HttpRequest, HttpResponse};

use super::{CLUSTER_PATH, Http, Kubernetes, Session, items, require, service_path};

const KEYSTONE: &str = "default-cloudpods-keystone";
const COOKIE: &str = "yunionauth=";
/// Every user may store parameters of its own, so the monitoring account needs no role.
const PARAMETER: &str = "quorate";

fn unexpected_status(request: &HttpRequest, status: u16) -> Note {
    Note::new("platform-response").with("url", &request.url).with("status", status)
}

/// `None` if the resource does not exist.
fn find(http: Http<'_>, request: &HttpRequest) -> Result<Option<HttpResponse>, Note> {
    let response = http(request)?;
    match response.status {
        200..300 => Ok(Some(response)),
        404 => Ok(None),
        status => Err(unexpected_status(request, status)),
    }
}

fn send(http: Http<'_>, request: &HttpRequest) -> Result<HttpResponse, Note> {
    find(http, request)?.ok_or_else(|| unexpected_status(request, 404))
}

/// A session of `sysadmin`, the account of the Cloudpods operator, which cannot use the console.
struct Keystone<'a> {
    http: Http<'a>,
    url: String,
    token: String,
}

impl<'a> Keystone<'a> {
    /// Uses the Service's cluster IP, because an external load balancer may forward only port 443.
    fn connect(kubernetes: &dyn Kubernetes, http: Http<'a>) -> Result<Self, Note> {
        let (service, object) = (require(kubernetes, &service_path(KEYSTONE))?, require(kubernetes, CLUSTER_PATH)?);
        let port = items(&service["spec"]["ports"]).find(|port| port["name"] == "public").map(|port| &port["port"]);
        let address = service["spec"]["clusterIP"].as_str().zip(port);
        let (address, port) = address.ok_or_else(|| super::pending(KEYSTONE))?;
        let (url, domain) = (format!("https://{address}:{port}/v3"), json!({ "id": "default" }));
        let password = &object["spec"]["keystone"]["bootstrapPassword"];
        let user = json!({ "name": "sysadmin", "password": password, "domain": domain });
        let request = HttpRequest::new("POST", format!("{url}/auth/tokens")).json(&json!({ "auth": {
            "identity": { "methods": ["password"], "password": { "user": user } },
            "scope": { "project": { "name": "system", "domain": domain } },
        } }));
        let token = send(http, &request)?.header("x-subject-token").next().unwrap_or_default().to_owned();
        Ok(Self { http, url, token })
    }

    fn request(&self, method: &'static str, path: &str) -> HttpRequest {
        HttpRequest::new(method, format!("{}/{path}", self.url)).header("x-auth-token", self.token.as_str())
    }

    fn change_user(&self, method: &'static str, path: &str, user: &Value) -> Result<Value, Note> {
        Ok(send(self.http, &self.request(method, path).json(&json!({ "user": user })))?.json()["user"].clone())
    }

    /// Returns the user, and leaves an existing one unchanged.
    fn ensure_user(&self, account: &Account) -> Result<Value, Note> {
        if let Some(found) = find(self.http, &self.request("GET", &format!("users/{}", account.user)))? {
            return Ok(found.json()["user"].clone());
        }
        let user = json!({
            "name": account.user, "password": account.password.expose(),
            "enabled": true, "allow_web_console": true, "enable_mfa": false,
        });
        self.change_user("POST", "users", &user)
    }
}

pub(super) fn create_accounts(
    administrator: &Account,
    monitor: &Account,
    kubernetes: &dyn Kubernetes,
    http: Http<'_>,
) -> Result<(), Note> {
    let keystone = Keystone::connect(kubernetes, http)?;
    // This completes an interrupted attempt, but grants nothing to a user who is already in use.
    let user = keystone.ensure_user(administrator)?;
    if user["project_count"].as_u64().unwrap_or(0) == 0 && user["last_active_at"].is_null() {
        let roles = json!({ "projects": ["system"], "roles": ["admin"] });
        keystone.change_user("POST", &format!("users/{}/join", administrator.user), &roles)?;
    }
    keystone.ensure_user(monitor)?;
    // Enabling a user also unlocks it.
    let update = json!({ "password": monitor.password.expose(), "enabled": true });
    keystone.change_user("PATCH", &format!("users/{}", monitor.user), &update).map(drop)
}

fn session_request(method: &'static str, url: &str, path: &str, session: &Session) -> HttpRequest {
    HttpRequest::new(method, format!("{url}/api/v1/{path}")).header("cookie", session.token.expose())
}

pub(super) fn log_in(http: Http<'_>, url: &str, account: &Account) -> Result<Session, Note> {
    // The gateway first tries to decrypt this field with AES, and fails with status 500 unless it decodes to whole
    // blocks. A generated password has 32 characters: in Base64 it decodes to two blocks, and as plain text to 24
    // bytes.
    let password = STANDARD.encode(account.password.expose());
    let body = json!({ "username": account.user, "password": password });
    let request = HttpRequest::new("POST", format!("{url}/api/v1/auth/login")).json(&body);
    let response = send(http, &request)?;
    let mut cookies = response.header("set-cookie").filter_map(|cookie| cookie.split(';').next());
    let cookie = cookies.find(|cookie| cookie.starts_with(COOKIE));
    let token = Secret::new(cookie.ok_or_else(|| unexpected_status(&request, response.status))?.to_owned());
    let session = Session { token, user_id: String::new() };
    send(http, &session_request("GET", url, "auth/user", &session))?;
    Ok(session)
}

/// Logging out also protects keystone, which exits if it writes its first audit record while the database is
/// unavailable. A failed login during a failover would cause that; a logout writes the record earlier.
pub(super) fn log_out(http: Http<'_>, url: &str, session: &Session) -> Result<(), Note> {
    send(http, &session_request("POST", url, "auth/logout", session)).map(drop)
}

pub(super) fn write(http: Http<'_>, url: &str, session: &Session, text: &str) -> Result<(), Note> {
    let body = json!({ "name": PARAMETER, "value": text });
    if find(http, &session_request("PUT", url, &format!("parameters/{PARAMETER}"), session).json(&body))?.is_none() {
        send(http, &session_request("POST", url, "parameters", session).json(&body))?;
    }
    Ok(())
}

pub(super) fn read(http: Http<'_>, url: &str, session: &Session) -> Result<Option<String>, Note> {
    let found = find(http, &session_request("GET", url, &format!("parameters/{PARAMETER}"), session))?;
    Ok(found.and_then(|response| response.json()["value"].as_str().map(str::to_owned)))
}

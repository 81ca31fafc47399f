//! Accounts and sessions in Rainbond's console. Versions 5.17 and 6 have the same API for them.

use secret::Secret;
use serde_json::{Value, json};
use wire::Note;
use wire::platform::{Account, HttpRequest};

use super::{CONSOLE, Http, Kubernetes, NAMESPACE, Session, items};

/// The name of the bookmark that tests writes. Every user may store bookmarks, so the monitoring account needs no team
/// and no role.
const BOOKMARK_NAME: &str = "quorate";

/// Sends a request, and returns the `data` field of the response.
fn send(http: Http<'_>, request: &HttpRequest) -> Result<Value, Note> {
    let response = http(request)?;
    let mut body = response.json();
    // Some failures have the status 200, with a `code` other than 200 or the message `fail`.
    if response.status == 200 && body["code"] == 200 && body["msg"] != "fail" {
        return Ok(body["data"].take());
    }
    Err(match body["msg"].as_str() {
        Some(message) => {
            let message: String = message.trim().chars().filter(|c| !c.is_control()).take(200).collect();
            Note::new("rainbond-console-refused").with("url", &request.url).with("message", message)
        }
        None => Note::new("platform-response").with("url", &request.url).with("status", response.status),
    })
}

/// A form-encoded POST request. The login endpoint accepts no JSON.
fn form(url: String, fields: &[(&str, &str)]) -> HttpRequest {
    let body = url::form_urlencoded::Serializer::new(String::new()).extend_pairs(fields).finish();
    let request = HttpRequest::new("POST", url).header("content-type", "application/x-www-form-urlencoded");
    HttpRequest { body: Some(body), ..request }
}

fn authorized(method: &'static str, url: String, token: &Secret) -> HttpRequest {
    HttpRequest::new(method, url).header("authorization", format!("GRJWT {}", token.expose()))
}

/// A placeholder email address. Version 5.17 accepts at most 32 characters.
fn email(account: &Account) -> String {
    format!("{}@quorate.invalid", account.user)
}

pub(super) fn create_accounts(
    url: &str,
    [administrator, monitor]: [&Account; 2],
    kubernetes: &dyn Kubernetes,
    http: Http<'_>,
) -> Result<(), Note> {
    let input = json!({
        "administratorEmail": email(administrator),
        "user": monitor.user, "email": email(monitor), "password": monitor.password.expose(),
    });
    let (input, target) = (Secret::new(input.to_string()), format!("deployment/{CONSOLE}"));
    let command = ["python", "manage.py", "shell", "--command", include_str!("accounts.py.in")];
    let script = || kubernetes.exec(NAMESPACE, &target, &command, &input);
    let mut output = script()?;
    if output.contains("quorate: no users") {
        // The first registration creates the enterprise, and makes its user the administrator.
        let (password, email) = (administrator.password.expose(), email(administrator));
        let fields = [
            ("user_name", administrator.user.as_str()),
            ("email", &email),
            ("password", password),
            ("password_repeat", password),
            ("enter_name", "Rainbond"),
        ];
        send(http, &form(format!("{url}/console/users/register"), &fields))?;
        output = script()?;
    }
    if output.contains("quorate: done") { Ok(()) } else { Err(Note::new("rainbond-accounts-missing")) }
}

/// Stores the user's enterprise ID as the session's `user_id`, because bookmark URLs contain it.
pub(super) fn log_in(http: Http<'_>, url: &str, account: &Account) -> Result<Session, Note> {
    let fields = [("nick_name", account.user.as_str()), ("password", account.password.expose())];
    let login = send(http, &form(format!("{url}/console/users/login"), &fields))?;
    let token = Secret::new(login["bean"]["token"].as_str().unwrap_or_default().to_owned());
    let details = send(http, &authorized("GET", format!("{url}/console/users/details"), &token))?;
    Ok(Session { token, user_id: details["bean"]["enterprise_id"].as_str().unwrap_or_default().to_owned() })
}

pub(super) fn log_out(http: Http<'_>, url: &str, session: &Session) -> Result<(), Note> {
    send(http, &authorized("GET", format!("{url}/console/users/logout"), &session.token)).map(drop)
}

fn bookmarks_url(url: &str, session: &Session) -> String {
    format!("{url}/console/enterprise/{}/user/favorite", session.user_id)
}

fn bookmark(http: Http<'_>, url: &str, session: &Session) -> Result<Option<Value>, Note> {
    let all = send(http, &authorized("GET", bookmarks_url(url, session), &session.token))?;
    Ok(items(&all["list"]).find(|bookmark| bookmark["name"] == BOOKMARK_NAME).cloned())
}

pub(super) fn write(http: Http<'_>, url: &str, session: &Session, text: &str) -> Result<(), Note> {
    let (collection, mut body) = (bookmarks_url(url, session), json!({ "name": BOOKMARK_NAME, "url": text }));
    let request = match bookmark(http, url, session)? {
        Some(old) => {
            // An update fails without the bookmark's sort position.
            body["custom_sort"] = old["custom_sort"].clone();
            authorized("PUT", format!("{collection}/{}", old["favorite_id"]), &session.token)
        }
        None => authorized("POST", collection, &session.token),
    };
    send(http, &request.json(&body)).map(drop)
}

pub(super) fn read(http: Http<'_>, url: &str, session: &Session) -> Result<Option<String>, Note> {
    Ok(bookmark(http, url, session)?.and_then(|bookmark| bookmark["url"].as_str().map(str::to_owned)))
}

//! The probes of the platform.
//!
//! A login can exceed the probe timeout, and is too expensive to repeat for each caller, so only the node daemon logs
//! in. The agent reads its latest result, and commands request a fresh one.

use std::fs;
use std::path::Path;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use host_system::{Error, json_file};
use net::probes::{PROBE_TIMEOUT, ProbeResult};
use platforms::release::{Definition, Http, LOGIN_RESULT_FILE, MONITOR_USER, Session};
use retry::Retry;
use secret::Secret;
use wire::Note;
use wire::platform::{Account, Check, HttpRequest, login};

use crate::kubernetes::Client;
use crate::login_history::{Attempt, LoginHistory};
use crate::record::Record;
use crate::workloads;

/// Exists while a command wants a fresh result.
const REQUEST_FILE: &str = "/run/quorate-platform-login.requested";
const REQUEST_TIMEOUT: Duration = Duration::from_secs(10);
const POLL_INTERVAL: Duration = Duration::from_millis(20);

fn now_ms() -> u64 {
    let since_epoch = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    u64::try_from(since_epoch.as_millis()).unwrap_or(u64::MAX)
}

fn published(url: &str) -> Option<LoginHistory> {
    json_file::read::<LoginHistory>(LOGIN_RESULT_FILE).filter(|history| history.url == url)
}

pub fn probe(check: &Check) -> ProbeResult {
    let Check::Login { url, .. } = check else {
        return crate::unit::stage().map_or_else(ProbeResult::passed, ProbeResult::failed);
    };
    let (before, retry) = (published(url), Retry::new(PROBE_TIMEOUT, POLL_INTERVAL));
    // If this fails, the result stays pending until the next regular attempt.
    let _ = fs::write(REQUEST_FILE, "");
    if let Some(before) = before.filter(|history| history.needs_confirmation(now_ms()))
        && !retry.until_true(|| published(url).as_ref() != Some(&before))
    {
        return ProbeResult { ok: before.works(), ..ProbeResult::failed(Note::new(login::PENDING)) };
    }
    latest_login(check)
}

/// The node daemon's latest result. It fails if there is no recent one.
pub fn latest_login(check: &Check) -> ProbeResult {
    let result = || {
        let Check::Login { platform, url, .. } = check else { return None };
        Some(published(url)?.result(now_ms(), crate::definition(platform).ok()?.profile().namespace))
    };
    result().unwrap_or_else(|| ProbeResult::failed(Note::new(login::UNCHECKED)))
}

/// Runs in the node daemon: logs in if an attempt is due, and publishes the result.
pub fn log_in_if_due(check: &Check) -> Result<(), Note> {
    let Check::Login { platform, url, password_file } = check else { return Ok(()) };
    let previous = published(url);
    if previous.as_ref().is_some_and(|history| !history.is_due(now_ms(), Path::new(REQUEST_FILE).exists())) {
        return Ok(());
    }
    let definition = crate::definition(platform)?;
    let http = |request: &HttpRequest| net::web::exchange(request, REQUEST_TIMEOUT);
    // Do not send the password before a release exists: an unrelated server may listen at the URL.
    let record = || Client::new().and_then(|client| Record::load(&client.api, platform)).map(|it| it.is_some());
    let is_installed = if previous.as_ref().is_some_and(LoginHistory::works) { Ok(true) } else { record() };
    let session = (is_installed != Ok(false)).then(|| log_in(definition, &http, url, password_file));
    let attempt = match &session {
        None => Attempt::NotInstalled,
        Some(Ok(_)) => unready_replica(definition).map_or(Attempt::Succeeded, Attempt::LacksReplica),
        Some(Err(why)) => Attempt::Failed { why: why.clone(), has_api: is_installed.is_ok() },
    };
    let _ = fs::remove_file(REQUEST_FILE);
    let stored =
        json_file::publish(LOGIN_RESULT_FILE, &LoginHistory::with_attempt(previous.as_ref(), url, attempt, now_ms()));
    if let Some(Ok(session)) = session {
        let _ = definition.log_out(&http, url, &session);
    }
    stored.map_err(|error| error.note())
}

/// An unready replica on this node, which makes its logins depend on another node. Other probes report API failures.
fn unready_replica(definition: &dyn Definition) -> Option<String> {
    let (namespace, node) = (definition.profile().namespace, host_kubernetes::node_name().ok()?);
    let path = format!("/api/v1/namespaces/{namespace}/pods?fieldSelector=spec.nodeName%3D{node}");
    let pods = Client::new().ok()?.api.get(&path).ok()??;
    workloads::unready_pod(pods["items"].as_array()?, |deployment| definition.login_needs(deployment, None))
}

fn log_in(definition: &dyn Definition, http: Http<'_>, url: &str, password_file: &Path) -> Result<Session, Note> {
    let password =
        fs::read_to_string(password_file).map_err(|error| Error::file("cannot read", password_file)(error).note())?;
    let account = Account { user: MONITOR_USER.to_owned(), password: Secret::new(password.trim_end().to_owned()) };
    definition.log_in(http, url, &account)
}

//! The clients of the platform that `apply` installs: one logs in, and one also writes a value and reads it back.

use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use components::Capability;
use components::release::{self, Definition, Http, Session, url_host};
use wire::Note;
use wire::platform::{Account, HttpRequest, HttpResponse};

use super::pace::Ticker;
use super::recorder::{Recorder, WriterSequence, micros};
use super::{ClientTask, Pace};
use crate::history::{Client, ClientKind, OperationKind, Outcome, Value};

/// A login hashes a password and writes an audit record.
const LOGIN_INTERVAL: Duration = Duration::from_millis(500);
const WRITE_INTERVAL: Duration = Duration::from_secs(1);
const REQUEST_TIMEOUT: Duration = Duration::from_secs(5);
/// How often a missing value is read again before it is overwritten. This lets the checker distinguish a stale read
/// from a lost write.
const REREADS: usize = 10;
/// Attempts to read the last value when the workload has stopped.
const FINAL_READS: usize = 3;

/// The platform, with the monitoring account.
#[derive(Clone, Debug)]
pub struct Platform {
    /// The ID of the platform's release definition.
    pub id: &'static str,
    pub url: String,
    /// The endpoint's address, if this machine cannot resolve the name in the URL.
    pub address: Option<IpAddr>,
    pub account: Account,
}

impl Platform {
    fn with_resolved_address(&self, request: &HttpRequest) -> HttpRequest {
        let name = url_host(&self.url);
        let address = match self.address.filter(|_| url_host(&request.url) == name) {
            None => return request.clone(),
            Some(IpAddr::V4(address)) => address.to_string(),
            Some(IpAddr::V6(address)) => format!("[{address}]"),
        };
        let url = request.url.replacen(&format!("://{name}"), &format!("://{address}"), 1);
        HttpRequest { url, ..request.clone() }.header("host", request.url.split('/').nth(2).unwrap_or(name))
    }

    fn send(&self, request: &HttpRequest) -> Result<HttpResponse, Note> {
        net::web::exchange(&self.with_resolved_address(request), REQUEST_TIMEOUT)
    }

    /// Logs in, runs `work`, and logs out.
    fn in_session<T>(&self, work: impl FnOnce(&dyn Definition, Http<'_>, &Session) -> T) -> Result<T, Note> {
        let unknown = || Note::new("platform-unknown").with("platform", self.id);
        let (definition, http) = (release::by_id(self.id).ok_or_else(unknown)?, |it: &HttpRequest| self.send(it));
        let session = definition.log_in(&http, &self.url, &self.account)?;
        let result = work(definition, &http, &session);
        let _ = definition.log_out(&http, &self.url, &session);
        Ok(result)
    }

    pub(crate) fn try_login(&self) -> Result<(), Note> {
        self.in_session(|_, _, _| ())
    }
}

fn register(recorder: &Recorder, name: &str, kind: ClientKind, interval: Duration) -> u16 {
    let (name, interval, timeout) = (format!("platform-{name}"), micros(interval), micros(REQUEST_TIMEOUT));
    recorder.add_client(Client { name, capability: Capability::Platform, kind, member: None, interval, timeout })
}

fn outcome<T>(result: &Result<T, Note>) -> Outcome {
    result.as_ref().map_or_else(|why| Outcome::Unknown(why.to_string()), |_| Outcome::Acknowledged { by: None })
}

pub(super) fn clients(recorder: &Arc<Recorder>, target: &Platform, drill: &str, pace: &Pace) -> [ClientTask; 2] {
    let (login_interval, write_interval) = (LOGIN_INTERVAL.max(pace.probe), WRITE_INTERVAL.max(pace.probe));
    let client = register(recorder, "login", ClientKind::Http, login_interval);
    let mut writer = Writer {
        recorder: Arc::clone(recorder),
        target: target.clone(),
        prefix: format!("{}x", drill.replace('-', "n")),
        values: WriterSequence::new(register(recorder, "write", ClientKind::WriteAnew, write_interval)),
        reader: register(recorder, "read", ClientKind::Read, write_interval),
        misses: 0,
    };
    let (recorder, target) = (Arc::clone(recorder), target.clone());
    let log_in = move || {
        let mut ticker = Ticker::new(login_interval);
        while let Some(late) = ticker.next_tick(&recorder) {
            recorder.run(client, late, || (OperationKind::Probe, outcome(&target.try_login())));
        }
    };
    [Box::new(log_in), Box::new(move || writer.run(write_interval))]
}

/// The platform stores one value, so each is read back before the next one replaces it.
struct Writer {
    recorder: Arc<Recorder>,
    target: Platform,
    /// Distinguishes this drill's values from those of earlier ones.
    prefix: String,
    values: WriterSequence,
    reader: u16,
    /// Consecutive reads that missed the last acknowledged value.
    misses: usize,
}

impl Writer {
    fn run(&mut self, interval: Duration) {
        let mut ticker = Ticker::new(interval);
        while let Some(late) = ticker.next_tick(&self.recorder) {
            self.read_then_write(late, true);
        }
        for _ in 0..FINAL_READS {
            if self.read_then_write(0, false) && self.misses == 0 {
                break;
            }
            std::thread::sleep(WRITE_INTERVAL);
        }
    }

    /// Returns whether the read succeeded. Failed logins are recorded by the login client, not here.
    fn read_then_write(&mut self, late: u64, writes: bool) -> bool {
        let Self { recorder, target, prefix, values, reader, misses } = self;
        let session = target.in_session(|definition, http, session| {
            let mut saw = None;
            let read = recorder.run(*reader, late, || {
                let text = definition.read(http, &target.url, session);
                let own = text.iter().flatten().find_map(|text| text.strip_prefix(prefix.as_str())?.parse().ok());
                saw = own.map(|sequence| Value { writer: values.writer, sequence });
                (OperationKind::Highest { about: vec![values.writer], saw: saw.into_iter().collect() }, outcome(&text))
            });
            if !matches!(read, Outcome::Acknowledged { .. }) {
                return false;
            }
            *misses = if saw < values.acknowledged() { *misses + 1 } else { 0 };
            if writes && !(1..=REREADS).contains(misses) {
                let value = values.next();
                let write = || definition.write(http, &target.url, session, &format!("{prefix}{}", value.sequence));
                values.record_outcome(
                    value,
                    &recorder.run(values.writer, 0, || (OperationKind::Write(value), outcome(&write()))),
                );
            }
            true
        });
        session.unwrap_or(false)
    }
}

#[cfg(test)]
mod tests {
    use secret::Secret;

    use super::*;

    #[test]
    fn an_unresolved_name_moves_from_the_url_to_the_host_header() {
        let account = Account { user: String::new(), password: Secret::new(String::new()) };
        for (address, requested, url, host) in [
            (None, "https://a.test:8443/v3", "https://a.test:8443/v3", None),
            (Some("10.0.0.1"), "https://a.test:8443/v3", "https://10.0.0.1:8443/v3", Some("a.test:8443")),
            (Some("fd00::1"), "https://a.test/v3", "https://[fd00::1]/v3", Some("a.test")),
            (Some("10.0.0.1"), "https://b.test/v3", "https://b.test/v3", None),
        ] {
            let address = address.map(|it| it.parse().unwrap());
            let target = Platform { id: "", url: "https://a.test:8443".into(), address, account: account.clone() };
            let request = target.with_resolved_address(&HttpRequest::new("GET", requested));
            assert_eq!((request.url.as_str(), request.headers.get("host").map(String::as_str)), (url, host));
        }
    }
}

//! etcd's key-value calls over its JSON gateway (version 3 of the interface, as of etcd 3.4) with mutual TLS.
//!
//! The drill does not use the hosts' etcd client, because it is an independent checker: a bug in that client's retries or
//! error classification must not also hide its own effects from the history. Only the TLS setup is shared.

use std::net::SocketAddr;
use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use net::mtls;
use serde::Deserialize;
use serde_json::{Value as Json, json};

use super::super::{Coordination, Error};
use crate::history::Value;

/// The number of keys per request.
const PAGE_SIZE: usize = 2000;
/// A response with a full page of keys is far smaller.
const MAX_BODY: u64 = 4 << 20;
/// A connection failure counts as this many timeouts.
const CONNECT_FAILURE_WEIGHT: u32 = 3;

/// Why a call failed.
#[derive(Debug, PartialEq, Eq)]
pub(in super::super) enum CallError {
    /// It never reached a member.
    NotSent(String),
    /// It was sent, and may have taken effect.
    Unknown(String),
}

impl CallError {
    pub fn message(self) -> String {
        match self {
            Self::NotSent(message) | Self::Unknown(message) => message,
        }
    }
}

/// An etcd client that switches to another member after each failure, and never retries a request.
pub(in super::super) struct Gateway {
    agent: ureq::Agent,
    members: Vec<(String, SocketAddr)>,
    current: usize,
    /// Per member: the weighted number of failures since its last response.
    failures: Vec<u32>,
}

#[derive(Debug, Deserialize)]
struct Range {
    #[serde(default)]
    kvs: Vec<Key>,
}

#[derive(Debug, Deserialize)]
struct Key {
    key: String,
    /// The number of puts, as a JSON number or string.
    #[serde(default)]
    version: Json,
}

impl Gateway {
    pub fn new(target: &Coordination, members: &[(String, SocketAddr)], timeout: Duration) -> Result<Self, Error> {
        let certificates = |pem: &str| mtls::certificates(pem.as_bytes()).map_err(Error::Certificate);
        let chain = certificates(&target.certificate)?;
        let key = mtls::private_key(target.key.expose().as_bytes(), &chain).map_err(Error::Certificate)?;
        let agent = mtls::new_client(&certificates(&target.ca)?, &chain, key, timeout);
        Ok(Self { agent, members: members.to_vec(), current: 0, failures: vec![0; members.len()] })
    }

    /// The host of the member that receives the next request.
    pub fn current_member(&self) -> Option<String> {
        self.members.get(self.current).map(|(name, _)| name.clone())
    }

    pub fn member_count(&self) -> usize {
        self.members.len()
    }

    pub fn put(&mut self, prefix: &str, value: Value) -> Result<(), CallError> {
        let body =
            json!({ "key": STANDARD.encode(key(prefix, value)), "value": STANDARD.encode(value.sequence.to_string()) });
        self.request("put", &body).map(drop)
    }

    /// The highest value of a writer, by a linearizable read. The read starts at the acknowledged value `known`, and
    /// falls back to all of the writer's keys if it finds nothing there.
    pub fn highest(&mut self, prefix: &str, writer: u16, known: Option<Value>) -> Result<Option<Value>, CallError> {
        let (all, end) = (writer_prefix(prefix, writer), range_end(&writer_prefix(prefix, writer)));
        let last = |found: Vec<(Value, u64)>| found.last().map(|(value, _)| *value);
        if let Some(known) = known
            && let Some(highest) = last(self.values(prefix, key(prefix, known), &end)?)
        {
            return Ok(Some(highest));
        }
        self.values(prefix, all, &end).map(last)
    }

    /// All values under the prefix, each with its number of puts.
    pub fn all_values(&mut self, prefix: &str) -> Result<Vec<(Value, u64)>, CallError> {
        self.values(prefix, prefix.to_owned(), &range_end(prefix))
    }

    /// Reads values in etcd's natural key order. With an explicit sort order, etcd would read and sort the whole range
    /// for each page before it applies the limit.
    fn values(&mut self, prefix: &str, mut from: String, end: &str) -> Result<Vec<(Value, u64)>, CallError> {
        let mut values = Vec::new();
        loop {
            let body = json!({
                "key": STANDARD.encode(&from), "range_end": STANDARD.encode(end), "limit": PAGE_SIZE, "keys_only": true,
            });
            let page = self.range(&body)?;
            for key in &page.kvs {
                values.push(parse(prefix, key)?);
            }
            match page.kvs.last() {
                // Continue after the last key.
                Some(last) if page.kvs.len() == PAGE_SIZE => from = decode(&last.key)? + "\0",
                _ => return Ok(values),
            }
        }
    }

    /// The first keys under the prefix.
    pub fn first_keys(&mut self, prefix: &str, limit: usize) -> Result<Vec<String>, CallError> {
        let body = json!({
            "key": STANDARD.encode(prefix), "range_end": STANDARD.encode(range_end(prefix)), "limit": limit,
            "keys_only": true,
        });
        self.range(&body)?.kvs.iter().map(|k| decode(&k.key)).collect()
    }

    /// Deletes all keys under the prefix.
    pub fn delete(&mut self, prefix: &str) -> Result<(), CallError> {
        let body = json!({ "key": STANDARD.encode(prefix), "range_end": STANDARD.encode(range_end(prefix)) });
        self.request("deleterange", &body).map(drop)
    }

    fn range(&mut self, body: &Json) -> Result<Range, CallError> {
        let answer = self.request("range", body)?;
        serde_json::from_value(answer).map_err(|e| CallError::Unknown(format!("cannot parse the response: {e}")))
    }

    fn request(&mut self, call: &str, body: &Json) -> Result<Json, CallError> {
        let Some((_, address)) = self.members.get(self.current) else {
            return Err(CallError::NotSent("no etcd member to query".to_owned()));
        };
        let answer = self.post(&format!("https://{address}/v3/kv/{call}"), body);
        self.record_result(answer.as_ref().err());
        answer
    }

    /// After a failure, selects the other member with the fewest failures. Like etcd's own clients, this avoids a
    /// member that is down. Plain round robin would try that member, and time out, after every slow response of the one
    /// before it.
    fn record_result(&mut self, error: Option<&CallError>) {
        let count = &mut self.failures[self.current];
        *count = match error {
            None => 0,
            Some(CallError::Unknown(_)) => count.saturating_add(1),
            Some(CallError::NotSent(_)) => count.saturating_add(CONNECT_FAILURE_WEIGHT),
        };
        if error.is_none() {
            return;
        }
        let others = (1..self.members.len()).map(|step| (self.current + step) % self.members.len());
        self.current = others.min_by_key(|member| self.failures[*member]).unwrap_or(self.current);
    }

    fn post(&self, url: &str, body: &Json) -> Result<Json, CallError> {
        let mut response = self.agent.post(url).send_json(body).map_err(|e| classify(&e))?;
        let status = response.status();
        let answer: Result<Json, _> = response.body_mut().with_config().limit(MAX_BODY).read_json();
        if status.is_success() {
            return answer.map_err(|e| classify(&e));
        }
        // etcd may have started a request that it reports as failed, as when the leader is lost or a proposal times
        // out.
        let message = answer.ok().and_then(|a| a.get("error").and_then(Json::as_str).map(str::to_owned));
        Err(CallError::Unknown(format!("{} {}", status.as_u16(), message.unwrap_or_default())))
    }
}

fn classify(error: &ureq::Error) -> CallError {
    let refused = |e: &std::io::Error| e.kind() == std::io::ErrorKind::ConnectionRefused;
    match error {
        ureq::Error::Timeout(ureq::Timeout::Connect | ureq::Timeout::Resolve)
        | ureq::Error::ConnectionFailed
        | ureq::Error::HostNotFound => CallError::NotSent(format!("no connection: {error}")),
        ureq::Error::Io(e) if refused(e) => CallError::NotSent(format!("no connection: {error}")),
        ureq::Error::Timeout(_) => CallError::Unknown("no answer in time".to_owned()),
        other => CallError::Unknown(other.to_string()),
    }
}

fn key(prefix: &str, value: Value) -> String {
    format!("{}{:020}", writer_prefix(prefix, value.writer), value.sequence)
}

fn writer_prefix(prefix: &str, writer: u16) -> String {
    format!("{prefix}{writer:05}/")
}

/// The exclusive range end for a prefix that ends with a slash.
fn range_end(prefix: &str) -> String {
    let mut end = prefix.trim_end_matches('/').to_owned();
    end.push('0');
    end
}

fn decode(key: &str) -> Result<String, CallError> {
    let bytes = STANDARD.decode(key).ok();
    bytes.and_then(|b| String::from_utf8(b).ok()).ok_or_else(|| CallError::Unknown("cannot decode a key".to_owned()))
}

fn parse(prefix: &str, key: &Key) -> Result<(Value, u64), CallError> {
    let name = decode(&key.key)?;
    let value = name
        .strip_prefix(prefix)
        .and_then(|n| n.split_once('/'))
        .and_then(|(writer, sequence)| Some(Value { writer: writer.parse().ok()?, sequence: sequence.parse().ok()? }));
    let version = key.version.as_u64().or_else(|| key.version.as_str()?.parse().ok());
    value.zip(version).ok_or_else(|| CallError::Unknown(format!("key {name:?} does not belong to the drill")))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keys_round_trip() {
        let key = |name: &str, version| Key { key: STANDARD.encode(name), version };
        let value = Value { writer: 3, sequence: 42 };
        let name = super::key("q/d1/", value);
        assert_eq!(parse("q/d1/", &key(&name, json!("2"))), Ok((value, 2)));
        assert_eq!(parse("q/d1/", &key(&name, json!(1))), Ok((value, 1)));
        assert!(parse("q/d1/", &key("q/d1/other", json!(1))).is_err());
        // All keys of one writer, and of all writers, end before this.
        assert!(
            name < range_end(&writer_prefix("q/d1/", 3))
                && writer_prefix("q/d1/", 4) >= range_end(&writer_prefix("q/d1/", 3))
        );
        assert!(name < range_end("q/d1/") && *"q/d10/" >= *range_end("q/d1/"));
    }

    #[test]
    fn an_unreachable_member_is_retried_only_when_the_others_fail_as_often() {
        let members = ["a", "b", "c"].map(|name| (name.to_owned(), ([127, 0, 0, 1], 1).into())).to_vec();
        let mut gateway =
            Gateway { agent: ureq::Agent::new_with_defaults(), members, current: 0, failures: vec![0; 3] };
        let (unreachable, slow) = (Some(&CallError::NotSent(String::new())), Some(&CallError::Unknown(String::new())));
        let queried = [unreachable, slow, None, slow, slow, slow, slow, slow, slow, None].map(|error| {
            let member = gateway.current_member().unwrap();
            gateway.record_result(error);
            member
        });
        assert_eq!(queried.concat(), "abccbcbcab");
    }

    #[test]
    fn only_connection_errors_count_as_not_sent() {
        let refused = ureq::Error::Io(std::io::ErrorKind::ConnectionRefused.into());
        assert!(matches!(classify(&refused), CallError::NotSent(_)));
        assert!(matches!(classify(&ureq::Error::Timeout(ureq::Timeout::Connect)), CallError::NotSent(_)));
        assert!(matches!(classify(&ureq::Error::Timeout(ureq::Timeout::Global)), CallError::Unknown(_)));
        assert!(matches!(classify(&ureq::Error::Io(std::io::ErrorKind::BrokenPipe.into())), CallError::Unknown(_)));
    }
}

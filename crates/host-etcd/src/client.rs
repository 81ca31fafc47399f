//! The etcd client.

use std::fs;
use std::net::{IpAddr, SocketAddr};
use std::path::Path;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, PoisonError, RwLock};
use std::time::{Duration, Instant};

use components::agent_config::EtcdAccess;
use net::mtls;
use serde::Deserialize;
use serde_json::{Value, json};
use ureq::BodyReader;
use wire::facts::EtcdMember;

use super::error::EtcdError;
use super::reply::{ErrorReply, GrantReply, KeepAliveReply, Members, Range, RangeReply, Status, TxnReply};
use super::txn::{Change, Txn, TxnOutcome, b64};

/// The time for one of several endpoints to accept a connection, or to answer a request that can be retried.
const ATTEMPT_TIMEOUT: Duration = Duration::from_millis(500);
const STREAM_START_TIMEOUT: Duration = Duration::from_secs(10);
/// The maximum size of a reply. It exceeds every value that the cluster stores.
const MAX_REPLY_BYTES: u64 = 8 << 20;

/// Reusable connections to etcd. Every request has a deadline.
pub struct Client {
    agent: ureq::Agent,
    endpoints: Vec<SocketAddr>,
    preference: EndpointPreference,
}

/// The order in which endpoints are tried. Clients that share it need not each discover that an endpoint is down.
#[derive(Clone, Debug, Default)]
pub struct EndpointPreference {
    last: Arc<AtomicUsize>,
    avoided: Arc<RwLock<Vec<IpAddr>>>,
}

impl EndpointPreference {
    /// Tries the endpoints on these hosts last. An endpoint that answers slowly would otherwise stay first.
    pub fn avoid(&self, hosts: Vec<IpAddr>) {
        *self.avoided.write().unwrap_or_else(PoisonError::into_inner) = hosts;
    }

    /// The indices of the endpoints, in the order in which they are tried.
    fn order(&self, endpoints: &[SocketAddr]) -> Vec<usize> {
        let avoided = self.avoided.read().unwrap_or_else(PoisonError::into_inner);
        let first = self.last.load(Ordering::Relaxed);
        let mut order: Vec<_> = endpoints.iter().enumerate().collect();
        order.sort_by_key(|(index, endpoint)| (avoided.contains(&endpoint.ip()), *index < first));
        order.into_iter().map(|(index, _)| index).collect()
    }
}

/// Whether a request may be retried if its outcome is unknown.
#[derive(Clone, Copy, PartialEq, Eq)]
enum RetryPolicy {
    Safe,
    Never,
}

impl Client {
    /// Reads the certificates. Connects on the first request.
    pub fn new(access: &EtcdAccess) -> Result<Self, EtcdError> {
        Self::with_preference(access, &EndpointPreference::default())
    }

    /// Like [`Self::new`], but shares the endpoint preference with other clients of the same endpoints.
    pub fn with_preference(access: &EtcdAccess, preference: &EndpointPreference) -> Result<Self, EtcdError> {
        let (ca, chain) = (read(&access.ca, mtls::certificates)?, read(&access.certificate, mtls::certificates)?);
        let key = read(&access.key, |pem| mtls::private_key(pem, &chain))?;
        let agent = mtls::new_client(&ca, &chain, key, ATTEMPT_TIMEOUT);
        Ok(Self { agent, endpoints: access.endpoints.clone(), preference: preference.clone() })
    }

    /// The status of the answering member. The request needs no quorum.
    pub fn status(&self, deadline: Instant) -> Result<Status, EtcdError> {
        self.request("/v3/maintenance/status", &json!({}), RetryPolicy::Safe, deadline)
    }

    /// Transfers leadership to another member, and waits until that is done. The endpoint must be the leader.
    pub fn transfer_leadership(&self, to: &str, deadline: Instant) -> Result<(), EtcdError> {
        let body = json!({ "targetID": to });
        self.request::<Value>("/v3/maintenance/transfer-leadership", &body, RetryPolicy::Never, deadline).map(drop)
    }

    /// Clears every CORRUPT alarm. Each is stored under a member ID, which may be that of a previous cluster.
    pub fn disarm_corrupt(&self, deadline: Instant) -> Result<(), EtcdError> {
        let send = |body| self.request::<Value>("/v3/maintenance/alarm", &body, RetryPolicy::Safe, deadline);
        let listed = send(json!({ "action": "GET" }))?;
        let alarms = listed["alarms"].as_array().into_iter().flatten();
        alarms.filter(|alarm| alarm["alarm"] == "CORRUPT").try_for_each(|alarm| {
            send(json!({ "action": "DEACTIVATE", "memberID": alarm["memberID"], "alarm": "CORRUPT" })).map(drop)
        })
    }

    /// Discards the history before a revision, and waits until the answering member has removed it from its database.
    pub(super) fn compact(&self, revision: u64, deadline: Instant) -> Result<(), EtcdError> {
        let body = json!({ "revision": revision.to_string(), "physical": true });
        match self.request::<Value>("/v3/kv/compaction", &body, RetryPolicy::Safe, deadline) {
            // The member also waits for the earlier compaction before it reports this.
            Err(EtcdError::Refused { message, .. }) if message.contains("has been compacted") => Ok(()),
            other => other.map(drop),
        }
    }

    /// Rewrites the answering member's database without its free pages.
    pub(super) fn defragment(&self, deadline: Instant) -> Result<(), EtcdError> {
        self.request::<Value>("/v3/maintenance/defragment", &json!({}), RetryPolicy::Never, deadline).map(drop)
    }

    pub fn members(&self, deadline: Instant) -> Result<Vec<EtcdMember>, EtcdError> {
        self.request::<Members>("/v3/cluster/member/list", &json!({}), RetryPolicy::Safe, deadline).map(Into::into)
    }

    /// Adds a learner, which has no vote until it is promoted.
    pub fn add_learner(&self, peer_url: &str, deadline: Instant) -> Result<(), EtcdError> {
        let body = json!({ "peerURLs": [peer_url], "isLearner": true });
        self.request::<Value>("/v3/cluster/member/add", &body, RetryPolicy::Never, deadline).map(drop)
    }

    /// Changes the address at which the other members reach a member.
    pub fn update_member(&self, member: &str, peer_url: &str, deadline: Instant) -> Result<(), EtcdError> {
        let body = json!({ "ID": member, "peerURLs": [peer_url] });
        self.request::<Value>("/v3/cluster/member/update", &body, RetryPolicy::Never, deadline).map(drop)
    }

    /// Promotes a learner. etcd refuses until the learner has caught up.
    pub fn promote(&self, member: &str, deadline: Instant) -> Result<(), EtcdError> {
        self.request::<Value>("/v3/cluster/member/promote", &json!({ "ID": member }), RetryPolicy::Never, deadline)
            .map(drop)
    }

    /// Removes a member permanently. It exits, and cannot rejoin with the same identity.
    pub fn remove(&self, member: &str, deadline: Instant) -> Result<(), EtcdError> {
        self.request::<Value>("/v3/cluster/member/remove", &json!({ "ID": member }), RetryPolicy::Never, deadline)
            .map(drop)
    }

    /// A linearizable read of all keys that begin with `prefix`, at one revision.
    pub fn range(&self, prefix: &str, deadline: Instant) -> Result<Range, EtcdError> {
        let body = json!({ "key": b64(prefix), "rangeEnd": b64(prefix_end(prefix)) });
        let RangeReply { header, kvs } = self.request("/v3/kv/range", &body, RetryPolicy::Safe, deadline)?;
        Ok(Range { cluster: header.cluster_id, revision: header.revision, entries: kvs })
    }

    /// Executes a transaction. Unless the error is [`EtcdError::is_not_applied`], it may have been applied, or may
    /// still be.
    pub fn txn(&self, txn: &Txn, deadline: Instant) -> Result<TxnOutcome, EtcdError> {
        let TxnReply { header, succeeded } = self.request("/v3/kv/txn", &txn.body(), RetryPolicy::Never, deadline)?;
        Ok(if succeeded { TxnOutcome::Committed(header.revision) } else { TxnOutcome::CompareFailed })
    }

    /// Puts a value unconditionally, and returns the revision.
    pub fn put(&self, key: &str, value: &[u8], deadline: Instant) -> Result<u64, EtcdError> {
        self.apply_unconditionally(Change::Put { key: key.to_owned(), value: value.to_owned(), lease: None }, deadline)
    }

    /// Deletes a key, and returns the revision.
    pub fn delete(&self, key: &str, deadline: Instant) -> Result<u64, EtcdError> {
        self.apply_unconditionally(Change::Delete { key: key.to_owned() }, deadline)
    }

    /// Deletes every key that begins with `prefix`.
    pub fn delete_all(&self, prefix: &str, deadline: Instant) -> Result<(), EtcdError> {
        let body = json!({ "key": b64(prefix), "rangeEnd": b64(prefix_end(prefix)) });
        self.request::<Value>("/v3/kv/deleterange", &body, RetryPolicy::Safe, deadline).map(drop)
    }

    fn apply_unconditionally(&self, change: Change, deadline: Instant) -> Result<u64, EtcdError> {
        match self.txn(&Txn { compares: vec![], changes: vec![change] }, deadline)? {
            TxnOutcome::Committed(revision) => Ok(revision),
            TxnOutcome::CompareFailed => {
                Err(EtcdError::Indeterminate("etcd rejected an unconditional transaction".to_owned()))
            }
        }
    }

    /// Grants a lease, and returns its ID. If the reply is lost, the unused lease expires.
    pub fn grant(&self, seconds: u64, deadline: Instant) -> Result<u64, EtcdError> {
        let body = json!({ "TTL": seconds.to_string() });
        self.request::<GrantReply>("/v3/lease/grant", &body, RetryPolicy::Safe, deadline).map(|granted| granted.id)
    }

    /// Renews a lease. Returns `false` if it no longer exists.
    pub fn renew_lease(&self, lease: u64, deadline: Instant) -> Result<bool, EtcdError> {
        self.keep_alive(lease, deadline).map(|ttl| !ttl.is_zero())
    }

    /// Renews a lease, and returns its TTL, which is zero if there is no such lease.
    pub fn keep_alive(&self, lease: u64, deadline: Instant) -> Result<Duration, EtcdError> {
        let body = json!({ "ID": lease.to_string() });
        let kept: KeepAliveReply = self.request("/v3/lease/keepalive", &body, RetryPolicy::Safe, deadline)?;
        Ok(Duration::from_secs(kept.result.ttl))
    }

    /// Revokes a lease, which deletes its keys. A lease that no longer exists is not an error.
    pub fn revoke(&self, lease: u64, deadline: Instant) -> Result<(), EtcdError> {
        let body = json!({ "ID": lease.to_string() });
        match self.request::<Value>("/v3/lease/revoke", &body, RetryPolicy::Safe, deadline) {
            Err(error) if error.is_not_found() => Ok(()),
            other => other.map(drop),
        }
    }

    fn request<A: for<'de> Deserialize<'de>>(
        &self,
        path: &str,
        body: &Value,
        retry: RetryPolicy,
        deadline: Instant,
    ) -> Result<A, EtcdError> {
        let count = self.endpoints.len();
        let reason = if count == 0 { "no endpoint is known" } else { "timed out before the request was sent" };
        let mut last_error = EtcdError::Unsent(reason.to_owned());
        for index in self.preference.order(&self.endpoints) {
            let remaining = deadline.saturating_duration_since(Instant::now());
            if remaining.is_zero() {
                break;
            }
            // A single endpoint gets all the time, because there is no other to try.
            let connect = if count > 1 { remaining.min(ATTEMPT_TIMEOUT) } else { remaining };
            let limit = if retry == RetryPolicy::Safe { connect } else { remaining };
            let mut outcome = self.attempt(index, path, body, (connect, limit));
            // Retry on this member: it can answer now, whereas the next one may be the lost leader.
            if retry == RetryPolicy::Safe && outcome.as_ref().is_err_and(EtcdError::leader_changed) {
                let limit = limit.min(deadline.saturating_duration_since(Instant::now()));
                outcome = self.attempt(index, path, body, (limit, limit));
            }
            match outcome {
                Ok(reply) => {
                    self.preference.last.store(index, Ordering::Relaxed);
                    return Ok(reply);
                }
                Err(error) => {
                    let try_next = if retry == RetryPolicy::Safe {
                        error.may_succeed_elsewhere()
                    } else {
                        matches!(error, EtcdError::Unsent(_))
                    };
                    // Whether or not this request is retried, the next one starts with another endpoint.
                    if error.may_succeed_elsewhere() {
                        self.preference.last.store((index + 1) % count, Ordering::Relaxed);
                    }
                    last_error = error;
                    if !try_next {
                        break;
                    }
                }
            }
        }
        Err(last_error)
    }

    /// Opens a stream from the first endpoint that has a quorum. Reading it has no timeout.
    pub(super) fn stream(&self, path: &str) -> Result<BodyReader<'static>, EtcdError> {
        let mut last_error = EtcdError::Unsent("no endpoint is known".to_owned());
        for (index, endpoint) in self.endpoints.iter().enumerate() {
            // An isolated member would still answer, possibly with stale data.
            let read = json!({ "key": b64(b"quorate") });
            if let Err(error) =
                self.attempt::<RangeReply>(index, "/v3/kv/range", &read, (ATTEMPT_TIMEOUT, STREAM_START_TIMEOUT))
            {
                last_error = error;
                continue;
            }
            let request = self.agent.post(format!("https://{endpoint}{path}"));
            let request =
                request.config().timeout_global(None).timeout_recv_response(Some(STREAM_START_TIMEOUT)).build();
            match request.send_json(json!({})) {
                Ok(response) if response.status().is_success() => return Ok(response.into_body().into_reader()),
                Ok(response) => {
                    last_error = EtcdError::Indeterminate(format!("{endpoint} answers {}", response.status()))
                }
                Err(error) => last_error = error.into(),
            }
        }
        Err(last_error)
    }

    fn attempt<A: for<'de> Deserialize<'de>>(
        &self,
        index: usize,
        path: &str,
        body: &Value,
        (connect, limit): (Duration, Duration),
    ) -> Result<A, EtcdError> {
        let Some(endpoint) = self.endpoints.get(index) else {
            return Err(EtcdError::Unsent("no endpoint is known".to_owned()));
        };
        let request = self
            .agent
            .post(format!("https://{endpoint}{path}"))
            .config()
            .timeout_global(Some(limit))
            .timeout_connect(Some(connect))
            .build();
        let mut response = request.send_json(body)?;
        let is_success = response.status().is_success();
        let text = response.body_mut().with_config().limit(MAX_REPLY_BYTES).read_to_string()?;
        parse_reply(is_success, &text)
    }
}

/// Parses only the first object of a reply, because keep-alives are answered with a stream.
fn parse_reply<A: for<'de> Deserialize<'de>>(is_success: bool, text: &str) -> Result<A, EtcdError> {
    let parse_error =
        |e: serde_json::Error| EtcdError::Indeterminate(format!("cannot parse the response from etcd: {e}"));
    let first = serde_json::Deserializer::from_str(text).into_iter::<Value>().next();
    let reply = first.unwrap_or(Ok(Value::Null)).map_err(parse_error)?;
    match (is_success, reply.get("error")) {
        (true, None) => serde_json::from_value(reply).map_err(parse_error),
        // In a stream, `error` is an object with the details. Otherwise it only repeats the message.
        (_, Some(error)) if error.is_object() => Err(parse_error_reply(error)),
        _ => Err(parse_error_reply(&reply)),
    }
}

fn parse_error_reply(reply: &Value) -> EtcdError {
    let ErrorReply { code, message } = serde_json::from_value(reply.clone()).unwrap_or_default();
    let message =
        if message.is_empty() { "etcd rejected the request without an error message".to_owned() } else { message };
    EtcdError::Refused { code, message }
}

/// The first key after all that begin with `prefix`.
fn prefix_end(prefix: &str) -> Vec<u8> {
    let mut end = prefix.as_bytes().to_vec();
    while let Some(last) = end.pop() {
        if last < u8::MAX {
            end.push(last + 1);
            return end;
        }
    }
    // In etcd, this means "to the end of the keyspace".
    vec![0]
}

fn read<P>(path: &Path, parse: impl Fn(&[u8]) -> Result<P, String>) -> Result<P, EtcdError> {
    fs::read(path)
        .map_err(|e| e.to_string())
        .and_then(|pem| parse(&pem))
        .map_err(|error| EtcdError::File { path: path.to_owned(), error })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_avoided_endpoint_is_tried_last_even_if_it_answered_most_recently() {
        let (endpoints, preference) =
            ([1, 2, 3].map(|n| SocketAddr::from(([127, 0, 0, n], 2379))), EndpointPreference::default());
        preference.last.store(1, Ordering::Relaxed);
        assert_eq!(preference.order(&endpoints), [1, 2, 0]);
        preference.avoid(vec![endpoints[1].ip()]);
        assert_eq!(preference.order(&endpoints), [2, 0, 1]);
    }

    #[test]
    fn prefix_end_increments_the_last_byte() {
        assert_eq!(prefix_end("quorate/database/"), b"quorate/database0");
        assert_eq!(prefix_end(""), [0]);
    }

    #[test]
    fn the_first_object_of_a_reply_is_parsed_as_result_or_error() {
        let kept: KeepAliveReply =
            parse_reply(true, "{\"result\":{\"ID\":\"7\",\"TTL\":\"5\"}}\n{\"result\":{}}\n").unwrap();
        assert_eq!(kept.result.ttl, 5);
        let refused =
            parse_reply::<KeepAliveReply>(true, r#"{"error":{"grpc_code":14,"http_code":503,"message":"no leader"}}"#);
        assert_eq!(refused.unwrap_err(), EtcdError::Refused { code: 14, message: "no leader".into() });
        let plain = r#"{"error":"etcdserver: requested lease not found","code":5,"message":"etcdserver: requested lease not found"}"#;
        assert!(parse_reply::<Value>(false, plain).unwrap_err().is_not_found());
        assert!(!parse_reply::<Value>(false, "<html>").unwrap_err().is_not_applied());
        assert!(!parse_reply::<Value>(false, "").unwrap_err().is_not_applied());
    }

    #[test]
    fn a_put_to_a_closed_port_fails_fast_as_not_applied() {
        let closed = std::net::TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
        let client = Client {
            agent: net::http::client(net::http::direct_config(ATTEMPT_TIMEOUT).build()),
            endpoints: vec![closed, closed],
            preference: EndpointPreference::default(),
        };
        let started = Instant::now();
        assert!(client.put("a", b"b", started + Duration::from_secs(2)).unwrap_err().is_not_applied());
        assert!(started.elapsed() < Duration::from_millis(300));
    }
}

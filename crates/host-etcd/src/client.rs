//! Questions to etcd.

use std::fs;
use std::net::{IpAddr, SocketAddr};
use std::path::Path;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, PoisonError, RwLock};
use std::time::{Duration, Instant};

use components::agent_config::Access;
use net::mtls;
use serde::Deserialize;
use serde_json::{Value, json};
use ureq::BodyReader;
use wire::facts::EtcdMember;

use super::answer::{Granted, Kept, Members, Range, Ranged, Refusal, Status, Swapped};
use super::trouble::Trouble;
use super::txn::{Change, Swap, Txn, b64};

/// How long one of several endpoints may take to be connected to, and leave a question open that may be asked again
/// elsewhere.
const ATTEMPT: Duration = Duration::from_millis(500);
/// For a stream to begin.
const STREAM: Duration = Duration::from_secs(10);
/// Nothing that is kept for the cluster is longer.
const LONGEST: u64 = 8 << 20;

/// Open connections to etcd, used one question after another. Every question has a deadline.
pub struct Client {
    agent: ureq::Agent,
    endpoints: Vec<SocketAddr>,
    good: Answering,
}

/// The place of the endpoint that answered last. Clients of the same endpoints that share it need not find out one after
/// another that one is lost.
#[derive(Clone, Debug, Default)]
pub struct Answering {
    last: Arc<AtomicUsize>,
    avoided: Arc<RwLock<Vec<IpAddr>>>,
}

impl Answering {
    /// Tries the endpoints on these hosts last. An endpoint that answers slowly would otherwise stay first.
    pub fn avoid(&self, hosts: Vec<IpAddr>) {
        *self.avoided.write().unwrap_or_else(PoisonError::into_inner) = hosts;
    }

    /// The places of the endpoints, in the order in which they are tried.
    fn order(&self, endpoints: &[SocketAddr]) -> Vec<usize> {
        let avoided = self.avoided.read().unwrap_or_else(PoisonError::into_inner);
        let first = self.last.load(Ordering::Relaxed);
        let mut order: Vec<_> = endpoints.iter().enumerate().collect();
        order.sort_by_key(|(place, endpoint)| (avoided.contains(&endpoint.ip()), *place < first));
        order.into_iter().map(|(place, _)| place).collect()
    }
}

/// Whether a question may be asked again when nobody knows whether it was carried out.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Again {
    Harmless,
    Never,
}

impl Client {
    /// Reads the certificates; connects when there is something to ask.
    pub fn new(access: &Access) -> Result<Self, Trouble> {
        Self::beside(access, &Answering::default())
    }

    /// The same, beside other clients of the same endpoints.
    pub fn beside(access: &Access, good: &Answering) -> Result<Self, Trouble> {
        let [ca, chain] = [&access.ca, &access.certificate].map(|path| read(path, mtls::certificates));
        let agent = mtls::connect(&ca?, &chain?, read(&access.key, mtls::private_key)?, ATTEMPT);
        Ok(Self { agent, endpoints: access.endpoints.clone(), good: good.clone() })
    }

    /// The answering member's own view, which needs no quorum.
    pub fn status(&self, deadline: Instant) -> Result<Status, Trouble> {
        self.ask("/v3/maintenance/status", &json!({}), Again::Harmless, deadline)
    }

    /// Has the member that is asked, which must be etcd's leader, hand its lead to another one; it has when this returns.
    pub fn hand_on(&self, to: &str, deadline: Instant) -> Result<(), Trouble> {
        let body = json!({ "targetID": to });
        self.ask::<Value>("/v3/maintenance/transfer-leadership", &body, Again::Never, deadline).map(drop)
    }

    /// Clears every CORRUPT alarm. Each is stored under a member ID, which may be that of a previous cluster.
    pub fn disarm_corrupt(&self, deadline: Instant) -> Result<(), Trouble> {
        let send = |body| self.ask::<Value>("/v3/maintenance/alarm", &body, Again::Harmless, deadline);
        let listed = send(json!({ "action": "GET" }))?;
        let alarms = listed["alarms"].as_array().into_iter().flatten();
        alarms.filter(|alarm| alarm["alarm"] == "CORRUPT").try_for_each(|alarm| {
            send(json!({ "action": "DEACTIVATE", "memberID": alarm["memberID"], "alarm": "CORRUPT" })).map(drop)
        })
    }

    /// Discards the history before a revision, and waits until the answering member has removed it from its database.
    pub(super) fn compact(&self, revision: u64, deadline: Instant) -> Result<(), Trouble> {
        let body = json!({ "revision": revision.to_string(), "physical": true });
        match self.ask::<Value>("/v3/kv/compaction", &body, Again::Harmless, deadline) {
            // The member also waits for the earlier compaction before it reports this.
            Err(Trouble::Refused { words, .. }) if words.contains("has been compacted") => Ok(()),
            other => other.map(drop),
        }
    }

    /// Rewrites the answering member's database without its free pages.
    pub(super) fn defragment(&self, deadline: Instant) -> Result<(), Trouble> {
        self.ask::<Value>("/v3/maintenance/defragment", &json!({}), Again::Never, deadline).map(drop)
    }

    /// The members.
    pub fn members(&self, deadline: Instant) -> Result<Vec<EtcdMember>, Trouble> {
        self.ask::<Members>("/v3/cluster/member/list", &json!({}), Again::Harmless, deadline).map(Into::into)
    }

    /// Adds a member that is reached at this address: without a vote, until it is given one.
    pub fn add_learner(&self, peer_url: &str, deadline: Instant) -> Result<(), Trouble> {
        let body = json!({ "peerURLs": [peer_url], "isLearner": true });
        self.ask::<Value>("/v3/cluster/member/add", &body, Again::Never, deadline).map(drop)
    }

    /// Changes the address at which the other members reach a member.
    pub fn update_member(&self, member: &str, peer_url: &str, deadline: Instant) -> Result<(), Trouble> {
        let body = json!({ "ID": member, "peerURLs": [peer_url] });
        self.ask::<Value>("/v3/cluster/member/update", &body, Again::Never, deadline).map(drop)
    }

    /// Gives a member its vote; refused as long as it lacks what the others have.
    pub fn promote(&self, member: &str, deadline: Instant) -> Result<(), Trouble> {
        self.ask::<Value>("/v3/cluster/member/promote", &json!({ "ID": member }), Again::Never, deadline).map(drop)
    }

    /// Removes a member for good: it ends, and cannot come back as the one that it was.
    pub fn remove(&self, member: &str, deadline: Instant) -> Result<(), Trouble> {
        self.ask::<Value>("/v3/cluster/member/remove", &json!({ "ID": member }), Again::Never, deadline).map(drop)
    }

    /// All keys that begin with `prefix`, as of one revision; answered only after a quorum confirmed etcd's leader.
    pub fn range(&self, prefix: &str, deadline: Instant) -> Result<Range, Trouble> {
        let body = json!({ "key": b64(prefix), "rangeEnd": b64(after(prefix)) });
        let Ranged { header, kvs } = self.ask("/v3/kv/range", &body, Again::Harmless, deadline)?;
        Ok(Range { cluster: header.cluster_id, revision: header.revision, entries: kvs })
    }

    /// Carries out a transaction. When the error is not [`Trouble::untouched`], it may have been, or may yet be, done.
    pub fn txn(&self, txn: &Txn, deadline: Instant) -> Result<Swap, Trouble> {
        let Swapped { header, succeeded } = self.ask("/v3/kv/txn", &txn.body(), Again::Never, deadline)?;
        Ok(if succeeded { Swap::Done(header.revision) } else { Swap::Changed })
    }

    /// Puts a value, whatever was there; the revision.
    pub fn put(&self, key: &str, value: &[u8], deadline: Instant) -> Result<u64, Trouble> {
        self.always(Change::Put { key: key.to_owned(), value: value.to_owned(), lease: None }, deadline)
    }

    /// Deletes a key; the revision.
    pub fn delete(&self, key: &str, deadline: Instant) -> Result<u64, Trouble> {
        self.always(Change::Delete { key: key.to_owned() }, deadline)
    }

    /// Deletes every key that begins so.
    pub fn delete_all(&self, prefix: &str, deadline: Instant) -> Result<(), Trouble> {
        let body = json!({ "key": b64(prefix), "rangeEnd": b64(after(prefix)) });
        self.ask::<Value>("/v3/kv/deleterange", &body, Again::Harmless, deadline).map(drop)
    }

    fn always(&self, change: Change, deadline: Instant) -> Result<u64, Trouble> {
        match self.txn(&Txn { compares: vec![], changes: vec![change] }, deadline)? {
            Swap::Done(revision) => Ok(revision),
            Swap::Changed => Err(Trouble::Silent("etcd rejected an unconditional transaction".to_owned())),
        }
    }

    /// A new lease of so many seconds; its number. One that was granted without the answer arriving ends by itself.
    pub fn grant(&self, seconds: u64, deadline: Instant) -> Result<u64, Trouble> {
        let body = json!({ "TTL": seconds.to_string() });
        self.ask::<Granted>("/v3/lease/grant", &body, Again::Harmless, deadline).map(|granted| granted.id)
    }

    /// Prolongs a lease to its full time; `false` when there is no such lease any more.
    pub fn keep(&self, lease: u64, deadline: Instant) -> Result<bool, Trouble> {
        self.keep_alive(lease, deadline).map(|ttl| !ttl.is_zero())
    }

    /// The same, returning the lease's TTL; zero when there is no such lease.
    pub fn keep_alive(&self, lease: u64, deadline: Instant) -> Result<Duration, Trouble> {
        let body = json!({ "ID": lease.to_string() });
        let kept: Kept = self.ask("/v3/lease/keepalive", &body, Again::Harmless, deadline)?;
        Ok(Duration::from_secs(kept.result.ttl))
    }

    /// Ends a lease, and with it the keys that hang on it. One that has ended already is no error.
    pub fn revoke(&self, lease: u64, deadline: Instant) -> Result<(), Trouble> {
        let body = json!({ "ID": lease.to_string() });
        match self.ask::<Value>("/v3/lease/revoke", &body, Again::Harmless, deadline) {
            Err(trouble) if trouble.missing() => Ok(()),
            other => other.map(drop),
        }
    }

    fn ask<A: for<'de> Deserialize<'de>>(
        &self,
        path: &str,
        body: &Value,
        again: Again,
        deadline: Instant,
    ) -> Result<A, Trouble> {
        let count = self.endpoints.len();
        let reason = if count == 0 { "no endpoint is known" } else { "timed out before the request was sent" };
        let mut last = Trouble::Unsent(reason.to_owned());
        for place in self.good.order(&self.endpoints) {
            let left = deadline.saturating_duration_since(Instant::now());
            if left.is_zero() {
                break;
            }
            // Where there is nowhere else to ask, there is nothing to save time for.
            let connect = if count > 1 { left.min(ATTEMPT) } else { left };
            let limit = if again == Again::Harmless { connect } else { left };
            let mut outcome = self.attempt(place, path, body, (connect, limit));
            // This member can answer now, whereas the next one may be the lost leader.
            if again == Again::Harmless && outcome.as_ref().is_err_and(Trouble::leader_changed) {
                let limit = limit.min(deadline.saturating_duration_since(Instant::now()));
                outcome = self.attempt(place, path, body, (limit, limit));
            }
            match outcome {
                Ok(answer) => {
                    self.good.last.store(place, Ordering::Relaxed);
                    return Ok(answer);
                }
                Err(trouble) => {
                    let on = if again == Again::Harmless {
                        trouble.elsewhere()
                    } else {
                        matches!(trouble, Trouble::Unsent(_))
                    };
                    // Whatever comes of this question, the next one begins with another endpoint.
                    if trouble.elsewhere() {
                        self.good.last.store((place + 1) % count, Ordering::Relaxed);
                    }
                    last = trouble;
                    if !on {
                        break;
                    }
                }
            }
        }
        Err(last)
    }

    /// What the first endpoint that has a quorum says, for as long as that takes.
    pub(super) fn stream(&self, path: &str) -> Result<BodyReader<'static>, Trouble> {
        let mut last = Trouble::Unsent("no endpoint is known".to_owned());
        for (place, endpoint) in self.endpoints.iter().enumerate() {
            // A member that is cut off from the others would still say something, and what it has may be old.
            let read = json!({ "key": b64(b"quorate") });
            if let Err(trouble) = self.attempt::<Ranged>(place, "/v3/kv/range", &read, (ATTEMPT, STREAM)) {
                last = trouble;
                continue;
            }
            let request = self.agent.post(format!("https://{endpoint}{path}"));
            let request = request.config().timeout_global(None).timeout_recv_response(Some(STREAM)).build();
            match request.send_json(json!({})) {
                Ok(response) if response.status().is_success() => return Ok(response.into_body().into_reader()),
                Ok(response) => last = Trouble::Silent(format!("{endpoint} answers {}", response.status())),
                Err(error) => last = error.into(),
            }
        }
        Err(last)
    }

    fn attempt<A: for<'de> Deserialize<'de>>(
        &self,
        place: usize,
        path: &str,
        body: &Value,
        (connect, limit): (Duration, Duration),
    ) -> Result<A, Trouble> {
        let Some(endpoint) = self.endpoints.get(place) else {
            return Err(Trouble::Unsent("no endpoint is known".to_owned()));
        };
        let request = self
            .agent
            .post(format!("https://{endpoint}{path}"))
            .config()
            .timeout_global(Some(limit))
            .timeout_connect(Some(connect))
            .build();
        let mut response = request.send_json(body)?;
        let well = response.status().is_success();
        let text = response.body_mut().with_config().limit(LONGEST).read_to_string()?;
        understand(well, &text)
    }
}

/// The first object of an answer: keep-alives are answered by a stream.
fn understand<A: for<'de> Deserialize<'de>>(well: bool, text: &str) -> Result<A, Trouble> {
    let damaged = |e: serde_json::Error| Trouble::Silent(format!("cannot parse the response from etcd: {e}"));
    let first = serde_json::Deserializer::from_str(text).into_iter::<Value>().next();
    let answer = first.unwrap_or(Ok(Value::Null)).map_err(damaged)?;
    match (well, answer.get("error")) {
        (true, None) => serde_json::from_value(answer).map_err(damaged),
        // In a stream the refusal is an object under `error`, otherwise `error` is the words again.
        (_, Some(error)) if error.is_object() => Err(refusal(error)),
        _ => Err(refusal(&answer)),
    }
}

fn refusal(answer: &Value) -> Trouble {
    let Refusal { code, message } = serde_json::from_value(answer.clone()).unwrap_or_default();
    let words =
        if message.is_empty() { "etcd rejected the request without an error message".to_owned() } else { message };
    Trouble::Refused { code, words }
}

/// The first key after all that begin with `prefix`.
fn after(prefix: &str) -> Vec<u8> {
    let mut end = prefix.as_bytes().to_vec();
    while let Some(last) = end.pop() {
        if last < u8::MAX {
            end.push(last + 1);
            return end;
        }
    }
    // etcd's word for "to the end".
    vec![0]
}

/// What a file holds, by `parse`; trouble names the file.
fn read<P>(path: &Path, parse: impl Fn(&[u8]) -> Result<P, String>) -> Result<P, Trouble> {
    fs::read(path)
        .map_err(|e| e.to_string())
        .and_then(|pem| parse(&pem))
        .map_err(|error| Trouble::File { path: path.to_owned(), error })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_avoided_endpoint_comes_last_even_if_it_answered() {
        let (endpoints, answering) =
            ([1, 2, 3].map(|n| SocketAddr::from(([127, 0, 0, n], 2379))), Answering::default());
        answering.last.store(1, Ordering::Relaxed);
        assert_eq!(answering.order(&endpoints), [1, 2, 0]);
        answering.avoid(vec![endpoints[1].ip()]);
        assert_eq!(answering.order(&endpoints), [2, 0, 1]);
    }

    #[test]
    fn a_prefix_ends_before_the_next_one() {
        assert_eq!(after("quorate/database/"), b"quorate/database0");
        assert_eq!(after(""), [0]);
    }

    #[test]
    fn the_first_object_of_a_stream_is_the_answer() {
        let kept: Kept = understand(true, "{\"result\":{\"ID\":\"7\",\"TTL\":\"5\"}}\n{\"result\":{}}\n").unwrap();
        assert_eq!(kept.result.ttl, 5);
        let refused = understand::<Kept>(true, r#"{"error":{"grpc_code":14,"http_code":503,"message":"no leader"}}"#);
        assert_eq!(refused.unwrap_err(), Trouble::Refused { code: 14, words: "no leader".into() });
        let plain = r#"{"error":"etcdserver: requested lease not found","code":5,"message":"etcdserver: requested lease not found"}"#;
        assert!(understand::<Value>(false, plain).unwrap_err().missing());
        assert!(!understand::<Value>(false, "<html>").unwrap_err().untouched());
        assert!(!understand::<Value>(false, "").unwrap_err().untouched());
    }

    #[test]
    fn an_endpoint_that_is_closed_costs_nothing_and_changes_nothing() {
        let closed = std::net::TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
        let client = Client {
            agent: net::http::client(net::http::straight(ATTEMPT).build()),
            endpoints: vec![closed, closed],
            good: Answering::default(),
        };
        let since = Instant::now();
        assert!(client.put("a", b"b", since + Duration::from_secs(2)).unwrap_err().untouched());
        assert!(since.elapsed() < Duration::from_millis(300));
    }
}

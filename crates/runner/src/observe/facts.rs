//! Observes the hosts: collects facts in one round trip, and compares the hosts with the cluster file in another.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use model::{Cluster, HostName};
use planner::Plan;
use planner::desired::EngineSource;
use planner::steps::{Comparisons, plan};
use time::OffsetDateTime;
use wire::{ClusterState, Comparison, FactQuery, Facts, LockGrant, LockRequest, Note};

use crate::Error;
use crate::connection::call;
use crate::connection::fleet::{Fleet, Replies, call_hosts};
use crate::connection::link::Link;
use crate::credentials::secrets;
use crate::observe::clock_skew::{self, Offset};

/// A host that does not answer within this time is treated as lost.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(60);
pub const FACTS_TIMEOUT: Duration = Duration::from_secs(30);

/// The facts and clock offsets of all reachable hosts.
pub struct FleetFacts {
    pub facts: BTreeMap<HostName, Facts>,
    /// Each host's clock minus this machine's, in milliseconds.
    pub skew_ms: BTreeMap<HostName, i64>,
}

/// Collects the facts of every connected host. `extra_queries` adds the caller's queries.
pub async fn collect(
    cluster: &Cluster,
    fleet: &mut Fleet,
    limit: Duration,
    extra_queries: impl Fn(&model::Host) -> Vec<FactQuery>,
) -> FleetFacts {
    let answers = request_facts(cluster, &fleet.links, limit, extra_queries).await;
    from_replies(fleet, answers)
}

/// The hosts' replies to one request for facts.
pub struct FactReplies {
    replies: Replies<(Facts, Offset)>,
}

/// Like [`collect`], but only for `links`, and returns the raw replies.
pub async fn request_facts(
    cluster: &Cluster,
    links: &BTreeMap<HostName, Link>,
    limit: Duration,
    extra_queries: impl Fn(&model::Host) -> Vec<FactQuery>,
) -> FactReplies {
    let (sent, clock) = (Instant::now(), now_ms());
    let replies = call_hosts(cluster, links, limit, |host| {
        let mut queries = planner::desired::queries(cluster, host);
        queries.extend(extra_queries(host));
        Some(call::facts(queries).and_then(move |facts| {
            let received = clock.saturating_add(i64::try_from(sent.elapsed().as_millis()).unwrap_or(i64::MAX));
            let offset = Offset::new(clock, facts.worked_ms, facts.clock_ms, received);
            Some((facts, offset))
        }))
    })
    .await;
    FactReplies { replies }
}

/// Extracts the facts and clock offsets from the replies. A host with an error is marked as absent.
pub fn from_replies(fleet: &mut Fleet, FactReplies { replies }: FactReplies) -> FleetFacts {
    let replies = fleet.successes_marking_absent(replies).into_iter();
    let (facts, offsets) = replies.map(|(host, (facts, offset))| ((host.clone(), facts), (host, offset))).unzip();
    FleetFacts { facts, skew_ms: clock_skew::estimate(&offsets) }
}

/// Milliseconds since 1970 by this machine's clock.
pub fn now_ms() -> i64 {
    i64::try_from(OffsetDateTime::now_utc().unix_timestamp_nanos() / 1_000_000).unwrap_or(i64::MAX)
}

/// Compares every reachable host with the cluster file. With `lock`, it takes the run lock in the same round trip.
pub async fn compare(
    cluster: &Cluster,
    fleet: &mut Fleet,
    facts: &BTreeMap<HostName, Facts>,
    state: &ClusterState,
    (recover_with, supply): (Option<&HostName>, EngineSource<'_>),
    lock: Option<&(dyn Fn(&HostName) -> LockRequest + Sync)>,
) -> (Plan, BTreeMap<HostName, LockGrant>) {
    let desired = planner::desired::per_host(&planner::desired::parts(cluster, facts, recover_with, supply));
    let answers = fleet
        .call_all(REQUEST_TIMEOUT, |host| {
            let resources = desired.get(host).map(Vec::as_slice).unwrap_or_default();
            let filled = resources.iter().map(|r| secrets::fill(r, &state.secrets));
            let filled = filled.map(|r| components::attach_inputs(r, cluster, &state.secrets.passwords)).collect();
            Some(call::observe(filled, lock.map(|l| l(host))))
        })
        .await;
    drop(desired);
    let mut observed: BTreeMap<HostName, Vec<Comparison>> = BTreeMap::new();
    let mut grants = BTreeMap::new();
    for (host, (seen, lock)) in fleet.successes_marking_absent(answers) {
        grants.extend(lock.map(|l| (host.clone(), l)));
        observed.insert(host, seen);
    }
    // A host lost between the two round trips is treated as absent.
    let facts: BTreeMap<_, _> =
        facts.iter().filter(|(h, _)| observed.contains_key(*h)).map(|(h, f)| (h.clone(), f.clone())).collect();
    let seen =
        Comparisons { facts: &facts, observed: &observed, absent: &fleet.absent, recover_with, engine_source: supply };
    let plan = plan(cluster, seen);
    (plan, grants)
}

/// Stores the cluster state on the state hosts. A majority must have it before anything depends on it.
pub async fn store(fleet: &mut Fleet, state_hosts: &[HostName], token: u64, state: &ClusterState) -> Result<(), Error> {
    let state = ClusterState { token: Some(token), ..state.clone() };
    let answers = fleet
        .call_all(REQUEST_TIMEOUT, |host| {
            state_hosts.contains(host).then(|| call::store(token, Box::new(state.clone())))
        })
        .await;
    let stored = answers.values().filter(|a| a.is_ok()).count();
    if stored * 2 > state_hosts.len() {
        return Ok(());
    }
    let refusal = answers.into_values().find_map(Result::err);
    Err(Error::Noted(refusal.unwrap_or_else(|| {
        fleet.add_connection_errors(
            Note::new("state-no-majority").with("stored", stored).with("keepers", state_hosts.len()),
        )
    })))
}

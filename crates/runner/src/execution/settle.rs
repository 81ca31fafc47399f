//! The end of a run: probes the cluster until it works, and releases the lock.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use futures_util::StreamExt;
use futures_util::stream::FuturesUnordered;
use model::{Cluster, Host, HostName};
use planner::health::{Health, State, held_roles};
use planner::platform_wait::PlatformWait;
use planner::slow_hosts::{self, SlowHosts};
use wire::platform::login;
use wire::{Note, ProbeReport, code};

use crate::connection::fleet::{Fleet, Replies, call_hosts, successes};
use crate::connection::{call, timeouts};
use crate::execution::options::{ApplyOptions, emit_notes};
use crate::observe::health::Prober;
use crate::observe::transfers::{self, Reporter};
use crate::state::lock::release;

/// The delay before the run reports what it is waiting for.
const WAIT_NOTICE_DELAY: Duration = Duration::from_secs(2);
const FAST_ROUND_INTERVAL: Duration = Duration::from_millis(100);
/// Probing an unassigned address takes a second. The next round starts without waiting, and may find it assigned.
const ROUND_INTERVAL: Duration = Duration::from_millis(300);
const MAX_CONCURRENT_ROUNDS: usize = 3;
/// How long rounds may overlap. A longer wait may mean that a host is overloaded, and more probes would prolong that.
const OVERLAP_PERIOD: Duration = Duration::from_secs(5);
/// How long a host may be overloaded by the services that the run has started.
const BUSY_PERIOD: Duration = Duration::from_secs(15);
/// The interval between probe rounds on a slow host. Continuous probing would keep it slow.
pub(crate) const SLOW_ROUND_INTERVAL: Duration = Duration::from_secs(1);
/// The note codes of probes that timed out, which a busy host can cause.
const TIMEOUT_CODES: [&str; 2] = [code::PROBE_HANGS, code::UNIT_UNKNOWN];
/// How long this machine may take to learn that a virtual IP has moved. It may also have no route to it at all.
const ARP_GRACE: Duration = Duration::from_secs(3);

/// The conditions of the wait at the end of a run.
pub struct SettleOptions {
    /// Nothing was changed, so one probe round is enough.
    pub unchanged: bool,
    pub timeout: Duration,
    /// Extends the timeout. `None` unless the run has completed its steps on all hosts.
    pub slow_hosts: Option<SlowHosts>,
    /// The components to wait for. `None` means all.
    pub awaited_components: Option<BTreeSet<String>>,
    /// The cluster with both the old and the new virtual IPs, if their change is incomplete.
    pub vip_overlap: Option<Cluster>,
    /// Hosts without steps, and the generation that they receive with the first probe round.
    pub untouched_hosts: BTreeMap<HostName, u64>,
}

/// A host's reports, and whether it released the lock in the same round trip.
type Answer = (Vec<ProbeReport>, bool);
type Answers = Replies<Answer>;

/// Probes the cluster until it works or the wait times out, and releases the lock.
///
/// Also returns how often each untouched host had to be probed again.
pub async fn settle(
    options: &ApplyOptions,
    fleet: &mut Fleet,
    token: u64,
    conditions: SettleOptions,
) -> (Health, BTreeMap<HostName, u64>) {
    let SettleOptions {
        unchanged,
        timeout,
        mut slow_hosts,
        awaited_components: touched,
        vip_overlap: moving,
        untouched_hosts: untouched,
    } = conditions;
    let probing = Prober { cluster: &options.cluster, vip_overlap: moving.as_ref() };
    let begun = Instant::now();
    let (mut deadline, mut copy_announced, mut healing_progress) = (begun + timeout, false, None);
    let (links, mut released, mut announced) = (fleet.links.clone(), false, false);
    // After a run without changes, the first round also releases the lock. Hosts in `known` are not probed again.
    let probe_round = |finish: bool, first: bool, mut known: Answers| {
        let (links, probing, untouched) = (&links, &probing, &untouched);
        async move {
            let request = |host: &Host| {
                let probes = (!known.contains_key(&host.name)).then(|| probing.probes(host))?;
                let generation = untouched.get(&host.name).copied().filter(|_| first);
                let releases = finish || generation.is_some();
                let call = if releases { call::finish(probes, token, generation) } else { call::probe(probes) };
                Some(call.and_then(move |reports| Some((reports, releases))))
            };
            let host_replies = call_hosts(probing.cluster, links, Duration::from_secs(10), request);
            let (answers, local_reports) = tokio::join!(host_replies, probing.probe_as_client());
            known.extend(answers);
            (known, local_reports)
        }
    };
    let mut rounds = FuturesUnordered::from_iter([probe_round(unchanged, true, Answers::new())]);
    // `None` until the untouched hosts have answered.
    let mut stable = untouched.is_empty().then(Answers::new);
    // A round over many hosts is slow by itself, and overlapping rounds would make it slower.
    let max_rounds = if timeouts::extra_for_hosts(links.len()).is_zero() { MAX_CONCURRENT_ROUNDS } else { 1 };
    let mut extended = false;
    let mut first_round_trips = BTreeMap::new();
    let mut progress = Reporter::new(None, |event| drop(options.events.send(event)));
    loop {
        let may_overlap = rounds.len() < max_rounds
            && begun.elapsed() < OVERLAP_PERIOD
            && (released || !unchanged)
            && stable.is_some();
        let next = tokio::select! {
            Some(round) = rounds.next() => Some(round),
            () = tokio::time::sleep(ROUND_INTERVAL), if may_overlap => None,
        };
        let Some((answers, local_reports)) = next else {
            rounds.push(probe_round(false, false, stable.clone().unwrap_or_default()));
            continue;
        };
        let known = stable.get_or_insert_with(|| {
            first_round_trips = fleet.round_trips();
            let mut stable_replies = answers.clone();
            stable_replies.retain(|host, answer| untouched.contains_key(host) && is_stable(answer));
            stable_replies
        });
        // The untouched hosts may be the cause of such a long wait, so they are probed again.
        if begun.elapsed() >= OVERLAP_PERIOD {
            known.clear();
        }
        fleet.mark_disconnected(&answers);
        released |= unchanged && answers.values().flatten().any(|(_, released)| *released);
        let answers: Replies<Vec<ProbeReport>> =
            answers.into_iter().map(|(host, answer)| (host, answer.map(|(reports, _)| reports))).collect();
        let (mut slow_host, mut is_only_slow) = (None, false);
        if let Some(slow_hosts) = slow_hosts.as_mut().filter(|_| fleet.absent.is_empty()) {
            let reports = successes(answers.clone());
            slow_host = slow_hosts.observe(begun.elapsed(), &reports);
            is_only_slow = slow_host.is_some() && slow_hosts.explains_timeout(&reports);
        }
        let health = probing.health(fleet, answers, &local_reports);
        let part_works = touched.as_ref().is_some_and(|t| {
            health
                .components
                .iter()
                .filter(|c| t.iter().any(|id| components::is_part(&c.component, id)))
                .all(|c| c.healthy == c.total)
        });
        let works = health.is_settled(&options.cluster)
            || health.is_settled_without(&options.cluster, &fleet.absent)
            || part_works;
        let platform = health.platform_wait(&options.cluster);
        let works = works || platform == PlatformWait::Skipped;
        // A probe that timed out under the run's own load is inconclusive, even for a component that is not waited for.
        let has_timeouts =
            health.components.iter().flat_map(|c| &c.notes).any(|(_, note)| TIMEOUT_CODES.contains(&&*note.code));
        let works = works && !(has_timeouts && begun.elapsed() < BUSY_PERIOD);
        let works = works && (!is_only_slow || health.state == State::Healthy);
        let unreachable = !unchanged && health.remarks.iter().any(|note| note.code == code::ENDPOINT_NOT_FROM_HERE);
        let works = works && !(unreachable && begun.elapsed() < ARP_GRACE);
        // A new replica replicates briefly before it turns out to need a full copy, so no step waits for that copy.
        let healing = find_healing_host(&health).filter(|(_, remaining)| {
            !unchanged && healing_progress.replace(remaining.clone()).as_ref() != Some(remaining)
        });
        if let Some(host) = find_copying_host(&health)
            .or(healing.map(|(host, _)| host))
            .filter(|_| !works && begun.elapsed().as_secs() < components::COPY_TIMEOUT_S)
        {
            deadline = Instant::now() + timeout;
            announced = true;
            if !std::mem::replace(&mut copy_announced, true) {
                emit_notes(options, vec![Note::new("settling-copy").with("host", host)]);
            }
        }
        if platform == PlatformWait::Extended
            && slow_hosts.is_some()
            && begun.elapsed().as_secs() < login::START_TIMEOUT_S
        {
            deadline = deadline.max(Instant::now() + BUSY_PERIOD);
        }
        let overdue = Instant::now() >= deadline;
        if works || (overdue && slow_host.is_none()) || options.stop.is_cancelled() {
            if !released {
                let mut rest = fleet.links.clone();
                rest.retain(|host, _| !untouched.contains_key(host));
                release(&rest, token).await;
            }
            let retries = untouched
                .keys()
                .filter_map(|host| Some((host.clone(), links.get(host)?.round_trips() - first_round_trips.get(host)?)));
            return (health, retries.collect());
        }
        progress.update(transfers::from_health(&health));
        if let Some(host) = slow_host.filter(|_| overdue && !extended) {
            extended = true;
            let seconds = slow_hosts::MAX_EXTENDED_WAIT.saturating_sub(begun.elapsed()).as_secs();
            emit_notes(options, vec![Note::new("settling-slow").with("host", host).with("seconds", seconds)]);
        }
        if !announced && begun.elapsed() >= WAIT_NOTICE_DELAY {
            announced = true;
            let seconds = timeout.as_secs();
            let note = Note::new("settling").with("seconds", seconds);
            let note = match health.first_fault() {
                Some((host, what)) => note.with("host", host).with_note("what", &what),
                None => note.with("host", "none").with("what", "none"),
            };
            emit_notes(options, vec![note]);
        }
        if rounds.is_empty() {
            let pause = match begun.elapsed() {
                waited if waited < OVERLAP_PERIOD => FAST_ROUND_INTERVAL,
                waited if waited < BUSY_PERIOD => ROUND_INTERVAL,
                _ => SLOW_ROUND_INTERVAL,
            };
            tokio::time::sleep(pause).await;
            rounds.push(probe_round(unchanged && !released, false, known.clone()));
        }
    }
}

/// Whether a host passes all probes, and has no active role that may move while the others settle.
fn is_stable(answer: &Result<Answer, Note>) -> bool {
    matches!(answer, Ok((reports, true)) if reports.iter().all(|r| r.ok) && held_roles(reports).is_empty())
}

/// A host that is receiving a full copy of the data (state transfer). The duration depends on the data size.
fn find_copying_host(health: &Health) -> Option<&HostName> {
    let mut notes = health.components.iter().flat_map(|component| &component.notes);
    notes.find(|(_, note)| note.code == wire::COPYING).map(|(host, _)| host)
}

/// A storage replica that is being healed, with its progress. The wait continues as long as it makes progress.
fn find_healing_host(health: &Health) -> Option<&(HostName, Note)> {
    health.components.iter().flat_map(|component| &component.notes).find(|(_, note)| note.code == wire::HEALING)
}

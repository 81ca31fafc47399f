//! The end of a run: the cluster is seen to work, and the lock is given up with the last look.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use futures_util::StreamExt;
use futures_util::stream::FuturesUnordered;
use model::{Cluster, Host, HostName};
use planner::health::{Health, State, leads};
use planner::login::PlatformWait;
use planner::slow::{self, SlowHosts};
use wire::platform::login;
use wire::{Note, ProbeReport, code};

use crate::fleet::{Fleet, Replies, ask_hosts, successes};
use crate::lock::release;
use crate::options::{ApplyOptions, tell};
use crate::status::Probing;
use crate::transfers::{self, Reporter};
use crate::{allowance, call};

/// After this it is said what is waited for.
const SETTLE_QUIETLY: Duration = Duration::from_secs(2);
const SETTLE_PAUSE: Duration = Duration::from_millis(100);
/// A look at an address that nobody has yet takes a second. The next one does not wait for it, and may find the address there.
const NEXT_LOOK: Duration = Duration::from_millis(300);
const LOOKS: usize = 3;
/// So long. Whatever takes longer may be a host that is too busy for its probes, which more of them would keep so.
const EAGER: Duration = Duration::from_secs(5);
/// So long a host may be too busy with what the run has started.
const BUSY: Duration = Duration::from_secs(15);
/// Between two rounds of probes on a slow host. Continuous probing would keep it slow.
pub(crate) const SLOW_PAUSE: Duration = Duration::from_secs(1);
/// Notes of probes that got no answer in time, which a busy host can cause.
const TIMEOUTS: [&str; 2] = [code::PROBE_HANGS, code::UNIT_UNKNOWN];
/// How long this machine may take to learn that a virtual IP has moved. It may also have no route to it at all.
const ARP_GRACE: Duration = Duration::from_secs(3);

/// What is waited for before a run ends.
pub struct Settle {
    /// Nothing was done, so one look is enough.
    pub unchanged: bool,
    pub patience: Duration,
    /// Extends the patience. `None` unless the run has completed its steps on all hosts.
    pub slow_hosts: Option<SlowHosts>,
    /// Only these components; `None` for everything.
    pub touched: Option<BTreeSet<String>>,
    /// The cluster with the former addresses too, where virtual IPs were to move.
    pub moving: Option<Cluster>,
    /// Hosts that the run had no use for, and the generation that they hear of with the first look.
    pub untouched: BTreeMap<HostName, u64>,
}

/// A host's reports, and whether it released the lock in the same round trip.
type Answer = (Vec<ProbeReport>, bool);
type Answers = Replies<Answer>;

/// Sees the cluster work, and gives up the lock with the last look.
///
/// Also returns how often each untouched host had to be probed again.
pub async fn settle(
    options: &ApplyOptions,
    fleet: &mut Fleet,
    token: u64,
    wanted: Settle,
) -> (Health, BTreeMap<HostName, u64>) {
    let Settle { unchanged, patience, mut slow_hosts, touched, moving, untouched } = wanted;
    let probing = Probing { cluster: &options.cluster, moving: moving.as_ref() };
    let begun = Instant::now();
    let (mut deadline, mut copied, mut healed) = (begun + patience, false, None);
    let (links, mut released, mut said) = (fleet.links.clone(), false, false);
    // A run that changed nothing needs a single look: the lock goes with it. Who is among the `known` is not asked.
    let look = |finish: bool, first: bool, mut known: Answers| {
        let (links, probing, untouched) = (&links, &probing, &untouched);
        async move {
            let request = |host: &Host| {
                let probes = (!known.contains_key(&host.name)).then(|| probing.probes(host))?;
                let generation = untouched.get(&host.name).copied().filter(|_| first);
                let releases = finish || generation.is_some();
                let call = if releases { call::finish(probes, token, generation) } else { call::probe(probes) };
                Some(call.and_then(move |reports| Some((reports, releases))))
            };
            let asked = ask_hosts(probing.cluster, links, Duration::from_secs(10), request);
            let (answers, here) = tokio::join!(asked, probing.clients_here());
            known.extend(answers);
            (known, here)
        }
    };
    let mut looks = FuturesUnordered::from_iter([look(unchanged, true, Answers::new())]);
    // `None` until the untouched hosts have answered.
    let mut calm = untouched.is_empty().then(Answers::new);
    // A round over many hosts is slow by itself, and overlapping rounds would make it slower.
    let most_looks = if allowance::for_round(links.len()).is_zero() { LOOKS } else { 1 };
    let mut extended = false;
    let mut first_round_trips = BTreeMap::new();
    let mut progress = Reporter::new(None, |event| drop(options.events.send(event)));
    loop {
        let eager = looks.len() < most_looks && begun.elapsed() < EAGER && (released || !unchanged) && calm.is_some();
        let next = tokio::select! {
            Some(seen) = looks.next() => Some(seen),
            () = tokio::time::sleep(NEXT_LOOK), if eager => None,
        };
        let Some((answers, here)) = next else {
            looks.push(look(false, false, calm.clone().unwrap_or_default()));
            continue;
        };
        let known = calm.get_or_insert_with(|| {
            first_round_trips = fleet.round_trips();
            let mut theirs = answers.clone();
            theirs.retain(|host, answer| untouched.contains_key(host) && is_calm(answer));
            theirs
        });
        // What takes so long may have to do with them after all.
        if begun.elapsed() >= EAGER {
            known.clear();
        }
        fleet.miss(&answers);
        released |= unchanged && answers.values().flatten().any(|(_, released)| *released);
        let answers: Replies<Vec<ProbeReport>> =
            answers.into_iter().map(|(host, answer)| (host, answer.map(|(reports, _)| reports))).collect();
        let (mut slow_host, mut is_only_slow) = (None, false);
        if let Some(slow_hosts) = slow_hosts.as_mut().filter(|_| fleet.absent.is_empty()) {
            let reports = successes(answers.clone());
            slow_host = slow_hosts.observe(begun.elapsed(), &reports);
            is_only_slow = slow_host.is_some() && slow_hosts.explains_timeout(&reports);
        }
        let seen = probing.health(fleet, answers, &here);
        let part_works = touched.as_ref().is_some_and(|t| {
            seen.components
                .iter()
                .filter(|c| t.iter().any(|id| components::is_part(&c.component, id)))
                .all(|c| c.healthy == c.total)
        });
        let works =
            seen.settled(&options.cluster) || seen.settled_without(&options.cluster, &fleet.absent) || part_works;
        let platform = seen.platform_wait(&options.cluster);
        let works = works || platform == PlatformWait::Skipped;
        // A probe that the run itself has kept from answering says nothing, also of what is not waited for.
        let late = seen.components.iter().flat_map(|c| &c.notes).any(|(_, note)| TIMEOUTS.contains(&&*note.code));
        let works = works && !(late && begun.elapsed() < BUSY);
        let works = works && (!is_only_slow || seen.state == State::Healthy);
        let unreachable = !unchanged && seen.remarks.iter().any(|note| note.code == code::ENDPOINT_NOT_FROM_HERE);
        let works = works && !(unreachable && begun.elapsed() < ARP_GRACE);
        // A new replica follows for a moment before it turns out to need a copy: no step waits for that.
        let heals =
            healing(&seen).filter(|(_, left)| !unchanged && healed.replace(left.clone()).as_ref() != Some(left));
        if let Some(host) = copying(&seen)
            .or(heals.map(|(host, _)| host))
            .filter(|_| !works && begun.elapsed().as_secs() < components::COPY_LIMIT)
        {
            deadline = Instant::now() + patience;
            said = true;
            if !std::mem::replace(&mut copied, true) {
                tell(options, vec![Note::new("settling-copy").with("host", host)]);
            }
        }
        if platform == PlatformWait::Extended && slow_hosts.is_some() && begun.elapsed().as_secs() < login::START_S {
            deadline = deadline.max(Instant::now() + BUSY);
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
            return (seen, retries.collect());
        }
        progress.update(transfers::of_health(&seen));
        if let Some(host) = slow_host.filter(|_| overdue && !extended) {
            extended = true;
            let seconds = slow::LIMIT.saturating_sub(begun.elapsed()).as_secs();
            tell(options, vec![Note::new("settling-slow").with("host", host).with("seconds", seconds)]);
        }
        if !said && begun.elapsed() >= SETTLE_QUIETLY {
            said = true;
            let seconds = patience.as_secs();
            let note = Note::new("settling").with("seconds", seconds);
            let note = match seen.unsettled() {
                Some((host, what)) => note.with("host", host).with_note("what", &what),
                None => note.with("host", "none").with("what", "none"),
            };
            tell(options, vec![note]);
        }
        if looks.is_empty() {
            let pause = match begun.elapsed() {
                waited if waited < EAGER => SETTLE_PAUSE,
                waited if waited < BUSY => NEXT_LOOK,
                _ => SLOW_PAUSE,
            };
            tokio::time::sleep(pause).await;
            looks.push(look(unchanged && !released, false, known.clone()));
        }
    }
}

/// Whether all is well on a host, and it leads nothing that may move while the others settle.
fn is_calm(answer: &Result<Answer, Note>) -> bool {
    matches!(answer, Ok((reports, true)) if reports.iter().all(|r| r.ok) && leads(reports).is_empty())
}

/// A host that is getting a copy of the data, which takes as long as they are large.
fn copying(seen: &Health) -> Option<&HostName> {
    let mut notes = seen.components.iter().flat_map(|component| &component.notes);
    notes.find(|(_, note)| note.code == wire::COPYING).map(|(host, _)| host)
}

/// A copy that is being healed, and how far that is. It is waited for as long as it gets on.
fn healing(seen: &Health) -> Option<&(HostName, Note)> {
    seen.components.iter().flat_map(|component| &component.notes).find(|(_, note)| note.code == wire::HEALING)
}

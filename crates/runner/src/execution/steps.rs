//! Executes the steps of a plan. Each starts as soon as its dependencies are done. Disruptive steps run one at a time,
//! and only if the quorum guard allows them.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use model::HostName;
use planner::guard::{clears_by_itself, common_hosts_to_probe, guard, inconclusive_probes, waiting_note};
use planner::health::{ClusterReports, probes};
use planner::slow_hosts::SlowHosts;
use planner::{Plan, Step};
use time::OffsetDateTime;
use tokio::sync::{Mutex, watch};
use tokio::task::JoinSet;
use wire::transfer::Transfer;
use wire::{Note, Outcome, ProbeReport, Resource, StepRequest, code};

use crate::connection::call;
use crate::connection::fleet::{call_each, call_hosts, partition};
use crate::connection::link::Link;
use crate::connection::throttle::Throttle;
use crate::credentials::redact;
use crate::credentials::secrets::{self, UuidCache};
use crate::event::{Event, StepOutcome};
use crate::execution::context::{PauseLocation, Run};
use crate::execution::{uploads, validate};
use crate::observe::transfers::{self, Reporter};

/// How long the guard waits for a cluster that is still settling before it refuses.
const GUARD_TIMEOUT: Duration = Duration::from_secs(45);
/// How long a quorum must appear lost before a member is restarted regardless of it.
const QUORUM_LOSS_DELAY: Duration = Duration::from_secs(6);
const GUARD_INTERVAL: Duration = Duration::from_millis(500);
/// The interval at which a running step reports what it waits for.
const WAIT_REPORT_INTERVAL: Duration = Duration::from_secs(3);
/// Probes are expected to fail for this long during a normal start.
const NORMAL_START_TIME: Duration = Duration::from_secs(20);
/// Time beyond a step's own limit, in which the helper can report the timeout.
const REPLY_GRACE: Duration = Duration::from_secs(5);

/// Caches the hosts that the guard probes, by the components that a step disturbs. Computing them visits every host.
type HostsToProbe = BTreeMap<String, BTreeSet<HostName>>;

/// Executes the plan, and returns the outcome of every step.
pub async fn execute(run: Arc<Run>, plan: &Plan) -> BTreeMap<String, StepOutcome> {
    let mut senders: BTreeMap<String, watch::Sender<Option<StepOutcome>>> = BTreeMap::new();
    let mut receivers: BTreeMap<String, watch::Receiver<Option<StepOutcome>>> = BTreeMap::new();
    for step in &plan.steps {
        let (sender, receiver) = watch::channel(None);
        senders.insert(step.id.clone(), sender);
        receivers.insert(step.id.clone(), receiver);
    }
    let disruption_lock = Arc::new(Mutex::new(HostsToProbe::new()));
    let uuids = Arc::new(UuidCache::default());
    let mut windows: BTreeMap<&str, Arc<Throttle>> = BTreeMap::new();
    let mut tasks = JoinSet::new();
    for step in &plan.steps {
        let needs: Vec<_> = step.needs.iter().filter_map(|n| Some((n.clone(), receivers.get(n)?.clone()))).collect();
        let Some(sender) = senders.remove(&step.id) else { continue };
        let window = windows.entry(&step.component).or_insert_with(|| Arc::new(Throttle::for_steps(run.links.len())));
        let window = Arc::clone(window);
        let (run, disruption_lock, step) = (Arc::clone(&run), Arc::clone(&disruption_lock), step.clone());
        let uuids = Arc::clone(&uuids);
        tasks.spawn(async move {
            let outcome = run_when_ready(&run, &step, needs, &disruption_lock, &window, &uuids).await;
            run.emit(Event::Ended { step: step.id.clone(), outcome: outcome.clone() });
            let _ = sender.send(Some(outcome.clone()));
            (step.id, outcome)
        });
    }
    let mut outcomes = BTreeMap::new();
    while let Some(joined) = tasks.join_next().await {
        if let Ok((id, outcome)) = joined {
            outcomes.insert(id, outcome);
        }
    }
    for note in revert_pending(&run, plan, &outcomes).await {
        run.emit(Event::Noted { note });
    }
    outcomes
}

/// After one host has reverted a component's files, reverts them on the hosts whose step did not run. They would
/// otherwise load them at their next reboot. Returns the failures.
async fn revert_pending(run: &Run, plan: &Plan, outcomes: &BTreeMap<String, StepOutcome>) -> Vec<Note> {
    let reverted =
        |step: &&Step| matches!(outcomes.get(&step.id), Some(StepOutcome::Failed(note)) if note.is_rollback());
    let components: BTreeSet<_> = plan.steps.iter().filter(reverted).map(|step| &step.component).collect();
    let pending = |step: &&Step| {
        components.contains(&step.component)
            && matches!(outcomes.get(&step.id), Some(StepOutcome::Skipped { .. } | StepOutcome::Blocked(_)))
    };
    let request = |host: &HostName| {
        let resources = plan.steps.iter().filter(pending).filter(|step| step.host == *host).flat_map(|s| &s.resources);
        let units: Vec<_> = resources.filter_map(Resource::running_unit).map(str::to_owned).collect();
        (!units.is_empty()).then(|| call::revert(run.token, run.cluster.name.clone(), units))
    };
    let answers = call_each(&run.links, validate::VALIDATION_TIMEOUT, request).await.into_iter();
    answers
        .filter_map(|(host, answer)| {
            Some(Note::new("config-not-reverted").with("host", host).with_note("error", &answer.err()?))
        })
        .collect()
}

async fn run_when_ready(
    run: &Run,
    step: &Step,
    needs: Vec<(String, watch::Receiver<Option<StepOutcome>>)>,
    disruption_lock: &Mutex<HostsToProbe>,
    window: &Throttle,
    uuids: &UuidCache,
) -> StepOutcome {
    for (id, mut receiver) in needs {
        let done = match receiver.wait_for(Option::is_some).await {
            Ok(outcome) => matches!(*outcome, Some(StepOutcome::Done { .. })),
            Err(_) => false,
        };
        if !done {
            return StepOutcome::Skipped { needs: id };
        }
    }
    if let Some(note) = &step.blocked {
        return StepOutcome::Blocked(note.clone());
    }
    // Upload before the guard runs, because its verdict would be stale after a long transfer.
    match run.stop.run_until_cancelled(uploads::stage(run, step)).await {
        Some(Ok(())) => {}
        Some(Err(note)) => return StepOutcome::Failed(note),
        None => return StepOutcome::Blocked(Note::new(code::RUN_STOPPED)),
    }
    // One disruptive step at a time in the cluster: the guard's verdict holds only while nothing else goes down.
    let mut disruption_lock = if step.disturbs { Some(disruption_lock.lock().await) } else { None };
    if let Some(probe_hosts) = &mut disruption_lock
        && let Err(note) = wait_for_guard(run, step, probe_hosts).await
    {
        return StepOutcome::Blocked(note);
    }
    let outcome = Box::pin(execute_step(run, step, uuids));
    // A disruptive step skips the queue, in which the guard's verdict would become stale.
    if step.disturbs { outcome.await } else { window.run(outcome).await }
}

/// Evaluates the guard with fresh probes until it allows the step or the wait times out.
async fn wait_for_guard(run: &Run, step: &Step, cache: &mut HostsToProbe) -> Result<(), Note> {
    let (started, mut slow_hosts) = (Instant::now(), SlowHosts::new(GUARD_TIMEOUT));
    let (mut last_reason, mut inconclusive_since) = (None, None);
    let disturbed = step.disrupted_components(&run.cluster);
    let mut hosts =
        cache.entry(disturbed.join(" ")).or_insert_with(|| common_hosts_to_probe(&run.cluster, &disturbed)).clone();
    hosts.insert(step.host.clone());
    let mut progress = Reporter::new(Some(&step.id), |event| run.emit(event));
    loop {
        if run.stop.is_cancelled() {
            return Err(Note::new(code::RUN_STOPPED));
        }
        let (reports, absent) = probe(run, &hosts).await;
        let seen = ClusterReports { cluster: &run.cluster, reports: &reports, absent: &absent, overlap: None };
        let is_slow = slow_hosts.observe(started.elapsed(), &reports).is_some() && absent.is_empty();
        let overdue = started.elapsed() >= GUARD_TIMEOUT && !is_slow;
        let inconclusive = inconclusive_probes(seen, &step.component, &step.host);
        inconclusive_since = inconclusive.as_ref().map(|_| inconclusive_since.unwrap_or_else(Instant::now));
        match step.disrupted_parts(&run.cluster).iter().try_for_each(|component| guard(seen, component, &step.host)) {
            Ok(()) => match inconclusive.zip(inconclusive_since) {
                Some((note, since)) if since.elapsed() < QUORUM_LOSS_DELAY => {
                    run.report_waiting(step, note, &mut last_reason)
                }
                _ => return Ok(()),
            },
            Err(note) if !clears_by_itself(&note) && (overdue || is_due_to_absent_hosts(&note, &absent)) => {
                return Err(note);
            }
            Err(note) => run.report_waiting(step, waiting_note(note), &mut last_reason),
        }
        progress.update(transfers::from_reports(&run.cluster, &reports));
        tokio::time::sleep(GUARD_INTERVAL).await;
    }
}

/// Whether all hosts that the refusal lists as down are unreachable. Waiting does not bring those back, unlike a
/// component that has just been restarted.
pub(crate) fn is_due_to_absent_hosts(refusal: &Note, absent: &BTreeMap<HostName, Note>) -> bool {
    let down = refusal.args.get("down").map_or("", String::as_str);
    !absent.is_empty() && down.split(", ").all(|host| absent.contains_key(&HostName::from(host)))
}

async fn probe(
    run: &Run,
    hosts: &BTreeSet<HostName>,
) -> (BTreeMap<HostName, Vec<ProbeReport>>, BTreeMap<HostName, Note>) {
    let answers = call_hosts(&run.cluster, &run.links, Duration::from_secs(4), |host| {
        hosts.contains(&host.name).then(|| call::probe(probes(&run.cluster, host)))
    })
    .await;
    let mut absent = run.absent.clone();
    (partition(answers, &mut absent), absent)
}

async fn execute_step(run: &Run, step: &Step, uuids: &UuidCache) -> StepOutcome {
    if run.stop.is_cancelled() {
        return StepOutcome::Blocked(Note::new(code::RUN_STOPPED));
    }
    if run.renewer.is_lost() {
        return StepOutcome::Blocked(Note::new(code::RUN_LOCK_LOST));
    }
    let Some(link) = run.links.get(&step.host) else {
        return StepOutcome::Failed(Note::new("host-absent").with("host", &step.host));
    };
    let now = OffsetDateTime::now_utc();
    let fill = |resource| secrets::fill_and_issue(resource, &run.secrets, uuids, now);
    let filled: Result<Vec<_>, _> = step
        .resources
        .iter()
        .map(|r| fill(r).map(|r| components::attach_inputs(r, &run.cluster, &run.secrets.passwords)))
        .collect();
    let resources = match filled {
        Ok(resources) => resources,
        Err(note) => return StepOutcome::Failed(note),
    };
    if let Err(error) = run.journal.write(&step.id, Outcome::Intent) {
        return StepOutcome::Failed(Note::new("journal-failed").with("error", error));
    }
    let pause = run.pause_point.as_ref().filter(|h| h.step == step.id).map(|h| h.point);
    run.emit(Event::Started { step: step.id.clone() });
    if pause == Some(PauseLocation::Operator) {
        std::future::pending::<()>().await;
    }
    let limit = Duration::from_secs(step.limit_s);
    let request = StepRequest {
        cluster: run.cluster.name.clone(),
        run: run.journal.run.clone(),
        step: step.id.clone(),
        token: run.token,
        resources,
        awaits: step.awaits.clone(),
        rolls_back: step.rolls_back(),
        timeout_ms: step.limit_s * 1000,
        hold: match pause {
            Some(PauseLocation::Helper(hold)) => Some(hold),
            _ => None,
        },
    };
    let reply = link.call(call::act(request), limit + REPLY_GRACE);
    let answer = await_with_progress(run, step, link, reply).await;
    if let Ok(result) = &answer {
        for warning in &result.warnings {
            run.emit(Event::Noted { note: validate::host_warning(&step.host, warning) });
        }
    }
    let outcome = match answer {
        Ok(result) => match result.failure {
            None => StepOutcome::Done { changed: result.changed, took_ms: result.took_ms },
            Some(note)
                if step.rolls_back()
                    || note.is_rollback()
                    || note.is_rejected_config()
                    || redact::quotes_output(&note) =>
            {
                StepOutcome::Failed(
                    redact::scrub_failure(note, &run.cluster, &run.secrets, &run.links, &step.host).await,
                )
            }
            Some(note) => StepOutcome::Failed(note),
        },
        Err(note) => StepOutcome::Failed(note),
    };
    let entry = match &outcome {
        StepOutcome::Failed(note) => Outcome::Failed(note.to_string()),
        _ => Outcome::Done,
    };
    match run.journal.write(&step.id, entry) {
        Ok(()) => outcome,
        Err(error) => StepOutcome::Failed(Note::new("journal-failed").with("error", error)),
    }
}

/// Waits for a step's result, and meanwhile reports the awaited probe that still fails.
async fn await_with_progress<T>(run: &Run, step: &Step, link: &Link, reply: impl Future<Output = T>) -> T {
    let mut reply = std::pin::pin!(reply);
    let started = Instant::now();
    let mut last_reason = None;
    let mut progress = Reporter::new(Some(&step.id), |event| run.emit(event));
    loop {
        tokio::select! {
            biased;
            result = &mut reply => return result,
            awaited = probe_awaited(run, step, link) => if let Some((failure, transfers)) = awaited {
                // A running transfer explains the failing probe.
                if let Some(note) = failure.filter(|_| transfers.is_empty()) {
                    run.report_waiting(step, waiting_reason(note, started.elapsed()), &mut last_reason);
                }
                progress.update(transfers);
            }
        }
    }
}

/// After a pause, returns the first failure of the awaited probes, and the transfers that explain it.
async fn probe_awaited(run: &Run, step: &Step, link: &Link) -> Option<(Option<Note>, Vec<Note>)> {
    tokio::time::sleep(WAIT_REPORT_INTERVAL).await;
    if step.awaits.is_empty() {
        return None;
    }
    let seen = link.call(call::probe(step.awaits.clone()), WAIT_REPORT_INTERVAL).await.ok()?;
    // Only the other hosts know the total size. They are probed only during a transfer, to avoid load.
    let receiving = seen.iter().find(|report| Transfer::in_readings(&report.readings).next().is_some());
    let mut transfers = match receiving {
        Some(report) => transfers::probe(&run.cluster, &run.links, |_, component| component == report.component).await,
        None => vec![],
    };
    transfers.retain(|note| note.args.get("host") == Some(&step.host.0));
    Some((seen.into_iter().find(|report| !report.ok).and_then(|report| report.note), transfers))
}

/// A probe failure looks like an outage, so it is shown only after [`NORMAL_START_TIME`], and just logged before.
fn waiting_reason(failure: Note, elapsed: Duration) -> Note {
    if elapsed < NORMAL_START_TIME { Note::new("step-starting").with_note("error", &failure) } else { failure }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_probe_failure_is_shown_only_after_the_normal_start_time() {
        let failure = Note::new("database-silent");
        let early = waiting_reason(failure.clone(), WAIT_REPORT_INTERVAL);
        assert_eq!(early.code, "step-starting");
        assert_eq!(early.inner("error").as_ref(), Some(&failure));
        assert_eq!(waiting_reason(failure.clone(), NORMAL_START_TIME), failure);
    }
}

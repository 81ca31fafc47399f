//! Carrying the steps of a plan out: each as soon as those that it needs are done, disruptive ones one at a time and
//! only when the quorum guard agrees.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use model::{Cluster, HostName};
use planner::guard::{doubts, guard, while_waiting, will_end, witnesses};
use planner::health::{ClusterReports, probes};
use planner::slow::SlowHosts;
use planner::{Plan, Step};
use time::OffsetDateTime;
use tokio::sync::{Mutex, mpsc, watch};
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;
use wire::message::Hold;
use wire::state::ClusterSecrets;
use wire::transfer::Transfer;
use wire::{Act, JournalEntry, Note, Outcome, ProbeReport, Resource, code};

use crate::fleet::{ask, ask_hosts, partition};
use crate::journal::Journal;
use crate::link::Link;
use crate::lock::Renewer;
use crate::pacing::Window;
use crate::secrets::{self, Identities};
use crate::transfers::{self, Reporter};
use crate::{call, redact, uploads, validate};

/// How long the guard waits for a cluster that is still settling before it refuses.
const GUARD_PATIENCE: Duration = Duration::from_secs(45);
/// So long a quorum must seem lost before a member is restarted without regard to it.
const GUARD_DOUBT: Duration = Duration::from_secs(6);
const GUARD_PAUSE: Duration = Duration::from_millis(500);
/// After so long without a result, and again after each further such time, a step says what it waits for.
const WAIT_PAUSE: Duration = Duration::from_secs(3);
/// Probes are expected to fail for this long during a normal start.
const NORMAL_START: Duration = Duration::from_secs(20);
/// What the helper needs beyond a step's own limit to say that the limit was reached.
const GRACE: Duration = Duration::from_secs(5);

/// The hosts that the guard probes, by the components that a step disturbs. Finding them visits every host.
type Witnesses = BTreeMap<String, BTreeSet<HostName>>;

/// How a step ended.
#[derive(Clone, Debug, PartialEq, serde::Serialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum StepOutcome {
    /// What was changed, and how long it took in milliseconds.
    Done {
        changed: Vec<String>,
        took_ms: u64,
    },
    Failed(Note),
    /// The plan or the guard refused it.
    Blocked(Note),
    /// A step that it needs did not get done.
    Skipped {
        needs: String,
    },
}

/// What is going on, for whoever shows it.
#[derive(Clone, Debug, serde::Serialize)]
#[serde(rename_all = "camelCase")]
pub enum Event {
    /// An earlier run was cut off in the middle of this step.
    Resumed {
        entry: JournalEntry,
    },
    /// Something that the operator should know, whatever becomes of the steps.
    Noted {
        note: Note,
    },
    /// What a step waits for: the guard's reason, or what an awaited probe saw. Said again only when it is another.
    Waiting {
        step: String,
        note: Note,
    },
    /// The counts of the healing and the transfers that a step waits for; without a step, the command itself waits. They
    /// replace the previous ones of the same wait, and are empty when it ends.
    Transfers {
        step: Option<String>,
        notes: Vec<Note>,
    },
    Started {
        step: String,
    },
    Ended {
        step: String,
        outcome: StepOutcome,
    },
}

/// Where to stand still, for tests that kill from outside.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HoldAt {
    pub step: String,
    pub point: HoldPoint,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HoldPoint {
    /// The operator's program, after its intent was written.
    Operator,
    Helper(Hold),
}

/// Everything that steps need to be carried out.
pub struct Run {
    pub cluster: Cluster,
    pub links: BTreeMap<HostName, Link>,
    pub absent: BTreeMap<HostName, Note>,
    pub secrets: ClusterSecrets,
    pub token: u64,
    pub journal: Arc<Journal>,
    pub keeper: Renewer,
    pub hold: Option<HoldAt>,
    pub events: mpsc::UnboundedSender<Event>,
    /// After cancellation, running steps finish and no new step starts.
    pub stop: CancellationToken,
}

impl Run {
    /// To whoever watches, and to the run's log.
    fn tell(&self, event: Event) {
        self.journal.log(&match &event {
            Event::Resumed { entry } => format!("{} was interrupted in run {}", entry.step, entry.run),
            Event::Noted { note } => note.to_string(),
            Event::Waiting { step, note } => format!("{step} waits: {note}"),
            Event::Transfers { step, notes } => {
                let counts: Vec<_> = notes.iter().map(Note::to_string).collect();
                format!("{} transfers: [{}]", step.as_deref().unwrap_or("run"), counts.join(", "))
            }
            Event::Started { step } => format!("{step} begins"),
            Event::Ended { step, outcome } => match outcome {
                StepOutcome::Done { changed, took_ms } => {
                    format!("{step} done in {took_ms} ms, changed: {}", changed.join(", "))
                }
                StepOutcome::Failed(note) => format!("{step} failed: {note}"),
                StepOutcome::Blocked(note) => format!("{step} blocked: {note}"),
                StepOutcome::Skipped { needs } => format!("{step} skipped: {needs} did not complete"),
            },
        });
        let _ = self.events.send(event);
    }

    /// Says what a step waits for, unless that was the last that was said of it.
    fn waits(&self, step: &Step, note: Note, said: &mut Option<Note>) {
        if said.as_ref().map(|s| &s.code) != Some(&note.code) {
            *said = Some(note.clone());
            self.tell(Event::Waiting { step: step.id.clone(), note });
        }
    }
}

/// Carries the whole plan out; the outcome of every step.
pub async fn execute(run: Arc<Run>, plan: &Plan) -> BTreeMap<String, StepOutcome> {
    let mut senders: BTreeMap<String, watch::Sender<Option<StepOutcome>>> = BTreeMap::new();
    let mut receivers: BTreeMap<String, watch::Receiver<Option<StepOutcome>>> = BTreeMap::new();
    for step in &plan.steps {
        let (sender, receiver) = watch::channel(None);
        senders.insert(step.id.clone(), sender);
        receivers.insert(step.id.clone(), receiver);
    }
    let turn = Arc::new(Mutex::new(Witnesses::new()));
    let identities = Arc::new(Identities::default());
    let mut windows: BTreeMap<&str, Arc<Window>> = BTreeMap::new();
    let mut tasks = JoinSet::new();
    for step in &plan.steps {
        let needs: Vec<_> = step.needs.iter().filter_map(|n| Some((n.clone(), receivers.get(n)?.clone()))).collect();
        let Some(sender) = senders.remove(&step.id) else { continue };
        let window = windows.entry(&step.component).or_insert_with(|| Arc::new(Window::for_steps(run.links.len())));
        let window = Arc::clone(window);
        let (run, turn, step) = (Arc::clone(&run), Arc::clone(&turn), step.clone());
        let identities = Arc::clone(&identities);
        tasks.spawn(async move {
            let outcome = after_needs(&run, &step, needs, &turn, &window, &identities).await;
            run.tell(Event::Ended { step: step.id.clone(), outcome: outcome.clone() });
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
        run.tell(Event::Noted { note });
    }
    outcomes
}

/// After one host has reverted a component's files, reverts them on the hosts whose turn did not come. They would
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
    let answers = ask(&run.links, validate::LIMIT, request).await.into_iter();
    answers
        .filter_map(|(host, answer)| {
            Some(Note::new("config-not-reverted").with("host", host).with_note("error", &answer.err()?))
        })
        .collect()
}

async fn after_needs(
    run: &Run,
    step: &Step,
    needs: Vec<(String, watch::Receiver<Option<StepOutcome>>)>,
    turn: &Mutex<Witnesses>,
    window: &Window,
    identities: &Identities,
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
    // Before the guard, whose answer would be stale after a long transfer.
    match run.stop.run_until_cancelled(uploads::stage(run, step)).await {
        Some(Ok(())) => {}
        Some(Err(note)) => return StepOutcome::Failed(note),
        None => return StepOutcome::Blocked(Note::new(code::RUN_STOPPED)),
    }
    // One disturbance at a time in the whole cluster: the guard's answer holds only while nothing else goes down.
    let mut turn = if step.disturbs { Some(turn.lock().await) } else { None };
    if let Some(known) = &mut turn
        && let Err(note) = wait_for_guard(run, step, known).await
    {
        return StepOutcome::Blocked(note);
    }
    let outcome = Box::pin(carry_out(run, step, identities));
    // The guard's answer must not grow old in a queue.
    if step.disturbs { outcome.await } else { window.run(outcome).await }
}

/// Asks the guard with fresh probes until it agrees or patience ends.
async fn wait_for_guard(run: &Run, step: &Step, known: &mut Witnesses) -> Result<(), Note> {
    let (begun, mut slow_hosts) = (Instant::now(), SlowHosts::new(GUARD_PATIENCE));
    let (mut said, mut doubted) = (None, None);
    let disturbed = step.disturbed(&run.cluster);
    let mut asked = known.entry(disturbed.join(" ")).or_insert_with(|| witnesses(&run.cluster, &disturbed)).clone();
    asked.insert(step.host.clone());
    let mut progress = Reporter::new(Some(&step.id), |event| run.tell(event));
    loop {
        if run.stop.is_cancelled() {
            return Err(Note::new(code::RUN_STOPPED));
        }
        let (reports, absent) = probe(run, &asked).await;
        let seen = ClusterReports { cluster: &run.cluster, reports: &reports, absent: &absent, moving: None };
        let is_slow = slow_hosts.observe(begun.elapsed(), &reports).is_some() && absent.is_empty();
        let overdue = begun.elapsed() >= GUARD_PATIENCE && !is_slow;
        let doubt = doubts(seen, &step.component, &step.host);
        doubted = doubt.as_ref().map(|_| doubted.unwrap_or_else(Instant::now));
        match step.disturbed_parts(&run.cluster).iter().try_for_each(|component| guard(seen, component, &step.host)) {
            Ok(()) => match doubt.zip(doubted) {
                Some((note, since)) if since.elapsed() < GUARD_DOUBT => run.waits(step, note, &mut said),
                _ => return Ok(()),
            },
            Err(note) if !will_end(&note) && (overdue || lacks_absent(&note, &absent)) => {
                return Err(note);
            }
            Err(note) => run.waits(step, while_waiting(note), &mut said),
        }
        progress.update(transfers::of_reports(&run.cluster, &reports));
        tokio::time::sleep(GUARD_PAUSE).await;
    }
}

/// Whether all that is missing is on hosts that are away: they do not come back while we wait. A component that has just been
/// restarted does.
pub(crate) fn lacks_absent(refusal: &Note, absent: &BTreeMap<HostName, Note>) -> bool {
    let down = refusal.args.get("down").map_or("", String::as_str);
    !absent.is_empty() && down.split(", ").all(|host| absent.contains_key(&HostName::from(host)))
}

async fn probe(
    run: &Run,
    hosts: &BTreeSet<HostName>,
) -> (BTreeMap<HostName, Vec<ProbeReport>>, BTreeMap<HostName, Note>) {
    let answers = ask_hosts(&run.cluster, &run.links, Duration::from_secs(4), |host| {
        hosts.contains(&host.name).then(|| call::probe(probes(&run.cluster, host)))
    })
    .await;
    let mut absent = run.absent.clone();
    (partition(answers, &mut absent), absent)
}

async fn carry_out(run: &Run, step: &Step, identities: &Identities) -> StepOutcome {
    if run.stop.is_cancelled() {
        return StepOutcome::Blocked(Note::new(code::RUN_STOPPED));
    }
    if run.keeper.is_lost() {
        return StepOutcome::Blocked(Note::new(code::RUN_LOCK_LOST));
    }
    let Some(link) = run.links.get(&step.host) else {
        return StepOutcome::Failed(Note::new("host-absent").with("host", &step.host));
    };
    let now = OffsetDateTime::now_utc();
    let fill = |resource| secrets::fill_and_issue(resource, &run.secrets, identities, now);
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
    let held = run.hold.as_ref().filter(|h| h.step == step.id).map(|h| h.point);
    run.tell(Event::Started { step: step.id.clone() });
    if held == Some(HoldPoint::Operator) {
        std::future::pending::<()>().await;
    }
    let limit = Duration::from_secs(step.limit_s);
    let act = Act {
        cluster: run.cluster.name.clone(),
        run: run.journal.run.clone(),
        step: step.id.clone(),
        token: run.token,
        resources,
        awaits: step.awaits.clone(),
        rolls_back: step.rolls_back(),
        timeout_ms: step.limit_s * 1000,
        hold: match held {
            Some(HoldPoint::Helper(hold)) => Some(hold),
            _ => None,
        },
    };
    let acted = link.call(call::act(act), limit + GRACE);
    let answer = telling_what_is_awaited(run, step, link, acted).await;
    if let Ok(result) = &answer {
        for warning in &result.warnings {
            run.tell(Event::Noted { note: validate::on_host(&step.host, warning) });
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
                StepOutcome::Failed(redact::failure(note, &run.cluster, &run.secrets, &run.links, &step.host).await)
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

/// Waits for a step's result, and says meanwhile which of the awaited functions is not there yet.
async fn telling_what_is_awaited<T>(run: &Run, step: &Step, link: &Link, acted: impl Future<Output = T>) -> T {
    let mut acted = std::pin::pin!(acted);
    let started = Instant::now();
    let mut said = None;
    let mut progress = Reporter::new(Some(&step.id), |event| run.tell(event));
    loop {
        tokio::select! {
            biased;
            result = &mut acted => return result,
            awaited = probe_awaited(run, step, link) => if let Some((failure, transfers)) = awaited {
                // A running transfer explains the failing probe.
                if let Some(note) = failure.filter(|_| transfers.is_empty()) {
                    run.waits(step, waiting_reason(note, started.elapsed()), &mut said);
                }
                progress.update(transfers);
            }
        }
    }
}

/// After a pause, returns the first failure of the awaited probes, and the transfers behind it.
async fn probe_awaited(run: &Run, step: &Step, link: &Link) -> Option<(Option<Note>, Vec<Note>)> {
    tokio::time::sleep(WAIT_PAUSE).await;
    if step.awaits.is_empty() {
        return None;
    }
    let seen = link.call(call::probe(step.awaits.clone()), WAIT_PAUSE).await.ok()?;
    // The other hosts know the total. They are probed only during a transfer, so that an ordinary start costs them nothing.
    let receiving = seen.iter().find(|report| Transfer::in_readings(&report.readings).next().is_some());
    let mut transfers = match receiving {
        Some(report) => transfers::probe(&run.cluster, &run.links, |_, component| component == report.component).await,
        None => vec![],
    };
    transfers.retain(|note| note.args.get("host") == Some(&step.host.0));
    Some((seen.into_iter().find(|report| !report.ok).and_then(|report| report.note), transfers))
}

/// A probe's failure reads like an outage, so it is shown only when the start is slow. Until then, it is only logged.
fn waiting_reason(failure: Note, elapsed: Duration) -> Note {
    if elapsed < NORMAL_START { Note::new("step-starting").with_note("error", &failure) } else { failure }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_failing_probe_is_shown_only_when_the_start_is_slow() {
        let failure = Note::new("database-silent");
        let early = waiting_reason(failure.clone(), WAIT_PAUSE);
        assert_eq!(early.code, "step-starting");
        assert_eq!(early.inner("error").as_ref(), Some(&failure));
        assert_eq!(waiting_reason(failure.clone(), NORMAL_START), failure);
    }
}

//! A run in two halves: [`prepare`] observes, locks and plans; [`PreparedRun::execute`] commits the cluster file,
//! executes the plan and verifies the cluster.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, Instant};

use model::HostName;
use planner::health::{Health, State};
use planner::select::{Selection, select};
use planner::slow_hosts::SlowHosts;
use planner::{Plan, preflight, tolerance};
use serde::Serialize;
use time::OffsetDateTime;
use wire::state::ClusterSecrets;
use wire::{ClusterState, Facts, LockRequest, Note, code};

use crate::Error;
use crate::actions::maintenance;
use crate::connection::fleet::Fleet;
use crate::credentials::rotation::{RotationPhase, pending_rotation_note};
use crate::credentials::secrets;
use crate::event::{Event, StepOutcome};
pub use crate::execution::admission::validate_plan;
use crate::execution::admission::{
    check_feasible, fault_warnings, require_reachable, require_ready, rollout_warnings, start_early_preflight,
};
use crate::execution::commit::{DesiredState, commit, date_new_revision, desired_state};
use crate::execution::context::Run;
pub use crate::execution::options::{ApplyOptions, emit_notes};
use crate::execution::passes::{Passes, select_steps};
use crate::execution::recorders;
use crate::execution::settle::{SettleOptions, settle};
use crate::execution::vip_transition::transition_cluster;
use crate::images::copy::ImageCopy;
use crate::images::engines::{assign_images, plan_image_copies, upload_during_preflight, upload_images};
use crate::observe::facts;
use crate::observe::facts::FACTS_TIMEOUT;
use crate::observe::health::status;
use crate::state::journal::Journal;
use crate::state::lock::{
    Renewer, explain, fence, next_token, release, release_partial_grants, require_free, require_majority,
};
use crate::state::progress::{RunProgress, finished_hosts, hosts_with_vip_assignment, take_untouched};
use crate::state::revision::{newest, state_hosts};

/// How long the cluster may take to settle after the last step.
const SETTLE_TIMEOUT: Duration = Duration::from_secs(45);
/// The shorter limit after a run that changed nothing or is incomplete: waiting would not start the missing parts.
const SHORT_SETTLE_TIMEOUT: Duration = Duration::from_secs(10);
/// Timeout of the probes after the operator has stopped a run.
const FINAL_PROBE_TIMEOUT: Duration = Duration::from_secs(2);

/// The step outcomes of a run, and the cluster's health afterwards.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Report {
    pub run: String,
    pub directory: PathBuf,
    pub generation: u64,
    pub outcomes: BTreeMap<String, StepOutcome>,
    /// The error of each host that is not connected.
    pub absent: BTreeMap<HostName, Note>,
    pub leftovers: BTreeMap<HostName, Vec<String>>,
    pub health: Health,
    pub round_trips: BTreeMap<HostName, u64>,
    /// For hosts without a step: the round trips that were repeated while the cluster settled.
    pub settling_retries: BTreeMap<HostName, u64>,
    pub elapsed_ms: u64,
    /// The operator declined the plan: nothing was done.
    pub declined: bool,
    /// The operator requested a stop, even if all steps completed.
    #[serde(skip)]
    pub stopped: bool,
    /// The stop request came before the last pass ended, so steps may remain.
    #[serde(skip)]
    pub was_cut_short: bool,
}

impl Report {
    pub fn is_complete(&self) -> bool {
        self.outcomes.values().all(|o| matches!(o, StepOutcome::Done { .. }))
    }
}

/// The result of [`plan_only`].
pub struct Planned {
    pub plan: Plan,
    pub generation: u64,
    pub facts: BTreeMap<HostName, Facts>,
}

/// Observes and plans without changing anything.
pub async fn plan_only(options: &ApplyOptions, fleet: &mut Fleet) -> Result<Planned, Error> {
    let mut fleet_facts = facts::collect(&options.cluster, fleet, FACTS_TIMEOUT, |_| vec![]).await;
    let DesiredState { state, notes, .. } =
        desired_state(options, &fleet_facts.facts).map_err(|error| match error {
            Error::Noted(note) if note.code == code::STATE_MISSING => fleet.add_connection_errors(note).into(),
            other => other,
        })?;
    let notes = [notes, check_feasible(options, fleet, &mut fleet_facts).await?].concat();
    let (plan, _) =
        facts::compare(&options.cluster, fleet, &fleet_facts.facts, &state, options.plan_inputs(&state), None).await;
    validate_plan(&plan)?;
    require_installable(options, &plan, &state, &fleet_facts)?;
    let mut plan = select(plan, &options.selection);
    plan.remarks.extend(notes);
    plan.remarks.extend(fault_warnings(&options.cluster, fleet).await);
    add_tolerance_remarks(options, &mut plan, &fleet_facts);
    review(options, fleet, &mut plan, &fleet_facts.facts, &state).await?;
    crate::execution::validate::validate_files(&options.cluster, &fleet.links, &mut plan, &state.secrets).await?;
    validate_transition(options, fleet, &mut plan, &fleet_facts.facts, &state).await?;
    Ok(Planned { plan, generation: state.generation, facts: fleet_facts.facts })
}

/// Validates the temporary files that serve a changing virtual IP at both addresses, and adds a remark on the
/// additional steps.
async fn validate_transition(
    options: &ApplyOptions,
    fleet: &mut Fleet,
    plan: &mut Plan,
    facts: &BTreeMap<HostName, Facts>,
    state: &ClusterState,
) -> Result<(), Error> {
    if plan.is_empty() || options.selection != Selection::default() {
        return Ok(());
    }
    let Some(overlap) = transition_cluster(&options.cluster, state, facts.values().map(|f| &f.progress)) else {
        return Ok(());
    };
    let (full, _) = facts::compare(&overlap, fleet, facts, state, options.plan_inputs(state), None).await;
    let mut transition = select(full, &planner::vip_change::overlap_steps(&overlap));
    crate::execution::validate::validate_files(&overlap, &fleet.links, &mut transition, &state.secrets).await?;
    let additional = transition.steps.iter().filter(|step| plan.step(&step.id).is_none()).count();
    if additional > 0 {
        plan.remarks.push(Note::new("plan-address-steps").with("steps", additional));
    }
    Ok(())
}

/// Checks the selected steps against the hosts and adds warnings. Returns the image copies that must precede the steps.
pub(crate) async fn review(
    options: &ApplyOptions,
    fleet: &Fleet,
    plan: &mut Plan,
    facts: &BTreeMap<HostName, Facts>,
    state: &ClusterState,
) -> Result<Vec<ImageCopy>, Error> {
    let (source, signer) = (options.engines.as_ref(), options.cluster.signer());
    let image_copies = plan_image_copies(&fleet.links, plan, state.engines.as_ref(), source, signer).await?;
    crate::actions::pause::check_plan(plan, fleet, facts).await?;
    maintenance::check_plan(&options.cluster, plan, facts)?;
    let warnings = rollout_warnings(&options.cluster, fleet, plan).await;
    plan.remarks.extend(image_copies.iter().map(ImageCopy::note).chain(warnings));
    Ok(image_copies)
}

/// Adds remarks on the failure tolerance that is lost while the selected steps run.
fn add_tolerance_remarks(options: &ApplyOptions, plan: &mut Plan, fleet_facts: &facts::FleetFacts) {
    if !plan.is_empty()
        && let Some(before) = preflight::applied(fleet_facts.facts.values())
    {
        let notes = tolerance::losses_during_plan(&before, &options.cluster, plan);
        plan.remarks.extend(notes);
    }
}

/// Refuses a plan that hosts cannot execute, before anything is written.
pub(crate) fn require_installable(
    options: &ApplyOptions,
    plan: &Plan,
    state: &ClusterState,
    fleet_facts: &facts::FleetFacts,
) -> Result<(), Error> {
    let has_same_ca = |stored: &ClusterState| {
        (&stored.secrets.intermediate_certificate, &stored.secrets.next_authority)
            == (&state.secrets.intermediate_certificate, &state.secrets.next_authority)
    };
    let mut clock_errors = preflight::certificate_clock_errors(&options.cluster, plan, &fleet_facts.skew_ms);
    if clock_errors.is_empty() && !fleet_facts.facts.values().filter_map(|f| f.state.as_ref()).any(has_same_ca) {
        clock_errors = preflight::operator_clock_errors(&options.cluster, &fleet_facts.skew_ms);
    }
    match [preflight::uninstallable(plan, &fleet_facts.facts), preflight::unterminated_blocks(plan), clock_errors]
        .concat()
    {
        none if none.is_empty() => Ok(()),
        refusals => Err(Error::NotReady(refusals)),
    }
}

/// A validated plan under the run lock. No host has been changed yet, so the caller can have the plan confirmed.
///
/// Dropping it closes its connections, and the hosts then release the lock.
pub struct PreparedRun {
    options: ApplyOptions,
    fleet: Fleet,
    fleet_facts: facts::FleetFacts,
    journal: Arc<Journal>,
    locked: LockedRun,
    reviewed: ReviewedPlan,
    /// The duration of [`prepare`]. The time until confirmation does not count towards the run's duration.
    prepare_duration: Duration,
}

/// Observes the hosts, takes the run lock and validates the plan.
pub async fn prepare(options: ApplyOptions, mut fleet: Fleet) -> Result<PreparedRun, Error> {
    let started = Instant::now();
    let journal = Arc::new(Journal::begin(&options.directory, OffsetDateTime::now_utc())?);
    let state_hosts = state_hosts(&options.cluster);
    let passwords = &options.passwords;
    let early_preflight = start_early_preflight(&options.cluster, &fleet, passwords);
    let mut fleet_facts = facts::collect(&options.cluster, &mut fleet, FACTS_TIMEOUT, |host| {
        components::external_query(&options.cluster, host)
            .map(|l| secrets::fill_query(l, passwords))
            .into_iter()
            .collect()
    })
    .await;
    require_reachable(&options, &fleet, &fleet_facts.facts)?;
    let DesiredState { state, is_new: new, root, notes } = desired_state(&options, &fleet_facts.facts)?;
    emit_notes(&options, notes);
    let stored_generation = fleet_facts.facts.values().filter_map(|f| f.state.as_ref()).map(|s| s.generation).max();
    let refusals =
        preflight::external_refusals(&options.cluster, &fleet_facts.facts, stored_generation == Some(state.generation));
    if new {
        let assigned = assign_images(&fleet.links, &fleet_facts.facts, options.engines.as_ref());
        let preflight = require_ready(&options.cluster, &mut fleet, &fleet_facts, passwords, early_preflight);
        upload_during_preflight(assigned, preflight).await?;
    } else if !refusals.is_empty() {
        return Err(Error::NotReady(refusals));
    }
    emit_notes(&options, check_feasible(&options, &mut fleet, &mut fleet_facts).await?);
    require_free(&state_hosts, &fleet.links, &fleet_facts.facts).await?;
    let token = next_token(&fleet_facts.facts);

    let acquire = |host: &HostName| LockRequest::Acquire {
        token,
        holder: options.holder.clone(),
        run: journal.run.clone(),
        control: state_hosts.contains(host),
    };
    let (full, granted_by) = facts::compare(
        &options.cluster,
        &mut fleet,
        &fleet_facts.facts,
        &state,
        options.plan_inputs(&state),
        Some(&acquire),
    )
    .await;
    if let Err(note) = require_majority(&state_hosts, &granted_by) {
        release_partial_grants(&fleet.links, &granted_by, token).await;
        return Err(explain(&fleet, note).into());
    }
    // Report unfinished steps only under the lock: without it, they could belong to a run that is still active.
    for entry in fleet_facts.facts.values().flat_map(|f| f.unfinished.clone()) {
        journal.log(&format!("{} was interrupted in run {}", entry.step, entry.run));
        let _ = options.events.send(Event::Resumed { entry });
    }
    fence(&fleet.links, &granted_by, token).await;
    let renewer = Renewer::start(fleet.links.clone(), state_hosts.clone(), token);
    match review_locked(&options, &mut fleet, &fleet_facts, &state, full, &journal).await {
        Ok(reviewed) => {
            let locked = LockedRun { state, root, token, state_hosts, renewer };
            Ok(PreparedRun {
                options,
                fleet,
                fleet_facts,
                journal,
                locked,
                reviewed,
                prepare_duration: started.elapsed(),
            })
        }
        Err(error) => {
            drop(renewer);
            release(&fleet.links, token).await;
            Err(error)
        }
    }
}

impl PreparedRun {
    /// The steps that [`Self::execute`] starts with.
    pub fn plan(&self) -> &Plan {
        &self.reviewed.plan
    }

    /// The cluster file that this run replaces; `None` for a new cluster.
    pub fn applied_file(&self) -> Option<&str> {
        newest(&self.fleet_facts.facts).map(|state| state.file.as_str())
    }

    /// Commits the file, executes the plan, verifies the cluster and releases the lock.
    pub async fn execute(self) -> Result<Report, Error> {
        self.finish(false).await
    }

    /// Releases the lock without changing anything, and records that in the journal.
    pub async fn decline(self) -> Result<Report, Error> {
        self.finish(true).await
    }

    async fn finish(self, declined: bool) -> Result<Report, Error> {
        let Self { options, mut fleet, mut fleet_facts, journal, locked, reviewed, prepare_duration: took } = self;
        let (resumed, token) = (Instant::now(), locked.token);
        match run_locked(&options, &mut fleet, &mut fleet_facts, locked, reviewed, &journal, declined).await {
            Ok(mut report) => {
                report.elapsed_ms = u64::try_from((took + resumed.elapsed()).as_millis()).unwrap_or(u64::MAX);
                journal.save_document("report.json", &report)?;
                Ok(report)
            }
            Err(error) => {
                release(&fleet.links, token).await;
                Err(error)
            }
        }
    }
}

/// The state of a run that holds the lock.
struct LockedRun {
    state: ClusterState,
    root: Option<pki::Root>,
    token: u64,
    state_hosts: Vec<HostName>,
    renewer: Renewer,
}

/// The selected part of a plan, after all checks.
struct ReviewedPlan {
    plan: Plan,
    /// Hosts with steps that the selection left out.
    partial_hosts: BTreeSet<HostName>,
    leftovers: BTreeMap<HostName, Vec<String>>,
    image_copies: Vec<ImageCopy>,
}

async fn review_locked(
    options: &ApplyOptions,
    fleet: &mut Fleet,
    fleet_facts: &facts::FleetFacts,
    state: &ClusterState,
    full: Plan,
    journal: &Journal,
) -> Result<ReviewedPlan, Error> {
    validate_plan(&full)?;
    require_installable(options, &full, state, fleet_facts)?;
    let leftovers = full.leftovers.clone();
    let (mut plan, partial_hosts) = select_steps(full, &options.selection);
    add_tolerance_remarks(options, &mut plan, fleet_facts);
    // The `plan` command shows these losses in a table instead.
    if let Some(before) = preflight::applied(fleet_facts.facts.values()).filter(|_| !plan.is_empty()) {
        plan.remarks.extend(tolerance::permanent_losses(&before, &options.cluster));
    }
    let image_copies = review(options, fleet, &mut plan, &fleet_facts.facts, state).await?;
    crate::execution::validate::validate_files(&options.cluster, &fleet.links, &mut plan, &state.secrets).await?;
    validate_transition(options, fleet, &mut plan, &fleet_facts.facts, state).await?;
    if let Some(saved) = &options.saved_plan
        && saved.steps != plan.steps
    {
        return Err(Note::new(code::PLAN_OUTDATED).into());
    }
    journal.save_document("plan.json", &plan)?;
    Ok(ReviewedPlan { plan, partial_hosts, leftovers, image_copies })
}

async fn run_locked(
    options: &ApplyOptions,
    fleet: &mut Fleet,
    fleet_facts: &mut facts::FleetFacts,
    LockedRun { mut state, root, token, state_hosts, renewer }: LockedRun,
    ReviewedPlan { plan, partial_hosts, leftovers, image_copies }: ReviewedPlan,
    journal: &Arc<Journal>,
    declined: bool,
) -> Result<Report, Error> {
    let run_progress = RunProgress {
        token,
        run: journal.run.clone(),
        holder: options.holder.clone(),
        generation: state.generation,
        at_ms: facts::now_ms(),
        state_hosts: state_hosts.clone(),
    };
    // A partial run executes exactly its selection, without a virtual IP transition.
    let whole_file = options.selection == Selection::default();
    let progress = fleet_facts.facts.values().map(|f| &f.progress);
    let overlap = transition_cluster(&options.cluster, &state, progress).filter(|_| whole_file);
    let unchanged = plan.is_empty();
    if !declined {
        if !unchanged {
            let announce_upload =
                |bytes: u64| emit_notes(options, vec![Note::new("engines-bringing").with("mib", bytes >> 20)]);
            upload_images(
                &assign_images(&fleet.links, &fleet_facts.facts, options.engines.as_ref()),
                &options.stop,
                announce_upload,
            )
            .await?;
        }
        for copy in image_copies {
            copy.run(&options.directory, &options.stop).await?;
        }
        date_new_revision(&mut state, fleet_facts, facts::now_ms());
        // Commit even if the plan is empty: the cluster file may have changed in a way that affects no host.
        commit(options, fleet, fleet_facts, &state, root, &state_hosts, token).await?;
        emit_notes(options, recorders::configure(&options.cluster, &state, fleet, &fleet_facts.facts, token).await);
    }
    let slow_hosts = SlowHosts::new(SETTLE_TIMEOUT).with_completed_steps(&plan.steps);
    let mut passes =
        Passes { options, state: &state, fleet, fleet_facts, plan, partial_hosts, outcomes: BTreeMap::new() };
    if !unchanged && !declined {
        let run = Arc::new(Run {
            cluster: options.cluster.clone(),
            links: passes.fleet.links.clone(),
            absent: passes.fleet.absent.clone(),
            secrets: state.secrets.clone(),
            token,
            journal: Arc::clone(journal),
            renewer,
            pause_point: options.pause_point.clone(),
            events: options.events.clone(),
            stop: options.stop.clone(),
        });
        passes.execute_all(&run, &run_progress, overlap.as_ref()).await?;
    }
    let Passes { fleet, fleet_facts, partial_hosts, outcomes, .. } = passes;
    let all_done = outcomes.values().all(|o| matches!(o, StepOutcome::Done { .. }));
    let cut_short = options.stop.is_cancelled();
    let is_applied_everywhere = all_done && whole_file && fleet.absent.is_empty() && !declined && !cut_short;
    if state.secrets.forgetting && is_applied_everywhere {
        let secrets = ClusterSecrets { forgetting: false, ..state.secrets.clone() };
        facts::store(fleet, &state_hosts, token, &ClusterState { secrets, ..state.clone() }).await?;
    }
    // A stopped run stays recorded as unfinished, even on hosts with no steps left: until the other hosts catch up, a
    // moved virtual IP may still be served at its former address.
    let mut untouched = BTreeMap::new();
    if !declined && !cut_short {
        let mut finished = finished_hosts(&fleet_facts.facts, &outcomes, &partial_hosts, state.generation);
        untouched = take_untouched(&mut finished, &outcomes, &state_hosts);
        run_progress.end(&fleet.links, &finished).await;
        run_progress
            .record_vip_assignment(
                &fleet.links,
                &hosts_with_vip_assignment(&options.cluster, &fleet_facts.facts, &outcomes, &partial_hosts),
            )
            .await;
    }
    // An unreachable host also shortens the wait.
    let is_complete = all_done && !outcomes.is_empty() && fleet.absent.is_empty();
    let timeout = match (declined, is_complete) {
        (true, _) => Duration::ZERO,
        (false, true) => SETTLE_TIMEOUT,
        (false, false) => SHORT_SETTLE_TIMEOUT,
    };
    // After a partial run, only the components that it changed are waited for.
    let is_partial = options.selection != Selection::default();
    let touched =
        is_partial.then(|| outcomes.keys().filter_map(|id| id.split('/').next().map(str::to_owned)).collect());
    // After a complete run, the former addresses are no longer served.
    let moving = overlap.filter(|_| !all_done);
    let slow_hosts = is_complete.then_some(slow_hosts);
    let conditions = SettleOptions {
        unchanged: outcomes.is_empty(),
        timeout,
        slow_hosts,
        awaited_components: touched,
        vip_overlap: moving,
        untouched_hosts: untouched,
    };
    let (mut health, settling_retries) = settle(options, fleet, token, conditions).await;
    // If this run is part of a CA rotation, the calling command continues the rotation, so it needs no reminder.
    if RotationPhase::from_secrets(&state.secrets) != RotationPhase::Idle && !options.rotation.is_ca_rotation() {
        health.remarks.extend(pending_rotation_note(&state));
    }
    if health.state == State::Lost && options.stop.is_cancelled() {
        // Clients may still be served according to the previous file, which `status` takes into account.
        let seen = status(&options.cluster, fleet, FINAL_PROBE_TIMEOUT).await;
        (health.state, health.capabilities) = (seen.state, seen.capabilities);
    }
    Ok(Report {
        run: journal.run.clone(),
        directory: journal.directory.clone(),
        generation: state.generation,
        outcomes,
        absent: fleet.absent.clone(),
        leftovers,
        health,
        round_trips: fleet.round_trips(),
        settling_retries,
        elapsed_ms: 0,
        declined,
        stopped: options.stop.is_cancelled(),
        was_cut_short: cut_short,
    })
}

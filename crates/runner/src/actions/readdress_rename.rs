//! Prepares hosts for their new names and addresses, after which an ordinary run can start them.
//!
//! The new cluster file is committed first, together with the hosts' former names and addresses. These stay in the
//! cluster state until the steps are done, so any machine can repeat the steps, and other runs are refused meanwhile.

use std::collections::BTreeMap;
use std::sync::Arc;

use components::ClusterFacts;
use model::{Cluster, Host, HostName};
use planner::{Plan, preflight, readdress};
use time::OffsetDateTime;
use wire::host_move::{HostMove, names};
use wire::{ClusterState, Facts, Note};

use crate::Error;
use crate::actions::database;
use crate::actions::removal::{self, Removal};
use crate::connection::fleet::Fleet;
use crate::credentials::secrets;
use crate::event::StepOutcome;
use crate::execution::admission::{preflight_error, validate_plan};
use crate::execution::commit::{DesiredState, commit, desired_state, resolve_base};
use crate::execution::context::Run;
use crate::execution::options::{ApplyOptions, emit_notes};
use crate::execution::steps::execute;
use crate::observe::facts::{self, FACTS_TIMEOUT, FleetFacts};
use crate::state::journal::Journal;
use crate::state::lock::{self, RunLockGuard};
use crate::state::maintenance_list;
use crate::state::revision::{is_equivalent, state_hosts};

/// The operator's decisions.
pub struct Request<'a> {
    /// The operator's file before the command edited it, with its text.
    pub base: (&'a Cluster, &'a str),
    /// Hosts that may be skipped if they are unreachable or blank.
    pub skippable_hosts: &'a [HostName],
    /// Stop hosts that still serve, even if that causes an outage.
    pub force: bool,
}

/// A validated move (a change of host names or addresses) that holds the run lock. No host has been changed yet.
pub struct Relocation {
    options: ApplyOptions,
    fleet: Fleet,
    fleet_facts: FleetFacts,
    state: ClusterState,
    /// The cluster before the move, unless an earlier attempt has committed the new file.
    before: Option<Cluster>,
    journal: Arc<Journal>,
    lock: RunLockGuard,
    plan: Plan,
}

/// Checks the move, takes the run lock and plans. `None`: the file is committed, and only the ordinary run is left.
pub async fn prepare(
    mut options: ApplyOptions,
    mut fleet: Fleet,
    request: Request<'_>,
) -> Result<Option<Relocation>, Error> {
    // Recovery would treat the hosts at former addresses as lost.
    options.recover_with = None;
    let queries = |host: &Host| {
        let queries = preflight::relocation_queries(&options.cluster, host).into_iter();
        queries.map(|query| secrets::fill_query(query, &options.passwords)).collect()
    };
    let seen = facts::collect(&options.cluster, &mut fleet, FACTS_TIMEOUT, queries).await;
    lock::require_reachable_majority(&options.cluster, &fleet)?;
    // An interrupted update leaves copies of one version with and without the moves.
    let states = seen.facts.values().filter_map(|facts| facts.state.as_ref());
    let stored =
        states.max_by_key(|state| (state.version(), state.moves.len())).ok_or_else(|| fleet.missing_state_error())?;
    let (before, moves) = if stored.file == options.text || is_equivalent(&options.text, &stored.file) {
        (None, stored.moves.clone())
    } else {
        let before = check_new_move(stored, &options.cluster)?;
        options.from_generation = resolve_base(request.base, &options.directory, &seen.facts, options.from_generation)?;
        let moves = readdress::moves(&before, &options.cluster);
        (Some(before), moves)
    };
    if moves.is_empty() {
        return Ok(None);
    }
    let mut refusals = preflight::relocation_refusals(&options.cluster, &seen.facts, &moves, request.skippable_hosts);
    refusals.extend(preflight::external_refusals(&options.cluster, &seen.facts, before.is_none()));
    if !refusals.is_empty() {
        return Err(preflight_error(refusals, &fleet));
    }
    let outage = match &before {
        Some(before) => outage_refusal(before, &fleet, &seen.facts, &moves).await,
        None => None,
    };
    if let Some(why) = outage.as_ref().filter(|_| !request.force) {
        return Err(Note::new("relocation-outage").with_note("why", why).into());
    }

    let DesiredState { state, notes, .. } = desired_state(&options, &seen.facts)?;
    // The previous file names addresses that no longer exist, so virtual IPs get no transition from it.
    let state = ClusterState { previous: None, moves, ..state };
    let wanted = options.plan_inputs(&state);
    let (full, _) = facts::compare(&options.cluster, &mut fleet, &seen.facts, &state, wanted, None).await;
    let view = ClusterFacts { cluster: &options.cluster, facts: &seen.facts, recover_with: None };
    let mut plan = readdress::plan(view, &state.moves, wanted.1, full)?;
    validate_plan(&plan)?;
    crate::execution::validate::validate_files(&options.cluster, &fleet.links, &mut plan, &state.secrets).await?;
    plan.remarks.extend(notes);
    plan.remarks.extend(outage.map(|_| Note::new("relocation-outage-accepted")));

    let journal = Arc::new(Journal::begin(&options.directory, OffsetDateTime::now_utc())?);
    journal.save_document("plan.json", &plan)?;
    let lock_guard =
        RunLockGuard::take(&options.cluster, &fleet, &seen.facts, options.holder.clone(), journal.run.clone()).await?;
    Ok(Some(Relocation { options, fleet, fleet_facts: seen, state, before, journal, lock: lock_guard, plan }))
}

/// Returns the applied cluster, unless the move to `after` is refused.
fn check_new_move(stored: &ClusterState, after: &Cluster) -> Result<Cluster, Note> {
    if !stored.moves.is_empty() {
        return Err(Note::new("relocation-other-file").with("hosts", names(&stored.moves)));
    }
    let unreadable = |_| Note::new("file-not-applied").with("generation", stored.generation);
    let before = model::parse(&stored.file).map_err(unreadable)?;
    readdress::refusal((&before, &stored.file), after).map_or(Ok(before), Err)
}

/// The former names of the moved hosts that still have their former address, and so may still be serving.
fn still_serving(facts: &BTreeMap<HostName, Facts>, moves: &[HostMove]) -> Vec<HostName> {
    let serves = |host: &&HostMove| {
        let interfaces = facts.get(&HostName::from(host.name.as_str())).into_iter().flat_map(|it| &it.interfaces);
        interfaces.flat_map(|interface| &interface.addresses).any(|(address, _)| *address == host.former_address)
    };
    moves.iter().filter(serves).map(|host| HostName::from(host.former_name.as_str())).collect()
}

/// The same connections under the hosts' former names.
fn with_former_names(fleet: &Fleet, moves: &[HostMove]) -> Fleet {
    let mut former = fleet.clone();
    for host in moves {
        if let Some(mut link) = former.links.remove(&HostName::from(host.name.as_str())) {
            link.host = host.former_name.as_str().into();
            former.links.insert(link.host.clone(), link);
        }
    }
    former
}

/// The quorum guard's refusal to stop the hosts that still serve.
async fn outage_refusal(
    before: &Cluster,
    fleet: &Fleet,
    facts: &BTreeMap<HostName, Facts>,
    moves: &[HostMove],
) -> Option<Note> {
    let hosts = still_serving(facts, moves);
    if hosts.is_empty() {
        return None;
    }
    let mut fleet = with_former_names(fleet, moves);
    removal::confirmed_verdict(before, &mut fleet, |seen| {
        planner::guard::check_no_restore(seen, &hosts).and_then(|()| planner::guard::refuse_outage(seen, &hosts))
    })
    .await
    .err()
}

impl Relocation {
    pub fn plan(&self) -> &Plan {
        &self.plan
    }

    pub fn moves(&self) -> &[HostMove] {
        &self.state.moves
    }

    /// The moved hosts that are unreachable. Their moves stay in the cluster state.
    pub fn postponed(&self) -> Vec<HostMove> {
        let is_absent = |host: &&HostMove| !self.fleet_facts.facts.contains_key(&HostName::from(host.name.as_str()));
        self.moves().iter().filter(is_absent).cloned().collect()
    }

    /// Releases the lock without changing anything.
    pub async fn decline(self) {
        self.lock.release().await;
    }

    /// Commits the file, executes the steps and releases the lock. Returns the steps that were not done.
    pub async fn execute(self) -> Result<BTreeMap<String, StepOutcome>, Error> {
        let postponed = self.postponed();
        let Self { options, mut fleet, fleet_facts: seen, mut state, before, journal, lock: lock_guard, plan } = self;
        let (token, state_hosts) = (lock_guard.token, state_hosts(&options.cluster));
        let run = Arc::new(Run {
            cluster: options.cluster.clone(),
            links: fleet.links.clone(),
            absent: fleet.absent.clone(),
            secrets: state.secrets.clone(),
            token,
            journal,
            renewer: lock_guard.into_renewer(),
            pause_point: options.pause_point.clone(),
            events: options.events.clone(),
            stop: options.stop.clone(),
        });
        let outcome: Result<_, Error> = async {
            if let Some(before) = &before {
                hand_over(
                    &options,
                    before,
                    &with_former_names(&fleet, &state.moves),
                    &still_serving(&seen.facts, &state.moves),
                )
                .await;
            }
            commit(&options, &mut fleet, &seen, &state, None, &state_hosts, token).await?;
            let mut incomplete = execute(Arc::clone(&run), &plan).await;
            incomplete.retain(|_, outcome| !matches!(outcome, StepOutcome::Done { .. }));
            if incomplete.is_empty() {
                end_maintenance(&mut fleet, &state.moves, &postponed).await?;
                state.moves = postponed;
                facts::store(&mut fleet, &state_hosts, token, &state).await?;
            }
            Ok(incomplete)
        }
        .await;
        drop(run);
        lock::release(&fleet.links, token).await;
        outcome
    }
}

/// Moves the database's roles off these hosts. If that fails, stopping them causes a failover, which also loses no
/// write.
async fn hand_over(options: &ApplyOptions, before: &Cluster, fleet: &Fleet, hosts: &[HostName]) {
    let removal =
        Removal { before, after: &options.cluster, hosts, lost: false, needs_ca_rotation: false, delete_data: false };
    for host in hosts {
        if removal::hand_over(&removal, fleet, host, |note| emit_notes(options, vec![note])).await.is_ok() {
            let _ = database::move_sync_replica(before, fleet, host).await;
        }
    }
}

/// Removes the former names from the maintenance list, where they would block the next run's restarts of other hosts.
async fn end_maintenance(fleet: &mut Fleet, moves: &[HostMove], postponed: &[HostMove]) -> Result<(), Error> {
    let mut listed = maintenance_list::entries(fleet).await;
    let count = listed.len();
    listed.retain(|entry| moves.iter().all(|host| host.former_name != entry.host || postponed.contains(host)));
    if listed.len() == count { Ok(()) } else { maintenance_list::store(fleet, &listed).await }
}

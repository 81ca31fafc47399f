//! Computes the desired cluster state of a run, and commits it to the control hosts and to this machine.

use std::collections::BTreeMap;
use std::path::Path;

use components::authorities;
use model::{Cluster, HostName};
use planner::host_removal::unfinished_replacements;
use planner::preflight::applied;
use time::OffsetDateTime;
use wire::state::{Author, Retirement};
use wire::{ClusterState, Facts, Note};

use crate::Error;
use crate::connection::fleet::Fleet;
use crate::credentials::rotation::{Rotation, pending_rotation_note, renew_intermediates, rotate};
use crate::credentials::{external_ca, keyring, secrets};
use crate::execution::options::{ApplyOptions, emit_notes};
use crate::execution::vip_transition::names_use_former_addresses;
use crate::images::selection;
use crate::observe::facts;
use crate::state::journal::write_private;
use crate::state::revision::{BaseRevision, Relation, compare_with_deployed, is_equivalent, newest};
use crate::state::version;

pub struct DesiredState {
    pub state: ClusterState,
    /// The run creates the cluster.
    pub is_new: bool,
    /// A new root CA, whose key must be saved on this machine.
    pub root: Option<pki::Root>,
    pub notes: Vec<Note>,
}

fn read_base(directory: &Path) -> Option<BaseRevision> {
    serde_json::from_slice(&std::fs::read(directory.join("memory.json")).ok()?).ok()
}

/// The revision on which this machine's cluster file is based, if it is known.
pub fn base_generation(directory: &Path) -> Option<u64> {
    read_base(directory).map(|base| base.generation)
}

fn save_base(directory: &Path, generation: u64) -> Result<(), Error> {
    let current = BaseRevision { generation };
    if read_base(directory).as_ref() == Some(&current) {
        return Ok(());
    }
    write_private(&directory.join("memory.json"), &serde_json::to_vec(&current).unwrap_or_default())
}

/// If `text` is the cluster's current file, records its revision as the base of the operator's next edit.
pub fn save_base_if_current(directory: &Path, text: &str, state: Option<&ClusterState>) {
    if let Some(state) = state.filter(|state| state.file == text || is_equivalent(text, &state.file)) {
        // Read-only commands must work with a read-only state directory.
        let _ = save_base(directory, state.generation);
    }
}

/// Returns the hosts' latest generation if the cluster file `text` is based on it, for changes that take several runs.
/// `from_generation` is the base that the operator specified. A host replacement commits an intermediate file that no
/// operator has, so the preceding file is accepted too.
pub fn resolve_base(
    (cluster, text): (&Cluster, &str),
    directory: &Path,
    facts: &BTreeMap<HostName, Facts>,
    from_generation: Option<u64>,
) -> Result<Option<u64>, Error> {
    save_base_if_current(directory, text, newest(facts));
    let replacing = applied(facts.values()).is_some_and(|applied| unfinished_replacements(&applied).next().is_some());
    let states = facts.values().filter_map(|f| f.state.as_ref());
    let before = states
        .max_by_key(|state| state.generation)
        .filter(|state| replacing && state.previous.as_deref() == Some(text));
    Ok(
        match compare_with_deployed(
            cluster,
            text,
            facts,
            read_base(directory).as_ref(),
            from_generation.or(before.map(|state| state.generation)),
        )? {
            Relation::New => None,
            Relation::Same(state) | Relation::Next(state) => Some(state.generation),
        },
    )
}

pub fn desired_state(options: &ApplyOptions, facts: &BTreeMap<HostName, Facts>) -> Result<DesiredState, Error> {
    version::require_may_change(facts)?;
    save_base_if_current(&options.directory, &options.text, newest(facts));
    let author = Some(Author { operator: options.holder.clone(), at_ms: facts::now_ms() });
    let base = read_base(&options.directory);
    let relation =
        compare_with_deployed(&options.cluster, &options.text, facts, base.as_ref(), options.from_generation)?;
    let (mut state, mut root) = match relation {
        Relation::New => {
            let (secrets, root) = secrets::generate(&options.cluster, OffsetDateTime::now_utc())?;
            let state = ClusterState {
                cluster: options.cluster.name.clone(),
                generation: 1,
                file: options.text.clone(),
                previous: None,
                author,
                secrets,
                engines: None,
                left: vec![],
                leaving: vec![],
                lost: vec![],
                moves: vec![],
                token: None,
            };
            (state, Some(root))
        }
        Relation::Same(state) => (state, None),
        Relation::Next(mut state) => {
            state.generation += 1;
            state.author = author;
            let before = std::mem::replace(&mut state.file, options.text.clone());
            let progress = facts.values().map(|f| &f.progress);
            if !names_use_former_addresses(&options.cluster, state.previous.as_deref(), state.generation - 1, progress)
            {
                state.previous = Some(before);
            }
            (state, None)
        }
    };
    let mut notes = Vec::from_iter(version::change_warning(facts));
    // The records of earlier host removals do not apply to the new state.
    state.left.clear();
    state.leaving.clear();
    drop_stale_moves(&mut state, &options.cluster, facts);
    if options.recover_with.is_some() {
        let lost =
            planner::preflight::removed_hosts(&options.cluster, facts).into_iter().map(|host| host.name.to_string());
        let lost: Vec<_> = lost.filter(|name| !state.lost.contains(name)).collect();
        if !lost.is_empty() {
            external_ca::plan_retirement(&mut state.secrets, false);
            authorities::mark_exposed(&mut state.secrets, |engine| engine.names);
        }
        state.lost.extend(lost);
    }
    let stored = state.engines.take();
    state.engines = selection::choose(&options.cluster, facts, stored.as_ref(), options.engines.as_ref(), &mut notes)?;
    keyring::adopt_backup_key(&options.cluster, &options.directory, &mut state.secrets)?;
    let (new, now) = (root.is_some(), OffsetDateTime::now_utc());
    if !new {
        // The cluster's backup identity derives from the current CA, so it is recorded before that CA is replaced.
        secrets::add_missing(&options.cluster, &mut state.secrets, &options.passwords);
        let find_root = |certificate: &str| keyring::root(&options.directory, certificate);
        notes.extend(renew_intermediates(&options.cluster.name, &mut state.secrets, find_root, now));
        root = rotate(&options.cluster, &mut state.secrets, &options.rotation, find_root, now)?;
        // The new root CA is unknown to the lost hosts, so they need no further rotation.
        if root.is_some() {
            state.lost.clear();
        }
        if !options.rotation.is_ca_rotation() {
            // A pending rotation replaces the root key anyway.
            let outdated = || keyring::outdated_root_warning(&options.directory, &state.secrets.root_certificate);
            notes.extend(pending_rotation_note(&state).or_else(outdated));
        }
    }
    secrets::add_missing(&options.cluster, &mut state.secrets, &options.passwords);
    authorities::all().try_for_each(|engine| {
        (engine.generate_missing)(&options.cluster, &mut state.secrets, &options.passwords, now)
    })?;
    if let Rotation::Passwords(accounts) = &options.rotation
        && options.cluster.database.iter().flat_map(|d| d.logins()).any(|(user, _)| accounts.iter().any(|a| a == user))
    {
        let services = options.cluster.services.iter().filter(|service| service.uses_database());
        notes.extend(services.map(|service| Note::new("plan-service-password").with("service", &service.name)));
    }
    notes.extend(secrets::certificate_warnings(&options.cluster, &options.passwords));
    Ok(DesiredState { state, is_new: new, root, notes })
}

/// Replaces the time of planning in a revision that is about to be committed. It uses the hosts' clocks, as the history
/// does, so that the revision can be matched with its command.
pub fn date_new_revision(state: &mut ClusterState, fleet_facts: &facts::FleetFacts, now_ms: i64) {
    let is_new = newest(&fleet_facts.facts).is_none_or(|stored| stored.generation < state.generation);
    let mut skews: Vec<i64> = fleet_facts.skew_ms.values().copied().collect();
    skews.sort_unstable();
    if let Some(author) = state.author.as_mut().filter(|_| is_new) {
        author.at_ms = now_ms + skews.get(skews.len() / 2).unwrap_or(&0);
    }
}

/// Commits the cluster file and the secrets to the state hosts, and records the generation on this machine.
pub async fn commit(
    options: &ApplyOptions,
    fleet: &mut Fleet,
    fleet_facts: &facts::FleetFacts,
    state: &ClusterState,
    root: Option<pki::Root>,
    state_hosts: &[HostName],
    token: u64,
) -> Result<(), Error> {
    if let Some(root) = root {
        // Save the key before any host trusts the root: without the key, the intermediate could not be renewed.
        let external_root = state
            .secrets
            .outside
            .as_ref()
            .filter(|external| external.retirement != Retirement::Due)
            .map(|it| it.root.as_str());
        options.changes.record();
        emit_notes(options, keyring::save_root(&options.directory, &root, external_root, OffsetDateTime::now_utc())?);
    }
    let is_state_missing = state_hosts
        .iter()
        .any(|k| fleet.links.contains_key(k) && fleet_facts.facts.get(k).and_then(|f| f.state.as_ref()) != Some(state));
    if is_state_missing {
        facts::store(fleet, state_hosts, token, state).await?;
    }
    if let Some(backup) = &state.secrets.backup {
        // Backups survive the loss of all hosts only if their key does too.
        emit_notes(options, keyring::save_backup_key(&options.directory, backup, OffsetDateTime::now_utc())?);
    }
    save_base(&options.directory, state.generation)?;
    let outside_root = external_ca::issuer(&state.secrets).map(|external| external.root.as_str());
    keyring::save_client_root(
        &options.directory,
        outside_root.unwrap_or(pki::first_certificate(&state.secrets.root_certificate)),
    )
}

/// Drops the incomplete address changes of hosts that have since been removed or reinstalled.
fn drop_stale_moves(state: &mut ClusterState, cluster: &Cluster, facts: &BTreeMap<HostName, Facts>) {
    state.moves.retain(|moved| {
        let host = cluster.host(&moved.name.as_str().into()).filter(|host| host.address == moved.address);
        host.is_some_and(|host| facts.get(&host.name).is_none_or(|facts| facts.cluster.is_some()))
    });
}

//! Probes a running cluster, and reads the state that its hosts store.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use model::{Cluster, Host, HostName};
use planner::health::{ClusterReports, Health, State, health_with_operator_probes, probes};
use planner::host_removal::unfinished_replacements;
use planner::pending::{RUN_IN_PROGRESS, blocking_move_command, pending_changes};
use planner::slow_hosts::SlowHosts;
use planner::vip_change::{old_vip_probes, previous_if_unfinished};
use wire::engines::{Condition, Image, ImageSet};
use wire::maintenance::{Maintenance, MaintenanceEntry};
use wire::state::ClusterSecrets;
use wire::{ClusterState, Note, Probe, ProbeReport, Progress, code, reading};

use crate::Error;
use crate::connection::call;
use crate::connection::fleet::{Fleet, Replies, call_hosts, partition, successes};
use crate::credentials::rotation;
use crate::execution::vip_transition::transition_cluster;
use crate::observe::endpoints;
use crate::observe::facts::FACTS_TIMEOUT;
pub use crate::observe::probe_cache::CachedRound;
use crate::state::maintenance_list::remarks;
use crate::state::revision::state_hosts;
use crate::state::version::require_records_allow_change;

/// The note code for a cluster that is not deployed on any host.
pub const NOT_DEPLOYED: &str = "not-deployed";
/// A probe that took this long has reached its one-second limit.
const PROBE_TIMEOUT_MS: u64 = 900;
/// How often the probes are repeated for a slow host.
const MAX_PROBE_RETRIES: usize = 5;

type ProbeReplies = Replies<Vec<ProbeReport>>;

/// The newest cluster state on any host, and each host's progress in applying it.
pub async fn stored_state_and_progress(
    fleet: &mut Fleet,
    limit: Duration,
) -> (Option<ClusterState>, BTreeMap<HostName, Progress>) {
    let StoredRecords { state, progress, .. } = stored_records(fleet, limit).await;
    (state, progress)
}

/// The merged records of all hosts.
pub struct StoredRecords {
    pub state: Option<ClusterState>,
    progress: BTreeMap<HostName, Progress>,
    maintenance: Vec<MaintenanceEntry>,
    images: BTreeMap<HostName, Condition>,
    /// Hosts that have missed a password rotation, which does not advance the generation.
    stale_password_hosts: Vec<HostName>,
    /// Set if this binary is too old to change the cluster.
    pub version_refusal: Option<Note>,
}

/// Reads the stored state of all connected hosts.
pub async fn stored_records(fleet: &mut Fleet, limit: Duration) -> StoredRecords {
    let answers = fleet.call_all(limit, |_| Some(call::kept())).await;
    let (mut maintenance, mut images) = (Vec::new(), BTreeMap::new());
    let (mut state, mut progress) = (None::<ClusterState>, BTreeMap::new());
    let (mut passwords, mut versions) = (BTreeMap::new(), Vec::new());
    for (host, record) in successes(answers) {
        passwords.extend(record.state.as_ref().map(|it| (host.clone(), (it.generation, it.secrets.passwords.clone()))));
        // A removal is recorded on the remaining hosts, without a new generation.
        state = state.into_iter().chain(record.state).max_by_key(|s| (s.version(), s.left.len(), s.leaving.len()));
        images.extend(record.image.map(|condition| (host.clone(), condition)));
        progress.insert(host, record.progress);
        maintenance.push(record.maintenance);
        versions.extend(record.version);
    }
    passwords.retain(|_, (generation, own)| {
        state.as_ref().is_some_and(|newest| newest.generation == *generation && newest.secrets.passwords != *own)
    });
    let old_passwords = passwords.into_keys().collect();
    StoredRecords {
        state,
        progress,
        maintenance: Maintenance::latest(maintenance).hosts,
        images,
        stale_password_hosts: old_passwords,
        version_refusal: require_records_allow_change(versions.iter()).err(),
    }
}

/// Probes every connected host, probes the client endpoints from this machine, and reports which hosts have not
/// completed the last applied file.
pub async fn status(cluster: &Cluster, fleet: &mut Fleet, limit: Duration) -> Health {
    let records = stored_records(fleet, limit).await;
    status_with_reports(cluster, fleet, records, &mut None, limit).await.0
}

/// Like [`status`], for records that were just read. Also returns the reachable hosts' probe reports. A caller that
/// polls reuses `latest` until the cluster file changes.
pub async fn status_with_reports(
    cluster: &Cluster,
    fleet: &mut Fleet,
    records: StoredRecords,
    latest: &mut Option<CachedRound>,
    limit: Duration,
) -> (Health, BTreeMap<HostName, Vec<ProbeReport>>) {
    let StoredRecords {
        state,
        progress,
        maintenance: maintained,
        images,
        stale_password_hosts: old_passwords,
        version_refusal,
    } = records;
    let image_note = |condition, note: Note| {
        let hosts: Vec<_> =
            images.iter().filter(|(_, actual)| **actual == condition).map(|(host, _)| host.as_str()).collect();
        (!hosts.is_empty()).then(|| note.with("hosts", hosts.join(", ")))
    };
    let moving = state.as_ref().and_then(|state| transition_cluster(cluster, state, progress.values()));
    let before = state
        .as_ref()
        .and_then(|state| previous_if_unfinished(state.previous.as_deref(), state.generation, progress.values()));
    let engines = state.as_ref().and_then(|state| state.engines.as_ref()).map(image_remarks).unwrap_or_default();
    let remedy = state.as_ref().and_then(|state| blocking_move_command(&state.moves, &progress));
    let ca_rotation = state.as_ref().and_then(rotation::pending_rotation_note);
    let leaving = state
        .as_ref()
        .filter(|state| !state.leaving.is_empty())
        .map(|state| Note::new(code::REMOVAL_UNFINISHED).with("hosts", state.leaving.join(",")));
    let pending = match state {
        Some(state) => {
            let mut notes = pending_changes(state.generation, &state_hosts(cluster), &progress);
            if !old_passwords.is_empty() && notes.iter().all(|note| note.code != RUN_IN_PROGRESS) {
                let hosts = crate::connection::fleet::comma_separated(&old_passwords);
                notes.push(Note::new("status-old-passwords").with("hosts", hosts));
            }
            let replacing =
                unfinished_replacements(cluster).filter(|_| state.leaving.is_empty() && state.left.is_empty());
            let replacing: Vec<_> = replacing.collect();
            // These notes advise a plain `apply`, which completes neither a host replacement nor a CA rotation.
            let apply_suffices = replacing.is_empty()
                && state.moves.is_empty()
                && rotation::RotationPhase::from_secrets(&state.secrets) == rotation::RotationPhase::Idle;
            notes.retain(|note| apply_suffices || note.code == RUN_IN_PROGRESS);
            notes.extend(image_note(Condition::Unusable, Note::new("status-engines-unusable")));
            notes.extend(image_note(Condition::Replaced, Note::new("status-engines-replaced")));
            let moved = wire::host_move::names(&state.moves);
            notes.extend((!moved.is_empty()).then(|| Note::new("relocation-incomplete").with("hosts", moved)));
            let key_rotation = rotation::incomplete_key_rotation(cluster, &state.secrets);
            let left = (!state.left.is_empty())
                .then(|| Note::new(code::REMOVE_THEN_APPLY).with("hosts", state.left.join(", ")));
            notes
                .into_iter()
                .chain(replacing)
                .chain(leaving)
                .chain(left)
                .chain(ca_rotation)
                .chain(key_rotation)
                .collect()
        }
        None if fleet.absent.is_empty() => vec![Note::new(NOT_DEPLOYED)],
        None => vec![],
    };
    let probing = Prober { cluster, vip_overlap: moving.as_ref() };
    let (mut answers, mut local_reports) = probing.probe_round_reusing(fleet, latest, limit).await;
    // A repeated timeout indicates a fault, unless the host is slow.
    let mut slow = SlowHosts::new(Duration::ZERO);
    for repetition in 0..MAX_PROBE_RETRIES {
        let reports = successes(answers.clone());
        let is_final = slow_hosts(&answers).is_empty() || (repetition > 0 && !slow.explains_timeout(&reports));
        if is_final && !reports.values().flatten().any(planner::platform_wait::is_pending) {
            break;
        }
        slow.observe(Duration::ZERO, &reports);
        // Probe all hosts again, because the other reports are now a second old. Reports from different moments do not
        // prove that the whole cluster is healthy.
        (answers, local_reports) = probing.probe_round(fleet, limit).await;
    }
    let holders = before.as_ref().map(|before| new_vip_holders(before, &answers)).unwrap_or_default();
    let reports = successes(answers.clone());
    let mut health = probing.health(fleet, answers, &local_reports).with_pending_changes(pending);
    if let Some(before) = before.filter(|_| health.state == State::Lost) {
        let probing = Prober { cluster: &before, vip_overlap: None };
        let (mut answers, local_reports) = probing.probe_round(fleet, limit).await;
        answers.extend(holders);
        health = health.with_previous_file_fallback(&probing.health(fleet, answers, &local_reports));
    }
    if let Some(command) = remedy {
        health.suggest_command(command);
    }
    health.remarks.extend(version_refusal);
    health.remarks.extend(engines);
    health.remarks.extend(image_note(Condition::Verified, Note::new("status-engines-verified")));
    health.remarks.extend(remarks(&maintained));
    (health, reports)
}

/// The virtual IP reports of the hosts that are not in the previous file. They may already hold an address.
fn new_vip_holders(before: &Cluster, answers: &ProbeReplies) -> ProbeReplies {
    let vip_reports = |(host, answer): (&HostName, &Result<Vec<ProbeReport>, Note>)| {
        let held = answer.as_ref().ok()?.iter().filter(|report| report.readings.contains_key(reading::HOLDS));
        Some((host.clone(), Ok(held.cloned().collect())))
    };
    answers.iter().filter(|(host, _)| before.host(host).is_none()).filter_map(vip_reports).collect()
}

/// The hosts on which a probe timed out while the same component passes a probe somewhere. A disk that stalls for a
/// second is not a fault of the cluster, so the round is repeated.
fn slow_hosts(answers: &ProbeReplies) -> BTreeSet<HostName> {
    let seen: Vec<_> = answers.iter().filter_map(|(host, answer)| Some((host, answer.as_ref().ok()?))).collect();
    let healthy: BTreeSet<&str> =
        seen.iter().flat_map(|(_, reports)| reports.iter()).filter(|r| r.ok).map(|r| r.component.as_str()).collect();
    let timed_out = |r: &ProbeReport| !r.ok && r.took_ms >= PROBE_TIMEOUT_MS && healthy.contains(r.component.as_str());
    seen.into_iter().filter(|(_, reports)| reports.iter().any(timed_out)).map(|(host, _)| host.clone()).collect()
}

/// One remark for each image. The architecture is included only in a mixed cluster.
fn image_remarks(images: &ImageSet) -> Vec<Note> {
    let is_mixed = images.images().count() > 1;
    let qualified = |image: &Image| {
        Note::new("status-engines-of").with("architecture", image.architecture).with_note("image", &image_remark(image))
    };
    images.images().map(|image| if is_mixed { qualified(image) } else { image_remark(image) }).collect()
}

/// The remark with an image's digest and engine versions.
fn image_remark(image: &Image) -> Note {
    let engines = components::all().iter().filter_map(|c| c.descriptor().engine).map(|engine| engine.package);
    let mut engines: Vec<_> =
        engines.filter_map(|name| Some(format!("{name} {}", image.packages.get(name)?.version))).collect();
    engines.sort_unstable();
    engines.dedup();
    let digest = image.digest.get(..12).unwrap_or(&image.digest);
    Note::new("status-engines").with("digest", digest).with("engines", engines.join(", "))
}

/// Runs probe rounds on the hosts and from this machine.
pub(crate) struct Prober<'a> {
    pub cluster: &'a Cluster,
    /// The cluster with both the old and the new virtual IPs, while they change.
    pub vip_overlap: Option<&'a Cluster>,
}

impl Prober<'_> {
    pub fn probes(&self, host: &Host) -> Vec<Probe> {
        let former = self.vip_overlap.map(|overlap| old_vip_probes(overlap, host)).unwrap_or_default();
        probes(self.cluster, host).into_iter().chain(former).collect()
    }

    /// Runs the probes on every host, except those that `skipping` makes unnecessary.
    async fn probe_hosts(&self, fleet: &mut Fleet, limit: Duration, skipping: Option<&CachedRound>) -> ProbeReplies {
        let request = |host: &Host| {
            let mut probes = self.probes(host);
            probes.retain(|probe| !skipping.is_some_and(|round| round.skips(&probe.name)));
            Some(call::probe(probes))
        };
        let answers = call_hosts(self.cluster, &fleet.links, limit, request).await;
        fleet.mark_disconnected(&answers);
        answers
    }

    /// Probes the client endpoints from this machine.
    pub async fn probe_as_client(&self) -> Vec<ProbeReport> {
        endpoints::probe_endpoints(self.vip_overlap.unwrap_or(self.cluster)).await
    }

    /// One round of probes, on the hosts and from this machine at the same time.
    async fn probe_round(&self, fleet: &mut Fleet, limit: Duration) -> (ProbeReplies, Vec<ProbeReport>) {
        tokio::join!(self.probe_hosts(fleet, limit, None), self.probe_as_client())
    }

    /// Like [`Self::probe_round`], but reuses results of the `latest` round where possible.
    async fn probe_round_reusing(
        &self,
        fleet: &mut Fleet,
        latest: &mut Option<CachedRound>,
        limit: Duration,
    ) -> (ProbeReplies, Vec<ProbeReport>) {
        if let Some(round) = latest.as_ref().filter(|round| round.is_reusable()) {
            let others = self.probe_hosts(fleet, limit, Some(round)).await;
            if let Some(completed) = round.merge_cached(others) {
                return completed;
            }
        }
        let (answers, local_reports) = self.probe_round(fleet, limit).await;
        *latest = Some(CachedRound::new(self.cluster, answers.clone(), local_reports.clone()));
        (answers, local_reports)
    }

    /// The health according to one probe round.
    pub fn health(&self, fleet: &Fleet, answers: ProbeReplies, local_reports: &[ProbeReport]) -> Health {
        let mut absent = fleet.absent.clone();
        let reports = partition(answers, &mut absent);
        let seen =
            ClusterReports { cluster: self.cluster, reports: &reports, absent: &absent, overlap: self.vip_overlap };
        let mut health = health_with_operator_probes(seen, local_reports);
        health.remarks.extend(crate::observe::transfers::running_transfers(&reports));
        health
    }
}

/// The secrets that the control hosts store.
pub async fn stored_secrets(fleet: &mut Fleet) -> Result<ClusterSecrets, Error> {
    Ok(stored_state(fleet).await?.secrets)
}

/// The cluster state that the control hosts store.
pub async fn stored_state(fleet: &mut Fleet) -> Result<wire::ClusterState, Error> {
    stored_state_and_progress(fleet, FACTS_TIMEOUT).await.0.ok_or_else(|| fleet.missing_state_error().into())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_timeout_on_only_one_host_is_probed_again() {
        let answer = |host: &str, component: &str, ok, took_ms| {
            let (component, name) = (component.to_owned(), "member".to_owned());
            let report = ProbeReport { component, name, ok, note: None, readings: BTreeMap::new(), took_ms };
            (HostName::from(host), Ok(vec![report]))
        };
        let retried = |answers: &[(HostName, Result<Vec<ProbeReport>, Note>)]| {
            slow_hosts(&answers.iter().cloned().collect()).iter().map(ToString::to_string).collect::<Vec<_>>()
        };
        assert_eq!(retried(&[answer("a", "etcd", true, 3), answer("b", "etcd", false, 1000)]), ["b"]);
        assert!(
            retried(&[answer("a", "etcd", true, 3), answer("b", "etcd", false, 3)]).is_empty(),
            "a quick failure is no timeout"
        );
        assert!(
            retried(&[answer("a", "etcd", false, 1000), answer("b", "etcd", false, 1000)]).is_empty(),
            "all hosts timed out"
        );
        assert!(retried(&[answer("a", "galera", true, 3), answer("b", "etcd", false, 1000)]).is_empty());
    }
}

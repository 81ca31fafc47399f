//! Observes a cluster continuously, over connections that stay open.
//!
//! Like `status`, it takes no run lock and records nothing. It never asks to confirm a host key.

mod connections;
mod hosts;

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use components::inspection::Check;
use components::placement::Placement;
use model::HostName;
use planner::health::{Health, State};
use runner::connection::call;
use runner::observe::facts::now_ms;
use runner::observe::health::{StoredRecords, status_with_reports, stored_records};
use tokio::task::JoinSet;
use wire::{ClusterState, Note, ProbeReport};

use self::connections::Connections;
pub use self::hosts::Hosts;
use crate::cluster_file::ClusterFile;
use crate::connect::{file_mismatch_notice, with_logins_of};
use crate::failure::Failure;
use crate::session::Session;
use crate::status::PROBE_TIMEOUT;

const PLATFORM_INTERVAL: Duration = Duration::from_secs(30);
/// A shorter interval, so that the platform's recovery is detected soon.
const FAILING_PLATFORM_INTERVAL: Duration = Duration::from_secs(10);
/// The first status waits this long for the platform's checks, and later ones do not wait.
const FIRST_PLATFORM_WAIT: Duration = Duration::from_secs(2);
const CLOCK_TIMEOUT: Duration = Duration::from_secs(1);
/// A smaller difference between the clocks is indistinguishable from network latency.
const CLOCK_PRECISION_MS: u64 = 1500;

/// Why a cluster cannot be observed.
#[derive(Debug)]
pub enum WatchError {
    /// The operator must confirm host keys or supply credentials.
    NotConnected(Failure),
    NotDeployed,
    Failed(Failure),
}

pub struct Status {
    pub hosts: Hosts,
    pub health: Health,
    /// The probe reports of the reachable hosts.
    pub reports: BTreeMap<HostName, Vec<ProbeReport>>,
    /// The time of this status, by the cluster's clock.
    pub at_ms: i64,
}

/// Follows the revision that was applied last. It reads the operator's file and the pinned keys once: replace it when
/// it [is outdated](Self::is_outdated).
pub struct Watcher {
    session: Session,
    file: ClusterFile,
    known_hosts: Option<Vec<u8>>,
    /// The revision that the hosts store.
    applied: Option<AppliedRevision>,
    connections: Connections,
    platform: PlatformChecks,
    round: Option<runner::observe::health::CachedRound>,
    clock_offset_ms: i64,
}

struct AppliedRevision {
    text: String,
    file: ClusterFile,
    mismatch_note: Option<Note>,
}

#[derive(Default)]
struct PlatformChecks {
    /// `None` until the first checks have finished.
    latest: Option<Vec<Check>>,
    started: Option<Instant>,
    placement: Option<Placement>,
    running: JoinSet<(Vec<Check>, Option<Placement>)>,
}

impl Watcher {
    /// Contacts no host yet.
    pub fn new(session: Session, file: ClusterFile) -> Self {
        let (known_hosts, connections, platform) =
            (known_hosts(&file), Connections::default(), PlatformChecks::default());
        Self { session, file, known_hosts, applied: None, connections, platform, round: None, clock_offset_ms: 0 }
    }

    /// Whether the cluster file or the pinned keys have changed.
    pub fn is_outdated(&self) -> bool {
        crate::files::read_cluster_file(&self.file.path).ok().as_ref() != Some(&self.file.text)
            || known_hosts(&self.file) != self.known_hosts
    }

    /// Whether the hosts have reported an applied revision.
    pub fn has_found_cluster(&self) -> bool {
        self.applied.is_some()
    }

    /// Closes the connections until the next call. Refused logins are not retried any sooner.
    pub fn disconnect(&mut self) {
        self.connections.close();
        self.platform = PlatformChecks::default();
    }

    /// The hosts that are reachable now.
    pub async fn hosts(&mut self) -> Result<Hosts, WatchError> {
        self.refresh().await?;
        Ok(self.current_hosts())
    }

    /// The result of `quorate status`. The checks of the platform and of the database's endpoints are repeated less
    /// often.
    pub async fn status(&mut self) -> Result<Status, WatchError> {
        let records = self.refresh().await?;
        let before = self.current_hosts();
        let probing = status_with_reports(
            &before.applied.cluster,
            &mut self.connections.fleet,
            records,
            &mut self.round,
            PROBE_TIMEOUT,
        );
        let ((mut health, reports), offset_ms) = tokio::join!(probing, clock_offset_ms(&before));
        if let Some(offset_ms) = offset_ms.filter(|ms| ms.abs_diff(self.clock_offset_ms) > CLOCK_PRECISION_MS) {
            self.clock_offset_ms = offset_ms;
        }
        health.remarks.extend(self.applied.as_ref().and_then(|applied| applied.mismatch_note.clone()));
        let hosts = self.current_hosts();
        let health = with_checks(health, self.platform.checks(&hosts).await);
        let health = health.with_placement(self.platform.placement.clone());
        Ok(Status { hosts, health, reports, at_ms: now_ms().saturating_add(self.clock_offset_ms) })
    }

    fn current_hosts(&self) -> Hosts {
        let applied = self.applied.as_ref().map_or(&self.file, |applied| &applied.file).clone();
        Hosts { session: self.session.clone(), applied, fleet: self.connections.fleet.clone() }
    }

    /// Connects to the hosts of the applied revision, and returns their stored state.
    async fn refresh(&mut self) -> Result<StoredRecords, WatchError> {
        let (mut records, is_settled) = self.read_state().await?;
        if !is_settled {
            records = self.read_state().await?.0;
        }
        if let Some(failure) = self.connections.blocking_error(records.state.is_some()) {
            return Err(WatchError::NotConnected(failure));
        }
        if records.state.is_none() && self.connections.fleet.absent.is_empty() {
            self.applied = None;
            return Err(WatchError::NotDeployed);
        }
        Ok(records)
    }

    /// Returns the stored state, and `false` if some hosts need an immediate connection: those of a new revision, or
    /// those whose connection broke, which does not prove that they are down.
    async fn read_state(&mut self) -> Result<(StoredRecords, bool), WatchError> {
        let file = self.applied.as_ref().map_or(&self.file, |applied| &applied.file);
        self.connections.maintain(&self.session, file, self.applied.is_some()).await?;
        let records = stored_records(&mut self.connections.fleet, PROBE_TIMEOUT).await;
        let is_known = |state: &&ClusterState| self.applied.as_ref().is_some_and(|applied| applied.text == state.file);
        let revision = records.state.as_ref().filter(|state| !is_known(state)).map(|state| self.revision(state));
        let is_settled = revision.is_none() && !self.connections.has_lost_connection();
        if let Some(revision) = revision {
            self.connections.retain_hosts_of(&revision.file.cluster);
            (self.applied, self.platform, self.round) = (Some(revision), PlatformChecks::default(), None);
        }
        Ok((records, is_settled))
    }

    fn revision(&self, state: &ClusterState) -> AppliedRevision {
        let file = match model::parse(&state.file) {
            Ok(cluster) => self.file.with_version(with_logins_of(cluster, &self.file.cluster), state.file.clone()),
            Err(_) => self.file.clone(),
        };
        let base = runner::base_generation(&self.file.directory);
        AppliedRevision {
            text: state.file.clone(),
            file,
            mismatch_note: file_mismatch_notice(&self.file.text, base, &state.file, state.generation),
        }
    }
}

impl PlatformChecks {
    /// The latest results. Starts the next checks in the background if they are due.
    async fn checks(&mut self, hosts: &Hosts) -> Option<Vec<Check>> {
        let is_failing = self.latest.iter().flatten().any(|check| !check.notes.is_empty());
        let interval = if is_failing { FAILING_PLATFORM_INTERVAL } else { PLATFORM_INTERVAL };
        let is_first = self.started.is_none();
        if self.running.is_empty() && self.started.is_none_or(|started| started.elapsed() >= interval) {
            self.started = Some(Instant::now());
            let Hosts { applied, mut fleet, .. } = hosts.clone();
            self.running.spawn(async move {
                let checks = runner::actions::platform::checks(&applied.cluster, &mut fleet).await;
                (checks, runner::observe::placement::read(&applied.cluster, &fleet).await)
            });
        }
        let finished = match is_first {
            true => tokio::time::timeout(FIRST_PLATFORM_WAIT, self.running.join_next()).await.ok().flatten(),
            false => self.running.try_join_next(),
        };
        if let Some(Ok((checks, placement))) = finished {
            (self.latest, self.placement) = (Some(checks), placement);
        }
        self.latest.clone()
    }
}

/// A cluster is not known to be healthy while its platform has not been checked.
fn with_checks(mut health: Health, checks: Option<Vec<Check>>) -> Health {
    if checks.is_none() {
        health.state = health.state.max(State::Degraded);
        health.remarks.insert(0, Note::new("watch-platform-pending"));
    }
    health.with_platform(checks.unwrap_or_default())
}

fn known_hosts(file: &ClusterFile) -> Option<Vec<u8>> {
    std::fs::read(file.directory.join("known_hosts")).ok()
}

/// By how much cluster time is ahead of this machine's clock.
async fn clock_offset_ms(hosts: &Hosts) -> Option<i64> {
    let link = hosts.fleet.links.values().next()?;
    let index = link.call(call::history_index(i64::MAX), CLOCK_TIMEOUT).await.ok()?;
    Some(index.now_ms.saturating_sub(now_ms()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_cluster_is_not_healthy_before_its_platform_is_checked() {
        let health = Health {
            cluster: "demo".to_owned(),
            state: State::Healthy,
            capabilities: vec![],
            components: vec![],
            hosts: vec![],
            platform: vec![],
            placement: None,
            remarks: vec![],
            owed: vec![],
        };
        assert_eq!(with_checks(health.clone(), Some(vec![])), health);
        let pending = with_checks(health, None);
        assert_eq!((pending.state, pending.remarks), (State::Degraded, vec![Note::new("watch-platform-pending")]));
    }
}

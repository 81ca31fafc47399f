//! Keeps a connection to each host. A host that is down is retried in the background, so that it delays no other.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use model::{Cluster, HostName};
use runner::Fleet;
use runner::connection::fleet::ConnectOutcome;
use ssh::{OnUnknownKey, Target, Trust};
use tokio::task::JoinSet;
use wire::{Note, code};

use super::WatchError;
use crate::cluster_file::{ClusterFile, comma_separated};
use crate::failure::{Failure, Reason};
use crate::session::Session;
use crate::settings::QUICK_LIMITS;

const RETRY_INTERVAL: Duration = Duration::from_secs(2);
/// The retry delays after consecutive refusals. Tools such as fail2ban ban an address at five failed logins in ten
/// minutes.
const REFUSAL_BACKOFF_S: [u64; 3] = [10, 60, 300];

#[derive(Default)]
pub(super) struct Connections {
    pub fleet: Fleet,
    attempts: BTreeMap<HostName, Attempt>,
    /// Each task connects to several hosts, which can then share their bastion.
    pending: JoinSet<(Vec<HostName>, ConnectOutcome)>,
    /// The hosts that were not contacted, because they have no pinned key.
    unconfirmed: Vec<HostName>,
}

struct Attempt {
    address: IpAddr,
    due: Instant,
    is_pending: bool,
    /// Consecutive refusals of the login or of the host's key.
    refusals: usize,
    has_unknown_key: bool,
}

impl Connections {
    /// Starts the connections that are due, and waits only for hosts without an earlier result. A host without a pinned
    /// key is contacted only if `file` was applied: the addresses in a draft may belong to anyone.
    pub async fn maintain(
        &mut self,
        session: &Session,
        file: &ClusterFile,
        is_applied: bool,
    ) -> Result<(), WatchError> {
        while let Some(joined) = self.pending.try_join_next() {
            self.record_outcome(joined.ok());
        }
        let now = Instant::now();
        let is_due = |host: &&model::Host| {
            !self.fleet.links.contains_key(&host.name)
                && self.attempts.get(&host.name).is_none_or(|attempt| !attempt.is_pending && attempt.due <= now)
        };
        let due: Vec<_> = file.cluster.hosts.iter().filter(is_due).map(|host| host.name.clone()).collect();
        if !due.is_empty() {
            self.start(session, file, &due, is_applied).await?;
        }
        while self.awaits_first_answer()
            && let Some(joined) = self.pending.join_next().await
        {
            self.record_outcome(joined.ok());
        }
        Ok(())
    }

    async fn start(
        &mut self,
        session: &Session,
        file: &ClusterFile,
        due: &[HostName],
        is_applied: bool,
    ) -> Result<(), WatchError> {
        let path = file.directory.join("known_hosts");
        if !path.exists() {
            return Err(WatchError::NotConnected(unconfirmed_keys_error(due)));
        }
        let trust = Trust::open(path, OnUnknownKey::Refuse).map_err(runner::Error::from);
        let trust = Arc::new(trust.map_err(|error| WatchError::Failed(error.into()))?);
        let targets = match file.targets.get() {
            Some(targets) => targets,
            None => {
                let targets = crate::secrets::ssh_targets(session, &file.cluster).await;
                let targets = targets.map_err(|failure| WatchError::NotConnected(without_terminal_advice(failure)))?;
                file.targets.get_or_init(|| targets)
            }
        };
        let binaries = session.host_binaries(&file.directory).map_err(WatchError::Failed)?;
        let is_pinned =
            |target: &Target| trust.has_route_for(target) || target.chain().all(|hop| trust.has_key_for(hop));
        let name = |target: &Target| HostName(target.host.clone());
        let (pinned, mut unpinned): (Vec<_>, Vec<_>) =
            targets.iter().filter(|target| due.contains(&name(target))).cloned().partition(is_pinned);
        if !is_applied {
            self.unconfirmed = unpinned.drain(..).map(|target| name(&target)).collect();
            let absent = |host: &HostName| (host.clone(), Note::new("watch-keys-unconfirmed").with("hosts", host));
            self.fleet.absent.extend(self.unconfirmed.iter().map(absent));
        }
        // Connect in separate batches, because one unknown key discards the other connections of its batch.
        for batch in [pinned, unpinned].into_iter().filter(|batch| !batch.is_empty()) {
            for target in &batch {
                let (address, due) = (target.address, Instant::now());
                let first = Attempt { address, due, is_pending: true, refusals: 0, has_unknown_key: false };
                self.attempts.entry(name(target)).or_insert(first).is_pending = true;
                if self.fleet.absent.get(&name(target)).is_some_and(|why| why.code == code::HOST_LOST) {
                    self.fleet.absent.remove(&name(target));
                }
            }
            let (hosts, trust, binaries) = (batch.iter().map(name).collect(), Arc::clone(&trust), binaries.clone());
            self.pending.spawn(async move {
                (hosts, runner::connection::fleet::connect(batch, trust, QUICK_LIMITS, &binaries).await)
            });
        }
        Ok(())
    }

    fn awaits_first_answer(&self) -> bool {
        self.attempts.iter().any(|(host, attempt)| attempt.is_pending && !self.fleet.absent.contains_key(host))
    }

    fn record_outcome(&mut self, outcome: Option<(Vec<HostName>, ConnectOutcome)>) {
        let Some((hosts, connected)) = outcome else { return self.cancel_pending() };
        let (mut fleet, has_unknown_key) = match connected {
            ConnectOutcome::Fleet(fleet) | ConnectOutcome::Refused(fleet, _) => (fleet, false),
            ConnectOutcome::UnknownKeys(_) => (Fleet::default(), true),
        };
        for host in hosts {
            let Some(attempt) = self.attempts.get_mut(&host) else { continue };
            let (link, why) = (fleet.links.remove(&host), fleet.absent.remove(&host));
            let is_unreachable = why.as_ref().is_some_and(|why| why.code == code::HOST_UNREACHABLE);
            attempt.refusals = if link.is_some() || is_unreachable { 0 } else { attempt.refusals + 1 };
            attempt.due = Instant::now() + retry_delay(attempt.refusals);
            (attempt.is_pending, attempt.has_unknown_key) = (false, has_unknown_key);
            if let Some(link) = link {
                self.fleet.absent.remove(&host);
                self.fleet.links.insert(host, link);
            } else {
                let why = why.unwrap_or_else(|| Note::new("watch-keys-unconfirmed").with("hosts", &host));
                self.fleet.absent.insert(host, why);
            }
        }
    }

    fn cancel_pending(&mut self) {
        self.pending = JoinSet::new();
        self.attempts.values_mut().for_each(|attempt| attempt.is_pending = false);
    }

    /// Whether a connection has ended, and its host has not been tried since.
    pub fn has_lost_connection(&self) -> bool {
        self.fleet.absent.values().any(|why| why.code == code::HOST_LOST)
    }

    /// Forgets the hosts that a new revision lacks, or has at another address.
    pub fn retain_hosts_of(&mut self, cluster: &Cluster) {
        self.cancel_pending();
        self.unconfirmed.clear();
        self.attempts.retain(|name, attempt| cluster.host(name).is_some_and(|host| host.address == attempt.address));
        self.fleet.links.retain(|host, _| self.attempts.contains_key(host));
        self.fleet.absent.retain(|host, _| self.attempts.contains_key(host));
    }

    pub fn close(&mut self) {
        self.cancel_pending();
        self.attempts.retain(|_, attempt| attempt.refusals > 0);
        self.fleet.links.clear();
        self.fleet.absent.retain(|host, _| self.attempts.contains_key(host));
    }

    /// The error that the operator must resolve before the cluster can be observed, as in `status`.
    pub fn blocking_error(&self, has_state: bool) -> Option<Failure> {
        let unknown = self.attempts.iter().filter(|(_, attempt)| attempt.has_unknown_key).map(|(host, _)| host);
        let hosts: Vec<_> = unknown.chain(self.unconfirmed.iter().filter(|_| !has_state)).cloned().collect();
        if !hosts.is_empty() {
            return Some(unconfirmed_keys_error(&hosts));
        }
        let refusing = self.fleet.absent.iter().filter(|(_, why)| why.code == code::HOST_REFUSES);
        let refusing: Vec<_> = refusing.map(|(host, why)| (host.to_string(), why.clone())).collect();
        let is_blocked = self.fleet.links.is_empty() || self.fleet.lacks_host_binary();
        (is_blocked && !refusing.is_empty()).then(|| Failure::failed(Reason::Hosts(refusing)))
    }
}

fn retry_delay(refusals: usize) -> Duration {
    REFUSAL_BACKOFF_S.iter().take(refusals).next_back().map_or(RETRY_INTERVAL, |seconds| Duration::from_secs(*seconds))
}

/// A watcher never prompts, so the advice to run in a terminal does not apply.
fn without_terminal_advice(failure: Failure) -> Failure {
    let note = failure.to_note();
    // The codes of inner notes are arguments.
    let mut codes = note.args.values().chain([&note.code]);
    if codes.any(|code| ["ssh-key-encrypted", "secret-prompt-failed"].contains(&code.as_str())) {
        return Failure::input(Note::new("watch-secret-needed"));
    }
    failure
}

fn unconfirmed_keys_error(hosts: &[HostName]) -> Failure {
    Failure::failed(Note::new("watch-keys-unconfirmed").with("hosts", comma_separated(hosts)))
}

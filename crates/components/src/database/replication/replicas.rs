//! The state of a replicated database as its agents report it: the primary, the synchronous replica, and the effect of
//! losing a host now.

use std::collections::BTreeMap;

use model::{Cluster, DatabaseMode, Durability, HostName, OnReplicaLoss};
use wire::database::replication::{MemberState, ROLLED_BACK, RecordSummary, Status};
use wire::maintenance::MaintenanceEntry;
use wire::{Note, code};

/// A replica that lags by less than this catches up while it wins the election.
const NEGLIGIBLE_LAG_MS: u64 = 2_000;

/// The statuses that the database hosts' agents report. An unresponsive host has none.
pub struct Replicas<'a> {
    hosts: Vec<HostName>,
    /// Whether writes block when no replica is left.
    blocks_writes: bool,
    durability: Durability,
    statuses: &'a BTreeMap<HostName, Status>,
    maintenance: &'a [MaintenanceEntry],
    lost_links: &'a [HostName],
}

impl<'a> Replicas<'a> {
    pub fn new(cluster: &Cluster, statuses: &'a BTreeMap<HostName, Status>) -> Self {
        let hosts = cluster.database_members().iter().map(|h| h.name.clone()).collect();
        let mode = cluster.database.as_ref().map(|d| &d.mode);
        let blocks = matches!(mode, Some(DatabaseMode::Replication(r)) if r.on_replica_loss == OnReplicaLoss::Block);
        let durability = crate::database::mode::replication(cluster).map(|it| it.durability).unwrap_or_default();
        Self { hosts, blocks_writes: blocks, durability, statuses, maintenance: &[], lost_links: &[] }
    }

    /// Adds the hosts that are in maintenance or drained. If promoted, they switch over immediately.
    #[must_use]
    pub fn with_maintenance(self, maintained: &'a [MaintenanceEntry]) -> Self {
        Self { maintenance: maintained, ..self }
    }

    /// Adds the hosts whose link for the primary's virtual IP is down. Clients cannot reach them.
    #[must_use]
    pub fn with_lost_links(self, lost_links: &'a [HostName]) -> Self {
        Self { lost_links, ..self }
    }

    fn maintenance_of(&self, host: &HostName) -> Option<&'a MaintenanceEntry> {
        self.maintenance.iter().find(|entry| entry.host == host.0)
    }

    /// Whether writes block when no replica is left. Otherwise the primary continues alone.
    pub fn blocks_writes(&self) -> bool {
        self.blocks_writes
    }

    pub fn durability(&self) -> Durability {
        self.durability
    }

    /// Every database host with its status, in the order of the cluster file.
    pub fn all(&self) -> impl Iterator<Item = (&HostName, Option<&'a Status>)> {
        self.hosts.iter().map(|h| (h, self.statuses.get(h)))
    }

    /// The replication record (primary and synchronous replicas) with the highest epoch. Within an epoch the primary's
    /// copy wins, because the primary changes it.
    pub fn record(&self) -> Option<&'a RecordSummary> {
        let records =
            self.statuses.values().filter_map(|s| Some((s.record.as_ref()?, s.state == MemberState::Primary)));
        records.max_by_key(|(record, primary)| (record.epoch, *primary)).map(|(record, _)| record)
    }

    pub fn primary(&self) -> Option<&'a HostName> {
        self.statuses.iter().find(|(_, s)| s.state == MemberState::Primary).map(|(host, _)| host)
    }

    /// The last primary, if it did not answer but its replicas still replicate from it, as when only SSH has failed.
    fn unreachable_primary(&self) -> Option<&'a str> {
        let record = self.record()?;
        let keeps_following = |host: &HostName| self.follows(host) || !record.sync.contains(&host.0);
        // A replica that keeps reconnecting to a failed primary, as during a pause, has no known lag.
        let is_connected = |(host, status): (&HostName, &Status)| self.follows(host) && status.server.lag_ms.is_some();
        let is_followed = self.statuses.iter().any(is_connected) && self.statuses.keys().all(keeps_following);
        (is_followed && self.statuses.keys().all(|host| host.0 != record.primary)).then_some(record.primary.as_str())
    }

    /// The error of a command that needs the primary, if no host has answered as the primary.
    pub fn missing_primary_error(&self) -> Note {
        match self.unreachable_primary() {
            Some(host) => Note::new("db-primary-unreachable").with("host", host),
            None => Note::new("db-no-primary"),
        }
    }

    /// Whether a host replicates from the current primary, with its I/O and SQL threads running.
    pub fn follows(&self, host: &HostName) -> bool {
        let primary = self.record().map(|r| &r.primary);
        self.statuses.get(host).is_some_and(|s| {
            s.state == MemberState::Following && s.server.io && s.server.sql && s.server.source.as_ref() == primary
        })
    }

    /// Whether a replica is connected to the primary. One that keeps reconnecting also follows, but has no known lag.
    pub fn is_connected(&self, host: &HostName) -> bool {
        self.follows(host) && self.statuses.get(host).is_some_and(|status| status.server.lag_ms.is_some())
    }

    /// The next primary if `host` is removed together with `leaving`. `None` if `host` is not the primary.
    pub fn successor(&self, host: &HostName, leaving: &[HostName]) -> Result<Option<HostName>, Note> {
        // If there is no primary now, the last one may have writes that no other host has.
        let last = || self.record().map(|record| HostName::from(record.primary.as_str()));
        if self.primary().cloned().or_else(last).as_ref() != Some(host) {
            return Ok(None);
        }
        let synchronous = self.record().into_iter().flat_map(|r| &r.sync).map(|h| HostName::from(h.as_str()));
        let others = synchronous.chain(self.hosts.iter().cloned());
        let candidates = others.filter(|other| !leaving.contains(other) && self.follows(other));
        let successor =
            candidates.min_by_key(|other| (self.lost_links.contains(other), self.maintenance_of(other).is_some()));
        successor.map(Some).ok_or_else(|| Note::new("remove-no-heir").with("host", host))
    }

    /// Whether the primary is recorded, but no agent reaches etcd.
    pub(crate) fn lacks_etcd(&self) -> bool {
        self.record().is_some() && !self.statuses.values().any(|status| status.coordinated)
    }

    /// The effect of losing this host now, considering only the database hosts.
    pub(crate) fn loss_effect(&self, host: &HostName) -> Note {
        let Some(record) = self.record() else { return Note::new("db-fate-unknown") };
        if record.primary == host.0 {
            return self.primary_loss_effect(host, record);
        }
        if !record.sync.contains(&host.0) {
            return Note::new("db-fate-nothing");
        }
        let other = self.hosts.iter().find(|h| **h != *host && h.0 != record.primary && self.follows(h));
        match other {
            Some(other) => Note::new("db-fate-replaced").with("other", other),
            None if self.blocks_writes => Note::new("db-fate-waits"),
            None => Note::new("db-fate-alone").with("primary", &record.primary),
        }
    }

    /// The effect of losing the last primary: a synchronous replica takes over once it has applied what it received.
    fn primary_loss_effect(&self, last: &HostName, record: &RecordSummary) -> Note {
        let synchronous = || record.sync.iter().filter_map(|h| self.statuses.get_key_value(&HostName(h.clone())));
        if self.primary() != Some(last) && self.unreachable_primary().is_none() {
            // The primary is already down or fenced, so no replica follows it. Use each replica's state.
            let eligible = |s: &Status| s.server.up && s.why.as_deref() != Some("not-eligible");
            let can_take_over =
                |s: &Status| s.state == MemberState::Promoting || (s.state == MemberState::Following && eligible(s));
            let successor = synchronous().find(|(_, s)| can_take_over(s));
            return match successor {
                Some((successor, _)) => Note::new("db-fate-taking-over").with("heir", successor).with("host", last),
                None => Note::new("db-fate-down").with("host", last),
            };
        }
        let successors = synchronous().filter(|(h, _)| self.follows(h));
        let Some((successor, status)) = successors.min_by_key(|(_, s)| s.server.lag_ms.unwrap_or(u64::MAX)) else {
            return Note::new("db-fate-down").with("host", last);
        };
        match status.server.lag_ms {
            Some(lag) if lag < NEGLIGIBLE_LAG_MS => Note::new("db-fate-takes-over").with("heir", successor),
            Some(lag) => {
                Note::new("db-fate-takes-over-late").with("heir", successor).with("seconds", lag.div_ceil(1000))
            }
            None => Note::new("db-fate-takes-over-applied").with("heir", successor),
        }
    }

    /// Validates a switchover, and returns the current primary and its successor.
    pub fn check_switchover(&self, to: Option<&str>) -> Result<(HostName, HostName), Note> {
        let primary = self.primary().ok_or_else(|| self.missing_primary_error())?;
        let record = self.record().ok_or_else(|| Note::new("db-no-primary"))?;
        let to = match to {
            Some(name) => self.member(name)?,
            None => self.default_successor(record).ok_or_else(|| Note::new(code::DB_NO_SYNCHRONOUS))?,
        };
        if to == *primary {
            return Err(Note::new("db-already-primary").with("host", &to));
        }
        if let Some(entry) = self.maintenance_of(&to) {
            let command = if entry.quiet { "maintenance exit" } else { "node undrain" };
            return Err(Note::new(code::DB_SUCCESSOR_RESTS).with("host", &to).with("ends", command));
        }
        if self.lost_links.contains(&to) && !self.lost_links.contains(primary) {
            return Err(Note::new(code::DB_SUCCESSOR_LINK_DOWN).with("host", &to));
        }
        let refusal = Note::new(code::DB_NOT_REPLICATING).with("host", &to).with("primary", primary);
        let faulty = self.statuses.get(&to).filter(|status| status.has_bad_data() || !self.follows(&to));
        if let Some(why) = faulty.and_then(|status| status.trouble.as_ref()) {
            return Err(refusal.with("cause", "fault").with_note("why", why));
        }
        if self.statuses.get(&to).is_some_and(|status| status.server.out_of_space) {
            return Err(Note::new("db-successor-out-of-space").with("host", &to));
        }
        if !self.follows(&to) {
            return Err(refusal.with("cause", if self.statuses.contains_key(&to) { "other" } else { "unreachable" }));
        }
        Ok((primary.clone(), to))
    }

    /// The synchronous replica, unless clients can reach only another one.
    fn default_successor(&self, record: &RecordSummary) -> Option<HostName> {
        let synchronous = HostName(record.sync.first()?.clone());
        if !self.lost_links.contains(&synchronous) {
            return Some(synchronous);
        }
        let is_eligible = |host: &&HostName| {
            self.follows(host) && !self.lost_links.contains(host) && self.maintenance_of(host).is_none()
        };
        Some(self.hosts.iter().find(is_eligible).cloned().unwrap_or(synchronous))
    }

    /// Whether a refused switchover may succeed shortly, once the replicas have reconnected to a new primary.
    pub fn is_transient_refusal(&self, refusal: &Note) -> bool {
        let is_subject = |host: &HostName| refusal.args.get("host").is_none_or(|name| *name == host.0);
        let is_healthy = |status: &Status| status.state == MemberState::Following && status.trouble.is_none();
        [code::DB_NOT_REPLICATING, code::DB_NO_SYNCHRONOUS].contains(&refusal.code.as_str())
            && self.statuses.iter().any(|(host, status)| is_subject(host) && is_healthy(status))
    }

    /// Whether a switchover was refused only because it needs the status of one of the `late` agents.
    pub fn awaits_agent(&self, refusal: &Note, late: &[&HostName]) -> bool {
        let needed = match self.primary() {
            None => self.unreachable_primary(),
            Some(_) if refusal.code == code::DB_NOT_REPLICATING => refusal.args.get("host").map(String::as_str),
            Some(_) => None,
        };
        late.iter().any(|host| Some(host.as_str()) == needed)
    }

    /// The error for a host that has not reached the requested state within `seconds`.
    pub fn timeout_error(&self, host: &HostName, seconds: u64) -> Note {
        let lag = self.statuses.get(host).and_then(|s| s.server.lag_ms).filter(|lag| *lag >= NEGLIGIBLE_LAG_MS);
        let note = match lag.zip(self.primary()) {
            Some((lag, primary)) => Note::new("db-order-lags").with("lag", lag.div_ceil(1000)).with("primary", primary),
            None => Note::new("db-order-not-done"),
        };
        note.with("host", host).with("seconds", seconds)
    }

    /// The target of a forced promotion: the named host, or the intact one with the most advanced log.
    pub fn forced_promotion_target(&self, to: Option<&str>) -> Result<HostName, Note> {
        if let Some(primary) = self.primary() {
            return Err(Note::new("db-has-primary").with("host", primary));
        }
        // Stopped replicas report no position, but a rolled-back primary knows from etcd which of them is ahead.
        let errors = || self.statuses.values().filter_map(|status| status.trouble.as_ref());
        let is_ahead =
            |host: &HostName| errors().any(|n| n.code == ROLLED_BACK && n.args.get("ahead") == Some(&host.0));
        // A stopped synchronous replica applies the acknowledged writes in its relay log when it starts.
        let will_replay =
            |host: &HostName, s: &Status| !s.server.up && self.record().is_some_and(|r| r.sync.contains(&host.0));
        let chosen =
            match to {
                Some(to) => self.statuses.get_key_value(&self.member(to)?),
                None => self.statuses.iter().filter(|(h, _)| self.hosts.contains(h)).max_by_key(|(host, s)| {
                    (!s.has_bad_data(), is_ahead(host), will_replay(host, s), s.log_position())
                }),
            };
        let Some((host, status)) = chosen else {
            return Err(Note::new("db-host-silent").with("host", to.unwrap_or("-")));
        };
        // Without etcd, the agent would accept the request but could not win the election.
        if !status.coordinated {
            return Err(Note::new("db-force-no-etcd").with("host", host));
        }
        Ok(host.clone())
    }

    /// An intact host that has more writes than `host`. `None` also if the server on `host` is down.
    pub fn ahead_of(&self, host: &HostName) -> Option<&'a HostName> {
        let own = self.statuses.get(host).filter(|status| status.server.up)?.log_position();
        let ahead = self.statuses.iter().filter(|(_, status)| !status.has_bad_data() && status.log_position() > own);
        ahead.max_by_key(|(_, status)| status.log_position()).map(|(host, _)| host)
    }

    /// Checks that the host's data may be discarded and copied again.
    pub fn check_reinit(&self, host: &str) -> Result<HostName, Note> {
        let host = self.member(host)?;
        let source = self.copy_source().ok_or_else(|| self.missing_primary_error())?;
        if *source == host || self.record().is_some_and(|r| r.primary == host.0) {
            return Err(Note::new("db-reinit-primary").with("host", &host));
        }
        if self.statuses.contains_key(&host) { Ok(host) } else { Err(Note::new("db-host-silent").with("host", &host)) }
    }

    /// The source for a copy: the primary, or the last primary while it rejects clients until a replica has every
    /// write.
    fn copy_source(&self) -> Option<&'a HostName> {
        let last = |host: &HostName| self.record().is_some_and(|r| r.primary == host.0);
        let waits = |s: &Status| s.state == MemberState::Promoting && s.why.as_deref() == Some("synchronous");
        self.primary().or_else(|| self.statuses.iter().find(|(h, s)| last(h) && waits(s)).map(|(host, _)| host))
    }

    fn member(&self, name: &str) -> Result<HostName, Note> {
        let known = || self.hosts.iter().map(HostName::as_str).collect::<Vec<_>>().join(", ");
        self.hosts
            .iter()
            .find(|h| h.as_str() == name)
            .cloned()
            .ok_or_else(|| Note::new("db-no-such-host").with("host", name).with("hosts", known()))
    }
}

#[cfg(test)]
#[path = "replicas_tests.rs"]
mod tests;

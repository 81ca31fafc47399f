//! How the primary adds, replaces and removes synchronous replicas in the record.
//!
//! Invariant: every acknowledged write is on a host that the record names. A replica is therefore removed from the
//! record before commits stop waiting for it. A first replica is added only when no other host can acknowledge and it
//! has all earlier writes. A second one is added before it acknowledges.

use std::collections::BTreeMap;
use std::time::Duration;

use super::flapping::MAX_LOSSES;
use super::{LagWindow, LeaderState, LostReplica, Node, Observed, Phase};
use crate::{Action, EtcdFacts, Member, OnReplicaLoss, Position, Record, RecordUpdate, Report, ServerStatus, Task};

/// The delay after a failed attempt to add a synchronous replica.
const ADD_RETRY_INTERVAL: Duration = Duration::from_secs(4);
/// How long a candidate may take to connect in synchronous mode. Commits do not wait meanwhile.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);
/// Maximum replication lag of a candidate; sampling makes the effective limit 1–2 s. With more lag, commits would wait
/// until it has caught up. The limit is a time because even a current replica's report is half a second old, whatever
/// the write rate.
const LAG_LIMIT: Duration = Duration::from_secs(1);
/// A lost replica's catch-up target is set this long after the loss, when the agent's own writes (one per second) have
/// advanced the log.
const CATCH_UP_TARGET_DELAY: Duration = Duration::from_millis(1200);

impl Node {
    pub(super) fn update_sync_replicas(
        &mut self,
        now: Duration,
        record: &Record,
        status: &ServerStatus,
        view: &EtcdFacts,
        out: &mut Vec<Action>,
    ) {
        self.track_positions(now, status);
        if !self.etcd_idle() {
            return;
        }
        self.release_waiting_commits(now, record, status, view, out);
        let change = match record.sync.as_slice() {
            [] => self.add_first_replica(now, record, status, view),
            [replica] => self.maintain_replica(now, record, replica, status, view),
            _ => self.finish_replacement(now, record, status, view),
        };
        let Phase::Lead(LeaderState { lease, .. }) = &self.phase else { return };
        let epoch = lease.epoch;
        if let Some(Change { record, report_revisions }) = change {
            self.send_record_update(
                RecordUpdate {
                    record,
                    expected_revision: view.record_revision(),
                    epoch: Some(epoch),
                    unchanged: report_revisions,
                },
                out,
            );
        }
    }

    fn track_positions(&mut self, now: Duration, status: &ServerStatus) {
        let Phase::Lead(leader) = &mut self.phase else { return };
        // Set the target even if another replica is synchronous; otherwise the lost replica could never return.
        let needs_target = |lost: &&mut LostReplica| {
            lost.catch_up_target.is_none() && now.saturating_sub(lost.since) >= CATCH_UP_TARGET_DELAY
        };
        for lost in leader.lost_replicas.values_mut().filter(needs_target) {
            lost.catch_up_target = Some(status.written.clone());
        }
        let lag_window = leader.lag_window.get_or_insert_with(|| LagWindow {
            older: status.written.clone(),
            newer: status.written.clone(),
            since: now,
        });
        if now.saturating_sub(lag_window.since) >= LAG_LIMIT {
            lag_window.older = std::mem::replace(&mut lag_window.newer, status.written.clone());
            lag_window.since = now;
        }
    }

    /// Releases commits that the synchronous replica received asynchronously, and therefore never acknowledges. The
    /// server logs at most two waiting commits or commit groups, so no later transaction can trigger an
    /// acknowledgement.
    fn release_waiting_commits(
        &mut self,
        now: Duration,
        record: &Record,
        status: &ServerStatus,
        view: &EtcdFacts,
        out: &mut Vec<Action>,
    ) {
        let [replica] = record.sync.as_slice() else { return };
        let acknowledges = |r: &&Report| r.instance == replica.instance && r.semi && r.io;
        let report = view.report(&replica.host).filter(acknowledges).filter(|r| r.received.covers(&status.written));
        if let Some(report) = report
            && self.commit_wait(now) >= self.settings.timing.patience / 2
        {
            // Repeat this after each probe for the queued commits. If they still wait, the replica counts as lost.
            self.start_task(Task::ReleaseWaitingCommits(report.received.clone()), out);
        }
    }

    /// The next change while the record has no synchronous replica.
    fn add_first_replica(
        &mut self,
        now: Duration,
        record: &Record,
        status: &ServerStatus,
        view: &EtcdFacts,
    ) -> Option<Change> {
        let candidate = self.candidate(now, record, view);
        let Phase::Lead(leader) = &mut self.phase else { return None };
        leader.requested_replica = record.wanted.clone().map(|wanted| match leader.requested_replica.take() {
            Some((host, since)) if host == wanted => (host, since),
            _ => (wanted, now),
        });
        // With `OnReplicaLoss::Block`, commits were already waiting, so measure from when the replica was requested.
        let has_expired = |requested_at: Duration, since: Duration| {
            now.saturating_sub(since.max(requested_at)) >= self.settings.timing.patience
        };
        let timed_out = leader.requested_replica.as_ref().is_some_and(|(_, requested_at)| {
            leader.stalled.is_some_and(|(since, _)| has_expired(*requested_at, since))
                || leader.no_replica_since.is_some_and(|since| has_expired(*requested_at, since))
                || (!status.semi_sync_primary && now.saturating_sub(*requested_at) >= CONNECT_TIMEOUT)
        });
        if timed_out {
            // With `Block`, writes need a replica, so a delay would not help.
            if self.settings.on_replica_loss == OnReplicaLoss::Degrade {
                leader.next_add_attempt_at = now + ADD_RETRY_INTERVAL;
            }
            leader.lost_replicas.extend(
                leader
                    .requested_replica
                    .take()
                    .map(|(host, _)| (host, LostReplica { since: now, catch_up_target: None })),
            );
            return Some(Record { wanted: None, ..record.clone() }.into());
        }
        if candidate != record.wanted {
            leader.catch_up_target = None;
            return Some(Record { wanted: candidate, ..record.clone() }.into());
        }
        let host = candidate?;
        let report = view.report(&host)?;
        if !(report.semi && status.semi_sync_primary && status.acking_replicas > 0) {
            leader.catch_up_target = None;
            return None;
        }
        let member = Member { host, instance: report.instance.clone() };
        self.has_all_writes(&member, record, report, status, view).then(|| {
            if let Phase::Lead(leader) = &mut self.phase {
                // The current stall is not this replica's fault.
                leader.stalled = None;
                leader.lost_replicas.remove(&member.host);
            }
            let record = Record { sync: vec![member], wanted: None, ..record.clone() };
            let report_revisions = self.non_acknowledging_reports(&record, view);
            Change { record, report_revisions }
        })
    }

    /// Whether a replica has all writes up to a time when only it and the replicas in the record could acknowledge.
    fn has_all_writes(
        &mut self,
        member: &Member,
        record: &Record,
        report: &Report,
        status: &ServerStatus,
        view: &EtcdFacts,
    ) -> bool {
        let blocked_at = match &self.admitted {
            Some(observed) if observed.value == self.allowed_replicas(record, view) => observed.as_of,
            _ => return false,
        };
        // The probe must have started after the other hosts were blocked, with no task since.
        let idle = self.server_idle();
        let has_fresh_probe = self.local.as_ref().and_then(|observed| observed.since(blocked_at)).is_some() && idle;
        let Phase::Lead(leader) = &mut self.phase else { return false };
        match &leader.catch_up_target {
            // No task is in progress that could turn off the wait for acknowledgements.
            Some((instance, catch_up_target)) if *instance == member.instance => {
                idle && report.received.covers(catch_up_target)
            }
            _ => {
                if has_fresh_probe {
                    leader.catch_up_target = Some((member.instance.clone(), status.written.clone()));
                }
                false
            }
        }
    }

    /// The report revisions of the admitted hosts outside the record, which must not start acknowledging.
    fn non_acknowledging_reports(&self, record: &Record, view: &EtcdFacts) -> BTreeMap<String, u64> {
        let others = self.settings.hosts.iter().filter(|h| *h != self.me() && record.member(h).is_none());
        others
            .filter(|h| self.admitted.as_ref().is_some_and(|a| a.value.contains(*h)))
            .map(|h| (h.clone(), view.report_revision(h)))
            .collect()
    }

    /// The next change while the record has one synchronous replica, which is kept unless it is lost or should be
    /// replaced.
    fn maintain_replica(
        &mut self,
        now: Duration,
        record: &Record,
        replica: &Member,
        status: &ServerStatus,
        view: &EtcdFacts,
    ) -> Option<Change> {
        let wanted = self.candidate(now, record, view).filter(|c| *c != replica.host);
        if self.is_lost(replica, status, view) || (wanted.is_some() && self.is_agent_unresponsive(&replica.host)) {
            if let Phase::Lead(leader) = &mut self.phase {
                let earlier_loss = leader
                    .lost_replicas
                    .insert(replica.host.clone(), LostReplica { since: now, catch_up_target: None });
                if earlier_loss.is_none() {
                    leader.losses.add(now, &replica.host);
                }
            }
            return Some(Record { sync: vec![], wanted, handover: None, ..record.clone() }.into());
        }
        // Replace an unreliable replica early: stopping it would block writes.
        let replacement =
            if self.should_avoid(now, &replica.host, view) { self.candidate(now, record, view) } else { None };
        let replacement = replacement.filter(|host| !self.should_avoid(now, host, view));
        let Phase::Lead(leader) = &mut self.phase else { return None };
        leader.catch_up_target = None;
        let to = leader.switchover.as_ref().map(|h| h.to.clone()).or(replacement).filter(|to| *to != replica.host);
        match to {
            // The replacement enters the record before it acknowledges anything.
            Some(to) => {
                let report = view.report(&to).filter(|r| self.is_suitable(r))?;
                let second = Member { host: to.clone(), instance: report.instance.clone() };
                let record = Record { sync: vec![replica.clone(), second], wanted: Some(to), ..record.clone() };
                let report_revisions = self.non_acknowledging_reports(&record, view);
                Some(Change { record, report_revisions })
            }
            None if record.handover.is_some() && leader.switchover.is_none() => {
                Some(Record { handover: None, ..record.clone() }.into())
            }
            None => None,
        }
    }

    /// The next change while the record has two synchronous replicas. The `wanted` one is kept.
    fn finish_replacement(
        &mut self,
        now: Duration,
        record: &Record,
        status: &ServerStatus,
        view: &EtcdFacts,
    ) -> Option<Change> {
        let successor = record.sync.iter().find(|m| record.wanted.as_ref() == Some(&m.host)).cloned();
        let Some(successor) = successor else {
            return Some(Record { sync: vec![], wanted: None, ..record.clone() }.into());
        };
        if self.is_lost(&successor, status, view) {
            if let Phase::Lead(leader) = &mut self.phase {
                leader.losses.add(now, &successor.host);
                leader.lost_replicas.insert(successor.host, LostReplica { since: now, catch_up_target: None });
            }
            return Some(Record { sync: vec![], wanted: None, handover: None, ..record.clone() }.into());
        }
        // If the outgoing replica's agent is unresponsive, it cannot report that it has stopped acknowledging, and no
        // promotion is possible without its position.
        if record.sync.iter().any(|member| member.host != successor.host && self.is_agent_unresponsive(&member.host)) {
            return Some(Record { sync: vec![], handover: None, ..record.clone() }.into());
        }
        let old_is_async = record
            .sync
            .iter()
            .filter(|m| m.host != successor.host)
            .all(|m| view.report(&m.host).is_some_and(|r| !r.semi));
        let report = view.report(&successor.host)?;
        if !(old_is_async && report.semi && status.semi_sync_primary && status.acking_replicas > 0) {
            if let Phase::Lead(leader) = &mut self.phase {
                leader.catch_up_target = None;
            }
            return None;
        }
        self.has_all_writes(&successor, record, report, status, view).then(|| {
            let record = Record { sync: vec![successor], wanted: None, ..record.clone() };
            let report_revisions = self.non_acknowledging_reports(&record, view);
            Change { record, report_revisions }
        })
    }

    /// Whether a synchronous replica is lost: it is a new instance, or it does not acknowledge. The wait is measured
    /// only up to the last answered etcd read. A primary that receives no packets also loses its replica, and its
    /// update could succeed without a reply, which would remove the only failover candidate.
    fn is_lost(&self, member: &Member, status: &ServerStatus, view: &EtcdFacts) -> bool {
        let Phase::Lead(leader) = &self.phase else { return false };
        let Some(Observed { as_of, .. }) = self.view else { return false };
        // A server that froze while a commit waited must not remove the replica that could replace it.
        let observed = self.local.as_ref().map_or(as_of, |at| at.as_of.min(as_of));
        let has_expired = |since: Duration| observed.saturating_sub(since) >= self.settings.timing.patience;
        view.report(&member.host).is_none_or(|r| r.instance != member.instance)
            || (status.semi_sync_primary && leader.stalled.is_some_and(|(since, _)| has_expired(since)))
            || leader.no_replica_since.is_some_and(has_expired)
            || self.sync_blocker().is_some()
    }

    /// Whether a host's agent has stopped reporting. Its server still acknowledges, but no agent could promote it.
    fn is_agent_unresponsive(&self, host: &str) -> bool {
        let (Phase::Lead(leader), Some(Observed { as_of, .. })) = (&self.phase, &self.view) else { return false };
        // No agent can report while etcd is unreachable or rejects writes.
        let could_report = leader.since.max(self.reconnected_at).max(self.report_failed_at);
        let report_age = |seen_at: Duration| as_of.saturating_sub(seen_at.max(could_report));
        self.reports_seen.get(host).is_some_and(|(_, seen_at)| report_age(*seen_at) > self.settings.timing.report)
    }

    /// The replica to make synchronous: the switchover target or the current candidate if suitable, or else the first
    /// suitable host.
    fn candidate(&self, now: Duration, record: &Record, view: &EtcdFacts) -> Option<String> {
        let Phase::Lead(leader) = &self.phase else { return None };
        if now < leader.next_add_attempt_at || self.sync_blocker().is_some() {
            return None;
        }
        // The report of a frozen or isolated host does not change, so a lost replica must show progress.
        let has_progressed = |host: &String, report: &Report| {
            leader.lost_replicas.get(host).is_none_or(|lost| {
                lost.catch_up_target.as_ref().is_some_and(|catch_up_target| report.received.covers(catch_up_target))
            })
        };
        // Re-adding a flapping replica would pause writes each time. With `Block`, a bad replica is better than none.
        let keeps_failing = |host: &String| {
            let is_flapping = leader.losses.count(now, host) >= MAX_LOSSES
                || (self.impaired.contains(host) && leader.lost_replicas.contains_key(host));
            is_flapping && self.settings.on_replica_loss == OnReplicaLoss::Degrade
        };
        let is_eligible = |host: &&String| {
            let is_caught_up = |r: &Report| self.is_suitable(r) && has_progressed(host, r) && !keeps_failing(host);
            **host != self.me() && self.has_recent_report(now, host) && view.report(host).is_some_and(is_caught_up)
        };
        let switchover_target = leader.switchover.as_ref().map(|h| &h.to);
        let preferred = [switchover_target, record.wanted.as_ref()].into_iter().flatten().find(is_eligible);
        let is_avoided = |host: &&String| self.should_avoid(now, host, view);
        let mut others =
            self.settings.hosts.iter().filter(|h| !is_avoided(h)).chain(self.settings.hosts.iter().filter(is_avoided));
        preferred.or_else(|| others.find(is_eligible)).cloned()
    }

    /// Whether another host should be preferred as the synchronous replica.
    fn should_avoid(&self, now: Duration, host: &str, view: &EtcdFacts) -> bool {
        self.is_unreliable(host, view)
            || matches!(&self.phase, Phase::Lead(leader) if leader.stalls.count(now, host) >= 2)
    }

    /// Whether a host replicates from this one with little lag.
    fn is_suitable(&self, report: &Report) -> bool {
        report.source.as_deref() == Some(self.me())
            && report.io
            && report.sql
            && self.is_within_lag_limit(&report.received)
    }

    /// Whether a position is within the lag limit of this host's log.
    pub(super) fn is_within_lag_limit(&self, reached: &Position) -> bool {
        matches!(&self.phase, Phase::Lead(LeaderState { lag_window: Some(lag_window), .. }) if reached.covers(&lag_window.older))
    }
}

/// A new record, and the revisions of the reports that it depends on.
struct Change {
    record: Record,
    report_revisions: BTreeMap<String, u64>,
}

impl From<Record> for Change {
    fn from(record: Record) -> Self {
        Self { record, report_revisions: BTreeMap::new() }
    }
}

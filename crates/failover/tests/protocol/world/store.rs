//! A model of etcd: one linearizable store with a lease. It may be unreachable or lack quorum. Only the etcd leader
//! expires a lease, and an election resets the lease's TTL.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use failover::{EtcdFacts, Event, Leader, Record, RecordUpdate, Report, WriteOutcome};

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Store {
    pub revision: u64,
    pub leader: Option<Leader>,
    /// The earliest time at which the leader's lease can expire.
    pub expires: Duration,
    pub record: Option<(Record, u64)>,
    pub reports: BTreeMap<String, (Report, u64)>,
    pub quorum: bool,
    /// Hosts whose writes fail, while their reads and keep-alives succeed.
    pub write_blocked_hosts: BTreeSet<usize>,
    /// The last epoch whose leader key a replica deleted, and when. Its lease still exists.
    pub deposed: Option<(u64, Duration)>,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Request {
    Read,
    Claim { record: u64 },
    Renew { epoch: u64 },
    Release { epoch: u64 },
    Depose { epoch: u64, unchanged: BTreeMap<String, u64> },
    Amend(Box<RecordUpdate>),
    Tell { report: Box<Report>, seen: u64, record: Option<u64> },
}

impl Request {
    pub fn is_write(&self) -> bool {
        !matches!(self, Self::Read | Self::Renew { .. })
    }
}

impl Store {
    pub fn new() -> Self {
        Self {
            revision: 1,
            leader: None,
            expires: Duration::ZERO,
            record: None,
            reports: BTreeMap::new(),
            quorum: true,
            write_blocked_hosts: BTreeSet::new(),
            deposed: None,
        }
    }

    /// Simulates recovery from one member's data: an older revision, without the database's keys.
    pub fn lose_data(&mut self) {
        (self.leader, self.record, self.deposed) = (None, None, None);
        self.reports.clear();
        self.revision = self.revision.saturating_sub(5).max(1);
    }

    pub fn record_revision(&self) -> u64 {
        self.record.as_ref().map_or(0, |(_, revision)| *revision)
    }

    pub fn epoch(&self) -> Option<u64> {
        self.leader.as_ref().map(|l| l.epoch)
    }

    fn reports_unchanged(&self, revisions: &BTreeMap<String, u64>) -> bool {
        revisions.iter().all(|(host, revision)| self.reports.get(host).map_or(0, |(_, at)| *at) == *revision)
    }

    /// Executes the request, and returns its reply.
    pub fn execute(&mut self, now: Duration, ttl: Duration, host: &str, sent: Duration, request: &Request) -> Event {
        match request {
            Request::Read => Event::EtcdFacts {
                view: EtcdFacts {
                    revision: self.revision,
                    leader: self.leader.clone(),
                    record: self.record.clone(),
                    reports: self.reports.clone(),
                },
                as_of: sent,
            },
            Request::Claim { record } => {
                let stored = if self.leader.is_none() && self.record_revision() == *record {
                    self.revision += 1;
                    self.leader = Some(Leader { host: host.to_owned(), epoch: self.revision });
                    self.expires = now + ttl;
                    WriteOutcome::Done(self.revision)
                } else {
                    WriteOutcome::Refused
                };
                Event::Claimed { stored, sent }
            }
            Request::Renew { epoch } => {
                if self.epoch() == Some(*epoch) {
                    self.expires = now + ttl;
                    Event::Renewed { sent }
                } else if self.deposed.is_some_and(|(deposed, _)| deposed == *epoch) {
                    Event::Renewed { sent }
                } else {
                    Event::RenewalFailed { gone: true }
                }
            }
            Request::Release { epoch } => {
                if self.epoch() == Some(*epoch) {
                    self.revision += 1;
                    self.leader = None;
                }
                Event::Released
            }
            Request::Depose { epoch, unchanged } => {
                if self.epoch() == Some(*epoch) && self.reports_unchanged(unchanged) {
                    self.revision += 1;
                    self.leader = None;
                    self.deposed = Some((*epoch, now));
                }
                Event::Released
            }
            Request::Amend(update) => {
                let RecordUpdate { record, expected_revision: seen, epoch, unchanged } = &**update;
                let is_current =
                    self.record_revision() == *seen && self.epoch() == *epoch && self.reports_unchanged(unchanged);
                Event::RecordUpdated(if is_current {
                    self.revision += 1;
                    self.record = Some((record.clone(), self.revision));
                    WriteOutcome::Done(self.revision)
                } else {
                    WriteOutcome::Refused
                })
            }
            Request::Tell { report, seen, record } => Event::ReportPublished(
                if record.is_none_or(|r| r == self.record_revision())
                    && self.reports.get(host).map_or(0, |(_, revision)| *revision) == *seen
                {
                    self.revision += 1;
                    self.reports.insert(host.to_owned(), ((**report).clone(), self.revision));
                    WriteOutcome::Done(self.revision)
                } else {
                    WriteOutcome::Refused
                },
            ),
        }
    }

    /// The event for a request whose outcome is unknown. A read produces none.
    pub fn unknown_outcome(sent: Duration, request: &Request) -> Option<Event> {
        Some(match request {
            Request::Read => return None,
            Request::Claim { .. } => Event::Claimed { stored: WriteOutcome::Unknown, sent },
            Request::Renew { .. } => Event::RenewalFailed { gone: false },
            Request::Release { .. } | Request::Depose { .. } => Event::Released,
            Request::Amend(_) => Event::RecordUpdated(WriteOutcome::Unknown),
            Request::Tell { .. } => Event::ReportPublished(WriteOutcome::Unknown),
        })
    }
}

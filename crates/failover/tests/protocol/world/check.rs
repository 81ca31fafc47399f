//! The invariants, which are checked after every step.

use std::collections::BTreeSet;
use std::time::Duration;

use failover::Record;

use super::{World, Write, host_index, host_name};

/// The writes that were acknowledged to clients.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Ledger {
    last: u32,
    acked: Vec<Write>,
    /// The operator has accepted a loss.
    pub forcing: bool,
    /// etcd has lost the record. The operator's new bootstrap counts as a forced failover.
    pub is_record_lost: bool,
    forced_host: Option<String>,
    /// The end of the detection window of a fault that bypasses the synchronous replica.
    pub undetected_until: Duration,
    /// Lease deadlines up to this time rely on the replicas' failsafe promises, not on the leader key.
    pub confirmed_until: Duration,
}

impl Ledger {
    pub fn next_write_id(&mut self) -> u32 {
        self.last += 1;
        self.last
    }

    pub fn record_acks(&mut self, writes: Vec<Write>) {
        self.acked.extend(writes);
    }

    pub fn writes(&self) -> &[Write] {
        &self.acked
    }

    pub fn acked_count(&self) -> usize {
        self.acked.len()
    }

    pub(super) fn note_record(&mut self, record: &Record) {
        if std::mem::take(&mut self.is_record_lost) {
            self.forced_host = Some(record.primary.host.clone());
        }
        if self.forcing && record.sync.len() == 1 {
            self.forcing = false;
            self.forced_host = record.sync.first().map(|m| m.host.clone());
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    pub rule: &'static str,
    pub message: String,
}

fn violation(rule: &'static str, what: impl Into<String>) -> Result<(), Violation> {
    Err(Violation { rule, message: what.into() })
}

impl World {
    pub fn check(&mut self) -> Result<(), Violation> {
        if let Some(host) = self.ledger.forced_host.take() {
            // A forced failover gives up the writes that the forced host lacks, and no others.
            let host = &self.hosts[host_index(&host)];
            let received_ids: BTreeSet<u32> = host.disk.received(host.process.as_ref()).map(|w| w.id).collect();
            self.ledger.acked.retain(|w| received_ids.contains(&w.id));
        }
        if self.has_accurate_clocks {
            self.check_single_writer()?;
        }
        self.check_fenced_before_takeover()?;
        self.check_no_lost_writes()
    }

    /// I1, with its margin: a takeover leaves as much time after the holder's deadline as an expiry in etcd does.
    fn check_fenced_before_takeover(&self) -> Result<(), Violation> {
        let Some((epoch, deposed)) = self.store.deposed else { return Ok(()) };
        let margin = self.setup.timing.ttl - self.setup.timing.fence;
        match self.hosts.iter().filter_map(|host| host.last_lease).find(|lease| lease.epoch == epoch) {
            Some(lease) if lease.until + margin > deposed && lease.until > self.ledger.confirmed_until => {
                violation("I1", format!("a lease that lasts until {:?} was taken over at {deposed:?}", lease.until))
            }
            _ => Ok(()),
        }
    }

    /// I1: at most one server accepts writes from clients.
    fn check_single_writer(&self) -> Result<(), Violation> {
        let writers: Vec<String> = (0..self.hosts.len()).filter(|h| self.takes_writes(*h)).map(host_name).collect();
        if writers.len() > 1 {
            return violation("I1", format!("{} take writes at once", writers.join(" and ")));
        }
        Ok(())
    }

    /// I2, and with it I3 to I7: every host that could be promoted automatically has every acknowledged write.
    fn check_no_lost_writes(&self) -> Result<(), Violation> {
        let Some((record, _)) = &self.store.record else {
            return if self.ledger.acked.is_empty() || self.ledger.is_record_lost {
                Ok(())
            } else {
                violation("I2", "no record")
            };
        };
        let primary = &self.hosts[host_index(&record.primary.host)];
        if primary.disk.data_id != record.primary.data {
            return violation("I2", format!("{}: the last primary's data are gone", record.primary.host));
        }
        self.check_has_all_writes(&record.primary.host, |w| log_contains(&primary.disk.log, w))?;
        match record.sync.as_slice() {
            [] => Ok(()),
            _ if self.now < self.ledger.undetected_until => Ok(()),
            [replica] => match self.is_instance_running(&replica.host, &replica.instance) {
                true => self.check_has_all_writes(&replica.host, |w| self.received(&replica.host, w)),
                false => Ok(()),
            },
            both => {
                if both.iter().all(|m| self.is_instance_running(&m.host, &m.instance)) {
                    let any = |w| both.iter().any(|m| self.received(&m.host, w));
                    self.check_has_all_writes("either synchronous host", any)?;
                }
                Ok(())
            }
        }
    }

    fn is_instance_running(&self, host: &str, instance: &str) -> bool {
        self.hosts[host_index(host)].process.as_ref().is_some_and(|p| p.instance == instance)
    }

    fn received(&self, host: &str, write: Write) -> bool {
        let h = &self.hosts[host_index(host)];
        if log_contains(&h.disk.log, write) {
            return true;
        }
        let relay = h.process.as_ref().and_then(|p| p.replica.as_ref()).map_or(&[][..], |c| c.relay.as_slice());
        relay.iter().any(|w| w.id == write.id)
    }

    fn check_has_all_writes(&self, host: &str, has: impl Fn(Write) -> bool) -> Result<(), Violation> {
        match self.ledger.acked.iter().rev().find(|w| !has(**w)) {
            Some(w) => violation(
                "I2",
                format!("{host} may be the next primary and lacks the acknowledged write {} ({})", w.id, w.sequence),
            ),
            None => Ok(()),
        }
    }

    /// Returns the primary if the cluster is healthy: it accepts writes, one replica is synchronous, all replicas
    /// follow, and all logs are equal.
    pub fn healthy_primary(&self) -> Result<usize, String> {
        let leader = self.store.leader.as_ref().ok_or("nobody leads")?;
        let (record, _) = self.store.record.as_ref().ok_or("no record")?;
        let primary = host_index(&leader.host);
        if record.epoch != leader.epoch {
            return Err(format!("{} leads and does not own the record", leader.host));
        }
        if !self.takes_writes(primary) {
            return Err(format!("{} leads and is not open", leader.host));
        }
        let [replica] = record.sync.as_slice() else { return Err(format!("synchronous: {:?}", record.sync)) };
        if record.wanted.is_some()
            || record.handover.is_some()
            || !self.is_instance_running(&replica.host, &replica.instance)
        {
            return Err("the synchronous host changes".to_owned());
        }
        let log = &self.hosts[primary].disk.log;
        for host in (0..self.hosts.len()).filter(|h| *h != primary) {
            let h = &self.hosts[host];
            let copy = h.process.as_ref().and_then(|p| p.replica.as_ref());
            if !copy.is_some_and(|c| c.from == primary && c.io && c.sql) {
                return Err(format!("{} does not follow {}", host_name(host), leader.host));
            }
            if h.disk.log != *log {
                return Err(format!("{}'s log is not {}'s", host_name(host), leader.host));
            }
        }
        match self.hosts[primary].process.as_ref().is_some_and(|p| p.waiting.is_empty()) {
            true => Ok(primary),
            false => Err("commits wait".to_owned()),
        }
    }
}

fn log_contains(log: &[Write], write: Write) -> bool {
    log.get(write.log_index).is_some_and(|w| w.id == write.id)
}

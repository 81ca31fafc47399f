//! The failover protocol's state in etcd: the leader key, which expires with its lease; the record, which determines
//! the hosts that may become the primary; and one status report per host.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use failover::{EtcdFacts, Leader, RecordUpdate, Report, WriteOutcome};
use host_etcd::{Change, Client, Compare, EndpointPreference, EtcdAccess, EtcdError, Range, Txn, TxnOutcome};
use serde::{Deserialize, Serialize};

const PREFIX: &str = wire::database::replication::KEY_PREFIX;
const LEADER_KEY: &str = "quorate/database/leader";
const RECORD_KEY: &str = wire::database::replication::RECORD_KEY;
const REPORT_KEY_PREFIX: &str = wire::database::replication::HOST_REPORTS_PREFIX;

/// Longer than an etcd leader election usually takes.
const WRITE_TIMEOUT: Duration = Duration::from_millis(1500);
/// The timeout for a report while etcd commits quickly. A write that was forwarded to a failed etcd leader gets no
/// reply, and must not delay the next report after etcd's leader election.
const MIN_REPORT_TIMEOUT: Duration = Duration::from_millis(500);
/// For a read of the whole state, including the attempts on all endpoints.
const READ_TIMEOUT: Duration = Duration::from_secs(1);

#[derive(Serialize, Deserialize)]
struct LeaderValue {
    host: String,
}

/// A connection to etcd for one kind of work. Certificates are read when they are first needed.
pub struct Store {
    access: EtcdAccess,
    endpoint_order: EndpointPreference,
    client: Option<Client>,
    /// The ID of the etcd cluster that last replied. A restored etcd has a different one.
    cluster_id: String,
    /// How long the last report took.
    report_latency: Duration,
}

/// The outcome of a claim on the leader key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Claim {
    pub outcome: WriteOutcome,
    /// The lease that the leader key is attached to.
    pub lease: u64,
}

impl Store {
    /// Does not connect yet.
    pub fn new(access: EtcdAccess, endpoint_order: &EndpointPreference) -> Self {
        Self {
            access,
            endpoint_order: endpoint_order.clone(),
            client: None,
            cluster_id: String::new(),
            report_latency: Duration::ZERO,
        }
    }

    fn client(&mut self) -> Result<&Client, EtcdError> {
        match &mut self.client {
            Some(client) => Ok(client),
            none => Ok(none.insert(Client::with_preference(&self.access, &self.endpoint_order)?)),
        }
    }

    /// The ID of the etcd cluster that answered the last read.
    pub fn cluster_id(&self) -> &str {
        &self.cluster_id
    }

    /// Reads the whole state at one revision.
    pub fn read_facts(&mut self) -> Result<EtcdFacts, EtcdError> {
        let range = self.client()?.range(PREFIX, Instant::now() + READ_TIMEOUT)?;
        self.cluster_id.clone_from(&range.cluster);
        parse(&range).map_err(|key| EtcdError::Indeterminate(format!("cannot parse the value of etcd key {key}")))
    }

    /// Creates the leader key, if none exists and the record is still at `record_revision`. The lease's TTL starts
    /// before this returns.
    pub fn claim(&mut self, host: &str, record_revision: u64, ttl: Duration) -> Claim {
        let compares = vec![
            Compare::Created { key: LEADER_KEY.to_owned(), revision: 0 },
            Compare::Modified { key: RECORD_KEY.to_owned(), revision: record_revision },
        ];
        let claim = self.put_leader(host, ttl, compares);
        if claim.outcome == WriteOutcome::Unknown {
            // Revoke the lease, so that a claim that is still in flight cannot succeed.
            self.revoke(claim.lease);
        }
        claim
    }

    /// Moves this host's leader key to a new lease, and returns that lease. The epoch does not change.
    pub fn replace_lease(&mut self, host: &str, epoch: u64, ttl: Duration) -> Option<u64> {
        let claim = self.put_leader(host, ttl, vec![Compare::Created { key: LEADER_KEY.to_owned(), revision: epoch }]);
        matches!(claim.outcome, WriteOutcome::Done(_)).then_some(claim.lease)
    }

    fn put_leader(&mut self, host: &str, ttl: Duration, compares: Vec<Compare>) -> Claim {
        let deadline = Instant::now() + WRITE_TIMEOUT;
        let seconds = ttl.as_secs() + u64::from(ttl.subsec_nanos() > 0);
        let lease = match self.client().and_then(|client| client.grant(seconds, deadline)) {
            Ok(lease) => lease,
            Err(error) => {
                tracing::warn!(trouble = %error, "cannot obtain a lease from etcd");
                return Claim { outcome: WriteOutcome::Refused, lease: 0 };
            }
        };
        let value = json(&LeaderValue { host: host.to_owned() });
        let txn =
            Txn { compares, changes: vec![Change::Put { key: LEADER_KEY.to_owned(), value, lease: Some(lease) }] };
        let stored = self.commit(&txn, deadline);
        if stored == WriteOutcome::Refused {
            self.revoke(lease);
        }
        Claim { outcome: stored, lease }
    }

    pub fn update_record(&mut self, update: &RecordUpdate) -> WriteOutcome {
        let txn = record_update_txn(update);
        self.commit(&txn, Instant::now() + WRITE_TIMEOUT)
    }

    /// Writes a host's report if the previous one is still at `expected_revision`. With `record`, the record must also
    /// be at that revision.
    pub fn put_report(
        &mut self,
        host: &str,
        report: &Report,
        expected_revision: u64,
        record: Option<u64>,
    ) -> WriteOutcome {
        let key = format!("{REPORT_KEY_PREFIX}{host}");
        let mut compares = vec![Compare::Modified { key: key.clone(), revision: expected_revision }];
        compares.extend(record.map(|revision| Compare::Modified { key: RECORD_KEY.to_owned(), revision }));
        let txn = Txn { compares, changes: vec![Change::Put { key, value: json(report), lease: None }] };
        let sent = Instant::now();
        let stored = self.commit(&txn, sent + report_timeout(self.report_latency));
        self.report_latency = sent.elapsed();
        stored
    }

    /// Deletes the leader key of an epoch, and revokes its lease if the ID is known.
    pub fn release(&mut self, epoch: u64, lease: Option<u64>) {
        self.commit(&leader_deletion(epoch, &BTreeMap::new()), Instant::now() + WRITE_TIMEOUT);
        if let Some(lease) = lease {
            self.revoke(lease);
        }
    }

    /// Deletes another host's leader key, if each host's report is still at its revision in `unchanged`.
    pub fn depose(&mut self, epoch: u64, unchanged: &BTreeMap<String, u64>) {
        if let WriteOutcome::Done(_) = self.commit(&leader_deletion(epoch, unchanged), Instant::now() + WRITE_TIMEOUT) {
            tracing::warn!(epoch, "deposed the primary, which sent no heartbeat for the duration of its lease");
        }
    }

    /// Renews a lease, and returns its TTL; zero if the lease no longer exists.
    pub fn renew(&mut self, lease: u64, limit: Duration) -> Result<Duration, EtcdError> {
        self.client()?.keep_alive(lease, Instant::now() + limit)
    }

    fn revoke(&mut self, lease: u64) {
        if let Err(error) = self.client().and_then(|c| c.revoke(lease, Instant::now() + WRITE_TIMEOUT)) {
            tracing::debug!(trouble = %error, "cannot revoke the lease; it will expire");
        }
    }

    fn commit(&mut self, txn: &Txn, deadline: Instant) -> WriteOutcome {
        match self.client().and_then(|client| client.txn(txn, deadline)) {
            Ok(TxnOutcome::Committed(revision)) => WriteOutcome::Done(revision),
            Ok(TxnOutcome::CompareFailed) => WriteOutcome::Refused,
            Err(error) => {
                tracing::warn!(trouble = %error, "cannot update the replication state in etcd");
                if error.is_not_applied() { WriteOutcome::Refused } else { WriteOutcome::Unknown }
            }
        }
    }
}

fn report_timeout(previous_latency: Duration) -> Duration {
    (4 * previous_latency).clamp(MIN_REPORT_TIMEOUT, WRITE_TIMEOUT)
}

fn reports_unchanged(revisions: &BTreeMap<String, u64>) -> impl Iterator<Item = Compare> {
    revisions.iter().map(|(host, at)| Compare::Modified { key: format!("{REPORT_KEY_PREFIX}{host}"), revision: *at })
}

fn leader_deletion(epoch: u64, unchanged: &BTreeMap<String, u64>) -> Txn {
    let mut compares = vec![Compare::Created { key: LEADER_KEY.to_owned(), revision: epoch }];
    compares.extend(reports_unchanged(unchanged));
    Txn { compares, changes: vec![Change::Delete { key: LEADER_KEY.to_owned() }] }
}

fn record_update_txn(RecordUpdate { record, expected_revision, epoch, unchanged }: &RecordUpdate) -> Txn {
    let mut compares = vec![
        Compare::Modified { key: RECORD_KEY.to_owned(), revision: *expected_revision },
        Compare::Created { key: LEADER_KEY.to_owned(), revision: epoch.unwrap_or(0) },
    ];
    compares.extend(reports_unchanged(unchanged));
    Txn { compares, changes: vec![Change::Put { key: RECORD_KEY.to_owned(), value: json(record), lease: None }] }
}

fn json(value: &impl Serialize) -> Vec<u8> {
    // Serializing these types cannot fail.
    serde_json::to_vec(value).unwrap_or_default()
}

/// Fails with the key whose value is invalid, so that an unreadable record is not mistaken for a missing one.
fn parse(range: &Range) -> Result<EtcdFacts, String> {
    let mut view = EtcdFacts { revision: range.revision, ..EtcdFacts::default() };
    for entry in &range.entries {
        let invalid_key = |_| entry.key.clone();
        if entry.key == LEADER_KEY {
            let LeaderValue { host } = serde_json::from_slice(&entry.value).map_err(invalid_key)?;
            view.leader = Some(Leader { host, epoch: entry.create_revision });
        } else if entry.key == RECORD_KEY {
            view.record = Some((serde_json::from_slice(&entry.value).map_err(invalid_key)?, entry.mod_revision));
        } else if let Some(host) = entry.key.strip_prefix(REPORT_KEY_PREFIX) {
            let report = serde_json::from_slice(&entry.value).map_err(invalid_key)?;
            view.reports.insert(host.to_owned(), (report, entry.mod_revision));
        }
    }
    Ok(view)
}

#[cfg(test)]
mod tests {
    use failover::{DataDirectory, Position, Record};
    use host_etcd::Entry;

    use super::*;

    fn record() -> Record {
        Record {
            epoch: 7,
            primary: DataDirectory { host: "a".into(), data: "d".into() },
            lineage: 7,
            begins: Position::at(1, 4),
            sync: vec![],
            wanted: None,
            handover: None,
            paused: false,
            log_broken_at: None,
        }
    }

    fn entry(key: &str, value: Vec<u8>) -> Entry {
        Entry { key: key.into(), value, create_revision: 7, mod_revision: 9 }
    }

    #[test]
    fn stored_values_round_trip() {
        let report = Report { instance: "i".into(), ..Report::default() };
        let entries = vec![
            entry("quorate/database/hosts/b", json(&report)),
            entry("quorate/database/leader", json(&LeaderValue { host: "a".into() })),
            entry("quorate/database/record", json(&record())),
            entry("quorate/database/later", b"?".to_vec()),
        ];
        let view = parse(&Range { revision: 12, entries, ..Range::default() }).unwrap();
        assert_eq!(view.leader, Some(Leader { host: "a".into(), epoch: 7 }));
        assert_eq!(view.record, Some((record(), 9)));
        assert_eq!(view.reports["b"], (report, 9));
        assert_eq!(view.revision, 12);
    }

    #[test]
    fn an_invalid_record_is_an_error() {
        let entries = vec![entry("quorate/database/record", b"{}".to_vec())];
        assert_eq!(parse(&Range { revision: 1, entries, ..Range::default() }).unwrap_err(), "quorate/database/record");
    }

    #[test]
    fn a_takeover_transaction_compares_the_epoch_and_both_report_revisions() {
        let txn = leader_deletion(7, &[("a".to_owned(), 20), ("b".to_owned(), 23)].into());
        let report = |host: &str, revision| Compare::Modified { key: format!("{REPORT_KEY_PREFIX}{host}"), revision };
        assert_eq!(
            txn.compares,
            [Compare::Created { key: LEADER_KEY.into(), revision: 7 }, report("a", 20), report("b", 23)]
        );
        assert_eq!(txn.changes, [Change::Delete { key: LEADER_KEY.into() }]);
    }

    #[test]
    fn the_report_timeout_grows_with_a_slow_etcd() {
        let timeout = |latency| report_timeout(Duration::from_millis(latency)).as_millis();
        assert_eq!([0, 10, 200, 500, 1500].map(timeout), [500, 500, 800, 1500, 1500]);
    }

    #[test]
    fn a_record_update_compares_the_record_the_epoch_and_the_reports() {
        let unchanged = [("b".to_owned(), 0), ("c".to_owned(), 5)].into();
        let txn =
            record_update_txn(&RecordUpdate { record: record(), expected_revision: 9, epoch: Some(7), unchanged });
        let modified = |key: &str, revision| Compare::Modified { key: format!("quorate/database/{key}"), revision };
        assert_eq!(
            txn.compares,
            [
                modified("record", 9),
                Compare::Created { key: LEADER_KEY.into(), revision: 7 },
                modified("hosts/b", 0),
                modified("hosts/c", 5),
            ]
        );
        let forced = record_update_txn(&RecordUpdate {
            record: record(),
            expected_revision: 9,
            epoch: None,
            unchanged: [].into(),
        });
        assert_eq!(forced.compares[1], Compare::Created { key: LEADER_KEY.into(), revision: 0 });
    }
}

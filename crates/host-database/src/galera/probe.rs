//! Probes the health of the local Galera member.

use host_system::probes::unit;
use net::probes::{PROBE_TIMEOUT, ProbeResult};
use wire::{BLOCKS_CLUSTER, Note, reading};

use super::backoff::starting_note;
use super::preserve::{self, ONLY_COPY};
use super::{Blocker, Membership, QuarantineReport, Status, recovery, transfer, writability, writer};
use crate::mariadb::{DATA_DIR, Session, SessionError, UNIT, start_failure_note};

impl Status {
    /// Evaluates the member's health. `members` is the expected cluster size.
    pub fn probe_result(&self, members: usize) -> ProbeResult {
        let comment = self.value("wsrep_local_state_comment");
        let mut seen = if self.is_inconsistent() {
            ProbeResult::failed(
                recovery::blocked_note()
                    .filter(|note| note.code == ONLY_COPY)
                    .unwrap_or_else(|| Note::new("galera-inconsistent")),
            )
        } else if let Some(note) = QuarantineReport::current().and_then(|report| report.note) {
            ProbeResult::failed(note)
        } else if !self.primary && !self.is_catching_up() {
            ProbeResult::failed(recovery::blocked_note().unwrap_or_else(|| Note::new("galera-not-primary")))
        } else if self.membership == Membership::Other && !comment.is_empty() {
            ProbeResult::failed(Note::new("galera-joining").with("state", comment))
        } else if !self.ready || self.membership == Membership::Other {
            ProbeResult::failed(Note::new("galera-not-ready"))
        } else if self.is_disk_full {
            ProbeResult::failed(Note::new("galera-disk-full").with("path", DATA_DIR))
        } else {
            // This member is healthy. A missing member fails its own probe.
            let note = if self.size < members {
                Some(Note::new("galera-cluster-small").with("size", self.size).with("members", members))
            } else if self.size > members {
                let note = Note::new(wire::FOREIGN_MEMBER).with("size", self.size).with("members", members);
                Some(note.with("addresses", self.incoming_addresses.replace(',', ", ")))
            } else if self.membership == Membership::Donor {
                Some(Note::new("galera-donor"))
            } else {
                None
            };
            ProbeResult { note, ..ProbeResult::passed() }
        };
        for (reading, name) in [
            ("clusterSize", "wsrep_cluster_size"),
            ("clusterStatus", "wsrep_cluster_status"),
            ("stateComment", "wsrep_local_state_comment"),
            (reading::GALERA_UUID, "wsrep_cluster_state_uuid"),
            (reading::GALERA_VIEW, "wsrep_cluster_conf_id"),
            (reading::GALERA_ADDRESSES, "wsrep_incoming_addresses"),
            ("flowControlPaused", "wsrep_flow_control_paused"),
            ("receiveQueue", "wsrep_local_recv_queue"),
            ("localState", "wsrep_local_state"),
            ("lastCommitted", "wsrep_last_committed"),
        ] {
            if let Some(value) = self.values.get(name) {
                seen.readings.insert(reading.to_owned(), value.clone());
            }
        }
        seen
    }
}

/// The probe result for an unresponsive server. Prefers the recovery daemon's note, which is more informative.
pub fn unresponsive_result(error: &SessionError, is_starting: bool) -> ProbeResult {
    ProbeResult::failed(
        recovery::blocked_note().unwrap_or_else(|| if is_starting { starting_note() } else { error.note() }),
    )
}

pub fn probe_member(members: usize) -> ProbeResult {
    let mut session = match Session::open(PROBE_TIMEOUT) {
        Ok(session) => session,
        Err(error) => {
            let is_starting = || unit::active_state(UNIT).is_ok_and(|state| state == "activating");
            // The recovery kills the server, which systemd reports like a failed start.
            let held = || recovery::is_held(UNIT).then(|| Note::new("galera-recovery-held"));
            let explained =
                || recovery::blocked_note().or_else(held).or_else(start_failure_note).map(ProbeResult::failed);
            let transfer = preserve::sst_disk_full_note().map(ProbeResult::failed).or_else(transfer::receiving_sst);
            return transfer.or_else(explained).unwrap_or_else(|| unresponsive_result(&error, is_starting()));
        }
    };
    match Status::read(&mut session) {
        Err(error) => unresponsive_result(&error, false),
        Ok(status) => {
            let mut seen = transfer::add_progress(status.probe_result(members), &status);
            if status.is_disk_full {
                // The disk probe reports this in more detail.
                seen.note = None;
            }
            if let Some(note) = writability::flow_control_stall(&status, &mut session) {
                seen = ProbeResult { note: Some(note), ..seen.with_reading(BLOCKS_CLUSTER, "yes") };
            } else if let Some(blocker) = seen.ok.then(|| Blocker::find(&mut session)).flatten() {
                seen.note = Some(blocker.note);
                seen = if blocker.blocks_cluster { seen.with_reading(BLOCKS_CLUSTER, "yes") } else { seen };
            }
            // The writer row only adds readings: the member is healthy even before the table exists.
            if let Ok(Some(row)) = writer::read(&mut session) {
                seen = seen
                    .with_reading("writer", row.host)
                    .with_reading("writerEpoch", row.epoch)
                    .with_reading(reading::WRITER_HEARTBEAT, row.beat);
            }
            seen
        }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;
    use crate::galera::status::tests::status;

    #[test]
    fn a_member_is_healthy_if_it_is_ready_primary_and_synced() {
        let probe = |pairs: &[(&str, &str)]| {
            let seen = status(pairs).probe_result(3);
            (seen.ok, seen.note.map(|n| n.to_string()).unwrap_or_default())
        };
        assert_eq!(probe(&[]), (true, String::new()));
        assert_eq!(probe(&[("wsrep_cluster_status", "non-Primary")]), (false, "galera-not-primary".into()));
        assert_eq!(
            probe(&[("wsrep_local_state", "1"), ("wsrep_local_state_comment", "Joining")]),
            (false, "galera-joining state=Joining".into())
        );
        let evicted = [("wsrep_cluster_status", "Disconnected"), ("wsrep_local_state_comment", "Inconsistent")];
        assert_eq!(probe(&evicted), (false, "galera-inconsistent".into()));
        let transfer = ("wsrep_local_state_comment", "Joining: receiving State Transfer");
        assert_eq!(
            probe(&[("wsrep_cluster_status", "non-Primary"), ("wsrep_local_state", "1"), transfer]),
            (false, format!("galera-joining state={}", transfer.1))
        );
        assert_eq!(probe(&[("wsrep_ready", "OFF")]), (false, "galera-not-ready".into()));
        assert_eq!(probe(&[("wsrep_local_state", "2")]), (true, "galera-donor".into()));
        assert_eq!(probe(&[("wsrep_cluster_size", "2")]), (true, "galera-cluster-small members=3 size=2".into()));
        let four = [("wsrep_cluster_size", "4"), ("wsrep_incoming_addresses", "a,b,c,d")];
        assert_eq!(probe(&four), (true, "galera-cluster-large addresses=a, b, c, d members=3 size=4".into()));
        assert!(!Status::new(BTreeMap::new()).probe_result(3).ok);
        let full = Status { is_disk_full: true, ..status(&[]) }.probe_result(3);
        assert_eq!((full.ok, full.note.unwrap().to_string()), (false, "galera-disk-full path=/var/lib/mysql".into()));
    }
}

//! Pausing and resuming automatic failover.
//!
//! No replica acquires the lease while the record is paused. The primary therefore *pins* client access and the virtual IP,
//! which then survive a stopped agent. It unpins them before it clears `Record::paused`.

use std::time::Duration;

use super::{Lease, Node, Phase};
use crate::{Action, EtcdFacts, Record};

/// The duration of a pin. It is finite, because the watchdog removes a permanent copy of the virtual IP.
const PINNED_FOR: Duration = Duration::from_secs(365 * 24 * 3600);

impl Lease {
    pub(super) fn has_expired(self, now: Duration) -> bool {
        now >= self.until && !self.pinned
    }

    /// When the kernel ends client access.
    pub(super) fn gate_deadline(self) -> Duration {
        if self.pinned { self.until + PINNED_FOR } else { self.until }
    }
}

impl Node {
    pub fn is_paused(&self) -> bool {
        self.record().map_or(self.is_pinned(), |record| record.paused)
    }

    pub fn is_pinned(&self) -> bool {
        matches!(&self.phase, Phase::Lead(lead) if lead.lease.pinned)
    }

    /// Takes one step towards the pause state that the operator has requested, or else the one in the record.
    pub(super) fn apply_pause(&mut self, now: Duration, record: &Record, view: &EtcdFacts, out: &mut Vec<Action>) {
        let wanted = self.commands.pause.unwrap_or(record.paused);
        // Pinning waits for this, because an earlier attempt to resume could otherwise still be committed.
        let settled = self.etcd_idle() && self.in_flight.settled_revision == Some(view.record_revision());
        let Phase::Lead(lead) = &mut self.phase else { return };
        if lead.switchover.as_ref().is_some_and(|switchover| switchover.gate_closed_at.is_some()) {
            return;
        }
        if wanted {
            lead.switchover = None;
        }
        if lead.lease.pinned {
            if !(wanted && record.paused) && now < lead.lease.until && !self.in_flight.admitting {
                lead.lease.pinned = false;
                let lease = lead.lease;
                self.renew_gate(out);
                out.push(Action::PersistLease(Some(lease)));
                // Firewall actions run in order, so the next completed `AdmitReplicas` proves that the unpinned
                // deadline is in force.
                self.admitted = None;
            }
        } else if wanted && record.paused && settled {
            if !lead.was_writable {
                return;
            }
            lead.lease.pinned = true;
            out.push(Action::PersistLease(Some(lead.lease)));
            self.renew_gate(out);
        } else if wanted || (record.paused && self.admitted.is_some()) {
            self.update_record(Record { paused: wanted, ..record.clone() }, out);
        }
    }
}

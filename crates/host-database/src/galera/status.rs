//! The local Galera member's status variables.

use std::collections::BTreeMap;
use std::path::Path;

use failover::galera::quarantine::MemberStatus;
use host_system::disk;

use super::QuarantineReport;
use crate::mariadb::{DATA_DIR, Session, SessionError};

/// The fewest messages that indicate a large write set. An idle member also sends some, such as its position.
const MIN_FRAGMENTS: u64 = 3;

/// The member's synchronization state (`wsrep_local_state`).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Membership {
    Synced,
    /// Sends a state transfer to another member, and keeps serving.
    Donor,
    /// Joining, or not in a group.
    Other,
}

/// The member's `wsrep_%` status variables.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Status {
    /// The server accepts statements.
    pub ready: bool,
    /// Flow control has paused all writes, because a member is too far behind.
    pub paused: bool,
    pub primary: bool,
    pub membership: Membership,
    /// Members in the present view.
    pub size: usize,
    /// The addresses of the view's members, separated by commas.
    pub incoming_addresses: String,
    /// The data disk is full. The member stays in the cluster, but rejects clients' writes.
    pub is_disk_full: bool,
    pub(super) values: BTreeMap<String, String>,
}

impl Status {
    pub fn read(session: &mut Session) -> Result<Self, SessionError> {
        let values = session.status("wsrep\\_%")?;
        Ok(Self { is_disk_full: disk::is_full(Path::new(DATA_DIR)), ..Self::new(values) })
    }

    pub(super) fn new(values: BTreeMap<String, String>) -> Self {
        let value = |name: &str| values.get(name).map_or("", String::as_str);
        Self {
            ready: value("wsrep_ready") == "ON",
            paused: value("wsrep_flow_control_active") == "true",
            primary: value("wsrep_cluster_status") == "Primary",
            membership: match value("wsrep_local_state") {
                "4" => Membership::Synced,
                "2" => Membership::Donor,
                _ => Membership::Other,
            },
            size: value("wsrep_cluster_size").parse().unwrap_or(0),
            incoming_addresses: value("wsrep_incoming_addresses").to_owned(),
            is_disk_full: false,
            values,
        }
    }

    /// Whether this member has paused the cluster with flow control.
    pub fn pauses_others(&self) -> bool {
        // A member learns of its own isolation only when it has applied the writes before it.
        let is_isolated = || QuarantineReport::current().is_some_and(|report| report.isolated);
        self.primary && self.value("wsrep_flow_control_requested") == "true" && !is_isolated()
    }

    /// Whether this member is in the middle of sending one large write set, and all members are receiving it.
    pub fn has_sent_fragments_since(&self, earlier: &Self) -> bool {
        // The last field counts this member's messages that all members have received. Galera resets it every minute.
        let delivered = |it: &Self| it.value("wsrep_evs_repl_latency").rsplit('/').next()?.parse::<u64>().ok();
        let messages = delivered(self).zip(delivered(earlier)).map_or(0, |(now, before)| now.saturating_sub(before));
        messages >= MIN_FRAGMENTS && self.number("wsrep_replicated") == earlier.number("wsrep_replicated")
    }

    pub fn member_status(&self) -> MemberStatus {
        if self.primary && self.membership == Membership::Synced {
            MemberStatus::Synced { votes: self.size, arbitrators: self.arbitrators() }
        } else if self.primary || self.is_catching_up() {
            MemberStatus::Transferring
        } else if self.value("wsrep_cluster_status") == "non-Primary" && self.size > 0 {
            MemberStatus::NonPrimary
        } else {
            MemberStatus::Unknown
        }
    }

    /// The addresses of the primary component's members; empty outside of one.
    pub fn view(&self) -> Vec<String> {
        let is_member = self.primary && !self.incoming_addresses.is_empty();
        self.incoming_addresses.split(',').filter(|_| is_member).map(|address| address.trim().to_owned()).collect()
    }

    /// The number of arbitrators. Each has an empty entry in the list of addresses.
    pub fn arbitrators(&self) -> usize {
        if self.incoming_addresses.is_empty() {
            0
        } else {
            self.incoming_addresses.split(',').filter(|e| e.trim().is_empty()).count()
        }
    }

    /// Whether the member left the cluster because it lost an inconsistency vote.
    pub fn is_inconsistent(&self) -> bool {
        self.value("wsrep_local_state_comment") == "Inconsistent"
    }

    /// Whether the member is receiving a state transfer. Meanwhile it reports non-primary, even in a primary component.
    pub(super) fn is_catching_up(&self) -> bool {
        self.value("wsrep_local_state") == "1" && self.value("wsrep_local_state_comment").ends_with("State Transfer")
    }

    /// Whether the member is applying missed write sets: those of an incremental transfer, or those queued during any
    /// transfer.
    pub(super) fn is_joining(&self) -> bool {
        self.is_catching_up() || self.primary && matches!(self.value("wsrep_local_state"), "1" | "3")
    }

    /// A status variable that is a whole number, such as `wsrep_cluster_conf_id`.
    pub fn number(&self, name: &str) -> Option<u64> {
        self.values.get(name)?.parse().ok()
    }

    pub(crate) fn value(&self, name: &str) -> &str {
        self.values.get(name).map_or("", String::as_str)
    }
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;

    pub(crate) fn status(pairs: &[(&str, &str)]) -> Status {
        let mut values: BTreeMap<String, String> = [
            ("wsrep_ready", "ON"),
            ("wsrep_cluster_status", "Primary"),
            ("wsrep_local_state", "4"),
            ("wsrep_local_state_comment", "Synced"),
            ("wsrep_cluster_size", "3"),
        ]
        .map(|(n, v)| (n.to_owned(), v.to_owned()))
        .into();
        values.extend(pairs.iter().map(|(n, v)| ((*n).to_owned(), (*v).to_owned())));
        Status::new(values)
    }

    #[test]
    fn a_large_write_set_in_transit_is_detected_from_message_counts() {
        let at = |(messages, sets)| {
            status(&[
                ("wsrep_evs_repl_latency", &format!("0.001/0.002/0.1/3e-05/{messages}")),
                ("wsrep_replicated", sets),
            ])
        };
        let sends = |later| at(later).has_sent_fragments_since(&at((40, "7")));
        assert_eq!([(90, "7"), (90, "57"), (41, "7"), (5, "7")].map(sends), [true, false, false, false]);
    }

    #[test]
    fn empty_incoming_addresses_are_counted_as_arbitrators() {
        let arbitrators = |incoming| status(&[("wsrep_incoming_addresses", incoming)]).arbitrators();
        assert_eq!(["", "10.0.0.1:3306", ",10.0.0.1:3306", "10.0.0.1:3306,,"].map(arbitrators), [0, 0, 1, 2]);
    }
}

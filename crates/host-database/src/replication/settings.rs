//! The server variables that lossless failover depends on. The failover protocol itself manages `read_only` and the
//! semi-sync switches.

use super::COMPONENT;
use crate::mariadb::guarded_variables::{self, COMMON, GuardedVariable};
use crate::mariadb::{Session, SessionError};

const REQUIRED: &[GuardedVariable<'_>] = &[
    // Commits wait for the replica, indefinitely, and before other sessions can see them.
    GuardedVariable { name: "rpl_semi_sync_master_timeout", value: "1000000000000" },
    GuardedVariable { name: "rpl_semi_sync_master_wait_no_slave", value: "1" },
    GuardedVariable { name: "rpl_semi_sync_master_wait_point", value: "AFTER_SYNC" },
    // A restarted primary still has every transaction that it sent.
    GuardedVariable { name: "sync_binlog", value: "1" },
    // Equal positions mean equal data.
    GuardedVariable { name: "binlog_format", value: "ROW" },
    GuardedVariable { name: "gtid_domain_id", value: "0" },
    GuardedVariable { name: "gtid_strict_mode", value: "1" },
    GuardedVariable { name: "slave_exec_mode", value: "STRICT" },
];
const SYNCED_RELAY_LOG: GuardedVariable<'_> = GuardedVariable { name: "sync_relay_log", value: "1" };

/// The server's current role. During a role change, the agent's tasks set the server ID.
#[derive(Clone, Copy, Debug)]
pub(super) enum Role {
    Primary,
    /// `acknowledges_directly` means synchronous, and without the forwarder that would flush its relay log.
    Replica {
        applies: bool,
        acknowledges_directly: bool,
    },
    Unassigned,
}

/// The settings that differ between hosts or clusters.
#[derive(Clone, Copy, Debug)]
pub struct Settings {
    /// The server ID of this host as the primary.
    pub server_id: u32,
    /// Whether the synchronous replica flushes a write before it acknowledges it.
    pub sync_relay_log: bool,
}

impl Settings {
    /// This host's server ID as a replica, which no primary uses. A replica silently skips events with its own ID, but
    /// a crashed primary truncates its binary log and must fetch some of its own events again from its successor. With
    /// an unchanged ID, 10.11.19 lost a row. (`rpl_semi_sync_slave_enabled` prevents the skip, but also enables
    /// acknowledgements.) A second ID is safe because replication is never circular here.
    pub(super) fn replica_id(self) -> u32 {
        self.server_id ^ (1 << 31)
    }

    pub(super) fn have_changed(self, session: &mut Session, role: Role) -> Result<bool, SessionError> {
        self.with_required(role, |required| Ok(!guarded_variables::changed(session, required)?.is_empty()))
    }

    pub(super) fn restore(self, session: &mut Session, role: Role) -> Result<(), SessionError> {
        self.with_required(role, |required| guarded_variables::restore(session, COMPONENT, required).map(drop))
    }

    fn with_required<T>(self, role: Role, action: impl FnOnce(&[GuardedVariable<'_>]) -> T) -> T {
        let server_id = match role {
            Role::Primary => Some(self.server_id.to_string()),
            Role::Replica { applies, .. } => applies.then(|| self.replica_id().to_string()),
            Role::Unassigned => None,
        };
        let syncs_relay_log = self.sync_relay_log && matches!(role, Role::Replica { acknowledges_directly: true, .. });
        let mut required = [REQUIRED, COMMON].concat();
        required.extend(syncs_relay_log.then_some(SYNCED_RELAY_LOG));
        required.extend(server_id.as_deref().map(|value| GuardedVariable { name: "server_id", value }));
        action(&required)
    }
}

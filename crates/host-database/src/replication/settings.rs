//! The variables that replication's guarantee depends on. The protocol itself manages `read_only` and the semi-sync switches.

use super::COMPONENT;
use crate::mariadb::guarded::{self, DURABLE, Guarded};
use crate::mariadb::{Session, Trouble};

const REQUIRED: &[Guarded] = &[
    // Commits wait for the replica, indefinitely, and before other sessions can see them.
    Guarded { name: "rpl_semi_sync_master_timeout", value: "1000000000000" },
    Guarded { name: "rpl_semi_sync_master_wait_no_slave", value: "1" },
    Guarded { name: "rpl_semi_sync_master_wait_point", value: "AFTER_SYNC" },
    // A restarted primary has everything that it sent.
    Guarded { name: "sync_binlog", value: "1" },
    // Equal positions mean equal data.
    Guarded { name: "binlog_format", value: "ROW" },
    Guarded { name: "gtid_domain_id", value: "0" },
    Guarded { name: "gtid_strict_mode", value: "1" },
    Guarded { name: "slave_exec_mode", value: "STRICT" },
];
const SYNCED_RELAY_LOG: &[Guarded] = &[Guarded { name: "sync_relay_log", value: "1" }];

fn required(synced_relay_log: bool) -> Vec<Guarded> {
    [REQUIRED, DURABLE, if synced_relay_log { SYNCED_RELAY_LOG } else { &[] }].concat()
}

pub(super) fn have_changed(session: &mut Session, synced_relay_log: bool) -> Result<bool, Trouble> {
    Ok(!guarded::changed(session, &required(synced_relay_log))?.is_empty())
}

pub(super) fn restore(session: &mut Session, synced_relay_log: bool) -> Result<(), Trouble> {
    guarded::restore(session, COMPONENT, &required(synced_relay_log)).map(drop)
}

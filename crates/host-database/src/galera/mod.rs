//! The Galera member on this host: its status, bootstrap, recovery after a full outage, the writer table and the
//! arbitrator's probe.

pub mod appliers;
mod arbitrator;
mod backoff;
pub mod binlog_failure;
mod blocker;
mod bootstrap;
mod divergence;
mod donors;
pub mod drain;
mod isolation;
mod position;
mod position_lock;
pub mod preserve;
mod probe;
mod recovery;
pub mod safeguards;
mod saved_state;
mod status;
mod suspect_data;
mod transfer;
mod verify;
mod writability;
pub mod writer;

pub use arbitrator::probe_arbitrator;
pub use blocker::Blocker;
pub use bootstrap::{reset_cluster_identity, seed, set_safe_to_bootstrap};
pub(crate) use components::GALERA_PORT as GROUP_PORT;
pub use divergence::Divergence;
pub use isolation::{MemberReport, QuarantineReport, is_applier_locked, is_disconnected, set_isolated};
pub use position::position as known_position;
pub use probe::{probe_member, unresponsive_result};
pub use recovery::{
    MemberActivity, bootstrap_cluster, current_activity, facts, force_stop, hold, is_held, join, position, pre_start,
    publish_blocked_note, rejoin, saved_identity, stop_without_peers, wait_for_restart, waits_for_peers,
};
pub use status::{Membership, Status};
pub use suspect_data::{has_suspect_data, may_differ, record_wsrep_off, was_wsrep_off};
pub use verify::verify;
pub use writability::{delay_cause, probe_writer_eligibility};

//! A member of a Galera cluster on this host: what it says of itself, how a new cluster begins, how an old one comes back
//! after a full outage, who writes, and whether the arbitrator's vote is counted.

mod arbitrator;
mod backoff;
mod blocker;
mod bootstrap;
mod divergence;
mod donors;
pub mod failed_log;
mod hindrance;
mod isolation;
mod position_lock;
pub mod preserve;
mod recovery;
pub mod safeguards;
mod status;
mod transfer;
mod verify;
pub mod writer;

pub use arbitrator::counted;
pub use blocker::Blocker;
pub use bootstrap::{lead as mark_leader, lead_again, seed};
pub(crate) use components::GALERA_PORT as GROUP_PORT;
pub use divergence::Divergence;
pub use hindrance::{could_write, delay_cause, is_doubtful, may_differ, note_switched_off, was_switched_off};
pub use isolation::{MemberReport, QuarantineReport, is_applier_locked, is_disconnected, set_isolated};
pub use recovery::{
    Doing, comes_back, doing, facts, force_stop, group, hold, is_held, join, lead, position, rejoin, say, starting,
    stop_without_peers, waits_for_peers,
};
pub use status::{Membership, Status, member, position as known_position, silent};
pub use verify::verify;

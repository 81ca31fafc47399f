//! Backup decisions: naming, encryption, retention and point-in-time recovery. This crate does no I/O; `host-backup`
//! does.

pub mod files;
mod freshness;
mod names;
mod ownership;
mod recovery_target;
mod replay;
mod retention;
mod schedule;
pub mod seal;
pub mod search;
pub mod sets;
pub mod snapshot;
mod window;

pub use freshness::{Freshness, binlogs_late, freshness};
pub use names::{BackupName, Binlog, format_timestamp, parse_timestamp};
pub use ownership::{Ownership, identity, latest};
pub use recovery_target::{format_time, parse_until};
pub use replay::{Gap, gap_after, latest_recoverable_time, replay, unrecoverable_periods};
pub use retention::{Expired, retention};
pub use schedule::{BackupCandidate, is_due, select_host, start_delay};
pub use window::{BinlogFilter, Position, Window};

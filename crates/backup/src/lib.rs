//! Backup decisions: naming, encryption, retention and point-in-time recovery. This crate does no I/O; `host-backup`
//! does.

pub mod encryption;
pub mod files;
mod freshness;
mod names;
mod ownership;
mod recovery_target;
mod replay;
mod replay_range;
mod retention;
mod schedule;
pub mod search;
pub mod sets;
pub mod snapshot;

pub use freshness::{Freshness, binlogs_stale_since, freshness};
pub use names::{BackupName, Binlog, damage_marker, format_timestamp, parse_timestamp};
pub use ownership::{Ownership, cluster_id, latest_backup};
pub use recovery_target::{format_time, parse_until};
pub use replay::{UnreachableTarget, gap_after, latest_recoverable_time, select_binlogs, unrecoverable_periods};
pub use replay_range::{BinlogFilter, Position, ReplayRange};
pub use retention::{Expired, select_expired};
pub use schedule::{BackupCandidate, is_due, select_host, start_delay};

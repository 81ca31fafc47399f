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
pub use names::{BackupName, Binlog, parse_timestamp, stamp};
pub use ownership::{Own, identity, latest};
pub use recovery_target::{parse_until, written};
pub use replay::{Gap, gap_after, holes, reach, replay};
pub use retention::{Kept, retention};
pub use schedule::{Maker, choose, is_due, patience};
pub use window::{BinlogFilter, Position, Window};

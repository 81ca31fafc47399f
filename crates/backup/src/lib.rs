//! Backup decisions: naming, encryption, retention and point-in-time recovery. This crate does no I/O; `host-backup`
//! does.

pub mod files;
mod freshness;
mod keep;
mod moment;
mod names;
mod replay;
pub mod seal;
pub mod search;
pub mod sets;
pub mod snapshot;
mod turn;
mod whose;
mod window;

pub use freshness::{Freshness, binlogs_late, freshness};
pub use keep::{Kept, retention};
pub use moment::{parse_until, written};
pub use names::{BackupName, Binlog, parse_timestamp, stamp};
pub use replay::{Gap, gap_after, holes, reach, replay};
pub use turn::{Maker, choose, is_due, patience};
pub use whose::{Own, identity, latest};
pub use window::{BinlogFilter, Position, Window};

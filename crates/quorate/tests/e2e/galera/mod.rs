//! Galera: faults, the arbitrator and recovery from a full outage.

mod appliers;
mod arbitrator;
mod failed_log;
mod matrix;
mod orphaned_sessions;
mod outage;
mod state_transfer;

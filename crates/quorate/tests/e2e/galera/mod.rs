//! Galera: faults, the arbitrator and recovery from a full outage.

mod arbitrator;
mod failed_log;
mod full_copy;
mod matrix;
mod outage;

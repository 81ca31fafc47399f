//! Galera: faults, the arbitrator and recovery from a full outage.

mod arbitrator;
mod matrix;
mod outage;

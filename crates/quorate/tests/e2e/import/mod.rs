//! `db import` and `db cutover` from real servers and their dumps.

mod cluster;
mod contents;
mod conversions;
mod dumps;
mod faults;
mod galera;
mod guards;
mod link;
mod publication;
mod rows;
mod servers;
mod source;
mod worker;
mod workload;

use std::time::Duration;

/// For each step of an import, on a busy machine.
const LIMIT: Duration = Duration::from_secs(180);

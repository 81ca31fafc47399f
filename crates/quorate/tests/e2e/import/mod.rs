//! `db import` and `db cutover` from real servers and their dumps.

mod certificates;
mod cluster;
mod collations;
mod contents;
mod conversions;
mod dumps;
mod faults;
mod files;
mod galera;
mod generated;
mod guards;
mod locks;
mod meaning;
mod prediction;
mod publication;
mod relay;
mod rows;
mod servers;
mod source;
mod worker;
mod workload;

use std::time::Duration;

/// The timeout for each step of an import, on a busy machine.
const LIMIT: Duration = Duration::from_secs(180);

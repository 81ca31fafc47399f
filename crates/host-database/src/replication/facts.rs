//! The facts that planning needs about a host of a replicated database.

use std::path::Path;
use std::{fs, io};

use backup::{BinlogFilter, ReplayRange};
use wire::database::replication::DATA_FILE;
use wire::facts::ReplicaFacts;

use crate::agent;
use crate::mariadb::{DATA_DIR, foreign_schemas};

/// The definition file of the heartbeat table, which the first primary creates.
const HEARTBEAT_TABLE_FILE: &str = "quorate/canary.frm";
/// The index of the binary logs, oldest first.
const BINLOG_INDEX: &str = "mariadb-bin.index";

pub fn facts() -> ReplicaFacts {
    let schemas = foreign_schemas();
    // The agent gives every data directory an identity, but only data from a primary has the heartbeat table.
    let (data, agent) = (data_file_exists(DATA_FILE) && has_had_primary(), agent::status().ok());
    let down = !agent.as_ref().is_some_and(|agent| agent.server.up);
    ReplicaFacts { data, foreign_schemas: schemas, agent, log: if data && down { logged_position() } else { None } }
}

/// The binary log position of a stopped server, read from its files. The newest file may have no transaction yet.
fn logged_position() -> Option<u64> {
    let index = fs::read_to_string(Path::new(DATA_DIR).join(BINLOG_INDEX)).ok()?;
    let logs: Vec<_> = index.lines().map(|log| Path::new(DATA_DIR).join(log)).collect();
    logs.iter().rev().find_map(|log| {
        let mut window = ReplayRange::unbounded();
        let mut filter = BinlogFilter::new(io::sink(), &mut window, 0);
        // A crash can truncate the last event. The events before it still count.
        let _ = io::copy(&mut fs::File::open(log).ok()?, &mut filter);
        drop(filter);
        Some(wire::database::replication::gtid_sequence_sum(&window.gtid())).filter(|last| *last > 0)
    })
}

/// Whether this data has ever been served by a primary.
pub fn has_had_primary() -> bool {
    data_file_exists(HEARTBEAT_TABLE_FILE)
}

fn data_file_exists(file: &str) -> bool {
    fs::exists(Path::new(DATA_DIR).join(file)).unwrap_or(false)
}

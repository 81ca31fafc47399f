//! What must be known of a replicated database's host before anything is planned there.

use std::path::Path;
use std::{fs, io};

use backup::{Sieve, Window};
use wire::database::replication::DATA_FILE;
use wire::facts::ReplicaFacts;

use crate::agent;
use crate::mariadb::{DATA, foreign_schemas};

/// Of the table that the first primary makes.
const CANARY: &str = "quorate/canary.frm";
/// Names the server's own logs, oldest first.
const LOGS: &str = "mariadb-bin.index";

pub fn facts() -> ReplicaFacts {
    let schemas = foreign_schemas();
    // An agent gives every directory its identity; only what a primary has opened has the table.
    let (data, agent) = (there(DATA_FILE) && opened(), agent::status().ok());
    let down = !agent.as_ref().is_some_and(|agent| agent.server.up);
    ReplicaFacts { data, foreign_schemas: schemas, agent, log: if data && down { logged() } else { None } }
}

/// How far the log of a server goes that does not run, by its own files: the last one may have nothing yet.
fn logged() -> Option<u64> {
    let index = fs::read_to_string(Path::new(DATA).join(LOGS)).ok()?;
    let logs: Vec<_> = index.lines().map(|log| Path::new(DATA).join(log)).collect();
    logs.iter().rev().find_map(|log| {
        let mut window = Window::everything();
        let mut sieve = Sieve::new(io::sink(), &mut window, 0);
        // A crash cuts the last event off: what stands before it counts.
        let _ = io::copy(&mut fs::File::open(log).ok()?, &mut sieve);
        drop(sieve);
        Some(wire::database::replication::last(&window.gtid())).filter(|last| *last > 0)
    })
}

/// Whether a primary has ever opened these data.
pub fn opened() -> bool {
    there(CANARY)
}

fn there(file: &str) -> bool {
    fs::exists(Path::new(DATA).join(file)).unwrap_or(false)
}

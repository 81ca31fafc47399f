//! Delays the automatic restart of a crashed member while the other members serve. Each crash pauses their writes.

use std::net::SocketAddr;
use std::time::Duration;

use failover::galera::quarantine::backoff;
use host_system::history::record_repair;
use host_system::{Error, clock, command, json_file};
use net::probes::http;
use wire::{AGENT_PORT, Note};

use crate::agent;
use crate::mariadb::UNIT;

/// Stores the end time and the duration of the last delay.
const PATH: &str = "/run/quorate/galera-backoff.json";
/// Galera's suspect timeout. A server that reconnects before its former process is evicted causes a second pause.
const SUSPECT_TIMEOUT: Duration = Duration::from_secs(4);
const POLL_INTERVAL: Duration = Duration::from_millis(500);

/// Waits for the backoff delay. Runs before each start of the server.
pub(super) fn wait() -> Result<(), Error> {
    // A manual start resets the count.
    let restarts = command::run_checked(
        "systemctl",
        &["show", "--property=NRestarts", "--value", UNIT],
        command::DEFAULT_TIMEOUT,
    )?;
    if restarts.stdout.trim() == "0" || !has_primary_peer() {
        return Ok(());
    }
    let delay = backoff(SUSPECT_TIMEOUT, json_file::read(PATH), clock::now());
    let end = clock::now() + delay;
    json_file::publish(PATH, &(end, delay))?;
    if delay > SUSPECT_TIMEOUT {
        record_repair(Some("galera"), crash_note(delay));
    }
    while clock::now() < end && has_primary_peer() {
        std::thread::sleep(POLL_INTERVAL);
    }
    json_file::publish(PATH, &(clock::now(), delay))
}

fn has_primary_peer() -> bool {
    let mut agents = agent::galera_members().into_iter().skip(1).map(|peer| SocketAddr::new(peer.address, AGENT_PORT));
    agents.any(|agent| http::gauge(agent, "quorate_galera_primary") == Some(1))
}

fn crash_note(delay: Duration) -> Note {
    Note::new("galera-crashed").with("seconds", delay.as_secs())
}

/// Why a server whose unit is starting accepts no connections yet.
pub(super) fn starting_note() -> Note {
    match json_file::read::<(Duration, Duration)>(PATH) {
        Some((end, delay)) if clock::now() < end => crash_note(delay),
        _ => Note::new("galera-starting"),
    }
}

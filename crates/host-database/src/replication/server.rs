//! The server, started in a role.

use std::fs;
use std::time::{Duration, Instant};

use failover::Role;
use host_system::probes::unit;
use host_system::{Error, command, systemd};
use wire::database::replication::ROLE_FILE;
use wire::{Note, code};

use super::{RUN, events};
use crate::mariadb::{complaint, is_failed_recovery};

/// For the recovery of a large log.
const START: Duration = Duration::from_secs(600);
/// For systemd to note that the server has ended.
const STOPPED: Duration = Duration::from_secs(5);
const SYSTEMCTL: Duration = Duration::from_secs(20);

/// Starts the stopped server in a role, and sees it answer.
///
/// As a replica it cuts off what it wrote and nobody acknowledged, where that can be taken back; as a primary it keeps that. The role goes with this
/// start alone: nothing else can start the server.
pub fn start(unit: &str, role: Role) -> Result<(), Error> {
    until_stopped(unit);
    // Whoever stops both with one command takes the server for stopped, and may go on to its files.
    if systemd::told_to_stop(components::AGENT_UNIT) {
        return Err(Error::Noted(Note::new(code::DATABASE_NOT_STARTED).with("error", "the agent is being stopped")));
    }
    allow_start(role)?;
    // What failed before, and how often it was started, is no reason to refuse.
    let _ = command::run("systemctl", &["reset-failed", unit], SYSTEMCTL);
    let started = command::succeed("systemctl", &["start", unit], START);
    let _ = fs::remove_file(ROLE_FILE);
    started.map(drop).map_err(|error| match complaint(unit) {
        Some(said) if role == Role::Replica && is_failed_recovery(&said) => Error::RecoveryFailed(said),
        Some(said) => Error::Noted(Note::new(code::DATABASE_NOT_STARTED).with("error", said)),
        None => error,
    })
}

/// Lets the unit start once, in this role.
pub fn allow_start(role: Role) -> Result<(), Error> {
    let word = match role {
        Role::Primary => "MASTER",
        Role::Replica => "SLAVE",
    };
    // The open primary alone runs scheduled events, and its agent switches them on.
    let events = if events::configured() { " --event-scheduler=OFF" } else { "" };
    fs::create_dir_all(RUN)
        .and_then(|()| fs::write(ROLE_FILE, format!("MYSQLD_OPTS=--init-rpl-role={word}{events}\n")))
        .map_err(Error::file("writing", ROLE_FILE))
}

/// The server's end is seen before systemd is done with it, whose last act removes the role: it would be the next start's.
fn until_stopped(unit: &str) {
    let begun = Instant::now();
    while unit::state(unit).is_ok_and(|state| state == "active" || state == "deactivating") && begun.elapsed() < STOPPED
    {
        std::thread::sleep(Duration::from_millis(20));
    }
}

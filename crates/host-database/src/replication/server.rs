//! Starts the MariaDB server as a primary or a replica.

use std::fs;
use std::time::Duration;

use failover::Role;
use host_system::probes::unit;
use host_system::{Error, command, systemd};
use retry::Retry;
use wire::database::replication::ROLE_FILE;
use wire::{Note, code};

use super::{RUN_DIR, events};
use crate::mariadb::{is_failed_recovery, start_error};

/// Allows for crash recovery with a large log.
const START_TIMEOUT: Duration = Duration::from_secs(600);
/// How long systemd may take to notice that the server has exited.
const STOP_TIMEOUT: Duration = Duration::from_secs(5);
const SYSTEMCTL_TIMEOUT: Duration = Duration::from_secs(20);

/// Starts the stopped server in a role, and waits until it is ready.
///
/// As a replica, the server truncates its unacknowledged transactions if they can be rolled back. As a primary, it
/// keeps them. The role is valid for this start only, so nothing else can start the server.
pub fn start(unit: &str, role: Role) -> Result<(), Error> {
    wait_until_stopped(unit);
    // An operator who stops the agent and the server with one command assumes that the server is down, and may then
    // change its files.
    if systemd::has_stop_job(components::AGENT_UNIT) {
        return Err(Error::Noted(Note::new(code::DATABASE_NOT_STARTED).with("error", "the agent is being stopped")));
    }
    allow_start(role)?;
    // Earlier failures and the start rate limit must not prevent this start.
    let _ = command::run("systemctl", &["reset-failed", unit], SYSTEMCTL_TIMEOUT);
    let started = command::run_checked("systemctl", &["start", unit], START_TIMEOUT);
    let _ = fs::remove_file(ROLE_FILE);
    started.map(drop).map_err(|error| match start_error(unit) {
        Some(message) if role == Role::Replica && is_failed_recovery(&message) => Error::RecoveryFailed(message),
        Some(message) => Error::Noted(Note::new(code::DATABASE_NOT_STARTED).with("error", message)),
        None => error,
    })
}

/// Lets the unit start once, in this role.
pub fn allow_start(role: Role) -> Result<(), Error> {
    let role_name = match role {
        Role::Primary => "MASTER",
        Role::Replica => "SLAVE",
    };
    // Only the writable primary runs scheduled events, and its agent enables the scheduler.
    let events = if events::is_scheduler_configured() { " --event-scheduler=OFF" } else { "" };
    fs::create_dir_all(RUN_DIR)
        .and_then(|()| fs::write(ROLE_FILE, format!("MYSQLD_OPTS=--init-rpl-role={role_name}{events}\n")))
        .map_err(Error::file("writing", ROLE_FILE))
}

/// Waits for systemd to finish stopping the unit. The stop ends by deleting the role file, and would otherwise delete
/// the one for the next start.
fn wait_until_stopped(unit: &str) {
    let is_up = || unit::active_state(unit).is_ok_and(|state| state == "active" || state == "deactivating");
    Retry::new(STOP_TIMEOUT, Duration::from_millis(20)).until_true(|| !is_up());
}

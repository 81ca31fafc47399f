//! Starts the relay forwarder again after a manual stop. Without it, a forwarded replica receives nothing.

use std::time::Duration;

use components::RELAY_FORWARDER_UNIT as UNIT;
use host_database::replication::COMPONENT;
use host_system::command::{self, DEFAULT_TIMEOUT};
use host_system::history::record_repair;
use host_system::{pause, systemd};
use wire::Note;

use crate::{Error, worker};

const INTERVAL: Duration = Duration::from_secs(2);

pub fn start() -> Result<(), Error> {
    worker::start("forwarder-watch", || {
        let mut was_stopped = false;
        loop {
            std::thread::sleep(INTERVAL);
            // Twice in a row, because the unit is also inactive for a moment during a restart.
            let is_stopped = is_stopped() && pause::current().is_none();
            if std::mem::replace(&mut was_stopped, is_stopped) && is_stopped {
                match command::run_checked("systemctl", &["start", UNIT], DEFAULT_TIMEOUT) {
                    Ok(_) => record_repair(Some(COMPONENT), Note::new("history-forwarder-started").with("unit", UNIT)),
                    Err(error) => tracing::warn!(%error, "cannot start the relay forwarder"),
                }
            }
        }
    })
}

/// systemd itself restarts a unit that has failed. A masked or disabled unit is left to `apply`.
fn is_stopped() -> bool {
    if systemd::invocation(UNIT).is_some() {
        return false;
    }
    let properties = systemd::show(UNIT);
    let unit = systemd::facts_from_properties(UNIT, &properties);
    unit.enabled && unit.active == "inactive" && properties.get("LoadState").is_some_and(|state| state == "loaded")
}

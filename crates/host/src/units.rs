//! Starts, stops and reloads units, with the special handling that the database and the storage need.

use std::time::Duration;

use host_database::mariadb::failure_log;
use host_database::{galera, mariadb};
use host_storage::glusterfs;
use host_system::resources::unit::{UnitProperties, enable, is_running_state, kill, prepare, systemctl_with};
use host_system::store::Store;
use host_system::{Error, command, processes, validate};
use retry::Retry;
use wire::{UnitEffect, code};

/// How long a proxy may take to start new workers after a reload, on a busy host.
const RELOAD_TIMEOUT: Duration = Duration::from_secs(30);

/// Brings a unit to its desired state. Pass `properties` if they were just read from systemd.
pub fn apply(
    store: &Store,
    cluster: &str,
    (name, properties): (&str, Option<UnitProperties>),
    enabled: bool,
    active: bool,
) -> Result<(), Error> {
    let (properties, unit) = prepare(store, cluster, name, properties)?;
    let toggles_enabled = unit.enabled != enabled && unit.exists;
    let start = active && !is_running_state(&unit.active);
    // A unit that must be started is enabled by the same command.
    if toggles_enabled && !(start && enabled) {
        enable(name, enabled)?;
    }
    if !active {
        if unit.active == "activating" && ignores_stop(name) {
            kill(name)?;
        } else if unit.active != "inactive" && unit.exists {
            let _drain = galera::drain::before_stop(name);
            mariadb::systemctl("stop", name)?;
        }
        return store.clear_pending_effect(name);
    }
    if start {
        prepare_start(name)?;
        // Clear the start rate limit of a unit that has failed repeatedly.
        if properties.get("InactiveEnterTimestampMonotonic").is_none_or(|ended| ended != "0") {
            let _ = command::run("systemctl", &["reset-failed", name], command::DEFAULT_TIMEOUT);
        }
        let arguments: &[&str] =
            if toggles_enabled && enabled { &["--no-reload", "--now", "enable"] } else { &["start"] };
        match systemctl_with(arguments, "start", name, failure_log) {
            Err(_) if starts_by_itself(name) => {}
            started => started?,
        }
    } else if let Some(effect) = store.pending_effects()?.get(name) {
        let _drain = (*effect == UnitEffect::Restart).then(|| galera::drain::before_stop(name));
        reload_or_restart(name, *effect)?;
    }
    store.record_started(name)
}

fn reload_or_restart(name: &str, effect: UnitEffect) -> Result<(), Error> {
    let verb = if effect == UnitEffect::Restart { "restart" } else { "reload-or-restart" };
    let Some(validator) = components::validators::for_unit(name) else { return mariadb::systemctl(verb, name) };
    validate::check_installed(validator)?;
    let before = processes::pids(name);
    mariadb::systemctl(verb, name)?;
    // A reload only sends a signal. If a port is taken, for example, the proxy keeps its old workers.
    let has_new_workers = || !processes::pids(name).is_subset(&before);
    if before.is_empty() || Retry::new(RELOAD_TIMEOUT, Duration::from_millis(20)).until_true(has_new_workers) {
        return Ok(());
    }
    Err(Error::Noted(wire::Note::new(code::RELOAD_IGNORED).with("unit", name).with("log", failure_log(name))))
}

/// Whether a failed start can be ignored: the unit is a waiting brick, or Galera recovery has restarted it since.
fn starts_by_itself(unit: &str) -> bool {
    // A GlusterFS brick that waits for its peers or for a resync needs the units that are started after it.
    let is_waiting_brick = unit == wire::storage::BRICK_UNIT && glusterfs::admission::is_start_pending();
    is_waiting_brick || (galera::is_held(unit) && galera::wait_for_restart())
}

/// Whether a unit may wait indefinitely, and ignores stop requests meanwhile.
fn ignores_stop(unit: &str) -> bool {
    galera::waits_for_peers(unit)
}

/// Stops a unit whose peers may be stopping at the same time.
pub fn stop_without_peers(unit: &str) -> Result<(), Error> {
    if unit == mariadb::UNIT && galera::stop_without_peers()? {
        return Ok(());
    }
    mariadb::systemctl("stop", unit)
}

/// Creates the data that a unit needs for its first start.
fn prepare_start(unit: &str) -> Result<(), Error> {
    if unit == mariadb::UNIT { mariadb::initialize_if_empty() } else { Ok(()) }
}

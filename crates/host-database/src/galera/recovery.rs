//! Observes and controls the local Galera member for recovery after a full outage. Root only.
//!
//! `failover::galera` makes the decisions. This module supplies their inputs and executes them.

use std::fs;
use std::path::Path;
use std::time::{Duration, SystemTime};

use failover::galera::CatchUp;
use host_system::resources::file::write_flag;
use host_system::resources::unit;
use host_system::{Error, chroot, command, json_file, network, processes, systemd};
use retry::Retry;
use wire::Note;
use wire::facts::GaleraPosition;

use super::position::{self, HELD_FILE, read_held};
use super::position_lock::PositionLock;
use super::saved_state::{SavedState, is_non_nil_uuid, read_saved_state};
use super::{GROUP_PORT, Status, backoff, bootstrap, donors, preserve, writer};
use crate::mariadb;
use crate::mariadb::{DATA_DIR, Session, SessionError, UNIT, foreign_schemas, log_files};

/// The note that explains why recovery is blocked. The member's probe reports it.
const NOTE_FILE: &str = "/run/quorate/galera-recovery.json";
/// The note is stale unless it is published again within this time.
const NOTE_MAX_AGE: Duration = Duration::from_secs(30);
/// The saved view, which Galera restores after a crash. With it, some members might form a component without the
/// others.
const SAVED_VIEW_FILE: &str = "gvwstate.dat";
/// Covers a recovery, including its state transfers. A step's own timeout is shorter.
const RECOVERY_TIMEOUT: Duration = Duration::from_secs(890);
const POLL_INTERVAL: Duration = Duration::from_millis(300);
const QUERY_TIMEOUT: Duration = Duration::from_secs(1);
/// Selects Galera's applier threads that are executing a statement or row event.
const BUSY_APPLIERS_QUERY: &str = "SELECT ID FROM information_schema.PROCESSLIST \
    WHERE USER = 'system user' AND (INFO IS NOT NULL OR STATE LIKE '%rows_log_event%')";

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum MemberActivity {
    /// Its server responds.
    Running {
        primary: bool,
        uuid: Option<String>,
        /// Its progress, while it applies the writes that it has missed.
        catching_up: Option<CatchUp>,
    },
    /// It listens on the group port, and waits for its peers.
    WaitingForPeers,
    /// Its unit is starting or stopping, or its server is unresponsive.
    Busy,
    /// Its unit is stopping, but its server still listens on the group port. The value is the time of its last write to
    /// the redo log.
    Leaving(SystemTime),
    Failed,
    /// Stopped for a recovery by [`hold`], at this position.
    Held(GaleraPosition),
    /// Stopped by an operator or another process. The value is systemd's monotonic timestamp of the stop.
    Stopped(String),
}

pub fn current_activity() -> MemberActivity {
    if let Ok(running) = query_running_state() {
        return running;
    }
    let properties = systemd::show(UNIT);
    let value = |name: &str| properties.get(name).map_or("", String::as_str);
    match value("ActiveState") {
        "inactive" | "failed" => match (read_held(), value("ActiveState")) {
            (Some(position), _) => MemberActivity::Held(position),
            // A member whose `hold` was interrupted also counts as failed.
            (None, "failed") => MemberActivity::Failed,
            (None, _) if is_held(UNIT) => MemberActivity::Failed,
            (None, _) => MemberActivity::Stopped(value("InactiveEnterTimestampMonotonic").to_owned()),
        },
        "activating" if value("SubState") == "start" && network::is_listening(GROUP_PORT) => {
            MemberActivity::WaitingForPeers
        }
        "deactivating" if network::is_listening(GROUP_PORT) => {
            let written = fs::metadata(Path::new(DATA_DIR).join("ib_logfile0")).and_then(|log| log.modified());
            MemberActivity::Leaving(written.unwrap_or(SystemTime::UNIX_EPOCH))
        }
        _ => MemberActivity::Busy,
    }
}

fn query_running_state() -> Result<MemberActivity, SessionError> {
    let mut session = Session::open(QUERY_TIMEOUT)?;
    let status = Status::read(&mut session)?;
    let uuid = Some(status.value("wsrep_cluster_state_uuid").to_owned()).filter(|u| is_non_nil_uuid(u));
    let catching_up = if status.is_catching_up() {
        let applying = session.first::<u64>(BUSY_APPLIERS_QUERY)?.is_some();
        Some(CatchUp { committed: status.number("wsrep_last_committed"), applying })
    } else {
        None
    };
    Ok(MemberActivity::Running { primary: status.primary, uuid, catching_up })
}

/// The member's position. For a stopped member, this may need a recovery run (`mariadbd --wsrep-recover`).
pub fn position() -> GaleraPosition {
    let mut position = position::position();
    position.formed = position.primary || bootstrap::has_formed();
    position
}

/// The member's position, with its application schemas, the current writer, and how long it has waited for peers.
pub fn facts() -> GaleraPosition {
    let mut position = position();
    position.foreign_schemas = foreign_schemas();
    if position.primary {
        let row = Session::open(QUERY_TIMEOUT).and_then(|mut session| writer::read(&mut session));
        position.writer = row.ok().flatten().map(|row| row.host).filter(|host| !host.is_empty());
    }
    // Until it opens the group port, the server is in crash recovery, which may take long and must not be interrupted.
    if position.unit_active && !position.running && network::is_listening(GROUP_PORT) {
        position.waiting_ms = systemd::starting_for(UNIT).as_millis().try_into().unwrap_or(u64::MAX);
    }
    position
}

/// A position with only the cluster UUID from `grastate.dat`, for a member that is not stopped.
pub fn saved_identity() -> GaleraPosition {
    let SavedState { uuid, is_uuid_cleared: given_up, .. } = read_saved_state();
    GaleraPosition { uuid, given_up, formed: bootstrap::has_formed(), ..GaleraPosition::default() }
}

/// Holds the member for a recovery: kills the server and deletes its saved view, so that it can only join or be
/// bootstrapped. Returns its position.
pub fn hold() -> Result<GaleraPosition, Error> {
    // Written first, so that a process that waits for the current start can tell why it ends.
    write_flag(Path::new(HELD_FILE), "")?;
    unit::kill(UNIT)?;
    let view = Path::new(DATA_DIR).join(SAVED_VIEW_FILE);
    match fs::remove_file(&view) {
        Err(e) if e.kind() != std::io::ErrorKind::NotFound => return Err(Error::file("cannot remove", &view)(e)),
        _ => {}
    }
    let position = position();
    write_flag(Path::new(HELD_FILE), &serde_json::to_string(&position).unwrap_or_default())?;
    Ok(position)
}

/// Bootstraps the cluster from this member. The unit reads `flag` for that one start.
pub fn bootstrap_cluster(flag: &Path, content: &str) -> Result<(), Error> {
    bootstrap::set_safe_to_bootstrap()?;
    write_flag(flag, content)?;
    join()
}

/// Starts the member.
pub fn join() -> Result<(), Error> {
    // Some packages' units open the data before they call `pre_start`.
    PositionLock::local().wait_with_flag(Path::new(components::GALERA_BOOTSTRAP_ENV_FILE));
    let _ = command::run("systemctl", &["reset-failed", UNIT], command::DEFAULT_TIMEOUT);
    command::run_checked("systemctl", &["start", "--no-block", UNIT], command::DEFAULT_TIMEOUT).map(drop)
}

/// Runs in the member's unit before each start, whether manual or automatic.
pub fn pre_start() -> Result<(), Error> {
    chroot::leave();
    PositionLock::local().wait_with_flag(Path::new(components::GALERA_BOOTSTRAP_ENV_FILE));
    let index =
        log_files::repair_index(Path::new(DATA_DIR)).map_err(Error::file("cannot repair the log index in", DATA_DIR));
    backoff::wait().and(index).and(preserve::before_start()).and(donors::choose_donors())
}

/// Kills a server that is outside the cluster, and starts it again.
pub fn rejoin() -> Result<(), Error> {
    unit::kill(UNIT)?;
    join()
}

/// Kills a server that does not stop. The queued stop or restart of its unit then continues.
pub fn force_stop() -> Result<(), Error> {
    command::run_checked("systemctl", &["kill", "--signal=KILL", UNIT], command::DEFAULT_TIMEOUT)?;
    Retry::new(command::DEFAULT_TIMEOUT, POLL_INTERVAL).until_true(|| systemd::unit(UNIT).active != "deactivating");
    // Otherwise the recovery daemon would restart the failed unit.
    command::run_checked("systemctl", &["reset-failed", UNIT], command::DEFAULT_TIMEOUT).map(drop)
}

/// Whether a unit is the member's and is held for a recovery.
pub fn is_held(name: &str) -> bool {
    name == UNIT && fs::exists(HELD_FILE).unwrap_or(false)
}

/// Whether a unit is the member's and waits for its peers. Its server then ignores a request to stop, and systemd would
/// wait two minutes before it kills it.
pub fn waits_for_peers(name: &str) -> bool {
    name == UNIT && current_activity() == MemberActivity::WaitingForPeers
}

/// Stops a member whose peers may be stopping too, and returns whether the server is a member. A joiner would wait for its
/// donor, and a donor for its joiner. Killing either is safe, because every commit is on disk.
pub fn stop_without_peers() -> Result<bool, Error> {
    if !network::is_listening(GROUP_PORT) && !Path::new(DATA_DIR).join("galera.cache").exists() {
        return Ok(false);
    }
    let joining = matches!(
        current_activity(),
        MemberActivity::WaitingForPeers | MemberActivity::Running { catching_up: Some(_), .. }
    );
    // The stop job is queued first, or systemd would restart the killed server.
    command::run_checked("systemctl", &["stop", "--no-block", UNIT], command::DEFAULT_TIMEOUT)?;
    if joining {
        processes::kill(UNIT)
    } else {
        processes::stop(UNIT)
    }
    mariadb::systemctl("stop", UNIT)?;
    let _ = command::run("systemctl", &["reset-failed", UNIT], command::DEFAULT_TIMEOUT);
    Ok(true)
}

/// Waits for the recovery daemon to restart a member that it has stopped. Returns whether the member became active.
pub fn wait_for_restart() -> bool {
    let outcome = || match systemd::unit(UNIT).active.as_str() {
        "active" => Some(true),
        "inactive" | "failed" if !is_held(UNIT) => Some(false),
        _ => None,
    };
    Retry::new(RECOVERY_TIMEOUT, POLL_INTERVAL).until_some(outcome).unwrap_or(false)
}

/// Publishes why recovery is blocked, or clears the note. The caller must repeat this for as long as the reason
/// applies.
pub fn publish_blocked_note(note: Option<&Note>) -> Result<(), Error> {
    match note {
        Some(note) => json_file::publish(NOTE_FILE, note),
        None => {
            let _ = fs::remove_file(NOTE_FILE);
            Ok(())
        }
    }
}

/// The note that explains why recovery is blocked, unless it is stale.
pub(crate) fn blocked_note() -> Option<Note> {
    let age = fs::metadata(NOTE_FILE).and_then(|m| m.modified()).ok()?.elapsed().unwrap_or_default();
    if age > NOTE_MAX_AGE { None } else { json_file::read(NOTE_FILE) }
}

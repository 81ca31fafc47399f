//! The local Galera member as its recovery after a full outage sees and moves it. Root only.
//!
//! What decides stands in `failover::galera`; here is what it rests on and what it does.

use std::fs;
use std::path::Path;
use std::time::{Duration, Instant, SystemTime};

use failover::galera::CatchUp;
use host_system::resources::file::write_flag;
use host_system::resources::unit;
use host_system::{Error, chroot, command, json_file, network, processes, systemd};
use wire::Note;
use wire::facts::GaleraPosition;

use super::position_lock::PositionLock;
use super::status::{self, Status, is_uuid};
use super::{GROUP_PORT, backoff, bootstrap, donors, preserve, writer};
use crate::mariadb;
use crate::mariadb::{DATA, Session, Trouble, UNIT, foreign_schemas, log_files};

/// The member was stopped for a recovery, and where it stood then. Any start of the unit removes it.
const HELD: &str = "/run/quorate/galera-held.json";
/// Why the recovery does not go on, for whoever asks for the member.
const WORD: &str = "/run/quorate/galera-recovery.json";
/// A word that nobody repeats any more is old.
const WORD_LASTS: Duration = Duration::from_secs(30);
/// The view that Galera comes back with after a crash: with it, some members might form a group without the others.
const VIEW: &str = "gvwstate.dat";
/// For a recovery with everything that it copies; a step's own limit is shorter.
const RECOVERY: Duration = Duration::from_secs(890);
const AGAIN: Duration = Duration::from_millis(300);
const ASK: Duration = Duration::from_secs(1);
/// Galera's threads that are in the middle of a statement, or of a transaction's rows.
const APPLYING: &str = "SELECT ID FROM information_schema.PROCESSLIST \
    WHERE USER = 'system user' AND (INFO IS NOT NULL OR STATE LIKE '%rows_log_event%')";

/// What the member is doing.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Doing {
    /// Its server answers.
    Runs {
        primary: bool,
        uuid: Option<String>,
        /// How far it is with what it has missed, while it takes that in.
        catching_up: Option<CatchUp>,
    },
    /// It has opened the group's port and waits for the others.
    Waits,
    /// Its unit starts or stops, or its server does not answer.
    Busy,
    /// Its unit stops, but its server still has the group's port open.
    /// It has the time of its last write to the redo log.
    Leaves(SystemTime),
    Failed,
    /// Stopped by [`hold`], at this position.
    Held(GaleraPosition),
    /// Stopped by somebody else, since this moment of systemd's clock.
    Stopped(String),
}

/// Looks at the member.
pub fn doing() -> Doing {
    if let Ok(runs) = runs() {
        return runs;
    }
    let shown = systemd::show(UNIT);
    let value = |name: &str| shown.get(name).map_or("", String::as_str);
    match value("ActiveState") {
        "inactive" | "failed" => match (held(), value("ActiveState")) {
            (Some(position), _) => Doing::Held(position),
            // Also one that was cut off while it was being held.
            (None, "failed") => Doing::Failed,
            (None, _) if is_held(UNIT) => Doing::Failed,
            (None, _) => Doing::Stopped(value("InactiveEnterTimestampMonotonic").to_owned()),
        },
        "activating" if value("SubState") == "start" && network::listens(GROUP_PORT) => Doing::Waits,
        "deactivating" if network::listens(GROUP_PORT) => {
            let written = fs::metadata(Path::new(DATA).join("ib_logfile0")).and_then(|log| log.modified());
            Doing::Leaves(written.unwrap_or(SystemTime::UNIX_EPOCH))
        }
        _ => Doing::Busy,
    }
}

fn runs() -> Result<Doing, Trouble> {
    let mut session = Session::open(ASK)?;
    let status = Status::read(&mut session)?;
    let uuid = Some(status.value("wsrep_cluster_state_uuid").to_owned()).filter(|u| is_uuid(u));
    let catching_up = if status.catching_up() {
        let applying = session.first::<u64>(APPLYING)?.is_some();
        Some(CatchUp { committed: status.number("wsrep_last_committed"), applying })
    } else {
        None
    };
    Ok(Doing::Runs { primary: status.primary, uuid, catching_up })
}

/// Where the member's data stand; of a stopped member after a recovery run, if it needs one.
pub fn position() -> GaleraPosition {
    let mut position = status::position();
    position.formed = position.primary || bootstrap::formed();
    position
}

/// Where the local Galera member stands, with what only its data directory and its unit tell.
pub fn facts() -> GaleraPosition {
    let mut position = position();
    position.foreign_schemas = foreign_schemas();
    if position.primary {
        let row = Session::open(ASK).and_then(|mut session| writer::read(&mut session));
        position.writer = row.ok().flatten().map(|row| row.host).filter(|host| !host.is_empty());
    }
    // Before it has opened the group's port it recovers its own data, which may take long and must not be cut short.
    if position.unit_active && !position.running && network::listens(GROUP_PORT) {
        position.waiting_ms = systemd::starting_for(UNIT).as_millis().try_into().unwrap_or(u64::MAX);
    }
    position
}

/// Where the data of a member stand that is not stopped: its group, if it says so.
pub fn group() -> GaleraPosition {
    let status::Saved { uuid, given_up, .. } = status::saved();
    GaleraPosition { uuid, given_up, formed: bootstrap::formed(), ..GaleraPosition::default() }
}

/// Ends the server and forgets its saved view, so that it can only join or be told to lead; its position.
pub fn hold() -> Result<GaleraPosition, Error> {
    // Whoever waits for the start that ends now should know why.
    write_flag(Path::new(HELD), "")?;
    unit::kill(UNIT)?;
    let view = Path::new(DATA).join(VIEW);
    match fs::remove_file(&view) {
        Err(e) if e.kind() != std::io::ErrorKind::NotFound => return Err(Error::file("cannot remove", &view)(e)),
        _ => {}
    }
    let position = position();
    write_flag(Path::new(HELD), &serde_json::to_string(&position).unwrap_or_default())?;
    Ok(position)
}

/// Starts the member as the first of its group; `flag` is what its unit reads for that one start.
pub fn lead(flag: &Path, content: &str) -> Result<(), Error> {
    bootstrap::lead()?;
    write_flag(flag, content)?;
    join()
}

/// Starts the member.
pub fn join() -> Result<(), Error> {
    // Some packages' units open the data before they call `starting`.
    PositionLock::of_host().wait_with_flag(Path::new(components::GALERA_FLAG));
    let _ = command::run("systemctl", &["reset-failed", UNIT], command::SHORT);
    command::succeed("systemctl", &["start", "--no-block", UNIT], command::SHORT).map(drop)
}

/// Runs in the member's unit before each start, whoever requested it.
pub fn starting() -> Result<(), Error> {
    chroot::leave();
    PositionLock::of_host().wait_with_flag(Path::new(components::GALERA_FLAG));
    let index = log_files::repair_index(Path::new(DATA)).map_err(Error::file("cannot repair the log index in", DATA));
    backoff::wait().and(index).and(preserve::before_start()).and(donors::choose_donors())
}

/// Ends a server that is in no group, and starts it again.
pub fn rejoin() -> Result<(), Error> {
    unit::kill(UNIT)?;
    join()
}

/// Kills a server that does not stop. The queued stop or restart of its unit then continues.
pub fn force_stop() -> Result<(), Error> {
    command::succeed("systemctl", &["kill", "--signal=KILL", UNIT], command::SHORT)?;
    let deadline = Instant::now() + command::SHORT;
    while systemd::unit(UNIT).active == "deactivating" && Instant::now() < deadline {
        std::thread::sleep(AGAIN);
    }
    // The recovery would start a failed unit again.
    command::succeed("systemctl", &["reset-failed", UNIT], command::SHORT).map(drop)
}

/// Whether a unit is the member's and is held for a recovery.
pub fn is_held(name: &str) -> bool {
    name == UNIT && fs::exists(HELD).unwrap_or(false)
}

/// Whether a unit is the member's and waits for its peers. Its server hears no request to stop, and systemd would
/// wait two minutes before it kills it.
pub fn waits_for_peers(name: &str) -> bool {
    name == UNIT && doing() == Doing::Waits
}

/// Stops a member whose peers may be stopping too, and returns whether the server is a member. A joiner would wait for its
/// donor, and a donor for its joiner. Killing either is safe, because every commit is on disk.
pub fn stop_without_peers() -> Result<bool, Error> {
    if !network::listens(GROUP_PORT) && !Path::new(DATA).join("galera.cache").exists() {
        return Ok(false);
    }
    let joining = matches!(doing(), Doing::Waits | Doing::Runs { catching_up: Some(_), .. });
    // The stop job is queued first, or systemd would restart the killed server.
    command::succeed("systemctl", &["stop", "--no-block", UNIT], command::SHORT)?;
    if joining {
        processes::kill(UNIT)
    } else {
        processes::stop(UNIT)
    }
    mariadb::systemctl("stop", UNIT)?;
    let _ = command::run("systemctl", &["reset-failed", UNIT], command::SHORT);
    Ok(true)
}

/// Waits for a member that the recovery has stopped to come back by it; whether it did.
pub fn comes_back() -> bool {
    let deadline = Instant::now() + RECOVERY;
    while Instant::now() < deadline {
        match systemd::unit(UNIT).active.as_str() {
            "active" => return true,
            "inactive" | "failed" if !is_held(UNIT) => return false,
            _ => std::thread::sleep(AGAIN),
        }
    }
    false
}

pub(super) fn held() -> Option<GaleraPosition> {
    json_file::read(HELD)
}

/// Leaves word why the recovery does not go on; to be repeated as long as it holds.
pub fn say(word: Option<&Note>) -> Result<(), Error> {
    match word {
        Some(note) => json_file::publish(WORD, note),
        None => {
            let _ = fs::remove_file(WORD);
            Ok(())
        }
    }
}

/// The recovery's word, if it left one lately.
pub(crate) fn word() -> Option<Note> {
    let age = fs::metadata(WORD).and_then(|m| m.modified()).ok()?.elapsed().unwrap_or_default();
    if age > WORD_LASTS { None } else { json_file::read(WORD) }
}

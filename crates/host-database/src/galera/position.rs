//! Finds the local Galera member's position (cluster UUID and sequence number), even while it is stopped.

use std::fs;
use std::path::Path;
use std::time::Duration;

use host_system::probes::unit;
use host_system::{command, json_file, systemd};
use net::probes::PROBE_TIMEOUT;
use wire::facts::GaleraPosition;

use super::Status;
use super::bootstrap::has_formed;
use super::position_lock::PositionLock;
use super::saved_state::{SavedState, is_non_nil_uuid, read_saved_state};
use crate::mariadb::{DATA_DIR, Session, UNIT, foreign_servers};

/// Marks a member that was stopped for a recovery, and stores its position. Any start of the unit removes it.
pub(super) const HELD_FILE: &str = "/run/quorate/galera-held.json";
/// A recovery run replays the redo log, which can be large.
const RECOVERY_TIMEOUT: Duration = Duration::from_secs(120);

/// The member's position: from the server if it responds, or else from its files. Root only.
///
/// If the member exited without saving its position, a recovery run (`mariadbd --wsrep-recover`) finds it. That run
/// writes only what the next start would write too. It happens only if the unit is stopped and no server uses the data.
pub fn position() -> GaleraPosition {
    if let Ok(status) = Session::open(PROBE_TIMEOUT).and_then(|mut session| Status::read(&mut session)) {
        return GaleraPosition {
            running: true,
            unit_active: true,
            primary: status.primary,
            cluster_size: status.size,
            uuid: Some(status.value("wsrep_cluster_state_uuid").to_owned()).filter(|u| is_non_nil_uuid(u)),
            seqno: status.value("wsrep_last_committed").parse().ok().filter(|s| *s >= 0),
            initialised: true,
            local_state: Some(net::sanitize_line(status.value("wsrep_local_state_comment"))),
            ..GaleraPosition::default()
        };
    }
    let unit_state = || unit::active_state(UNIT).unwrap_or_default();
    let mut state = unit_state();
    let data = Path::new(DATA_DIR);
    let SavedState { mut uuid, mut seqno, is_uuid_cleared: given_up } = read_saved_state();
    let initialised = data.join("mysql").is_dir();
    // A crash while the position was being saved may have lost the cluster UUID too.
    let needs_recovery = !given_up && seqno.is_none() && (uuid.is_some() || has_formed());
    if needs_recovery && initialised && is_stopped(&state) {
        let held = || held_position(read_held(), uuid.as_deref());
        let recovered = held().or_else(|| {
            PositionLock::local().while_stopped(|| is_stopped(&unit_state()), || held().or_else(run_recovery))
        });
        // A start may have begun meanwhile.
        state = unit_state();
        seqno = recovered.as_ref().map(|(_, seqno)| *seqno);
        uuid = recovered.map(|(uuid, _)| uuid).or(uuid);
    }
    GaleraPosition {
        running: false,
        unit_active: !is_stopped(&state),
        primary: false,
        cluster_size: 0,
        uuid,
        seqno,
        given_up,
        initialised,
        crashed: needs_recovery && initialised,
        start_seqno: (needs_recovery && state == "activating").then(start_seqno).flatten(),
        ..GaleraPosition::default()
    }
}

fn is_stopped(unit_state: &str) -> bool {
    matches!(unit_state, "inactive" | "failed" | "unknown" | "")
}

pub(super) fn read_held() -> Option<GaleraPosition> {
    json_file::read(HELD_FILE)
}

/// The position that the recovery daemon found when it stopped the member, unless the data is now another cluster's.
fn held_position(held: Option<GaleraPosition>, saved_uuid: Option<&str>) -> Option<(String, i64)> {
    let held = held?;
    held.uuid.filter(|uuid| saved_uuid.is_none_or(|saved| saved == uuid)).zip(held.seqno)
}

/// The sequence number of a starting server. Its data is open, so no recovery run is possible, but its unit has already
/// done one, and passed the result on the server's command line.
fn start_seqno() -> Option<i64> {
    let pid = systemd::show(UNIT).remove("MainPID")?;
    start_position(&String::from_utf8_lossy(&fs::read(format!("/proc/{pid}/cmdline")).ok()?))
}

fn start_position(command_line: &str) -> Option<i64> {
    let option = |argument: &str| {
        let (name, value) = argument.split_once('=')?;
        (name.replace('_', "-") == "--wsrep-start-position").then(|| parse_position(value)).flatten()
    };
    command_line.split('\0').find_map(option).map(|(_, seqno)| seqno)
}

fn run_recovery() -> Option<(String, i64)> {
    if foreign_servers::data_in_use() {
        return None;
    }
    let arguments = ["--user=mysql", "--wsrep-recover", "--disable-log-error"];
    let output = command::run("/usr/sbin/mariadbd", &arguments, RECOVERY_TIMEOUT).ok()?;
    parse_recovered(&output.stderr).or_else(|| parse_recovered(&output.stdout))
}

/// Parses the last position that a recovery run printed: `WSREP: Recovered position: <uuid>:<seqno>`.
fn parse_recovered(log: &str) -> Option<(String, i64)> {
    let (_, position) = log.rsplit_once("Recovered position:")?;
    parse_position(position)
}

fn parse_position(position: &str) -> Option<(String, i64)> {
    // A GTID position may follow after a comma.
    let (uuid, seqno) = position.split_whitespace().next()?.split(',').next()?.split_once(':')?;
    let seqno = seqno.parse().ok().filter(|s: &i64| *s >= 0)?;
    is_non_nil_uuid(uuid).then(|| (uuid.to_owned(), seqno))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::galera::saved_state::NIL_UUID;

    const UUID: &str = "e7a0a1f0-0000-11ef-8000-000000000001";

    #[test]
    fn start_position_is_parsed_from_the_server_command_line() {
        for (arguments, expected) in [
            (format!("--wsrep_start_position={UUID}:41"), Some(41)),
            (format!("--wsrep-sst-donor=a,\0--wsrep-start-position={UUID}:41,0-1-7"), Some(41)),
            (format!("--wsrep_start_position={NIL_UUID}:-1"), None),
            (String::new(), None),
        ] {
            assert_eq!(start_position(&format!("/usr/sbin/mariadbd\0{arguments}\0")), expected, "{arguments}");
        }
    }

    #[test]
    fn the_position_saved_for_recovery_is_reused_unless_the_uuid_differs() {
        let held = |seqno| Some(GaleraPosition { uuid: Some(UUID.to_owned()), seqno, ..GaleraPosition::default() });
        for (held, saved, expected) in [
            (held(Some(7)), Some(UUID), Some(7)),
            (held(Some(7)), None, Some(7)),
            (held(Some(7)), Some("another"), None),
            (held(None), Some(UUID), None),
            (None, Some(UUID), None),
        ] {
            assert_eq!(held_position(held, saved).map(|(_, seqno)| seqno), expected, "{saved:?}");
        }
    }

    #[test]
    fn the_last_recovered_position_in_the_log_is_used() {
        let log = format!(
            "x [Note] WSREP: Recovered position: {UUID}:7\ny [Note] WSREP: Recovered position: {UUID}:9,0-1-2\nend\n"
        );
        assert_eq!(parse_recovered(&log), Some((UUID.to_owned(), 9)));
        assert_eq!(parse_recovered(&format!("WSREP: Recovered position: {NIL_UUID}:-1\n")), None);
        assert_eq!(parse_recovered("[ERROR] cannot lock"), None);
    }
}

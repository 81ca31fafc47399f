//! The local Galera member's health, and its position, also while it is stopped.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;
use std::time::Duration;

use failover::galera::quarantine::Standing;
use host_system::probes::unit;
use host_system::{command, disk, systemd};
use net::probes::{LIMIT, ProbeResult};
use wire::facts::GaleraPosition;
use wire::{BLOCKS_CLUSTER, Note};

use super::backoff::starting_note;
use super::bootstrap::formed;
use super::position_lock::PositionLock;
use super::preserve::{self, ONLY_COPY};
use super::{Blocker, QuarantineReport, hindrance, recovery, transfer, writer};
use crate::mariadb::{DATA, Session, SessionError, UNIT, neighbours, not_started};

/// The UUID that Galera saves for a member that has never joined, or whose data it no longer trusts.
const NO_UUID: &str = "00000000-0000-0000-0000-000000000000";
/// A recovery run replays the redo log, which can be large.
const RECOVERY_TIMEOUT: Duration = Duration::from_secs(120);
/// An idle member also sends single messages, for example to report its position.
const MIN_FRAGMENTS: u64 = 3;

/// The member's synchronization state (`wsrep_local_state`).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Membership {
    Synced,
    /// Sends a state transfer to another member, and keeps serving.
    Donor,
    /// Joining, or not in a group.
    Other,
}

/// The member's `wsrep_%` status variables.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Status {
    /// The server accepts statements.
    pub ready: bool,
    /// Flow control has paused all writes, because a member is too far behind.
    pub paused: bool,
    pub primary: bool,
    pub membership: Membership,
    /// Members in the present view.
    pub size: usize,
    /// The addresses of the view's members, separated by commas.
    pub incoming: String,
    /// The data disk is full. The member stays in the cluster, but rejects clients' writes.
    pub full: bool,
    values: BTreeMap<String, String>,
}

impl Status {
    pub fn read(session: &mut Session) -> Result<Self, SessionError> {
        let values = session.status("wsrep\\_%")?;
        Ok(Self { full: disk::full(Path::new(DATA)), ..Self::new(values) })
    }

    fn new(values: BTreeMap<String, String>) -> Self {
        let value = |name: &str| values.get(name).map_or("", String::as_str);
        Self {
            ready: value("wsrep_ready") == "ON",
            paused: value("wsrep_flow_control_active") == "true",
            primary: value("wsrep_cluster_status") == "Primary",
            membership: match value("wsrep_local_state") {
                "4" => Membership::Synced,
                "2" => Membership::Donor,
                _ => Membership::Other,
            },
            size: value("wsrep_cluster_size").parse().unwrap_or(0),
            incoming: value("wsrep_incoming_addresses").to_owned(),
            full: false,
            values,
        }
    }

    /// The probe result. `members` is the expected cluster size.
    pub fn judge(&self, members: usize) -> ProbeResult {
        let comment = self.value("wsrep_local_state_comment");
        let mut seen = if self.is_inconsistent() {
            ProbeResult::bad(
                recovery::blocked_note()
                    .filter(|note| note.code == ONLY_COPY)
                    .unwrap_or_else(|| Note::new("galera-inconsistent")),
            )
        } else if let Some(note) = QuarantineReport::current().and_then(|report| report.note) {
            ProbeResult::bad(note)
        } else if !self.primary && !self.catching_up() {
            ProbeResult::bad(recovery::blocked_note().unwrap_or_else(|| Note::new("galera-not-primary")))
        } else if self.membership == Membership::Other && !comment.is_empty() {
            ProbeResult::bad(Note::new("galera-joining").with("state", comment))
        } else if !self.ready || self.membership == Membership::Other {
            ProbeResult::bad(Note::new("galera-not-ready"))
        } else if self.full {
            ProbeResult::bad(Note::new("galera-disk-full").with("path", DATA))
        } else {
            // This member is healthy. A missing member fails its own probe.
            let note = if self.size < members {
                Some(Note::new("galera-cluster-small").with("size", self.size).with("members", members))
            } else if self.size > members {
                let note = Note::new(wire::FOREIGN_MEMBER).with("size", self.size).with("members", members);
                Some(note.with("addresses", self.incoming.replace(',', ", ")))
            } else if self.membership == Membership::Donor {
                Some(Note::new("galera-donor"))
            } else {
                None
            };
            ProbeResult { note, ..ProbeResult::good() }
        };
        for (reading, name) in [
            ("clusterSize", "wsrep_cluster_size"),
            ("clusterStatus", "wsrep_cluster_status"),
            ("stateComment", "wsrep_local_state_comment"),
            ("uuid", "wsrep_cluster_state_uuid"),
            ("confId", "wsrep_cluster_conf_id"),
            ("incoming", "wsrep_incoming_addresses"),
            ("flowControlPaused", "wsrep_flow_control_paused"),
            ("receiveQueue", "wsrep_local_recv_queue"),
            ("localState", "wsrep_local_state"),
            ("lastCommitted", "wsrep_last_committed"),
        ] {
            if let Some(value) = self.values.get(name) {
                seen.readings.insert(reading.to_owned(), value.clone());
            }
        }
        seen
    }

    /// Whether this member has paused the cluster with flow control.
    pub fn pauses_others(&self) -> bool {
        // A member learns of its own isolation only when it has applied the writes before it.
        let is_isolated = || QuarantineReport::current().is_some_and(|report| report.isolated);
        self.primary && self.value("wsrep_flow_control_requested") == "true" && !is_isolated()
    }

    /// Whether this member is in the middle of sending one large write set, and all members are receiving it.
    pub fn has_sent_fragments_since(&self, earlier: &Self) -> bool {
        // The last field counts this member's messages that all members have received. Galera resets it every minute.
        let delivered = |it: &Self| it.value("wsrep_evs_repl_latency").rsplit('/').next()?.parse::<u64>().ok();
        let messages = delivered(self).zip(delivered(earlier)).map_or(0, |(now, before)| now.saturating_sub(before));
        messages >= MIN_FRAGMENTS && self.number("wsrep_replicated") == earlier.number("wsrep_replicated")
    }

    pub fn standing(&self) -> Standing {
        if self.primary && self.membership == Membership::Synced {
            Standing::Synced { votes: self.size, arbitrators: self.arbitrators() }
        } else if self.primary || self.catching_up() {
            Standing::Transferring
        } else if self.value("wsrep_cluster_status") == "non-Primary" && self.size > 0 {
            Standing::NonPrimary
        } else {
            Standing::Unknown
        }
    }

    /// The addresses of the primary component's members; empty outside of one.
    pub fn view(&self) -> Vec<String> {
        let is_member = self.primary && !self.incoming.is_empty();
        self.incoming.split(',').filter(|_| is_member).map(|address| address.trim().to_owned()).collect()
    }

    /// The votes without data. An arbitrator has an empty entry in the list of addresses.
    pub fn arbitrators(&self) -> usize {
        if self.incoming.is_empty() { 0 } else { self.incoming.split(',').filter(|e| e.trim().is_empty()).count() }
    }

    /// Whether the member left the cluster because it lost an inconsistency vote.
    pub fn is_inconsistent(&self) -> bool {
        self.value("wsrep_local_state_comment") == "Inconsistent"
    }

    /// Whether it is receiving a state transfer. Meanwhile it reports non-primary, whatever the state of its component
    /// is.
    pub(super) fn catching_up(&self) -> bool {
        self.value("wsrep_local_state") == "1" && self.value("wsrep_local_state_comment").ends_with("State Transfer")
    }

    /// Whether it applies missed write sets: those of an incremental transfer, or those queued during any transfer.
    pub(super) fn is_joining(&self) -> bool {
        self.catching_up() || self.primary && matches!(self.value("wsrep_local_state"), "1" | "3")
    }

    /// A status variable that is a whole number, such as `wsrep_cluster_conf_id`.
    pub fn number(&self, name: &str) -> Option<u64> {
        self.values.get(name)?.parse().ok()
    }

    pub(crate) fn value(&self, name: &str) -> &str {
        self.values.get(name).map_or("", String::as_str)
    }
}

/// The probe result for an unresponsive server. Prefers the recovery daemon's note, which is more informative.
pub fn silent(trouble: &SessionError, is_starting: bool) -> ProbeResult {
    ProbeResult::bad(
        recovery::blocked_note().unwrap_or_else(|| if is_starting { starting_note() } else { trouble.note() }),
    )
}

pub fn member(members: usize) -> ProbeResult {
    let mut session = match Session::open(LIMIT) {
        Ok(session) => session,
        Err(trouble) => {
            let is_starting = || unit::state(UNIT).is_ok_and(|state| state == "activating");
            let explained = || recovery::blocked_note().or_else(not_started).map(ProbeResult::bad);
            let transfer = preserve::transfer_obstacle().map(ProbeResult::bad).or_else(transfer::receiving_sst);
            return transfer.or_else(explained).unwrap_or_else(|| silent(&trouble, is_starting()));
        }
    };
    match Status::read(&mut session) {
        Err(trouble) => silent(&trouble, false),
        Ok(status) => {
            let mut seen = transfer::report(status.judge(members), &status);
            if status.full {
                // The disk probe reports this in more detail.
                seen.note = None;
            }
            if let Some(note) = hindrance::holds_all_up(&status, &mut session) {
                seen = ProbeResult { note: Some(note), ..seen.reading(BLOCKS_CLUSTER, "yes") };
            } else if let Some(blocker) = seen.ok.then(|| Blocker::find(&mut session)).flatten() {
                seen.note = Some(blocker.note);
                seen = if blocker.blocks_cluster { seen.reading(BLOCKS_CLUSTER, "yes") } else { seen };
            }
            // Only readings: the member is healthy even before the table exists.
            if let Ok(Some(row)) = writer::read(&mut session) {
                seen =
                    seen.reading("writer", row.host).reading("writerEpoch", row.epoch).reading("writerBeat", row.beat);
            }
            seen
        }
    }
}

/// The member's position: from the server if it responds, or else from its files. Root only.
///
/// If the member exited without saving its position, a recovery run finds it. That run writes only what the next start
/// would write too. It happens only if the unit is stopped and no server uses the data.
pub fn position() -> GaleraPosition {
    if let Ok(status) = Session::open(LIMIT).and_then(|mut session| Status::read(&mut session)) {
        return GaleraPosition {
            running: true,
            unit_active: true,
            primary: status.primary,
            cluster_size: status.size,
            uuid: Some(status.value("wsrep_cluster_state_uuid").to_owned()).filter(|u| is_uuid(u)),
            seqno: status.value("wsrep_last_committed").parse().ok().filter(|s| *s >= 0),
            initialised: true,
            local_state: Some(net::sanitize_line(status.value("wsrep_local_state_comment"))),
            ..GaleraPosition::default()
        };
    }
    let unit_state = || unit::state(UNIT).unwrap_or_default();
    let mut state = unit_state();
    let data = Path::new(DATA);
    let Saved { mut uuid, mut seqno, given_up } = saved();
    let initialised = data.join("mysql").is_dir();
    // A crash while the position was being saved may have lost the cluster UUID too.
    let needs_recovery = !given_up && seqno.is_none() && (uuid.is_some() || formed());
    if needs_recovery && initialised && is_stopped(&state) {
        let held = || held_position(recovery::held(), uuid.as_deref());
        let recovered = held().or_else(|| {
            PositionLock::of_host().while_stopped(|| is_stopped(&unit_state()), || held().or_else(recover))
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

/// The position that the recovery daemon found when it stopped the member, unless the data is now another cluster's.
fn held_position(held: Option<GaleraPosition>, saved_uuid: Option<&str>) -> Option<(String, i64)> {
    let held = held?;
    held.uuid.filter(|uuid| saved_uuid.is_none_or(|saved| saved == uuid)).zip(held.seqno)
}

/// A starting server has its data open, so no recovery run is possible. Its unit made one, and passed it the result.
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

/// The member's saved state (`grastate.dat`).
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Saved {
    pub uuid: Option<String>,
    /// `None` while the member runs, or when it crashed.
    pub seqno: Option<i64>,
    /// Galera has cleared the cluster UUID. It does so before it requests a state transfer, and when it finds that the
    /// member's data differs from the others'.
    pub given_up: bool,
}

pub(crate) fn saved() -> Saved {
    read_saved(&fs::read_to_string(Path::new(DATA).join("grastate.dat")).unwrap_or_default())
}

pub(crate) fn is_uuid(text: &str) -> bool {
    text.len() == NO_UUID.len() && text != NO_UUID
}

fn read_saved(grastate: &str) -> Saved {
    let value = |name: &str| grastate.lines().filter_map(|l| l.split_once(':')).find(|(n, _)| n.trim() == name);
    let uuid = value("uuid").map(|(_, v)| v.trim().to_owned());
    let given_up = uuid.as_deref() == Some(NO_UUID);
    let uuid = uuid.filter(|u| is_uuid(u));
    // A sequence number is meaningless without a cluster UUID.
    let seqno = value("seqno").filter(|_| uuid.is_some());
    Saved { uuid, seqno: seqno.and_then(|(_, v)| v.trim().parse().ok()).filter(|s| *s >= 0), given_up }
}

fn recover() -> Option<(String, i64)> {
    if neighbours::data_in_use() {
        return None;
    }
    let arguments = ["--user=mysql", "--wsrep-recover", "--disable-log-error"];
    let output = command::run("/usr/sbin/mariadbd", &arguments, RECOVERY_TIMEOUT).ok()?;
    recovered(&output.stderr).or_else(|| recovered(&output.stdout))
}

/// Parses the last position that a recovery run printed: `WSREP: Recovered position: <uuid>:<seqno>`.
fn recovered(log: &str) -> Option<(String, i64)> {
    let (_, position) = log.rsplit_once("Recovered position:")?;
    parse_position(position)
}

fn parse_position(position: &str) -> Option<(String, i64)> {
    // A GTID position may follow after a comma.
    let (uuid, seqno) = position.split_whitespace().next()?.split(',').next()?.split_once(':')?;
    let seqno = seqno.parse().ok().filter(|s: &i64| *s >= 0)?;
    is_uuid(uuid).then(|| (uuid.to_owned(), seqno))
}

#[cfg(test)]
mod tests {
    use super::*;

    const UUID: &str = "e7a0a1f0-0000-11ef-8000-000000000001";

    fn status(pairs: &[(&str, &str)]) -> Status {
        let mut values: BTreeMap<String, String> = [
            ("wsrep_ready", "ON"),
            ("wsrep_cluster_status", "Primary"),
            ("wsrep_local_state", "4"),
            ("wsrep_local_state_comment", "Synced"),
            ("wsrep_cluster_size", "3"),
        ]
        .map(|(n, v)| (n.to_owned(), v.to_owned()))
        .into();
        values.extend(pairs.iter().map(|(n, v)| ((*n).to_owned(), (*v).to_owned())));
        Status::new(values)
    }

    #[test]
    fn a_member_is_healthy_if_it_is_ready_primary_and_synced() {
        let judge = |pairs: &[(&str, &str)]| {
            let seen = status(pairs).judge(3);
            (seen.ok, seen.note.map(|n| n.to_string()).unwrap_or_default())
        };
        assert_eq!(judge(&[]), (true, String::new()));
        assert_eq!(judge(&[("wsrep_cluster_status", "non-Primary")]), (false, "galera-not-primary".into()));
        assert_eq!(
            judge(&[("wsrep_local_state", "1"), ("wsrep_local_state_comment", "Joining")]),
            (false, "galera-joining state=Joining".into())
        );
        let evicted = [("wsrep_cluster_status", "Disconnected"), ("wsrep_local_state_comment", "Inconsistent")];
        assert_eq!(judge(&evicted), (false, "galera-inconsistent".into()));
        let transfer = ("wsrep_local_state_comment", "Joining: receiving State Transfer");
        assert_eq!(
            judge(&[("wsrep_cluster_status", "non-Primary"), ("wsrep_local_state", "1"), transfer]),
            (false, format!("galera-joining state={}", transfer.1))
        );
        assert_eq!(judge(&[("wsrep_ready", "OFF")]), (false, "galera-not-ready".into()));
        assert_eq!(judge(&[("wsrep_local_state", "2")]), (true, "galera-donor".into()));
        assert_eq!(judge(&[("wsrep_cluster_size", "2")]), (true, "galera-cluster-small members=3 size=2".into()));
        let four = [("wsrep_cluster_size", "4"), ("wsrep_incoming_addresses", "a,b,c,d")];
        assert_eq!(judge(&four), (true, "galera-cluster-large addresses=a, b, c, d members=3 size=4".into()));
        assert!(!Status::new(BTreeMap::new()).judge(3).ok);
        let full = Status { full: true, ..status(&[]) }.judge(3);
        assert_eq!((full.ok, full.note.unwrap().to_string()), (false, "galera-disk-full path=/var/lib/mysql".into()));
    }

    #[test]
    fn messages_without_a_complete_write_set_are_fragments() {
        let at = |(messages, sets)| {
            status(&[
                ("wsrep_evs_repl_latency", &format!("0.001/0.002/0.1/3e-05/{messages}")),
                ("wsrep_replicated", sets),
            ])
        };
        let sends = |later| at(later).has_sent_fragments_since(&at((40, "7")));
        assert_eq!([(90, "7"), (90, "57"), (41, "7"), (5, "7")].map(sends), [true, false, false, false]);
    }

    #[test]
    fn a_vote_without_data_is_counted() {
        let arbitrators = |incoming| status(&[("wsrep_incoming_addresses", incoming)]).arbitrators();
        assert_eq!(["", "10.0.0.1:3306", ",10.0.0.1:3306", "10.0.0.1:3306,,"].map(arbitrators), [0, 0, 1, 2]);
    }

    #[test]
    fn the_saved_position_is_read_as_galera_writes_it() {
        let file = |uuid: &str, seqno: &str| {
            read_saved(&format!(
                "# GALERA saved state\nversion: 2.1\nuuid:    {uuid}\nseqno:   {seqno}\nsafe_to_bootstrap: 0\n"
            ))
        };
        let member = |seqno| Saved { uuid: Some(UUID.to_owned()), seqno, given_up: false };
        assert_eq!(file(UUID, "42"), member(Some(42)));
        assert_eq!(file(UUID, "-1"), member(None));
        // Galera writes the zero UUID before it requests a state transfer. A truncated file has no information.
        let given_up = || Saved { given_up: true, ..Saved::default() };
        assert_eq!([file(NO_UUID, "-1"), file(NO_UUID, "7")], [given_up(), given_up()]);
        assert_eq!(
            [read_saved(""), read_saved("# GALERA saved state\nuuid:  e7a0")],
            [Saved::default(), Saved::default()]
        );
    }

    #[test]
    fn a_waiting_server_has_its_recovered_position_on_its_command_line() {
        for (arguments, expected) in [
            (format!("--wsrep_start_position={UUID}:41"), Some(41)),
            (format!("--wsrep-sst-donor=a,\0--wsrep-start-position={UUID}:41,0-1-7"), Some(41)),
            (format!("--wsrep_start_position={NO_UUID}:-1"), None),
            (String::new(), None),
        ] {
            assert_eq!(start_position(&format!("/usr/sbin/mariadbd\0{arguments}\0")), expected, "{arguments}");
        }
    }

    #[test]
    fn a_held_member_needs_no_second_recovery_run() {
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
    fn the_last_recovered_position_counts() {
        let log = format!(
            "x [Note] WSREP: Recovered position: {UUID}:7\ny [Note] WSREP: Recovered position: {UUID}:9,0-1-2\nend\n"
        );
        assert_eq!(recovered(&log), Some((UUID.to_owned(), 9)));
        assert_eq!(recovered(&format!("WSREP: Recovered position: {NO_UUID}:-1\n")), None);
        assert_eq!(recovered("[ERROR] cannot lock"), None);
    }
}

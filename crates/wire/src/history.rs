//! The records of the cluster's history, their stored form, and the requests that read and add them.
//!
//! A record is one line of JSON that begins with its own checksum. The checksum is also its identity, so a history is a
//! set of lines: two copies merge by union, and a damaged line is simply missing.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use xxhash_rust::xxh64::xxh64;

use crate::Note;

/// The agent's directory, with one file of records per day and its own state.
pub const DIRECTORY: &str = "/var/lib/quorate/history";
/// The records that root writes, and that the agent copies. Root never writes to the agent's directory.
pub const INBOX: &str = "/var/lib/quorate/history-inbox";
/// Exists on recorders: the hosts that observe the whole cluster and record its state.
pub const RECORDER_CONFIGURATION: &str = "/var/lib/quorate/recorder.json";
pub const DAY_MS: i64 = 86_400_000;
/// Longer lines are neither written nor read.
pub const MAX_LINE_BYTES: usize = 64 * 1024;

/// The number of the UTC day, counted from 1970.
pub fn day_of(at_ms: i64) -> i64 {
    at_ms.div_euclid(DAY_MS)
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Record {
    /// Unix milliseconds on the cluster's clock. This field must come first: see [`Line::parse`].
    pub at_ms: i64,
    /// The host that wrote the record.
    pub host: String,
    pub event: Event,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum Event {
    View(Box<View>),
    Booted,
    MemberFailed {
        component: String,
        reason: Option<Note>,
    },
    MemberRecovered {
        component: String,
        down_ms: i64,
    },
    /// A role is `writer`, `vip-ENDPOINT`, `service-NAME` or a component that has a leader.
    RoleAcquired(String),
    RoleReleased(String),
    /// Repeated daily, so that a reader of one day knows from where a role has moved.
    RoleHeld(String),
    /// This host's database has committed a heartbeat, for the first time or after an interruption.
    CommitsStarted,
    /// The record's time is that of the last committed heartbeat. Clients could write for about `after_ms` more.
    CommitsStopped {
        reason: StopReason,
        after_ms: i64,
    },
    /// Why commits are waiting, such as a session that holds a lock.
    WritesBlocked(Note),
    ActionStarted(Action),
    ActionEnded {
        action: Action,
        outcome: Outcome,
    },
    /// `quorate exec`, whose result is not known.
    Exec(Action),
    Notice {
        topic: Topic,
        component: Option<String>,
        note: Note,
    },
}

/// Why a writer's heartbeats have stopped.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum StopReason {
    /// The agent was running. Commits were waiting or failing, or the host lost the role.
    Stalled,
    AgentDown,
    HostDown,
}

/// One recorder's observation of the cluster, valid from the time of the record until its next view.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct View {
    pub origin: ViewReason,
    /// Capabilities, and services as `CAPABILITY/NAME`. One that has never worked is in neither list.
    pub up: BTreeSet<String>,
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub down: BTreeSet<String>,
    /// The hosts whose state is not `Reachable`.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub hosts: BTreeMap<String, HostState>,
    /// When the hosts that are `Removed` left the configuration. A recorder may notice that only after its restart.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub removed_ms: Option<i64>,
    /// The members that are receiving data, as component and host.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub healing: BTreeSet<(String, String)>,
    /// The hosts in maintenance, without those that are only drained.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub maintenance: BTreeSet<String>,
}

/// Why a view was recorded.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum ViewReason {
    #[default]
    Change,
    /// The first view of a day, so that each day can be read by itself.
    Daily,
    /// The recorder has resumed observing. Its previous view ended at this time, if that is known.
    Resumed { previous_until_ms: Option<i64> },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum HostState {
    Reachable,
    Unreachable,
    /// The host is on the network, but its agent does not answer.
    Unresponsive,
    /// It is being added, and has not answered yet.
    Joining,
    Removed,
}

/// An operator's command.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Action {
    /// The same in all records of one command.
    pub id: String,
    /// `USER@MACHINE`, as the operator's machine states it.
    pub operator: String,
    /// The SSH client's address, as the host sees it.
    pub address: Option<String>,
    pub command: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Outcome {
    Succeeded,
    /// The command completed, and left the cluster degraded (or `Down`).
    Degraded,
    Down,
    Failed,
    Interrupted,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Topic {
    Backup,
    Alert,
    /// A fault that a drill injects.
    Fault,
    /// An automatic repair.
    Repair,
}

const LINE_PREFIX: &str = "{\"id\":\"";
const ID_DIGITS: usize = 16;

impl Record {
    /// The stored form, without the line break. `None` if it is too long.
    pub fn to_line(&self) -> Option<String> {
        let json = serde_json::to_string(self).ok()?;
        let fields = json.strip_prefix('{')?;
        Some(format!("{LINE_PREFIX}{:016x}\",{fields}", checksum(fields.as_bytes())))
            .filter(|line| line.len() < MAX_LINE_BYTES)
    }
}

/// A stored record whose checksum is correct. Its event type may be unknown to this release.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Line<'a> {
    pub id: u64,
    pub at_ms: i64,
    pub text: &'a str,
}

impl<'a> Line<'a> {
    pub fn parse(text: &'a str) -> Option<Self> {
        let (id, rest) = text.strip_prefix(LINE_PREFIX)?.split_at_checked(ID_DIGITS)?;
        let (id, fields) = (u64::from_str_radix(id, 16).ok()?, rest.strip_prefix("\",")?);
        let at_ms = fields.strip_prefix("\"atMs\":")?.split_once(',')?.0.parse().ok()?;
        // Later arithmetic on times cannot overflow.
        let plausible = (0..1 << 47).contains(&at_ms);
        (plausible && checksum(fields.as_bytes()) == id).then_some(Self { id, at_ms, text })
    }
}

/// Detects corruption, but not forgery.
pub fn checksum(bytes: &[u8]) -> u64 {
    xxh64(bytes, 0)
}

/// A summary of a set of lines that does not depend on their order.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub struct Digest {
    pub count: u64,
    pub sum: u64,
}

impl Digest {
    pub fn add(&mut self, id: u64) {
        self.count += 1;
        self.sum = self.sum.wrapping_add(id);
    }
}

/// The recorder's progress, which the agent rewrites every second.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct RecorderProgress {
    /// The time up to which its latest view is valid.
    pub observed_until_ms: Option<i64>,
    /// Cluster time minus this host's clock.
    pub correction_ms: i64,
    /// Only on the database writer.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub heartbeat: Option<Heartbeat>,
}

/// The writer's latest committed heartbeat.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Heartbeat {
    pub at_ms: i64,
    /// How long clients can still write after this heartbeat without the agent.
    pub grace_ms: i64,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum HistoryRequest {
    Index {
        first_day: i64,
    },
    Read {
        days: Vec<i64>,
    },
    Append(Event),
    /// The content of [`RECORDER_CONFIGURATION`], or `None` if this host is no recorder.
    Configure {
        token: u64,
        text: Option<String>,
    },
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum HistoryReply {
    Index(Index),
    /// The lines of each requested day, compressed with zstd, in Base64.
    Days(Vec<String>),
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Index {
    pub days: BTreeMap<i64, Digest>,
    pub damaged_lines: u64,
    pub observed_until_ms: Option<i64>,
    /// Cluster time.
    pub now_ms: i64,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_record_format_is_stable_and_corruption_is_detected() {
        let record = Record { at_ms: 1234, host: "node1".into(), event: Event::RoleAcquired("writer".into()) };
        let line = record.to_line().unwrap();
        let fields = r#""atMs":1234,"host":"node1","event":{"roleAcquired":"writer"}}"#;
        assert_eq!(line, format!(r#"{{"id":"{:016x}",{fields}"#, xxh64(fields.as_bytes(), 0)));
        assert_eq!(Line::parse(&line).unwrap().at_ms, 1234);
        assert_eq!(serde_json::from_str::<Record>(&line).unwrap(), record);
        for offset in 0..line.len() {
            assert_eq!(Line::parse(&line[..offset]), None);
            assert_eq!(Line::parse(&format!("{}é{}", &line[..offset], &line[offset + 1..])), None);
        }
        assert_eq!(Record { host: "x".repeat(MAX_LINE_BYTES), ..record }.to_line(), None);
    }
}

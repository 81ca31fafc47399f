//! Reading a host's systemd journal, one bounded page at a time.

use serde::{Deserialize, Serialize};

/// The maximum number of entries in a page.
pub const PAGE_ENTRIES: usize = 2000;
/// A page ends with the entry that reaches this size.
pub const PAGE_BYTES: usize = 1 << 20;
/// A longer message is truncated, and ends with `…`.
pub const MESSAGE_BYTES: usize = 16 << 10;
/// After this time, the host returns the entries that it has read.
pub const PAGE_SECONDS: u64 = 8;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct LogRequest {
    /// An empty list selects no entries.
    pub units: Vec<String>,
    /// Inclusive bounds in Unix milliseconds, by the host's clock.
    pub since_ms: Option<i64>,
    pub until_ms: Option<i64>,
    pub search: Search,
    pub direction: Direction,
    /// Continue after this entry, in that direction.
    pub cursor: Option<String>,
    pub limit: usize,
}

/// Selects entries on the host, before any limit applies. The default selects all.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Search {
    /// The message contains this text, ignoring case.
    pub text: Option<String>,
    /// The syslog level is this one or a more severe one.
    pub priority: Option<u8>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Direction {
    OldestFirst,
    NewestFirst,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct LogPage {
    /// In the requested direction.
    pub entries: Vec<LogEntry>,
    /// The cursor of the first entry that was examined, even if it was not selected.
    pub first: Option<String>,
    /// The cursor for the next page. `None` if the position has not changed.
    pub next: Option<String>,
    /// The time of the entry at `next`.
    pub reached_ms: Option<i64>,
    /// Whether a limit ended the page before the end of the period.
    pub more: bool,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct LogEntry {
    /// Unix milliseconds by the host's clock.
    pub at_ms: i64,
    pub unit: String,
    pub pid: Option<u32>,
    /// The syslog level, from 0 (emergency) to 7 (debug).
    pub priority: Option<u8>,
    /// Untrusted text; see [`crate::text::printable`].
    pub message: String,
}

impl LogEntry {
    /// Its approximate size as a line of text.
    pub fn size(&self) -> usize {
        self.message.len() + self.unit.len() + 40
    }
}

//! The state of an import, as the CLI shows it.

use std::fmt;

use serde::{Deserialize, Serialize};

use super::TableId;
use crate::Note;

/// Reading key: the source address or dump name of an unfinished import.
pub const UNFINISHED: &str = "importUnfinished";

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Phase {
    /// The staged data is incomplete, or is being brought up to date.
    #[default]
    Copying,
    /// The staged data is complete and verified, and waits for the cutover.
    Following,
    /// The cutover compares all tables while the source still accepts writes.
    Verifying,
    /// Writes on the source are stopped.
    CuttingOver,
    /// The staged data gets its final names. From here on, the import can only be completed.
    Publishing,
    Done,
    Aborting,
    Aborted,
}

impl Phase {
    pub fn is_finished(self) -> bool {
        matches!(self, Self::Done | Self::Aborted)
    }
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Status {
    pub id: String,
    /// `HOST:PORT`, or the name of the dump.
    pub source: String,
    pub is_dump: bool,
    pub schemas: Vec<String>,
    pub phase: Phase,
    /// The worker has not yet finished the last command. A failed command sets `error`.
    pub has_order: bool,
    /// The host of the worker, and the seconds since its last heartbeat.
    pub worker: Option<(String, u64)>,
    pub progress: Progress,
    /// The point in the source's binary log that the staged data has reached.
    pub position: Option<Position>,
    /// The tables that are updated at cutover, because their changes cannot be followed. Sorted.
    pub deferred: Vec<TableId>,
    /// The expected pause at cutover, from the measured comparison speed.
    pub downtime_seconds: Option<u64>,
    /// The last check's findings about accounts that cannot log in after the cutover.
    pub login_warnings: Vec<Note>,
    /// Whether this import has stopped writes on the source.
    pub is_source_stopped: bool,
    /// The last failure. The worker keeps trying unless `has_failed`.
    pub error: Option<Note>,
    /// `error` is only the reason why the last cutover was cancelled. The worker follows the source again.
    pub is_cutover_cancelled: bool,
    /// The worker waits for `WorkerCommand::Retry` or `WorkerCommand::Abort`.
    pub has_failed: bool,
    pub outcome: Outcome,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Stage {
    #[default]
    Definitions,
    /// Copying or comparing rows.
    Rows,
    /// Applying the source's binary log.
    Log,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Progress {
    pub stage: Stage,
    pub bytes: u64,
    /// An estimate.
    pub total_bytes: u64,
    pub tables: u64,
    pub total_tables: u64,
    /// In `Stage::Log`, the seconds since the staged data was last up to date.
    pub lag_seconds: Option<u64>,
}

/// The result of an import. It is complete only in `Phase::Done`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Outcome {
    /// As counted by the last comparison of all tables, or by the load of a dump.
    pub tables: u64,
    pub rows: u64,
    /// From stopping writes on the source until the cluster served the data.
    pub pause_ms: Option<u64>,
    /// The SQL that lets the source accept writes again.
    pub resume_source: Option<String>,
    /// Remarks for the operator, such as the schemas that keep replaced data.
    pub notes: Vec<Note>,
}

/// A position in the source's binary log.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Position {
    pub file: String,
    pub offset: u64,
}

impl Position {
    pub fn has_reached(&self, other: &Self) -> bool {
        // File numbers have at least six digits.
        (self.file.len(), &self.file, self.offset) >= (other.file.len(), &other.file, other.offset)
    }
}

impl fmt::Display for Position {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}:{}", self.file, self.offset)
    }
}

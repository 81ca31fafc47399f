//! Importing another server's data, or a dump, into the cluster's database.

mod catalog;
mod dump;
mod status;

use std::net::IpAddr;

pub use catalog::{Account, Catalog, Flavor, Object, ObjectKind, Schema, SourceServer, Table, TableId, Upstream};
pub use dump::{Batch, DumpRequest, InsertHead, OnDuplicate};
use serde::{Deserialize, Serialize};
pub use status::{Outcome, Phase, Position, Progress, Stage, Status, UNFINISHED};

use super::external::ExternalServer;
use crate::Note;

/// The name prefix of the schemas that hold an import's tables until they are published.
pub const STAGING_PREFIX: &str = "quorate_import_";

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum ImportRequest {
    /// Read-only. Any database host answers, from its own copy of the import's record.
    Status,
    /// Read-only; for the writer. Answered with [`ImportReply::Checked`].
    Check { origin: Origin, options: Options },
    /// For the writer: creates the record of a new import. Answered with its status.
    Begin { origin: Origin, options: Options },
    /// For every database host, after `Begin`: stores the source's credentials and starts the worker.
    StartWorker { id: String, source: Option<ExternalServer> },
    /// For the writer, after `Begin`: loads the rows of a dump.
    Dump(DumpRequest),
    /// For the writer: instructs the worker. Answered with the status.
    Order { id: String, order: WorkerCommand },
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum ImportReply {
    /// `status` is the current or the last import, if there is one. `is_writer`: this host accepts the other requests.
    Status {
        status: Option<Box<Status>>,
        is_writer: bool,
    },
    Checked(Box<Check>),
    Accepted,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum Origin {
    Server(ExternalServer),
    /// The CLI has read the whole file, and sends its rows afterwards.
    Dump {
        name: String,
        catalog: Box<Catalog>,
    },
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Options {
    /// Empty selects all application schemas.
    pub schemas: Vec<String>,
    /// Allows replacing schemas that have contents.
    pub replace: bool,
    /// Imports a one-time snapshot of a server, without following its binary log or stopping its writes.
    pub once: bool,
    pub skip_accounts: bool,
    /// The accounts of the cluster file, which keep their passwords and privileges.
    pub declared_accounts: Vec<String>,
    /// The addresses that the server sees instead of its clients'. Empty if clients connect directly.
    pub proxy_addresses: Vec<IpAddr>,
    /// Parallel connections for copying and comparing; zero chooses by the number of CPUs.
    pub jobs: usize,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum WorkerCommand {
    /// Stops writes on the source, catches up, verifies and publishes. With `verify_all`, every table is compared once more
    /// while writes are stopped.
    Cutover { verify_all: bool },
    /// Compares all tables while the source accepts writes, so that a `ManualCutover` need not.
    Verify,
    /// A cutover after the operator has stopped the writes. It changes nothing on the source, and fails if they continue.
    ManualCutover { verify_all: bool },
    /// Publishes the staged data without the source: a completely loaded dump, or the copy of a lost server.
    Publish,
    /// Continues a failed import.
    Retry,
    /// Removes the staged data, and lets the source accept writes again if a cutover had stopped them.
    Abort,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Severity {
    /// The import is refused.
    Error,
    /// Something behaves differently afterwards, or is not imported.
    Warning,
    /// A definition is converted without changing any row.
    Conversion,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Finding {
    pub severity: Severity,
    pub note: Note,
}

/// The result of the check that precedes every import.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct Check {
    /// The source's version, if it is known.
    pub version: Option<String>,
    pub schemas: Vec<String>,
    pub tables: usize,
    /// Views, routines, triggers and events.
    pub objects: usize,
    pub accounts: usize,
    /// The estimated size of the rows.
    pub bytes: u64,
    /// Whether the source's binary log can be followed. If not, a finding gives the reason.
    pub follows: bool,
    /// The tables that are brought up to date while writes are stopped, because their changes cannot be followed.
    pub deferred: Vec<TableId>,
    /// The estimated pause at cutover; `None` if there is no cutover.
    pub downtime_seconds: Option<u64>,
    /// Ordered by severity.
    pub findings: Vec<Finding>,
}

impl Check {
    pub fn has_errors(&self) -> bool {
        self.findings.iter().any(|finding| finding.severity == Severity::Error)
    }
}

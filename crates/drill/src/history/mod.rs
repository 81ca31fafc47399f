//! The record of every client operation, with its outcome and its start and end times. The workload writes it, the
//! checker verifies it, and the report draws it. It is saved as JSON lines, so that a verdict can be verified later.
//!
//! All times are microseconds of one monotonic clock, since the workload's start.

mod jsonl;

use components::Capability;
use serde::{Deserialize, Serialize};

pub use jsonl::LoadError;

/// All operations of all clients of one workload.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct History {
    /// The drill's name, which is part of the name of everything that the workload creates in the cluster.
    pub drill: String,
    /// Operations refer to their client by its index in this list.
    pub clients: Vec<Client>,
    /// Sorted by end time.
    pub operations: Vec<Operation>,
    /// The drill's actions, in chronological order.
    pub marks: Vec<Mark>,
    /// How long the workload ran; for a snapshot, up to now.
    pub ended: u64,
}

/// A client of one capability.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Client {
    /// Such as `session-1`; unique in the history.
    pub name: String,
    pub capability: Capability,
    pub kind: ClientKind,
    /// The only host that it connects to, or `None` if it uses the capability's stable endpoint, as applications do.
    /// Only the latter measure availability.
    pub member: Option<String>,
    /// Microseconds between operations, unless it is waiting for a response.
    pub interval: u64,
    /// The timeout of an operation, in microseconds.
    #[serde(rename = "patience")]
    pub timeout: u64,
}

/// A client's access pattern. Outages are reported per kind, because a failover affects persistent connections
/// differently from new ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum ClientKind {
    /// Writes sequentially over a persistent connection.
    Write,
    /// Writes each value over a new connection.
    WriteAnew,
    Read,
    /// Requests a page, over a new connection each time.
    Http,
    /// Opens a connection and closes it.
    Connect,
}

impl ClientKind {
    /// The kind of client that measures the capability's availability.
    ///
    /// The database is not measured over a persistent connection. Such a client notices the loss of its server only
    /// when it times out, so its outages reflect the client as much as the cluster.
    pub fn for_capability(capability: Capability) -> Self {
        match capability {
            Capability::Database => Self::WriteAnew,
            Capability::Coordination => Self::Write,
            _ => Self::Http,
        }
    }
}

/// A unique value. It is never sent twice, even if the outcome of its write is unknown.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(from = "(u16, u64)", into = "(u16, u64)")]
pub struct Value {
    /// The client that writes it.
    pub writer: u16,
    /// Starts at 1 and increases with each write of the writer.
    pub sequence: u64,
}

impl From<(u16, u64)> for Value {
    fn from((writer, sequence): (u16, u64)) -> Self {
        Self { writer, sequence }
    }
}

impl From<Value> for (u16, u64) {
    fn from(value: Value) -> Self {
        (value.writer, value.sequence)
    }
}

/// One request of a client.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Operation {
    #[serde(rename = "c")]
    pub client: u16,
    #[serde(rename = "s")]
    pub sent: u64,
    #[serde(rename = "e")]
    pub ended: u64,
    /// How much later than scheduled the clients' machine sent it.
    #[serde(rename = "l", default, skip_serializing_if = "is_zero")]
    pub late: u64,
    #[serde(rename = "a")]
    pub act: OperationKind,
    #[serde(rename = "o")]
    pub outcome: Outcome,
}

/// The request, and for a read its result.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum OperationKind {
    #[serde(rename = "w")]
    Write(Value),
    /// Reads the highest value of each writer in `about`. Writers without a value are absent from `saw`.
    #[serde(rename = "h")]
    Highest { about: Vec<u16>, saw: Vec<Value> },
    /// Counts the occurrences of one value.
    #[serde(rename = "t")]
    Times { value: Value, saw: u64 },
    #[serde(rename = "p")]
    Probe,
}

/// The outcome of an operation, as far as the client knows.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Outcome {
    /// It took effect. `by` is the host that acknowledged it, if known.
    #[serde(rename = "ok")]
    Acknowledged { by: Option<String> },
    /// It had no effect: it never reached a server, or the server rejected it before starting.
    #[serde(rename = "no")]
    Refused(String),
    /// It was sent, and may have taken effect.
    #[serde(rename = "unknown")]
    Unknown(String),
    /// It was skipped because too many operations were in flight. This says nothing about the cluster.
    #[serde(rename = "unsent")]
    Unsent,
}

/// An event during the workload, such as a fault injection.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Mark {
    pub at: u64,
    pub what: String,
}

/// The cluster's data after it has recovered.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FinalState {
    pub copies: Vec<DataCopy>,
}

/// The values in one copy of the data.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DataCopy {
    pub capability: Capability,
    /// The host whose local data was read, or `None` for a read through the stable endpoint.
    pub host: Option<String>,
    /// Each value with its number of occurrences, or the read error.
    pub values: Result<Vec<(Value, u64)>, String>,
}

impl History {
    pub fn client(&self, operation: &Operation) -> Option<&Client> {
        self.clients.get(usize::from(operation.client))
    }

    /// The operations of a capability, with their clients.
    pub fn operations_of(&self, capability: Capability) -> impl Iterator<Item = (&Client, &Operation)> {
        self.operations
            .iter()
            .filter_map(|o| self.client(o).map(|c| (c, o)))
            .filter(move |(c, _)| c.capability == capability)
    }

    /// The operations that measure the capability's availability.
    pub fn availability_probes(&self, capability: Capability) -> impl Iterator<Item = &Operation> {
        let kind = ClientKind::for_capability(capability);
        self.operations_of(capability)
            .filter(move |(c, _)| c.member.is_none() && c.kind == kind)
            .map(|(_, operation)| operation)
    }
}

impl Operation {
    pub fn written_value(&self) -> Option<Value> {
        match self.act {
            OperationKind::Write(value) => Some(value),
            _ => None,
        }
    }

    pub fn succeeded(&self) -> bool {
        matches!(self.outcome, Outcome::Acknowledged { .. })
    }

    pub fn acknowledged_by(&self) -> Option<&str> {
        match &self.outcome {
            Outcome::Acknowledged { by } => by.as_deref(),
            _ => None,
        }
    }

    /// Whether it was refused or has an unknown outcome.
    pub fn failed(&self) -> bool {
        matches!(self.outcome, Outcome::Refused(_) | Outcome::Unknown(_))
    }
}

#[allow(clippy::trivially_copy_pass_by_ref)] // the signature that serde asks for
fn is_zero(number: &u64) -> bool {
    *number == 0
}

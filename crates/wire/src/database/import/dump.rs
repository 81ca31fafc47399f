//! The requests that send a dump's rows from the CLI to the writer.

use serde::{Deserialize, Serialize};

use super::TableId;

/// One connection loads one dump. Each request is answered with `Accepted`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum DumpRequest {
    /// Takes the import's lease, and creates the staged tables.
    Open { id: String },
    /// Keeps the lease, and is answered only when the load has ended. The lease is released if the import is aborted or
    /// the connection is lost.
    Hold,
    /// The next bytes of a batch that is too large for one request.
    Part {
        number: u64,
        #[serde(skip)]
        data: Vec<u8>,
    },
    /// Inserts a batch, whose values continue the parts with the same number. Several may be in progress.
    Insert { number: u64, batch: Box<Batch> },
    /// Compares the staged tables with these row counts, records the load as complete, and releases the lease.
    Close { rows: Vec<(TableId, u64)> },
}

impl DumpRequest {
    /// The bytes that follow the request's JSON in its frame.
    pub(crate) fn payload(&mut self) -> Option<&mut Vec<u8>> {
        match self {
            Self::Part { data, .. } => Some(data),
            Self::Insert { batch, .. } => Some(&mut batch.values),
            Self::Open { .. } | Self::Hold | Self::Close { .. } => None,
        }
    }
}

/// Rows of one table, which are inserted in one transaction.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Batch {
    pub head: InsertHead,
    /// The line of the first row in the dump.
    pub line: u64,
    pub rows: u64,
    /// The number of empty `ENUM` values, each of which causes a harmless warning.
    pub empty_enums: u64,
    /// `(…),(…)` in UTF-8, with only literals.
    #[serde(skip)]
    pub values: Vec<u8>,
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct InsertHead {
    pub table: TableId,
    pub columns: Vec<String>,
    /// The columns in which [`Batch::empty_enums`] are counted.
    pub enum_columns: Vec<String>,
    /// The zone of `TIMESTAMP` values; `None` is the server's.
    pub time_zone: Option<String>,
    /// Set for `INSERT IGNORE` and `REPLACE`. Such a batch must be loaded alone, in the order of the file.
    #[serde(default)]
    pub on_duplicate: Option<OnDuplicate>,
}

/// The handling of a row with a duplicate unique key.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct OnDuplicate {
    /// Whether it replaces the earlier row. Otherwise it is skipped.
    pub replaces: bool,
    /// The columns of each key that may have duplicates.
    pub keys: Vec<Vec<String>>,
}

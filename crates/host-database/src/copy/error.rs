//! Why a copy failed. An import and a restore each have their own message for every cause.

use host_system::Error;
use wire::database::import::TableId;

use crate::mariadb::{ServerError, SessionError};

#[derive(Debug)]
pub enum CopyError {
    /// A query on the source failed.
    Source(SessionError),
    /// The table cannot be copied, or its copy differs from the source.
    Table(TableId, TableError),
    /// The target is unavailable, or the copy was cancelled.
    Other(Error),
}

#[derive(Debug, PartialEq, Eq)]
pub enum TableError {
    Rejected(ServerError),
    ColumnsDiffer,
    /// The table's history refers to the source's transaction IDs.
    TransactionHistory,
    /// `warning` is the first warning of the inserts, which may explain the difference.
    ValuesDiffer {
        columns: Vec<String>,
        warning: Option<String>,
    },
    /// The chunks cover `rows` rows, but the source or the target has a different row count.
    RowCountMismatch {
        rows: u64,
        source: u64,
        target: u64,
    },
    /// These indexes disagree with the generated columns that they cover.
    IndexesDiffer(Vec<String>),
}

impl CopyError {
    /// Attributes the error to the table if the target rejected a statement.
    pub(super) fn target(table: &TableId, error: SessionError) -> Self {
        match error {
            SessionError::Refused(why) => Self::Table(table.clone(), TableError::Rejected(why)),
            error => Self::Other(error.into()),
        }
    }

    pub(super) fn source(error: impl Into<SessionError>) -> Self {
        Self::Source(error.into())
    }
}

impl From<Error> for CopyError {
    fn from(error: Error) -> Self {
        Self::Other(error)
    }
}

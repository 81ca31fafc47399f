//! Copies rows from the source into the staged tables, and describes a failure for the import's operator.

use host_database::copy::{self, CopyError, Monitor, Policy, Report, TableError, TablePair};
use host_database::mariadb::{Session, code};
use host_system::Error;
use wire::Note;
use wire::database::import::Stage;

use crate::control::Control;
use crate::source;
use crate::target::Target;

pub(crate) fn synchronize(
    sources: &mut [Session],
    target: &Target,
    tables: &[TablePair],
    control: &Control,
) -> Result<Report, CopyError> {
    control.begin(Stage::Rows, tables.len() as u64, tables.iter().map(|pair| pair.data_bytes).sum());
    copy::synchronize(sources, target, tables, Policy::Strict, control)
}

pub(crate) fn error(error: CopyError) -> Error {
    match error {
        CopyError::Source(cause) => source::error(cause),
        CopyError::Table(table, fault) => Error::Noted(describe(fault).with("table", table)),
        CopyError::Other(error) => error,
    }
}

fn describe(fault: TableError) -> Note {
    match fault {
        TableError::Rejected(why) if why.code == code::DUPLICATE_KEY => {
            Note::new("import-rows-duplicate").with("error", why)
        }
        TableError::Rejected(why) => Note::new("import-rows-refused").with("error", why),
        TableError::ColumnsDiffer => Note::new("import-rows-definition-changed"),
        TableError::TransactionHistory => Note::new("import-rows-transaction-history"),
        TableError::ValuesDiffer { columns, warning } => {
            let columns = if columns.is_empty() { "-".to_owned() } else { columns.join(", ") };
            Note::new("import-rows-mismatch")
                .with("columns", columns)
                .with("warning", warning.as_deref().unwrap_or("-"))
        }
        TableError::RowCountMismatch { rows, source, target } => {
            Note::new("import-rows-uncovered").with("rows", rows).with("source", source).with("target", target)
        }
        TableError::IndexesDiffer(indexes) => Note::new("import-rows-indexes").with("indexes", indexes.join(", ")),
    }
}

impl Monitor for Control {
    fn checkpoint(&self) -> Result<(), Error> {
        self.check_cancelled()
    }

    fn advance(&self, tables: u64, bytes: u64) {
        self.advance(tables, bytes);
    }
}

//! Finds tables whose rows other hosts will lack: Galera replicates only InnoDB, and a restart empties MEMORY tables on
//! one host.

use wire::Note;
use wire::database::import::STAGING_PREFIX;
use wire::query::{self, Output, Query};

use super::server::SYSTEM_SCHEMAS;
use crate::component::{Finding, HostFacts, Severity};

/// The number of tables to list. The query fetches one more, to detect truncation.
const MAX_LISTED: usize = 5;

/// A check for tables of certain storage engines, and its warning.
#[derive(Clone, Copy)]
pub struct TableEngineCheck {
    /// A condition on `information_schema.tables`.
    pub engine_condition: &'static str,
    pub note: fn() -> Note,
}

impl TableEngineCheck {
    pub fn statement(self) -> String {
        format!(
            "SELECT CONCAT(table_schema, '.', table_name) FROM information_schema.tables WHERE table_type = 'BASE TABLE' \
             AND {} AND table_schema NOT IN ('{}') AND INSTR(table_schema, '{STAGING_PREFIX}') <> 1 ORDER BY 1 LIMIT {}",
            self.engine_condition,
            SYSTEM_SCHEMAS.join("', '"),
            MAX_LISTED + 1
        )
    }

    pub fn query(self) -> Query<Output> {
        let command = ["mariadb", "--no-defaults", "--batch", "--skip-column-names", "--execute", &self.statement()];
        query::printed(command.map(str::to_owned).to_vec(), None)
    }

    pub fn finding(self, at: HostFacts<'_>) -> Option<Finding> {
        // The query fails if no server is running yet.
        let output = at.fact(&self.query())?.as_ref().ok()?;
        let note = self.report(output.lines().filter(|l| !l.is_empty()).map(str::to_owned).collect())?;
        Some(Finding { severity: Severity::Warning, note, is_cluster_wide: true })
    }

    /// The note for the result of [`Self::statement`].
    pub fn report(self, mut tables: Vec<String>) -> Option<Note> {
        if tables.len() > MAX_LISTED {
            tables[MAX_LISTED] = "…".to_owned();
        }
        (!tables.is_empty()).then(|| (self.note)().with("tables", tables.join(", ")))
    }
}

//! Tables whose rows other hosts will not have: Galera copies those of InnoDB alone, and a restart empties those in memory,
//! on one host at a time.

use wire::Note;
use wire::database::import::STAGING_PREFIX;
use wire::query::{self, Output, Query};

use super::server::SYSTEM_SCHEMAS;
use crate::component::{At, Finding, Severity};

/// So many are named; one more says that there are more.
const NAMED: usize = 5;

/// The tables of some storage engines, and what to say of them.
#[derive(Clone, Copy)]
pub struct Tables {
    /// A condition on `information_schema.tables`.
    pub engines: &'static str,
    pub note: fn() -> Note,
}

impl Tables {
    pub fn statement(self) -> String {
        format!(
            "SELECT CONCAT(table_schema, '.', table_name) FROM information_schema.tables WHERE table_type = 'BASE TABLE' \
             AND {} AND table_schema NOT IN ('{}') AND INSTR(table_schema, '{STAGING_PREFIX}') <> 1 ORDER BY 1 LIMIT {}",
            self.engines,
            SYSTEM_SCHEMAS.join("', '"),
            NAMED + 1
        )
    }

    pub fn query(self) -> Query<Output> {
        let run = ["mariadb", "--no-defaults", "--batch", "--skip-column-names", "--execute", &self.statement()];
        query::printed(run.map(str::to_owned).to_vec(), None)
    }

    pub fn finding(self, at: At<'_>) -> Option<Finding> {
        // Where no server runs yet, there are none.
        let printed = at.fact(&self.query())?.as_ref().ok()?;
        let note = self.report(printed.lines().filter(|l| !l.is_empty()).map(str::to_owned).collect())?;
        Some(Finding { severity: Severity::Warning, note, of_cluster: true })
    }

    /// The note for the result of [`Self::statement`].
    pub fn report(self, mut tables: Vec<String>) -> Option<Note> {
        if tables.len() > NAMED {
            tables[NAMED] = "…".to_owned();
        }
        (!tables.is_empty()).then(|| (self.note)().with("tables", tables.join(", ")))
    }
}

//! Reads an SQL dump as a stream, and yields its definitions and its rows.
//!
//! The file is untrusted, so none of its statements is passed on as it is. Definitions go into a catalog, rows are
//! reduced to literals and harmless functions of them, and other statements are either known to be irrelevant or
//! refused.

mod assignments;
mod charset;
mod compression;
mod contents;
mod cursor;
mod findings;
mod functions;
mod header_trailer;
mod input;
mod lookalikes;
mod object;
mod reader;
mod sequence;
mod settings;
mod split;
mod statement;
mod syntax;
mod table;
#[cfg(test)]
mod tests;
mod utf16;
mod values;

pub use compression::decompress;
pub use reader::{read, read_with_window};
use wire::Note;
use wire::database::import::{Catalog, Finding, TableId};

/// The part of a dump that is imported.
#[derive(Clone, Debug, Default)]
pub struct Selection {
    /// The schema to use if the dump does not specify one.
    pub default_schema: Option<String>,
    /// Empty selects all application schemas.
    pub schemas: Vec<String>,
    pub skip_accounts: bool,
}

/// The result of reading a whole dump.
#[derive(Clone, Debug, PartialEq)]
pub struct Summary {
    pub catalog: Catalog,
    pub findings: Vec<Finding>,
    /// The number of rows of every table in the catalog.
    pub rows: Vec<(TableId, u64)>,
    /// A checksum of the uncompressed text.
    pub checksum: u64,
}

/// Why a dump cannot be imported.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DumpError {
    /// The line of the uncompressed text; `None` if the problem concerns the whole file.
    pub line: Option<u64>,
    pub problem: Note,
}

impl DumpError {
    pub fn note(&self, file: &str) -> Note {
        let note = match self.line {
            Some(line) => Note::new("import-dump-invalid-line").with("line", line),
            None => Note::new("import-dump-invalid"),
        };
        note.with("file", file).with_note("problem", &self.problem)
    }
}

impl From<Note> for DumpError {
    fn from(problem: Note) -> Self {
        Self { line: None, problem }
    }
}

/// The error for an unsupported statement. It quotes only the first words, because a string may be a password.
fn unsupported(statement: &str) -> Note {
    let words = statement.trim_start().chars().take_while(|c| !matches!(c, '\'' | '"' | '\n')).take(60);
    Note::new("import-dump-unsupported").with("statement", printable(words).trim_end())
}

/// Replaces control characters, so that a dump cannot send escape sequences to the operator's terminal.
fn printable(text: impl Iterator<Item = char>) -> String {
    text.map(|c| if c.is_control() { ' ' } else { c }).collect()
}

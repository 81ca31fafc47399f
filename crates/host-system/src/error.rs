//! The error type of operations on a host.

use std::path::PathBuf;

use wire::{Note, code};

#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("{what} {}: {source}", path.display())]
    File { what: &'static str, path: PathBuf, source: std::io::Error },
    #[error("`{program}` {outcome}: {message}")]
    Command { program: String, outcome: String, message: String },
    #[error("database error: {0}")]
    Sql(String),
    #[error("crash recovery failed: {0}")]
    RecoveryFailed(String),
    /// Any other failure, as plain text.
    #[error("{0}")]
    Other(String),
    /// A failure with a message code, which the CLI can translate.
    #[error("{0}")]
    Noted(Note),
}

impl Error {
    /// Wraps an I/O error with the operation and its path.
    pub fn file(what: &'static str, path: impl Into<PathBuf>) -> impl FnOnce(std::io::Error) -> Self {
        let path = path.into();
        move |source| Self::File { what, path, source }
    }

    /// The error as the note that is sent to the CLI.
    pub fn note(&self) -> Note {
        match self {
            Self::Noted(note) => note.clone(),
            other => Note::new(code::HOST_ERROR).with("error", other),
        }
    }
}

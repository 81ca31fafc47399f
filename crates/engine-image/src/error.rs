//! Errors of reading or building an engine image.

use std::path::{Path, PathBuf};

use wire::Note;

#[derive(Debug, thiserror::Error)]
pub enum Error {
    #[error("{what} {}: {source}", path.display())]
    File { what: &'static str, path: PathBuf, source: std::io::Error },
    #[error("{0}")]
    Noted(Note),
    /// The packages could not be fetched or unpacked.
    #[error("{0}")]
    Packages(String),
}

impl Error {
    pub fn file(what: &'static str, path: &Path) -> impl FnOnce(std::io::Error) -> Self {
        let path = path.to_owned();
        move |source| Self::File { what, path, source }
    }

    /// The message for the operator.
    pub fn note(&self) -> Note {
        match self {
            Self::Noted(note) => note.clone(),
            other => Note::new("engines-failed").with("error", other),
        }
    }
}

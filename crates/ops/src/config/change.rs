//! The difference between the applied cluster file and the file that a run is about to store.

use secret::Secret;
use serde::Serialize;

/// Both files may contain passwords in plain text, so neither is serialized.
#[derive(Debug, Serialize)]
pub struct FileChange {
    #[serde(skip)]
    texts: [Secret; 2],
}

impl FileChange {
    /// `None` if the files differ only in line endings.
    pub fn between(before: &str, after: &str) -> Option<Self> {
        let texts = [before, after].map(|text| Secret::new(text.replace("\r\n", "\n")));
        (texts[0] != texts[1]).then_some(Self { texts })
    }

    /// The old and the new text. Compare these, so that a changed secret is a changed line, but never show them.
    pub fn expose(&self) -> [&str; 2] {
        self.texts.each_ref().map(Secret::expose)
    }

    /// The same lines without their secrets.
    pub fn redacted(&self) -> [String; 2] {
        let redactor = crate::support::cluster_file_redactor(&self.expose());
        self.expose().map(|text| redactor.redact(text))
    }
}

//! One line of a result, which the CLI and the web console decorate in their own ways.

use messages::{Details, Texts};
use wire::Note;

use crate::Tone;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Line {
    pub tone: Tone,
    /// The identifier of the message, or the code of the note.
    pub code: String,
    pub text: String,
    /// The log and the hint that follow the text.
    pub details: Details,
    /// The host, step or trial that the line is about.
    pub subject: Option<String>,
    /// Commands that fix the problem.
    pub commands: Vec<String>,
}

impl Line {
    pub fn new(tone: Tone, id: &str, arguments: &[(&'static str, String)], texts: &Texts) -> Self {
        let (text, details) = (texts.get(id, arguments), Details::default());
        Self { tone, code: id.to_owned(), text, details, subject: None, commands: vec![] }
    }

    pub fn from_note(tone: Tone, note: &Note, texts: &Texts) -> Self {
        let (commands, details) = (texts.commands(note), texts.details(note));
        Self { tone, code: note.code.clone(), text: texts.summary(note), details, subject: None, commands }
    }

    #[must_use]
    pub fn with_subject(self, subject: impl ToString) -> Self {
        Self { subject: Some(subject.to_string()), ..self }
    }
}

impl std::fmt::Display for Line {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        if let Some(subject) = &self.subject {
            write!(f, "{subject}: ")?;
        }
        write!(f, "{}{}", self.text, self.details)
    }
}

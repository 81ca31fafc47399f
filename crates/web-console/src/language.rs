//! The language of a request, and the translation of notes into it.

use std::convert::Infallible;

use axum::extract::FromRequestParts;
use axum::http::header;
use axum::http::request::Parts;
use messages::{Details, Texts};
use wire::Note;

use crate::api::{Message, Named};

/// The message catalogue of the first language in `Accept-Language`.
#[derive(Clone)]
pub struct Language(pub Texts);

impl<S: Sync> FromRequestParts<S> for Language {
    type Rejection = Infallible;

    async fn from_request_parts(parts: &mut Parts, _: &S) -> Result<Self, Infallible> {
        let accepted = parts.headers.get(header::ACCEPT_LANGUAGE).and_then(|value| value.to_str().ok()).unwrap_or("en");
        // The operator's console adds texts that name its cluster file in suggested commands.
        let revised = parts.extensions.get::<Texts>().map(|texts| texts.in_language(accepted));
        Ok(Self(revised.unwrap_or_else(|| Texts::choose(Some(accepted)))))
    }
}

impl Message {
    pub fn from_note(note: &Note, texts: &Texts) -> Self {
        let commands = texts.commands(note);
        Self { code: note.code.clone(), commands, ..Self::plain(texts.summary(note)) }.with_details(texts.details(note))
    }

    /// The hint continues the text, and the log stays separate.
    #[must_use]
    pub fn with_details(mut self, details: Details) -> Self {
        self.text.extend(details.hint.map(|hint| format!("\n{hint}")));
        Self { log: details.log, ..self }
    }

    pub fn plain(text: impl Into<String>) -> Self {
        Self { code: String::new(), text: text.into(), host: None, commands: vec![], log: vec![] }
    }

    #[must_use]
    pub fn with_host(self, host: impl ToString) -> Self {
        Self { host: Some(host.to_string()), ..self }
    }
}

impl Named {
    /// A component, or a service as `service/NAME`.
    pub fn component(id: &str, texts: &Texts) -> Self {
        let title = if id.contains('/') { texts.subject(id) } else { report::phrases::component(texts, id) };
        Self { id: id.to_owned(), title }
    }

    /// A capability, or a service as `CAPABILITY/NAME`.
    pub fn capability(id: &str, texts: &Texts) -> Self {
        Self { id: id.to_owned(), title: texts.capability(id) }
    }
}

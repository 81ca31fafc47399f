//! Error responses. A handler returns them untranslated, and [`render`] translates them into the request's language.

use std::sync::Arc;

use axum::Json;
use axum::extract::Request;
use axum::http::{StatusCode, header};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};
use messages::Texts;
use ops::{Failure, Kind, Reason};
use wire::Note;

use crate::api::{Errors, Message};
use crate::language::Language;

/// Enough for the messages of axum's extractors.
const MAX_REJECTION_BYTES: usize = 4096;
/// The maximum number of cluster file problems in one response. Later ones appear when these are fixed.
pub const MAX_PROBLEMS: usize = 100;

#[derive(Clone)]
pub struct ApiError {
    status: StatusCode,
    failure: Arc<Failure>,
}

pub type ApiResult<T> = Result<Json<T>, ApiError>;

impl ApiError {
    pub fn new(status: StatusCode, note: Note) -> Self {
        Self { status, failure: Arc::new(Failure::input(note)) }
    }

    pub fn not_found() -> Self {
        Self::new(StatusCode::NOT_FOUND, Note::new("console-not-found"))
    }
}

impl From<Failure> for ApiError {
    /// A failed host or file is no fault of this server, so the status is never 5xx.
    fn from(failure: Failure) -> Self {
        let is_input = failure.kind == Kind::Input;
        let status = if is_input { StatusCode::UNPROCESSABLE_ENTITY } else { StatusCode::FAILED_DEPENDENCY };
        Self { status, failure: Arc::new(failure) }
    }
}

impl IntoResponse for ApiError {
    fn into_response(self) -> Response {
        let mut response = self.status.into_response();
        response.extensions_mut().insert(self);
        response
    }
}

/// Gives every error the body [`Errors`], including those of the router and the extractors.
pub async fn render(Language(texts): Language, request: Request, next: Next) -> Response {
    let response = next.run(request).await;
    if !(response.status().is_client_error() || response.status().is_server_error()) {
        return response;
    }
    let (mut parts, body) = response.into_parts();
    let errors = match parts.extensions.remove::<ApiError>() {
        Some(error) => messages(&error.failure, &texts),
        None => {
            let body = axum::body::to_bytes(body, MAX_REJECTION_BYTES).await.unwrap_or_default();
            let error = if body.is_empty() { parts.status.to_string() } else { String::from_utf8_lossy(&body).into() };
            vec![Message::from_note(&Note::new("console-bad-request").with("error", error), &texts)]
        }
    };
    parts.headers.remove(header::CONTENT_TYPE);
    parts.headers.remove(header::CONTENT_LENGTH);
    (parts.status, parts.headers, Json(Errors { errors })).into_response()
}

/// The failure's messages, causes first.
pub fn messages(failure: &Failure, texts: &Texts) -> Vec<Message> {
    let mut all = failure.cause.as_deref().map(|cause| messages(cause, texts)).unwrap_or_default();
    match &failure.reason {
        Reason::Text(text) => all.push(Message::plain(text)),
        Reason::Note(note) | Reason::StaleFile { note, .. } => all.push(Message::from_note(note, texts)),
        Reason::Notes(notes) => all.extend(notes.iter().map(|note| Message::from_note(note, texts))),
        Reason::Host(host, note) => all.push(Message::from_note(note, texts).with_host(host)),
        Reason::Hosts(errors) => {
            all.extend(errors.iter().map(|(hosts, note)| Message::from_note(note, texts).with_host(hosts)))
        }
        Reason::Findings(findings) => all.extend(findings.iter().map(|finding| Message {
            host: finding.host.as_ref().map(ToString::to_string),
            ..Message::from_note(&finding.note, texts)
        })),
        Reason::InvalidFile(file) => {
            all.extend(file.problems.0.iter().take(MAX_PROBLEMS).map(|problem| {
                let [summary, why] = [None, Some("reason")].map(|part| texts.problem(problem, part));
                // Both are complete sentences.
                let space = if texts.is_english() { " " } else { "" };
                let text = format!("{}:{}: {summary}{space}{why}", file.path.display(), problem.span.line);
                Message { code: problem.code.to_owned(), ..Message::plain(text) }
            }))
        }
    }
    all
}

/// Runs file access or a calculation outside the runtime's workers.
pub async fn blocking<T: Send + 'static>(
    work: impl FnOnce() -> Result<T, ApiError> + Send + 'static,
) -> Result<T, ApiError> {
    tokio::task::spawn_blocking(work).await.map_err(|error| ApiError {
        status: StatusCode::INTERNAL_SERVER_ERROR,
        failure: Arc::new(Failure::failed(error.to_string())),
    })?
}

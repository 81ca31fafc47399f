//! S3 requests: retries of transient failures, and parsing of error responses.

use std::fmt;
use std::io;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use net::sanitize_line;
use net::web::retry::{Backoff, is_transient, retry_after};
use net::web::{TlsFailure, redact_error, redact_error_with_proxy};

use super::Store;

pub(super) const RESPONSE_TIMEOUT: Duration = Duration::from_secs(120);
/// How long the first request is retried. The endpoint may simply be wrong.
const FIRST_CONTACT_TIMEOUT: Duration = Duration::from_secs(15);
/// How long later requests are retried: enough for a restart of the store, which must not discard a long upload.
const OUTAGE_TIMEOUT: Duration = Duration::from_secs(120);
/// The size limit for responses other than objects.
const MAX_RESPONSE_BYTES: u64 = 16 << 20;
const NAMESPACE: &str = "http://s3.amazonaws.com/doc/2006-03-01/";

pub(super) type Response = ureq::http::Response<ureq::Body>;

pub(super) struct RetryPolicy {
    pub outage_timeout: Duration,
    /// How long the next request is retried. It is zero after an outage, so that each cleanup step does not wait again.
    limit: Mutex<Duration>,
}

impl Default for RetryPolicy {
    fn default() -> Self {
        Self { outage_timeout: OUTAGE_TIMEOUT, limit: Mutex::new(FIRST_CONTACT_TIMEOUT) }
    }
}

impl Store {
    /// Retries an operation after transient errors, until the time limit.
    pub(super) fn retry<T>(&self, mut operation: impl FnMut() -> io::Result<T>) -> io::Result<T> {
        let limit = || self.retries.limit.lock().unwrap_or_else(PoisonError::into_inner);
        let mut backoff = Backoff::default();
        loop {
            let error = match operation() {
                Err(error) if is_retryable(&error) => error,
                result => {
                    *limit() = self.retries.outage_timeout;
                    return result;
                }
            };
            let requested = ErrorResponse::from_io(&error).and_then(|response| response.retry_after);
            let allowed =
                if requested.is_some() && !limit().is_zero() { self.retries.outage_timeout } else { *limit() };
            let Some(pause) = backoff.next_pause(allowed, requested) else {
                *limit() = Duration::ZERO;
                return Err(error);
            };
            tracing::debug!(%error, ?pause, "retrying an S3 request");
            std::thread::sleep(pause);
        }
    }

    pub(super) fn request_with_retries(
        &self,
        request: impl Fn() -> Result<Response, ureq::Error>,
    ) -> io::Result<Response> {
        self.retry(|| self.check_status(request()))
    }

    /// Turns an unsuccessful status into an error.
    pub(super) fn check_status(&self, result: Result<Response, ureq::Error>) -> io::Result<Response> {
        let response = result.map_err(|error| redact_error_with_proxy(error, self.agent.config().proxy()))?;
        if response.status().is_success() {
            return Ok(response);
        }
        let (status, retry_after) = (response.status().as_u16(), retry_after(response.headers()));
        Err(ErrorResponse { retry_after, ..ErrorResponse::parse(status, &read_body(response).unwrap_or_default()) }
            .into())
    }
}

fn is_retryable(error: &io::Error) -> bool {
    match ErrorResponse::from_io(error) {
        // Amazon reports a failed completion with 200, a stalled upload with 400 and a conflicting one with 409.
        Some(ErrorResponse { status, code, .. }) => {
            is_transient(*status) || *status == 200 || ["RequestTimeout", "OperationAborted"].contains(&code.as_str())
        }
        None => TlsFailure::from_io_error(error).is_none(),
    }
}

pub(super) fn read_body(mut response: Response) -> io::Result<String> {
    response.body_mut().with_config().limit(MAX_RESPONSE_BYTES).read_to_string().map_err(redact_error)
}

/// An error response: its code and message, without resources and signatures.
#[derive(Clone, Debug)]
pub(super) struct ErrorResponse {
    pub status: u16,
    pub code: String,
    pub message: String,
    retry_after: Option<Duration>,
}

impl ErrorResponse {
    pub fn parse(status: u16, body: &str) -> Self {
        let part = |tag| sanitize_line(element(body, tag).unwrap_or_default());
        Self { status, code: part("Code"), message: part("Message"), retry_after: None }
    }

    /// The error response that caused an I/O error, if any.
    pub fn from_io(error: &io::Error) -> Option<&Self> {
        error.get_ref()?.downcast_ref()
    }
}

impl std::error::Error for ErrorResponse {}

impl fmt::Display for ErrorResponse {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "it answered {}", self.status)?;
        let parts = [&self.code, &self.message].into_iter().filter(|t| !t.is_empty());
        parts.enumerate().try_for_each(|(i, text)| write!(f, "{}{text}", if i == 0 { " " } else { ": " }))
    }
}

impl From<ErrorResponse> for io::Error {
    fn from(response: ErrorResponse) -> Self {
        let kind = if response.status == 404 { io::ErrorKind::NotFound } else { io::ErrorKind::Other };
        Self::new(kind, response)
    }
}

/// The text of the first element with this name, which must have no child elements.
pub(super) fn element<'a>(body: &'a str, name: &str) -> Option<&'a str> {
    let (_, rest) = body.split_once(&format!("<{name}>"))?;
    rest.split_once("</").map(|(text, _)| text)
}

/// Sets Amazon's XML namespace on a response: other stores use their own, or none.
pub(super) fn normalize_namespace(body: &str) -> String {
    let root = body.match_indices('<').map(|(at, _)| at).find(|at| body[at + 1..].starts_with(char::is_alphabetic));
    let Some((before, rest)) = root.map(|at| body.split_at(at)) else { return body.to_owned() };
    let Some((tag, rest)) = rest.split_once('>') else { return body.to_owned() };
    let (tag, end) = tag.strip_suffix('/').map_or((tag, ""), |tag| (tag, "/"));
    let kept = tag.split_whitespace().filter(|part| !part.starts_with("xmlns=")).collect::<Vec<_>>().join(" ");
    format!("{before}<{} xmlns=\"{NAMESPACE}\"{end}>{rest}", kept.trim_start_matches('<'))
}

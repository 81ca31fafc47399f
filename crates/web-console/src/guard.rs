//! The checks that every request passes before it is routed, and the headers of every response.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use axum::body::Body;
use axum::extract::{Request, State};
use axum::http::uri::Authority;
use axum::http::{HeaderMap, HeaderName, HeaderValue, Method, StatusCode, Uri, header};
use axum::middleware::Next;
use axum::response::Response;
use wire::Note;

use crate::api::Mode;
use crate::error::ApiError;
use crate::session::Sessions;

const MAX_SIGN_IN_BYTES: usize = 1024;
/// Fits the names of all hosts of the largest cluster.
const MAX_READ_ONLY_BYTES: usize = 256 * 1024;
/// Fits a cluster file, in which JSON escapes line breaks and quotes.
const MAX_OPERATOR_BYTES: usize = model::MAX_BYTES + model::MAX_BYTES / 4;
const BODY_TIMEOUT: Duration = Duration::from_secs(10);

/// The UI library needs inline styles. Nothing may come from another origin.
const CSP: &str = "default-src 'none'; script-src 'self'; style-src 'self' 'unsafe-inline'; img-src 'self' data:; \
    font-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

pub struct Guard {
    pub sessions: Arc<Sessions>,
    /// The lowercase names and addresses of this server. Refusing others prevents DNS rebinding. The port is not
    /// compared, because a tunnel may change it.
    pub hosts: BTreeSet<String>,
    /// The certificate chain that the operator supplied, as PEM. The names that it covers are accepted too: no other
    /// site controls them.
    pub site_chain: Option<String>,
}

pub(crate) fn is_api(uri: &Uri) -> bool {
    uri.path().starts_with("/api/")
}

impl Guard {
    fn serves(&self, name: &str) -> bool {
        self.hosts.contains(name) || self.site_chain.as_ref().is_some_and(|chain| pki::is_valid_for_name(chain, name))
    }

    /// Checks the `Host` header, the origin and the session. Returns the size limit for the request's body.
    fn admit(&self, method: &Method, uri: &Uri, headers: &HeaderMap) -> Result<usize, ApiError> {
        let value = |name: &str| headers.get(name).map(|value| value.to_str().unwrap_or_default());
        let host = value("host").unwrap_or_default();
        let authority = host.parse::<Authority>().ok().filter(|_| !host.contains('@'));
        let name = authority.map(|authority| authority.host().trim_matches(['[', ']']).to_lowercase());
        if !name.is_some_and(|name| self.serves(&name)) {
            return Err(ApiError::new(StatusCode::MISDIRECTED_REQUEST, Note::new("console-foreign-host")));
        }
        // Pages need no origin check, because other sites may link to them.
        if !is_api(uri) {
            return Ok(0);
        }
        let (scheme, limit, signed_out) = match self.sessions.mode() {
            Mode::Operator => ("http", MAX_OPERATOR_BYTES, Note::new("console-needs-link")),
            Mode::Cluster => ("https", MAX_READ_ONLY_BYTES, Note::new("console-needs-password")),
        };
        if value("origin").is_some_and(|origin| origin != format!("{scheme}://{host}"))
            || value("sec-fetch-site").is_some_and(|site| !["same-origin", "none"].contains(&site))
        {
            return Err(ApiError::new(StatusCode::FORBIDDEN, Note::new("console-cross-site")));
        }
        if method == Method::POST && uri.path() == "/api/session" {
            return Ok(MAX_SIGN_IN_BYTES);
        }
        if self.sessions.accepts(headers) {
            Ok(limit)
        } else {
            Err(ApiError::new(StatusCode::UNAUTHORIZED, signed_out))
        }
    }
}

pub(crate) async fn check(State(guard): State<Arc<Guard>>, request: Request, next: Next) -> Result<Response, ApiError> {
    let (parts, body) = request.into_parts();
    let limit = guard.admit(&parts.method, &parts.uri, &parts.headers)?;
    let too_large =
        || ApiError::new(StatusCode::PAYLOAD_TOO_LARGE, Note::new("console-too-large").with("bytes", limit));
    let declared =
        parts.headers.get(header::CONTENT_LENGTH).and_then(|value| value.to_str().ok()?.parse::<usize>().ok());
    if declared.is_some_and(|bytes| bytes > limit) {
        return Err(too_large());
    }
    let body = tokio::time::timeout(BODY_TIMEOUT, axum::body::to_bytes(body, limit)).await;
    let body = body.map_err(|_| ApiError::new(StatusCode::REQUEST_TIMEOUT, Note::new("console-too-slow")))?;
    Ok(next.run(Request::from_parts(parts, Body::from(body.map_err(|_| too_large())?))).await)
}

pub(crate) async fn add_headers(mut response: Response) -> Response {
    let is_unauthorized = response.status() == StatusCode::UNAUTHORIZED;
    let defaults = [
        (header::CONTENT_SECURITY_POLICY, CSP),
        (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
        (header::REFERRER_POLICY, "same-origin"),
        (header::CACHE_CONTROL, "no-store"),
        (HeaderName::from_static("cross-origin-opener-policy"), "same-origin"),
        (HeaderName::from_static("cross-origin-resource-policy"), "same-origin"),
    ];
    for (name, value) in defaults.into_iter().chain(is_unauthorized.then_some((header::WWW_AUTHENTICATE, "Bearer"))) {
        response.headers_mut().entry(name).or_insert(HeaderValue::from_static(value));
    }
    response
}

//! Requests to a platform's console.

use std::io::Read;
use std::time::Duration;

use ureq::tls::{TlsConfig, TlsProvider};
use wire::Note;
use wire::platform::{HttpRequest, HttpResponse};

const MAX_BODY: u64 = 4 << 20;

/// Sends a request on a new connection. The certificate is not verified: platforms issue their own, for other names.
pub fn exchange(request: &HttpRequest, timeout: Duration) -> Result<HttpResponse, Note> {
    let tls = TlsConfig::builder().provider(TlsProvider::Rustls).disable_verification(true).build();
    let agent = super::resolving_client(
        crate::http::direct_config(timeout)
            .max_response_header_size(64 << 10)
            .input_buffer_size(64 << 10)
            .output_buffer_size(64 << 10)
            .tls_config(tls)
            .build(),
    );
    let send = || {
        let start = ureq::http::Request::builder().method(request.method).uri(&request.url);
        let head = request.headers.iter().fold(start, |head, (name, value)| head.header(*name, value));
        let mut response = match &request.body {
            Some(body) => agent.run(head.body(body.as_str())?),
            None => agent.run(head.body(())?),
        }?;
        let mut body = Vec::new();
        response.body_mut().as_reader().take(MAX_BODY).read_to_end(&mut body)?;
        let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
        let headers = response.headers().iter().map(|(name, value)| (name.to_string(), text(value.as_bytes())));
        Ok(HttpResponse { status: response.status().as_u16(), headers: headers.collect(), body: text(&body) })
    };
    let url = request.url.split('?').next().unwrap_or_default();
    send().map_err(|error| Note::new("platform-no-response").with("url", url).with("error", super::redact_error(error)))
}

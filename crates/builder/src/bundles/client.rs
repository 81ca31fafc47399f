//! The HTTP client of `bundle create`. It retries with backoff if a server is overloaded or rate-limits requests.

use std::cell::RefCell;
use std::collections::HashSet;
use std::rc::Rc;
use std::time::Duration;

use net::web::retry::{Backoff, is_transient, retry_after};
use net::web::{BasicLogin, Downloader, ProxyRules, TlsFailure, TrustStore};
use ureq::Body;
use ureq::http::{Method, Response};
use url::{Origin, Url};
use wire::Note;

use crate::bundles::download::{RESPONSE_TIMEOUT, download_error};

/// How long a request is retried if the server sends `Retry-After`, and if it does not.
const RETRY_AFTER_TIMEOUT: Duration = Duration::from_secs(300);
const RETRY_TIMEOUT: Duration = Duration::from_secs(30);
const MAX_UNREPORTED_PAUSE: Duration = Duration::from_secs(5);

#[derive(Clone)]
pub struct Client<'o> {
    downloader: Downloader,
    ca_pem: Vec<u8>,
    pub login: Option<BasicLogin>,
    /// Servers that did not recover in time. The remaining items do not wait for them again.
    timed_out_servers: Rc<RefCell<HashSet<Origin>>>,
    warn: &'o dyn Fn(Note),
}

fn downloader(ca_pem: &[u8]) -> Downloader {
    Downloader::new(RESPONSE_TIMEOUT, TrustStore::new(ca_pem), ProxyRules::from_environment())
}

pub fn invalid_url(error: url::ParseError) -> Note {
    Note::new("bundle-url").with("error", error)
}

impl<'o> Client<'o> {
    pub fn new(warn: &'o dyn Fn(Note)) -> Self {
        Self { downloader: downloader(&[]), ca_pem: Vec::new(), login: None, timed_out_servers: Rc::default(), warn }
    }

    pub fn trust(&mut self, pem: &[u8]) {
        self.ca_pem.extend(pem.iter().chain(b"\n"));
        self.downloader = downloader(&self.ca_pem);
    }

    pub fn get(&self, url: &str, headers: &[(&str, String)]) -> Result<Response<Body>, Note> {
        self.request(&Method::GET, url, headers)
    }

    pub fn request(&self, method: &Method, url: &str, headers: &[(&str, String)]) -> Result<Response<Body>, Note> {
        let url = Url::parse(url).map_err(invalid_url)?;
        let (server, mut backoff) = (url.origin().ascii_serialization(), Backoff::default());
        loop {
            let response = self.downloader.request(method, url.clone(), headers, self.login.clone());
            let response = response.map_err(|error| match TlsFailure::from_io_error(&error) {
                Some(tls) => Note::new("bundle-download-tls").with("error", &tls.0).with("cause", tls.cause()),
                None => download_error(&error),
            })?;
            let (status, requested) = (response.status().as_u16(), retry_after(response.headers()));
            if !is_transient(status) {
                return Ok(response);
            }
            let pause = backoff.next_pause(requested.map_or(RETRY_TIMEOUT, |_| RETRY_AFTER_TIMEOUT), requested);
            let Some(pause) = pause.filter(|_| !self.timed_out_servers.borrow().contains(&url.origin())) else {
                self.timed_out_servers.borrow_mut().insert(url.origin());
                let minutes = requested.map_or("unknown".to_owned(), |delay| delay.as_secs().div_ceil(60).to_string());
                return Err(match status {
                    429 => Note::new("bundle-rate-limited").with("server", server).with("minutes", minutes),
                    _ => Note::new("bundle-download-status").with("status", status),
                });
            };
            if pause > MAX_UNREPORTED_PAUSE {
                let note = Note::new("bundle-retrying").with("server", &server).with("status", status);
                (self.warn)(note.with("seconds", pause.as_secs()));
            }
            std::thread::sleep(pause);
        }
    }
}

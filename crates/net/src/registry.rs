//! The HTTPS client for the registry on one host of the bootstrap pair. It connects to the host's address, requests the
//! pair's shared DNS name, and trusts the cluster CA.

use std::io::Read;
use std::net::{IpAddr, SocketAddr};
use std::time::Duration;

use serde::de::DeserializeOwned;
use ureq::Body;
use ureq::http::Response;
use wire::registry::{
    ANONYMOUS, DaemonStatus, Digest, GENERATION_FILENAME, Generation, STATUS_FILENAME, Service, UPLOADS_FILE, Uploads,
};
use wire::{Note, code};

use super::oci::{MAX_INDEX_BYTES, MAX_MANIFEST_BYTES};
use crate::http::{client_at, direct_config};
use crate::web;

/// The note code for an unresponsive host.
pub const UNREACHABLE_CODE: &str = "bootstrap-silent";
/// The endpoint at which a host offers its clients' uploads to its peer.
pub const OFFER_PATH: &str = "/quorate/offer";
const MANIFEST_MEDIA_TYPES: &str = "application/vnd.oci.image.index.v1+json, application/vnd.oci.image.manifest.v1+json, \
    application/vnd.docker.distribution.manifest.list.v2+json, application/vnd.docker.distribution.manifest.v2+json";

pub struct Client {
    agent: ureq::Agent,
    service: Service,
    address: IpAddr,
}

/// The state that a bootstrap host reports.
#[derive(Clone, Debug, PartialEq)]
pub struct BootstrapHostState {
    pub status: DaemonStatus,
    pub generation: Option<Generation>,
}

impl BootstrapHostState {
    pub fn generation_number(&self) -> u64 {
        self.generation.as_ref().map_or(0, |generation| generation.number)
    }
}

impl Client {
    /// The `Accept` header of registry clients.
    pub const ACCEPT: &str = MANIFEST_MEDIA_TYPES;

    /// `timeout` applies to each request, including the response body.
    pub fn new(service: &Service, address: IpAddr, ca_pem: &[u8], timeout: Duration) -> Self {
        let config = direct_config(timeout).tls_config(web::tls_config_with_roots(ca_pem)).build();
        Self { agent: client_at(SocketAddr::new(address, service.port), config), service: service.clone(), address }
    }

    fn with_location(&self, note: Note, path: &str) -> Note {
        note.with("url", format!("https://{}/{path}", self.service)).with("address", self.address)
    }

    fn unreachable_error(&self, path: &str, error: impl ToString) -> Note {
        self.with_location(Note::new(UNREACHABLE_CODE), path).with("error", error)
    }

    fn status_error(&self, path: &str, response: &Response<Body>) -> Note {
        self.with_location(Note::new(code::BOOTSTRAP_STATUS), path).with("status", response.status().as_u16())
    }

    fn get(&self, path: &str, range: Option<(u64, u64)>) -> Result<Response<Body>, Note> {
        let mut request =
            self.agent.get(format!("https://{}/{path}", self.service)).header("accept", MANIFEST_MEDIA_TYPES);
        request = request.header("authorization", format!("Bearer {ANONYMOUS}"));
        if let Some((first, last)) = range {
            request = request.header("range", format!("bytes={first}-{last}"));
        }
        request.call().map_err(|error| self.request_error(path, error))
    }

    fn request_error(&self, path: &str, error: ureq::Error) -> Note {
        match error {
            ureq::Error::Io(error) => self.unreachable_error(path, error),
            other => self.unreachable_error(path, web::redact_error(other)),
        }
    }

    /// `None` for status 404.
    fn body(&self, path: &str, range: Option<(u64, u64)>) -> Result<Option<Vec<u8>>, Note> {
        let mut response = self.get(path, range)?;
        let body = response.body_mut().with_config().limit(MAX_MANIFEST_BYTES).read_to_vec();
        match response.status().as_u16() {
            200 | 206 => body.map(Some).map_err(|error| self.unreachable_error(path, web::redact_error(error))),
            404 => Ok(None),
            _ => Err(self.status_error(path, &response)),
        }
    }

    fn json<T: DeserializeOwned>(&self, name: &str) -> Result<Option<T>, Note> {
        Ok(self.body(&format!("quorate/{name}"), None)?.and_then(|bytes| serde_json::from_slice(&bytes).ok()))
    }

    pub fn query_state(&self) -> Result<BootstrapHostState, Note> {
        // The status is read first, so that it is never newer than the active generation.
        let status = self.json(STATUS_FILENAME)?.ok_or_else(|| Note::new(code::BOOTSTRAP_NO_DAEMON))?;
        Ok(BootstrapHostState { status, generation: self.json(GENERATION_FILENAME)? })
    }

    /// Checks that the host serves one sample of each kind of content. `seen` comes from [`Self::query_state`].
    pub fn check_serving(&self, seen: &BootstrapHostState) -> Result<(), Note> {
        if seen.status.behind {
            let note = Note::new(code::BOOTSTRAP_BEHIND).with("host", &seen.status.host);
            return Err(note.with("has", seen.generation_number()).with("newest", seen.status.newest));
        }
        if let Some(why) = &seen.status.withheld {
            return Err(why.clone().with("host", &seen.status.host));
        }
        let samples = seen.generation.iter().flat_map(|generation| &generation.content.samples);
        for path in std::iter::once("v2/").chain(samples.map(String::as_str)) {
            // Damage is reported separately, and intact content is still served.
            if self.body(path, Some((0, 0)))?.is_none() && seen.status.damaged_count == 0 {
                return Err(self.with_location(Note::new(code::BOOTSTRAP_STATUS), path).with("status", 404));
            }
        }
        Ok(())
    }

    /// Runs [`Self::query_state`] and [`Self::check_serving`]. The result identifies the host and its generation.
    ///
    /// # Errors
    /// If any request fails.
    pub fn query_and_check(&self) -> Result<BootstrapHostState, Note> {
        let seen = self.query_state()?;
        match self.check_serving(&seen) {
            // Another generation may have been activated in between.
            Err(note) if note.code == code::BOOTSTRAP_STATUS => {
                self.query_state().and_then(|seen| self.check_serving(&seen).map(|()| seen))
            }
            served => served.map(|()| seen),
        }
    }

    /// The file that lists the host's uploads, if it has one.
    pub fn upload_list(&self) -> Result<Option<Vec<u8>>, Note> {
        let path = format!("quorate/{UPLOADS_FILE}");
        let mut response = self.get(&path, None)?;
        match response.status().as_u16() {
            200 => {
                let list = response.body_mut().with_config().limit(MAX_INDEX_BYTES).read_to_vec();
                list.map(Some).map_err(|error| self.request_error(&path, error))
            }
            404 => Ok(None),
            _ => Err(self.status_error(&path, &response)),
        }
    }

    /// Asks the peer to copy uploads from this host. Returns the response's status and body.
    pub fn offer(&self, uploads: &Uploads, token: &str) -> Result<(u16, String), Note> {
        let request = self.agent.post(format!("https://{}{}", self.service, OFFER_PATH));
        let request = request.header("authorization", format!("Bearer {token}"));
        let mut response = request.send_json(uploads).map_err(|error| self.request_error(&OFFER_PATH[1..], error))?;
        Ok((response.status().as_u16(), response.body_mut().read_to_string().unwrap_or_default()))
    }

    /// Reads an inclusive byte range of a blob.
    pub fn blob(&self, digest: &Digest, range: (u64, u64)) -> Result<impl Read + use<>, Note> {
        let path = format!("quorate/blobs/{}", digest.blob_path());
        let response = self.get(&path, Some(range))?;
        if response.status() != 206 {
            return Err(self.status_error(&path, &response));
        }
        Ok(response.into_body().into_reader())
    }
}

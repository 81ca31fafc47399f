//! Requests to an agent's HTTP port.

use std::io;
use std::net::SocketAddr;
use std::time::Duration;

use host_system::signed::{self, Challenge};
use net::http::GetRequest;
use serde::de::DeserializeOwned;

/// This plus the timeout of the fallback probes must stay below keepalived's script timeout of two seconds.
const REQUEST_TIMEOUT: Duration = Duration::from_millis(500);
/// A verdict is a few hundred bytes.
const MAX_BODY_BYTES: usize = 64 * 1024;

/// Returns the status code and the body.
pub fn get(address: SocketAddr, path: &str) -> io::Result<(u16, String)> {
    let response =
        GetRequest { address, host: "localhost", path, timeout: REQUEST_TIMEOUT, max_body: MAX_BODY_BYTES }.send()?;
    if response.truncated { Err(io::ErrorKind::InvalidData.into()) } else { Ok((response.status, response.body)) }
}

/// Fetches an agent's report; `None` unless that host has signed it for this request.
pub fn get_signed<T: DeserializeOwned>(agent: SocketAddr, route: &'static str) -> Option<T> {
    let challenge = Challenge::random(route);
    let (_, body) = get(agent, &challenge.path()).ok()?;
    challenge.verify(&signed::credentials(), agent.ip(), &serde_json::from_str(&body).ok()?)
}

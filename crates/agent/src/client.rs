//! Requests to an agent's HTTP port.

use std::io;
use std::net::SocketAddr;
use std::time::Duration;

use host_system::signed::{self, Challenge};
use net::http::Get;
use serde::de::DeserializeOwned;

/// For the agent's answer; with the probes' own limit it stays below the two seconds that keepalived waits.
const LIMIT: Duration = Duration::from_millis(500);
/// A verdict is a few hundred bytes.
const LONGEST: usize = 64 * 1024;

/// An agent's status code and body.
pub fn get(address: SocketAddr, path: &str) -> io::Result<(u16, String)> {
    let response = Get { address, host: "localhost", path, timeout: LIMIT, max_body: LONGEST }.send()?;
    if response.truncated { Err(io::ErrorKind::InvalidData.into()) } else { Ok((response.status, response.body)) }
}

/// An agent's report, if that host has signed it for this request.
pub fn get_signed<T: DeserializeOwned>(agent: SocketAddr, route: &'static str) -> Option<T> {
    let challenge = Challenge::random(route);
    let (_, body) = get(agent, &challenge.path()).ok()?;
    challenge.verify(&signed::credentials(), agent.ip(), &serde_json::from_str(&body).ok()?)
}

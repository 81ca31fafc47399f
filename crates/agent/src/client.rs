//! Requests to an agent's HTTP port.

use std::io;
use std::net::SocketAddr;
use std::time::Duration;

use net::http::Get;

/// For the agent's answer; with the probes' own limit it stays below the two seconds that keepalived waits.
const LIMIT: Duration = Duration::from_millis(500);
/// A verdict is a few hundred bytes.
const LONGEST: usize = 64 * 1024;

/// An agent's status code and body.
pub fn get(address: SocketAddr, path: &str) -> io::Result<(u16, String)> {
    let response = Get { address, host: "localhost", path, timeout: LIMIT, max_body: LONGEST }.send()?;
    if response.truncated { Err(io::ErrorKind::InvalidData.into()) } else { Ok((response.status, response.body)) }
}

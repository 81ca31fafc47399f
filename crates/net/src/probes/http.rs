//! HTTP probes of the gateway and the agent.

use std::net::SocketAddr;

use wire::Note;

use super::{PROBE_TIMEOUT, ProbeResult};
use crate::http::{client, direct_config};

/// The maximum size of a response body.
const MAX_BODY: u64 = 64 * 1024;

pub fn probe_page(address: SocketAddr, path: &str, contains: &str) -> ProbeResult {
    let url = format!("http://{address}{path}");
    match get(&url) {
        Err(error) => ProbeResult::failed(Note::new("http-silent").with("url", url).with("error", error)),
        Ok((200, body)) if body.contains(contains) => ProbeResult::passed(),
        Ok((200, _)) => ProbeResult::failed(Note::new("http-stranger").with("url", url).with("expected", contains)),
        Ok((status, _)) => ProbeResult::failed(Note::new("http-status").with("url", url).with("status", status)),
    }
}

/// Checks that the status is below 400, and ignores the body.
pub fn check_health(address: SocketAddr, path: &str, host: Option<&str>) -> Result<(), Note> {
    let url = format!("http://{address}{path}");
    let status = status(&client(direct_config(PROBE_TIMEOUT).build()), &url, host);
    check_status(&url, status.map_err(|error| Note::new("service-page-silent").with("url", &url).with("error", error))?)
}

pub(super) fn status(client: &ureq::Agent, url: &str, host: Option<&str>) -> Result<u16, ureq::Error> {
    let mut request = client.get(url).header("connection", "close");
    if let Some(host) = host {
        request = request.header("host", host);
    }
    let mut response = request.call()?;
    // Reads the body, because servers log a connection that closes during a response.
    let _ = response.body_mut().with_config().limit(MAX_BODY).read_to_vec();
    Ok(response.status().as_u16())
}

pub(super) fn check_status(url: &str, status: u16) -> Result<(), Note> {
    if status < 400 { Ok(()) } else { Err(Note::new("service-page-status").with("url", url).with("status", status)) }
}

pub(super) fn probe_agent(address: SocketAddr) -> ProbeResult {
    match get(&format!("http://{address}/healthz")) {
        Err(error) => ProbeResult::failed(Note::new("agent-silent").with("address", address).with("error", error)),
        Ok((200, body)) => {
            let json: serde_json::Value = serde_json::from_str(&body).unwrap_or_default();
            let mut result = ProbeResult::passed();
            for name in ["version", "build", "host"] {
                if let Some(value) = json.get(name).and_then(|v| v.as_str()) {
                    result = result.with_reading(name, value);
                }
            }
            result
        }
        Ok((status, _)) => {
            ProbeResult::failed(Note::new("agent-status").with("address", address).with("status", status))
        }
    }
}

/// An agent's metrics, in the Prometheus text format.
pub fn metrics(address: SocketAddr) -> Option<String> {
    body(address, "/metrics")
}

/// The body of an agent's response, if its status is 200.
pub fn body(address: SocketAddr, path: &str) -> Option<String> {
    match get(&format!("http://{address}{path}")) {
        Ok((200, body)) => Some(body),
        _ => None,
    }
}

/// The first value that an agent exports for this metric.
pub fn gauge(agent: SocketAddr, name: &str) -> Option<u64> {
    let metrics = metrics(agent)?;
    metrics.lines().find(|line| line.split(['{', ' ']).next() == Some(name))?.rsplit(' ').next()?.parse().ok()
}

pub fn get(url: &str) -> Result<(u16, String), ureq::Error> {
    get_with(&client(direct_config(PROBE_TIMEOUT).build()), url)
}

pub(super) fn get_with(client: &ureq::Agent, url: &str) -> Result<(u16, String), ureq::Error> {
    let mut response = client.get(url).call()?;
    let status = response.status().as_u16();
    Ok((status, response.body_mut().with_config().limit(MAX_BODY).read_to_string()?))
}

#[cfg(test)]
mod tests {
    use std::io::{Read, Write};
    use std::net::TcpListener;
    use std::time::Duration;

    use super::*;

    fn server(answer: &'static str) -> SocketAddr {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let address = listener.local_addr().unwrap();
        std::thread::spawn(move || {
            for stream in listener.incoming() {
                let mut stream = stream.unwrap();
                let mut buffer = [0; 1024];
                let _ = stream.read(&mut buffer);
                let _ = stream.write_all(answer.as_bytes());
            }
        });
        address
    }

    fn code(seen: &ProbeResult) -> &str {
        seen.note.as_ref().map_or("", |n| n.code.as_str())
    }

    #[test]
    fn the_response_must_be_200_and_identify_the_server() {
        let good = server("HTTP/1.1 200 OK\r\ncontent-length: 10\r\nconnection: close\r\n\r\ndemo node1");
        assert_eq!(probe_page(good, "/healthz", "demo node1"), ProbeResult::passed());
        assert_eq!(code(&probe_page(good, "/healthz", "demo node2")), "http-stranger");
        let moved = server("HTTP/1.1 302 Found\r\nlocation: /x\r\ncontent-length: 0\r\nconnection: close\r\n\r\n");
        assert_eq!(code(&probe_page(moved, "/healthz", "")), "http-status");
    }

    #[test]
    fn a_closed_port_fails_immediately_and_an_unresponsive_one_times_out() {
        let closed = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
        let start = std::time::Instant::now();
        assert_eq!(code(&probe_page(closed, "/", "")), "http-silent");
        assert!(start.elapsed() < Duration::from_millis(200));
        let unresponsive = TcpListener::bind("127.0.0.1:0").unwrap();
        assert_eq!(code(&probe_agent(unresponsive.local_addr().unwrap())), "agent-silent");
        assert!(start.elapsed() < Duration::from_millis(1400));
    }
}

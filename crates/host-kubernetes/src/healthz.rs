//! Queries the `/healthz` endpoints of the kubelet and the control plane components.

use std::net::SocketAddr;

use net::probes::http;
use net::{sanitize_line, web};
use wire::Note;

pub(super) fn healthy(program: &str, port: u16) -> Result<(), Note> {
    let said = match web::page(&format!("https://127.0.0.1:{port}/healthz")) {
        Ok((200, _)) => return Ok(()),
        Ok((_, page)) => page,
        Err(error) => error.to_string(),
    };
    Err(Note::new("kubernetes-unhealthy").with("program", program).with("said", said))
}

pub(super) fn kubelet(address: SocketAddr) -> Result<(), Note> {
    let said = match http::get(&format!("http://{address}/healthz")) {
        Ok((200, _)) => return Ok(()),
        Ok((_, page)) => sanitize_line(&page),
        Err(error) => error.to_string(),
    };
    Err(Note::new("kubernetes-kubelet-silent").with("said", said))
}

//! Queries the `/healthz` endpoints of the kubelet and the control plane components.

use std::net::SocketAddr;

use net::probes::http;
use net::{sanitize_line, web};
use wire::Note;

pub(super) fn check_component(component: &str, port: u16) -> Result<(), Note> {
    let error_text = match web::fetch_page_unverified(&format!("https://127.0.0.1:{port}/healthz")) {
        Ok((200, _)) => return Ok(()),
        Ok((_, page)) => page,
        Err(error) => error.to_string(),
    };
    Err(Note::new("kubernetes-unhealthy").with("program", component).with("said", error_text))
}

pub(super) fn check_kubelet(address: SocketAddr) -> Result<(), Note> {
    let error_text = match http::get(&format!("http://{address}/healthz")) {
        Ok((200, _)) => return Ok(()),
        Ok((_, page)) => sanitize_line(&page),
        Err(error) => error.to_string(),
    };
    Err(Note::new("kubernetes-kubelet-silent").with("said", error_text))
}

//! Reports the state of this host's servers to the gateways, in the format of HAProxy's `agent-check`.
//!
//! That check extracts known keywords from the first line of any reply, so they are sent in the HTTP status line and
//! need no separate port. Without a keyword or a reply, the server's state is unchanged, so a stopped agent has no
//! effect.

use std::sync::Arc;
use std::time::Duration;

use axum::extract::{Path, State};
use axum::response::{IntoResponse, Response};
use hyper::ext::ReasonPhrase;
use wire::service::{DRAINING, SLOW, SPARE_MARKER};
use wire::{AWAITED, ProbeReport};

use crate::board::Board;

/// Longer than a probe round in which another server hangs.
const MAX_REPORT_AGE: Duration = Duration::from_secs(4);

pub async fn state(State(board): State<Arc<Board>>, Path(name): Path<String>) -> Response {
    agent_check_response(&board, &name, |report| match report {
        report if report.readings.contains_key(DRAINING) => "drain",
        // Marking a server down also closes the requests that are about to retry on another one. A server that has
        // exited is therefore drained before the gateway's third check fails.
        report if should_be_running(report) && host_service::refuses_connections(&name) => "drain",
        // A server in maintenance is drained, but remains usable as a last resort.
        report if is_serving(report) && board.maintenance().has(board.host()) => "up drain",
        report if is_serving(report) => "up ready",
        _ => "down",
    })
}

/// Whether the server is usable as a last resort. The last server is slow because it has all the load, and must not be
/// removed for that.
pub async fn last_resort(State(board): State<Arc<Board>>, Path(name): Path<String>) -> Response {
    agent_check_response(&board, &name, |report| {
        if is_serving(report) || report.readings.contains_key(SLOW) { "ready" } else { "drain" }
    })
}

/// The state of a new server version that runs on a spare port. With `maint`, a gateway does not probe that port.
pub async fn next_version(State(board): State<Arc<Board>>, Path(name): Path<String>) -> Response {
    agent_check_response(&board, &name, |report| match report.readings.get(SPARE_MARKER).map(String::as_str) {
        Some("ready") => "ready",
        Some(_) => "drain",
        None => "maint",
    })
}

fn is_serving(report: &ProbeReport) -> bool {
    report.ok && should_be_running(report)
}

fn should_be_running(report: &ProbeReport) -> bool {
    !report.readings.contains_key(AWAITED) && !report.readings.contains_key(wire::singleton::STANDBY)
}

fn agent_check_response(board: &Board, name: &str, keywords: impl Fn(&ProbeReport) -> &'static str) -> Response {
    let (reports, leaf) = (board.reports(components::SERVICE, MAX_REPORT_AGE), components::service_leaf(name));
    let keywords = reports.iter().find(|report| report.component == leaf).map_or("unknown", keywords);
    let mut response = format!("{keywords}\n").into_response();
    response.extensions_mut().insert(ReasonPhrase::from_static(keywords.as_bytes()));
    response
}

//! What a gateway is told of a server on this host, as HAProxy's `agent-check` reads it.
//!
//! That check takes the words that it knows out of the first line of any answer, so they stand in the status line and need
//! no port of their own. Without any, and without an answer, the server stays as it is: an agent that is down costs nothing.

use std::sync::Arc;
use std::time::Duration;

use axum::extract::{Path, State};
use axum::response::{IntoResponse, Response};
use hyper::ext::ReasonPhrase;
use wire::service::{BESIDE, DRAINS, SLOW};
use wire::{AWAITED, ProbeReport};

use crate::board::Board;

/// Longer than a round in which another server hangs.
const RECENT: Duration = Duration::from_secs(4);

pub async fn state(State(board): State<Arc<Board>>, Path(name): Path<String>) -> Response {
    answer(&board, &name, |report| match report {
        report if report.readings.contains_key(DRAINS) => "drain",
        // A gateway that takes a server for down also ends the requests that are about to try another one. So it hears of one
        // that has ended before its own third check fails, and sends nothing there by then.
        report if is_expected(report) && host_service::has_ended(&name) => "drain",
        // It remains a last resort, so it serves if no other instance does.
        report if serves(report) && board.maintained().has(board.host()) => "up drain",
        report if serves(report) => "up ready",
        _ => "down",
    })
}

/// Whether it is better than none. The last server is slow because it has all the load, and must not be taken out for that.
pub async fn last_resort(State(board): State<Arc<Board>>, Path(name): Path<String>) -> Response {
    answer(&board, &name, |report| if serves(report) || report.readings.contains_key(SLOW) { "ready" } else { "drain" })
}

/// Of the new version at its spare port. In maintenance, a gateway does not even try the port.
pub async fn beside(State(board): State<Arc<Board>>, Path(name): Path<String>) -> Response {
    answer(&board, &name, |report| match report.readings.get(BESIDE).map(String::as_str) {
        Some("ready") => "ready",
        Some(_) => "drain",
        None => "maint",
    })
}

fn serves(report: &ProbeReport) -> bool {
    report.ok && is_expected(report)
}

fn is_expected(report: &ProbeReport) -> bool {
    !report.readings.contains_key(AWAITED) && !report.readings.contains_key(wire::singleton::STANDBY)
}

fn answer(board: &Board, name: &str, words: impl Fn(&ProbeReport) -> &'static str) -> Response {
    let (reports, leaf) = (board.reports(components::SERVICE, RECENT), components::service_leaf(name));
    let words = reports.iter().find(|report| report.component == leaf).map_or("unknown", words);
    let mut response = format!("{words}\n").into_response();
    response.extensions_mut().insert(ReasonPhrase::from_static(words.as_bytes()));
    response
}

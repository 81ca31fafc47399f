//! Server-sent events.

use std::time::Duration;

use axum::response::sse::{Event, KeepAlive, Sse};
use axum::response::{IntoResponse, Response};
use futures_util::{Stream, StreamExt};
use serde::Serialize;

/// Streams end after this time. The client reconnects, which checks its session again.
const LIFETIME: Duration = Duration::from_secs(120);
/// The keepalive interval. A client that receives nothing assumes that the server has failed.
pub const HEARTBEAT: Duration = Duration::from_millis(500);

/// Sends each item as one JSON event.
pub fn respond<T: Serialize>(items: impl Stream<Item = T> + Send + 'static) -> Response {
    let events = items.map(|item| Event::default().json_data(item)).take_until(tokio::time::sleep(LIFETIME));
    Sse::new(events).keep_alive(KeepAlive::new().interval(HEARTBEAT)).into_response()
}

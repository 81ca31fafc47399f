//! The agent's HTTP routes. They reply from cached results (the board), and run no probes during a request.

use std::sync::Arc;
use std::time::Duration;

use axum::extract::{Path, Query, State};
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use axum::{Json, Router};
use host_registry::witness;
use host_system::signed::{self, Challenge};
use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::board::{Board, DATABASE};
use crate::metrics;
use crate::replication::failsafe;

/// The routes on the cluster network and on the loopback address.
pub fn router(board: Arc<Board>) -> Router {
    Router::new()
        .route("/healthz", get(healthz))
        .route("/verdict/{name}", get(verdict))
        .route("/primary", get(primary))
        .route("/replica", get(replica))
        .route("/server/{name}", get(crate::agent_check::state))
        .route("/server/{name}/last-resort", get(crate::agent_check::last_resort))
        .route("/server/{name}/beside", get(crate::agent_check::next_version))
        .route("/reach", get(reach))
        .route(wire::network::ROUTE, get(network))
        .route(wire::link::ROUTE, get(links))
        .route(host_storage::glusterfs::peers::ROUTE, get(brick))
        .route(crate::grants::ROUTE, get(grant))
        .route(crate::quarantine::ROUTE, get(galera))
        .route(failsafe::ROUTE, get(confirm_primary))
        .route(witness::ROUTE, get(bootstrap))
        .route("/metrics", get(metrics))
        .with_state(board)
}

/// The only route on service networks.
pub(crate) fn service_network_router(board: Arc<Board>) -> Router {
    Router::new().route(wire::link::ROUTE, get(links)).with_state(board)
}

/// The state of this host's network links; 503 while it is unknown.
async fn links(State(board): State<Arc<Board>>) -> Response {
    board.links.report().map_or_else(|| StatusCode::SERVICE_UNAVAILABLE.into_response(), |it| Json(it).into_response())
}

async fn network(State(board): State<Arc<Board>>) -> Response {
    Json(board.network.report()).into_response()
}

async fn healthz(State(board): State<Arc<Board>>) -> Response {
    Json(json!({ "version": env!("CARGO_PKG_VERSION"), "build": board.build_id, "host": board.host() })).into_response()
}

#[derive(Default, Deserialize)]
struct VerdictQuery {
    /// The caller is an HAProxy that treats 404 as a drain (`components::server::DRAIN_CHECK_PATH`).
    #[serde(default)]
    drain: bool,
}

/// 200 if the verdict passes. 503 with the reason if it fails or has no result yet. 404 for an unknown verdict, and on
/// request for a drained writer.
async fn verdict(
    State(board): State<Arc<Board>>,
    Path(name): Path<String>,
    Query(query): Query<VerdictQuery>,
) -> Response {
    // Hold the request after an agent restart: two quick failures would make HAProxy close the writer's sessions.
    while name == DATABASE && board.awaits_first_verdict(&name) {
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
    match board.health_check(&name) {
        Some(verdict) if query.drain && name == DATABASE && board.is_draining(verdict.ok) => {
            (StatusCode::NOT_FOUND, Json(verdict)).into_response()
        }
        Some(verdict) if verdict.ok => (StatusCode::OK, Json(verdict)).into_response(),
        Some(verdict) => (StatusCode::SERVICE_UNAVAILABLE, Json(verdict)).into_response(),
        None => StatusCode::NOT_FOUND.into_response(),
    }
}

/// 200 if this host's database is the primary or the writer.
async fn primary(board: State<Arc<Board>>) -> Response {
    verdict(board, Path("database".to_owned()), Query(VerdictQuery::default())).await
}

const DEFAULT_MAX_LAG: Duration = Duration::from_secs(10);

#[derive(Deserialize)]
struct ReplicaQuery {
    /// Seconds.
    max_lag: Option<u32>,
}

/// 200 if this host is a replica that follows the current primary within `max_lag`.
async fn replica(State(board): State<Arc<Board>>, Query(query): Query<ReplicaQuery>) -> Response {
    let max_lag = query.max_lag.map_or(DEFAULT_MAX_LAG, |s| Duration::from_secs(s.into()));
    let lag = board.lag();
    let ok = lag.is_some_and(|lag| lag <= max_lag);
    let status = if ok { StatusCode::OK } else { StatusCode::SERVICE_UNAVAILABLE };
    let body = json!({ "ok": ok, "lagMs": lag.map(|l| u64::try_from(l.as_millis()).unwrap_or(u64::MAX)) });
    (status, Json(body)).into_response()
}

/// This host's reachability report; 503 if it has none, or only a stale one.
async fn reach(State(board): State<Arc<Board>>) -> Response {
    match board.reach_report() {
        Some(report) => Json(report).into_response(),
        None => StatusCode::SERVICE_UNAVAILABLE.into_response(),
    }
}

#[derive(Deserialize)]
struct ReportQuery {
    /// Absent in requests from operators and from earlier releases, which get the report unsigned.
    nonce: Option<String>,
}

/// Responds with a report, or with 503 if there is none or it cannot be signed. It runs on a blocking thread, so that
/// file access does not delay health checks.
async fn report<T: Serialize + 'static>(
    route: &'static str,
    query: ReportQuery,
    read: impl FnOnce() -> Option<T> + Send + 'static,
) -> Response {
    let respond = move || match (read(), query.nonce) {
        (None, _) => StatusCode::SERVICE_UNAVAILABLE.into_response(),
        (Some(content), None) => Json(content).into_response(),
        (Some(content), Some(nonce)) => {
            match Challenge::received(route, nonce).sign(&signed::credentials(), &content) {
                Ok(signed) => Json(signed).into_response(),
                Err(error) => (StatusCode::SERVICE_UNAVAILABLE, error.to_string()).into_response(),
            }
        }
    };
    tokio::task::spawn_blocking(respond).await.unwrap_or_else(|_| StatusCode::SERVICE_UNAVAILABLE.into_response())
}

/// The report of this host's GlusterFS brick for its peers; 503 while its state is unknown.
async fn brick(Query(query): Query<ReportQuery>) -> Response {
    report(host_storage::glusterfs::peers::ROUTE, query, host_storage::glusterfs::peers::local).await
}

/// This host's report as a witness of the bootstrap pair.
async fn bootstrap(Query(query): Query<ReportQuery>) -> Response {
    report(witness::ROUTE, query, || Some(witness::local())).await
}

/// For how long this host will not replace the writer; 503 if it gives no grant.
async fn grant(State(board): State<Arc<Board>>, Query(query): Query<ReportQuery>) -> Response {
    report(crate::grants::ROUTE, query, move || board.grant_reply()).await
}

/// The condition of this host's Galera member; 503 while it is unknown.
async fn galera(Query(query): Query<ReportQuery>) -> Response {
    let read = || Some(host_database::galera::QuarantineReport::current()?.member);
    report(crate::quarantine::ROUTE, query, read).await
}

/// For how long a primary without etcd may keep serving; 503 if this host does not confirm it.
async fn confirm_primary(Query(query): Query<ReportQuery>) -> Response {
    report(failsafe::ROUTE, query, failsafe::confirm).await
}

async fn metrics(State(board): State<Arc<Board>>) -> Response {
    ([(header::CONTENT_TYPE, "text/plain; version=0.0.4")], metrics::render(&board)).into_response()
}

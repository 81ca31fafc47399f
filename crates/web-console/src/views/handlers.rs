//! The routes of the views.

use std::sync::Arc;

use axum::Json;
use axum::extract::{Path, Query, State};
use axum::response::Response;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use super::Monitor;
use crate::api::{
    AlertsView, BackupsView, CertificateView, HistoryQuery, HistoryView, Live, ProbeQuery, ProbeResult, ResourcesView,
};
use crate::error::ApiResult;
use crate::language::Language;

pub fn routes() -> OpenApiRouter<Arc<Monitor>> {
    OpenApiRouter::new()
        .routes(routes!(read_status))
        .routes(routes!(follow_status))
        .routes(routes!(list_probes))
        .routes(routes!(read_resources))
        .routes(routes!(read_history))
        .routes(routes!(list_alerts))
        .routes(routes!(list_backups))
        .routes(routes!(list_certificates))
}

/// The state of the cluster, with its age.
#[utoipa::path(get, path = "/api/status", responses((status = OK, body = Live)))]
async fn read_status(State(monitor): State<Arc<Monitor>>, Language(texts): Language) -> Json<Live> {
    Json(monitor.live(&texts).await)
}

/// The state of the cluster as server-sent events: on each change, and at least once a second.
#[utoipa::path(
    get,
    path = "/api/status/events",
    responses((status = OK, body = Live, content_type = "text/event-stream"))
)]
async fn follow_status(State(monitor): State<Arc<Monitor>>, Language(texts): Language) -> Response {
    crate::events::respond(monitor.events(texts))
}

/// The latest result of each probe on the reachable hosts.
#[utoipa::path(get, path = "/api/probes", params(ProbeQuery), responses((status = OK, body = Vec<ProbeResult>)))]
async fn list_probes(
    State(monitor): State<Arc<Monitor>>,
    Language(texts): Language,
    Query(query): Query<ProbeQuery>,
) -> ApiResult<Vec<ProbeResult>> {
    Ok(Json(monitor.probes(query, &texts).await?))
}

/// A host's load, memory and disk use, or null if its agent has not reported them recently.
#[utoipa::path(
    get,
    path = "/api/hosts/{host}/resources",
    params(("host" = String, Path)),
    responses((status = OK, body = Option<ResourcesView>))
)]
async fn read_resources(
    State(monitor): State<Arc<Monitor>>,
    Language(texts): Language,
    Path(host): Path<String>,
) -> Json<Option<ResourcesView>> {
    Json(monitor.resources(&model::HostName(host), &texts))
}

/// The timeline and its incidents, latest first.
#[utoipa::path(get, path = "/api/history", params(HistoryQuery), responses((status = OK, body = HistoryView)))]
async fn read_history(
    State(monitor): State<Arc<Monitor>>,
    Language(texts): Language,
    Query(query): Query<HistoryQuery>,
) -> ApiResult<HistoryView> {
    Ok(Json(monitor.history(query, &texts).await?))
}

/// Every alert rule of the cluster, with its state and its runbook entry.
#[utoipa::path(get, path = "/api/alerts", responses((status = OK, body = AlertsView)))]
async fn list_alerts(State(monitor): State<Arc<Monitor>>, Language(texts): Language) -> ApiResult<AlertsView> {
    Ok(Json(monitor.alerts(&texts).await?))
}

/// The backups at the target, or else those that the hosts have reported.
#[utoipa::path(get, path = "/api/backups", responses((status = OK, body = BackupsView)))]
async fn list_backups(State(monitor): State<Arc<Monitor>>, Language(texts): Language) -> ApiResult<BackupsView> {
    Ok(Json(monitor.backups(&texts).await?))
}

/// When the certificates on the reachable hosts expire, earliest first.
#[utoipa::path(get, path = "/api/certificates", responses((status = OK, body = Vec<CertificateView>)))]
async fn list_certificates(
    State(monitor): State<Arc<Monitor>>,
    Language(texts): Language,
) -> ApiResult<Vec<CertificateView>> {
    Ok(Json(monitor.certificates(&texts).await?))
}

//! Assembles the routes and the OpenAPI document.

use std::sync::Arc;

use axum::extract::DefaultBodyLimit;
use axum::middleware::{from_fn, from_fn_with_state, map_response};
use axum::routing::get;
use axum::{Json, Router};
use utoipa::OpenApi as _;
use utoipa::openapi::security::{Http, HttpAuthScheme, SecurityScheme};
use utoipa::openapi::{Content, OpenApi, Ref, ResponseBuilder};
use utoipa_axum::router::OpenApiRouter;

use crate::api::{Errors, Mode};
use crate::guard::{self, Guard};
use crate::views::Monitor;
use crate::what_if::Calculator;
use crate::workspace::Workspace;
use crate::{assets, connection, design, error, logs, runs, session, views, what_if};

#[derive(utoipa::OpenApi)]
#[openapi(
    info(title = "Quorate console", description = "Texts follow the header Accept-Language: en or zh-CN."),
    security(("session" = [])),
    components(schemas(Errors))
)]
struct Document;

/// The state that only the operator's console has.
pub(crate) struct OperatorParts {
    pub workspace: Arc<Workspace>,
    pub runs: Arc<runs::Runs>,
}

pub(crate) fn router(guard: Guard, monitor: Arc<Monitor>, operator: Option<OperatorParts>) -> Router {
    let mode = guard.sessions.mode();
    let calculator = Calculator::new(Arc::clone(&monitor), operator.as_ref().map(|parts| Arc::clone(&parts.workspace)));
    let mut api = OpenApiRouter::new()
        .merge(session::routes().with_state(Arc::clone(&guard.sessions)))
        .merge(views::routes().with_state(Arc::clone(&monitor)))
        .merge(what_if::routes().with_state(Arc::new(calculator)));
    if let Some(OperatorParts { workspace, runs }) = operator {
        api = api.merge(connection::routes().with_state(connection::Connections::new(monitor, Arc::clone(&workspace))));
        api = api.merge(design::routes().merge(logs::routes()).with_state(workspace));
        api = api.merge(runs::routes().with_state(runs));
    }
    let routes = Router::from(api)
        .route("/api/openapi.json", get(move || async move { Json(openapi(mode)) }))
        .fallback(assets::serve);
    // The layers wrap the whole router, so that no route or fallback can be added outside the guard.
    Router::new()
        .fallback_service(routes)
        .layer(DefaultBodyLimit::disable())
        .layer(from_fn_with_state(Arc::new(guard), guard::check))
        .layer(from_fn(error::render))
        .layer(map_response(guard::add_headers))
}

pub fn openapi(mode: Mode) -> OpenApi {
    let mut document = Document::openapi();
    let mut parts =
        vec![session::routes().into_openapi(), views::routes().into_openapi(), what_if::routes().into_openapi()];
    if mode == Mode::Operator {
        parts.extend([design::routes().into_openapi(), logs::routes().into_openapi(), runs::routes().into_openapi()]);
        parts.push(connection::routes().into_openapi());
    }
    parts.into_iter().for_each(|part| document.merge(part));
    let bearer = SecurityScheme::Http(Http::new(HttpAuthScheme::Bearer));
    document.components.get_or_insert_default().add_security_scheme("session", bearer);
    let errors = Content::new(Some(Ref::from_schema_name("Errors")));
    let refused = ResponseBuilder::new().description("Refused or failed").content("application/json", errors).build();
    let items = document.paths.paths.values_mut();
    for operation in items.flat_map(|item| [&mut item.get, &mut item.post, &mut item.put, &mut item.delete]).flatten() {
        operation.responses.responses.insert("4XX".to_owned(), refused.clone().into());
    }
    document
}

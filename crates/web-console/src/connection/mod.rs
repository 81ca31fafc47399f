//! The routes of the Connect page. Only the operator's console serves them, because one reveals passwords.

mod details;

use std::sync::Arc;

use axum::Json;
use axum::extract::State;
use ops::Failure;
use tokio::sync::Semaphore;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;
use wire::{Note, code};

use crate::api::{ConnectionDetails, RevealPassword, RevealedPassword, RootCertificates};
use crate::error::ApiResult;
use crate::ssh_source::SshSource;
use crate::views::{Monitor, run_exclusively};
use crate::workspace::Workspace;

pub struct Connections {
    monitor: Arc<Monitor>,
    workspace: Arc<Workspace>,
    /// Connects only when a password or the root CA is requested.
    source: SshSource,
    semaphore: Arc<Semaphore>,
}

impl Connections {
    pub fn new(monitor: Arc<Monitor>, workspace: Arc<Workspace>) -> Arc<Self> {
        let source = SshSource::new(Arc::clone(&workspace));
        Arc::new(Self { monitor, workspace, source, semaphore: Arc::new(Semaphore::new(1)) })
    }
}

pub fn routes() -> OpenApiRouter<Arc<Connections>> {
    OpenApiRouter::new().routes(routes!(connection_details)).routes(routes!(reveal_password)).routes(routes!(root_ca))
}

/// The addresses and accounts of the applied cluster.
#[utoipa::path(get, path = "/api/connection", responses((status = OK, body = ConnectionDetails)))]
async fn connection_details(State(state): State<Arc<Connections>>) -> ApiResult<ConnectionDetails> {
    let cluster = state.monitor.cluster().ok_or_else(|| Failure::failed(Note::new("console-not-observed")))?;
    Ok(Json(details::of(&cluster, &state.workspace.path)))
}

/// Reads one of the passwords that the connection details refer to.
#[utoipa::path(
    post,
    path = "/api/connection/password",
    request_body = RevealPassword,
    responses((status = OK, body = RevealedPassword))
)]
async fn reveal_password(
    State(state): State<Arc<Connections>>,
    Json(RevealPassword { name }): Json<RevealPassword>,
) -> ApiResult<RevealedPassword> {
    let semaphore = Arc::clone(&state.semaphore);
    let read = async move {
        let hosts = state.source.connect().await?;
        let known = details::of(hosts.cluster(), &state.workspace.path).password_names();
        if !known.contains(&name) {
            let note = Note::new(code::SECRET_UNKNOWN).with("name", name).with("known", known.join(", "));
            return Err(Failure::input(note));
        }
        hosts.password(&name).await
    };
    let password = run_exclusively(semaphore, read).await?;
    Ok(Json(RevealedPassword { password: password.expose().to_owned() }))
}

/// The root CA certificate, from the control hosts: this machine's copy may be missing or outdated.
#[utoipa::path(get, path = "/api/connection/root-ca", responses((status = OK, body = RootCertificates)))]
async fn root_ca(State(state): State<Arc<Connections>>) -> ApiResult<RootCertificates> {
    let semaphore = Arc::clone(&state.semaphore);
    let read = async move { state.source.connect().await?.root_certificates().await };
    Ok(Json(RootCertificates { pem: run_exclusively(semaphore, read).await? }))
}

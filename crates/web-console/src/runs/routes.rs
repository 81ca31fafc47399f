//! The routes for operations and their runs.

use std::sync::Arc;
use std::time::Duration;

use axum::Json;
use axum::extract::{Path, State};
use axum::http::StatusCode;
use axum::response::Response;
use futures_util::{Stream, stream};
use messages::Texts;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use super::run::Run;
use super::workflow::{self, Context};
use super::{Runs, request};
use crate::api::{Answer, CommandLine, Operation, OperationChoices, RunSummary, RunView};
use crate::error::{ApiError, ApiResult, blocking};
use crate::events;
use crate::language::Language;

const MIN_INTERVAL: Duration = Duration::from_millis(200);
/// The rate limit for progress events. Each contains the whole plan, so a large plan is sent less often.
const BYTES_PER_MS: usize = 1000;

pub fn routes() -> OpenApiRouter<Arc<Runs>> {
    OpenApiRouter::new()
        .routes(routes!(operation_choices))
        .routes(routes!(equivalent_command))
        .routes(routes!(list_runs, start_run))
        .routes(routes!(read_run))
        .routes(routes!(follow_run))
        .routes(routes!(answer_question))
        .routes(routes!(stop_run))
}

/// The choices that the saved cluster file offers.
#[utoipa::path(get, path = "/api/operations", responses((status = OK, body = OperationChoices)))]
async fn operation_choices(State(runs): State<Arc<Runs>>) -> ApiResult<OperationChoices> {
    blocking(move || Ok(request::choices(runs.workspace.load().ok().as_ref().map(|file| &file.cluster))))
        .await
        .map(Json)
}

/// Validates an operation, and returns the CLI command that does the same.
#[utoipa::path(
    post, path = "/api/operations/command", request_body = Operation, responses((status = OK, body = CommandLine))
)]
async fn equivalent_command(State(runs): State<Arc<Runs>>, Json(operation): Json<Operation>) -> ApiResult<CommandLine> {
    let validate = move || {
        let (request, command) = request::parse(&operation, &runs.workspace.path)?;
        if let Ok(file) = runs.workspace.load() {
            request.check(&file)?;
        }
        Ok(CommandLine { command })
    };
    blocking(validate).await.map(Json)
}

/// The runs since the console started, latest first. Old ones are dropped.
#[utoipa::path(get, path = "/api/runs", responses((status = OK, body = Vec<RunSummary>)))]
async fn list_runs(State(runs): State<Arc<Runs>>) -> Json<Vec<RunSummary>> {
    Json(runs.list().runs.iter().map(|run| run.summary()).collect())
}

/// Starts an operation on the saved cluster file, unless another is in progress.
#[utoipa::path(post, path = "/api/runs", request_body = Operation, responses((status = CREATED, body = RunSummary)))]
async fn start_run(
    State(runs): State<Arc<Runs>>,
    Language(texts): Language,
    Json(operation): Json<Operation>,
) -> Result<(StatusCode, Json<RunSummary>), ApiError> {
    let start = move || {
        let (request, command) = request::parse(&operation, &runs.workspace.path)?;
        let file = runs.workspace.load()?;
        request.check(&file)?;
        texts.set_service_names(&file.cluster);
        let workflow = async move |context: &Context| workflow::perform(request, context, &texts).await;
        runs.start((operation, command), file, workflow)
    };
    Ok((StatusCode::CREATED, Json(blocking(start).await?.summary())))
}

/// The complete state of a run.
#[utoipa::path(get, path = "/api/runs/{id}", params(("id" = u64, Path)), responses((status = OK, body = RunView)))]
async fn read_run(State(runs): State<Arc<Runs>>, Language(texts): Language, Path(id): Path<u64>) -> ApiResult<RunView> {
    view(runs.get(id)?, texts).await.map(Json)
}

/// The state of a run, now and after each change. The stream ends after the final state.
#[utoipa::path(
    get, path = "/api/runs/{id}/events", params(("id" = u64, Path)),
    responses((status = OK, body = RunView, content_type = "text/event-stream"))
)]
async fn follow_run(
    State(runs): State<Arc<Runs>>,
    Language(texts): Language,
    Path(id): Path<u64>,
) -> Result<Response, ApiError> {
    Ok(events::respond(views(runs.get(id)?, texts)))
}

/// Answers the question that a run waits for.
#[utoipa::path(
    post, path = "/api/runs/{id}/answer", params(("id" = u64, Path)), request_body = Answer,
    responses((status = NO_CONTENT))
)]
async fn answer_question(
    State(runs): State<Arc<Runs>>,
    Path(id): Path<u64>,
    Json(answer): Json<Answer>,
) -> Result<StatusCode, ApiError> {
    runs.get(id)?.answer(answer).map(|()| StatusCode::NO_CONTENT)
}

/// Stops a run at its next safe point. It has no effect on one that has ended.
#[utoipa::path(post, path = "/api/runs/{id}/stop", params(("id" = u64, Path)), responses((status = NO_CONTENT)))]
async fn stop_run(State(runs): State<Arc<Runs>>, Path(id): Path<u64>) -> Result<StatusCode, ApiError> {
    runs.get(id)?.stop();
    Ok(StatusCode::NO_CONTENT)
}

async fn view(run: Arc<Run>, texts: Texts) -> Result<RunView, ApiError> {
    blocking(move || Ok(run.view(&texts))).await
}

/// Streams a run's state. Progress updates are coalesced; a question, a stop and the end are sent immediately.
pub(super) fn views(run: Arc<Run>, texts: Texts) -> impl Stream<Item = RunView> + Send + 'static {
    stream::unfold(Some((run.subscribe(), true)), move |state| {
        let (run, texts) = (Arc::clone(&run), texts.clone());
        async move {
            let ((mut status, mut transcript), is_first) = state?;
            if !is_first {
                let interval = MIN_INTERVAL.max(Duration::from_millis((run.size() / BYTES_PER_MS) as u64));
                let progress = async {
                    tokio::time::sleep(interval).await;
                    transcript.changed().await
                };
                tokio::select! {
                    _ = status.changed() => {}
                    _ = progress => {}
                }
            }
            status.mark_unchanged();
            transcript.mark_unchanged();
            let view = view(run, texts).await.ok()?;
            let next = view.summary.ended_ms.is_none().then_some(((status, transcript), false));
            Some((view, next))
        }
    })
}

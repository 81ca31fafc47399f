//! Reads, checks and saves the cluster file. The browser edits its text, so comments are kept.

mod translation;

use std::path::Path;
use std::sync::Arc;

use axum::Json;
use axum::extract::State;
use axum::http::StatusCode;
use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use messages::Texts;
use model::Problem;
use ops::{ClusterFile, Failure, files};
use ring::digest::{SHA256, digest};
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;
use wire::Note;

use crate::api::{Draft, DraftAnalysis, FileProblem, Message, SaveFile, SavedFile, Templates};
use crate::error::{ApiError, ApiResult, MAX_PROBLEMS, blocking};
use crate::language::Language;
use crate::what_if;
use crate::workspace::Workspace;

pub fn routes() -> OpenApiRouter<Arc<Workspace>> {
    OpenApiRouter::new()
        .routes(routes!(templates))
        .routes(routes!(schema))
        .routes(routes!(read_file, save_file))
        .routes(routes!(analyze))
}

/// Refuses a path that could not be saved to, before the operator has designed anything.
pub fn check_path(path: &Path) -> Result<(), Failure> {
    let directory = path.parent().filter(|parent| !parent.as_os_str().is_empty()).unwrap_or(Path::new("."));
    let is_usable = path != Path::new("-") && (path.is_file() || (!path.exists() && directory.is_dir()));
    if is_usable { Ok(()) } else { Err(Failure::input(Note::new("console-bad-path").with("path", path.display()))) }
}

fn read(path: &Path) -> Result<Option<String>, Failure> {
    path.exists().then(|| files::read_cluster_file(path)).transpose()
}

fn content_hash(text: &str) -> String {
    URL_SAFE_NO_PAD.encode(digest(&SHA256, text.as_bytes()))
}

/// Builds the response. Line endings become `\n`, which editors in browsers use.
fn saved_file(path: &Path, text: Option<&str>) -> SavedFile {
    SavedFile {
        path: path.display().to_string(),
        version: text.map(content_hash),
        text: text.map(|text| text.replace("\r\n", "\n")),
    }
}

/// The presets and guides.
#[utoipa::path(get, path = "/api/templates", responses((status = OK, body = Templates)))]
async fn templates(Language(texts): Language) -> ApiResult<Templates> {
    blocking(move || Ok(crate::templates::all(&texts))).await.map(Json)
}

/// The JSON Schema of the cluster file, as `quorate schema` prints it, with translated descriptions.
#[utoipa::path(get, path = "/api/schema", responses((status = OK, body = Object)))]
async fn schema(Language(texts): Language) -> ApiResult<serde_json::Value> {
    blocking(move || Ok(self::translation::schema(&texts))).await.map(Json)
}

/// The cluster file as it is saved.
#[utoipa::path(get, path = "/api/file", responses((status = OK, body = SavedFile)))]
async fn read_file(State(workspace): State<Arc<Workspace>>) -> ApiResult<SavedFile> {
    blocking(move || Ok(saved_file(&workspace.path, read(&workspace.path)?.as_deref()))).await.map(Json)
}

/// Saves a valid cluster file, in the encoding and with the line endings that it had.
#[utoipa::path(put, path = "/api/file", request_body = SaveFile, responses((status = OK, body = SavedFile)))]
async fn save_file(State(workspace): State<Arc<Workspace>>, Json(request): Json<SaveFile>) -> ApiResult<SavedFile> {
    blocking(move || save(&workspace.path, &request)).await.map(Json)
}

fn save(path: &Path, request: &SaveFile) -> Result<SavedFile, ApiError> {
    let conflict =
        || ApiError::new(StatusCode::CONFLICT, Note::new("console-file-changed").with("path", path.display()));
    let previous = read(path)?;
    if previous.as_deref().map(content_hash) != request.based_on {
        return Err(conflict());
    }
    let mut text = request.text.trim_start_matches('\u{feff}').replace("\r\n", "\n");
    if previous.as_ref().is_some_and(|previous| previous.contains("\r\n")) {
        text = text.replace('\n', "\r\n");
    }
    ClusterFile::validate(path, &text)?;
    let is_saved = match &previous {
        Some(previous) => files::replace(path, previous, &text)?,
        None => files::create(path, &text)?,
    };
    if is_saved { Ok(saved_file(path, Some(&text))) } else { Err(conflict()) }
}

/// Validates a text, and calculates its topology and failure tolerance. Saves nothing.
#[utoipa::path(post, path = "/api/analysis", request_body = Draft, responses((status = OK, body = DraftAnalysis)))]
async fn analyze(Language(texts): Language, Json(draft): Json<Draft>) -> ApiResult<DraftAnalysis> {
    what_if::calculate(move || Ok(analysis(&draft.text, &texts))).await
}

fn analysis(text: &str, texts: &Texts) -> DraftAnalysis {
    let mut cluster = match model::parse(text) {
        Ok(cluster) => cluster,
        Err(problems) => {
            let problems =
                problems.0.iter().take(MAX_PROBLEMS).map(|problem| locate_problem(problem, text, texts)).collect();
            return DraftAnalysis { problems, warnings: vec![], topology: None, survey: None };
        }
    };
    cluster.warnings.extend(model::empty_key_warnings(text));
    let warnings =
        [report::warnings::file_warnings(&cluster, texts), report::warnings::component_warnings(&cluster, texts)];
    let mut warnings: Vec<_> = warnings.into_iter().flatten().map(Message::from).collect();
    warnings.extend(components::database_backup_warning(&cluster).map(|note| Message::from_note(&note, texts)));
    warnings.extend(
        components::service_clash(&cluster).map(|(host, note)| Message::from_note(&note, texts).with_host(&host.name)),
    );
    let survey = what_if::view(&cluster, vec![], texts);
    let survey = survey.inspect_err(|failure| warnings.extend(crate::error::messages(failure, texts))).ok();
    DraftAnalysis { problems: vec![], warnings, topology: Some(what_if::topology(&cluster, texts)), survey }
}

fn locate_problem(problem: &Problem, text: &str, texts: &Texts) -> FileProblem {
    let position = |offset: usize| text[..text.floor_char_boundary(offset)].encode_utf16().count();
    let [message, reason, hint] = [None, Some("reason"), Some("hint")].map(|part| texts.problem(problem, part));
    FileProblem {
        code: problem.code.to_owned(),
        line: problem.span.line as usize,
        from: position(problem.span.offset),
        to: position(problem.span.offset + problem.span.len),
        message,
        reason,
        hint,
    }
}

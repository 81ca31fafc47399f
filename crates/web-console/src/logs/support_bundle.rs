//! `quorate support-bundle` as a download. The archive is never written to this machine's disk.

use std::sync::Arc;

use axum::extract::{Query, State};
use axum::{Extension, Json};
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use messages::Texts;
use ops::Failure;
use ops::support::{BundleOptions, DEFAULT_LINES};
use ops::watch::Hosts;
use tokio::runtime::Handle;
use wire::Note;

use super::Reader;
use crate::api::{Message, SupportBundleQuery, SupportBundleView};
use crate::error::ApiResult;
use crate::language::Language;
use crate::views::{MAX_TIME_MS, run_exclusively};
use crate::workspace::Workspace;

/// A redacted archive with the status, history and configuration, and the logs of a period.
#[utoipa::path(
    get,
    path = "/api/support-bundle",
    params(SupportBundleQuery),
    responses((status = OK, body = SupportBundleView))
)]
pub(super) async fn read_support_bundle(
    State(workspace): State<Arc<Workspace>>,
    Extension(reader): Extension<Arc<Reader>>,
    Language(texts): Language,
    Query(query): Query<SupportBundleQuery>,
) -> ApiResult<SupportBundleView> {
    let options = BundleOptions {
        output: None,
        since_ms: query.since_ms.clamp(0, MAX_TIME_MS),
        until_ms: query.until_ms.map(|ms| ms.clamp(0, MAX_TIME_MS)),
        lines: DEFAULT_LINES,
    };
    let semaphore = Arc::clone(&reader.bundles);
    let collect = async move {
        let hosts = reader.connect(workspace).await?;
        // Redaction and compression take seconds, and must not delay the status.
        let task = tokio::task::spawn_blocking(move || Handle::current().block_on(view(&hosts, &options, &texts)));
        task.await.map_err(|error| Failure::failed(error.to_string()))?
    };
    Ok(Json(run_exclusively(semaphore, collect).await?))
}

async fn view(hosts: &Hosts, options: &BundleOptions, texts: &Texts) -> Result<SupportBundleView, Failure> {
    let (bundle, archive) = hosts.support_bundle(options, &|note: &Note| texts.note(note)).await?;
    let manifest = &bundle.manifest;
    let missing = manifest.missing.iter().map(|omission| {
        let message = Message::from_note(&Note::new("support-missing").with_note("error", &omission.reason), texts);
        Message { text: format!("{}: {}", omission.item, message.text), ..message }
    });
    let notes = manifest.warnings.iter().cloned().chain(manifest.truncation_warning());
    Ok(SupportBundleView {
        name: bundle.path.display().to_string(),
        base64: STANDARD.encode(archive),
        warnings: notes.map(|note| Message::from_note(&note, texts)).chain(missing).collect(),
    })
}

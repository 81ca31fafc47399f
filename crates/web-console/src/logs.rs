//! The journals of the cluster's units. Only the operator's console serves them.

use std::sync::{Arc, OnceLock};

use axum::extract::{Query, State};
use axum::{Extension, Json};
use messages::Texts;
use ops::Failure;
use ops::logs::{LogFilter, LogLine};
use tokio::sync::Semaphore;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;
use wire::Note;
use wire::text::printable;

use crate::api::{LogLineView, LogQuery, LogsView, Message, Named, Tone};
use crate::error::ApiResult;
use crate::language::Language;
use crate::source::ObserveError;
use crate::ssh_source::SshSource;
use crate::views::{MAX_TIME_MS, non_empty, page_size, run_exclusively};
use crate::workspace::Workspace;

/// Logs have their own connections, on which a large page cannot delay the status.
struct Reader {
    source: OnceLock<SshSource>,
    semaphore: Arc<Semaphore>,
}

pub fn routes() -> OpenApiRouter<Arc<Workspace>> {
    let reader = Arc::new(Reader { source: OnceLock::new(), semaphore: Arc::new(Semaphore::new(1)) });
    OpenApiRouter::new().routes(routes!(read_logs)).layer(Extension(reader))
}

/// The latest journal entries of the cluster's units, merged from all reachable hosts.
#[utoipa::path(get, path = "/api/logs", params(LogQuery), responses((status = OK, body = LogsView)))]
async fn read_logs(
    State(workspace): State<Arc<Workspace>>,
    Extension(reader): Extension<Arc<Reader>>,
    Language(texts): Language,
    Query(query): Query<LogQuery>,
) -> ApiResult<LogsView> {
    let filter = LogFilter {
        component: non_empty(query.component),
        hosts: non_empty(query.host).map(model::HostName).into_iter().collect(),
        since_ms: query.since_ms.map(|ms| ms.clamp(0, MAX_TIME_MS)),
        until_ms: None,
        lines: Some(page_size(query.lines)),
    };
    let semaphore = Arc::clone(&reader.semaphore);
    let read = async move { view(reader.source.get_or_init(|| SshSource::new(workspace)), filter, texts).await };
    Ok(Json(run_exclusively(semaphore, read).await?))
}

async fn view(source: &SshSource, filter: LogFilter, texts: Texts) -> Result<LogsView, Failure> {
    let hosts = source.connect().await.map_err(|why| match why {
        ObserveError::NoFile(None) => Failure::failed(Note::new("console-no-file")),
        ObserveError::NotDeployed => Failure::failed(Note::new("not-deployed")),
        ObserveError::NoFile(Some(failure)) | ObserveError::NotConnected(failure) | ObserveError::Failed(failure) => {
            failure
        }
    })?;
    let logs = hosts.logs(&filter).await?;
    let sources = components::logs::sources(hosts.cluster());
    Ok(LogsView {
        truncated: logs.truncated || Some(logs.entries.len()) == filter.lines,
        lines: logs.entries.into_iter().map(line_view).collect(),
        components: sources.iter().map(|source| Named::component(&source.name, &texts)).collect(),
        warnings: logs.unreachable.iter().map(|(host, why)| Message::from_note(why, &texts).with_host(host)).collect(),
    })
}

fn line_view(LogLine { host, entry }: LogLine) -> LogLineView {
    LogLineView {
        at_ms: entry.at_ms,
        host: host.0,
        unit: printable(entry.unit.trim_end_matches(".service")).into_owned(),
        tone: match entry.priority {
            Some(0..=3) => Tone::Bad,
            Some(4) => Tone::Warning,
            _ => Tone::Info,
        },
        text: entry.message.lines().map(printable).collect::<Vec<_>>().join("\n"),
    }
}

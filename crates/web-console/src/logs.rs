//! The journals of the cluster's units. Only the operator's console serves them.

mod support_bundle;

use std::sync::{Arc, OnceLock};

use axum::extract::{Query, State};
use axum::{Extension, Json};
use messages::Texts;
use ops::Failure;
use ops::logs::{LogFilter, LogLine, parse_priority};
use ops::watch::Hosts;
use tokio::sync::Semaphore;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;
use wire::logs::Search;
use wire::text::printable;

use crate::api::{LogLineView, LogQuery, LogsView, Message, Named, Tone};
use crate::error::ApiResult;
use crate::language::Language;
use crate::ssh_source::SshSource;
use crate::views::{MAX_TIME_MS, non_empty, page_size, run_exclusively};
use crate::workspace::Workspace;

/// Logs have their own connections, on which a large page cannot delay the status.
struct Reader {
    source: OnceLock<SshSource>,
    pages: Arc<Semaphore>,
    bundles: Arc<Semaphore>,
}

impl Reader {
    async fn connect(&self, workspace: Arc<Workspace>) -> Result<Hosts, Failure> {
        Ok(self.source.get_or_init(|| SshSource::new(workspace)).connect().await?)
    }
}

pub fn routes() -> OpenApiRouter<Arc<Workspace>> {
    let [pages, bundles] = [1, 1].map(|permits| Arc::new(Semaphore::new(permits)));
    OpenApiRouter::new()
        .routes(routes!(read_logs))
        .routes(routes!(support_bundle::read_support_bundle))
        .layer(Extension(Arc::new(Reader { source: OnceLock::new(), pages, bundles })))
}

/// The latest journal entries of the cluster's units, merged from all reachable hosts.
#[utoipa::path(get, path = "/api/logs", params(LogQuery), responses((status = OK, body = LogsView)))]
async fn read_logs(
    State(workspace): State<Arc<Workspace>>,
    Extension(reader): Extension<Arc<Reader>>,
    Language(texts): Language,
    Query(query): Query<LogQuery>,
) -> ApiResult<LogsView> {
    let priority = non_empty(query.priority).as_deref().map(parse_priority).transpose().map_err(Failure::input)?;
    let hosts = query.host.iter().flat_map(|list| list.split(',')).filter(|host| !host.is_empty());
    let filter = LogFilter {
        component: non_empty(query.component),
        hosts: hosts.map(model::HostName::from).collect(),
        since_ms: query.since_ms.map(|ms| ms.clamp(0, MAX_TIME_MS)),
        until_ms: query.until_ms.map(|ms| ms.clamp(0, MAX_TIME_MS)),
        search: Search { text: non_empty(query.grep), priority },
        lines: Some(page_size(query.lines)),
    };
    let semaphore = Arc::clone(&reader.pages);
    let read = async move { view(reader.connect(workspace).await?, filter, texts).await };
    Ok(Json(run_exclusively(semaphore, read).await?))
}

async fn view(hosts: Hosts, filter: LogFilter, texts: Texts) -> Result<LogsView, Failure> {
    let logs = hosts.logs(&filter).await?;
    let sources = components::logs::sources(hosts.cluster());
    Ok(LogsView {
        truncated: logs.truncated || Some(logs.entries.len()) == filter.lines,
        searched_since_ms: logs.searched_since_ms,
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

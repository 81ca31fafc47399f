//! The read-only views, which both consoles serve from a [`Source`](crate::source::Source).

mod alerts;
mod backups;
mod certificates;
mod clock;
mod database;
mod diagnosis;
mod down_since;
mod handlers;
mod maintenance;
mod monitor;
mod observer;
mod resources;
mod run_aware_source;
mod status;
mod timeline;

use std::sync::Arc;

use ops::Failure;
use tokio::sync::Semaphore;

pub use self::handlers::routes;
pub use self::monitor::Monitor;
pub use self::run_aware_source::RunAwareSource;

/// The end of the year 9999. Later times cannot be formatted.
pub(crate) const MAX_TIME_MS: i64 = 253_402_300_799_000;
/// The code of the remark that the saved cluster file is invalid. Its arguments are the error, by language tag.
pub(crate) const FILE_INVALID: &str = "console-file-invalid";
const DEFAULT_PAGE_SIZE: usize = 200;
const MAX_PAGE_SIZE: usize = 2000;

pub(crate) fn page_size(requested: Option<usize>) -> usize {
    requested.unwrap_or(DEFAULT_PAGE_SIZE).clamp(1, MAX_PAGE_SIZE)
}

/// An empty value in a query selects everything.
pub(crate) fn non_empty(value: Option<String>) -> Option<String> {
    value.filter(|value| !value.is_empty())
}

/// Acquires a permit, and then runs `read` to completion even if the client disconnects. Abandoned requests can
/// therefore neither pile up reads on the hosts nor interrupt a message on a shared connection.
pub(crate) async fn run_exclusively<T: Send + 'static>(
    semaphore: Arc<Semaphore>,
    read: impl Future<Output = Result<T, Failure>> + Send + 'static,
) -> Result<T, Failure> {
    let permit = semaphore.acquire_owned().await;
    let task = tokio::spawn(async move {
        let _permit = permit;
        read.await
    });
    task.await.map_err(|error| Failure::failed(error.to_string()))?
}

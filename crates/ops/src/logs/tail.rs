//! Reads the newest entries of one host, page by page.

use std::time::{Duration, Instant};

use runner::connection::call;
use runner::connection::link::Link;
use wire::Note;
use wire::logs::{Direction, LogEntry, LogPage, LogRequest, PAGE_SECONDS, Search};

/// The host's time limit for a page, plus time for the transfer.
pub(super) const PAGE_TIMEOUT: Duration = Duration::from_secs(PAGE_SECONDS + 4);
/// A search for text requests no page after this time. Without matches, no other limit would end it.
const SEARCH_TIME: Duration = Duration::from_secs(20);

#[derive(Clone, Copy)]
pub(crate) struct Window {
    pub since_ms: Option<i64>,
    pub until_ms: Option<i64>,
    pub lines: usize,
    /// May be exceeded by one page.
    pub bytes: usize,
}

#[derive(Default)]
pub(crate) struct Tail {
    /// Oldest first.
    pub entries: Vec<LogEntry>,
    /// The cursor of the units' newest entry, even if that is outside the window.
    pub newest_cursor: Option<String>,
    /// Whether the limit on lines or bytes has omitted entries.
    pub has_older: bool,
    /// If the search ran out of time, the time of the oldest entry that it examined.
    pub searched_since_ms: Option<i64>,
    /// Why reading ended early. The entries that were read until then are kept.
    pub error: Option<Note>,
}

pub(crate) async fn read(link: &Link, units: Vec<String>, window: Window, search: Search) -> Tail {
    let deadline = search.text.is_some().then(|| Instant::now() + SEARCH_TIME);
    let Window { since_ms, until_ms, lines: limit, .. } = window;
    let direction = Direction::NewestFirst;
    let request = LogRequest { units, since_ms, until_ms, search, direction, cursor: None, limit };
    read_pages(request, window.bytes, deadline, |request| link.call(call::logs(request), PAGE_TIMEOUT)).await
}

async fn read_pages<F: Future<Output = Result<LogPage, Note>>>(
    mut request: LogRequest,
    max_bytes: usize,
    deadline: Option<Instant>,
    read_page: impl Fn(LogRequest) -> F,
) -> Tail {
    let (mut tail, mut bytes) = (Tail::default(), 0);
    loop {
        let page = match read_page(request.clone()).await {
            Ok(page) => page,
            Err(error) => {
                tail.error = Some(error);
                break;
            }
        };
        tail.newest_cursor = tail.newest_cursor.or(page.first);
        bytes += page.entries.iter().map(LogEntry::size).sum::<usize>();
        request.limit = request.limit.saturating_sub(page.entries.len());
        tail.entries.extend(page.entries);
        if !page.more || request.limit == 0 || bytes >= max_bytes || page.next.is_none() {
            tail.has_older = page.more;
            break;
        }
        if deadline.is_some_and(|deadline| Instant::now() >= deadline) {
            tail.searched_since_ms = page.reached_ms;
            break;
        }
        request.cursor = page.next;
    }
    tail.entries.reverse();
    tail
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_search_without_matches_ends_at_its_deadline_and_reports_its_position() {
        let (search, direction) = (Search::default(), Direction::NewestFirst);
        let request =
            LogRequest { units: vec![], since_ms: None, until_ms: None, search, direction, cursor: None, limit: 9 };
        let page = |request: LogRequest| async move {
            let more = request.cursor.is_none();
            Ok(LogPage { next: Some("c".into()), reached_ms: Some(7), more, ..LogPage::default() })
        };
        for (deadline, expected) in [(Instant::now(), Some(7)), (Instant::now() + SEARCH_TIME, None)] {
            let tail = read_pages(request.clone(), 1, Some(deadline), page).await;
            assert_eq!((tail.searched_since_ms, tail.has_older), (expected, false));
        }
    }
}

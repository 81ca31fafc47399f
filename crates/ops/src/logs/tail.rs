//! Reads the newest entries of one host, page by page.

use std::time::Duration;

use runner::connection::call;
use runner::connection::link::Link;
use wire::Note;
use wire::logs::{Direction, LogEntry, LogRequest, PAGE_SECONDS};

/// The host's time limit for a page, plus time for the transfer.
pub(super) const PAGE_TIMEOUT: Duration = Duration::from_secs(PAGE_SECONDS + 4);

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
    /// Why reading ended early. The entries that were read until then are kept.
    pub error: Option<Note>,
}

pub(crate) async fn read(link: &Link, units: Vec<String>, window: Window) -> Tail {
    let Window { since_ms, until_ms, lines: limit, .. } = window;
    let mut request = LogRequest { units, since_ms, until_ms, direction: Direction::NewestFirst, cursor: None, limit };
    let (mut tail, mut bytes) = (Tail::default(), 0);
    loop {
        let page = match link.call(call::logs(request.clone()), PAGE_TIMEOUT).await {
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
        if !page.more || request.limit == 0 || bytes >= window.bytes || page.next.is_none() {
            tail.has_older = page.more;
            break;
        }
        request.cursor = page.next;
    }
    tail.entries.reverse();
    tail
}

//! Reads a page of the systemd journal through `journalctl`.
//!
//! The limit and the time range are applied here. `journalctl` combines `--lines`, `--since` and cursors differently in
//! each version, and before version 255 `--after-cursor` skips an entry if the one at the cursor has been deleted.
//! The text is also searched here: `--grep` needs PCRE, reports no progress, and would put the text in a command line.

use std::io::{BufRead, BufReader};
use std::process::Stdio;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::{Duration, Instant};

use host_system::Error;
use host_system::command::ChildProcess;
use serde_json::Value;
use wire::Note;
use wire::logs::{Direction, LogEntry, LogPage, LogRequest, MESSAGE_BYTES, PAGE_BYTES, PAGE_ENTRIES, PAGE_SECONDS};

/// The first three fields identify the unit in systemd's own messages about it.
const UNIT_FIELDS: [&str; 4] = ["UNIT", "OBJECT_SYSTEMD_UNIT", "COREDUMP_UNIT", "_SYSTEMD_UNIT"];

pub fn read(request: &LogRequest) -> Result<LogPage, Error> {
    if request.units.is_empty() {
        return Ok(LogPage::default());
    }
    let arguments = arguments(request);
    let arguments: Vec<_> = arguments.iter().map(String::as_str).collect();
    // Dropping `journalctl` kills the process, which ends the reader thread.
    let mut journalctl = ChildProcess::start("journalctl", &arguments, &[], Stdio::null(), Stdio::piped())?;
    let (output, (sender, lines)) = (journalctl.stdout(), mpsc::sync_channel(16));
    std::thread::spawn(move || {
        let lines = output.into_iter().flat_map(|output| BufReader::new(output).split(b'\n'));
        lines.map_while(Result::ok).all(|line| sender.send(line).is_ok())
    });
    let deadline = Instant::now() + Duration::from_secs(PAGE_SECONDS);
    let mut builder = PageBuilder::new(request);
    loop {
        // `recv_timeout` never times out while lines are queued, and a search may reject all of them.
        let remaining = deadline.checked_duration_since(Instant::now()).ok_or(RecvTimeoutError::Timeout);
        match remaining.and_then(|remaining| lines.recv_timeout(remaining)) {
            Ok(line) => {
                if parse(&line, &request.units).is_some_and(|(cursor, entry)| !builder.push(cursor, entry)) {
                    return Ok(builder.page);
                }
            }
            Err(RecvTimeoutError::Disconnected) => {
                // The entries before a damaged part of the journal are returned, and the next page reports the error.
                return match journalctl.wait_checked() {
                    Ok(()) => Ok(builder.page),
                    Err(error) => builder.into_partial_page().ok_or(error),
                };
            }
            Err(RecvTimeoutError::Timeout) => {
                let note = Note::new("logs-timeout").with("seconds", PAGE_SECONDS);
                return builder.into_partial_page().ok_or(Error::Noted(note));
            }
        }
    }
}

fn arguments(request: &LogRequest) -> Vec<String> {
    let mut arguments = ["--quiet", "--no-pager", "--all", "--output=json"].map(str::to_owned).to_vec();
    arguments.push(format!("--output-fields=MESSAGE,PRIORITY,_PID,{}", UNIT_FIELDS.join(",")));
    arguments.extend(request.units.iter().map(|unit| format!("--unit={unit}")));
    arguments.extend(request.search.priority.map(|level| format!("--priority={level}")));
    let start = match request.direction {
        Direction::OldestFirst => request.since_ms.map(|ms| format!("--since=@{}", (ms / 1000).max(1))),
        Direction::NewestFirst => {
            arguments.push("--reverse".to_owned());
            request.until_ms.map(|ms| format!("--until=@{}", ms.max(0) / 1000 + 1))
        }
    };
    arguments.extend(request.cursor.as_ref().map(|cursor| format!("--cursor={cursor}")).or(start));
    arguments
}

/// Returns the cursor and the entry of one line of JSON.
fn parse(line: &[u8], units: &[String]) -> Option<(String, LogEntry)> {
    let fields: Value = serde_json::from_slice(line).ok()?;
    let field = |name: &str| text(fields.get(name)?);
    let mut message = field("MESSAGE").unwrap_or_default();
    if message.len() > MESSAGE_BYTES {
        message.truncate(message.floor_char_boundary(MESSAGE_BYTES));
        message.push('…');
    }
    // A process can set `UNIT` to anything, so its trusted `_SYSTEMD_UNIT` takes precedence if that was requested.
    let mut candidates = UNIT_FIELDS.into_iter().rev().filter_map(field);
    let entry = LogEntry {
        at_ms: field("__REALTIME_TIMESTAMP")?.parse::<i64>().ok()? / 1000,
        unit: candidates.find(|unit| units.contains(unit)).or_else(|| field("_SYSTEMD_UNIT")).unwrap_or_default(),
        pid: field("_PID").and_then(|pid| pid.parse().ok()),
        priority: field("PRIORITY").and_then(|priority| priority.parse().ok()),
        message,
    };
    Some((field("__CURSOR")?, entry))
}

/// Decodes a journal field: a string, an array of bytes if it is not printable, or an array of those if it is repeated.
fn text(field: &Value) -> Option<String> {
    match field {
        Value::String(text) => Some(text.clone()),
        Value::Array(items) if items.iter().all(Value::is_number) => {
            let bytes: Vec<u8> = items.iter().filter_map(|item| u8::try_from(item.as_u64()?).ok()).collect();
            Some(String::from_utf8_lossy(&bytes).into_owned())
        }
        Value::Array(items) => text(items.first()?),
        _ => None,
    }
}

/// Compares two cursors without the sequence number, which changes when journald moves an entry from memory to disk.
fn is_same_entry(one: &str, other: &str) -> bool {
    one.split_once(";b=").map_or(one, |(_, rest)| rest) == other.split_once(";b=").map_or(other, |(_, rest)| rest)
}

/// Unlike in `str::to_lowercase`, a letter's form does not depend on its position in a word.
fn lowercase(text: &str) -> String {
    text.chars().flat_map(char::to_lowercase).collect()
}

struct PageBuilder<'r> {
    request: &'r LogRequest,
    lowercase_text: Option<String>,
    page: LogPage,
    bytes: usize,
}

impl<'r> PageBuilder<'r> {
    fn new(request: &'r LogRequest) -> Self {
        Self {
            request,
            lowercase_text: request.search.text.as_deref().map(lowercase),
            page: LogPage::default(),
            bytes: 0,
        }
    }

    /// Returns whether the page can accept more entries.
    fn push(&mut self, cursor: String, entry: LogEntry) -> bool {
        let (request, page) = (self.request, &mut self.page);
        if page.first.is_none() {
            page.first = Some(cursor.clone());
            if request.cursor.as_ref().is_some_and(|start| is_same_entry(start, &cursor)) {
                return true;
            }
        }
        let too_old = request.since_ms.is_some_and(|since| entry.at_ms < since);
        let too_new = request.until_ms.is_some_and(|until| entry.at_ms > until);
        if if request.direction == Direction::NewestFirst { too_old } else { too_new } {
            return false;
        }
        let at_ms = entry.at_ms;
        if !too_old && !too_new {
            page.more = page.entries.len() >= request.limit.min(PAGE_ENTRIES) || self.bytes >= PAGE_BYTES;
            if page.more {
                return false;
            }
            if self.lowercase_text.as_ref().is_none_or(|text| lowercase(&entry.message).contains(text)) {
                self.bytes += entry.size();
                page.entries.push(entry);
            }
        }
        (page.next, page.reached_ms) = (Some(cursor), Some(at_ms));
        true
    }

    /// The page so far, unless the next page would start at the same position.
    fn into_partial_page(self) -> Option<LogPage> {
        self.page.next.is_some().then_some(LogPage { more: true, ..self.page })
    }
}

#[cfg(test)]
mod tests {
    use Direction::{NewestFirst, OldestFirst};
    use wire::logs::Search;

    use super::*;

    fn request(direction: Direction, cursor: Option<i64>, limit: usize) -> LogRequest {
        let cursor = cursor.map(|at| format!("s=memory;i=9;b={at}"));
        let (units, search) = (vec!["a.service".into()], Search::default());
        LogRequest { units, since_ms: Some(2), until_ms: Some(5), search, direction, cursor, limit }
    }

    fn page(request: &LogRequest, times: &[i64], message: &str) -> LogPage {
        let mut builder = PageBuilder::new(request);
        let entry = |at_ms| LogEntry { at_ms, unit: String::new(), pid: None, priority: None, message: message.into() };
        let _ = times.iter().all(|at| builder.push(format!("s=disk;i=1;b={at}"), entry(*at)));
        builder.page
    }

    #[test]
    fn pages_continue_without_gaps_or_duplicates() {
        for (request, journal, expected, more) in [
            (request(NewestFirst, None, 9), &[6, 5, 4, 2, 1][..], &[5, 4, 2][..], false),
            (request(NewestFirst, None, 2), &[6, 5, 4, 2, 1], &[5, 4], true),
            (request(NewestFirst, None, 3), &[6, 5, 4, 2, 1], &[5, 4, 2], false),
            (request(NewestFirst, Some(4), 9), &[4, 2, 1], &[2], false),
            (request(OldestFirst, Some(3), 9), &[3, 4, 5, 6], &[4, 5], false),
            // The entry at the cursor was deleted.
            (request(OldestFirst, Some(3), 9), &[4, 5], &[4, 5], false),
            // Two identical lines in one write.
            (request(OldestFirst, Some(3), 9), &[3, 3], &[3], false),
            (request(OldestFirst, Some(3), 9), &[3], &[], false),
        ] {
            let page = page(&request, journal, "");
            let times: Vec<_> = page.entries.iter().map(|entry| entry.at_ms).collect();
            assert_eq!((times.as_slice(), page.more), (expected, more), "{request:?}");
            assert_eq!(page.next, expected.last().map(|at| format!("s=disk;i=1;b={at}")));
        }
    }

    #[test]
    fn an_empty_page_has_a_cursor_and_a_large_page_is_truncated() {
        let empty = page(&request(NewestFirst, None, 0), &[4, 3], "");
        assert_eq!((empty.entries.len(), empty.first.as_deref()), (0, Some("s=disk;i=1;b=4")));
        let large = page(&request(NewestFirst, None, usize::MAX), &[3; 100], &"x".repeat(MESSAGE_BYTES));
        assert_eq!((large.entries.len(), large.more), (PAGE_BYTES / MESSAGE_BYTES, true));
    }

    #[test]
    fn a_search_is_literal_ignores_case_and_advances_past_other_entries() {
        for (text, message, count) in
            [("NOT f", "git not Found", 2), ("ÉCHEC 库", "un échec 库", 2), ("a.*[", "a.*[", 2), ("a.c", "abc", 0)]
        {
            let search = Search { text: Some(text.into()), priority: Some(3) };
            let request = LogRequest { search, ..request(NewestFirst, None, 9) };
            let page = page(&request, &[4, 3], message);
            assert_eq!((page.entries.len(), page.reached_ms), (count, Some(3)), "{text}");
            assert_eq!(page.next.as_deref(), Some("s=disk;i=1;b=3"));
            let arguments = arguments(&request).join(" ");
            assert!(arguments.contains("--priority=3") && !arguments.contains(text), "{arguments}");
        }
    }

    #[test]
    fn binary_long_and_systemd_messages_are_parsed() {
        let parsed = |fields: &str| {
            let line = format!(r#"{{"__CURSOR":"c","__REALTIME_TIMESTAMP":"7999",{fields}}}"#);
            parse(line.as_bytes(), &["a.service".to_owned()]).unwrap().1
        };
        let entry = parsed(r#""MESSAGE":[27,97,255],"_SYSTEMD_UNIT":"init.scope","UNIT":"a.service","_PID":"1""#);
        assert_eq!((entry.at_ms, entry.unit.as_str(), entry.pid), (7, "a.service", Some(1)));
        assert_eq!(entry.message, "\u{1b}a\u{fffd}");
        let long = parsed(&format!(r#""MESSAGE":"{}""#, "库".repeat(MESSAGE_BYTES))).message;
        assert!(long.len() <= MESSAGE_BYTES + 3 && long.ends_with("库…"));
        assert_eq!(parse(b"-- No entries --", &[]), None);
    }

    #[test]
    fn a_journal_cursor_takes_precedence_over_the_start_time() {
        let last = |request: LogRequest| arguments(&request).pop().unwrap();
        assert_eq!(last(request(NewestFirst, None, 1)), "--until=@1");
        assert_eq!(last(LogRequest { since_ms: Some(7999), ..request(OldestFirst, None, 1) }), "--since=@7");
        assert_eq!(last(request(NewestFirst, Some(3), 1)), "--cursor=s=memory;i=9;b=3");
    }
}

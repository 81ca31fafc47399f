//! The event history on this host: records that root appends, and the helper's replies to history requests.

mod log;
pub mod position;

use std::collections::{BTreeSet, HashSet};
use std::os::unix::fs::DirBuilderExt;
use std::path::Path;
use std::sync::OnceLock;
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};
use std::time::Duration;
use std::{fs, io};

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use wire::Note;
use wire::history::{
    DIRECTORY, Digest, Event, HistoryReply, HistoryRequest, INBOX, Index, Line, RECORDER_CONFIGURATION, Record, Topic,
    day_of,
};

pub use self::log::{FileStamp, Log, MAX_DAY_BYTES};
use crate::store::{self, Store};
use crate::{Error, clock, json_file, lock, procfs};

/// Retention of the inbox, the log that root appends to. It only has to cover the time that the agent is stopped.
const INBOX_DAYS: usize = 31;
const MAX_QUEUED_REPAIRS: usize = 256;

static REPAIR_QUEUE: OnceLock<SyncSender<(Duration, Event)>> = OnceLock::new();

/// Records an action of a daemon or timer. A failure must not affect that action, so it is only logged.
pub fn record_event(topic: Topic, component: Option<&str>, note: Note) {
    if let Err(error) = append(Event::Notice { topic, component: component.map(str::to_owned), note }) {
        tracing::warn!(%error, "cannot add an event to the history");
    }
}

/// Like [`record_event`], for a daemon that repairs the cluster and must not block on a disk.
pub fn record_repair(component: Option<&'static str>, note: Note) {
    if let Some(queue) = REPAIR_QUEUE.get() {
        let event = Event::Notice { topic: Topic::Repair, component: component.map(str::to_owned), note };
        let _ = queue.try_send((clock::now(), event));
    } else {
        let _ = std::thread::Builder::new().spawn(move || record_event(Topic::Repair, component, note));
    }
}

/// Redirects this process's repair events, each with the host's uptime, to the returned channel. Only the first call
/// takes effect. The agent uses this because it may not write to the inbox.
pub fn queue_repairs() -> Receiver<(Duration, Event)> {
    let (sender, receiver) = sync_channel(MAX_QUEUED_REPAIRS);
    let _ = REPAIR_QUEUE.set(sender);
    receiver
}

/// Adds an event at the current cluster time. Needs root.
pub fn append(mut event: Event) -> io::Result<()> {
    if let Event::ActionStarted(action) | Event::ActionEnded { action, .. } | Event::Exec(action) = &mut event {
        action.address = ssh_client_address();
    }
    // Before the first deployment the host has no name yet, and only operators' actions are recorded, which need none.
    let agent: serde_json::Value = json_file::read(components::AGENT_CONFIGURATION).unwrap_or_default();
    let record =
        Record { at_ms: cluster_time_ms(), host: agent["host"].as_str().unwrap_or_default().to_owned(), event };
    let line = record.to_line().ok_or(io::ErrorKind::FileTooLarge)?;
    create_inbox()?;
    let inbox = Log::new(INBOX);
    inbox.append(day_of(record.at_ms), &(line + "\n"))?;
    inbox.prune(INBOX_DAYS, MAX_DAY_BYTES);
    Ok(())
}

fn cluster_time_ms() -> i64 {
    clock::now_ms().saturating_add(position::read(Path::new(DIRECTORY)).map_or(0, |position| position.correction_ms))
}

/// Creates the inbox, which is missing before the first deployment. The agent's unit later lets the agent's group read
/// the inbox.
fn create_inbox() -> io::Result<()> {
    // The parent is not created, so a host that was removed from the cluster stays clean.
    let created = fs::DirBuilder::new().mode(0o700).create(INBOX);
    created.or_else(|error| if Path::new(INBOX).is_dir() { Ok(()) } else { Err(error) })
}

pub fn recorder_checksum() -> Option<u64> {
    fs::read(RECORDER_CONFIGURATION).ok().map(|bytes| wire::history::checksum(&bytes))
}

/// The address from which this process's SSH session was opened. sudo clears the variable, so parents are searched too.
fn ssh_client_address() -> Option<String> {
    let connection = procfs::ancestry().take(8).find_map(|pid| procfs::environment_variable(pid, "SSH_CONNECTION"))?;
    connection.split(' ').next().map(str::to_owned)
}

/// Returns `None` for a request that only writes.
pub fn handle_request(store: &Store, request: HistoryRequest) -> Result<Option<HistoryReply>, Error> {
    let logs = [Log::new(DIRECTORY), Log::new(INBOX)];
    match request {
        HistoryRequest::Index { first_day } => return Ok(Some(HistoryReply::Index(index(&logs, first_day)))),
        HistoryRequest::Read { days } => {
            let days: io::Result<_> = days.into_iter().map(|day| compress_day(&logs, day)).collect();
            return Ok(Some(HistoryReply::Days(days.map_err(Error::file("cannot read", DIRECTORY))?)));
        }
        HistoryRequest::Append(event) => append(event).map_err(Error::file("cannot write to", INBOX))?,
        HistoryRequest::Configure { token, text } => {
            lock::check_fencing_token(store, token)?;
            let path = Path::new(RECORDER_CONFIGURATION);
            match text {
                Some(text) => store::replace(path, text.as_bytes(), 0o644)?,
                None => store::remove_if_present(path)?,
            }
        }
    }
    Ok(None)
}

fn index(logs: &[Log], first_day: i64) -> Index {
    // Read first, so that the logs read below contain every record up to this time.
    let observed_until_ms = position::read(Path::new(DIRECTORY)).and_then(|position| position.observed_until_ms);
    let mut index = Index { observed_until_ms, now_ms: cluster_time_ms(), ..Index::default() };
    let days: BTreeSet<i64> = logs.iter().flat_map(|log| log.days().into_keys()).collect();
    for &day in days.range(first_day..) {
        let mut digest = Digest::default();
        index.damaged_lines += scan_deduplicated(logs, day, |line| digest.add(line.id));
        index.days.extend((digest.count > 0).then_some((day, digest)));
    }
    index
}

fn compress_day(logs: &[Log], day: i64) -> io::Result<String> {
    let mut text = String::new();
    scan_deduplicated(logs, day, |line| text.extend([line.text, "\n"]));
    Ok(STANDARD.encode(zstd::bulk::compress(text.as_bytes(), 1)?))
}

/// Visits each line once, although most of the inbox is also in the agent's log.
fn scan_deduplicated(logs: &[Log], day: i64, mut visit: impl FnMut(Line<'_>)) -> u64 {
    let mut seen = HashSet::new();
    let mut visit_new = |line: Line<'_>| {
        if seen.insert(line.id) {
            visit(line);
        }
    };
    logs.iter().map(|log| log.scan(day, &mut visit_new)).sum()
}

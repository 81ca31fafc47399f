//! This host's copy of the history, with an index of digests for comparison with other copies.

use std::collections::{BTreeMap, HashSet};
use std::io;
use std::path::PathBuf;
use std::sync::mpsc::{RecvTimeoutError, SyncSender, sync_channel};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use host_system::history::{FileStamp, Log, MAX_DAY_BYTES};
use wire::history::{Digest, Line, day_of};

const MAX_DAYS: usize = 400;
const MAX_BYTES: u64 = 64 << 20;
/// Lines that cannot be written stay in memory, where other hosts can still fetch them.
const MAX_UNSAVED_BYTES: usize = 256 << 10;
/// The size limit of a reply to another host. The last line may exceed it.
const MAX_REPLY_BYTES: usize = 128 << 10;
const HOUR_MS: i64 = 3_600_000;
const IMPORT_INTERVAL: Duration = Duration::from_secs(1);
const MAINTENANCE_INTERVAL: Duration = Duration::from_secs(10);

pub struct Store {
    log: Log,
    inbox: Log,
    hour_digests: BTreeMap<i64, Digest>,
    /// The metadata of each day's file when it was last indexed or imported, to detect changes.
    indexed: BTreeMap<i64, FileStamp>,
    imported: BTreeMap<i64, FileStamp>,
    unsaved: Vec<String>,
    /// Retention has deleted the days before this one.
    first_day: i64,
}

impl Store {
    pub fn open(directory: impl Into<PathBuf>, inbox: impl Into<PathBuf>) -> Self {
        let (hours, indexed, imported, unsaved) = Default::default();
        let mut store = Self {
            log: Log::new(directory),
            inbox: Log::new(inbox),
            hour_digests: hours,
            indexed,
            imported,
            unsaved,
            first_day: 0,
        };
        store.maintain();
        store
    }

    pub fn digest(&self) -> Digest {
        self.hour_digests.values().fold(Digest::default(), merge_digests)
    }

    pub fn day_digests(&self) -> BTreeMap<i64, Digest> {
        let mut days = BTreeMap::<i64, Digest>::new();
        for (hour, digest) in &self.hour_digests {
            let day = days.entry(day_of(hour * HOUR_MS)).or_default();
            *day = merge_digests(*day, digest);
        }
        days
    }

    pub fn hour_digests(&self, day: i64) -> BTreeMap<i64, Digest> {
        let first = day.saturating_mul(24);
        self.hour_digests.range(first..first.saturating_add(24)).map(|(hour, digest)| (*hour, *digest)).collect()
    }

    pub fn line_ids(&self, hour: i64) -> HashSet<u64> {
        let mut ids = HashSet::new();
        self.scan(hour.div_euclid(24), |line| ids.extend((line.at_ms / HOUR_MS == hour).then_some(line.id)));
        ids
    }

    /// A batch of the lines of an hour that are not in `known`. It is empty only if no such line exists.
    pub fn lines_except(&self, hour: i64, known: &HashSet<u64>) -> String {
        let mut text = String::new();
        self.scan(hour.div_euclid(24), |line| {
            if text.len() < MAX_REPLY_BYTES && line.at_ms / HOUR_MS == hour && !known.contains(&line.id) {
                text.extend([line.text, "\n"]);
            }
        });
        text
    }

    /// Whether lines of this day from other hosts would be kept.
    pub fn accepts(&self, day: i64) -> bool {
        let is_full = self.indexed.get(&day).is_some_and(|stamp| stamp.bytes >= MAX_DAY_BYTES);
        self.unsaved.is_empty() && day >= self.first_day && !is_full
    }

    /// Adds the intact lines that are new, and returns their number.
    pub fn add(&mut self, text: &str) -> usize {
        let mut days = BTreeMap::<i64, BTreeMap<u64, Line<'_>>>::new();
        for line in text.lines().filter_map(Line::parse).filter(|line| day_of(line.at_ms) >= self.first_day) {
            days.entry(day_of(line.at_ms)).or_default().insert(line.id, line);
        }
        let mut added = 0;
        for (day, mut lines) in days {
            self.scan(day, |known| {
                lines.remove(&known.id);
            });
            let mut lines: Vec<_> = lines.into_values().collect();
            lines.sort_by_key(|line| line.at_ms);
            if !lines.is_empty() {
                added += lines.len();
                self.append(day, &lines);
                self.index(day);
            }
        }
        added
    }

    fn append(&mut self, day: i64, lines: &[Line<'_>]) {
        let text: String = lines.iter().flat_map(|line| [line.text, "\n"]).collect();
        let Err(error) = self.log.append(day, &text) else { return };
        if self.unsaved.is_empty() {
            tracing::warn!(%error, path = %self.log.path(day).display(), "cannot write the history");
        }
        let unsaved_bytes: usize = self.unsaved.iter().map(String::len).sum();
        if error.kind() != io::ErrorKind::FileTooLarge && unsaved_bytes < MAX_UNSAVED_BYTES {
            self.unsaved.extend(lines.iter().map(|line| line.text.to_owned()));
        }
    }

    fn scan(&self, day: i64, mut visit: impl FnMut(Line<'_>)) -> u64 {
        let unsaved = self.unsaved.iter().filter_map(|text| Line::parse(text));
        unsaved.filter(|line| day_of(line.at_ms) == day).for_each(&mut visit);
        self.log.scan(day, visit)
    }

    fn index(&mut self, day: i64) {
        let mut hours = BTreeMap::<i64, Digest>::new();
        let damaged = self.scan(day, |line| hours.entry(line.at_ms / HOUR_MS).or_default().add(line.id));
        if damaged > 0 {
            tracing::warn!(damaged, path = %self.log.path(day).display(), "dropping damaged lines of the history");
            let _ = self.log.drop_damaged(day);
        }
        self.hour_digests.retain(|hour, _| hour.div_euclid(24) != day);
        self.hour_digests.extend(hours.into_iter().filter(|(hour, _)| hour.div_euclid(24) == day));
        self.indexed.remove(&day);
        self.indexed.extend(self.log.stamp(day).map(|stamp| (day, stamp)));
    }

    fn import_inbox(&mut self) {
        let stamps = self.inbox.days();
        for (&day, stamp) in &stamps {
            if self.imported.get(&day) != Some(stamp) {
                let mut text = String::new();
                self.inbox.scan(day, |line| text.extend([line.text, "\n"]));
                self.add(&text);
            }
        }
        self.imported = stamps;
    }

    /// Applies the retention, reindexes externally modified files, and retries failed writes.
    fn maintain(&mut self) {
        if let Some(deleted) = self.log.prune(MAX_DAYS, MAX_BYTES) {
            self.first_day = self.first_day.max(deleted + 1);
        }
        let stamps = self.log.days();
        let days = stamps.keys().chain(self.indexed.keys());
        for day in days.filter(|day| stamps.get(day) != self.indexed.get(day)).copied().collect::<Vec<_>>() {
            self.index(day);
        }
        let log = &self.log;
        let failed = |line: Line<'_>| {
            let written = log.append(day_of(line.at_ms), &format!("{}\n", line.text));
            written.is_err_and(|error| error.kind() != io::ErrorKind::FileTooLarge)
        };
        self.unsaved.retain(|text| Line::parse(text).is_some_and(failed));
    }
}

fn merge_digests(a: Digest, b: &Digest) -> Digest {
    Digest { count: a.count + b.count, sum: a.sum.wrapping_add(b.sum) }
}

type Job = Box<dyn FnOnce(&mut Store) + Send>;

/// A [`Store`] on a dedicated thread, so that a hung disk stalls nothing else.
#[derive(Clone)]
pub struct StoreHandle {
    jobs: SyncSender<Job>,
    digest: Arc<Mutex<Digest>>,
    thread: Arc<JoinHandle<()>>,
}

impl StoreHandle {
    pub fn start(open: impl FnOnce() -> Store + Send + 'static) -> io::Result<Self> {
        let (jobs, queue) = sync_channel::<Job>(32);
        let digest = Arc::<Mutex<Digest>>::default();
        let published = Arc::clone(&digest);
        let work = move || {
            let (mut store, mut imported, mut checked) = (open(), Instant::now(), Instant::now());
            loop {
                match queue.recv_timeout(IMPORT_INTERVAL) {
                    Ok(job) => job(&mut store),
                    Err(RecvTimeoutError::Timeout) => {}
                    Err(RecvTimeoutError::Disconnected) => return,
                }
                if imported.elapsed() >= IMPORT_INTERVAL {
                    store.import_inbox();
                    imported = Instant::now();
                    *published.lock().unwrap_or_else(PoisonError::into_inner) = store.digest();
                }
                if checked.elapsed() >= MAINTENANCE_INTERVAL {
                    store.maintain();
                    checked = Instant::now();
                }
            }
        };
        let thread = std::thread::Builder::new().name("history-store".to_owned()).spawn(work)?;
        Ok(Self { jobs, digest, thread: Arc::new(thread) })
    }

    pub fn is_running(&self) -> bool {
        !self.thread.is_finished()
    }

    /// The digest of the whole store, at most a second old.
    pub fn digest(&self) -> Digest {
        *self.digest.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns `false` at once if too many jobs are waiting.
    pub fn submit(&self, job: impl FnOnce(&mut Store) + Send + 'static) -> bool {
        self.jobs.try_send(Box::new(job)).is_ok()
    }

    pub async fn run<T: Send + 'static>(&self, job: impl FnOnce(&mut Store) -> T + Send + 'static) -> io::Result<T> {
        let (sender, result) = tokio::sync::oneshot::channel();
        self.submit(move |store| drop(sender.send(job(store))));
        result.await.map_err(|_| io::ErrorKind::ResourceBusy.into())
    }
}

#[cfg(test)]
pub(super) mod tests {
    use wire::history::{Event, Record};

    use super::*;

    pub fn lines(times: impl IntoIterator<Item = i64>) -> String {
        let line = |at_ms| Record { at_ms, host: "a".into(), event: Event::Booted }.to_line().unwrap() + "\n";
        times.into_iter().map(line).collect()
    }

    #[test]
    fn unwritable_lines_are_served_from_memory_and_saved_later() {
        let root = tempfile::tempdir().unwrap();
        let directory = root.path().join("missing");
        let mut store = Store::open(&directory, root.path().join("inbox"));
        assert_eq!((store.add(&lines([1, 2])), store.add(&lines([2]))), (2, 0));
        assert_eq!((store.lines_except(0, &HashSet::new()), store.accepts(0)), (lines([1, 2]), false));
        std::fs::create_dir(&directory).unwrap();
        store.maintain();
        assert!(store.accepts(0));
        assert_eq!(Store::open(&directory, root.path().join("inbox")).digest(), store.digest());
    }

    #[test]
    fn the_inbox_is_imported_once() {
        let (directory, inbox) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
        let mut store = Store::open(directory.path(), inbox.path());
        for (at_ms, count) in [(1, 1), (2, 2)] {
            Log::new(inbox.path()).append(0, &lines([at_ms])).unwrap();
            store.import_inbox();
            assert_eq!(store.digest().count, count);
        }
    }
}

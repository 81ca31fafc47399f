//! Reads a dump file twice: to scan and check its contents, and to send its rows to the writer.

use std::fs::{self, File};
use std::io::{self, Read};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, SystemTime};

use futures_util::future::try_join;
use futures_util::{StreamExt, TryStreamExt, stream};
use import::dump::{DumpError, Selection, Summary};
use model::HostName;
use runner::Fleet;
use runner::observe::transfers::Reporter;
use tokio::sync::Semaphore;
use tokio_util::sync::CancellationToken;
use wire::Note;
use wire::database::import::{Batch, Catalog, DumpRequest, Finding, ImportRequest, Options};
use wire::transfer::bytes_note;

use super::call;
use crate::failure::Failure;
use crate::frontend::Event;
use crate::session::Session;

/// The number of concurrent batches. Each has its own database session.
const DEFAULT_JOBS: usize = 4;
/// Well below the maximum size of a wire frame.
const PART_BYTES: usize = 8 << 20;
const PROGRESS_INTERVAL: Duration = Duration::from_millis(400);

/// A dump that has been read to its end.
pub(crate) struct ScannedDump {
    pub name: String,
    pub catalog: Catalog,
    pub findings: Vec<Finding>,
    file: DumpFile,
    checksum: u64,
    jobs: usize,
}

pub(crate) async fn scan(
    session: &Session,
    path: &Path,
    schema_as: Option<&str>,
    options: &Options,
) -> Result<ScannedDump, Failure> {
    let selection = Selection {
        default_schema: schema_as.map(str::to_owned),
        schemas: options.schemas.clone(),
        skip_accounts: options.skip_accounts,
    };
    let stamp = FileStamp::of(path).map_err(|problem| invalid(path, &problem.into()))?;
    let file = DumpFile { path: path.to_owned(), stamp, selection };
    let Summary { catalog, findings, checksum, .. } =
        file.read(session, Note::new("import-dump-checking"), drop).await?;
    let name = path.file_name().unwrap_or(path.as_os_str()).to_string_lossy().into_owned();
    let jobs = if options.jobs == 0 { DEFAULT_JOBS } else { options.jobs };
    Ok(ScannedDump { name, catalog, findings, file, checksum, jobs })
}

pub(crate) async fn load(
    session: &Session,
    fleet: &Fleet,
    writer: &HostName,
    id: &str,
    scanned: &ScannedDump,
) -> Result<(), Failure> {
    let loader = Loader { fleet, writer };
    scanned.file.require_unchanged()?;
    loader.send(DumpRequest::Open { id: id.to_owned() }).await?;
    try_join(loader.send(DumpRequest::Hold), loader.send_rows(session, scanned)).await.map(drop)
}

struct Loader<'a> {
    fleet: &'a Fleet,
    writer: &'a HostName,
}

impl Loader<'_> {
    async fn send(&self, request: DumpRequest) -> Result<(), Failure> {
        Box::pin(call(self.fleet, self.writer, ImportRequest::Dump(request))).await.map(drop)
    }

    async fn send_rows(&self, session: &Session, scanned: &ScannedDump) -> Result<(), Failure> {
        let (sender, mut receiver) = tokio::sync::mpsc::channel(1);
        // Sending fails only after the load has failed, which also stops the reader.
        let sink = move |batch: Batch| drop(sender.blocking_send(batch));
        let reading = scanned.file.read(session, Note::new("import-dump-loading"), sink);
        // The result of `INSERT IGNORE` and `REPLACE` depends on the order of the rows, so such a batch takes all
        // slots.
        let slot_count = u32::try_from(scanned.jobs).unwrap_or(u32::MAX);
        let slots = &Semaphore::new(slot_count as usize);
        let batches = stream::poll_fn(move |context| receiver.poll_recv(context)).enumerate();
        let admitted = batches.then(|(number, batch)| async move {
            let permit = slots.acquire_many(if batch.head.on_duplicate.is_some() { slot_count } else { 1 }).await;
            Ok((number as u64, batch, permit))
        });
        let sending = admitted.try_for_each_concurrent(scanned.jobs, |(number, batch, permit)| async move {
            let sent = self.send_batch(number, batch).await;
            drop(permit);
            sent
        });
        let outcome = try_join(reading, sending).await;
        // Check this first: a modified file may have caused any other failure.
        scanned.file.require_unchanged()?;
        let (summary, ()) = outcome?;
        if summary.checksum != scanned.checksum {
            return Err(scanned.file.changed_error());
        }
        self.send(DumpRequest::Close { rows: summary.rows }).await
    }

    async fn send_batch(&self, number: u64, mut batch: Batch) -> Result<(), Failure> {
        if batch.values.len() > PART_BYTES {
            let values = std::mem::take(&mut batch.values);
            for part in values.chunks(PART_BYTES) {
                self.send(DumpRequest::Part { number, data: part.to_vec() }).await?;
            }
        }
        self.send(DumpRequest::Insert { number, batch: Box::new(batch) }).await
    }
}

#[derive(Clone, Copy, PartialEq)]
struct FileStamp {
    bytes: u64,
    modified: Option<SystemTime>,
}

impl FileStamp {
    /// Fails unless `path` is a regular file, because it is read twice. Opening a pipe could also block.
    fn of(path: &Path) -> Result<Self, Note> {
        let metadata = fs::metadata(path).map_err(|error| unreadable(&error))?;
        if metadata.is_dir() {
            return Err(Note::new("import-dump-directory"));
        }
        if !metadata.is_file() {
            return Err(Note::new("import-dump-pipe"));
        }
        Ok(Self { bytes: metadata.len(), modified: metadata.modified().ok() })
    }
}

#[derive(Clone)]
struct DumpFile {
    path: PathBuf,
    stamp: FileStamp,
    selection: Selection,
}

impl DumpFile {
    /// Reads the whole file on another thread, and reports its progress as `activity`. Dropping the future stops it.
    async fn read(
        &self,
        session: &Session,
        activity: Note,
        mut sink: impl FnMut(Batch) + Send + 'static,
    ) -> Result<Summary, Failure> {
        let (position, stop) = (Arc::new(AtomicU64::new(0)), session.cancellation.child_token());
        let _stop_on_drop = stop.clone().drop_guard();
        let (dump, counted) = (self.clone(), position.clone());
        let mut task = tokio::task::spawn_blocking(move || -> Result<Summary, DumpError> {
            let file = File::open(&dump.path).map_err(|error| unreadable(&error))?;
            let mut text = import::dump::decompress(CountingReader { file, position: counted, stop })?;
            import::dump::read(&mut text, &dump.selection, &mut sink)
        });
        let mut progress = Reporter::new(None, |event| session.emit(Event::Step(event)));
        let outcome = loop {
            if let Ok(outcome) = tokio::time::timeout(PROGRESS_INTERVAL, &mut task).await {
                break outcome.map_err(|error| Failure::failed(error.to_string()))?;
            }
            let amount = bytes_note(position.load(Ordering::Relaxed), Some(self.stamp.bytes));
            progress.update(vec![activity.clone().with_note("amount", &amount)]);
        };
        session.check_cancelled()?;
        self.require_unchanged()?;
        outcome.map_err(|error| invalid(&self.path, &error))
    }

    fn require_unchanged(&self) -> Result<(), Failure> {
        if FileStamp::of(&self.path) == Ok(self.stamp) { Ok(()) } else { Err(self.changed_error()) }
    }

    fn changed_error(&self) -> Failure {
        invalid(&self.path, &Note::new("import-dump-changed").into())
    }
}

/// Counts the bytes before decompression, and lets another thread stop the reading.
struct CountingReader {
    file: File,
    position: Arc<AtomicU64>,
    stop: CancellationToken,
}

impl Read for CountingReader {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        if self.stop.is_cancelled() {
            return Err(io::Error::other("cancelled"));
        }
        let length = self.file.read(buffer)?;
        self.position.fetch_add(length as u64, Ordering::Relaxed);
        Ok(length)
    }
}

fn unreadable(error: &io::Error) -> Note {
    Note::new("import-dump-unreadable").with("error", error)
}

fn invalid(path: &Path, error: &DumpError) -> Failure {
    Failure::input(error.note(&path.display().to_string()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::session::tests::unattended;

    fn problem(failure: &Failure) -> String {
        failure.note().and_then(|note| note.inner("problem")).unwrap().code
    }

    #[tokio::test]
    async fn only_a_regular_file_is_read() {
        let directory = tempfile::tempdir().unwrap();
        for (path, code) in [
            (directory.path().to_owned(), "import-dump-directory"),
            (directory.path().join("missing.sql"), "import-dump-unreadable"),
            (PathBuf::from("/dev/null"), "import-dump-pipe"),
        ] {
            let failure = scan(&unattended(), &path, None, &Options::default()).await.err().unwrap();
            assert_eq!(problem(&failure), code);
        }
    }

    #[tokio::test]
    async fn a_file_that_has_changed_since_its_scan_is_not_loaded() {
        let (directory, session) = (tempfile::tempdir().unwrap(), unattended());
        let path = directory.path().join("shop.sql");
        fs::write(&path, "CREATE TABLE t (a int);").unwrap();
        let scanned = scan(&session, &path, Some("shop"), &Options::default()).await.unwrap();
        assert_eq!((scanned.name.as_str(), scanned.catalog.schemas.len()), ("shop.sql", 1));
        fs::write(&path, "CREATE TABLE t (a int); INSERT INTO t VALUES (1);").unwrap();
        let failure = load(&session, &Fleet::default(), &"node1".into(), "1", &scanned).await.unwrap_err();
        assert_eq!(problem(&failure), "import-dump-changed");
    }
}

//! The progress of the current operation, for polling. It is global, because a host runs one operation at a time.

use std::io::{self, Write};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Mutex, PoisonError};

use host_system::transfer::Meter;
use wire::backup::BackupReply;
use wire::transfer::Kind;

static STAGE: Mutex<&'static str> = Mutex::new("");
static BYTES: AtomicU64 = AtomicU64::new(0);
/// The estimated total bytes of the stage; zero if unknown.
static TOTAL: AtomicU64 = AtomicU64::new(0);

/// Starts a stage of unknown size.
pub(super) fn start_stage(name: &'static str) {
    start_stage_with_total(name, 0);
}

/// Starts a stage with an estimated total in bytes.
pub(super) fn start_stage_with_total(name: &'static str, total: u64) {
    *STAGE.lock().unwrap_or_else(PoisonError::into_inner) = name;
    BYTES.store(0, Ordering::Relaxed);
    TOTAL.store(total, Ordering::Relaxed);
}

/// Starts the upload stage. The meter also reports progress to `quorate status`, because no CLI waits for a scheduled
/// backup.
pub(super) fn start_upload(kind: Kind, estimate: Option<u64>) -> Meter {
    start_stage_with_total("copy", estimate.unwrap_or(0));
    Meter::start(kind, estimate)
}

/// Sets the byte count, for work that another process does and reports.
pub(super) fn set_bytes(bytes: u64) {
    BYTES.store(bytes, Ordering::Relaxed);
}

pub(super) fn advance(bytes: u64) {
    BYTES.fetch_add(bytes, Ordering::Relaxed);
}

pub(super) fn bytes() -> u64 {
    BYTES.load(Ordering::Relaxed)
}

pub(super) fn read() -> BackupReply {
    let stage = STAGE.lock().unwrap_or_else(PoisonError::into_inner).to_string();
    let total = Some(TOTAL.load(Ordering::Relaxed)).filter(|t| *t > 0);
    BackupReply::Progress { stage, bytes: bytes(), total }
}

/// Adds the written bytes to the progress.
pub(super) struct ProgressWriter<W>(pub W);

impl<W: Write> Write for ProgressWriter<W> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let written = self.0.write(bytes)?;
        advance(written as u64);
        Ok(written)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.0.flush()
    }
}

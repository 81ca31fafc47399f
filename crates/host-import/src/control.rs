//! Progress and cancellation, shared by the threads of one import.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, PoisonError};

use host_system::Error;
use wire::Note;
use wire::database::import::{Progress, Stage};

pub(crate) const INTERRUPTED: &str = "import-job-interrupted";

#[derive(Default)]
pub(crate) struct Control {
    is_cancelled: AtomicBool,
    progress: Mutex<Progress>,
}

impl Control {
    pub fn cancel(&self) {
        self.is_cancelled.store(true, Ordering::Relaxed);
    }

    pub fn is_cancelled(&self) -> bool {
        self.is_cancelled.load(Ordering::Relaxed)
    }

    /// Fails once the import was aborted or the lease was lost. Long operations call it before each change.
    pub fn check_cancelled(&self) -> Result<(), Error> {
        if self.is_cancelled() { Err(Error::Noted(Note::new(INTERRUPTED))) } else { Ok(()) }
    }

    pub fn begin(&self, stage: Stage, total_tables: u64, total_bytes: u64) {
        self.update(|progress| *progress = Progress { stage, total_tables, total_bytes, ..Progress::default() });
    }

    pub fn advance(&self, tables: u64, bytes: u64) {
        self.update(|progress| {
            progress.tables += tables;
            progress.bytes += bytes;
        });
    }

    pub fn update(&self, change: impl FnOnce(&mut Progress)) {
        change(&mut self.progress.lock().unwrap_or_else(PoisonError::into_inner));
    }

    pub fn progress(&self) -> Progress {
        self.progress.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }
}

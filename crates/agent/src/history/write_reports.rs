//! Buffers the database threads' reports of commits and blocked writes until the history records them.

use std::collections::VecDeque;
use std::sync::{Mutex, MutexGuard, PoisonError};

use wire::Note;

use super::shared::uptime_ms;

/// Bounds the memory while nothing is recorded.
const MAX_COMMITS: usize = 120;

/// The reports that the history has not read yet, each with the host's uptime in milliseconds.
#[derive(Default)]
pub(super) struct PendingReports {
    pub(super) commits: VecDeque<i64>,
    pub(super) blocked: Option<(Note, i64)>,
}

#[derive(Default)]
pub struct WriteReports(Mutex<PendingReports>);

impl WriteReports {
    fn lock(&self) -> MutexGuard<'_, PendingReports> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Reports that the database has just acknowledged this host's heartbeat. The writer commits one every second.
    pub fn heartbeat_committed(&self) {
        let commits = &mut self.lock().commits;
        commits.push_back(uptime_ms());
        if commits.len() > MAX_COMMITS {
            commits.pop_front();
        }
    }

    /// Reports why commits are waiting. Repeated reports are recorded once. The note must not contain SQL text.
    pub fn report_blocked(&self, reason: Note) {
        self.lock().blocked.get_or_insert((reason, uptime_ms()));
    }

    pub(super) fn take(&self) -> PendingReports {
        std::mem::take(&mut self.lock())
    }
}

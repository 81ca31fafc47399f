//! Runs a job in a transient unit, and waits for its outcome.

use std::time::Duration;

use host_system::{command, systemd};
use wire::Note;
use wire::platform::Update;

use crate::job_files::{JOB_FILE, OUTCOME_FILE, STAGE_FILE, UNIT, clear, load_job, read, write};

const POLL_INTERVAL: Duration = Duration::from_millis(500);

fn is_running() -> bool {
    ["active", "activating", "deactivating"].contains(&systemd::unit(UNIT).active.as_str())
}

/// The stage of the job that runs on this host.
pub(crate) fn stage() -> Option<Note> {
    is_running().then(|| read(STAGE_FILE).unwrap_or_else(|_| Note::new("platform-stage-chart")))
}

fn await_end() {
    while is_running() {
        std::thread::sleep(POLL_INTERVAL);
    }
}

/// Runs the job, after waiting for any job of an earlier run. Returns whether it changed anything.
pub fn apply(update: &Update) -> Result<bool, Note> {
    let job = crate::state::job_of(update)?;
    await_end();
    clear();
    write(JOB_FILE, &job)?;
    let (unit, limit) = (format!("--unit={UNIT}"), format!("--property=RuntimeMaxSec={}", update.limit_s()));
    let args = ["--quiet", "--collect", &unit, &limit, wire::PROGRAM, "platform-release"];
    let outcome = command::run_checked("systemd-run", &args, command::DEFAULT_TIMEOUT)
        .map_err(|error| error.note())
        .and_then(|_| {
            await_end();
            read::<Result<bool, Note>>(OUTCOME_FILE)?
        });
    clear();
    outcome
}

/// The unit's main function.
pub fn run() -> Result<(), Note> {
    let outcome = crate::job::run(&load_job()?);
    // The helper may have exited, so the job's files, which contain passwords, are removed here.
    clear();
    write(OUTCOME_FILE, &outcome)?;
    outcome.map(drop)
}

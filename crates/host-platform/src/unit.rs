//! The transient unit of a job, and the files through which the helper follows it.

use std::fs::{self, DirBuilder};
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};
use std::time::Duration;

use host_system::{Error, command, json_file, store, systemd};
use serde::Serialize;
use serde::de::DeserializeOwned;
use wire::Note;
use wire::platform::{Job, Update};

const UNIT: &str = "quorate-release.service";
/// In memory and only for root, because its files contain passwords.
const DIRECTORY: &str = "/run/quorate-release";
const JOB: &str = "job.json";
const STAGE: &str = "stage.json";
/// Whether anything was changed, or the failure.
const OUTCOME: &str = "outcome.json";
const POLL: Duration = Duration::from_millis(500);

pub(crate) fn path(name: &str) -> PathBuf {
    Path::new(DIRECTORY).join(name)
}

pub(crate) fn write(name: &str, value: &impl Serialize) -> Result<(), Note> {
    let path = path(name);
    let directory = path.parent().unwrap_or(&path);
    let created = DirBuilder::new().recursive(true).mode(0o700).create(directory);
    let bytes = serde_json::to_vec(value).unwrap_or_default();
    let written =
        created.map_err(Error::file("cannot create", directory)).and_then(|()| store::replace(&path, &bytes, 0o600));
    written.map_err(|error| error.note())
}

pub(crate) fn read<T: DeserializeOwned>(name: &str) -> Result<T, Note> {
    json_file::read(path(name)).ok_or_else(|| Note::new("release-interrupted").with("unit", UNIT))
}

pub(crate) fn load_job() -> Result<Job, Note> {
    read(JOB)
}

/// Publishes what the job waits for.
pub(crate) fn announce(stage: &Note) {
    if read::<Note>(STAGE).ok().as_ref() != Some(stage) {
        tracing::info!("{stage}");
        let _ = write(STAGE, stage);
    }
}

fn is_running() -> bool {
    ["active", "activating", "deactivating"].contains(&systemd::unit(UNIT).active.as_str())
}

/// The stage of the job that runs on this host.
pub(crate) fn stage() -> Option<Note> {
    is_running().then(|| read(STAGE).unwrap_or_else(|_| Note::new("platform-stage-chart")))
}

fn await_end() {
    while is_running() {
        std::thread::sleep(POLL);
    }
}

fn clear() {
    let _ = fs::remove_dir_all(DIRECTORY);
}

/// Runs the job, after one that an earlier run has left running. Returns whether it changed anything.
pub fn apply(update: &Update) -> Result<bool, Note> {
    let job = crate::state::job_of(update)?;
    await_end();
    clear();
    write(JOB, &job)?;
    let (unit, limit) = (format!("--unit={UNIT}"), format!("--property=RuntimeMaxSec={}", update.limit_s()));
    let start = ["--quiet", "--collect", &unit, &limit, wire::PROGRAM, "platform-release"];
    let outcome =
        command::succeed("systemd-run", &start, command::SHORT).map_err(|error| error.note()).and_then(|_| {
            await_end();
            read::<Result<bool, Note>>(OUTCOME)?
        });
    clear();
    outcome
}

/// The unit's main function.
pub fn run() -> Result<(), Note> {
    let outcome = crate::job::run(&load_job()?);
    // The helper may be gone, so the secrets are removed here.
    clear();
    write(OUTCOME, &outcome)?;
    outcome.map(drop)
}

//! The files that the helper, the job's unit and Helm's post-renderer share.

use std::fs::{self, DirBuilder};
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};

use host_system::{Error, json_file, store};
use serde::Serialize;
use serde::de::DeserializeOwned;
use wire::Note;
use wire::platform::Job;

pub(crate) const UNIT: &str = "quorate-release.service";
/// On tmpfs and readable only by root, because the files contain passwords.
const DIRECTORY: &str = "/run/quorate-release";
pub(crate) const JOB_FILE: &str = "job.json";
pub(crate) const STAGE_FILE: &str = "stage.json";
/// The file with the job's result: whether anything was changed, or the error.
pub(crate) const OUTCOME_FILE: &str = "outcome.json";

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
    read(JOB_FILE)
}

pub(crate) fn publish_stage(stage: &Note) {
    if read::<Note>(STAGE_FILE).ok().as_ref() != Some(stage) {
        tracing::info!("{stage}");
        let _ = write(STAGE_FILE, stage);
    }
}

pub(crate) fn clear() {
    let _ = fs::remove_dir_all(DIRECTORY);
}

//! The file in which the agent stores its [`Position`]: the end of the recorded history, and its clock correction.

use std::fs::OpenOptions;
use std::io;
use std::os::unix::fs::FileExt;
use std::path::Path;

use wire::history::RecorderProgress;

use super::log::open_regular_file;

const FILE_NAME: &str = "position.json";
/// Less than a sector, so a write is not torn by a power failure.
const FILE_BYTES: usize = 128;

pub fn read(directory: &Path) -> Option<RecorderProgress> {
    let mut bytes = [0; FILE_BYTES];
    open_regular_file(&directory.join(FILE_NAME), OpenOptions::new().read(true))
        .ok()?
        .read_exact_at(&mut bytes, 0)
        .ok()?;
    serde_json::from_slice(&bytes).ok()
}

/// Overwrites the file in place, which is cheap enough to do every second and works on a full disk. It is synced only
/// if it has the database writer's heartbeat, which then dates a power failure. Otherwise the file can be half a minute
/// old after a power failure, and that time counts as unobserved.
pub fn write(directory: &Path, position: &RecorderProgress) -> io::Result<()> {
    let text = format!("{:<FILE_BYTES$}", serde_json::to_string(position)?);
    let file = open_regular_file(&directory.join(FILE_NAME), OpenOptions::new().write(true).create(true))?;
    file.write_all_at(text.as_bytes(), 0)?;
    if position.heartbeat.is_some() { file.sync_data() } else { Ok(()) }
}

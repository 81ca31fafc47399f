//! This host's part when the volume gets further replica sets.

use std::fs;
use std::io::ErrorKind;
use std::path::Path;

use wire::Note;
use wire::storage::{Growth, HELD, MOUNT_UNIT, PLACE, STOPPED};

use crate::error::Error;
use crate::resources::unit::systemctl;
use crate::store::replace;

pub(crate) fn perform(growth: &Growth) -> Result<(), Error> {
    let held = Path::new(HELD);
    match growth {
        Growth::Place { directory, place } => replace(&directory.join(PLACE), format!("{place}\n").as_bytes(), 0o644),
        Growth::Hold => {
            replace(held, b"", 0o644)?;
            // The services that use it end first.
            systemctl("stop", MOUNT_UNIT)?;
            replace(held, STOPPED.as_bytes(), 0o644)
        }
        Growth::Release => match fs::remove_file(held) {
            Err(error) if error.kind() != ErrorKind::NotFound => Err(Error::file("cannot remove", held)(error)),
            _ => Ok(()),
        },
    }
}

/// Why it is not mounted, if that is so on purpose.
pub(crate) fn held() -> Option<Note> {
    Path::new(HELD).exists().then(|| Note::new("mount-held"))
}

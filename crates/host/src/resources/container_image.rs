//! Images of containers in podman's store. They stay, so that the former one is there to go back to.

use std::path::Path;
use std::time::Duration;

use wire::{Difference, Note};

use crate::command::{self, SHORT};
use crate::error::Error;

/// Gigabytes over a slow line.
const FETCH: Duration = Duration::from_secs(1100);

pub fn observe(reference: &str) -> Difference {
    let there = command::run("podman", &["image", "exists", reference], SHORT).is_ok_and(|output| output.success);
    if there { Difference::None } else { Difference::Missing }
}

pub fn apply(reference: &str, archive: Option<&Path>) -> Result<(), Error> {
    let failed = |note: Note| Error::Noted(note.with("image", reference));
    let fetched = match archive {
        Some(path) => command::succeed("podman", &["load", "--quiet", "--input", &path.to_string_lossy()], FETCH),
        None => command::succeed("podman", &["pull", "--quiet", reference], FETCH),
    };
    let said = fetched.map_err(|error| failed(Note::new("container-image-failed").with("error", error)))?.stdout;
    if observe(reference).is_change() {
        return Err(failed(Note::new("container-image-other").with("said", command::tame(&said))));
    }
    Ok(())
}

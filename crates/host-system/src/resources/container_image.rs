//! Container images in their runtime's store. They are never removed, so that a rollback can use the previous image.

use std::path::Path;
use std::time::Duration;

use wire::{Difference, Note};

use crate::Error;
use crate::command::{self, DEFAULT_TIMEOUT};

/// Allows for gigabytes over a slow link.
const FETCH_TIMEOUT: Duration = Duration::from_secs(1100);

fn runtime_program(docker: bool) -> &'static str {
    if docker { "docker" } else { "podman" }
}

pub fn observe(reference: &str, docker: bool) -> Difference {
    let inspected = command::run(
        runtime_program(docker),
        &["inspect", "--type=image", "--format={{.Id}}", reference],
        DEFAULT_TIMEOUT,
    );
    if inspected.is_ok_and(|output| output.success()) { Difference::None } else { Difference::Missing }
}

pub fn apply(reference: &str, archive: Option<&Path>, docker: bool) -> Result<(), Error> {
    let runtime = runtime_program(docker);
    let failed = |note: Note| Error::Noted(note.with("image", reference).with("runtime", runtime));
    let fetched = match archive {
        Some(path) => {
            command::run_checked(runtime, &["load", "--quiet", "--input", &path.to_string_lossy()], FETCH_TIMEOUT)
        }
        // The Docker versions used with Rancher 1.6 have no `--quiet` option.
        None if docker => command::run_checked(runtime, &["pull", reference], FETCH_TIMEOUT),
        None => command::run_checked(runtime, &["pull", "--quiet", reference], FETCH_TIMEOUT),
    };
    let stdout = fetched.map_err(|error| failed(Note::new("container-image-failed").with("error", error)))?.stdout;
    if observe(reference, docker).is_change() {
        return Err(failed(Note::new("container-image-other").with("said", net::sanitize_line(&stdout))));
    }
    Ok(())
}

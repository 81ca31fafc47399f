//! Images of containers in their runtime's store. They stay, so that the former one is there to go back to.

use std::path::Path;
use std::time::Duration;

use wire::{Difference, Note};

use crate::Error;
use crate::command::{self, SHORT};

/// Gigabytes over a slow line.
const FETCH: Duration = Duration::from_secs(1100);

fn program(docker: bool) -> &'static str {
    if docker { "docker" } else { "podman" }
}

pub fn observe(reference: &str, docker: bool) -> Difference {
    let asked = command::run(program(docker), &["inspect", "--type=image", "--format={{.Id}}", reference], SHORT);
    if asked.is_ok_and(|output| output.success) { Difference::None } else { Difference::Missing }
}

pub fn apply(reference: &str, archive: Option<&Path>, docker: bool) -> Result<(), Error> {
    let runtime = program(docker);
    let failed = |note: Note| Error::Noted(note.with("image", reference).with("runtime", runtime));
    let fetched = match archive {
        Some(path) => command::succeed(runtime, &["load", "--quiet", "--input", &path.to_string_lossy()], FETCH),
        // The Docker of Rancher 1.6's time has no such option.
        None if docker => command::succeed(runtime, &["pull", reference], FETCH),
        None => command::succeed(runtime, &["pull", "--quiet", reference], FETCH),
    };
    let said = fetched.map_err(|error| failed(Note::new("container-image-failed").with("error", error)))?.stdout;
    if observe(reference, docker).is_change() {
        return Err(failed(Note::new("container-image-other").with("said", net::tame(&said))));
    }
    Ok(())
}

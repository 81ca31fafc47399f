//! Where a service's files are stored on its host.

use std::path::PathBuf;

use model::{Program, Run};
use wire::service::DIRECTORY;

/// Where a file of the service lies on the host. A container's are in a directory of root's, whoever may read them inside.
pub(super) fn on_host(name: &str, run: &Run, path: &str) -> PathBuf {
    match run.program {
        Program::Image { .. } => format!("{DIRECTORY}/{name}/file{}", path.replace('/', "=")).into(),
        Program::Unit(_) | Program::Command(_) | Program::Export { .. } => path.into(),
    }
}

/// Of the variables without secrets, which plans show, and of those with.
pub(super) fn environment_files(name: &str) -> [String; 2] {
    ["env", "secrets"].map(|file| format!("{DIRECTORY}/{name}/{file}"))
}

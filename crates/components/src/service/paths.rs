//! Where a service's files are stored on its host, and who can read them.

use std::path::PathBuf;

use model::{Program, Run, Service};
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

/// The account of a command that names none.
pub(super) fn account(service: &Service, run: &Run) -> Option<String> {
    (matches!(run.program, Program::Command(_)) && run.user.is_none()).then(|| wire::service::account(&service.name))
}

/// The owner, group and mode of one of the service's files.
pub(super) fn readers(service: &Service, run: &Run, private: bool) -> (String, String, u32) {
    let root = || "root".to_owned();
    match account(service, run) {
        _ if run.runtime().is_some() || !private => (root(), root(), 0o644),
        Some(group) => (root(), group, 0o640),
        None => (run.user.clone().unwrap_or_else(root), root(), 0o600),
    }
}

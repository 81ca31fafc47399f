//! Where a service's files are stored on its host, and who can read them.

use std::path::PathBuf;

use model::{Program, Run, Service};
use wire::service::DIRECTORY;

/// The host path of a service's file. A container's files are in a root-only directory, whatever their mode inside.
pub(super) fn host_path(name: &str, run: &Run, path: &str) -> PathBuf {
    match run.program {
        Program::Image { .. } => format!("{DIRECTORY}/{name}/file{}", path.replace('/', "=")).into(),
        Program::Unit(_) | Program::Command(_) | Program::Export { .. } => path.into(),
    }
}

/// The two environment files: one without secrets, which plans show, and one with secrets.
pub(super) fn environment_files(name: &str) -> [String; 2] {
    ["env", "secrets"].map(|file| format!("{DIRECTORY}/{name}/{file}"))
}

/// The generated account of a command that has no `user`.
pub(super) fn account(service: &Service, run: &Run) -> Option<String> {
    (matches!(run.program, Program::Command(_)) && run.user.is_none()).then(|| wire::service::account(&service.name))
}

/// The owner, group and mode of one of the service's files.
pub(super) fn ownership(service: &Service, run: &Run, private: bool) -> (String, String, u32) {
    let root = || "root".to_owned();
    match account(service, run) {
        _ if run.runtime().is_some() || !private => (root(), root(), 0o644),
        Some(group) => (root(), group, 0o640),
        None => (run.user.clone().unwrap_or_else(root), root(), 0o600),
    }
}

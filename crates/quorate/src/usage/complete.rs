//! Dynamic shell completion. The shell calls the binary, so candidates always match its version, and include the hosts
//! and components of the current cluster file.

use std::path::{Path, PathBuf};
use std::process::ExitCode;

use clap_complete::engine::CompletionCandidate;
use clap_complete::env::{Bash, CompleteEnv, EnvCompleter, Fish, Zsh};
use messages::Texts;
use model::Cluster;
use ops::Failure;

use crate::args::Shell;

/// The environment variable that requests completion and names the shell.
const COMPLETE_VARIABLE: &str = "QUORATE_COMPLETE";
const PROGRAM: &str = "quorate";

/// Answers a completion request. Returns `false` if there is none.
pub fn try_complete(texts: &Texts) -> bool {
    let directory = std::env::current_dir().ok();
    let asked = CompleteEnv::with_factory(|| super::command(texts)).var(COMPLETE_VARIABLE);
    // If the shell is unknown or has closed the pipe, nothing is printed.
    asked.try_complete(std::env::args_os(), directory.as_deref()).unwrap_or(true)
}

/// `quorate completions`: prints the registration script for a shell.
pub fn register(shell: Shell) -> Result<ExitCode, Failure> {
    let shell: &dyn EnvCompleter = match shell {
        Shell::Bash => &Bash,
        Shell::Zsh => &Zsh,
        Shell::Fish => &Fish,
    };
    let mut script = Vec::new();
    shell
        .write_registration(COMPLETE_VARIABLE, PROGRAM, PROGRAM, PROGRAM, &mut script)
        .map_err(|e| Failure::failed(e.to_string()))?;
    print!("{}", String::from_utf8_lossy(&script));
    Ok(ExitCode::SUCCESS)
}

/// The cluster file on the command line, or else the default one.
pub fn cluster() -> Option<Cluster> {
    let is_file = |p: &PathBuf| p.extension().is_some_and(|e| e == "yaml" || e == "yml") && p.is_file();
    let named = std::env::args_os().skip(1).map(PathBuf::from).rfind(is_file);
    let text = std::fs::read_to_string(named.as_deref().unwrap_or(Path::new("cluster.yaml"))).ok()?;
    model::parse(&text).ok()
}

/// The hosts of the cluster.
pub fn hosts() -> Vec<CompletionCandidate> {
    cluster().iter().flat_map(|c| &c.hosts).map(|h| CompletionCandidate::new(h.name.as_str())).collect()
}

/// The services that Quorate runs.
pub fn services() -> Vec<CompletionCandidate> {
    let services = cluster().map(|cluster| cluster.services).unwrap_or_default();
    services.iter().filter(|s| s.run.is_some()).map(|s| CompletionCandidate::new(s.name.as_str())).collect()
}

/// The values of `--only`: the cluster's components and hosts.
pub fn parts() -> Vec<CompletionCandidate> {
    let cluster = cluster();
    let has = |c: &&dyn components::Component| cluster.as_ref().is_none_or(|file| !c.hosts(file).is_empty());
    components::all().iter().copied().filter(has).map(|c| CompletionCandidate::new(c.id())).chain(hosts()).collect()
}

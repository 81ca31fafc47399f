//! Completion: the shell asks the program itself, so what it offers is never older than the program, and knows the hosts
//! and components of the cluster file at hand.

use std::path::{Path, PathBuf};
use std::process::ExitCode;

use clap_complete::engine::CompletionCandidate;
use clap_complete::env::{Bash, CompleteEnv, EnvCompleter, Fish, Zsh};
use messages::Texts;
use model::Cluster;
use ops::Failure;

use crate::args::Shell;

/// With this the shell says that it asks, and which shell it is.
const ASKED: &str = "QUORATE_COMPLETE";
const PROGRAM: &str = "quorate";

/// Answers a shell that asks what comes next; false if none does.
pub fn answered(texts: &Texts) -> bool {
    let directory = std::env::current_dir().ok();
    let asked = CompleteEnv::with_factory(|| super::command(texts)).var(ASKED);
    // A shell that hung up, or that nobody knows, is told nothing.
    asked.try_complete(std::env::args_os(), directory.as_deref()).unwrap_or(true)
}

/// `quorate completions`: what a shell must know to ask.
pub fn register(shell: Shell) -> Result<ExitCode, Failure> {
    let shell: &dyn EnvCompleter = match shell {
        Shell::Bash => &Bash,
        Shell::Zsh => &Zsh,
        Shell::Fish => &Fish,
    };
    let mut script = Vec::new();
    shell
        .write_registration(ASKED, PROGRAM, PROGRAM, PROGRAM, &mut script)
        .map_err(|e| Failure::failed(e.to_string()))?;
    print!("{}", String::from_utf8_lossy(&script));
    Ok(ExitCode::SUCCESS)
}

/// The cluster file that the line names, or else the one that commands take by themselves.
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

/// What `--only` takes: components that the cluster has, and its hosts.
pub fn parts() -> Vec<CompletionCandidate> {
    let cluster = cluster();
    let has = |c: &&dyn components::Component| cluster.as_ref().is_none_or(|file| !c.hosts(file).is_empty());
    components::all().iter().copied().filter(has).map(|c| CompletionCandidate::new(c.id())).chain(hosts()).collect()
}

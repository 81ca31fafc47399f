//! Completion candidates from the current cluster file.

use std::path::{Path, PathBuf};

use clap_complete::engine::CompletionCandidate;
use model::Cluster;

/// The cluster file on the command line, or else `cluster.yaml`.
pub fn cluster() -> Option<Cluster> {
    let is_file = |p: &PathBuf| p.extension().is_some_and(|e| e == "yaml" || e == "yml") && p.is_file();
    let path = std::env::args_os().skip(1).map(PathBuf::from).rfind(is_file);
    let text = std::fs::read_to_string(path.as_deref().unwrap_or(Path::new("cluster.yaml"))).ok()?;
    model::parse(&text).ok()
}

pub fn hosts() -> Vec<CompletionCandidate> {
    cluster().iter().flat_map(|c| &c.hosts).map(|h| CompletionCandidate::new(h.name.as_str())).collect()
}

/// The services that Quorate runs.
pub fn services() -> Vec<CompletionCandidate> {
    let services = cluster().map(|cluster| cluster.services).unwrap_or_default();
    services.iter().filter(|s| s.run.is_some()).map(|s| CompletionCandidate::new(s.name.as_str())).collect()
}

/// The values of `--only`: the cluster's components and hosts.
pub fn components_and_hosts() -> Vec<CompletionCandidate> {
    let cluster = cluster();
    let is_deployed = |c: &&dyn components::Component| cluster.as_ref().is_none_or(|file| !c.hosts(file).is_empty());
    components::all()
        .iter()
        .copied()
        .filter(is_deployed)
        .map(|c| CompletionCandidate::new(c.id()))
        .chain(hosts())
        .collect()
}

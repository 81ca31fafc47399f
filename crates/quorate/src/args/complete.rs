//! Completion candidates from the current cluster file.

use std::path::{Path, PathBuf};

use clap_complete::engine::CompletionCandidate;
use model::Cluster;

use crate::usage::cluster_file;

/// The cluster file on the command line, or else the default one. The line is incomplete, so clap cannot parse it.
pub fn cluster() -> Option<Cluster> {
    let args: Vec<_> = std::env::args_os().skip(1).map(PathBuf::from).collect();
    let is_option = |word: &Path| word == Path::new("--file") || word == Path::new("-f");
    let separate = args.array_windows().filter(|[option, _]| is_option(option)).map(|[_, path]| path.as_path());
    let joined = args.iter().filter_map(|arg| arg.to_str()?.strip_prefix("--file=")).map(Path::new);
    let positional = args.iter().rev().filter(|path| path.extension().is_some_and(|e| e == "yaml" || e == "yml"));
    let named = separate.chain(joined).chain(positional.map(PathBuf::as_path)).find(|path| path.is_file());
    let path = named.map(Path::to_owned).or_else(cluster_file::variable);
    let text = std::fs::read_to_string(path.as_deref().unwrap_or(Path::new(cluster_file::DEFAULT))).ok()?;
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

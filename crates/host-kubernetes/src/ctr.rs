//! Runs containerd's client in the namespace of Kubernetes.

use std::time::Duration;

use host_system::{Error, command};
use secret::Secret;
use wire::kubernetes::Proxy;

use super::download::{PULL_TIMEOUT, proxy};

const NAMESPACE: [&str; 2] = ["--namespace", "k8s.io"];
/// Kubernetes' default termination grace period.
pub(crate) const POD_GRACE: Duration = Duration::from_secs(30);

fn arguments<'a>(words: &[&'a str]) -> Vec<&'a str> {
    NAMESPACE.into_iter().chain(words.iter().copied()).collect()
}

/// The output of a command, or `None` if it failed.
pub(super) fn output(words: &[&str]) -> Option<String> {
    command::succeed("ctr", &arguments(words), command::DEFAULT_TIMEOUT).ok().map(|output| output.stdout)
}

/// Whatever a command printed, even if it failed. Cleanup must continue without containerd.
pub(super) fn best_effort(words: &[&str]) -> String {
    command::run("ctr", &arguments(words), command::DEFAULT_TIMEOUT).map(|output| output.stdout).unwrap_or_default()
}

/// The output of `ctr tasks`.
pub(super) fn tasks(words: &[&str]) -> Result<String, Error> {
    Ok(command::succeed("ctr", &arguments(&[&["tasks"], words].concat()), command::DEFAULT_TIMEOUT)?.stdout)
}

/// The output of `ctr images`, with the proxy settings and the time limit of a pull.
pub(super) fn images(words: &[&str], password: Option<&Secret>) -> Result<String, Error> {
    let program = command::program("ctr").display().to_string();
    // It pulls by itself, not through containerd.
    let environment: Vec<_> = proxy().iter().flat_map(Proxy::environment).collect();
    // Without --debug it polls and prints the progress ten times a second.
    let start = [program.as_str(), "--debug"].into_iter().chain(arguments(&["images"]));
    let words: Vec<_> = environment.iter().map(String::as_str).chain(start).chain(words.iter().copied()).collect();
    let output = match password {
        Some(password) => command::succeed_with_password("env", &words, password, PULL_TIMEOUT),
        None => command::succeed("env", &words, PULL_TIMEOUT),
    };
    Ok(output?.stdout)
}

pub(super) fn version() -> Result<String, Error> {
    Ok(command::succeed("ctr", &["--version"], command::DEFAULT_TIMEOUT)?.stdout)
}

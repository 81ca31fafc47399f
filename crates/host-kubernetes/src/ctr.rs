//! Runs `ctr`, containerd's client, in the `k8s.io` namespace.

use std::time::Duration;

use host_system::{Error, command};
use secret::Secret;
use wire::kubernetes::Proxy;

use super::download::{PULL_TIMEOUT, proxy};

const NAMESPACE: [&str; 2] = ["--namespace", "k8s.io"];
/// Kubernetes' default termination grace period.
pub(crate) const POD_GRACE: Duration = Duration::from_secs(30);

fn arguments<'a>(args: &[&'a str]) -> Vec<&'a str> {
    NAMESPACE.into_iter().chain(args.iter().copied()).collect()
}

/// The output of a command, or `None` if it failed.
pub(super) fn output(args: &[&str]) -> Option<String> {
    command::run_checked("ctr", &arguments(args), command::DEFAULT_TIMEOUT).ok().map(|output| output.stdout)
}

/// The output of a command, even if it failed. Cleanup must continue without containerd.
pub(super) fn best_effort(args: &[&str]) -> String {
    command::run("ctr", &arguments(args), command::DEFAULT_TIMEOUT).map(|output| output.stdout).unwrap_or_default()
}

pub(super) fn tasks(args: &[&str]) -> Result<String, Error> {
    Ok(command::run_checked("ctr", &arguments(&[&["tasks"], args].concat()), command::DEFAULT_TIMEOUT)?.stdout)
}

/// The output of `ctr images`, with the proxy settings and the time limit of a pull.
pub(super) fn images(args: &[&str], password: Option<&Secret>) -> Result<String, Error> {
    let program = command::program("ctr").display().to_string();
    // `ctr` downloads images itself, not through containerd, so it needs the proxy settings.
    let environment: Vec<_> = proxy().iter().flat_map(Proxy::environment).collect();
    // Without `--debug`, `ctr` polls and prints the progress ten times a second.
    let prefix = [program.as_str(), "--debug"].into_iter().chain(arguments(&["images"]));
    let args: Vec<_> = environment.iter().map(String::as_str).chain(prefix).chain(args.iter().copied()).collect();
    let output = match password {
        Some(password) => command::run_checked_with_password("env", &args, password, PULL_TIMEOUT),
        None => command::run_checked("env", &args, PULL_TIMEOUT),
    };
    Ok(output?.stdout)
}

pub(super) fn version() -> Result<String, Error> {
    Ok(command::run_checked("ctr", &["--version"], command::DEFAULT_TIMEOUT)?.stdout)
}

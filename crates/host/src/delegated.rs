//! Runs the probes that the agent delegates to the node daemon, so that alerts use the same checks as `status`.
//!
//! The agent runs probes as an unprivileged user. On Kubernetes nodes, this module runs the `ProbeKind::Delegated`
//! probes as root.

use std::fs;
use std::path::Path;
use std::time::{Duration, Instant};

use components::agent_config::Config;
use host_system::Error;
use host_system::store::replace;
use wire::kubernetes::{Check, KUBELET_CONFIG};
use wire::{Probe, ProbeKind};

use crate::probes::{self, delegated_login};

/// The interval between probe rounds. Each round opens a connection from every node to an API server.
const INTERVAL: Duration = Duration::from_secs(30);
/// How often to check whether a CLI command has requested a platform login probe.
const LOGIN_POLL_INTERVAL: Duration = Duration::from_millis(200);
/// Interval at which the login probe's configuration is reloaded.
const LOGIN_RELOAD_INTERVAL: Duration = Duration::from_secs(2);
const REPAIR_INTERVAL: Duration = Duration::from_secs(60);

fn configured_probes() -> Vec<Probe> {
    // A node that has not joined yet has no Kubernetes add-ons to probe.
    let text = fs::read(components::AGENT_CONFIGURATION).ok().filter(|_| Path::new(KUBELET_CONFIG).exists());
    text.and_then(|text| serde_json::from_slice::<Config>(&text).ok()).map(|config| config.others).unwrap_or_default()
}

fn run_login_probe_loop() {
    loop {
        let (probes, loaded) = (configured_probes(), Instant::now());
        let Some(check) = probes.iter().find_map(|probe| delegated_login(&probe.kind)) else {
            std::thread::sleep(LOGIN_RELOAD_INTERVAL);
            continue;
        };
        while loaded.elapsed() < LOGIN_RELOAD_INTERVAL {
            if let Err(error) = host_platform::log_in_if_due(check) {
                tracing::warn!("cannot probe the platform's login: {error}");
                // Without a published result, the next login would be due at once.
                std::thread::sleep(INTERVAL);
            }
            std::thread::sleep(LOGIN_POLL_INTERVAL);
        }
    }
}

fn run_pod_repair_loop() {
    loop {
        std::thread::sleep(REPAIR_INTERVAL);
        let probes = configured_probes();
        if let Some(Err(error)) =
            probes.iter().find_map(|probe| delegated_login(&probe.kind)).map(host_platform::repair)
        {
            tracing::warn!("cannot check the platform's pods: {error}");
        }
    }
}

/// Runs until the process exits.
pub fn run() {
    std::thread::spawn(run_login_probe_loop);
    std::thread::spawn(run_pod_repair_loop);
    loop {
        for probe in configured_probes().iter().filter(|probe| delegated_login(&probe.kind).is_none()) {
            if let Err(error) = publish(probe) {
                tracing::warn!("cannot publish a probe result: {error}");
            }
        }
        std::thread::sleep(INTERVAL);
    }
}

fn publish(probe: &Probe) -> Result<(), Error> {
    let ProbeKind::Delegated { path, kind } = &probe.kind else { return Ok(()) };
    let report = probes::run_all(&[Probe { kind: (**kind).clone(), ..probe.clone() }]).pop();
    // These results are unknown without an API server, which has its own alerts.
    let needs_api = matches!(**kind, ProbeKind::Kubernetes(Check::Resolves | Check::PodNetwork { .. }));
    let conclusive = report.filter(|report| report.ok || !needs_api);
    match conclusive.and_then(|report| serde_json::to_vec(&report.note?).ok()) {
        Some(note) => replace(path, &note, 0o644),
        None if path.exists() => fs::remove_file(path).map_err(Error::file("cannot remove", path)),
        None => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_delegated_probe_returns_the_last_published_result() {
        let directory = tempfile::tempdir().unwrap();
        let address_probe = |address: &str| {
            let kind = Box::new(ProbeKind::Has { address: address.parse().unwrap() });
            let kind = ProbeKind::Delegated { path: directory.path().join("note.json"), kind };
            Probe { component: "vip".to_owned(), name: "has".to_owned(), kind }
        };
        let passes = || probes::run_all(&[address_probe("127.0.0.1")])[0].ok;
        assert!(passes());
        publish(&address_probe("192.0.2.1")).unwrap();
        assert!(!passes());
        publish(&address_probe("127.0.0.1")).unwrap();
        assert!(passes());
    }
}

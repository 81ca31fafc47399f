//! Warns about the limits of a console on a control host: isolation, an outdated configuration and skipped checks.

use history::protocol::hosts_digest;
use model::{Cluster, HostName, Role};
use planner::health::{Health, State, probes};
use report::diagnosis::{ISOLATED_CODE, OUTDATED_CODE};
use wire::{Note, Probe, ProbeKind};

use super::agents::PollResults;

pub fn add_caveats(health: &mut Health, cluster: &Cluster, local_host: &HostName, contacts: &PollResults) {
    let caveat = |code: &'static str| Note::new(code).with("host", local_host).with("lines", "quorate status");
    if !reaches_majority(health) {
        health.remarks.push(caveat(ISOLATED_CODE));
    }
    if is_outdated(cluster, contacts) {
        health.state = health.state.max(State::Degraded);
        health.remarks.push(caveat(OUTDATED_CODE));
    }
    let is_backend_probe = |probe: &Probe| matches!(probe.kind, ProbeKind::HaproxyBackends { .. });
    if cluster.hosts.iter().any(|host| probes(cluster, host).iter().any(is_backend_probe)) {
        health.remarks.push(Note::new("console-backends-unchecked"));
    }
    let has_status_probes = components::all().iter().any(|it| !it.monitoring().status_probes(cluster).is_empty());
    if has_status_probes || components::inspection::applies_to(cluster) {
        health.remarks.push(Note::new("console-platform-unchecked"));
    }
}

/// Whether a majority of all hosts and a majority of the control hosts are reachable.
fn reaches_majority(health: &Health) -> bool {
    let all: Vec<_> = health.hosts.iter().collect();
    let control: Vec<_> = health.hosts.iter().filter(|host| host.roles.contains(&Role::Control)).collect();
    [all, control].iter().all(|hosts| 2 * hosts.iter().filter(|host| host.reached).count() > hosts.len())
}

/// Whether the latest applied revision that any agent reports has other hosts than this console's configuration.
fn is_outdated(cluster: &Cluster, contacts: &PollResults) -> bool {
    let own = hosts_digest(cluster);
    let revisions = contacts.values().filter_map(|contact| contact.overview()?.applied);
    revisions.max_by_key(|it| (it.generation, it.hosts == own)).is_some_and(|latest| latest.hosts != own)
}

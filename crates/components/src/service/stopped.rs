//! Keeps a service stopped from `quorate service stop` until `quorate service start`.
//!
//! A marker records the stop, and a drop-in makes systemd skip every start of the unit. Both are in the host's
//! manifest, so they are removed with the service or the cluster. The cluster's other hosts get only the marker, so
//! that the stop is still known after all hosts of the service have been replaced.

use model::{HostName, Service};
use wire::service::{spare_name, spec_file, stop_marker};
use wire::{Facts, Note, Resource};

use crate::component::{Agreement, ClusterFacts};
use crate::shared::{directory, ids, plain_file, services};

/// Whether this host records the service as stopped.
pub fn is_marked(facts: &Facts, service: &Service) -> bool {
    facts.owned.contains(&marker(service).key())
}

/// Whether the service's files are installed on this host.
pub fn is_deployed(facts: &Facts, service: &Service) -> bool {
    facts.owned.contains(&format!("file:{}", spec_file(&service.name).display()))
}

pub fn marker(service: &Service) -> Resource {
    plain_file(&stop_marker(&service.name).to_string_lossy(), String::new(), vec![])
}

fn drop_in_directory(unit: &str) -> String {
    format!("/etc/systemd/system/{unit}.d")
}

fn drop_in(service: &Service, unit: &str) -> Resource {
    let path = format!("{}/quorate-stopped.conf", drop_in_directory(unit));
    // The condition names this file rather than the marker, which is removed before the unit when a service is removed.
    let content =
        format!("# Removed by `quorate service start {}`.\n[Unit]\nConditionPathExists=!{path}\n", service.name);
    plain_file(&path, content, vec![])
}

/// The resources that stop an instance and keep it stopped, in order. A singleton's server cannot start without its
/// lease controller.
pub fn stop(service: &Service) -> Vec<Resource> {
    let Some(unit) = services::enabled_unit(service) else { return vec![] };
    let spare = service.spare_port().map(|_| wire::service::unit(&spare_name(&service.name)));
    let files = [marker(service), directory(&drop_in_directory(&unit), "root", "root", 0o755), drop_in(service, &unit)];
    let spare = spare.map(|name| Resource::Unit { name, enabled: false, active: false });
    files.into_iter().chain([Resource::Unit { name: unit, enabled: true, active: false }]).chain(spare).collect()
}

/// The actions that allow the service to start on this host again. The marker is last, so that an interrupted start
/// leaves the instance stopped, and reported as such.
pub fn release(facts: &Facts, service: &Service) -> Vec<Resource> {
    let Some(unit) = services::enabled_unit(service).filter(|_| is_marked(facts, service)) else { return vec![] };
    let (drop_in, directory) = (drop_in(service, &unit).key(), drop_in_directory(&unit));
    let is_shared = facts.owned.iter().any(|key| *key != drop_in && key.starts_with(&format!("file:{directory}/")));
    let keys = [Some(drop_in), (!is_shared).then(|| format!("directory:{directory}")), Some(marker(service).key())];
    keys.into_iter().flatten().filter(|key| facts.owned.contains(key)).map(|key| Resource::TakeBack { key }).collect()
}

/// Makes `apply` preserve each stop, and extend it to new hosts. A running instance is never stopped because of another
/// host's marker: that host may have been unreachable during `service start`.
pub(super) fn preserve(view: ClusterFacts<'_>, agreement: &mut Agreement) {
    for service in view.cluster.services.iter().filter(|service| service.run.is_some()) {
        if !view.facts.values().any(|facts| is_marked(facts, service)) {
            continue;
        }
        let was_started = view.facts.values().any(|facts| is_deployed(facts, service) && !is_marked(facts, service));
        let mut stopped: Vec<&HostName> = Vec::new();
        for (host, facts) in view.facts.iter().filter(|(_, facts)| is_marked(facts, service) || !was_started) {
            if service.hosts().contains(host) {
                stopped.push(host);
                agreement.resources.extend(stop(service).into_iter().map(|it| (ids::SERVICE, host.clone(), it)));
            } else if is_marked(facts, service) {
                // The agent is a component of every host.
                agreement.resources.push((ids::AGENT, host.clone(), marker(service)));
            }
        }
        if !stopped.is_empty() {
            let hosts: Vec<_> = stopped.into_iter().map(HostName::as_str).collect();
            let note = Note::new("plan-service-stopped").with("service", &service.name);
            agreement.warnings.push(note.with("hosts", hosts.join(", ")));
        }
    }
}

//! Preflight checks for the packages, programs and units that a service expects on its host.
//!
//! These are warnings: the run itself refreshes the package lists, and may install or mount a missing program.

use std::path::Path;

use model::{Cluster, Engines, Health, Host, Program, Service, Storage};
use wire::query::{self, Query, Versions};
use wire::{FactQuery, Note};

use super::values::ServiceInstance;
use crate::component::HostFacts;
use crate::shared::images;
use crate::shared::services::with_health_check;

fn packages(service: &Service) -> Vec<String> {
    service.run.iter().flat_map(|run| run.packages.clone()).collect()
}

/// The paths of the programs, and the unit, that must exist on the host.
fn programs<'s>(cluster: &Cluster, host: &Host, service: &'s Service) -> (Vec<String>, Option<&'s String>) {
    let Some(run) = &service.run else { return (vec![], None) };
    let (command, unit) = match &run.program {
        Program::Command(args) => {
            (args.first().map(|arg| ServiceInstance::new(cluster, host, service).text(arg)), None)
        }
        Program::Unit(unit) => (None, Some(unit)),
        Program::Image { .. } | Program::Export { .. } => return (vec![], None),
    };
    let health = if let Some(Health::Command(args)) = &service.health { args.first().cloned() } else { None };
    let is_deployed = |path: &String| {
        let mut mounts = cluster.storage.iter().flat_map(Storage::mounts);
        run.file_paths().any(|file| Path::new(path).starts_with(file))
            || mounts.any(|mount| Path::new(path).starts_with(&mount.path))
    };
    (command.into_iter().chain(health).filter(|path| path.starts_with('/') && !is_deployed(path)).collect(), unit)
}

pub(super) fn queries(cluster: &Cluster, host: &Host) -> Vec<FactQuery> {
    let mut queries = Vec::new();
    for service in with_health_check(cluster, host) {
        let packages = packages(service);
        if !packages.is_empty() {
            queries.extend([FactQuery::Offered(packages.clone()), FactQuery::Packages(packages)]);
        }
        let (paths, unit) = programs(cluster, host, service);
        queries.extend(paths.iter().map(|path| FactQuery::Exists(path.into())));
        queries.extend(unit.cloned().map(FactQuery::Unit));
    }
    queries
}

pub(super) fn missing_prerequisite_warnings(at: HostFacts<'_>) -> Vec<Note> {
    let from_image = matches!(at.cluster.engines, Some(Engines::Image { .. })) || images::uses_image(&at.facts.owned);
    let mut notes = Vec::new();
    for service in with_health_check(at.cluster, at.host) {
        let packages = packages(service);
        // The packages in an engine image are checked when the image is read.
        if from_image && !packages.is_empty() {
            continue;
        }
        let not_in = |query: Query<Versions>| match at.fact(&query) {
            Some(found) => packages.iter().filter(|name| !found.contains_key(*name)).cloned().collect(),
            None => Vec::new(),
        };
        let unknown = not_in(query::offered(packages.clone()));
        if !unknown.is_empty() {
            let note = Note::new("service-packages-unknown").with("service", &service.name);
            notes.push(note.with("packages", unknown.join(", ")));
        }
        // The contents of a package are unknown until it is installed.
        if !not_in(query::packages(packages.clone())).is_empty() {
            continue;
        }
        let (paths, unit) = programs(at.cluster, at.host, service);
        let paths = paths.iter().filter(|path| at.fact(&query::exists(path)) == Some(&false));
        let unit = unit.filter(|unit| at.fact(&query::unit(*unit)).is_some_and(|found| !found.exists));
        let note = |name| Note::new("service-program-missing").with("service", &service.name).with("program", name);
        notes.extend(paths.chain(unit).map(note));
    }
    notes
}

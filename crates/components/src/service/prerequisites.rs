//! Preflight checks for the packages, programs and units that a service expects on its host.
//!
//! These are warnings: the run itself refreshes the package lists, and may install or mount a missing program.

use std::path::Path;

use model::{Cluster, Engines, Health, Host, Program, Service, Storage};
use wire::{Fact, FactQuery, Note};

use super::checked;
use super::values::Values;
use crate::component::At;
use crate::installed;

fn packages(service: &Service) -> Vec<String> {
    service.run.iter().flat_map(|run| run.packages.clone()).collect()
}

/// The programs and the unit that must exist on the host, each with the query for it.
fn programs(cluster: &Cluster, host: &Host, service: &Service) -> Vec<(String, FactQuery)> {
    let Some(run) = &service.run else { return vec![] };
    let (command, unit) = match &run.program {
        Program::Command(words) => (words.first().map(|word| Values::new(cluster, host, service).text(word)), None),
        Program::Unit(unit) => (None, Some((unit.clone(), FactQuery::Unit(unit.clone())))),
        Program::Image { .. } | Program::Export { .. } => return vec![],
    };
    let health = if let Some(Health::Command(words)) = &service.health { words.first().cloned() } else { None };
    let is_deployed = |path: &String| {
        let mut mounts = cluster.storage.iter().flat_map(Storage::mounts);
        run.files.contains_key(path) || mounts.any(|mount| Path::new(path).starts_with(&mount.path))
    };
    let paths = command.into_iter().chain(health).filter(|path| path.starts_with('/') && !is_deployed(path));
    paths.map(|path| (path.clone(), FactQuery::Exists(path.into()))).chain(unit).collect()
}

pub(super) fn queries(cluster: &Cluster, host: &Host) -> Vec<FactQuery> {
    let mut queries = Vec::new();
    for service in checked(cluster, host) {
        let packages = packages(service);
        if !packages.is_empty() {
            queries.extend([FactQuery::Offered(packages.clone()), FactQuery::Packages(packages)]);
        }
        queries.extend(programs(cluster, host, service).into_iter().map(|(_, query)| query));
    }
    queries
}

pub(super) fn missing(at: At<'_>) -> Vec<Note> {
    let from_image = matches!(at.cluster.engines, Some(Engines::Image { .. })) || installed::is_inside(&at.facts.owned);
    let mut notes = Vec::new();
    for service in checked(at.cluster, at.host) {
        let packages = packages(service);
        // An image is checked against the services when it is read.
        if from_image && !packages.is_empty() {
            continue;
        }
        let not_in = |query: FactQuery| match at.fact(&query) {
            Some(Fact::Packages(found)) => packages.iter().filter(|name| !found.contains_key(*name)).cloned().collect(),
            _ => Vec::new(),
        };
        let unknown = not_in(FactQuery::Offered(packages.clone()));
        if !unknown.is_empty() {
            let note = Note::new("service-packages-unknown").with("service", &service.name);
            notes.push(note.with("packages", unknown.join(", ")));
        }
        // The contents of a package are unknown until it is installed.
        if !not_in(FactQuery::Packages(packages.clone())).is_empty() {
            continue;
        }
        for (name, query) in programs(at.cluster, at.host, service) {
            if matches!(at.fact(&query), Some(Fact::Exists(false) | Fact::Unit(wire::UnitFacts { exists: false, .. })))
            {
                notes.push(Note::new("service-program-missing").with("service", &service.name).with("program", name));
            }
        }
    }
    notes
}

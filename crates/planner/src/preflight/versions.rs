//! Checks that the engine versions that a host would install are supported, regardless of its distribution.

use std::collections::BTreeMap;

use components::{Component, Deployable, Engine, HostFacts, installed};
use model::{Cluster, Engines, Host, HostName};
use wire::engines::ImageSet;
use wire::query::{self, Query, Versions};
use wire::{FactQuery, Facts, Note, Resource};

use super::upgrade::{self, major_minor, patch};
use super::{Check, Finding, Severity};
use crate::desired::PACKAGE_MANAGER;
use crate::image_requirements;
use crate::plan::Plan;

/// The engines that Quorate deploys to a host.
fn engines(cluster: &Cluster, host: &Host) -> Vec<Engine> {
    let host_components = components::components_on_host(cluster, host);
    host_components
        .filter(|c| c.deployable(cluster, host) == Deployable::Supported)
        .filter_map(|c| c.descriptor().engine)
        .collect()
}

/// Queries the versions that a host's package source would install.
pub fn queries(cluster: &Cluster, host: &Host) -> Option<FactQuery> {
    query(cluster, host).map(Into::into)
}

fn query(cluster: &Cluster, host: &Host) -> Option<Query<Versions>> {
    let packages: Vec<_> = engines(cluster, host).iter().map(|e| e.package.to_owned()).collect();
    (!packages.is_empty()).then(|| query::offered(packages))
}

/// The first host that cannot use its engine image, with the reason: the image lacks a standard package, or one that
/// the host has from the previous image, or a component refuses the image.
pub fn first_image_refusal(
    cluster: &Cluster,
    facts: &BTreeMap<HostName, Facts>,
    images: &ImageSet,
) -> Option<(HostName, Note)> {
    let are_complete =
        installed::packages_for(&[]).iter().all(|package| images.images().all(|image| image.has(package.name)));
    cluster.hosts.iter().find_map(|host| {
        let host_facts = HostFacts { cluster, host, facts: facts.get(&host.name)? };
        let image = images.get_or_first(host_facts.facts.architecture);
        let missing_package = |resource| match resource {
            Resource::Package { name, image: from, .. } if !image.has(&name) => {
                let expected = from.is_some() || installed::is_from_image(&name, &host_facts.facts.owned);
                expected.then(|| Note::new("engines-lack").with("package", name))
            }
            _ => None,
        };
        // Rendering all of a host's resources is slow, so skip it where possible.
        let may_lack = !are_complete
            || host_facts
                .facts
                .owned
                .iter()
                .filter_map(|key| installed::package_of_tmpfiles_key(key))
                .any(|name| !image.has(name));
        let note = components::components_on_host(cluster, host).find_map(|component| {
            let wanted = if may_lack { installed::desired(component, host_facts, image) } else { vec![] };
            wanted
                .into_iter()
                .find_map(missing_package)
                .or_else(|| component.preflight().image_refusal(host_facts, image))
        });
        Some((host.name.clone(), note?))
    })
}

/// Preflight errors for these engine images that can be found without a plan.
pub fn image_refusals(cluster: &Cluster, facts: &BTreeMap<HostName, Facts>, images: &ImageSet) -> Vec<Finding> {
    let host_refusal = |host: &Host| {
        let host_facts =
            HostFacts { cluster, host, facts: facts.get(&host.name).filter(|facts| lacks_package_manager(facts))? };
        let image = images.get_or_first(host_facts.facts.architecture);
        let mut wanted =
            components::components_on_host(cluster, host).flat_map(|c| installed::desired(c, host_facts, image));
        wanted.find_map(|resource| match resource {
            Resource::Package { name, image: None, .. } => Some((host.name.clone(), not_in_image(&name))),
            _ => None,
        })
    };
    let refused = first_image_refusal(cluster, facts, images)
        .map_or_else(|| cluster.hosts.iter().filter_map(host_refusal).collect(), |refusal| vec![refusal]);
    refused.into_iter().map(error).collect()
}

fn not_in_image(package: &str) -> Note {
    Note::new("preflight-not-in-image").with("package", package)
}

fn error((host, note): (HostName, Note)) -> Finding {
    Finding { severity: Severity::Error, host: Some(host), note }
}

pub(super) fn check(check: &mut Check<'_>) {
    let uses_image = matches!(check.cluster.engines, Some(Engines::Image { .. }));
    for (host, facts) in check.hosts().filter(|_| uses_image) {
        image_requirements::incompatibilities(facts).for_each(|note| check.add_for_host(Severity::Error, host, note));
        if let Some(note) = image_requirements::fapolicyd_warning(check.cluster, facts) {
            check.add_for_host(Severity::Warning, host, note);
        }
    }
    if !uses_image {
        check_joiner_versions(check);
    }
    for (host, facts) in check.hosts().filter(|_| !uses_image) {
        let Some(available) = available_versions(check.cluster, host, facts) else { continue };
        if let Some(note) = upgrade::newer_data_refusal(facts, |package| available.get(package).cloned()) {
            check.add_for_host(Severity::Error, host, note);
        }
        let mut missing = Vec::new();
        for engine in engines(check.cluster, host) {
            let Some(version) = available.get(engine.package) else {
                missing.push(engine.package);
                continue;
            };
            let Some(numbers) = major_minor(version) else { continue };
            let note = |code: &str| Note::new(code).with("package", engine.package).with("version", version);
            if numbers < engine.oldest {
                let oldest = format!("{}.{}", engine.oldest.0, engine.oldest.1);
                check.add_for_host(Severity::Error, host, note("preflight-engine-old").with("oldest", oldest));
            } else if !engine.tested.contains(&numbers) {
                let tested: Vec<_> = engine.tested.iter().map(|(major, minor)| format!("{major}.{minor}")).collect();
                check.add_for_host(
                    Severity::Warning,
                    host,
                    note("preflight-engine-unrun").with("run", tested.join(", ")),
                );
            }
        }
        for note in known_bugs(check.cluster, host, available) {
            check.add_for_host(Severity::Warning, host, note);
        }
        if lacks_package_manager(facts) {
            check.add_for_host(Severity::Warning, host, Note::new("preflight-installs-nothing"));
        } else if !missing.is_empty() {
            let note = Note::new("preflight-packages-unknown").with("packages", missing.join(", "));
            check.add_for_host(Severity::Warning, host, note);
        }
    }
}

fn known_bugs(cluster: &Cluster, host: &Host, available: &Versions) -> Vec<Note> {
    let warning = |component: &dyn Component| {
        let (package, version) = available.get_key_value(component.descriptor().engine?.package)?;
        let (major, minor) = major_minor(version)?;
        let note = component.preflight().version_warning(cluster, (major, minor, patch(version)))?;
        Some(note.with("package", package).with("version", version))
    };
    components::components_on_host(cluster, host).filter_map(warning).collect()
}

/// Reports joining hosts whose engine is older than the members'. etcd rejects them, and a database cannot read a newer
/// version's data.
fn check_joiner_versions(check: &mut Check<'_>) {
    for component in components::all().iter().filter(|c| c.data_unit().is_some()) {
        let (Some(engine), hosts) = (component.descriptor().engine, component.hosts(check.cluster)) else { continue };
        let is_member = |host: &Host| hosts.iter().any(|h| h.name == host.name);
        let version = |host: &Host, facts| available_versions(check.cluster, host, facts)?.get(engine.package).cloned();
        let versions = check.hosts().filter(|(host, _)| is_member(host)).filter_map(|(host, facts)| {
            let version = version(host, facts)?;
            Some((major_minor(&version)?, version, host, check.is_cluster_member(facts)))
        });
        let (members, joiners): (Vec<_>, Vec<_>) = versions.partition(|(.., is_ours)| *is_ours);
        let Some((newest, running, member, _)) = members.into_iter().max_by_key(|(numbers, ..)| *numbers) else {
            continue;
        };
        for (_, version, host, _) in joiners.into_iter().filter(|(numbers, ..)| *numbers < newest) {
            let note = Note::new("preflight-engine-behind").with("package", engine.package).with("version", version);
            check.add_for_host(Severity::Error, host, note.with("member", &member.name).with("running", &running));
        }
    }
}

/// Whether a host has no package manager that Quorate knows.
fn lacks_package_manager(facts: &Facts) -> bool {
    facts.get(&query::exists(PACKAGE_MANAGER)) == Some(&false)
}

/// Errors for the hosts that cannot install the plan's packages: they have no package manager, or cannot run the image.
pub fn uninstallable(plan: &Plan, facts: &BTreeMap<HostName, Facts>) -> Vec<Finding> {
    let mut refused = BTreeMap::new();
    for step in &plan.steps {
        let Some(facts) = facts.get(&step.host) else { continue };
        let note = step.resources.iter().find_map(|resource| match resource {
            Resource::Package { image: Some(_), .. } => image_requirements::incompatibilities(facts).next(),
            Resource::Package { name, .. } if lacks_package_manager(facts) => {
                Some(match installed::in_every_image(name) {
                    true => Note::new("preflight-installs-nothing"),
                    false => not_in_image(name),
                })
            }
            _ => None,
        });
        refused.extend(note.map(|note| (step.host.clone(), note)));
    }
    refused.into_iter().map(error).collect()
}

/// A host's answer to [`queries`]: the available version of each package.
pub fn available_versions<'f>(
    cluster: &Cluster,
    host: &Host,
    facts: &'f Facts,
) -> Option<&'f BTreeMap<String, String>> {
    facts.get(&query(cluster, host)?)
}

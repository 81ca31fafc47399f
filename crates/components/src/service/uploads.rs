//! The copies of a service's local files and directories on one host.
//!
//! Each host has an index of its copies, which is replaced and rolled back with them. The index shows which files were
//! removed from a source, and substitutes for a source that is missing on the operator's machine. So the cluster state
//! holds neither contents nor digests, and an `apply` without the sources never redeploys a version that was rolled
//! back.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use model::{FileSource, Listing, Run, Service, SourceContents, SourceEntry};
use wire::query::{self, Query};
use wire::registry::Digest;
use wire::service::DIRECTORY;
use wire::upload::{Entry, Upload};
use wire::{Fact, Facts, Note, Resource, UnitTrigger};

use super::paths::{host_path, ownership};
use crate::component::HostFacts;

/// The listing of each copy, by its path on the host.
type Index = BTreeMap<PathBuf, Listing>;

fn index_path(server: &str) -> PathBuf {
    Path::new(DIRECTORY).join(server).join("uploads.json")
}

/// The query for the index of a server: a service, or its instance on the spare port.
pub fn index_query(server: &str) -> Query<Option<String>> {
    query::file(index_path(server))
}

fn parse(text: &str) -> Option<Index> {
    serde_json::from_str(text).ok().filter(|index: &Index| index.values().all(Listing::is_confined))
}

fn index(facts: &Facts, server: &str) -> Option<Index> {
    parse(facts.get(&index_query(server))?.as_deref()?)
}

/// The deployed version of one source, from the host's answer to [`index_query`].
pub fn deployed(facts: &Facts, service: &Service, target: &str) -> Option<Listing> {
    index(facts, &service.name)?.remove(&host_path(&service.name, service.run.as_ref()?, target))
}

/// The size and path of each file that a host has from the service's private sources, from its answer to
/// [`index_query`].
pub fn private_files(facts: &Facts, service: &Service) -> Vec<(u64, PathBuf)> {
    let (Some(run), Some(index)) = (&service.run, index(facts, &service.name)) else { return vec![] };
    let mut files = Vec::new();
    for (target, _) in run.sources.iter().filter(|(_, source)| source.private) {
        let root = host_path(&service.name, run, target);
        for (path, entry) in index.get(&root).into_iter().flat_map(|listing| listing.entries_under(&root)) {
            if let SourceEntry::File { size, .. } = entry {
                files.push((*size, path));
            }
        }
    }
    files
}

/// The desired version of one source on a host.
fn desired_listing(facts: &Facts, service: &Service, target: &str, source: &FileSource) -> Option<Listing> {
    match &source.contents {
        SourceContents::Local { listing, .. } => Some(listing.clone()),
        SourceContents::Deployed(listing) => deployed(facts, service, target).or_else(|| Some(listing.clone())),
        SourceContents::Unknown => deployed(facts, service, target),
    }
}

fn desired_index(facts: &Facts, service: &Service, run: &Run, server: &str) -> Index {
    let copy = |(target, source): (&String, _)| {
        Some((host_path(server, run, target), desired_listing(facts, service, target, source)?))
    };
    run.sources.iter().filter_map(copy).collect()
}

fn files(index: &Index) -> BTreeSet<PathBuf> {
    let entries = index.iter().flat_map(|(root, listing)| listing.entries_under(root));
    entries.filter(|(_, entry)| **entry != SourceEntry::Directory).map(|(path, _)| path).collect()
}

/// The paths of the files that a service's sources put on a host.
pub(super) fn paths(facts: &Facts, service: &Service) -> BTreeSet<PathBuf> {
    service.run.iter().flat_map(|run| files(&desired_index(facts, service, run, &service.name))).collect()
}

/// The index comes last, so that after an interrupted step the old index still lists the files to remove.
pub(super) fn desired(
    facts: &Facts,
    service: &Service,
    run: &Run,
    server: &str,
    restart: &[UnitTrigger],
) -> Vec<Resource> {
    let upload = |path, entry| {
        let touches = if entry == Entry::Directory { vec![] } else { restart.to_vec() };
        Resource::Upload(Upload { path, entry, touches })
    };
    let (before, after) = (index(facts, server), desired_index(facts, service, run, server));
    let removed = &before.as_ref().map(files).unwrap_or_default() - &files(&after);
    let mut resources: Vec<_> = removed.into_iter().map(|path| upload(path, Entry::Removed)).collect();
    for (target, source) in &run.sources {
        let root = host_path(server, run, target);
        let (owner, group, mode) = ownership(service, run, source.private);
        let copy = |entry: &SourceEntry| match entry {
            SourceEntry::Directory => Some(Entry::Directory),
            SourceEntry::File { sha256, size, executable } => Some(Entry::File {
                digest: Digest::from_hex(sha256)?,
                size: *size,
                owner: owner.clone(),
                group: group.clone(),
                // Grant execute permission wherever read permission is granted.
                mode: if *executable { mode | ((mode & 0o444) >> 2) } else { mode },
            }),
        };
        let entries = after.get(&root).into_iter().flat_map(|listing| listing.entries_under(&root));
        resources.extend(entries.filter_map(|(path, entry)| Some(upload(path, copy(entry)?))));
    }
    if !after.is_empty() {
        resources.push(upload(index_path(server), Entry::Index(serde_json::to_string(&after).unwrap_or_default())));
    } else if before.is_some() {
        resources.push(upload(index_path(server), Entry::Removed));
    }
    resources
}

/// Cancels the removal of files that have moved to inline content or to another service on the host.
pub(super) fn keep_moved(resources: &mut Vec<Resource>) {
    let kept: BTreeSet<_> = resources.iter().filter(|resource| !resource.removes_file()).map(Resource::key).collect();
    resources.retain(|resource| !resource.removes_file() || !kept.contains(&resource.key()));
}

/// The resource keys of a host's uploaded directories. They can be removed only after their files.
pub(super) fn directories_in_use(facts: &Facts) -> Vec<String> {
    let index = |fact: &Fact| if let Fact::File(Some(text)) = fact { parse(text) } else { None };
    let mut keys = Vec::new();
    for (root, listing) in facts.answers.values().filter_map(index).flatten() {
        let directories = listing.entries_under(&root).filter(|(_, entry)| **entry == SourceEntry::Directory);
        keys.extend(directories.map(|(path, _)| format!("directory:{}", path.display())));
    }
    keys
}

/// The refusal if neither the operator's machine nor a reachable host has one of a service's sources.
pub(super) fn missing_source_refusal(at: HostFacts<'_>, service: &Service) -> Option<Note> {
    let mut sources = service.run.iter().flat_map(|run| &run.sources);
    let (_, source) = sources.find(|(target, source)| desired_listing(at.facts, service, target, source).is_none())?;
    Some(Note::new("source-nowhere").with("service", &service.name).with("path", source.path.display()))
}

/// A path that is a file in a host's version and a directory in the local one, or the reverse. A rollback could not
/// restore it.
pub fn path_with_changed_type(facts: &Facts, service: &Service) -> Option<PathBuf> {
    let kinds = |index: Index| -> BTreeMap<PathBuf, bool> {
        let entries = index.iter().flat_map(|(root, listing)| listing.entries_under(root));
        entries.map(|(path, entry)| (path, *entry == SourceEntry::Directory)).collect()
    };
    let before = kinds(index(facts, &service.name)?);
    let after = kinds(desired_index(facts, service, service.run.as_ref()?, &service.name));
    after.into_iter().find(|(path, kind)| before.get(path).is_some_and(|was| was != kind)).map(|(path, _)| path)
}

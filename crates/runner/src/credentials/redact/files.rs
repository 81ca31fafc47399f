//! Reads the files whose contents must be redacted, on a host and on this machine.

use std::fs::File;
use std::io::Read;
use std::path::{Path, PathBuf};
use std::time::Duration;

use components::uploads;
use model::{Cluster, FileSource, Service, SourceContents, SourceEntry};
use secret::Secret;
use wire::query::{self, Output, Query};
use wire::{FactQuery, Facts, Note};

use crate::connection::call;
use crate::connection::link::Link;

const MAX_SECRET_FILE_BYTES: u64 = 256 << 10;
/// The limits for reading a host's copies of private sources. The host starts a process for each file.
const MAX_PRIVATE_FILES: usize = 200;
const MAX_PRIVATE_BYTES: u64 = 4 << 20;

pub fn read_query(path: &Path) -> Query<Output> {
    let command = ["head", "-c", &MAX_SECRET_FILE_BYTES.to_string(), "--", &path.to_string_lossy()].map(str::to_owned);
    query::printed(command.into(), None)
}

/// The file's content, from the result of [`read_query`].
pub fn content(facts: &Facts, path: &Path) -> Option<Secret> {
    facts.get(&read_query(path))?.clone().ok().map(Secret::new)
}

fn private_sources(service: &Service) -> impl Iterator<Item = &FileSource> {
    service.run.iter().flat_map(|run| run.sources.values()).filter(|source| source.private)
}

pub fn services_with_private_sources(cluster: &Cluster) -> impl Iterator<Item = &Service> {
    cluster.services.iter().filter(|service| private_sources(service).next().is_some())
}

/// Returns a host's copies of private sources, and the number of files that were skipped or truncated. The host's index
/// lists them, because this machine may lack the sources or have other versions.
pub async fn read_private_files(cluster: &Cluster, link: &Link, limit: Duration) -> Result<(Vec<Secret>, usize), Note> {
    let indexes: Vec<FactQuery> =
        services_with_private_sources(cluster).map(|it| uploads::index_query(&it.name).into()).collect();
    if indexes.is_empty() {
        return Ok((vec![], 0));
    }
    let facts = link.call(call::facts(indexes), limit).await?;
    let private: Vec<_> = cluster.services.iter().flat_map(|service| uploads::private_files(&facts, service)).collect();
    let (mut contents, mut unread) = (Vec::new(), private.len());
    if unread > 0 {
        let files = within_limits(private);
        let queries: Vec<FactQuery> = files.iter().map(|(_, path)| read_query(path).into()).collect();
        let answers = link.call(call::facts(queries), limit).await?;
        for (size, path) in &files {
            let Some(text) = content(&answers, path) else { continue };
            contents.push(text);
            unread -= usize::from(*size <= MAX_SECRET_FILE_BYTES);
        }
    }
    Ok((contents, unread))
}

/// Reads the private sources on this machine. After a rollback, no host has a copy of this version.
pub(super) fn local_private_sources(cluster: &Cluster) -> std::io::Result<Vec<Secret>> {
    let mut files = Vec::new();
    for source in cluster.services.iter().flat_map(private_sources) {
        let SourceContents::Local { listing, root } = &source.contents else { continue };
        for (path, entry) in listing.entries_under(root) {
            if let SourceEntry::File { size, .. } = entry {
                files.push((*size, path));
            }
        }
    }
    let read = |(_, path): (u64, PathBuf)| {
        let mut bytes = Vec::new();
        File::open(path)?.take(MAX_SECRET_FILE_BYTES).read_to_end(&mut bytes)?;
        Ok(Secret::new(String::from_utf8_lossy(&bytes).into_owned()))
    };
    within_limits(files).into_iter().map(read).collect()
}

/// Selects the smallest files first, because keys and configuration files are smaller than binaries and assets.
fn within_limits(mut files: Vec<(u64, PathBuf)>) -> Vec<(u64, PathBuf)> {
    files.sort();
    let mut total = 0;
    let fits = |(size, _): &(u64, PathBuf)| {
        total += MAX_SECRET_FILE_BYTES.min(*size);
        total <= MAX_PRIVATE_BYTES
    };
    files.into_iter().take(MAX_PRIVATE_FILES).take_while(fits).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_smallest_private_files_are_read_within_the_limits() {
        for (sizes, expected) in [
            (vec![9, 5], (2, Some(5))),
            (vec![1; MAX_PRIVATE_FILES + 1], (MAX_PRIVATE_FILES, Some(1))),
            ([vec![1 << 30; 20], vec![32]].concat(), (16, Some(32))),
            (vec![], (0, None)),
        ] {
            let files = within_limits(sizes.into_iter().map(|size| (size, PathBuf::from("/key"))).collect());
            assert_eq!((files.len(), files.first().map(|(size, _)| *size)), expected);
        }
    }
}

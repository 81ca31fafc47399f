//! Transfers the contents of a step's uploads to its host: from this machine, or else from another host of the service.

use std::collections::BTreeMap;
use std::io::{self, Read, Seek, SeekFrom};
use std::path::{Path, PathBuf};
use std::time::Duration;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use futures_util::future::try_join_all;
use model::{Cluster, SourceContents, SourceEntry};
use planner::Step;
use wire::registry::Digest;
use wire::upload::{CHUNK_BYTES, Entry, Upload};
use wire::{Note, Resource};

use crate::connection::call;
use crate::connection::link::Link;
use crate::execution::context::Run;

/// Long enough for one chunk on a slow link, or for hashing all files on a slow disk.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(300);
/// Files are uploaded in parallel, so that many small ones do not cost a round trip each.
const MAX_PARALLEL_UPLOADS: usize = 8;

struct Transfer<'a> {
    run: &'a Run,
    to: &'a Link,
    path: &'a Path,
    digest: &'a Digest,
    size: u64,
}

#[derive(Clone, Copy)]
enum Origin<'a> {
    Local(&'a Path),
    Host(&'a Link),
}

/// Uploads the files that the host lacks to its staging area. The service's current files are not changed.
pub(crate) async fn stage(run: &Run, step: &Step) -> Result<(), Note> {
    // The step itself reports an unreachable host.
    let Some(to) = run.links.get(&step.host) else { return Ok(()) };
    let mut files = Vec::new();
    for resource in &step.resources {
        if let Resource::Upload(Upload { path, entry: Entry::File { digest, size, .. }, .. }) = resource {
            files.push(Transfer { run, to, path, digest, size: *size });
        }
    }
    if files.is_empty() {
        return Ok(());
    }
    let wanted = files.iter().map(|file| (file.path.to_owned(), file.digest.clone())).collect();
    let missing = to.call(call::upload_begin(run.token, wanted), REQUEST_TIMEOUT).await?;
    let missing: Vec<_> = missing.iter().filter_map(|digest| files.iter().find(|file| file.digest == digest)).collect();
    let local = local_files(&run.cluster);
    for batch in missing.chunks(MAX_PARALLEL_UPLOADS) {
        let transfers: Vec<_> = batch.iter().map(|file| file.send(local.get(file.digest.hex()))).collect();
        try_join_all(transfers).await?;
    }
    Ok(())
}

/// The files of all sources on this machine, by digest.
fn local_files(cluster: &Cluster) -> BTreeMap<&str, PathBuf> {
    let mut files = BTreeMap::new();
    for source in cluster.file_sources() {
        let SourceContents::Local { root, listing } = &source.contents else { continue };
        for (path, entry) in listing.entries_under(root) {
            if let SourceEntry::File { sha256, .. } = entry {
                files.insert(sha256.as_str(), path);
            }
        }
    }
    files
}

impl Transfer<'_> {
    async fn send(&self, local: Option<&PathBuf>) -> Result<(), Note> {
        let path = self.path.display();
        if let Some(local) = local {
            let failed = |error| Note::new("upload-failed").with("path", local.display()).with_note("why", &error);
            return self.copy(Origin::Local(local)).await.map_err(failed);
        }
        let services = self.run.cluster.services.iter().filter(|service| service.hosts().contains(&self.to.host));
        let mut peers: Vec<_> =
            services.flat_map(model::Service::hosts).filter(|host| **host != self.to.host).collect();
        peers.sort_unstable();
        peers.dedup();
        // The receiver verifies the digest, so a host with another version only costs time.
        let mut error = Note::new("upload-no-peer");
        for peer in peers {
            let Some(link) = self.run.links.get(peer) else { continue };
            match self.copy(Origin::Host(link)).await {
                Ok(()) => return Ok(()),
                Err(note) => error = note,
            }
        }
        Err(Note::new("upload-unavailable").with("path", path).with_note("why", &error))
    }

    async fn copy(&self, origin: Origin<'_>) -> Result<(), Note> {
        // An empty file has one chunk too.
        for offset in (0..self.size.div_ceil(CHUNK_BYTES).max(1)).map(|number| number * CHUNK_BYTES) {
            let data = match origin {
                Origin::Local(path) => read_chunk(path, offset).map_err(|error| {
                    Note::new("source-unreadable").with("path", path.display()).with("error", error)
                })?,
                Origin::Host(link) => {
                    link.call(call::upload_read(self.path.to_owned(), offset), REQUEST_TIMEOUT).await?
                }
            };
            self.to
                .call(call::upload_put(self.run.token, self.digest.clone(), self.size, offset, data), REQUEST_TIMEOUT)
                .await?;
        }
        Ok(())
    }
}

fn read_chunk(path: &Path, offset: u64) -> io::Result<String> {
    let (mut file, mut data) = (std::fs::File::open(path)?, Vec::new());
    file.seek(SeekFrom::Start(offset))?;
    file.take(CHUNK_BYTES).read_to_end(&mut data)?;
    Ok(STANDARD.encode(data))
}

//! Manages a host of the bootstrap pair: its blobs and generations, the daemon that syncs it with its peer, and probes.

mod blobs;
pub mod daemon;
mod dns_failover;
mod generations;
mod probe;
mod repair;
mod revision;
mod scrub;
#[cfg(test)]
mod tests;
mod tree;
pub mod uploads;
pub mod witness;

use std::fs;
use std::net::IpAddr;
use std::path::{Path, PathBuf};
use std::time::Duration;

use host_system::Error;
use host_system::json_file::{publish, read};
use net::registry::Client;
use wire::registry::{
    BootstrapReply, BootstrapRequest, CA_FILE, DIRECTORY, DaemonStatus, RUNTIME, SETTINGS, STATUS_FILENAME, Service,
    Settings,
};
use wire::{Note, STATE_DIR};

pub use blobs::BlobStore;
pub use probe::probe;

/// The file with the newest known generation number, in [`STATE_DIR`] of any host and in the blob store.
const NEWEST_GENERATION_FILE: &str = "bootstrap-generation";
/// The file in [`RUNTIME`] that names the host to which the operator has requested a switchover.
const SWITCHOVER_FILE: &str = "order";
/// The file in [`RUNTIME`] with the reason why this host does not serve until the next boot.
const OUT_OF_SERVICE_FILE: &str = "withheld";
/// A switchover request expires, in case the operator's command was interrupted.
const SWITCHOVER_TTL: Duration = Duration::from_secs(20);

fn runtime_path(name: &str) -> PathBuf {
    Path::new(RUNTIME).join(name)
}

fn settings() -> Result<Settings, Error> {
    read(SETTINGS).ok_or_else(|| Error::Noted(Note::new("bootstrap-not-deployed")))
}

/// A client that trusts this host's CA.
fn connect(service: &Service, address: IpAddr, timeout: Duration) -> Client {
    Client::new(service, address, &fs::read(CA_FILE).unwrap_or_default(), timeout)
}

fn status() -> Option<DaemonStatus> {
    read(runtime_path(STATUS_FILENAME))
}

/// The newest generation that this host knows of, from a push, from its daemon or as a witness.
fn newest_generation() -> u64 {
    let recorded = [STATE_DIR, DIRECTORY]
        .into_iter()
        .filter_map(|directory| read(Path::new(directory).join(NEWEST_GENERATION_FILE)));
    recorded.fold(witness::recorded().generation, u64::max)
}

/// Writes `why` to a file that makes the daemon stop serving, and returns it.
fn take_out_of_service(why: Note) -> Note {
    let _ = publish(runtime_path(OUT_OF_SERVICE_FILE), &why);
    why
}

fn requested_switchover() -> Option<String> {
    let age = fs::metadata(runtime_path(SWITCHOVER_FILE)).ok()?.modified().ok()?.elapsed().unwrap_or_default();
    read::<Option<String>>(runtime_path(SWITCHOVER_FILE))?.filter(|_| age < SWITCHOVER_TTL)
}

/// The blob directory, if it has blobs. They are kept when the cluster is destroyed.
pub fn data_directory() -> Option<&'static str> {
    BlobStore::new(DIRECTORY).stored_blobs().next().map(|_| DIRECTORY)
}

pub fn handle_request(request: BootstrapRequest) -> Result<BootstrapReply, Error> {
    let store = BlobStore::new(DIRECTORY);
    if !matches!(request, BootstrapRequest::Look | BootstrapRequest::Pushed(_)) {
        settings()?;
    }
    match request {
        BootstrapRequest::Look => {
            let uploads = store.uploads().unwrap_or_default().catalogue();
            let manifests = uploads.images.keys().filter(|name| name.contains('@')).count();
            let uploaded = (manifests, uploads.sizes.values().sum());
            let withheld = status().and_then(|status| status.withheld);
            let misses_uploads = withheld.is_some_and(|why| why.code == revision::UPLOADS_MISSING);
            let generation = store.current().map(Box::new);
            return Ok(BootstrapReply::Holding { generation, newest: newest_generation(), uploaded, misses_uploads });
        }
        BootstrapRequest::Catalogue(digest) => return store.catalogue(&digest).map(BootstrapReply::Catalogue),
        BootstrapRequest::Uploads => return store.require_uploads().map(BootstrapReply::Uploads),
        BootstrapRequest::Lacks(blobs) => return store.reclaim_space(&blobs).map(BootstrapReply::Lacking),
        BootstrapRequest::Put { digest, size, at, data } => {
            let (bytes, whole) = store.receive(&digest, size, at, &mut data.as_slice())?;
            return Ok(BootstrapReply::Has { bytes, whole });
        }
        BootstrapRequest::Verify => {
            scrub::verify_blobs(&store, None, |_| ()).map_err(|why| Error::Noted(take_out_of_service(why)))?;
            return Ok(BootstrapReply::Damaged(store.damaged()));
        }
        BootstrapRequest::Borrow(blobs) => repair::fetch_with_space(&store, &settings()?, &blobs)?,
        BootstrapRequest::Stage(generation) => store.stage(&generation)?,
        BootstrapRequest::Flip(generation) => {
            store.activate(&generation, |current| generation.number > current.number)?
        }
        BootstrapRequest::Pushed(number) => {
            publish(Path::new(STATE_DIR).join(NEWEST_GENERATION_FILE), &number.max(newest_generation()))?
        }
        BootstrapRequest::Order(host) => publish(runtime_path(SWITCHOVER_FILE), &host)?,
    }
    Ok(BootstrapReply::Done)
}

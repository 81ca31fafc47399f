//! Drives a host of the bootstrap pair: its blobs and generations, the daemon that syncs it with its peer, and probes.

mod blobs;
pub mod daemon;
mod generations;
mod name;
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
    AUTHORITY, BootstrapReply, BootstrapRequest, DIRECTORY, DaemonStatus, RUNTIME, SETTINGS, STATUS, Service, Settings,
};
use wire::{Note, STATE_DIR};

pub use blobs::Depot;
pub use probe::probe;

/// In [`STATE_DIR`] of any host, and in the depot: the newest known generation.
const NEWEST: &str = "bootstrap-generation";
/// In [`RUNTIME`]: the host to which the operator has requested a switchover.
const SWITCHOVER: &str = "order";
/// In [`RUNTIME`]: why nothing is served until the next boot.
const WITHHELD: &str = "withheld";
/// A switchover request expires, in case the operator's command was interrupted.
const SWITCHOVER_TTL: Duration = Duration::from_secs(20);

fn runtime(name: &str) -> PathBuf {
    Path::new(RUNTIME).join(name)
}

fn settings() -> Result<Settings, Error> {
    read(SETTINGS).ok_or_else(|| Error::Noted(Note::new("bootstrap-not-deployed")))
}

/// A client that trusts this host's CA.
fn connect(service: &Service, address: IpAddr, limit: Duration) -> Client {
    Client::new(service, address, &fs::read(AUTHORITY).unwrap_or_default(), limit)
}

fn status() -> Option<DaemonStatus> {
    read(runtime(STATUS))
}

/// The newest generation that this host knows of, from a push, from its daemon or as a witness.
fn newest() -> u64 {
    let noted = [STATE_DIR, DIRECTORY].into_iter().filter_map(|place| read(Path::new(place).join(NEWEST)));
    noted.fold(witness::recorded().generation, u64::max)
}

/// Makes the daemon take this host out of service.
fn withhold(why: Note) -> Note {
    let _ = publish(runtime(WITHHELD), &why);
    why
}

fn switchover() -> Option<String> {
    let age = fs::metadata(runtime(SWITCHOVER)).ok()?.modified().ok()?.elapsed().unwrap_or_default();
    read::<Option<String>>(runtime(SWITCHOVER))?.filter(|_| age < SWITCHOVER_TTL)
}

/// The blob directory, if it has blobs. They are kept when the cluster is destroyed.
pub fn data() -> Option<&'static str> {
    Depot::at(DIRECTORY).stored_blobs().next().map(|_| DIRECTORY)
}

pub fn answer(request: BootstrapRequest) -> Result<BootstrapReply, Error> {
    let depot = Depot::at(DIRECTORY);
    if !matches!(request, BootstrapRequest::Look | BootstrapRequest::Pushed(_)) {
        settings()?;
    }
    match request {
        BootstrapRequest::Look => {
            let uploads = depot.uploads().unwrap_or_default().catalogue();
            let manifests = uploads.images.keys().filter(|name| name.contains('@')).count();
            let uploaded = (manifests, uploads.sizes.values().sum());
            let withheld = status().and_then(|status| status.withheld);
            let misses_uploads = withheld.is_some_and(|why| why.code == revision::UPLOADS_MISSING);
            let generation = depot.current().map(Box::new);
            return Ok(BootstrapReply::Holding { generation, newest: newest(), uploaded, misses_uploads });
        }
        BootstrapRequest::Catalogue(digest) => return depot.catalogue(&digest).map(BootstrapReply::Catalogue),
        BootstrapRequest::Uploads => return depot.require_uploads().map(BootstrapReply::Uploads),
        BootstrapRequest::Lacks(blobs) => return depot.free_space(&blobs).map(BootstrapReply::Lacking),
        BootstrapRequest::Put { digest, size, at, data } => {
            let (bytes, whole) = depot.receive(&digest, size, at, &mut data.as_slice())?;
            return Ok(BootstrapReply::Has { bytes, whole });
        }
        BootstrapRequest::Verify => {
            scrub::pass(&depot, None, |_| ()).map_err(|why| Error::Noted(withhold(why)))?;
            return Ok(BootstrapReply::Damaged(depot.damaged()));
        }
        BootstrapRequest::Borrow(blobs) => repair::fetch_with_space(&depot, &settings()?, &blobs)?,
        BootstrapRequest::Stage(generation) => depot.stage(&generation)?,
        BootstrapRequest::Flip(generation) => {
            depot.activate(&generation, |current| generation.number > current.number)?
        }
        BootstrapRequest::Pushed(number) => publish(Path::new(STATE_DIR).join(NEWEST), &number.max(newest()))?,
        BootstrapRequest::Order(host) => publish(runtime(SWITCHOVER), &host)?,
    }
    Ok(BootstrapReply::Done)
}

//! Fetches from the peer what this host lacks: damaged blobs, or a whole generation that it has missed.

use std::collections::BTreeMap;
use std::io::BufReader;
use std::time::Duration;

use host_system::Error;
use host_system::transfer::Meter;
use net::registry::{Client, UNREACHABLE_CODE};
use wire::Note;
use wire::registry::{Content, Digest, Generation, Settings};
use wire::transfer::Kind;

use super::blobs::Depot;
use super::connect;

/// The size of one range request. `CHUNK_TIMEOUT` is its timeout.
const CHUNK_BYTES: u64 = 16 << 20;
const CHUNK_TIMEOUT: Duration = Duration::from_secs(30);

/// Frees space for these blobs of a generation, and fetches the missing ones.
pub(super) fn fetch_with_space(depot: &Depot, settings: &Settings, blobs: &BTreeMap<Digest, u64>) -> Result<(), Error> {
    depot.free_space(blobs).and_then(|_| fetch(depot, settings, blobs))
}

/// Fetches the missing blobs without freeing space. A blob that the peer also lacks does not block the others.
pub(super) fn fetch(depot: &Depot, settings: &Settings, blobs: &BTreeMap<Digest, u64>) -> Result<(), Error> {
    let mut outcome = Ok(());
    let peer = settings.peer.as_ref().map(|peer| connect(&settings.service, peer.address, CHUNK_TIMEOUT));
    let lacking = depot.require_space(blobs)?;
    if lacking.is_empty() {
        return Ok(());
    }
    let total =
        lacking.iter().map(|(digest, received)| blobs[digest].saturating_sub(*received)).fold(0, u64::saturating_add);
    let mut meter = Meter::start(Kind::RegistrySync, Some(total));
    for (digest, received) in lacking {
        let peer = peer.as_ref().ok_or_else(|| Error::Noted(Note::new("bootstrap-no-peer")))?;
        match fetch_blob(depot, peer, &digest, blobs[&digest], received, &mut meter) {
            Err(Error::Noted(note)) if note.code != UNREACHABLE_CODE => outcome = Err(Error::Noted(note)),
            other => other?,
        }
    }
    outcome
}

/// Merges the peer's list of uploads. Those whose blobs cannot be fetched then count as damaged. `on_copy` is called
/// first if blobs must be copied, which can take long.
pub(super) fn merge_peer_uploads(depot: &Depot, settings: &Settings, on_copy: impl FnOnce()) -> Result<(), Error> {
    let Some(peer) = &settings.peer else { return Ok(()) };
    let list = connect(&settings.service, peer.address, CHUNK_TIMEOUT).upload_list().map_err(Error::Noted)?;
    let Some(peer_list) = list.and_then(|list| super::uploads::list::read(&list)) else { return Ok(()) };
    let blobs = depot.uploads().unwrap_or_default().newer_in(&peer_list).catalogue().sizes;
    if !depot.missing_blobs(&blobs).is_empty() {
        on_copy();
    }
    match depot.hold(blobs.keys()).and_then(|()| fetch(depot, settings, &blobs)) {
        Err(Error::Noted(note)) if note.code == UNREACHABLE_CODE => Err(Error::Noted(note)),
        _ => depot.restore_uploads(&peer_list),
    }
}

fn fetch_blob(
    depot: &Depot,
    peer: &Client,
    digest: &Digest,
    size: u64,
    mut at: u64,
    meter: &mut Meter,
) -> Result<(), Error> {
    loop {
        let (received, whole) = if at < size {
            let piece = peer.blob(digest, (at, size.min(at + CHUNK_BYTES) - 1)).map_err(Error::Noted)?;
            depot.receive(digest, size, at, &mut BufReader::with_capacity(1 << 20, meter.wrap(piece)))?
        } else {
            depot.receive(digest, size, at, &mut std::io::empty())?
        };
        if whole {
            return Ok(());
        }
        at = received;
    }
}

/// Fetches all missing blobs of `content`.
pub(super) fn complete(depot: &Depot, settings: &Settings, content: &Content) -> Result<(), Error> {
    fetch_with_space(depot, settings, &[(content.catalogue.clone(), content.catalogue_size)].into())?;
    fetch_with_space(depot, settings, &depot.needs(content)?)
}

/// Fetches, stages and activates the peer's generation.
pub(super) fn catch_up(depot: &Depot, settings: &Settings, generation: &Generation) -> Result<(), Error> {
    complete(depot, settings, &generation.content)?;
    merge_peer_uploads(depot, settings, || ())?;
    depot.stage(generation)?;
    follow(depot, generation)
}

/// Activates the peer's generation, which must be staged.
pub(super) fn follow(depot: &Depot, generation: &Generation) -> Result<(), Error> {
    depot.activate(generation, |current| generation.rank() > current.rank())
}

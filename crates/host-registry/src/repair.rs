//! Fetches damaged blobs and missed generations from the peer.

use std::collections::BTreeMap;
use std::io::BufReader;
use std::time::Duration;

use host_system::Error;
use host_system::transfer::Meter;
use net::registry::{Client, UNREACHABLE_CODE};
use wire::Note;
use wire::registry::{Content, Digest, Generation, Settings};
use wire::transfer::Kind;

use super::blobs::BlobStore;
use super::connect;

/// The size of one range request.
const CHUNK_BYTES: u64 = 16 << 20;
const CHUNK_TIMEOUT: Duration = Duration::from_secs(30);

/// Frees space for these blobs of a generation, and fetches the missing ones.
pub(super) fn fetch_with_space(
    store: &BlobStore,
    settings: &Settings,
    blobs: &BTreeMap<Digest, u64>,
) -> Result<(), Error> {
    store.reclaim_space(blobs).and_then(|_| fetch(store, settings, blobs))
}

/// Fetches the missing blobs without freeing space. A blob that the peer also lacks does not block the others.
pub(super) fn fetch(store: &BlobStore, settings: &Settings, blobs: &BTreeMap<Digest, u64>) -> Result<(), Error> {
    let mut outcome = Ok(());
    let peer = settings.peer.as_ref().map(|peer| connect(&settings.service, peer.address, CHUNK_TIMEOUT));
    let missing = store.require_space(blobs)?;
    if missing.is_empty() {
        return Ok(());
    }
    let total =
        missing.iter().map(|(digest, received)| blobs[digest].saturating_sub(*received)).fold(0, u64::saturating_add);
    let mut meter = Meter::start(Kind::RegistrySync, Some(total));
    for (digest, received) in missing {
        let peer = peer.as_ref().ok_or_else(|| Error::Noted(Note::new("bootstrap-no-peer")))?;
        match fetch_blob(store, peer, &digest, blobs[&digest], received, &mut meter) {
            Err(Error::Noted(note)) if note.code != UNREACHABLE_CODE => outcome = Err(Error::Noted(note)),
            other => other?,
        }
    }
    outcome
}

/// Merges the peer's upload list. Uploads whose blobs cannot be fetched count as damaged. `on_copy` is called first if
/// blobs must be copied, which can be slow.
pub(super) fn merge_peer_uploads(store: &BlobStore, settings: &Settings, on_copy: impl FnOnce()) -> Result<(), Error> {
    let Some(peer) = &settings.peer else { return Ok(()) };
    let list = connect(&settings.service, peer.address, CHUNK_TIMEOUT).upload_list().map_err(Error::Noted)?;
    let Some(peer_list) = list.and_then(|list| super::uploads::list::read(&list)) else { return Ok(()) };
    let blobs = store.uploads().unwrap_or_default().newer_in(&peer_list).catalogue().sizes;
    if !store.missing_blobs(&blobs).is_empty() {
        on_copy();
    }
    match store.hold(blobs.keys()).and_then(|()| fetch(store, settings, &blobs)) {
        Err(Error::Noted(note)) if note.code == UNREACHABLE_CODE => Err(Error::Noted(note)),
        _ => store.restore_uploads(&peer_list),
    }
}

fn fetch_blob(
    store: &BlobStore,
    peer: &Client,
    digest: &Digest,
    size: u64,
    mut offset: u64,
    meter: &mut Meter,
) -> Result<(), Error> {
    loop {
        let (received, is_complete) = if offset < size {
            let chunk = peer.blob(digest, (offset, size.min(offset + CHUNK_BYTES) - 1)).map_err(Error::Noted)?;
            store.receive(digest, size, offset, &mut BufReader::with_capacity(1 << 20, meter.wrap(chunk)))?
        } else {
            store.receive(digest, size, offset, &mut std::io::empty())?
        };
        if is_complete {
            return Ok(());
        }
        offset = received;
    }
}

pub(super) fn fetch_content(store: &BlobStore, settings: &Settings, content: &Content) -> Result<(), Error> {
    fetch_with_space(store, settings, &[(content.catalogue.clone(), content.catalogue_size)].into())?;
    fetch_with_space(store, settings, &store.required_blobs(content)?)
}

/// Fetches, stages and activates the peer's generation.
pub(super) fn catch_up(store: &BlobStore, settings: &Settings, generation: &Generation) -> Result<(), Error> {
    fetch_content(store, settings, &generation.content)?;
    merge_peer_uploads(store, settings, || ())?;
    store.stage(generation)?;
    activate_if_newer(store, generation)
}

/// Activates the peer's generation, which must be staged.
pub(super) fn activate_if_newer(store: &BlobStore, generation: &Generation) -> Result<(), Error> {
    store.activate(generation, |current| generation.rank() > current.rank())
}

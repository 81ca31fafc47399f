//! Accepts uploads by the OCI distribution protocol. The registry is read-only, because it would not replicate writes.
//! nginx routes writes to the daemon, which acknowledges an image when both hosts have all its blobs.

mod account;
pub(super) mod list;
mod protocol;
mod refusal;
mod sessions;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::io::Read;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::Duration;

use host_system::Error;
use host_system::clock::now_ms;
use ureq::http::{Request, Response};
use wire::registry::{DIRECTORY, Digest, Settings, UPLOAD_PASSWORD_FILE, Uploads};

use self::account::Account;
use self::protocol::Registry;
use self::refusal::Refusal;
use super::{BlobStore, connect, repair, settings, status};

/// Timeout for the peer to copy an image.
const COPY_TIMEOUT: Duration = Duration::from_secs(3600);
/// How long the peer may seem unavailable during the copy, which keeps it busy.
const MAX_UNAVAILABLE_S: u32 = 10;

/// The other bootstrap host.
trait Peer {
    /// Fails while the peer is known to be unavailable.
    fn require_available(&self) -> Result<(), Refusal>;
    /// Replicates these uploads and their blobs to the peer.
    fn offer(&self, changes: &Uploads, account: &Account) -> Result<(), Refusal>;
    /// Fetches the blobs that `store` lacks from the peer.
    fn fetch_blobs(&self, store: &BlobStore, blobs: &BTreeMap<Digest, u64>) -> Result<(), Error>;
}

impl Peer for Settings {
    fn require_available(&self) -> Result<(), Refusal> {
        let unavailable = self.peer.as_ref().filter(|_| !status().is_some_and(|status| status.peer_serves));
        unavailable.map_or(Ok(()), |peer| Err(Refusal::peer_unavailable(&peer.host)))
    }

    fn offer(&self, changes: &Uploads, account: &Account) -> Result<(), Refusal> {
        let Some(peer) = &self.peer else { return Ok(()) };
        let (client, (sender, receiver)) = (connect(&self.service, peer.address, COPY_TIMEOUT), mpsc::channel());
        let (changes, token) = (changes.clone(), account.token().to_owned());
        // Use a thread, because a frozen or partitioned peer would not close the connection.
        std::thread::spawn(move || sender.send(client.offer(&changes, &token)));
        let mut unavailable_s = 0;
        while unavailable_s < MAX_UNAVAILABLE_S {
            match receiver.recv_timeout(Duration::from_secs(1)) {
                Ok(Ok((204, _))) => return Ok(()),
                Ok(Ok((status, body))) => return Err(Refusal::from_peer(&peer.host, status, &body)),
                Ok(Err(_)) | Err(RecvTimeoutError::Disconnected) => break,
                Err(RecvTimeoutError::Timeout) => {
                    unavailable_s = if self.require_available().is_ok() { 0 } else { unavailable_s + 1 }
                }
            }
        }
        Err(Refusal::peer_unavailable(&peer.host))
    }

    fn fetch_blobs(&self, store: &BlobStore, blobs: &BTreeMap<Digest, u64>) -> Result<(), Error> {
        repair::fetch(store, self, blobs)
    }
}

/// Handles a request that nginx has proxied. Blocks until it is done.
pub fn handle_request(request: Request<&mut dyn Read>) -> Response<Vec<u8>> {
    let password = std::fs::read_to_string(UPLOAD_PASSWORD_FILE).ok().filter(|password| !password.is_empty());
    let (Ok(settings), Some(password)) = (settings(), password) else {
        return Refusal::unsupported("uploads are disabled on this registry: see `bootstrap.uploads`").into();
    };
    let (store, account) = (BlobStore::new(DIRECTORY), Account::new(&password));
    Registry { store: &store, account: &account, peer: &settings, now_ms: now_ms() }.answer(request)
}

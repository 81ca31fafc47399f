//! Copies missing history lines from every other agent to this host, by comparing digests per day and then per hour.

use std::collections::BTreeMap;
use std::io;
use std::net::SocketAddr;
use std::time::Duration;

use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpStream;
use tokio::time::{sleep, timeout};
use wire::history::Digest;

use super::protocol::{Digests, Request, call, handshake};
use super::shared::{ConnectionState, Shared};
use super::store::StoreHandle;

const INTERVAL: Duration = Duration::from_secs(1);
/// A longer transfer continues in the next round, after the other hosts have had their turn.
const TRANSFER_TIMEOUT: Duration = Duration::from_secs(5);

/// The local digest and a peer's digest after the last complete sync. They differ if the peer has fewer lines.
type SyncedDigests = (Digest, Digest);

pub async fn run(shared: Shared, store: StoreHandle, peers: Vec<(String, SocketAddr)>) {
    let mut synced: Vec<(Option<SyncedDigests>, BTreeMap<i64, SyncedDigests>)> = vec![Default::default(); peers.len()];
    loop {
        for ((name, address), (synced_total, days)) in peers.iter().zip(&mut synced) {
            let connected = |peer: &&super::shared::Peer| peer.connection == Some(ConnectionState::Established);
            let Some(peer_digest) = shared.lock().peers.get(name).filter(connected).map(|peer| peer.log_digest) else {
                continue;
            };
            let compared = (store.digest(), peer_digest);
            // Most agents of a large cluster have no events, and each visit costs a TLS handshake.
            if peer_digest.count == 0 || compared.0 == peer_digest || *synced_total == Some(compared) {
                continue;
            }
            let transfer = async {
                let mut stream = handshake(TcpStream::connect(address).await?, *address).await?;
                pull(&mut stream, &store, days).await
            };
            *synced_total = matches!(timeout(TRANSFER_TIMEOUT, transfer).await, Ok(Ok(()))).then_some(compared);
        }
        sleep(INTERVAL).await;
    }
}

async fn pull(
    stream: &mut (impl AsyncRead + AsyncWrite + Unpin),
    store: &StoreHandle,
    synced: &mut BTreeMap<i64, SyncedDigests>,
) -> io::Result<()> {
    let peer_days: Digests = call(stream, &Request::Days).await?;
    let local_days = store.run(|store| store.day_digests()).await?;
    synced.retain(|day, _| peer_days.contains_key(day));
    for (day, digest) in peer_days.into_iter().rev() {
        let compared = (local_days.get(&day).copied().unwrap_or_default(), digest);
        if compared.0 == digest || synced.get(&day) == Some(&compared) {
            continue;
        }
        let Some(local_hours) = store.run(move |store| store.accepts(day).then(|| store.hour_digests(day))).await?
        else {
            continue;
        };
        let (peer_hours, mut added): (Digests, usize) = (call(stream, &Request::Hours { day }).await?, 0);
        for (hour, _) in peer_hours.into_iter().filter(|(hour, digest)| local_hours.get(hour) != Some(digest)) {
            while let Some(except) = store.run(move |store| store.accepts(day).then(|| store.line_ids(hour))).await? {
                let lines: String = call(stream, &Request::Lines { hour, except }).await?;
                match store.run(move |store| store.add(&lines)).await? {
                    0 => break,
                    count => added += count,
                }
            }
        }
        if added == 0 {
            synced.insert(day, compared);
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use wire::history::DAY_MS;

    use super::super::server::{Client, Server};
    use super::super::store::Store;
    use super::super::store::tests::lines;
    use super::*;

    fn open(directory: &tempfile::TempDir) -> StoreHandle {
        let path = directory.path().to_owned();
        StoreHandle::start(move || Store::open(&path, path.join("inbox"))).unwrap()
    }

    async fn copy(from: &StoreHandle, to: &StoreHandle) {
        let (mut client, stream) = tokio::io::duplex(4096);
        let server = Server::new(&Shared::new(None), from, &std::sync::Arc::new(crate::Board::new("a")));
        tokio::spawn(async move { server.serve(stream, Client::Agent).await });
        pull(&mut client, to, &mut BTreeMap::new()).await.unwrap();
    }

    async fn digest(store: &StoreHandle) -> Digest {
        store.run(|store| store.digest()).await.unwrap()
    }

    #[tokio::test]
    async fn sync_merges_diverged_stores_and_repairs_corrupt_files() {
        let directories = [(); 2].map(|()| tempfile::tempdir().unwrap());
        let [a, b] = [open(&directories[0]), open(&directories[1])];
        // More lines in one hour than fit in a reply.
        a.run(|store| store.add(&lines((0..4000).chain([DAY_MS])))).await.unwrap();
        b.run(|store| store.add(&lines([3999, 5000, 3 * DAY_MS]))).await.unwrap();
        copy(&a, &b).await;
        copy(&b, &a).await;
        let merged = digest(&a).await;
        assert_eq!((merged.count, digest(&b).await), (4003, merged));

        let path = directories[1].path().join("1970-01-01.jsonl");
        let mut content = std::fs::read(&path).unwrap();
        content[1000..2000].fill(0);
        std::fs::write(&path, content).unwrap();
        let damaged = open(&directories[1]);
        assert_ne!(digest(&damaged).await, merged);
        copy(&a, &damaged).await;
        assert_eq!(digest(&damaged).await, merged);
    }
}

//! The agent's small HTTP server: many short questions, none of which may hold it up.
//!
//! One request for each connection, a bounded number of connections for each address, and a bounded time for each: a
//! client that reads or writes slowly costs itself only. The loopback address has its own bound, so that nobody
//! outside can keep keepalived's script from its answer.

use std::collections::BTreeSet;
use std::io;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use hyper::server::conn::http1;
use hyper_util::rt::{TokioIo, TokioTimer};
use hyper_util::service::TowerToHyperService;
use tokio::net::{TcpListener, TcpStream};
use tokio::signal::unix::{SignalKind, signal};
use tokio::sync::Semaphore;
use tokio::time::{sleep, timeout};

/// Takes the TLS connections, with which agents exchange the history. Sharing the port spares sites a firewall change.
pub type Handoff = tokio::sync::mpsc::Sender<std::net::TcpStream>;

/// The first byte of a TLS connection, which no HTTP request begins with.
const TLS_HANDSHAKE: u8 = 0x16;
const CONNECTIONS: u32 = 512;
/// For a request's head to arrive.
const HEAD: Duration = Duration::from_secs(1);
/// For the whole connection.
const WHOLE: Duration = Duration::from_secs(3);
/// Between attempts to bind an address that is not there yet.
const AGAIN: Duration = Duration::from_millis(200);
/// For answers under way when the agent is told to stop.
const LAST_WORDS: Duration = Duration::from_millis(500);

/// Serves on `listen` and on the loopback address until SIGTERM or SIGINT. `kept` listens on the first already.
pub async fn serve(
    listen: SocketAddr,
    mut kept: Option<std::net::TcpListener>,
    router: Router,
    tls: Handoff,
) -> io::Result<()> {
    let mut terminate = signal(SignalKind::terminate())?;
    let mut interrupt = signal(SignalKind::interrupt())?;
    let mut addresses = vec![listen];
    if !(listen.ip().is_loopback() || listen.ip().is_unspecified()) {
        addresses.push(SocketAddr::from((Ipv4Addr::LOCALHOST, listen.port())));
    }
    let doors: Vec<_> = addresses
        .into_iter()
        .map(|address| {
            let places = Arc::new(Semaphore::new(CONNECTIONS as usize));
            let kept = kept.take().and_then(|kept| TcpListener::from_std(kept).ok());
            let listener = async move {
                if let Some(kept) = kept {
                    return kept;
                }
                let listener = bind(address).await;
                if address == listen {
                    crate::port::keep(&listener);
                }
                listener
            };
            (tokio::spawn(door(listener, router.clone(), tls.clone(), Arc::clone(&places), None)), places)
        })
        .collect();
    tokio::select! {
        _ = terminate.recv() => {}
        _ = interrupt.recv() => {}
    }
    tracing::info!("received a stop signal");
    for (door, _) in &doors {
        door.abort();
    }
    let _ = timeout(LAST_WORDS, async {
        for (_, places) in &doors {
            let _ = places.acquire_many(CONNECTIONS).await;
        }
    })
    .await;
    Ok(())
}

/// Serves on a service address. Clients share that network, so only the `allowed` hosts get an answer.
pub async fn serve_peers(address: SocketAddr, allowed: BTreeSet<IpAddr>, router: Router) {
    // Without a receiver, TLS connections are closed.
    let (tls, _) = tokio::sync::mpsc::channel(1);
    door(bind(address), router, tls, Arc::new(Semaphore::new(CONNECTIONS as usize)), Some(allowed)).await;
}

/// Accepts on one address, for ever.
async fn door(
    listener: impl Future<Output = TcpListener>,
    router: Router,
    tls: Handoff,
    places: Arc<Semaphore>,
    allowed: Option<BTreeSet<IpAddr>>,
) {
    let listener = listener.await;
    loop {
        // The place comes first: without one, clients wait in the kernel's queue.
        let Ok(place) = Arc::clone(&places).acquire_owned().await else { return };
        match listener.accept().await {
            Ok((_, peer)) if allowed.as_ref().is_some_and(|allowed| !allowed.contains(&peer.ip())) => {}
            Ok((stream, _)) => {
                let (router, tls) = (router.clone(), tls.clone());
                tokio::spawn(async move {
                    let _ = timeout(WHOLE, answer(stream, router, tls)).await;
                    drop(place);
                });
            }
            // Such as too many open files: it passes, or it does not; no hurry either way.
            Err(_) => sleep(Duration::from_millis(10)).await,
        }
    }
}

async fn bind(address: SocketAddr) -> TcpListener {
    let mut told = false;
    loop {
        match TcpListener::bind(address).await {
            Ok(listener) => {
                tracing::info!(%address, "listening");
                return listener;
            }
            Err(error) => {
                if !told {
                    tracing::warn!(%address, %error, "cannot listen yet");
                    told = true;
                }
                sleep(AGAIN).await;
            }
        }
    }
}

async fn answer(stream: TcpStream, router: Router, tls: Handoff) -> Result<(), hyper::Error> {
    let _ = stream.set_nodelay(true);
    let mut first = [0];
    if !matches!(timeout(HEAD, stream.peek(&mut first)).await, Ok(Ok(1))) {
        return Ok(());
    }
    if first == [TLS_HANDSHAKE] {
        // Never waits: if the receiver is busy or gone, the connection is closed.
        let _ = stream.into_std().map(|stream| tls.try_send(stream));
        return Ok(());
    }
    http1::Builder::new()
        .timer(TokioTimer::new())
        .header_read_timeout(HEAD)
        .keep_alive(false)
        .max_buf_size(16 * 1024)
        .serve_connection(TokioIo::new(stream), TowerToHyperService::new(router))
        .await
}

#[cfg(test)]
#[path = "server_tests.rs"]
mod tests;

//! The agent's HTTP server. It handles many short requests, none of which may block it.
//!
//! Each connection serves one request within a timeout, and each listening address has a connection limit, so a slow
//! client delays only itself. The loopback address has its own limit, so remote clients cannot starve keepalived's
//! script.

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

/// Passes TLS connections to the history thread. The history shares the HTTP port, so it needs no firewall change.
pub type TlsHandoff = tokio::sync::mpsc::Sender<std::net::TcpStream>;

/// The first byte of a TLS connection, which no HTTP request begins with.
const TLS_HANDSHAKE: u8 = 0x16;
const MAX_CONNECTIONS: u32 = 512;
const HEADER_TIMEOUT: Duration = Duration::from_secs(1);
const CONNECTION_TIMEOUT: Duration = Duration::from_secs(3);
/// The address may not be assigned to this host yet.
const BIND_RETRY_INTERVAL: Duration = Duration::from_millis(200);
/// How long requests in progress may take after a stop signal.
const SHUTDOWN_TIMEOUT: Duration = Duration::from_millis(500);

/// Serves on `listen` and on the loopback address until SIGTERM or SIGINT. `inherited` is already bound to `listen`.
pub async fn serve(
    listen: SocketAddr,
    mut inherited: Option<std::net::TcpListener>,
    router: Router,
    tls: TlsHandoff,
) -> io::Result<()> {
    let mut terminate = signal(SignalKind::terminate())?;
    let mut interrupt = signal(SignalKind::interrupt())?;
    let mut addresses = vec![listen];
    if !(listen.ip().is_loopback() || listen.ip().is_unspecified()) {
        addresses.push(SocketAddr::from((Ipv4Addr::LOCALHOST, listen.port())));
    }
    let acceptors: Vec<_> = addresses
        .into_iter()
        .map(|address| {
            let permits = Arc::new(Semaphore::new(MAX_CONNECTIONS as usize));
            let inherited = inherited.take().and_then(|inherited| TcpListener::from_std(inherited).ok());
            let listener = async move {
                if let Some(inherited) = inherited {
                    return inherited;
                }
                let listener = bind(address).await;
                if address == listen {
                    crate::port::store(&listener);
                }
                listener
            };
            (tokio::spawn(accept_loop(listener, router.clone(), tls.clone(), Arc::clone(&permits), None)), permits)
        })
        .collect();
    tokio::select! {
        _ = terminate.recv() => {}
        _ = interrupt.recv() => {}
    }
    tracing::info!("received a stop signal");
    for (task, _) in &acceptors {
        task.abort();
    }
    let _ = timeout(SHUTDOWN_TIMEOUT, async {
        for (_, permits) in &acceptors {
            let _ = permits.acquire_many(MAX_CONNECTIONS).await;
        }
    })
    .await;
    Ok(())
}

/// Serves on a service address. Clients share that network, so only the `allowed` hosts may connect.
pub async fn serve_peers(address: SocketAddr, allowed: BTreeSet<IpAddr>, router: Router) {
    // Without a receiver, TLS connections are closed.
    let (tls, _) = tokio::sync::mpsc::channel(1);
    accept_loop(bind(address), router, tls, Arc::new(Semaphore::new(MAX_CONNECTIONS as usize)), Some(allowed)).await;
}

/// Accepts connections on one address until the task is aborted.
async fn accept_loop(
    listener: impl Future<Output = TcpListener>,
    router: Router,
    tls: TlsHandoff,
    permits: Arc<Semaphore>,
    allowed: Option<BTreeSet<IpAddr>>,
) {
    let listener = listener.await;
    loop {
        // Acquire the permit first, so that excess clients wait in the kernel's queue.
        let Ok(permit) = Arc::clone(&permits).acquire_owned().await else { return };
        match listener.accept().await {
            Ok((_, peer)) if allowed.as_ref().is_some_and(|allowed| !allowed.contains(&peer.ip())) => {}
            Ok((stream, _)) => {
                let (router, tls) = (router.clone(), tls.clone());
                tokio::spawn(async move {
                    let _ = timeout(CONNECTION_TIMEOUT, serve_connection(stream, router, tls)).await;
                    drop(permit);
                });
            }
            // For example, too many open files. Retrying sooner would not help.
            Err(_) => sleep(Duration::from_millis(10)).await,
        }
    }
}

async fn bind(address: SocketAddr) -> TcpListener {
    let mut has_warned = false;
    loop {
        match TcpListener::bind(address).await {
            Ok(listener) => {
                tracing::info!(%address, "listening");
                return listener;
            }
            Err(error) => {
                if !has_warned {
                    tracing::warn!(%address, %error, "cannot listen yet");
                    has_warned = true;
                }
                sleep(BIND_RETRY_INTERVAL).await;
            }
        }
    }
}

async fn serve_connection(stream: TcpStream, router: Router, tls: TlsHandoff) -> Result<(), hyper::Error> {
    let _ = stream.set_nodelay(true);
    let mut first = [0];
    if !matches!(timeout(HEADER_TIMEOUT, stream.peek(&mut first)).await, Ok(Ok(1))) {
        return Ok(());
    }
    if first == [TLS_HANDSHAKE] {
        // Never waits: if the receiver is busy or gone, the connection is closed.
        let _ = stream.into_std().map(|stream| tls.try_send(stream));
        return Ok(());
    }
    http1::Builder::new()
        .timer(TokioTimer::new())
        .header_read_timeout(HEADER_TIMEOUT)
        .keep_alive(false)
        .max_buf_size(16 * 1024)
        .serve_connection(TokioIo::new(stream), TowerToHyperService::new(router))
        .await
}

#[cfg(test)]
#[path = "server_tests.rs"]
mod tests;

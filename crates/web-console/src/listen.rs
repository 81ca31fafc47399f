//! Accepts connections, with limits that keep one client from exhausting the server.

use std::collections::HashMap;
use std::convert::Infallible;
use std::net::IpAddr;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use axum::{Extension, Router};
use hyper::server::conn::http1;
use hyper_util::rt::{TokioIo, TokioTimer};
use hyper_util::service::TowerToHyperService;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::time::{sleep, timeout};
use tokio_rustls::TlsAcceptor;
use tokio_rustls::server::TlsStream;

const MAX_CONNECTIONS: usize = 256;
/// A browser opens up to six connections. Several users may share an address.
const MAX_PER_CLIENT: usize = 64;
const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(5);
/// Also ends idle connections.
const HEADER_TIMEOUT: Duration = Duration::from_secs(15);
/// Ends the connection of a client that has stopped reading.
const MAX_CONNECTION_AGE: Duration = Duration::from_secs(900);
const MAX_HEADER_BYTES: usize = 32 * 1024;
/// The first byte of a TLS connection.
const TLS_HANDSHAKE_RECORD: u8 = 0x16;
/// In both languages, because the request is not parsed.
const HTTPS_REQUIRED_RESPONSE: &str = "HTTP/1.1 400 Bad Request\r\n\
    Content-Type: text/plain; charset=utf-8\r\n\
    Connection: close\r\n\r\n\
    This port requires HTTPS. Replace http:// with https:// in the address.\n\
    此端口需要 HTTPS。请将地址中的 http:// 改为 https://。\n";

/// The client's address, as an extension of each request.
#[derive(Clone, Copy)]
pub struct Peer(pub IpAddr);

type Counts = Arc<Mutex<HashMap<IpAddr, usize>>>;

/// Counts a connection towards the limits until it is dropped.
struct Slot(Counts, IpAddr);

impl Slot {
    fn take(counts: &Counts, client: IpAddr) -> Option<Self> {
        let mut open = counts.lock().unwrap_or_else(PoisonError::into_inner);
        if open.values().sum::<usize>() >= MAX_CONNECTIONS || open.get(&client) >= Some(&MAX_PER_CLIENT) {
            return None;
        }
        *open.entry(client).or_default() += 1;
        Some(Self(Arc::clone(counts), client))
    }
}

impl Drop for Slot {
    fn drop(&mut self) {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).retain(|client, count| {
            *count -= usize::from(*client == self.1);
            *count > 0
        });
    }
}

pub async fn serve(listener: TcpListener, router: Router, tls: Option<TlsAcceptor>) -> Infallible {
    let counts = Counts::default();
    loop {
        let Ok((stream, address)) = listener.accept().await else {
            // For example, too many open files.
            sleep(Duration::from_millis(50)).await;
            continue;
        };
        let client = address.ip().to_canonical();
        let Some(slot) = Slot::take(&counts, client) else { continue };
        let _ = stream.set_nodelay(true);
        let (router, tls) = (router.clone(), tls.clone());
        tokio::spawn(async move {
            let _slot = slot;
            match tls {
                None => serve_connection(stream, router, client).await,
                Some(tls) => {
                    if let Ok(Ok(Some(stream))) = timeout(HANDSHAKE_TIMEOUT, handshake(stream, &tls)).await {
                        serve_connection(stream, router, client).await;
                    }
                }
            }
        });
    }
}

/// Accepts TLS. A plain HTTP client is told to use HTTPS, and the result is `None`.
async fn handshake(mut stream: TcpStream, tls: &TlsAcceptor) -> std::io::Result<Option<TlsStream<TcpStream>>> {
    let mut first = [0];
    stream.peek(&mut first).await?;
    if first == [TLS_HANDSHAKE_RECORD] {
        return tls.accept(stream).await.map(Some);
    }
    stream.write_all(HTTPS_REQUIRED_RESPONSE.as_bytes()).await?;
    stream.shutdown().await?;
    // Closing with unread data would reset the connection, and the client could lose the response.
    tokio::io::copy(&mut stream.take(MAX_HEADER_BYTES as u64), &mut tokio::io::sink()).await?;
    Ok(None)
}

async fn serve_connection(stream: impl AsyncRead + AsyncWrite + Unpin, router: Router, client: IpAddr) {
    let service = TowerToHyperService::new(Router::new().fallback_service(router).layer(Extension(Peer(client))));
    let mut builder = http1::Builder::new();
    builder.timer(TokioTimer::new()).header_read_timeout(HEADER_TIMEOUT).max_buf_size(MAX_HEADER_BYTES);
    let mut connection = std::pin::pin!(builder.serve_connection(TokioIo::new(stream), service));
    if timeout(MAX_CONNECTION_AGE, connection.as_mut()).await.is_err() {
        // Lets a response or an event stream end.
        connection.as_mut().graceful_shutdown();
        let _ = timeout(MAX_CONNECTION_AGE, connection).await;
    }
}

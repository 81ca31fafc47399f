//! Forwards one connection of the replica.
//!
//! Every host's certificate names the loopback address, so the replica could not tell its source from another host. The
//! forwarder therefore ends the replica's TLS session, and verifies the source in a session of its own.

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use host_system::tls::TlsFiles;
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::task::{JoinHandle, spawn_blocking};
use tokio_rustls::{TlsAcceptor, TlsConnector, client, server};

/// The replica gives up after `slave_net_timeout`, which is shorter.
const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(3);
const HEADER_BYTES: usize = 4;
/// The server's greeting and the client's request for TLS are much shorter.
const MAX_HANDSHAKE_PACKET_BYTES: usize = 1024;
/// The replica is not read while this many records wait for the next flush.
const MAX_WAITING_RECORDS: usize = 1024;
const BUFFER_BYTES: usize = 64 << 10;

/// The replica's TLS records. The source reads one acknowledgement whenever its socket becomes readable, so it would
/// overlook a second one in the same record.
type Records = Vec<Vec<u8>>;

/// Returns when either side closes, or `max_records` have been sent to the source.
///
/// Nothing that the replica sends reaches the source before a later call of `flush` has
/// succeeded, because the source also takes a request for its log as an acknowledgement.
pub(super) async fn forward(
    replica: TcpStream,
    source: SocketAddr,
    tls: &TlsFiles,
    mut max_records: usize,
    flush: impl Fn() -> io::Result<()> + Clone + Send + 'static,
) -> io::Result<()> {
    let (mut replica, mut source) = tokio::time::timeout(HANDSHAKE_TIMEOUT, handshake(replica, source, tls)).await??;
    let (mut waiting, mut events) = (Records::new(), vec![0; BUFFER_BYTES]);
    let mut flushing: Option<JoinHandle<io::Result<Records>>> = None;
    loop {
        tokio::select! {
            // Acknowledgements come first, because commits wait for them.
            biased;
            Some(flushed) = async { Some(flushing.as_mut()?.await) } => {
                flushing = None;
                for record in flushed?? {
                    send(&mut source, &record).await?;
                    max_records = max_records.saturating_sub(1);
                }
                if max_records == 0 {
                    return Ok(());
                }
            }
            record = replica.fill_buf(), if waiting.len() < MAX_WAITING_RECORDS => {
                let record = unless_closed(record, &[])?.to_vec();
                if record.is_empty() {
                    return Ok(());
                }
                replica.consume(record.len());
                waiting.push(record);
            }
            // Reached only when all of the replica's records have been read, so that they share the flush.
            () = std::future::ready(()), if flushing.is_none() && !waiting.is_empty() => {
                let (flush, records) = (flush.clone(), std::mem::take(&mut waiting));
                flushing = Some(spawn_blocking(move || flush().map(|()| records)));
            }
            read = source.read(&mut events) => match unless_closed(read, 0)? {
                0 => return Ok(()),
                read => send(&mut replica, &events[..read]).await?,
            },
        }
    }
}

/// MariaDB closes connections without a TLS notification.
fn unless_closed<T>(read: io::Result<T>, closed: T) -> io::Result<T> {
    read.or_else(|error| if error.kind() == io::ErrorKind::UnexpectedEof { Ok(closed) } else { Err(error) })
}

async fn send(to: &mut (impl AsyncWrite + Unpin), bytes: &[u8]) -> io::Result<()> {
    to.write_all(bytes).await?;
    to.flush().await
}

/// Passes on the two packets that precede TLS. Only a client with a certificate of the cluster gets further.
async fn handshake(
    mut replica: TcpStream,
    address: SocketAddr,
    tls: &TlsFiles,
) -> io::Result<(server::TlsStream<TcpStream>, client::TlsStream<TcpStream>)> {
    let acceptor = TlsAcceptor::from(Arc::new(tls.skew_tolerant_server().map_err(io::Error::other)?));
    let connector = TlsConnector::from(Arc::new(tls.skew_tolerant_client().map_err(io::Error::other)?));
    let mut source = TcpStream::connect(address).await?;
    replica.set_nodelay(true)?;
    source.set_nodelay(true)?;
    replica.write_all(&read_packet(&mut source).await?).await?;
    let tls_request = read_packet(&mut replica).await?;
    let replica = acceptor.accept(replica).await?;
    source.write_all(&tls_request).await?;
    Ok((replica, connector.connect(address.ip().into(), source).await?))
}

/// Reads one packet of the MySQL protocol, with its header.
async fn read_packet(from: &mut TcpStream) -> io::Result<Vec<u8>> {
    let mut packet = vec![0; HEADER_BYTES];
    from.read_exact(&mut packet).await?;
    let length = usize::from(packet[0]) | usize::from(packet[1]) << 8 | usize::from(packet[2]) << 16;
    if length > MAX_HANDSHAKE_PACKET_BYTES {
        return Err(io::Error::other("the peer does not speak the MySQL protocol"));
    }
    packet.resize(HEADER_BYTES + length, 0);
    from.read_exact(&mut packet[HEADER_BYTES..]).await?;
    Ok(packet)
}

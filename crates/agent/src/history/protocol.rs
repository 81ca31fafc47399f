//! TLS connections to other agents for the history protocol.

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;

pub use history::protocol::{Digests, Overview, Request, Status};
use host_system::signed;
pub use net::framed::{call, receive, send};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;

pub async fn handshake(stream: TcpStream, peer: SocketAddr) -> io::Result<TlsStream<TcpStream>> {
    stream.set_nodelay(true)?;
    let config = signed::credentials().skew_tolerant_client().map_err(io::Error::other)?;
    TlsConnector::from(Arc::new(config)).connect(peer.ip().into(), stream).await
}

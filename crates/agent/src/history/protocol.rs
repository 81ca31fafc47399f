//! The messages between agents: length-prefixed JSON over mutual TLS, on the agent's port. Every request only reads.

use std::collections::{BTreeMap, HashSet};
use std::io;
use std::net::SocketAddr;
use std::sync::Arc;

use history::record::Snapshot;
use host_system::signed;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;
use wire::history::Digest;

const MAX_MESSAGE: u32 = 4 << 20;

#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum Request {
    /// Answered with a [`Status`]. `time_ms` is the recorder's cluster time, and `known` a snapshot's fingerprint.
    Status {
        time_ms: Option<i64>,
        known: Option<u64>,
    },
    /// Answered with [`Digests`].
    Days,
    Hours {
        day: i64,
    },
    /// Answered with text.
    Lines {
        hour: i64,
        except: HashSet<u64>,
    },
}

pub type Digests = BTreeMap<i64, Digest>;

#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Status {
    /// The host's own clock, and its cluster time.
    pub clock_ms: i64,
    pub time_ms: i64,
    pub log: Digest,
    /// `None` while the agent is starting.
    pub fingerprint: Option<u64>,
    /// Unless the recorder has it.
    pub snapshot: Option<Snapshot>,
}

pub async fn handshake(stream: TcpStream, peer: SocketAddr) -> io::Result<TlsStream<TcpStream>> {
    stream.set_nodelay(true)?;
    let config = signed::credentials().client_despite_clock().map_err(io::Error::other)?;
    TlsConnector::from(Arc::new(config)).connect(peer.ip().into(), stream).await
}

pub async fn call<R: DeserializeOwned>(
    stream: &mut (impl AsyncRead + AsyncWrite + Unpin),
    request: &Request,
) -> io::Result<R> {
    send(stream, request).await?;
    receive(stream).await
}

pub async fn send(stream: &mut (impl AsyncWrite + Unpin), message: &impl Serialize) -> io::Result<()> {
    let json = serde_json::to_vec(message)?;
    let length = u32::try_from(json.len()).map_err(io::Error::other)?;
    stream.write_all(&[&length.to_be_bytes()[..], &json].concat()).await?;
    stream.flush().await
}

pub async fn receive<T: DeserializeOwned>(stream: &mut (impl AsyncRead + Unpin)) -> io::Result<T> {
    let length = stream.read_u32().await?;
    if length > MAX_MESSAGE {
        return Err(io::ErrorKind::InvalidData.into());
    }
    let mut json = vec![0; length as usize];
    stream.read_exact(&mut json).await?;
    Ok(serde_json::from_slice(&json)?)
}

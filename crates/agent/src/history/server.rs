//! Serves the history protocol to consoles, and to the agents that record the cluster's history (recorders).

use std::io;
use std::sync::Arc;
use std::time::Duration;

use host_system::tls::TlsFiles;
use host_system::{clock, signed};
use net::agent_tls::CONSOLE_PROTOCOL;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpStream;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::time::timeout;
use tokio_rustls::LazyConfigAcceptor;
use tokio_rustls::rustls::server::Acceptor;
use tokio_rustls::server::TlsStream;

use super::protocol::{Overview, Request, Status, receive, send};
use super::shared::{Shared, uptime_ms};
use super::store::StoreHandle;
use crate::board::{Board, DATABASE};
use crate::metrics;

/// Five recorders need two connections each. The rest allows for half-open connections after a partition.
const MAX_CONNECTIONS: usize = 48;
/// A separate limit, so that consoles cannot displace recorders. Each console needs up to three connections.
const MAX_CONSOLE_CONNECTIONS: usize = 48;
const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(3);
/// Longer than the polling interval of the largest cluster.
const IDLE_TIMEOUT: Duration = Duration::from_secs(30);

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Client {
    Agent,
    Console,
}

#[derive(Clone)]
pub struct Server {
    shared: Shared,
    store: StoreHandle,
    board: Arc<Board>,
    connection_permits: Arc<Semaphore>,
    console_permits: Arc<Semaphore>,
}

impl Server {
    pub fn new(shared: &Shared, store: &StoreHandle, board: &Arc<Board>) -> Self {
        let [connections, consoles] =
            [MAX_CONNECTIONS, MAX_CONSOLE_CONNECTIONS].map(|limit| Arc::new(Semaphore::new(limit)));
        Self {
            shared: shared.clone(),
            store: store.clone(),
            board: Arc::clone(board),
            connection_permits: connections,
            console_permits: consoles,
        }
    }

    pub fn accept(&self, stream: std::net::TcpStream) {
        let Ok(permit) = Arc::clone(&self.connection_permits).try_acquire_owned() else { return };
        let server = self.clone();
        tokio::spawn(async move {
            let (stream, client, _permit) = timeout(HANDSHAKE_TIMEOUT, server.handshake(stream, permit)).await??;
            server.serve(stream, client).await
        });
    }

    async fn handshake(
        &self,
        stream: std::net::TcpStream,
        permit: OwnedSemaphorePermit,
    ) -> io::Result<(TlsStream<TcpStream>, Client, OwnedSemaphorePermit)> {
        let start = LazyConfigAcceptor::new(Acceptor::default(), TcpStream::from_std(stream)?).await?;
        let is_console = start.client_hello().alpn().is_some_and(|mut all| all.any(|name| name == CONSOLE_PROTOCOL));
        let (config, client, permit) = if is_console {
            drop(permit);
            let permit = Arc::clone(&self.console_permits).try_acquire_owned().map_err(io::Error::other)?;
            let trust = TlsFiles { ca: components::console::trusted_roots(), ..signed::credentials() };
            (trust.server_for_consoles(), Client::Console, permit)
        } else {
            (signed::credentials().skew_tolerant_server(), Client::Agent, permit)
        };
        Ok((start.into_stream(Arc::new(config.map_err(io::Error::other)?)).await?, client, permit))
    }

    /// Handles requests until the connection fails or is idle.
    pub async fn serve(&self, mut stream: impl AsyncRead + AsyncWrite + Unpin, client: Client) -> io::Result<()> {
        loop {
            timeout(IDLE_TIMEOUT, self.handle_request(&mut stream, client)).await??;
        }
    }

    async fn handle_request(
        &self,
        stream: &mut (impl AsyncRead + AsyncWrite + Unpin),
        client: Client,
    ) -> io::Result<()> {
        match receive(stream).await? {
            // This request can set the cluster time and the hosts in maintenance.
            Request::Status { .. } if client == Client::Console => Err(io::ErrorKind::PermissionDenied.into()),
            Request::Status { time_ms, known, maintenance } => {
                self.board.adopt_maintenance(maintenance);
                send(stream, &self.status(time_ms, known)).await
            }
            Request::Overview => send(stream, &self.overview()).await,
            Request::Metrics => send(stream, &metrics::render(&self.board)).await,
            Request::Days => send(stream, &self.store.run(|store| store.day_digests()).await?).await,
            Request::Hours { day } => send(stream, &self.store.run(move |store| store.hour_digests(day)).await?).await,
            Request::Lines { hour, except } => {
                send(stream, &self.store.run(move |store| store.lines_except(hour, &except)).await?).await
            }
        }
    }

    fn overview(&self) -> Overview {
        let maintenance = self.board.maintenance();
        let state = self.shared.lock();
        Overview {
            time_ms: state.clock.time_at(uptime_ms()),
            log: self.store.digest(),
            snapshot: state.own_snapshot.as_ref().map(|(_, snapshot)| (**snapshot).clone()),
            maintenance,
            as_client: state.client_reports.values().filter(|_| state.is_recorder).cloned().collect(),
            observed_until_ms: state.observed_until_ms,
            applied: state.applied_revision,
        }
    }

    fn status(&self, time_ms: Option<i64>, known_fingerprint: Option<u64>) -> Status {
        let (mut state, uptime_ms) = (self.shared.lock(), uptime_ms());
        if let Some(time_ms) = time_ms.filter(|_| !state.is_recorder) {
            state.clock.adopt(time_ms, uptime_ms);
            state.clock_checked = true;
        }
        let changed = state.own_snapshot.as_ref().filter(|(fingerprint, _)| Some(*fingerprint) != known_fingerprint);
        Status {
            clock_ms: clock::now_ms(),
            time_ms: state.clock.time_at(uptime_ms),
            log: self.store.digest(),
            fingerprint: state.own_snapshot.as_ref().map(|(fingerprint, _)| *fingerprint),
            writer: self.board.verdict(DATABASE).is_some_and(|verdict| verdict.ok),
            maintenance: self.board.maintenance(),
            snapshot: changed.map(|(_, snapshot)| (**snapshot).clone()),
        }
    }
}

//! Answers the recorders.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use host_system::{clock, signed};
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::sync::Semaphore;
use tokio::time::timeout;
use tokio_rustls::TlsAcceptor;

use super::protocol::{Request, Status, receive, send};
use super::shared::{Shared, uptime_ms};
use super::store::StoreHandle;

/// Five recorders need two each. The rest is for connections that a partition has left behind.
const MAX_CONNECTIONS: usize = 48;
const HANDSHAKE_LIMIT: Duration = Duration::from_secs(3);
/// Longer than the polling interval of the largest cluster.
const IDLE_LIMIT: Duration = Duration::from_secs(30);

#[derive(Clone)]
pub struct Server {
    shared: Shared,
    store: StoreHandle,
    connections: Arc<Semaphore>,
}

impl Server {
    pub fn new(shared: &Shared, store: &StoreHandle) -> Self {
        Self { shared: shared.clone(), store: store.clone(), connections: Arc::new(Semaphore::new(MAX_CONNECTIONS)) }
    }

    pub fn accept(&self, stream: std::net::TcpStream) {
        let Ok(permit) = Arc::clone(&self.connections).try_acquire_owned() else { return };
        let server = self.clone();
        tokio::spawn(async move {
            let _permit = permit;
            let config = signed::credentials().server_despite_clock().map_err(io::Error::other)?;
            let handshake = TlsAcceptor::from(Arc::new(config)).accept(tokio::net::TcpStream::from_std(stream)?);
            server.serve(timeout(HANDSHAKE_LIMIT, handshake).await??).await
        });
    }

    /// Until the connection fails or is idle.
    pub async fn serve(&self, mut stream: impl AsyncRead + AsyncWrite + Unpin) -> io::Result<()> {
        loop {
            timeout(IDLE_LIMIT, self.answer(&mut stream)).await??;
        }
    }

    async fn answer(&self, stream: &mut (impl AsyncRead + AsyncWrite + Unpin)) -> io::Result<()> {
        match receive(stream).await? {
            Request::Status { time_ms, known } => send(stream, &self.status(time_ms, known)).await,
            Request::Days => send(stream, &self.store.run(|store| store.days()).await?).await,
            Request::Hours { day } => send(stream, &self.store.run(move |store| store.hours(day)).await?).await,
            Request::Lines { hour, except } => {
                send(stream, &self.store.run(move |store| store.lines_except(hour, &except)).await?).await
            }
        }
    }

    fn status(&self, time_ms: Option<i64>, known: Option<u64>) -> Status {
        let (mut state, uptime_ms) = (self.shared.lock(), uptime_ms());
        if let Some(time_ms) = time_ms.filter(|_| !state.is_recorder) {
            state.clock.adopt(time_ms, uptime_ms);
            state.clock_checked = true;
        }
        let changed = state.own.as_ref().filter(|(fingerprint, _)| Some(*fingerprint) != known);
        Status {
            clock_ms: clock::now_ms(),
            time_ms: state.clock.at(uptime_ms),
            log: self.store.digest(),
            fingerprint: state.own.as_ref().map(|(fingerprint, _)| *fingerprint),
            snapshot: changed.map(|(_, snapshot)| (**snapshot).clone()),
        }
    }
}

//! Polls the other agents and probes the client endpoints on a host that records the cluster's history. Each has its
//! own task, so that a dead host delays no others.

use std::io::{self, ErrorKind};
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpStream;
use tokio::time::{Instant, sleep, sleep_until, timeout};
use tokio_rustls::client::TlsStream;
use wire::Probe;

use super::protocol::{Request, Status, call, handshake};
use super::shared::{ConnectionState, Shared, uptime_ms};
use crate::board::Board;

const REQUEST_TIMEOUT: Duration = Duration::from_secs(1);
const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(3);
/// The timestamp in a slower reply is too imprecise to use.
const MAX_ROUND_TRIP_MS: i64 = 200;
/// Endpoints are probed only for this long after a change, or while they fail: servers log every connection.
const PROBE_WINDOW_MS: i64 = 10_000;
/// For a failing endpoint within the probe window, so that the end of an outage is timestamped precisely.
const PROBE_INTERVAL: Duration = Duration::from_millis(400);
const SLOW_PROBE_INTERVAL: Duration = Duration::from_secs(1);

pub async fn poll_agent(shared: Shared, board: Arc<Board>, name: String, address: SocketAddr, interval: Duration) {
    let mut poller = Poller { shared, board, name, address };
    let mut stream = None;
    loop {
        let (next, started_ms) = (Instant::now() + interval, uptime_ms());
        let connection = poller.attempt(&mut stream).await;
        poller.record_connection(connection, started_ms);
        sleep_until(next).await;
    }
}

struct Poller {
    shared: Shared,
    board: Arc<Board>,
    name: String,
    address: SocketAddr,
}

impl Poller {
    async fn attempt(&mut self, open_stream: &mut Option<TlsStream<TcpStream>>) -> ConnectionState {
        let started_ms = uptime_ms();
        if let Some(mut stream) = open_stream.take() {
            match timeout(REQUEST_TIMEOUT, self.exchange(&mut stream)).await {
                Ok(Ok(connection)) => {
                    *open_stream = Some(stream);
                    return connection;
                }
                Ok(Err(_)) => {}
                Err(_) => return ConnectionState::Unreachable,
            }
        }
        let stream = match timeout(REQUEST_TIMEOUT, TcpStream::connect(self.address)).await {
            Ok(Ok(stream)) => stream,
            Ok(Err(error)) if error.kind() == ErrorKind::ConnectionRefused => return ConnectionState::NoAgent,
            _ => return ConnectionState::Unreachable,
        };
        if self
            .shared
            .lock()
            .peers
            .get(&self.name)
            .is_some_and(|peer| peer.connection == Some(ConnectionState::Unreachable))
        {
            self.record_connection(ConnectionState::Hung, started_ms);
        }
        let establish = async {
            let mut stream = handshake(stream, self.address).await?;
            let connection = self.exchange(&mut stream).await?;
            *open_stream = Some(stream);
            Ok::<_, io::Error>(connection)
        };
        match timeout(HANDSHAKE_TIMEOUT, establish).await {
            Ok(Ok(connection)) => connection,
            Ok(Err(error)) if error.kind() == ErrorKind::InvalidData => ConnectionState::Incompatible,
            Ok(Err(_)) => ConnectionState::NoAgent,
            Err(_) => ConnectionState::Hung,
        }
    }

    async fn exchange(&self, stream: &mut (impl AsyncRead + AsyncWrite + Unpin)) -> io::Result<ConnectionState> {
        let sent_ms = uptime_ms();
        let request = {
            let state = self.shared.lock();
            let known = state.peers.get(&self.name).and_then(|peer| Some(peer.snapshot.as_ref()?.0));
            Request::Status { time_ms: state.time_at(sent_ms), known, maintenance: self.board.maintenance() }
        };
        let status: Status = call(stream, &request).await?;
        self.board.adopt_maintenance(status.maintenance);
        let (mut state, received_ms) = (self.shared.lock(), uptime_ms());
        let (middle_ms, precise) = (sent_ms.midpoint(received_ms), received_ms - sent_ms <= MAX_ROUND_TRIP_MS);
        let peer = state.peers.entry(self.name.clone()).or_default();
        let use_timestamp = precise || peer.time.is_none();
        peer.log_digest = status.log;
        peer.time = use_timestamp.then_some((status.time_ms, middle_ms)).or(peer.time);
        // A starting agent has no snapshot yet. Reuse its last one, but record that the host may since have become the
        // writer.
        if status.writer
            && status.fingerprint.is_none()
            && let Some((fingerprint, snapshot)) = &mut peer.snapshot
        {
            Arc::make_mut(snapshot).writer = true;
            *fingerprint = snapshot.fingerprint();
        }
        if let Some(snapshot) = status.fingerprint.zip(status.snapshot.map(Arc::new)) {
            peer.snapshot = Some(snapshot);
            state.last_change_ms = received_ms;
        }
        if use_timestamp {
            state.clock.vote(&self.name, status.clock_ms, middle_ms);
        }
        Ok(if status.fingerprint.is_some() { ConnectionState::Established } else { ConnectionState::NoAgent })
    }

    fn record_connection(&self, connection: ConnectionState, started_ms: i64) {
        let mut state = self.shared.lock();
        let peer = state.peers.entry(self.name.clone()).or_default();
        peer.unresponsive_since_ms =
            (connection != ConnectionState::Established).then(|| peer.unresponsive_since_ms.unwrap_or(started_ms));
        if peer.connection.replace(connection) != Some(connection) {
            state.last_change_ms = uptime_ms();
        }
    }
}

pub async fn probe_endpoint(shared: Shared, probe: Probe) {
    loop {
        let (failing, recent) = {
            let state = shared.lock();
            let failing = state.client_reports.get(&probe.name).is_none_or(|report| !report.ok);
            (failing, uptime_ms() - state.last_change_ms <= PROBE_WINDOW_MS)
        };
        let pause = sleep(if failing && recent { PROBE_INTERVAL } else { SLOW_PROBE_INTERVAL });
        if failing || recent {
            let probes = [probe.clone()];
            let reports = tokio::task::spawn_blocking(move || host::probes::run_all(&probes)).await.unwrap_or_default();
            shared.lock().client_reports.extend(reports.into_iter().map(|report| (report.name.clone(), report)));
        }
        pause.await;
    }
}

#[cfg(test)]
mod tests {
    use wire::maintenance::Maintenance;

    use super::super::server::{Client, Server};
    use super::super::store::{Store, StoreHandle};
    use super::*;

    #[tokio::test]
    async fn a_poll_gives_both_agents_the_newer_maintenance_list() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().to_owned();
        let store = StoreHandle::start(move || Store::open(&path, path.join("inbox"))).unwrap();
        for (client, before, after) in
            [(Client::Agent, [2, 1], [2, 2]), (Client::Agent, [1, 2], [2, 2]), (Client::Console, [2, 1], [2, 1])]
        {
            let boards = before.map(|changed_ms| {
                let board = Arc::new(Board::new("a"));
                board.adopt_maintenance(Maintenance { changed_ms, hosts: vec![] });
                board
            });
            let (mut client_stream, server_stream) = tokio::io::duplex(4096);
            let server = Server::new(&Shared::new(None), &store, &boards[1]);
            tokio::spawn(async move { server.serve(server_stream, client).await });
            let (board, address) = (Arc::clone(&boards[0]), SocketAddr::from(([127, 0, 0, 1], 0)));
            let poller = Poller { shared: Shared::new(None), board, name: "b".to_owned(), address };
            assert_eq!(poller.exchange(&mut client_stream).await.is_ok(), client == Client::Agent);
            assert_eq!(boards.map(|board| board.maintenance().changed_ms), after);
        }
    }

    #[test]
    fn a_status_request_from_an_older_release_is_parsed() {
        serde_json::from_str::<Request>(r#"{"status":{"timeMs":1,"known":null}}"#).unwrap();
    }
}

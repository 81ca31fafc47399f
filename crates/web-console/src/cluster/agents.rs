//! Polls every agent, whether or not a client is watching, so that a host that takes over the virtual IP already knows
//! the failures. Each agent has its own task, so a dead host delays no other.

use std::collections::BTreeMap;
use std::io::{self, ErrorKind};
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

use history::protocol::{Overview, Request};
use model::{Cluster, HostName};
use net::framed::call;
use tokio::net::TcpStream;
use tokio::sync::watch;
use tokio::time::{Instant, sleep_until, timeout};
use tokio_rustls::client::TlsStream;
use wire::AGENT_PORT;

use super::tls::AgentTlsConnector;

const MIN_INTERVAL: Duration = Duration::from_millis(500);
/// A console polls at most about a hundred agents per second.
const INTERVAL_PER_HOST: Duration = Duration::from_millis(10);
/// An agent closes idle connections after 30 s.
const MAX_INTERVAL: Duration = Duration::from_secs(20);
const REPLY_TIMEOUT: Duration = Duration::from_secs(1);
const CONNECT_TIMEOUT: Duration = Duration::from_secs(1);
/// Covers the TLS handshake and the first reply.
const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(2);
const MAX_POLL_TIME: Duration = REPLY_TIMEOUT.saturating_add(CONNECT_TIMEOUT).saturating_add(HANDSHAKE_TIMEOUT);

pub type Stream = TlsStream<TcpStream>;

#[derive(Clone)]
pub enum PollResult {
    Answered(Arc<Overview>, Instant),
    /// The host refuses or closes connections: it is online, and its agent is stopped.
    Refused,
    /// The kernel accepts connections, but nothing answers: the agent hangs, or the whole host is paused.
    Unresponsive,
    Unreachable,
}

impl PollResult {
    pub fn overview(&self) -> Option<&Overview> {
        let Self::Answered(overview, _) = self else { return None };
        Some(overview)
    }
}

pub type PollResults = BTreeMap<HostName, PollResult>;

pub struct Agents {
    connector: AgentTlsConnector,
    results: watch::Sender<PollResults>,
    host_count: usize,
    pub interval: Duration,
}

impl Agents {
    pub fn start(cluster: &Cluster, connector: AgentTlsConnector) -> Arc<Self> {
        let hosts = cluster.hosts.len();
        let interval = (INTERVAL_PER_HOST * u32::try_from(hosts).unwrap_or(u32::MAX)).clamp(MIN_INTERVAL, MAX_INTERVAL);
        let agents = Arc::new(Self { connector, results: watch::Sender::default(), host_count: hosts, interval });
        for host in &cluster.hosts {
            tokio::spawn(Arc::clone(&agents).poll_forever(host.name.clone(), host.address));
        }
        agents
    }

    /// Waits for the first poll of every host. A stale answer, such as after this process was suspended, counts as
    /// unresponsive.
    pub async fn poll_results(&self) -> PollResults {
        let is_fresh = |contact: &PollResult| match contact {
            PollResult::Answered(_, received) => received.elapsed() <= self.interval + MAX_POLL_TIME,
            _ => true,
        };
        let mut receiver = self.results.subscribe();
        let complete =
            receiver.wait_for(|contacts| contacts.len() == self.host_count && contacts.values().all(is_fresh));
        let _ = timeout(MAX_POLL_TIME, async { complete.await.is_ok() }).await;
        let mut contacts = self.results.borrow().clone();
        contacts.values_mut().filter(|contact| !is_fresh(contact)).for_each(|stale| *stale = PollResult::Unresponsive);
        contacts
    }

    /// Opens a separate connection, for requests other than polls.
    pub async fn connect(&self, address: IpAddr) -> io::Result<Stream> {
        timeout(HANDSHAKE_TIMEOUT, self.handshake(connect(address).await?, address)).await?
    }

    async fn handshake(&self, stream: TcpStream, address: IpAddr) -> io::Result<Stream> {
        stream.set_nodelay(true)?;
        let connector = self.connector.build().map_err(|failure| io::Error::other(format!("{:?}", failure.reason)))?;
        connector.connect(address.into(), stream).await
    }

    async fn poll_forever(self: Arc<Self>, host: HostName, address: IpAddr) {
        let (mut idle_stream, mut answered) = (None, None);
        loop {
            let next = Instant::now() + self.interval;
            let result = self.poll(address, &mut idle_stream).await;
            if answered.replace(result.is_ok()) != Some(result.is_ok()) {
                match &result {
                    Ok(_) => tracing::info!(%host, "the agent responds"),
                    Err((_, error)) => tracing::warn!(%host, %error, "the agent does not respond"),
                }
            }
            let contact = match result {
                Ok(overview) => PollResult::Answered(Arc::new(overview), Instant::now()),
                Err((contact, _)) => contact,
            };
            self.results.send_modify(|contacts| drop(contacts.insert(host.clone(), contact)));
            sleep_until(next).await;
        }
    }

    async fn poll(
        &self,
        address: IpAddr,
        idle_stream: &mut Option<Stream>,
    ) -> Result<Overview, (PollResult, io::Error)> {
        if let Some(mut stream) = idle_stream.take()
            && let Ok(Ok(overview)) = timeout(REPLY_TIMEOUT, call(&mut stream, &Request::Overview)).await
        {
            *idle_stream = Some(stream);
            return Ok(overview);
        }
        // Only a new connection distinguishes a dead host from a hung agent, for which the kernel still answers.
        let stream = connect(address).await.map_err(|error| match error.kind() {
            ErrorKind::ConnectionRefused => (PollResult::Refused, error),
            _ => (PollResult::Unreachable, error),
        })?;
        let establish = async {
            let mut stream = self.handshake(stream, address).await?;
            let overview = call(&mut stream, &Request::Overview).await?;
            *idle_stream = Some(stream);
            Ok(overview)
        };
        let result: io::Result<Overview> =
            timeout(HANDSHAKE_TIMEOUT, establish).await.unwrap_or_else(|elapsed| Err(elapsed.into()));
        result.map_err(|error| match error.kind() {
            ErrorKind::ConnectionReset | ErrorKind::BrokenPipe | ErrorKind::UnexpectedEof => {
                (PollResult::Refused, error)
            }
            _ => (PollResult::Unresponsive, error),
        })
    }
}

async fn connect(address: IpAddr) -> io::Result<TcpStream> {
    timeout(CONNECT_TIMEOUT, TcpStream::connect(SocketAddr::new(address, AGENT_PORT))).await?
}

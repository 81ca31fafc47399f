//! Requests lease extensions (grants) from the other Galera members while the writer's heartbeats are not acknowledged.
//! Requests from other members are answered by the HTTP server.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::mpsc;
use std::time::Duration;

use components::agent_config::{Config, Writer};
use host_system::clock;
use serde::{Deserialize, Serialize};

use crate::election::{BALANCER_DELAY, ElectionRow, GaleraView, Grant, LEASE};
use crate::{Error, client, worker};

pub const ROUTE: &str = "/grant";

const REQUEST_INTERVAL: Duration = Duration::from_millis(300);
/// The timeout for each optional reply. The lease would expire during a full timeout.
const EXTRA_REPLY_TIMEOUT: Duration = Duration::from_millis(100);

/// The reply at `/grant`. It carries a duration instead of a time, because the hosts' clocks differ.
#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct GrantReply {
    pub host: String,
    pub epoch: u64,
    pub for_ms: u64,
}

impl GrantReply {
    /// The remaining time of a grant, minus the time that load balancers need to notice its end.
    pub fn new(grant: &Grant, now: Duration) -> Self {
        let left = grant.until.saturating_sub(now + BALANCER_DELAY);
        Self { host: grant.host.clone(), epoch: grant.epoch, for_ms: u64::try_from(left.as_millis()).unwrap_or(0) }
    }
}

/// Requests grants from the other members' agents, and caches the last one.
pub struct GrantClient {
    me: String,
    agents: BTreeMap<String, SocketAddr>,
    request_tx: mpsc::Sender<GrantRequest>,
    result_rx: mpsc::Receiver<Option<Grant>>,
    last_request: Option<Duration>,
    latest_grant: Option<Grant>,
}

impl GrantClient {
    pub fn start(config: &Config) -> Result<Self, Error> {
        let (request_tx, result_rx) = start_requester()?;
        let agent = |w: &Writer| (w.name.clone(), SocketAddr::new(w.address, config.listen.port()));
        let agents = config.writers.iter().filter(|w| w.name != config.host).map(agent).collect();
        Ok(Self { me: config.host.clone(), agents, request_tx, result_rx, last_request: None, latest_grant: None })
    }

    /// Requests grants from the members of the view, unless one is unknown. Up to `optional` replies may be missing.
    pub fn request_grants(&mut self, epoch: u64, view: &GaleraView, optional: usize, now: Duration) {
        if view.unknown_members == 0 {
            let agents: Vec<_> = view.hosts.iter().filter_map(|h| self.agents.get(h)).copied().collect();
            let needed = agents.len().saturating_sub(optional);
            self.send(GrantRequest { writer: self.me.clone(), epoch, required_replies: needed, agents }, now);
        }
    }

    /// Queries the writer for a grant to itself, which means that it is busy. Does nothing if this host is the writer.
    pub fn query_writer(&mut self, row: &ElectionRow, now: Duration) {
        if let Some(&agent) = self.agents.get(&row.host) {
            self.send(
                GrantRequest { writer: row.host.clone(), epoch: row.epoch, required_replies: 1, agents: vec![agent] },
                now,
            );
        }
    }

    fn send(&mut self, request: GrantRequest, now: Duration) {
        if self.last_request.is_none_or(|last| now.saturating_sub(last) >= REQUEST_INTERVAL) {
            self.last_request = Some(now);
            let _ = self.request_tx.send(request);
        }
    }

    /// The last grant received. A later refusal does not revoke it.
    pub fn latest(&mut self) -> Option<Grant> {
        self.latest_grant = self.result_rx.try_iter().flatten().last().or(self.latest_grant.take());
        self.latest_grant.clone()
    }
}

/// A request to `agents` for a grant to the writer of an epoch.
struct GrantRequest {
    writer: String,
    epoch: u64,
    required_replies: usize,
    agents: Vec<SocketAddr>,
}

/// Starts the thread that sends each request to its agents in parallel, and returns a grant if enough of them give one.
fn start_requester() -> Result<(mpsc::Sender<GrantRequest>, mpsc::Receiver<Option<Grant>>), Error> {
    let (request_tx, request_rx) = mpsc::channel::<GrantRequest>();
    let (result_tx, result_rx) = mpsc::channel();
    worker::start("grants", move || {
        for request in &request_rx {
            // Requests pile up while an agent is unreachable.
            let GrantRequest { writer, epoch, required_replies: needed, agents } =
                request_rx.try_iter().last().unwrap_or(request);
            let sent = clock::now();
            let granted = shortest_grant(&writer, epoch, &fetch_all(&agents, needed), needed);
            if result_tx.send(granted.map(|time| Grant { host: writer, epoch, until: sent + time })).is_err() {
                return;
            }
        }
    })?;
    Ok((request_tx, result_rx))
}

/// Fetches an agent's grant. It must be signed, because it extends the writer's lease.
fn fetch(agent: SocketAddr) -> Option<GrantReply> {
    client::get_signed(agent, ROUTE)
}

fn fetch_all(agents: &[SocketAddr], needed: usize) -> Vec<GrantReply> {
    let (sender, answers) = mpsc::channel();
    for (&agent, sender) in agents.iter().zip(std::iter::repeat(sender)) {
        std::thread::spawn(move || fetch(agent).map(|reply| sender.send(reply)));
    }
    let mut replies: Vec<_> = answers.iter().take(needed).collect();
    replies.extend(std::iter::from_fn(|| answers.recv_timeout(EXTRA_REPLY_TIMEOUT).ok()));
    replies
}

/// The shortest grant, if there are `needed` replies and all are for this writer and epoch. A writer without peers
/// gets a full lease, because a member that joins now waits longer than that before it claims.
fn shortest_grant(me: &str, epoch: u64, replies: &[GrantReply], needed: usize) -> Option<Duration> {
    let is_valid = replies.len() >= needed && replies.iter().all(|reply| reply.host == me && reply.epoch == epoch);
    let shortest = replies.iter().map(|reply| Duration::from_millis(reply.for_ms)).min();
    is_valid.then(|| shortest.unwrap_or(LEASE))
}

#[cfg(test)]
mod tests {
    use std::io::{BufRead, BufReader, Write};
    use std::net::TcpListener;

    use super::*;

    fn reply(host: &str, epoch: u64, for_ms: u64) -> GrantReply {
        GrantReply { host: host.into(), epoch, for_ms }
    }

    #[test]
    fn an_unsigned_grant_is_ignored() {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let address = listener.local_addr().unwrap();
        std::thread::spawn(move || {
            let (mut stream, _) = listener.accept().unwrap();
            assert!(BufReader::new(&stream).lines().any(|line| line.unwrap().is_empty()));
            write!(stream, "HTTP/1.1 200 OK\r\n\r\n{}", serde_json::to_string(&reply("a", 3, 2000)).unwrap()).unwrap();
        });
        assert!(fetch_all(&[address], 1).is_empty());
    }

    #[test]
    fn an_optional_reply_can_shorten_or_invalidate_the_grant() {
        assert_eq!(shortest_grant("a", 3, &[reply("a", 3, 2000), reply("a", 3, 0)], 1), Some(Duration::ZERO));
        assert_eq!(shortest_grant("a", 3, &[reply("a", 3, 2000), reply("b", 4, 900)], 1), None);
    }

    #[test]
    fn the_shortest_grant_applies_if_all_replies_match_the_writer_and_epoch() {
        let shortest_grant =
            |replies: &[GrantReply], needed| shortest_grant("a", 3, replies, needed).map(|t| t.as_millis());
        assert_eq!(shortest_grant(&[reply("a", 3, 2000), reply("a", 3, 900)], 2), Some(900));
        assert_eq!(shortest_grant(&[reply("a", 3, 2000)], 2), None);
        assert_eq!(shortest_grant(&[reply("a", 3, 2000), reply("a", 4, 900)], 2), None);
        assert_eq!(shortest_grant(&[reply("a", 3, 2000), reply("b", 3, 900)], 2), None);
        assert_eq!(shortest_grant(&[], 0), Some(2500));
    }

    #[test]
    fn a_grant_reply_subtracts_the_load_balancer_delay() {
        let grant = Grant { host: "a".into(), epoch: 1, until: Duration::from_secs(14) };
        assert_eq!(GrantReply::new(&grant, Duration::from_secs(11)), reply("a", 1, 1500));
        assert_eq!(GrantReply::new(&grant, Duration::from_secs(13)), reply("a", 1, 0));
    }
}

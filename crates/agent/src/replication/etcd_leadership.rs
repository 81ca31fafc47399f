//! Keeps the etcd leader off the primary database's host. [`failover::etcd_leadership`] decides; this module queries etcd
//! and transfers the leadership.

use std::collections::BTreeSet;
use std::net::{IpAddr, SocketAddr};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use failover::etcd_leadership::{EtcdMemberStatus, successor};
use host_database::replication::ReplicationHost;
use host_etcd::{Client, EtcdAccess, EtcdError};
use host_system::clock;

use crate::board::Board;
use crate::{Error, worker};

/// How often the local etcd member is queried.
const POLL_INTERVAL: Duration = Duration::from_secs(2);
/// The pause after a transfer or a failed attempt, so that the leadership does not flap.
const TRANSFER_COOLDOWN: Duration = Duration::from_secs(10);
const REQUEST_TIMEOUT: Duration = Duration::from_millis(500);
/// etcd itself gives up on a transfer after several seconds.
const TRANSFER_TIMEOUT: Duration = Duration::from_secs(6);

/// Since when this host has been a primary with a synchronous replica.
pub type SettledSince = Arc<Mutex<Option<Duration>>>;

/// Starts monitoring, if this host has an etcd member.
pub fn start(
    access: EtcdAccess,
    site: &ReplicationHost,
    settled: SettledSince,
    board: Arc<Board>,
) -> Result<(), Error> {
    let own_address = site.addresses.get(&site.me).copied();
    let Some(own_index) = access.endpoints.iter().position(|e| Some(e.ip()) == own_address) else { return Ok(()) };
    let databases: Vec<IpAddr> = site.addresses.values().copied().collect();
    worker::start("etcd-lead", move || {
        let mut members = EtcdMembers { access, own_index, database_addresses: databases, local_client: None };
        loop {
            std::thread::sleep(POLL_INTERVAL);
            let since = *settled.lock().unwrap_or_else(PoisonError::into_inner);
            let Some(since) = since else { continue };
            let mut avoided = board.impaired_hosts();
            avoided.extend(board.maintenance().hosts.into_iter().map(|maintained| maintained.host));
            match members.transfer_if_needed(clock::now().saturating_sub(since), &avoided) {
                Ok(false) => {}
                Ok(true) => std::thread::sleep(TRANSFER_COOLDOWN),
                Err(error) => {
                    tracing::warn!(trouble = %error, "cannot transfer etcd leadership");
                    std::thread::sleep(TRANSFER_COOLDOWN);
                }
            }
        }
    })
}

struct EtcdMembers {
    access: EtcdAccess,
    /// The index of the local member among the endpoints.
    own_index: usize,
    database_addresses: Vec<IpAddr>,
    local_client: Option<Client>,
}

impl EtcdMembers {
    /// Transfers the etcd leadership if necessary, and returns whether it did.
    fn transfer_if_needed(&mut self, primary_for: Duration, avoided: &BTreeSet<String>) -> Result<bool, EtcdError> {
        let Some(endpoint) = self.access.endpoints.get(self.own_index).copied() else { return Ok(false) };
        let client = match self.local_client.take() {
            Some(client) => client,
            None => self.client(endpoint)?,
        };
        // An unresponsive member soon loses the leadership anyway.
        let Ok(own_status) = self.query(&client, endpoint) else { return Ok(false) };
        let others = if own_status.leader == own_status.id {
            self.query_other_members(&avoided_members(&client, avoided)?)
        } else {
            vec![]
        };
        let Some(to) = successor(Some(primary_for), &own_status, &others) else {
            self.local_client = Some(client);
            return Ok(false);
        };
        client.transfer_leadership(to, Instant::now() + TRANSFER_TIMEOUT)?;
        tracing::info!(to, "transferred etcd leadership away from the database primary's host");
        Ok(true)
    }

    fn query_other_members(&self, avoided_ids: &[String]) -> Vec<Option<EtcdMemberStatus>> {
        let other_endpoints = self.access.endpoints.iter().enumerate().filter(|(index, _)| *index != self.own_index);
        let others = other_endpoints.map(|(_, e)| self.client(*e).and_then(|client| self.query(&client, *e)).ok());
        others
            .map(|other| other.map(|other| EtcdMemberStatus { is_avoided: avoided_ids.contains(&other.id), ..other }))
            .collect()
    }

    fn client(&self, endpoint: SocketAddr) -> Result<Client, EtcdError> {
        Client::new(&EtcdAccess { endpoints: vec![endpoint], ..self.access.clone() })
    }

    fn query(&self, client: &Client, endpoint: SocketAddr) -> Result<EtcdMemberStatus, EtcdError> {
        let status = client.status(Instant::now() + REQUEST_TIMEOUT)?;
        Ok(EtcdMemberStatus {
            id: status.member_id().to_owned(),
            leader: status.leader.clone(),
            index: status.raft_index.parse().unwrap_or(0),
            has_database: self.database_addresses.contains(&endpoint.ip()),
            is_avoided: false,
        })
    }
}

/// The IDs of the etcd members on the `avoided` hosts, which are drained, in maintenance or impaired.
fn avoided_members(client: &Client, avoided: &BTreeSet<String>) -> Result<Vec<String>, EtcdError> {
    if avoided.is_empty() {
        return Ok(vec![]);
    }
    let members = client.members(Instant::now() + REQUEST_TIMEOUT)?;
    Ok(members.into_iter().filter(|member| avoided.contains(&member.name)).map(|member| member.id).collect())
}

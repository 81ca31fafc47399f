//! Removes overwritten and deleted values from the database files of the etcd that stores the Kubernetes data.

use std::net::SocketAddr;
use std::time::{Duration, Instant};

use host_system::Error;
use wire::Note;

use super::{Client, EtcdAccess, EtcdError};

const QUERY_TIMEOUT: Duration = Duration::from_secs(10);
const MAINTENANCE_TIMEOUT: Duration = Duration::from_secs(300);
/// A leader renews no leases while it defragments. From this size on, that can take longer than a leadership transfer.
const LARGE_BYTES: u64 = 32 << 20;

/// Compacts the history, then defragments one member at a time. Compaction alone leaves the values in free pages.
/// `shared`: Kubernetes uses Quorate's etcd.
pub fn purge_history(shared: bool) -> Result<(), Error> {
    let access = if shared { super::local_access() } else { super::kubernetes_access() };
    let failed = |member: &str, error: EtcdError| {
        Error::Noted(Note::new("kubernetes-purge-failed").with("member", member).with("error", error))
    };
    let read_state = || {
        let local = Client::new(&access)?;
        Ok((
            local.members(Instant::now() + QUERY_TIMEOUT)?,
            local.range("quorate-revision", Instant::now() + QUERY_TIMEOUT)?.revision,
        ))
    };
    let (members, revision) = read_state().map_err(|error| failed("127.0.0.1", error))?;
    let mut clients = Vec::new();
    // A member stops serving while it defragments, so all others must be up.
    for member in &members {
        let parse = |url: &String| url.strip_prefix("https://")?.parse::<SocketAddr>().ok();
        let endpoints = member.client_urls.iter().filter_map(parse).take(1).collect();
        let client = Client::new(&EtcdAccess { endpoints, ..access.clone() })
            .and_then(|client| client.status(Instant::now() + QUERY_TIMEOUT).map(|_| client));
        clients.push(client.map_err(|error| failed(&member.name, error))?);
    }
    for (member, client) in members.iter().zip(&clients) {
        let successor = members.iter().find(|other| other.id != member.id && !other.learner);
        purge(client, revision, successor.map(|it| it.id.as_str())).map_err(|error| failed(&member.name, error))?;
    }
    Ok(())
}

fn purge(client: &Client, revision: u64, successor: Option<&str>) -> Result<(), EtcdError> {
    client.compact(revision, Instant::now() + MAINTENANCE_TIMEOUT)?;
    let status = client.status(Instant::now() + QUERY_TIMEOUT)?;
    if let Some(to) = successor.filter(|_| status.leader == status.member_id() && status.db_size_in_use >= LARGE_BYTES)
    {
        client.transfer_leadership(to, Instant::now() + QUERY_TIMEOUT)?;
    }
    client.defragment(Instant::now() + MAINTENANCE_TIMEOUT)
}

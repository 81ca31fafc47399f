//! Moves leadership off a host with an impaired network. Such a leader sends enough heartbeats to stay elected, and delays
//! every request.

use std::collections::BTreeSet;
use std::net::SocketAddr;
use std::thread;
use std::time::{Duration, Instant};

use host_system::{history, network_quality};
use wire::Note;
use wire::facts::EtcdMember;
use wire::network::NetworkReport;

use super::{Client, EtcdAccess, EtcdError};

const CHECK_INTERVAL: Duration = Duration::from_secs(2);
const QUERY_TIMEOUT: Duration = Duration::from_millis(500);
const TRANSFER_TIMEOUT: Duration = Duration::from_secs(3);
/// etcd rejects writes for an election timeout during each failed transfer.
const FAILURE_BACKOFF: Duration = Duration::from_secs(5);

pub(super) fn watch(access: &EtcdAccess) -> ! {
    let mut failures = 0;
    loop {
        thread::sleep(CHECK_INTERVAL);
        if let Err(error) = resign_if_impaired(access, failures) {
            tracing::warn!(%error, "cannot transfer etcd leadership away from this impaired host");
            failures += 1;
            thread::sleep(FAILURE_BACKOFF);
        }
    }
}

/// Transfers leadership if this host leads and its network is impaired. Each earlier failure skips one candidate.
fn resign_if_impaired(access: &EtcdAccess, failures: usize) -> Result<(), EtcdError> {
    let local = network_quality::local_report();
    if local.as_ref().is_some_and(|report| report.own_impairment().is_none()) {
        return Ok(());
    }
    let client = Client::new(access)?;
    let Some(status) = client.status(Instant::now() + QUERY_TIMEOUT).ok().filter(|it| it.leader == it.member_id())
    else {
        return Ok(());
    };
    let mut candidates = client.members(Instant::now() + QUERY_TIMEOUT)?;
    let report = local.or_else(|| report_of_peers(status.member_id(), &candidates)).unwrap_or_default();
    let Some(impairment) = report.own_impairment() else { return Ok(()) };
    candidates.retain(|member| !member.learner && !report.impaired.contains_key(&member.name));
    // A status request would need a TLS handshake, which does not pass an MTU black hole.
    candidates.retain(|member| net::probe_ports(&endpoints(member), QUERY_TIMEOUT).into_values().any(|open| open));
    let Some(successor) = candidates.iter().cycle().nth(failures) else { return Ok(()) };
    client.transfer_leadership(&successor.id, Instant::now() + TRANSFER_TIMEOUT)?;
    tracing::info!(to = successor.name, "transferred etcd leadership away from this impaired host");
    let note = Note::new("network-etcd-leader").with("successor", &successor.name);
    history::record_repair(None, note.with_note("fault", &impairment.note()));
    Ok(())
}

/// The peers' network report on a member whose own agent is stopped.
fn report_of_peers(id: &str, members: &[EtcdMember]) -> Option<NetworkReport> {
    let own = members.iter().find(|member| member.id == id)?;
    let peers = members.iter().filter(|member| member.id != id).flat_map(endpoints).map(|endpoint| endpoint.ip());
    network_quality::from_peers(&own.name, &Vec::from_iter(peers))
}

fn endpoints(member: &EtcdMember) -> BTreeSet<SocketAddr> {
    member.client_urls.iter().filter_map(|url| url.strip_prefix("https://")?.parse().ok()).collect()
}

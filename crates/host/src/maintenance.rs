//! Records which hosts are in maintenance, and moves etcd leadership away from this host if it is one of them.

use std::time::{Duration, Instant};

use host_etcd::{Client, EtcdAccess, EtcdError};
use host_system::Error;
use host_system::store::{Store, replace};
use wire::facts::EtcdMember;
use wire::maintenance::{FILE, Maintenance};

const TRANSFER_TIMEOUT: Duration = Duration::from_secs(5);
/// How long a candidate for leader may take to answer a status request.
const STATUS_TIMEOUT: Duration = Duration::from_millis(500);

/// Stores the list. If it includes this host, transfers etcd leadership away; the agent hands over the other roles.
pub fn record_list(store: &Store, host: &str, list: &Maintenance) -> Result<(), Error> {
    let text = serde_json::to_vec(list).unwrap_or_default();
    // World-readable, because the agent runs as its own user.
    replace(&store.root().join(FILE), &text, 0o644)?;
    for access in [host_etcd::local_access(), host_etcd::kubernetes_access()].iter().filter(|_| list.has(host)) {
        if let Err(error) = transfer_etcd_leadership(access, list) {
            // The other members elect a leader anyway when this one stops.
            tracing::warn!(trouble = ?error, "cannot transfer etcd leadership away from this host");
        }
    }
    if let Err(why) = host_kubernetes::end_maintenance(host) {
        tracing::warn!(%why, "cannot uncordon the node; quorate-kube-keeper will retry");
    }
    Ok(())
}

fn transfer_etcd_leadership(access: &EtcdAccess, list: &Maintenance) -> Result<(), EtcdError> {
    let Ok(client) = Client::new(access) else { return Ok(()) };
    let deadline = Instant::now() + TRANSFER_TIMEOUT;
    let status = client.status(deadline)?;
    if status.leader != status.member_id() {
        return Ok(());
    }
    let candidate = candidates(client.members(deadline)?, list).find(|member| is_reachable(access, member));
    candidate.map_or(Ok(()), |candidate| client.transfer_leadership(&candidate.id, deadline))
}

/// The members that may become the leader.
fn candidates(members: Vec<EtcdMember>, list: &Maintenance) -> impl Iterator<Item = EtcdMember> {
    members.into_iter().filter(|member| !list.has(&member.name) && !member.learner)
}

/// Checked before a transfer, because etcd accepts no writes while it transfers leadership to an unreachable member.
fn is_reachable(access: &EtcdAccess, member: &EtcdMember) -> bool {
    let endpoints = member.client_urls.iter().filter_map(|url| url.strip_prefix("https://")?.parse().ok()).collect();
    let client = Client::new(&EtcdAccess { endpoints, ..access.clone() });
    client.and_then(|client| client.status(Instant::now() + STATUS_TIMEOUT)).is_ok()
}

#[cfg(test)]
mod tests {
    use wire::maintenance::MaintenanceEntry;

    use super::*;

    #[test]
    fn etcd_leadership_skips_learners_and_drained_hosts() {
        let member = |(name, learner): (&str, bool)| EtcdMember { name: name.into(), learner, ..EtcdMember::default() };
        let members = [("node1", false), ("node2", false), ("node3", true), ("node4", false)].map(member);
        let drained = |host: &str| MaintenanceEntry { host: host.into(), since_ms: 0, by: String::new(), quiet: false };
        let list = Maintenance { changed_ms: 1, hosts: ["node1", "node2"].map(drained).into() };
        assert_eq!(candidates(members.into(), &list).map(|candidate| candidate.name).collect::<Vec<_>>(), ["node4"]);
    }
}

//! Selects the hosts whose agents measure the network between each other.

use std::collections::BTreeMap;
use std::net::SocketAddr;

use model::{Cluster, Host};
use wire::AGENT_PORT;

use crate::shared::{Catalog, ids, memo};

/// The components in which one impaired member can disrupt the others. The order keeps the database in one group.
const SENSITIVE_COMPONENTS: [&str; 7] =
    [ids::GALERA, ids::ARBITRATOR, ids::REPLICATION, ids::ETCD, ids::KUBE_ETCD, ids::VIP, ids::GLUSTERFS];
/// The minimum number of hosts in a group: attributing a fault to a host requires two other hosts.
pub(super) const MIN_GROUP_SIZE: usize = 3;
/// The maximum number of hosts in a group. It bounds each agent's cost and the size of its report.
const MAX_GROUP_SIZE: usize = 12;

/// The other agents in a host's group; empty if the host is not measured.
pub(super) fn peers(catalog: Catalog, cluster: &Cluster, host: &Host) -> BTreeMap<String, SocketAddr> {
    let measured = memo::get(cluster, "agent.network", || measured_agents(catalog, cluster));
    let is_own = |(name, _): &(String, SocketAddr)| name == host.name.as_str();
    let group = groups(&measured).find(|group| group.iter().any(is_own));
    group.into_iter().flatten().filter(|peer| !is_own(peer)).cloned().collect()
}

fn measured_agents(catalog: Catalog, cluster: &Cluster) -> Vec<(String, SocketAddr)> {
    let components =
        SENSITIVE_COMPONENTS.iter().filter_map(|id| catalog.all().iter().find(|component| component.id() == *id));
    let members = components.flat_map(|component| component.hosts(cluster)).map(|host| (host, true));
    let mut measured = Vec::new();
    for (host, is_member) in members.chain(cluster.hosts.iter().map(|host| (host, false))) {
        let agent = (host.name.to_string(), SocketAddr::new(host.address, AGENT_PORT));
        if (is_member || measured.len() < MIN_GROUP_SIZE) && !measured.contains(&agent) {
            measured.push(agent);
        }
    }
    measured
}

/// Splits the hosts into groups of nearly equal size.
fn groups<T>(hosts: &[T]) -> impl Iterator<Item = &[T]> {
    let count = hosts.len().div_ceil(MAX_GROUP_SIZE);
    let start = move |index: usize| (index * hosts.len()).div_ceil(count);
    (0..count).filter_map(move |index| hosts.get(start(index)..start(index + 1)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_host_is_in_one_measurement_group_of_bounded_size() {
        for count in MIN_GROUP_SIZE..200 {
            let hosts = Vec::from_iter(0..count);
            assert!(groups(&hosts).flatten().eq(&hosts));
            assert!(groups(&hosts).all(|group| (MIN_GROUP_SIZE..=MAX_GROUP_SIZE).contains(&group.len())));
        }
    }
}

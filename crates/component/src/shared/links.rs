//! Dependencies of virtual IPs on the hosts' links to service networks.

use std::collections::BTreeMap;
use std::net::IpAddr;

use model::{Cluster, Host, HostName};

use super::ids::link_leaf;
use crate::Rule;

/// The rule leaf ID of the link over which a host holds or reaches a virtual IP; `None` outside service networks.
pub fn link_leaf_for_vip(cluster: &Cluster, host: &HostName, vip: IpAddr) -> Option<String> {
    // Avoids a lookup for each host in the common case.
    if cluster.networks.len() < 2 {
        return None;
    }
    Some(link_leaf(&cluster.service_link(cluster.host(host)?, vip)?.network.name))
}

/// A host's rule, together with the service links that it needs for these virtual IPs.
pub fn with_links(rule: Rule, cluster: &Cluster, host: &HostName, vips: &[IpAddr]) -> Rule {
    let mut leaves: Vec<_> = vips.iter().filter_map(|vip| link_leaf_for_vip(cluster, host, *vip)).collect();
    leaves.dedup();
    if leaves.is_empty() {
        return rule;
    }
    Rule::All(std::iter::once(rule).chain(leaves.iter().map(|leaf| Rule::up(leaf, host))).collect())
}

/// For each of these virtual IPs that is on a service network of the host, its own address there.
pub fn service_addresses(
    cluster: &Cluster,
    host: &Host,
    vips: impl IntoIterator<Item = IpAddr>,
) -> BTreeMap<IpAddr, IpAddr> {
    vips.into_iter().filter_map(|vip| Some((vip, cluster.service_link(host, vip)?.address))).collect()
}

//! Checks new virtual IPs: the addresses must be free, and their VRIDs unused on the network segment.

use std::collections::BTreeSet;
use std::net::IpAddr;

use model::{Cluster, Host, HostName, Owner, Vip};
use wire::query::{self, Query};
use wire::{FactQuery, Note};

use super::{Check, Severity};

pub(super) fn queries(cluster: &Cluster, host: &Host) -> Vec<FactQuery> {
    let is_first_candidate = |vip: &Vip| vip.candidates.first() == Some(&host.name);
    let mut queries: Vec<_> =
        cluster.vips().filter(|(_, v)| is_first_candidate(v)).map(|(_, v)| FactQuery::Answers(v.address)).collect();
    let service_vips = cluster.service_vips().filter(|(service, _)| service.hosts().first() == Some(&host.name));
    queries.extend(service_vips.map(|(_, vip)| FactQuery::Answers(vip)));
    // One host listens on each network: the first candidate of its first virtual IP.
    let mut networks = BTreeSet::new();
    let monitored = cluster.vips().filter(|(_, v)| networks.insert(v.network.as_str()) && is_first_candidate(v));
    queries.extend(monitored.map(|(_, vip)| FactQuery::from(vrids_query(cluster, host, vip))));
    queries
}

/// Queries the VRIDs that are advertised on the network of a virtual IP.
fn vrids_query(cluster: &Cluster, host: &Host, vip: &Vip) -> Query<Vec<u8>> {
    cluster.service_link(host, vip.address).map_or_else(query::vrids, |link| query::vrids_at(link.address))
}

/// Whether a candidate already belongs to this cluster, so that a reply may come from the cluster itself.
fn has_deployed_candidate(check: &Check<'_>, candidates: &[HostName]) -> bool {
    candidates.iter().filter_map(|c| check.facts.get(c)).any(|f| check.is_cluster_member(f))
}

/// A virtual IP of an endpoint or of a service.
pub(super) struct VirtualIp<'c> {
    name: &'c str,
    address: IpAddr,
    candidates: &'c [HostName],
    owner: Owner,
}

fn virtual_ips(cluster: &Cluster) -> impl Iterator<Item = VirtualIp<'_>> {
    let endpoint_vips = cluster.vips().map(|(e, v)| VirtualIp {
        name: &e.name,
        address: v.address,
        candidates: &v.candidates,
        owner: e.address_by,
    });
    let service_vips = cluster.service_vips().map(|(s, address)| VirtualIp {
        name: &s.name,
        address,
        candidates: s.hosts(),
        owner: Owner::Quorate,
    });
    endpoint_vips.chain(service_vips)
}

/// The virtual IPs that are in neither the last applied file nor the one before it, which some hosts may still use. A
/// reply from such an address comes from outside the cluster.
pub(super) fn new_addresses<'c>(cluster: &'c Cluster, recent_clusters: &[Cluster]) -> Vec<VirtualIp<'c>> {
    let is_known = |vip: &VirtualIp<'_>| {
        let last = recent_clusters.iter().flat_map(virtual_ips).find(|before| before.address == vip.address);
        // An address that Quorate takes over from the platform counts as new: the platform must have released it.
        last.is_some_and(|old| old.owner == Owner::Quorate || vip.owner == Owner::Platform)
    };
    virtual_ips(cluster).filter(|vip| !is_known(vip)).collect()
}

/// Reports virtual IPs that are already in use (CP-7).
pub(super) fn check_addresses(check: &mut Check<'_>) {
    let recent_clusters = super::recent_clusters(check.facts);
    for vip in new_addresses(check.cluster, &recent_clusters) {
        if recent_clusters.is_empty() && has_deployed_candidate(check, vip.candidates) {
            continue;
        }
        let query = query::answers(vip.address);
        let note = |code: &str| Note::new(code).with("vip", vip.address).with("endpoint", vip.name);
        // A host does not reply to its own probe, so also check its interfaces.
        let assigned = check.hosts().find_map(|(host, facts)| {
            let has_vip = |i: &&wire::Interface| i.addresses.iter().any(|(a, _)| *a == vip.address);
            facts.interfaces.iter().find(has_vip).map(|i| (host, &i.name))
        });
        if let Some((host, interface)) = assigned {
            // The platform may have been installed before Quorate.
            if vip.owner == Owner::Quorate {
                check.add_for_host(Severity::Error, host, note("preflight-vip-on-host").with("interface", interface));
            }
            continue;
        }
        let reply = check.hosts().find_map(|(host, facts)| Some((host, facts.get(&query)?.as_ref()?)));
        if let Some((host, mac)) = reply {
            check.add_for_host(Severity::Error, host, note("preflight-vip-taken").with("mac", mac));
        }
    }
}

/// Reports VRIDs that are already used on the segment. Two groups with one VRID accept each other's elections.
pub(super) fn check_vrids(check: &mut Check<'_>) {
    let mut taken: BTreeSet<u8> = check.cluster.vips().map(|(_, v)| v.vrid).collect();
    for (host, facts) in check.hosts() {
        let heard = check.cluster.vips().filter_map(|(_, vip)| facts.get(&vrids_query(check.cluster, host, vip)));
        taken.extend(heard.flatten());
    }
    for (endpoint, vip) in check
        .cluster
        .vips()
        .filter(|(e, v)| e.address_by == Owner::Quorate && !has_deployed_candidate(check, &v.candidates))
        .collect::<Vec<_>>()
    {
        let network = check.cluster.networks.iter().find(|n| n.name == vip.network);
        let heard = check.hosts().any(|(host, facts)| {
            network.is_some_and(|n| host.address_on(n).is_some())
                && facts.get(&vrids_query(check.cluster, host, vip)).is_some_and(|heard| heard.contains(&vip.vrid))
        });
        if heard {
            let free = (vip.vrid..=u8::MAX).chain(1..vip.vrid).find(|v| !taken.contains(v));
            taken.extend(free);
            let note = Note::new("preflight-vrid-taken").with("vrid", vip.vrid).with("endpoint", &endpoint.name);
            let note = note.with("network", &vip.network).with("free", free.map_or("—".to_owned(), |v| v.to_string()));
            check.add_for_cluster(Severity::Error, note);
        }
    }
}

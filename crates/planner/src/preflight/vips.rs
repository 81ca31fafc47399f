//! Virtual IPs before there are any: the addresses must be idle, and their VRRP identifiers unused on the segment.

use std::collections::BTreeSet;
use std::net::IpAddr;

use model::{Cluster, Host, HostName, Owner, Vip};
use wire::query::{self, Query};
use wire::{FactQuery, Note};

use super::{Check, Severity};

pub(super) fn queries(cluster: &Cluster, host: &Host) -> Vec<FactQuery> {
    let first = |vip: &Vip| vip.candidates.first() == Some(&host.name);
    let mut queries: Vec<_> =
        cluster.vips().filter(|(_, v)| first(v)).map(|(_, v)| FactQuery::Answers(v.address)).collect();
    let of_services = cluster.service_vips().filter(|(service, _)| service.hosts().first() == Some(&host.name));
    queries.extend(of_services.map(|(_, vip)| FactQuery::Answers(vip)));
    // Of the virtual IPs of a network, the first one's first candidate listens for all.
    let mut heard = BTreeSet::new();
    let listened = cluster.vips().filter(|(_, v)| heard.insert(v.network.as_str()) && first(v));
    queries.extend(listened.map(|(_, vip)| FactQuery::from(vrids_query(cluster, host, vip))));
    queries
}

/// The VRIDs that a host hears on the network of a virtual IP.
fn vrids_query(cluster: &Cluster, host: &Host, vip: &Vip) -> Query<Vec<u8>> {
    cluster.service_link(host, vip.address).map_or_else(query::vrids, |link| query::vrids_at(link.address))
}

/// Whether a host that may hold the address is already part of this cluster: then whoever answers may be ours.
fn may_be_ours(check: &Check<'_>, candidates: &[HostName]) -> bool {
    candidates.iter().filter_map(|c| check.facts.get(c)).any(|f| check.is_ours(f))
}

/// An address that moves, of an endpoint or of a service.
pub(super) struct Moving<'c> {
    name: &'c str,
    address: IpAddr,
    candidates: &'c [HostName],
    by: Owner,
}

fn moving(cluster: &Cluster) -> impl Iterator<Item = Moving<'_>> {
    let of_endpoints = cluster.vips().map(|(e, v)| Moving {
        name: &e.name,
        address: v.address,
        candidates: &v.candidates,
        by: e.address_by,
    });
    let of_services = cluster.service_vips().map(|(s, address)| Moving {
        name: &s.name,
        address,
        candidates: s.hosts(),
        by: Owner::Quorate,
    });
    of_endpoints.chain(of_services)
}

/// Addresses that the hosts were not told to have, by the last file or the one before it, which some may still go by: who
/// answers there is somebody else.
pub(super) fn new_ones<'c>(cluster: &'c Cluster, told: &[Cluster]) -> Vec<Moving<'c>> {
    let had = |vip: &Moving<'_>| {
        let last = told.iter().flat_map(moving).find(|before| before.address == vip.address);
        // One that was the platform's must have been given up by it.
        last.is_some_and(|was| was.by == Owner::Quorate || vip.by == Owner::Platform)
    };
    moving(cluster).filter(|vip| !had(vip)).collect()
}

/// Virtual IPs that somebody has already (CP-7).
pub(super) fn addresses(check: &mut Check<'_>) {
    let told = super::told(check.facts);
    for vip in new_ones(check.cluster, &told) {
        if told.is_empty() && may_be_ours(check, vip.candidates) {
            continue;
        }
        let query = query::answers(vip.address);
        let note = |code: &str| Note::new(code).with("vip", vip.address).with("endpoint", vip.name);
        // A host does not answer itself, so its own interfaces are looked at too.
        let carried = check.hosts().find_map(|(host, facts)| {
            let carries = |i: &&wire::Interface| i.addresses.iter().any(|(a, _)| *a == vip.address);
            facts.interfaces.iter().find(carries).map(|i| (host, &i.name))
        });
        if let Some((host, interface)) = carried {
            // The platform may be there before Quorate is.
            if vip.by == Owner::Quorate {
                check.on(Severity::Error, host, note("preflight-vip-on-host").with("interface", interface));
            }
            continue;
        }
        let answered = check.hosts().find_map(|(host, facts)| Some((host, facts.get(&query)?.as_ref()?)));
        if let Some((host, mac)) = answered {
            check.on(Severity::Error, host, note("preflight-vip-taken").with("mac", mac));
        }
    }
}

/// VRRP identifiers that others use on the segment: two groups with one identifier believe each other's elections.
pub(super) fn vrids(check: &mut Check<'_>) {
    let mut taken: BTreeSet<u8> = check.cluster.vips().map(|(_, v)| v.vrid).collect();
    for (host, facts) in check.hosts() {
        let heard = check.cluster.vips().filter_map(|(_, vip)| facts.get(&vrids_query(check.cluster, host, vip)));
        taken.extend(heard.flatten());
    }
    for (endpoint, vip) in check
        .cluster
        .vips()
        .filter(|(e, v)| e.address_by == Owner::Quorate && !may_be_ours(check, &v.candidates))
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
            check.over_all(Severity::Error, note);
        }
    }
}

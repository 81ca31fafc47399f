//! The pod and service networks of a platform's Kubernetes. Installers use their defaults without checking for
//! overlaps, and a host whose network overlaps one loses its peers once Kubernetes runs.

use std::net::Ipv4Addr;

use ipnet::{IpNet, Ipv4Net};
use minijinja::{Value, context};
use model::Cluster;

/// An installer's default pod and service networks.
pub(super) type DefaultRanges = [Ipv4Net; 2];
pub(super) const OCBOOT: DefaultRanges = [range(10, 40, 16), range(10, 96, 12)];
pub(super) const RKE: DefaultRanges = [range(10, 42, 16), range(10, 43, 16)];
/// Both defaults are inside this range.
pub(super) const DCE: DefaultRanges = [range(10, 233, 17); 2];

const fn range(first: u8, second: u8, bits: u8) -> Ipv4Net {
    Ipv4Net::new_assert(Ipv4Addr::new(first, second, 0, 0), bits)
}

/// If a default overlaps a network of the cluster file, returns two free ranges and the cluster DNS address.
pub(super) fn alternative_to(defaults: DefaultRanges, cluster: &Cluster) -> Option<Value> {
    let networks: Vec<_> = cluster.networks.iter().map(|network| network.cidr).collect();
    let free = |range: &Ipv4Net| {
        let range = IpNet::V4(*range);
        !networks.iter().any(|network| network.contains(&range) || range.contains(network))
    };
    if defaults.iter().all(free) {
        return None;
    }
    // Rarely used private ranges first, then carrier-grade NAT space. Docker's ranges start at 172.17.
    let blocks = [(10, 240..=255), (172, 24..=31), (100, 64..=99)];
    let mut spare = blocks
        .into_iter()
        .flat_map(|(first, seconds)| seconds.map(move |second| range(first, second, 16)))
        .filter(free);
    let (pods, services) = (spare.next()?, spare.next()?);
    Some(
        context! { pods => pods.to_string(), services => services.to_string(), dns => services.hosts().nth(9)?.to_string() },
    )
}

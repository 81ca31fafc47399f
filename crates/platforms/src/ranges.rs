//! The addresses that a platform's Kubernetes gives to pods and services. An installer takes its usual ranges without a look at
//! the site, and a host whose own network lies in one of them loses its neighbours once Kubernetes runs.

use std::net::Ipv4Addr;

use ipnet::{IpNet, Ipv4Net};
use minijinja::{Value, context};
use model::Cluster;

/// Pods and services, where the installer is told nothing.
pub(super) type Usual = [Ipv4Net; 2];
pub(super) const OCBOOT: Usual = [range(10, 40, 16), range(10, 96, 12)];
pub(super) const RKE: Usual = [range(10, 42, 16), range(10, 43, 16)];
/// Both are parts of it.
pub(super) const DCE: Usual = [range(10, 233, 17); 2];

const fn range(first: u8, second: u8, bits: u8) -> Ipv4Net {
    Ipv4Net::new_assert(Ipv4Addr::new(first, second, 0, 0), bits)
}

/// Two that no network of the file meets, where one meets the usual ones; and the address of the cluster's DNS.
pub(super) fn instead_of(usual: Usual, cluster: &Cluster) -> Option<Value> {
    let networks: Vec<_> = cluster.networks.iter().map(|network| network.cidr).collect();
    let free = |range: &Ipv4Net| {
        let range = IpNet::V4(*range);
        !networks.iter().any(|network| network.contains(&range) || range.contains(network))
    };
    if usual.iter().all(free) {
        return None;
    }
    // Private ones that sites seldom use, then those of carriers; Docker begins at 172.17.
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

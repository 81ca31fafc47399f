//! The addresses of a singleton service's host: the service's virtual IP, and the source addresses that the GlusterFS
//! bricks see.

use std::collections::BTreeSet;
use std::net::{IpAddr, Ipv4Addr, UdpSocket};
use std::time::Duration;

use components::SingletonConfig;
use host_system::addresses::interface_of;
use host_system::vip::{Vip, announce};
use host_system::{Error, clock};
use ipnet::IpNet;

/// ARP announcements repeat, because a former holder that resumes from a freeze answers ARP until its next round.
const ANNOUNCE_INTERVAL: Duration = Duration::from_secs(2);

/// The host's own address, and any other source address that the kernel would use to reach a brick.
pub(super) fn brick_source_addresses(site: &SingletonConfig) -> BTreeSet<IpAddr> {
    let source = |brick: &String| {
        let socket = UdpSocket::bind((Ipv4Addr::UNSPECIFIED, 0)).ok()?;
        socket.connect((*site.addresses.get(brick)?, wire::storage::PORT)).ok()?;
        socket.local_addr().ok().map(|address| address.ip())
    };
    site.sets
        .iter()
        .flat_map(|set| &set.bricks)
        .filter_map(source)
        .chain(site.addresses.get(&site.host).copied())
        .collect()
}

/// Holds the virtual IP until `until`, when the kernel removes it. `announced` is the time of the last announcement.
pub(super) fn hold_vip(
    vip: IpNet,
    site: &SingletonConfig,
    until: Duration,
    announced: &mut Option<Duration>,
) -> Result<(), Error> {
    let own = site.service_addresses.get(&vip.addr()).or_else(|| site.addresses.get(&site.host));
    let interface = own.and_then(|own| interface_of(*own));
    let vip =
        vip_on_interface(vip, interface.ok_or_else(|| Error::Other("no interface has the host's address".to_owned()))?);
    vip.hold(until)?;
    if announced.is_none_or(|at| clock::now() >= at + ANNOUNCE_INTERVAL) {
        *announced = Some(clock::now());
        announce(&vip)?;
    }
    Ok(())
}

/// Whether the virtual IP is on a service network to which this host, unlike others, has lost its link.
pub(super) fn is_isolated(vip: IpNet, site: &SingletonConfig) -> bool {
    site.service_addresses.get(&vip.addr()).is_some_and(|own| host_system::link::state(*own).isolated)
}

pub(super) fn release_vip(vip: IpNet) -> Result<(), Error> {
    interface_of(vip.addr()).map_or(Ok(()), |interface| vip_on_interface(vip, interface).release())
}

fn vip_on_interface(vip: IpNet, interface: String) -> Vip {
    Vip { address: vip.addr(), prefix: vip.prefix_len(), interface }
}

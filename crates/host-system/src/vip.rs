//! Holds a virtual IP with a lifetime that the kernel enforces, and announces it.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};
use std::os::fd::AsRawFd;
use std::time::Duration;

use nix::net::if_::if_nametoindex;
use nix::sys::socket::{AddressFamily, LinkAddr, MsgFlags, SockFlag, SockType, sendto, socket};

use serde::{Deserialize, Serialize};

use crate::addresses::{self, Assignment};
use crate::netlink::{self, Address};
use crate::{Error, clock};

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Vip {
    pub address: IpAddr,
    pub prefix: u8,
    pub interface: String,
}

impl Vip {
    /// This virtual IP on the interface that now has the host's own address. Installers may move it to a bridge.
    #[must_use]
    pub fn on_current_interface(&self, own: Option<IpAddr>) -> Self {
        Self { interface: own.and_then(addresses::interface_of).unwrap_or_else(|| self.interface.clone()), ..*self }
    }

    /// Holds the address until `until`, rounded up to a second. Calling it again before then extends the lifetime.
    pub fn hold(&self, until: Duration) -> Result<(), Error> {
        // A permanent assignment gets a lifetime here. When it expires, the secondary addresses must remain.
        self.assignments().iter().flatten().for_each(Assignment::protect_secondaries);
        let lifetime = lifetime_seconds(until.saturating_sub(clock::now()));
        netlink::add_address(&self.netlink_address()?, lifetime).map_err(|e| self.to_error(&e))
    }

    /// Removes the address without notifying its clients. Another program may have copied it to other interfaces.
    pub fn release(&self) -> Result<(), Error> {
        self.assignments()
            .and_then(|copies| copies.iter().try_for_each(Assignment::remove))
            .map_err(|e| self.to_error(&e))
    }

    pub fn is_held(&self) -> bool {
        self.assignments().is_ok_and(|copies| !copies.is_empty())
    }

    fn assignments(&self) -> std::io::Result<Vec<Assignment>> {
        let mut all = addresses::list()?;
        all.retain(|copy| copy.address == self.address && (copy.interface == self.interface || !copy.is_local_only()));
        Ok(all)
    }

    fn netlink_address(&self) -> Result<Address, Error> {
        let interface = if_nametoindex(self.interface.as_str()).map_err(|e| self.to_error(&e.into()))?;
        Ok(Address::new(self.address, self.prefix, interface))
    }

    fn to_error(&self, error: &std::io::Error) -> Error {
        Error::Other(format!("{}/{} on {}: {error}", self.address, self.prefix, self.interface))
    }
}

/// The kernel counts address lifetimes in seconds, and treats 0 as expired.
fn lifetime_seconds(remaining: Duration) -> u32 {
    let whole = remaining.as_secs() + u64::from(remaining.subsec_nanos() > 0);
    // `u32::MAX` would mean forever.
    u32::try_from(whole.max(1)).unwrap_or(u32::MAX - 1)
}

/// Announces the new holder of the address to the segment. IPv4 uses gratuitous ARP (RFC 5227 section 3), as both a
/// request and a reply because some devices accept only one. IPv6 uses an unsolicited neighbour advertisement (RFC 4861
/// section 7.2.6), which the kernel itself sends only if `ndisc_notify` is set.
pub fn announce(vip: &Vip) -> Result<(), Error> {
    let failed = |e: nix::Error| Error::Other(format!("announcing {} on {}: {e}", vip.address, vip.interface));
    let link = link_address(&vip.interface).map_err(failed)?;
    let Some(hardware) = link.addr() else { return Err(failed(nix::Error::EADDRNOTAVAIL)) };
    let socket = socket(AddressFamily::Packet, SockType::Raw, SockFlag::SOCK_CLOEXEC, None).map_err(failed)?;
    let frames = match vip.address {
        IpAddr::V4(address) => {
            [ARP_REQUEST, ARP_REPLY].map(|operation| arp_frame(hardware, address, operation)).to_vec()
        }
        IpAddr::V6(address) => vec![advertisement(hardware, address)],
    };
    for frame in frames {
        sendto(socket.as_raw_fd(), &frame, &link, MsgFlags::MSG_DONTWAIT).map_err(failed)?;
    }
    Ok(())
}

/// An interface's link-layer address, which includes its index.
fn link_address(interface: &str) -> nix::Result<LinkAddr> {
    let mut all = nix::ifaddrs::getifaddrs()?;
    let found = all.find_map(|i| {
        let link = i.address.as_ref().and_then(|a| a.as_link_addr()).copied();
        link.filter(|_| i.interface_name == interface)
    });
    found.ok_or(nix::Error::ENODEV)
}

const ARP_REQUEST: u8 = 1;
const ARP_REPLY: u8 = 2;

/// A broadcast gratuitous ARP frame (RFC 826).
fn arp_frame(hardware: [u8; 6], address: Ipv4Addr, operation: u8) -> Vec<u8> {
    const BROADCAST: [u8; 6] = [0xff; 6];
    const ARP: [u8; 2] = [0x08, 0x06];
    const ETHERNET_AND_IPV4: [u8; 6] = [0x00, 0x01, 0x08, 0x00, 6, 4];
    let target = if operation == ARP_REQUEST { [0; 6] } else { BROADCAST };
    let address = address.octets();
    [&BROADCAST[..], &hardware, &ARP, &ETHERNET_AND_IPV4, &[0, operation], &hardware, &address, &target, &address]
        .concat()
}

/// A neighbour advertisement (RFC 4861 section 4.4) to all nodes, which overrides their cache entries for the address.
fn advertisement(hardware: [u8; 6], address: Ipv6Addr) -> Vec<u8> {
    const ALL_NODES: Ipv6Addr = Ipv6Addr::new(0xff02, 0, 0, 0, 0, 0, 0, 1);
    const ALL_NODES_LINK: [u8; 6] = [0x33, 0x33, 0, 0, 0, 1];
    const IPV6: [u8; 2] = [0x86, 0xdd];
    const ICMPV6: u8 = 58;
    // Receivers require this hop limit, which proves that no router has forwarded the packet.
    const HOPS: u8 = 255;
    const ADVERTISEMENT: [u8; 2] = [136, 0];
    const OVERRIDE: [u8; 4] = [0x20, 0, 0, 0];
    // The target link-layer address option: its type, and its length in units of eight bytes.
    const TARGET_LINK: [u8; 2] = [2, 1];
    let (source, target) = (address.octets(), ALL_NODES.octets());
    let message = |checksum: u16| {
        let checksum = checksum.to_be_bytes();
        [&ADVERTISEMENT[..], &checksum, &OVERRIDE, &source, &TARGET_LINK, &hardware].concat()
    };
    let blank = message(0);
    let length = u16::try_from(blank.len()).unwrap_or_default().to_be_bytes();
    // The checksum also covers this pseudo-header (RFC 8200 section 8.1).
    let pseudo = [&source[..], &target, &[0, 0], &length, &[0, 0, 0, ICMPV6]].concat();
    let message = message(internet_checksum(&[pseudo, blank].concat()));
    let header = [&[0x60, 0, 0, 0][..], &length, &[ICMPV6, HOPS], &source, &target].concat();
    [&ALL_NODES_LINK[..], &hardware, &IPV6, &header, &message].concat()
}

/// The Internet checksum (RFC 1071).
fn internet_checksum(bytes: &[u8]) -> u16 {
    let word = |pair: &[u8]| match *pair {
        [high, low] => u16::from_be_bytes([high, low]),
        [high] => u16::from_be_bytes([high, 0]),
        _ => 0,
    };
    !bytes.chunks(2).map(word).fold(0, |sum: u16, word| {
        let (sum, carry) = sum.overflowing_add(word);
        sum + u16::from(carry)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_vip_lifetime_is_rounded_up_to_whole_seconds() {
        assert_eq!(lifetime_seconds(Duration::from_millis(3500)), 4);
        assert_eq!(lifetime_seconds(Duration::from_secs(3)), 3);
        assert_eq!(lifetime_seconds(Duration::ZERO), 1);
    }

    #[test]
    fn an_ipv6_announcement_is_a_neighbour_advertisement_with_override() {
        let frame = advertisement([2, 0, 0, 0, 0, 9], "fd00::7".parse().unwrap());
        assert_eq!(frame.len(), 14 + 40 + 32);
        assert_eq!(&frame[..14], &[0x33, 0x33, 0, 0, 0, 1, 2, 0, 0, 0, 0, 9, 0x86, 0xdd]);
        assert_eq!(&frame[14..22], &[0x60, 0, 0, 0, 0, 32, 58, 255]);
        let (addresses, message) = (&frame[22..54], &frame[54..]);
        assert_eq!(&message[..2], &[136, 0]);
        assert_eq!(message[4], 0x20);
        assert_eq!(&message[8..24], &addresses[..16], "of the address itself");
        assert_eq!(&message[24..], &[2, 1, 2, 0, 0, 0, 0, 9]);
        // With a correct checksum in the message, the receiver computes zero.
        assert_eq!(internet_checksum(&[addresses, &[0, 0, 0, 32, 0, 0, 0, 58], message].concat()), 0);
    }

    #[test]
    fn an_ipv4_announcement_is_a_gratuitous_arp_frame() {
        let frame = arp_frame([2, 0, 0, 0, 0, 9], Ipv4Addr::new(10, 0, 0, 7), ARP_REQUEST);
        assert_eq!(frame.len(), 42);
        assert_eq!(&frame[..14], &[255, 255, 255, 255, 255, 255, 2, 0, 0, 0, 0, 9, 8, 6]);
        assert_eq!(&frame[14..22], &[0, 1, 8, 0, 6, 4, 0, 1]);
        assert_eq!(&frame[22..], &[2, 0, 0, 0, 0, 9, 10, 0, 0, 7, 0, 0, 0, 0, 0, 0, 10, 0, 0, 7]);
    }
}

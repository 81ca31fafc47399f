//! The IP addresses of this host's interfaces, and the removal of virtual IPs from them.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::path::Path;
use std::{fs, io};

use nix::net::if_::{InterfaceFlags, if_indextoname};
use wire::Interface;

use crate::netlink;

/// One address on one interface.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Assignment {
    pub address: IpAddr,
    pub prefix: u8,
    pub interface: String,
    /// The address has no lifetime after which the kernel removes it.
    pub permanent: bool,
    index: u32,
}

/// All assignments, sorted by the [`preference`] of their interfaces.
pub fn list() -> io::Result<Vec<Assignment>> {
    let assignment = |(found, permanent): (netlink::Address, bool)| {
        let bytes = found.bytes.as_slice();
        let v4 = <[u8; 4]>::try_from(bytes).map(IpAddr::from);
        let address = v4.or_else(|_| <[u8; 16]>::try_from(bytes).map(IpAddr::from)).ok()?;
        let interface = if_indextoname(found.interface).ok()?.into_string().ok()?;
        Some(Assignment { address, prefix: found.prefix, interface, permanent, index: found.interface })
    };
    let mut all: Vec<_> = netlink::addresses()?.into_iter().filter_map(assignment).collect();
    all.sort_by_cached_key(|assignment| preference(&assignment.interface));
    Ok(all)
}

/// The sort key that selects among interfaces with the same address, for both plans and the watchdog. Ports of a bridge
/// or bond come last, because packets arrive on the bridge or bond itself.
pub(crate) fn preference(interface: &str) -> (bool, String) {
    (Path::new("/sys/class/net").join(interface).join("master").exists(), interface.to_owned())
}

pub fn interface_of(address: IpAddr) -> Option<String> {
    list().ok()?.into_iter().find(|assignment| assignment.address == address).map(|assignment| assignment.interface)
}

impl Assignment {
    /// Whether the interface is a loopback or dummy. LVS real servers and kube-proxy put virtual IPs there without
    /// holding them.
    pub fn is_local_only(&self) -> bool {
        let flags = fs::read_to_string(format!("/sys/class/net/{}/flags", self.interface)).unwrap_or_default();
        i32::from_str_radix(flags.trim().trim_start_matches("0x"), 16)
            .ok()
            .is_none_or(|flags| flags & (InterfaceFlags::IFF_LOOPBACK | InterfaceFlags::IFF_NOARP).bits() != 0)
    }

    pub fn remove(&self) -> io::Result<()> {
        self.protect_secondaries();
        match netlink::remove_address(&netlink::Address::new(self.address, self.prefix, self.index)) {
            Err(error) if error.kind() == io::ErrorKind::AddrNotAvailable => Ok(()),
            other => other,
        }
    }

    /// Enables `promote_secondaries`. A virtual IP that was added to a bridge before the host's address is the subnet's
    /// primary address, and the kernel would otherwise remove the host's address together with it.
    pub fn protect_secondaries(&self) {
        if self.permanent && self.address.is_ipv4() && self.prefix < 32 {
            let _ = fs::write(format!("/proc/sys/net/ipv4/conf/{}/promote_secondaries", self.interface), "1");
        }
    }
}

pub fn interfaces() -> Vec<Interface> {
    let mut found: BTreeMap<String, Vec<(IpAddr, u8)>> = BTreeMap::new();
    for entry in nix::ifaddrs::getifaddrs().into_iter().flatten() {
        let Some(address) = entry.address.as_ref() else { continue };
        let ip: IpAddr = if let Some(v4) = address.as_sockaddr_in() {
            v4.ip().into()
        } else if let Some(v6) = address.as_sockaddr_in6() {
            v6.ip().into()
        } else {
            continue;
        };
        let prefix = entry.netmask.as_ref().map_or(0, |mask| {
            if let Some(v4) = mask.as_sockaddr_in() {
                u8::try_from(u32::from(v4.ip()).count_ones()).unwrap_or(0)
            } else if let Some(v6) = mask.as_sockaddr_in6() {
                u8::try_from(u128::from(v6.ip()).count_ones()).unwrap_or(0)
            } else {
                0
            }
        });
        found.entry(entry.interface_name).or_default().push((ip, prefix));
    }
    let mut all: Vec<_> = found.into_iter().map(|(name, addresses)| Interface { name, addresses }).collect();
    all.sort_by_cached_key(|interface| preference(&interface.name));
    all
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_loopback_address_is_listed_as_permanent_and_local() {
        let all = list().unwrap();
        let found = all.iter().find(|assignment| assignment.address == IpAddr::from([127, 0, 0, 1])).unwrap();
        assert_eq!((found.interface.as_str(), found.prefix, found.permanent), ("lo", 8, true));
        assert!(found.is_local_only());
    }

    #[test]
    fn interfaces_include_loopback() {
        assert!(interfaces().iter().any(|i| i.addresses.iter().any(|(a, _)| a.is_loopback())));
    }
}

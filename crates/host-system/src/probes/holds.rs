//! Queries the kernel for whether this host holds an address.

use std::net::IpAddr;
use std::path::Path;

use net::probes::ProbeResult;
use wire::{Note, reading};

use crate::addresses::interface_of;

/// False if the kernel cannot be queried.
pub fn holds(held: IpAddr) -> bool {
    address(held).readings.get(reading::HOLDS).is_some_and(|holds| holds == reading::yes_or_no(true))
}

/// Always passes. The caller that probes all hosts counts how many hold the address.
pub fn address(address: IpAddr) -> ProbeResult {
    match nix::ifaddrs::getifaddrs() {
        Ok(mut interfaces) => {
            let here = interfaces.find(|i| {
                let Some(found) = i.address.as_ref() else { return false };
                let v4 = found.as_sockaddr_in().map(|a| IpAddr::V4(a.ip()));
                let v6 = found.as_sockaddr_in6().map(|a| IpAddr::V6(a.ip()));
                v4.or(v6) == Some(address)
            });
            let seen = ProbeResult::good().reading(reading::HOLDS, reading::yes_or_no(here.is_some()));
            let seen = seen.reading(reading::ADDRESS, address);
            match here {
                Some(interface) => seen.reading("interface", interface.interface_name),
                None => seen,
            }
        }
        Err(error) => ProbeResult {
            ok: true,
            note: Some(Note::new("addresses-unknown").with("error", error)),
            ..ProbeResult::default()
        },
    }
}

/// Virtual IPs are put on the interface that had the host's own address when they were configured. Installers move that
/// address to a bridge (CP-3).
pub fn interface(own: IpAddr, named_in: &Path) -> ProbeResult {
    let Some((interface, text)) = interface_of(own).zip(std::fs::read_to_string(named_in).ok()) else {
        return ProbeResult::good();
    };
    let named = text.split(|c: char| c.is_whitespace() || c == '"').any(|word| word == interface);
    let moved = || Note::new("interface-moved").with("address", own).with("interface", &interface);
    ProbeResult { note: (!named).then(moved), ..ProbeResult::good() }
}

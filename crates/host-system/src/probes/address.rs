//! Queries the kernel for whether this host holds an address.

use std::net::IpAddr;
use std::path::Path;

use net::probes::ProbeResult;
use nix::net::if_::if_indextoname;
use wire::{Note, reading};

use crate::addresses::interface_of;
use crate::netlink;

/// False if the kernel cannot be queried.
pub fn has_address(held: IpAddr) -> bool {
    probe_address(held).readings.get(reading::HOLDS).is_some_and(|holds| holds == reading::yes_or_no(true))
}

/// Reports whether this host holds the address, and always passes. The caller that probes all hosts counts how many
/// hold the address.
pub fn probe_address(address: IpAddr) -> ProbeResult {
    // Not getifaddrs(3): it also lists every link, of which a Kubernetes node has hundreds.
    match netlink::addresses() {
        Ok(addresses) => {
            let wanted = netlink::Address::new(address, 0, 0).bytes;
            let holder = addresses.into_iter().find(|(found, _)| found.bytes == wanted);
            let seen = ProbeResult::passed().with_reading(reading::HOLDS, reading::yes_or_no(holder.is_some()));
            let seen = seen.with_reading(reading::ADDRESS, address);
            match holder.and_then(|(found, _)| if_indextoname(found.interface).ok()) {
                Some(interface) => seen.with_reading("interface", interface.to_string_lossy()),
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

/// Warns if the host's address has moved to an interface that `config_file` does not mention. Virtual IPs use the
/// interface that had that address when they were configured, and installers may move it to a bridge.
pub fn probe_interface(own: IpAddr, config_file: &Path) -> ProbeResult {
    let Some((interface, text)) = interface_of(own).zip(std::fs::read_to_string(config_file).ok()) else {
        return ProbeResult::passed();
    };
    let is_configured = text.split(|c: char| c.is_whitespace() || c == '"').any(|word| word == interface);
    let moved = || Note::new("interface-moved").with("address", own).with("interface", &interface);
    ProbeResult { note: (!is_configured).then(moved), ..ProbeResult::passed() }
}

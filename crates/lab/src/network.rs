//! The lab's bridges and network interfaces.

use std::fs;
use std::net::Ipv4Addr;
use std::path::Path;

use ipnet::Ipv4Net;

use crate::command::run;
use crate::names::Names;
use crate::{Result, containment};

/// Creates the bridge with this machine's address (`operator`), and stores the lab's directory in the bridge's alias.
pub fn create_bridge(names: &Names, network: usize, subnet: Ipv4Net, operator: Ipv4Addr, owner: &Path) -> Result<()> {
    let bridge = names.bridge_of(network);
    let [_, _, third, fourth] = operator.octets();
    let tag = u16::from_str_radix(names.bridge().trim_start_matches(crate::names::PREFIX), 16).unwrap_or_default();
    // Without a fixed MAC address, a bridge takes the lowest one of its ports, which would change with each host.
    let mac = format!("02:51:{:02x}:{:02x}:{third:02x}:{fourth:02x}", tag >> 8, tag & 0xff);
    let prefix = subnet.prefix_len();
    // VRRP and other multicast must reach hosts that never sent an IGMP report.
    let script = format!(
        "link add name {bridge} address {mac} type bridge stp_state 0 forward_delay 0 mcast_snooping 0\n\
         link set dev {bridge} alias {}\n\
         address add {operator}/{prefix} broadcast + dev {bridge}\n\
         link set dev {bridge} up\n",
        owner.display()
    );
    containment::confine(subnet)?;
    run("creating the lab's bridge", "ip", &["-batch", "-"], script.as_bytes())?;
    containment::disable_forwarding(&bridge)
}

/// Creates the TAP device of an emulated host and attaches it to the bridge, before the host starts. For a container,
/// systemd-nspawn creates the interface.
pub fn create_tap(names: &Names, index: usize, network: usize) -> Result<()> {
    let (link, bridge) = (names.host_interface(index, network), names.bridge_of(network));
    remove_link(&link)?;
    let script = format!("tuntap add dev {link} mode tap\nlink set dev {link} master {bridge} up\n");
    run("creating a network interface", "ip", &["-batch", "-"], script.as_bytes())?;
    Ok(())
}

/// Sets a container's veth interface up or down. Succeeds if the host is dead and has no interface.
pub fn set_carrier(interface: &str, carrier: bool) -> Result<()> {
    let result =
        run("switching a cable", "ip", &["link", "set", "dev", interface, if carrier { "up" } else { "down" }], &[]);
    if Path::new("/sys/class/net").join(interface).exists() { result.map(drop) } else { Ok(()) }
}

/// The state directory of the lab that owns a bridge, from the bridge's alias.
pub fn owner(bridge: &str) -> Option<String> {
    let alias = fs::read_to_string(format!("/sys/class/net/{bridge}/ifalias")).ok()?;
    Some(alias.trim().to_owned()).filter(|a| !a.is_empty())
}

/// All interfaces of this machine.
pub fn interfaces() -> Vec<String> {
    let Ok(entries) = fs::read_dir("/sys/class/net") else { return Vec::new() };
    entries.flatten().filter_map(|e| e.file_name().into_string().ok()).collect()
}

/// Removes the lab's bridges and remaining interfaces, if any.
pub fn remove(names: &Names) -> Result<()> {
    let bridge = names.bridge();
    interfaces().iter().filter(|i| names.owns_interface(i) || **i == bridge).try_for_each(|i| remove_link(i))
}

/// Removes an interface if it exists. The kernel removes a dead host's interface asynchronously, and until then its
/// name is taken.
pub fn remove_link(interface: &str) -> Result<()> {
    let link_exists = || Path::new("/sys/class/net").join(interface).exists();
    if !link_exists() {
        return Ok(());
    }
    let removed = run("removing a network interface", "ip", &["link", "delete", "dev", interface], &[]);
    if link_exists() { removed.map(drop) } else { Ok(()) }
}

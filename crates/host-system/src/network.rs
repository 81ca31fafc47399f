//! Inspects this host's network: TCP connections, the owner of an address on the segment, and active VRRP routers.

use std::collections::BTreeSet;
use std::net::{IpAddr, Ipv4Addr, SocketAddr, UdpSocket};
use std::time::{Duration, Instant};
use std::{fs, io, thread};

use rustix::io::Errno;
use rustix::net::{Shutdown, shutdown};
use rustix::process::{Pid, PidfdFlags, PidfdGetfdFlags, pidfd_getfd, pidfd_open};

use crate::sockets::{ESTABLISHED, LISTEN, Socket, sockets, sockets_on_port};
use crate::{Error, command, procfs};

/// How long VRRP advertisements are listened for: a little more than the usual interval of one second.
const VRRP_LISTEN_TIME: Duration = Duration::from_millis(1100);

/// Whether anything on this host accepts connections to a TCP port.
pub fn is_listening(port: u16) -> bool {
    !sockets_on_port(LISTEN, port).is_empty()
}

/// Whether one of these local TCP ports has an established connection.
pub fn has_connections(ports: &[u16]) -> bool {
    ports.iter().any(|port| !sockets_on_port(ESTABLISHED, *port).is_empty())
}

pub struct ArpEntry {
    pub address: IpAddr,
    /// `None` while the address is unresolved.
    pub mac: Option<String>,
}

pub fn arp_table() -> Vec<ArpEntry> {
    parse_arp_table(&fs::read_to_string("/proc/net/arp").unwrap_or_default())
}

// The `procfs` crate rejects the whole table if one device has no hardware address, and omits those of InfiniBand.
fn parse_arp_table(table: &str) -> Vec<ArpEntry> {
    let entry = |line: &str| {
        let [address, _, flags, mac, ..] = line.split_whitespace().collect::<Vec<_>>()[..] else { return None };
        Some(ArpEntry { address: address.parse().ok()?, mac: (flags != "0x0").then(|| mac.to_owned()) })
    };
    table.lines().filter_map(entry).collect()
}

/// The hardware address that answers for an address on this host's segment, if any does.
///
/// A datagram to the discard port triggers an ARP request, and the reply appears in the neighbour table.
pub fn resolve_mac(address: IpAddr) -> Option<String> {
    // A cached entry from a previous owner of the address must not count as a reply.
    let _ = command::run("ip", &["neighbour", "flush", "to", &address.to_string()], command::DEFAULT_TIMEOUT);
    let socket = UdpSocket::bind(("0.0.0.0", 0)).ok()?;
    let deadline = Instant::now() + Duration::from_millis(1200);
    while Instant::now() < deadline {
        let _ = socket.send_to(&[], SocketAddr::new(address, 9));
        thread::sleep(Duration::from_millis(100));
        if let Some(mac) = arp_table().into_iter().find(|entry| entry.address == address).and_then(|entry| entry.mac) {
            return Some(mac);
        }
    }
    None
}

/// Closes the connections to a local address, so that their peers are notified.
pub fn close_connections_to(address: IpAddr) -> Result<(), Error> {
    close_if_possible(&["src", &address.to_string()], |socket| socket.local.ip() == address)
}

/// Closes the connections from another host to a local port.
pub fn close_connections_from(peer: IpAddr, port: u16) -> Result<(), Error> {
    let address = if peer.is_ipv6() { format!("[{peer}]") } else { peer.to_string() };
    let filter = ["dst", &address, "sport", "=", &format!(":{port}")];
    close_if_possible(&filter, |socket| socket.peer.ip() == peer && socket.local.port() == port)
}

/// Only logs a warning on a kernel that cannot close the connections, because the peers also recover by a timeout.
fn close_if_possible(filter: &[&str], matches: impl Fn(&Socket) -> bool) -> Result<(), Error> {
    if let Err(error) = close_connections(filter, matches)? {
        tracing::warn!(%error, ?filter, "this kernel cannot close another process's connections");
    }
    Ok(())
}

/// Closes the connections that an `ss` filter and the equivalent predicate select.
///
/// Without `CONFIG_INET_DIAG_DESTROY`, `ss` reports success and closes nothing. The inner error is that of the fallback.
pub fn close_connections(filter: &[&str], matches: impl Fn(&Socket) -> bool) -> Result<io::Result<()>, Error> {
    let before: BTreeSet<_> = sockets(ESTABLISHED).into_iter().filter(matches).map(|socket| socket.inode).collect();
    command::run_checked(
        "ss",
        &[&["--kill", "--tcp", "--numeric", "state", "connected"], filter].concat(),
        command::DEFAULT_TIMEOUT,
    )?;
    Ok(shut_down(procfs::pids()?, |socket| before.contains(&socket.inode)))
}

/// Shuts down the matching connections of these processes. Needs Linux 5.6 and `CAP_SYS_PTRACE`.
pub fn shut_down(processes: impl IntoIterator<Item = u32>, matches: impl Fn(&Socket) -> bool) -> io::Result<()> {
    shut_down_direction(processes, matches, Shutdown::Both)
}

/// Like [`shut_down`], but only for reading: a server can still reply to a request that it has received.
pub fn shut_down_reads(processes: impl IntoIterator<Item = u32>, matches: impl Fn(&Socket) -> bool) -> io::Result<()> {
    shut_down_direction(processes, matches, Shutdown::Read)
}

fn shut_down_direction(
    processes: impl IntoIterator<Item = u32>,
    matches: impl Fn(&Socket) -> bool,
    direction: Shutdown,
) -> io::Result<()> {
    let inodes: BTreeSet<_> = sockets(ESTABLISHED).into_iter().filter(matches).map(|socket| socket.inode).collect();
    if inodes.is_empty() {
        return Ok(());
    }
    for pid in processes {
        let Some(process) = Pid::from_raw(pid.cast_signed()) else { continue };
        for (fd, _) in procfs::open_sockets(pid).filter(|(_, inode)| inodes.contains(inode)) {
            let socket =
                pidfd_open(process, PidfdFlags::empty()).and_then(|it| pidfd_getfd(it, fd, PidfdGetfdFlags::empty()));
            match socket.and_then(|socket| shutdown(socket, direction)) {
                // The connection or its process has already gone.
                Err(Errno::BADF | Errno::NOTCONN | Errno::SRCH) => {}
                result => result?,
            }
        }
    }
    Ok(())
}

/// The VRRP router IDs (VRIDs) in advertisements, multicast or addressed to this host. The group is joined on the
/// interface with `local_address`, or else on that of the default route.
pub fn listen_for_vrids(local_address: Option<IpAddr>) -> Option<Vec<u8>> {
    use rustix::net::{AddressFamily, Protocol, SocketType, recv, socket, sockopt};
    const VRRP: u32 = 112;
    let protocol = Protocol::from_raw(std::num::NonZeroU32::new(VRRP)?);
    let raw = socket(AddressFamily::INET, SocketType::RAW, Some(protocol)).ok()?;
    let group = Ipv4Addr::new(224, 0, 0, 18);
    let interface = if let Some(IpAddr::V4(address)) = local_address { address } else { Ipv4Addr::UNSPECIFIED };
    let _ = sockopt::set_ip_add_membership(&raw, &group, &interface);
    sockopt::set_socket_timeout(&raw, sockopt::Timeout::Recv, Some(Duration::from_millis(100))).ok()?;
    let deadline = Instant::now() + VRRP_LISTEN_TIME;
    let mut ids = Vec::new();
    let mut packet = [0u8; 256];
    while Instant::now() < deadline {
        let Ok((length, _)) = recv(&raw, &mut packet[..], rustix::net::RecvFlags::empty()) else { continue };
        // The IP header's length is in words of four bytes; VRRP's second byte is the router identifier.
        let header = usize::from(packet[0] & 0x0f) * 4;
        if let Some(vrid) = packet.get(..length).and_then(|p| p.get(header + 1)) {
            ids.push(*vrid);
        }
    }
    ids.sort_unstable();
    ids.dedup();
    Some(ids)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_unresolved_arp_entry_has_no_mac_address() {
        let table = "\
IP address       HW type     Flags       HW address            Mask     Device
10.0.0.12        0x1         0x2         02:00:00:00:00:12     *        eth0
10.0.0.13        0x1         0x0         00:00:00:00:00:00     *        eth0";
        let entries: Vec<_> = parse_arp_table(table).into_iter().map(|entry| (entry.address, entry.mac)).collect();
        let resolved = (IpAddr::from([10, 0, 0, 12]), Some("02:00:00:00:00:12".to_owned()));
        assert_eq!(entries, [resolved, (IpAddr::from([10, 0, 0, 13]), None)]);
    }
}

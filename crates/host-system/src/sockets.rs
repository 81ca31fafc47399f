//! Lists this host's TCP sockets.
//!
//! The kernel filters them through sock_diag(7). `/proc/net/tcp` formats every socket, including those in TIME_WAIT,
//! so it is only the fallback for a kernel or a sandbox without sock_diag.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::sync::atomic::{AtomicBool, Ordering};
use std::{fs, io};

use nix::sys::socket::SockProtocol;

use crate::netlink::{self, AF_INET, AF_INET6};

/// From `linux/sock_diag.h` and `linux/in.h`.
const SOCK_DIAG_BY_FAMILY: u16 = 20;
const IPPROTO_TCP: u8 = 6;
/// The sizes of `inet_diag_req_v2` and `inet_diag_msg`.
const REQUEST_BYTES: usize = 56;
const REPLY_BYTES: usize = 72;

/// The kernel's number of a TCP state.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct TcpState(u8);

pub const ESTABLISHED: TcpState = TcpState(1);
pub const LISTEN: TcpState = TcpState(10);

#[derive(Debug, PartialEq, Eq)]
pub struct Socket {
    pub local: SocketAddr,
    pub peer: SocketAddr,
    pub inode: String,
    /// Consecutive retransmissions or keepalive probes without a reply.
    pub unanswered: u32,
}

/// This host's TCP sockets in a state.
pub fn sockets(state: TcpState) -> Vec<Socket> {
    list(state, None)
}

/// Like [`sockets`], for one local port.
pub fn sockets_on_port(state: TcpState, port: u16) -> Vec<Socket> {
    list(state, Some(port))
}

fn list(state: TcpState, port: Option<u16>) -> Vec<Socket> {
    // Without the kernel module, each query would start modprobe.
    static IS_UNSUPPORTED: AtomicBool = AtomicBool::new(false);
    let of_family = |family| {
        if !IS_UNSUPPORTED.load(Ordering::Relaxed) {
            match query_kernel(family, state, port) {
                Ok(sockets) => return sockets,
                Err(error) => IS_UNSUPPORTED.store(error.kind() == io::ErrorKind::NotFound, Ordering::Relaxed),
            }
        }
        read_proc(family, state)
    };
    let sockets = [AF_INET, AF_INET6].into_iter().flat_map(of_family);
    sockets.filter(|socket| port.is_none_or(|port| socket.local.port() == port)).collect()
}

fn query_kernel(family: u8, state: TcpState, port: Option<u16>) -> io::Result<Vec<Socket>> {
    netlink::dump(SockProtocol::NetlinkSockDiag, SOCK_DIAG_BY_FAMILY, &request(family, state, port), parse_reply)
}

/// Requests no extension. For `tcp_info`, the kernel would wait for each socket's lock, which a process can hold while
/// its disk hangs.
fn request(family: u8, state: TcpState, port: Option<u16>) -> Vec<u8> {
    let (states, port) = ((1_u32 << state.0).to_ne_bytes(), port.unwrap_or(0).to_be_bytes());
    let mut request = [&[family, IPPROTO_TCP, 0, 0][..], &states, &port].concat();
    request.resize(REQUEST_BYTES, 0);
    request
}

fn parse_reply(message: &[u8]) -> Option<Socket> {
    let reply = message.first_chunk::<REPLY_BYTES>()?;
    let address = |port_at: usize, address_at: usize| {
        let bytes = reply.get(address_at..)?;
        let address = match reply[0] {
            AF_INET => IpAddr::from(*bytes.first_chunk::<4>()?),
            _ => IpAddr::from(*bytes.first_chunk::<16>()?).to_canonical(),
        };
        Some(SocketAddr::new(address, u16::from_be_bytes(*reply.get(port_at..)?.first_chunk()?)))
    };
    Some(Socket {
        local: address(4, 8)?,
        peer: address(6, 24)?,
        inode: u32::from_ne_bytes(*reply.last_chunk()?).to_string(),
        // `idiag_retrans` counts retransmissions or probes, depending on the running timer.
        unanswered: reply[3].into(),
    })
}

fn read_proc(family: u8, state: TcpState) -> Vec<Socket> {
    let v6 = family == AF_INET6;
    let table = fs::read_to_string(if v6 { "/proc/net/tcp6" } else { "/proc/net/tcp" });
    parse_table(&table.unwrap_or_default(), state, v6)
}

// The `procfs` crate omits the counters of retransmissions and probes.
fn parse_table(table: &str, state: TcpState, v6: bool) -> Vec<Socket> {
    let socket = |line: &str| {
        let fields: Vec<_> = line.split_whitespace().collect();
        let [_, local, peer, its_state, _, _, retransmits, _, probes, inode, ..] = fields[..] else { return None };
        (u8::from_str_radix(its_state, 16) == Ok(state.0)).then_some(())?;
        let unanswered = u32::from_str_radix(retransmits, 16).ok()?.max(probes.parse().ok()?);
        Some(Socket {
            local: socket_address(local, v6)?,
            peer: socket_address(peer, v6)?,
            inode: inode.to_owned(),
            unanswered,
        })
    };
    table.lines().filter_map(socket).collect()
}

fn socket_address(text: &str, v6: bool) -> Option<SocketAddr> {
    let (address, port) = text.split_once(':')?;
    let port = u16::from_str_radix(port, 16).ok()?;
    if !v6 {
        return Some(SocketAddr::new(Ipv4Addr::from(u32::from_str_radix(address, 16).ok()?.swap_bytes()).into(), port));
    }
    let mut bytes = [0u8; 16];
    for (word, chunk) in bytes.chunks_mut(4).enumerate() {
        let value = u32::from_str_radix(address.get(word * 8..word * 8 + 8)?, 16).ok()?;
        chunk.copy_from_slice(&value.to_le_bytes());
    }
    Some(SocketAddr::new(Ipv6Addr::from(bytes).to_canonical(), port))
}

#[cfg(test)]
mod tests {
    use std::net::{TcpListener, TcpStream};

    use super::*;

    #[test]
    fn a_connection_and_its_listener_are_listed() {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let address = listener.local_addr().unwrap();
        let client = TcpStream::connect(address).unwrap();
        let _server = listener.accept().unwrap();

        let listening = sockets_on_port(LISTEN, address.port());
        assert!(listening.iter().any(|socket| socket.local == address), "{listening:?}");
        let is_accepted = |socket: &Socket| (socket.local, socket.peer) == (address, client.local_addr().unwrap());
        let accepted = sockets_on_port(ESTABLISHED, address.port()).into_iter().find(is_accepted).unwrap();
        let mut own = crate::procfs::open_sockets(std::process::id());
        assert!(own.any(|(_, inode)| inode == accepted.inode));
        assert!(sockets(ESTABLISHED).iter().any(|socket| socket.peer == address));
    }

    #[test]
    fn a_reply_is_parsed_with_its_ipv4_mapped_address() {
        let mapped = Ipv4Addr::new(10, 0, 0, 1).to_ipv6_mapped().octets();
        let peer: Ipv6Addr = "fd00::2".parse().unwrap();
        let mut reply = [&[AF_INET6, 1, 1, 5, 0x0c, 0xea, 0xa0, 0x01][..], &mapped, &peer.octets()].concat();
        reply.resize(REPLY_BYTES - 4, 0);
        reply.extend(77_u32.to_ne_bytes());
        let expected = Socket {
            local: "10.0.0.1:3306".parse().unwrap(),
            peer: "[fd00::2]:40961".parse().unwrap(),
            inode: "77".to_owned(),
            unanswered: 5,
        };
        assert_eq!(parse_reply(&reply), Some(expected));
        assert_eq!(parse_reply(&reply[..REPLY_BYTES - 1]), None);
    }

    /// Otherwise an unsupported request would look like a host without sockets.
    #[test]
    fn a_rejected_query_is_an_error() {
        assert!(query_kernel(u8::MAX, LISTEN, None).is_err());
        // An unknown protocol fails after the dump has started, as a missing `tcp_diag` module does.
        let mut unknown = request(AF_INET, LISTEN, None);
        unknown[1] = 253;
        assert!(netlink::dump(SockProtocol::NetlinkSockDiag, SOCK_DIAG_BY_FAMILY, &unknown, parse_reply).is_err());
    }

    #[test]
    fn a_request_selects_a_state_and_a_port_without_extensions() {
        let expected = [&[AF_INET, 6, 0, 0][..], &0x400_u32.to_ne_bytes(), &[0x0c, 0xea], &[0; 46]].concat();
        assert_eq!(request(AF_INET, LISTEN, Some(3306)), expected);
    }

    #[test]
    fn the_proc_table_is_filtered_by_state() {
        let table = "  sl  local_address rem_address   st\n \
                     0: 0B00580A:1F90 00000000:0000 0A 0:0 0:0 0 0 0 1\n \
                     1: 0B00580A:A000 0C00580A:1F90 01 0:0 0:0 0 0 0 2\n \
                     2: 0B00580A:1F91 0C00580A:A001 01 0:0 0:0 0 0 0 3\n";
        let ports = |state| Vec::from_iter(parse_table(table, state, false).iter().map(|socket| socket.local.port()));
        assert_eq!((ports(LISTEN), ports(ESTABLISHED)), (vec![8080], vec![40960, 8081]));
    }

    #[test]
    fn proc_net_addresses_are_parsed() {
        assert_eq!(socket_address("0100007F:0CEA", false), Some(SocketAddr::new(Ipv4Addr::LOCALHOST.into(), 3306)));
        assert_eq!(
            socket_address("00000000000000000000000001000000:0050", true),
            Some(SocketAddr::new(Ipv6Addr::LOCALHOST.into(), 80))
        );
        assert_eq!(socket_address("rubbish", false), None);
    }
}

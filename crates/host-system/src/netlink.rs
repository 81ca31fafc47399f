//! Netlink requests that replace `nft` and `ip`: changes to nftables sets, and addresses with lifetimes.
//!
//! Each start of those programs costs milliseconds of CPU time, and would be needed several times a second on a primary
//! and in every step of a failover. The format is the kernel's public one (rtnetlink(7); libnftnl's `set_elem.c` for
//! the sets).

use std::io;
use std::net::IpAddr;
use std::os::fd::{AsFd, AsRawFd};
use std::time::Duration;

use nix::sys::socket::{AddressFamily, MsgFlags, SockFlag, SockProtocol, SockType, recv, send, socket};

/// From `linux/netlink.h`.
const REQUEST: u16 = 0x001;
const ACK: u16 = 0x004;
const REPLACE: u16 = 0x100;
const CREATE: u16 = 0x400;
const NESTED: u16 = 0x8000;
const DUMP: u16 = 0x300;
const ERROR: u16 = 2;
const DONE: u16 = 3;
/// From `linux/netfilter/nfnetlink.h`: the messages between these two form one transaction.
const BATCH_BEGIN: u16 = 16;
const BATCH_END: u16 = 17;
const SUBSYS_NFTABLES: u16 = 10;
/// From `linux/netfilter/nf_tables.h`, combined with the subsystem ID.
const NEW_ELEMENT: u16 = (SUBSYS_NFTABLES << 8) | 12;
const DELETE_ELEMENT: u16 = (SUBSYS_NFTABLES << 8) | 14;
const INET: u8 = 1;
/// From `linux/rtnetlink.h`.
const NEW_ADDRESS: u16 = 20;
const DELETE_ADDRESS: u16 = 21;
const GET_ADDRESS: u16 = 22;

/// `IFA_F_NODAD` in `linux/if_addr.h`: skips duplicate address detection.
const NO_DAD: u8 = 0x02;
/// `IFA_F_PERMANENT`: the address has no lifetime.
const PERMANENT: u8 = 0x80;
/// `IFA_F_NOPREFIXROUTE`: no route to the address's network is added.
const NO_ROUTE: u32 = 0x200;

/// A change to an nftables set, such as the one that opens a database's client port.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SetChange<'s> {
    /// Adds an element, which expires after `life` if that is given. An existing element keeps its expiry time.
    Add {
        set: &'s str,
        key: Vec<u8>,
        life: Option<Duration>,
    },
    /// Deletes an existing element.
    Delete {
        set: &'s str,
        key: Vec<u8>,
    },
    Flush {
        set: &'s str,
    },
}

/// Applies the changes atomically, in one transaction.
pub fn change_sets(table: &str, changes: &[SetChange<'_>]) -> io::Result<()> {
    send_and_confirm(
        SockProtocol::NetlinkNetFilter,
        &transaction(table, changes),
        u32::try_from(changes.len()).unwrap_or(0),
    )
}

/// An address of an interface.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Address {
    /// In network byte order.
    pub bytes: Vec<u8>,
    pub prefix: u8,
    /// The interface index.
    pub interface: u32,
}

/// Adds an address to an interface, or renews it, with a lifetime of `seconds`.
pub(super) fn add_address(address: &Address, seconds: u32) -> io::Result<()> {
    send_and_confirm(SockProtocol::NetlinkRoute, &add_address_message(address, seconds), 1)
}

pub(crate) fn remove_address(address: &Address) -> io::Result<()> {
    let mut message = Message::new(DELETE_ADDRESS, REQUEST | ACK, 1, &address.header());
    message.attribute(LOCAL, &address.bytes);
    // This attribute makes the kernel match the prefix too: an interface can have one address with several prefixes.
    message.attribute(ADDRESS, &address.bytes);
    send_and_confirm(SockProtocol::NetlinkRoute, &message.finish(), 1)
}

/// The addresses of all interfaces, and whether each is permanent, which getifaddrs(3) does not report.
pub(crate) fn addresses() -> io::Result<Vec<(Address, bool)>> {
    dump(SockProtocol::NetlinkRoute, GET_ADDRESS, &[0; 8], parse_address)
}

/// Requests a list, and parses the payload of each message in it.
pub(crate) fn dump<T>(
    protocol: SockProtocol,
    kind: u16,
    header: &[u8],
    parse: fn(&[u8]) -> Option<T>,
) -> io::Result<Vec<T>> {
    let socket = socket(AddressFamily::Netlink, SockType::Raw, SockFlag::SOCK_CLOEXEC, protocol)?;
    send(socket.as_raw_fd(), &Message::new(kind, REQUEST | DUMP, 1, header).finish(), MsgFlags::empty())?;
    let (mut found, mut buffer) = (Vec::new(), vec![0; 32 << 10]);
    loop {
        let received = recv(socket.as_raw_fd(), &mut buffer, MsgFlags::MSG_DONTWAIT)?;
        let mut bytes = buffer.get(..received).unwrap_or_default();
        while let [a, b, c, d, low, high, ..] = *bytes {
            let length = usize::try_from(u32::from_ne_bytes([a, b, c, d])).unwrap_or(usize::MAX);
            let payload = bytes.get(HEADER_BYTES..length).unwrap_or_default();
            if matches!(u16::from_ne_bytes([low, high]), DONE | ERROR) {
                // Both begin with a negative errno. A dump that fails after it has started reports that in DONE.
                let errno = payload.first_chunk().map_or(0, |errno| i32::from_ne_bytes(*errno));
                return if errno < 0 { Err(io::Error::from_raw_os_error(errno.saturating_neg())) } else { Ok(found) };
            }
            found.extend(parse(payload));
            bytes = bytes.get(padded(length).max(HEADER_BYTES)..).unwrap_or_default();
        }
    }
}

fn parse_address(message: &[u8]) -> Option<(Address, bool)> {
    let (&[_, prefix, flags, _, a, b, c, d], mut attributes) = message.split_first_chunk::<8>()?;
    let mut bytes = None;
    while let [l0, l1, k0, k1, ..] = *attributes {
        let (length, kind) = (usize::from(u16::from_ne_bytes([l0, l1])), u16::from_ne_bytes([k0, k1]));
        let value = attributes.get(4..length)?;
        // Where both are present, ADDRESS can be the peer's.
        if kind == LOCAL || (kind == ADDRESS && bytes.is_none()) {
            bytes = Some(value.to_vec());
        }
        attributes = attributes.get(padded(length)..).unwrap_or_default();
    }
    Some((Address { bytes: bytes?, prefix, interface: u32::from_ne_bytes([a, b, c, d]) }, flags & PERMANENT != 0))
}

fn transaction(table: &str, changes: &[SetChange<'_>]) -> Vec<u8> {
    // The family, a version, and the subsystem ID in network byte order.
    let frame = [0, 0, 0, u8::try_from(SUBSYS_NFTABLES).unwrap_or_default()];
    let mut all = Message::new(BATCH_BEGIN, REQUEST, 0, &frame).finish();
    for (sequence, change) in (1..).zip(changes) {
        let (kind, flags, set) = match change {
            SetChange::Add { set, .. } => (NEW_ELEMENT, CREATE, set),
            SetChange::Delete { set, .. } | SetChange::Flush { set } => (DELETE_ELEMENT, 0, set),
        };
        let mut message = Message::new(kind, REQUEST | ACK | flags, sequence, &[INET, 0, 0, 0]);
        message.attribute(1, &nul_terminated(table));
        message.attribute(2, &nul_terminated(set));
        if let SetChange::Add { key, .. } | SetChange::Delete { key, .. } = change {
            message.nested(3, |list| {
                list.nested(1, |element| {
                    element.nested(1, |data| data.attribute(1, key));
                    if let SetChange::Add { life: Some(life), .. } = change {
                        let millis = u64::try_from(life.as_millis()).unwrap_or(u64::MAX);
                        element.attribute(4, &millis.to_be_bytes());
                    }
                });
            });
        }
        all.extend(message.finish());
    }
    all.extend(Message::new(BATCH_END, REQUEST, 0, &frame).finish());
    all
}

/// From `linux/socket.h` and `linux/if_addr.h`.
pub(crate) const AF_INET: u8 = 2;
pub(crate) const AF_INET6: u8 = 10;
const ADDRESS: u16 = 1;
const LOCAL: u16 = 2;
const CACHE_INFO: u16 = 6;
const FLAGS: u16 = 8;

impl Address {
    pub(crate) fn new(address: IpAddr, prefix: u8, interface: u32) -> Self {
        let bytes = match address {
            IpAddr::V4(address) => address.octets().to_vec(),
            IpAddr::V6(address) => address.octets().to_vec(),
        };
        Self { bytes, prefix, interface }
    }

    fn header(&self) -> [u8; 8] {
        // Another host may have just held the address, so IPv6 skips duplicate address detection. IPv4 has none.
        let (family, flags) = if self.bytes.len() == 4 { (AF_INET, 0) } else { (AF_INET6, NO_DAD) };
        let [a, b, c, d] = self.interface.to_ne_bytes();
        // Scope 0 is global.
        [family, self.prefix, flags, 0, a, b, c, d]
    }
}

fn add_address_message(address: &Address, seconds: u32) -> Vec<u8> {
    let header @ [_, _, flags, ..] = address.header();
    let mut message = Message::new(NEW_ADDRESS, REQUEST | ACK | CREATE | REPLACE, 1, &header);
    message.attribute(LOCAL, &address.bytes);
    message.attribute(ADDRESS, &address.bytes);
    // The preferred and the valid lifetime. The kernel sets the two timestamps.
    message.attribute(CACHE_INFO, &[seconds, seconds, 0, 0].map(u32::to_ne_bytes).concat());
    // A prefix route would break connectivity when the host's address moves to a bridge and this one stays behind.
    message.attribute(FLAGS, &(u32::from(flags) | NO_ROUTE).to_ne_bytes());
    message.finish()
}

/// Sends messages, and checks that the kernel acknowledged the last one, and therefore all of them.
fn send_and_confirm(protocol: SockProtocol, messages: &[u8], last_sequence: u32) -> io::Result<()> {
    let socket = socket(AddressFamily::Netlink, SockType::Raw, SockFlag::SOCK_CLOEXEC, protocol)?;
    let socket = socket.as_fd().as_raw_fd();
    send(socket, messages, MsgFlags::empty())?;
    let mut buffer = [0; 8192];
    // The replies are already queued when `send` returns.
    while let Ok(length) = recv(socket, &mut buffer, MsgFlags::MSG_DONTWAIT) {
        for (sequence, errno) in parse_acks(buffer.get(..length).unwrap_or_default()) {
            if errno != 0 {
                return Err(io::Error::from_raw_os_error(errno));
            }
            if sequence == last_sequence {
                return Ok(());
            }
        }
    }
    Err(io::Error::new(io::ErrorKind::InvalidData, "the kernel did not acknowledge the netlink request"))
}

/// The sequence number and errno of each acknowledgement; 0 means success.
fn parse_acks(mut bytes: &[u8]) -> Vec<(u32, i32)> {
    let mut found = vec![];
    let word = |bytes: &[u8], at: usize| Some(u32::from_ne_bytes(bytes.get(at..at + 4)?.try_into().ok()?));
    while let (Some(length), Some(kind), Some(sequence)) = (word(bytes, 0), word(bytes, 4), word(bytes, 8)) {
        let [low, high, ..] = kind.to_ne_bytes();
        if u16::from_ne_bytes([low, high]) == ERROR {
            let errno = word(bytes, HEADER_BYTES).map_or(0, |e| i32::from_ne_bytes(e.to_ne_bytes()));
            found.push((sequence, errno.saturating_neg()));
        }
        let next = padded(usize::try_from(length).unwrap_or(usize::MAX)).max(HEADER_BYTES);
        bytes = bytes.get(next..).unwrap_or_default();
    }
    found
}

const HEADER_BYTES: usize = 16;

fn padded(length: usize) -> usize {
    length.saturating_add(3) & !3
}

fn nul_terminated(name: &str) -> Vec<u8> {
    [name.as_bytes(), &[0]].concat()
}

/// A message under construction, or a nested attribute of one.
struct Message(Vec<u8>);

impl Message {
    fn new(kind: u16, flags: u16, sequence: u32, header: &[u8]) -> Self {
        let (kind, flags) = (kind.to_ne_bytes(), flags.to_ne_bytes());
        // `finish` fills in the length, and the kernel fills in the sender.
        Self([&[0; 4][..], &kind, &flags, &sequence.to_ne_bytes(), &[0; 4], header].concat())
    }

    fn attribute(&mut self, kind: u16, value: &[u8]) {
        let length = u16::try_from(value.len() + 4).unwrap_or(u16::MAX);
        self.0.extend([length.to_ne_bytes(), kind.to_ne_bytes()].concat());
        self.0.extend(value);
        self.0.resize(padded(self.0.len()), 0);
    }

    fn nested(&mut self, kind: u16, fill: impl FnOnce(&mut Self)) {
        let mut inside = Self(vec![]);
        fill(&mut inside);
        self.attribute(kind | NESTED, &inside.0);
    }

    fn finish(mut self) -> Vec<u8> {
        let length = u32::try_from(self.0.len()).unwrap_or(u32::MAX).to_ne_bytes();
        self.0.iter_mut().zip(length).for_each(|(byte, new)| *byte = new);
        self.0
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Grouped in words of four bytes.
    fn hex(bytes: &[u8]) -> String {
        let word = |word: &[u8]| word.iter().map(|b| format!("{b:02x}")).collect::<String>();
        bytes.chunks(4).map(word).collect::<Vec<_>>().join(" ")
    }

    /// The bytes that `nft` sends, except that each change requests an ACK and an element's timeout follows its key.
    #[test]
    fn nftables_set_changes_are_encoded_as_one_transaction() {
        let life = Some(Duration::from_millis(3500));
        let key = || 3306_u16.to_be_bytes().to_vec();
        let changes = [
            SetChange::Add { set: "open", key: key(), life },
            SetChange::Delete { set: "open", key: key() },
            SetChange::Flush { set: "open" },
        ];
        let names = "06000100 74000000 09000200 6f70656e 00000000";
        assert_eq!(
            hex(&transaction("t", &changes)),
            [
                "14000000 10000100 00000000 00000000 0000000a",
                &format!("48000000 0c0a0504 01000000 00000000 01000000 {names} 20000380 1c000180"),
                "0c000180 06000100 0cea0000 0c000400 00000000 00000dac",
                &format!("3c000000 0e0a0500 02000000 00000000 01000000 {names} 14000380 10000180"),
                "0c000180 06000100 0cea0000",
                &format!("28000000 0e0a0500 03000000 00000000 01000000 {names}"),
                "14000000 11000100 00000000 00000000 0000000a",
            ]
            .join(" ")
        );
    }

    /// The expected bytes are those that `ip address replace` sends.
    #[test]
    fn an_address_request_carries_its_lifetime() {
        let ipv4 = Address { bytes: vec![10, 0, 0, 7], prefix: 24, interface: 2 };
        assert_eq!(
            hex(&add_address_message(&ipv4, 4)),
            "44000000 14000505 01000000 00000000 02180000 02000000 08000200 0a000007 08000100 0a000007 \
             14000600 04000000 04000000 00000000 00000000 08000800 00020000"
        );
        let ipv6 = Address { bytes: vec![0xfd; 16], prefix: 64, interface: 2 };
        assert!(
            hex(&add_address_message(&ipv6, 4))
                .starts_with("5c000000 14000505 01000000 00000000 0a400200 02000000 14000200")
        );
        assert!(hex(&add_address_message(&ipv6, 4)).ends_with("08000800 02020000"));
    }

    #[test]
    fn acknowledgements_are_parsed() {
        let ack = |sequence: u32, errno: i32| {
            let mut message = Message::new(ERROR, 0, sequence, &errno.to_ne_bytes());
            // The kernel echoes the request.
            message.attribute(1, &[0; 5]);
            message.finish()
        };
        assert_eq!(parse_acks(&[ack(1, 0), ack(2, -2)].concat()), [(1, 0), (2, 2)]);
        assert_eq!(parse_acks(&[0; 3]), []);
        assert_eq!(parse_acks(&[0; 40]), []);
    }

    /// The kernel rejects a request that is not permitted, or whose target does not exist.
    #[test]
    fn a_rejected_request_is_an_error() {
        let nonexistent = Address { bytes: vec![192, 0, 2, 1], prefix: 32, interface: 0x7fff_fff0 };
        assert!(remove_address(&nonexistent).is_err());
        assert!(change_sets("quorate_no_such_table", &[SetChange::Flush { set: "none" }]).is_err());
    }
}

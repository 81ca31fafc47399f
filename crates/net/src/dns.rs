//! Direct DNS queries, which bypass `/etc/hosts` and the system resolver.

use std::io::{self, Read, Write};
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, TcpStream, UdpSocket};
use std::sync::mpsc;
use std::time::Duration;

use simple_dns::rdata::RData;
use simple_dns::{CLASS, Name, Packet, PacketFlag, Question, TYPE};

pub const PORT: u16 = 53;
/// The maximum size of a UDP message without EDNS.
const MAX_UDP_BYTES: usize = 512;

/// Sends a query and returns the response.
type Exchange = fn(SocketAddr, &[u8], Duration) -> io::Result<Vec<u8>>;

/// Resolves a name to an address of the servers' family, with its TTL. Uses TCP, because a managed firewall allows UDP
/// only from the cluster's hosts.
pub fn resolve_address(servers: &[SocketAddr], name: &str, timeout: Duration) -> Option<(IpAddr, Duration)> {
    let kind = if servers.first()?.is_ipv4() { TYPE::A } else { TYPE::AAAA };
    query_all(servers, (name, kind), tcp, timeout, |data| match data {
        RData::A(a) => Some(Ipv4Addr::from(a.address).into()),
        RData::AAAA(aaaa) => Some(Ipv6Addr::from(aaaa.address).into()),
        _ => None,
    })
}

/// Whether any server returns an IPv4 address for the name over UDP.
pub fn resolves(servers: &[SocketAddr], name: &str, timeout: Duration) -> bool {
    query_all(servers, (name, TYPE::A), udp, timeout, |data| matches!(data, RData::A(_)).then_some(())).is_some()
}

/// Reverse lookup. Uses UDP, like the C library.
pub fn reverse_lookup(servers: &[SocketAddr], address: IpAddr, timeout: Duration) -> Option<String> {
    let pointer = |data: &RData<'_>| if let RData::PTR(name) = data { Some(name.0.to_string()) } else { None };
    query_all(servers, (&wire::registry::ptr_name(address), TYPE::PTR), udp, timeout, pointer).map(|(name, _)| name)
}

/// Queries all servers in parallel, so that an unreachable one adds no delay. Returns the first record that `read`
/// accepts.
fn query_all<T: Send + 'static>(
    servers: &[SocketAddr],
    (name, kind): (&str, TYPE),
    exchange: Exchange,
    timeout: Duration,
    read: fn(&RData<'_>) -> Option<T>,
) -> Option<(T, Duration)> {
    let mut question = Packet::new_query(rand::random());
    question.set_flags(PacketFlag::RECURSION_DESIRED);
    question.questions.push(Question::new(Name::new(name).ok()?, kind.into(), CLASS::IN.into(), false));
    let (id, question) = (question.id(), question.build_bytes_vec().ok()?);
    let (sender, answers) = mpsc::channel();
    for server in servers.iter().copied() {
        let (sender, question) = (sender.clone(), question.clone());
        std::thread::spawn(move || {
            let answer = exchange(server, &question, timeout).ok()?;
            let records = Packet::parse(&answer).ok().filter(|answer| answer.id() == id)?.answers;
            let found = records.iter().find_map(|it| Some((read(&it.rdata)?, Duration::from_secs(it.ttl.into()))))?;
            sender.send(found).ok()
        });
    }
    drop(sender);
    answers.recv_timeout(timeout).ok()
}

fn udp(server: SocketAddr, question: &[u8], timeout: Duration) -> io::Result<Vec<u8>> {
    let any: IpAddr = if server.is_ipv4() { Ipv4Addr::UNSPECIFIED.into() } else { Ipv6Addr::UNSPECIFIED.into() };
    let (socket, mut answer) = (UdpSocket::bind((any, 0))?, vec![0; MAX_UDP_BYTES]);
    socket.set_read_timeout(Some(timeout))?;
    socket.connect(server)?;
    socket.send(question)?;
    let length = socket.recv(&mut answer)?;
    answer.truncate(length);
    Ok(answer)
}

fn tcp(server: SocketAddr, question: &[u8], timeout: Duration) -> io::Result<Vec<u8>> {
    let mut stream = TcpStream::connect_timeout(&server, timeout)?;
    stream.set_read_timeout(Some(timeout))?;
    let mut length = u16::try_from(question.len()).map_err(io::Error::other)?.to_be_bytes();
    stream.write_all(&[&length, question].concat())?;
    stream.read_exact(&mut length)?;
    let mut answer = vec![0; u16::from_be_bytes(length).into()];
    stream.read_exact(&mut answer)?;
    Ok(answer)
}

#[cfg(test)]
mod tests {
    use simple_dns::ResourceRecord;
    use simple_dns::rdata::PTR;

    use super::*;

    const TIMEOUT: Duration = Duration::from_secs(20);

    /// Answers one query, with a name or with no record.
    fn server(name: Option<&'static str>, id: fn(u16) -> u16) -> SocketAddr {
        let socket = UdpSocket::bind("127.0.0.1:0").unwrap();
        let address = socket.local_addr().unwrap();
        std::thread::spawn(move || {
            let mut bytes = [0; MAX_UDP_BYTES];
            let (length, from) = socket.recv_from(&mut bytes).unwrap();
            let question = Packet::parse(&bytes[..length]).unwrap();
            let (query_name, mut answer) = (question.questions[0].qname.clone(), Packet::new_reply(id(question.id())));
            assert_eq!(query_name.to_string(), "11.0.88.10.in-addr.arpa");
            let pointer = name.map(|name| RData::PTR(PTR(Name::new(name).unwrap())));
            answer.answers.extend(pointer.map(|data| ResourceRecord::new(query_name, CLASS::IN, 5, data)));
            socket.send_to(&answer.build_bytes_vec().unwrap(), from).unwrap();
        });
        address
    }

    #[test]
    fn reverse_lookup_skips_unresponsive_servers_and_mismatched_query_ids() {
        let lookup = |servers: &[SocketAddr]| reverse_lookup(servers, [10, 88, 0, 11].into(), TIMEOUT);
        let unresponsive = UdpSocket::bind("127.0.0.1:0").unwrap();
        let servers =
            [unresponsive.local_addr().unwrap(), server(None, |id| id), server(Some("pair.example"), |id| id)];
        assert_eq!(lookup(&servers).as_deref(), Some("pair.example"));
        assert_eq!(lookup(&[server(None, |id| id), server(Some("of.another.question"), |id| !id)]), None);
        assert_eq!(lookup(&[]), None);
    }
}

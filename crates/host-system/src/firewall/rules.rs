//! What a packet filter does with a packet, as far as its rules tell.
//!
//! A rule may ask for what is not known here, such as a rate or a set that a program fills. Where that decides, the packet
//! counts as let in: a firewall is accused of nothing that it may not do.

use std::collections::BTreeMap;
use std::net::IpAddr;

use ipnet::IpNet;

use super::pods::{PodPacket, Side};

/// What arrives: the first packet of a connection, or a protocol's own.
#[derive(Clone, Copy, Debug)]
pub struct Packet {
    /// `None`: from somebody who is not known.
    pub source: Option<IpAddr>,
    /// The host itself sends it to itself.
    pub local: bool,
    pub v6: bool,
    pub protocol: u8,
    /// `None` for VRRP.
    pub port: Option<u16>,
    /// Set for pod traffic. Without a `source`, it comes from any address of the pod network.
    pub pod: Option<PodPacket>,
}

/// kube-proxy's chain. It accepts only established connections and those that it has marked for a Service.
const KUBE_FORWARD: &str = "KUBE-FORWARD";

pub const IP_IN_IP: u8 = 4;
pub const TCP: u8 = 6;
pub const UDP: u8 = 17;
pub const VRRP: u8 = 112;

/// Whether a rule is about the packet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Answer {
    Yes,
    No,
    Unknown,
}

impl From<bool> for Answer {
    fn from(yes: bool) -> Self {
        if yes { Self::Yes } else { Self::No }
    }
}

impl std::ops::Not for Answer {
    type Output = Self;

    fn not(self) -> Self {
        match self {
            Self::Yes => Self::No,
            Self::No => Self::Yes,
            Self::Unknown => Self::Unknown,
        }
    }
}

/// One condition of a rule.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Test {
    /// Whether it comes from these networks, or from outside of them; never of the other kind of address.
    Source {
        nets: Vec<IpNet>,
        not: bool,
    },
    /// Whether it goes to these ports, or to others; never of what has no port.
    Port {
        /// `None`: of any protocol.
        of: Option<u8>,
        ranges: Vec<(u16, u16)>,
        not: bool,
    },
    /// Numbers of IP protocols.
    Protocol(Vec<u8>),
    /// Names of interfaces; only the loopback interface tells something.
    Interface(Vec<String>),
    /// Names of outgoing interfaces, and IPv4 destinations. Both are known only for pod traffic.
    OutInterface(Vec<String>),
    Destination(Vec<IpNet>),
    /// Whether it holds of the first packet of a connection.
    State(bool),
    Family {
        v6: bool,
    },
    /// Something that is not known, of this protocol alone.
    UnknownOf(u8),
    /// Whatever else.
    Unknown,
    Not(Box<Test>),
}

impl Test {
    fn networks(&self) -> &[IpNet] {
        match self {
            Self::Source { nets, .. } => nets,
            Self::Not(test) => test.networks(),
            _ => &[],
        }
    }

    fn of(&self, packet: &Packet) -> Answer {
        if let Some(pod) = &packet.pod {
            match self {
                Self::Source { nets, not }
                    if packet.source.is_none() && nets.iter().all(|net| net.addr().is_ipv4()) =>
                {
                    return if *not { !pod.is_within(nets) } else { pod.is_within(nets) };
                }
                Self::Destination(nets) if pod.is_forwarded() => return pod.is_within(nets),
                Self::Interface(names) => return pod.uses_interface(Side::In, names),
                Self::OutInterface(names) => return pod.uses_interface(Side::Out, names),
                _ => {}
            }
        }
        match self {
            Self::Source { nets, .. } if nets.iter().any(|net| net.addr().is_ipv6() != packet.v6) => Answer::No,
            Self::Source { nets, not } => match packet.source {
                Some(source) => (nets.iter().any(|net| net.contains(&source)) != *not).into(),
                None if nets.iter().any(|net| net.prefix_len() == 0) => (!not).into(),
                None => Answer::Unknown,
            },
            Self::Port { of: Some(protocol), .. } if *protocol != packet.protocol => Answer::No,
            Self::Port { ranges, not, .. } => {
                let among = |port| ranges.iter().any(|(from, to)| (*from..=*to).contains(&port));
                packet.port.is_some_and(|port| among(port) != *not).into()
            }
            Self::Protocol(numbers) => numbers.contains(&packet.protocol).into(),
            Self::Interface(names) => match (names.iter().any(|n| n == "lo"), names.len()) {
                (true, 1) => packet.local.into(),
                (true, _) if packet.local => Answer::Yes,
                (false, _) if packet.local => Answer::No,
                _ => Answer::Unknown,
            },
            Self::State(new) => (*new).into(),
            Self::Family { v6 } => (*v6 == packet.v6).into(),
            Self::UnknownOf(protocol) if *protocol != packet.protocol => Answer::No,
            Self::OutInterface(_) | Self::Destination(_) | Self::UnknownOf(_) | Self::Unknown => Answer::Unknown,
            Self::Not(test) => !test.of(packet),
        }
    }
}

/// What a rule does with the packets that it is about.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Then {
    Accept,
    Refuse,
    Jump(String),
    Goto(String),
    Return,
    /// Such as to count them.
    Nothing,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Rule {
    pub tests: Vec<Test>,
    pub then: Then,
}

impl Rule {
    fn of(&self, packet: &Packet) -> Answer {
        let mut answer = Answer::Yes;
        for test in &self.tests {
            match test.of(packet) {
                Answer::Yes => {}
                Answer::No => return Answer::No,
                Answer::Unknown => answer = Answer::Unknown,
            }
        }
        answer
    }
}

/// What the kernel asks about each packet that arrives for the host, with all that it may jump to.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Table {
    /// As commands name it, such as `inet filter`.
    pub name: String,
    pub chains: BTreeMap<String, Vec<Rule>>,
    /// The chains that arriving packets come to, and whether what no rule decides is let in.
    pub entries: Vec<(String, bool)>,
    /// The same for forwarded packets.
    pub forward_entries: Vec<(String, bool)>,
    /// The addresses that it is about; `None`: of both kinds.
    pub v6: Option<bool>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Fate {
    In,
    Out,
    /// The chain has nothing to say.
    Open,
}

/// Deeper than the kernel lets chains call each other.
const DEPTH: usize = 17;

impl Table {
    /// Those by which its rules tell senders apart.
    pub fn networks(&self) -> impl Iterator<Item = IpNet> {
        self.chains.values().flatten().flat_map(|rule| &rule.tests).flat_map(Test::networks).copied()
    }

    /// The first chain that surely refuses the packet.
    pub fn refuses(&self, packet: &Packet) -> Option<&str> {
        if self.v6.is_some_and(|v6| v6 != packet.v6) {
            return None;
        }
        let refuses = |(chain, open): &&(String, bool)| match self.walk(chain, packet, 0) {
            Fate::In => false,
            Fate::Out => true,
            Fate::Open => !open,
        };
        let entries =
            if packet.pod.is_some_and(|pod| pod.is_forwarded()) { &self.forward_entries } else { &self.entries };
        entries.iter().find(refuses).map(|(chain, _)| chain.as_str())
    }

    /// Whether no rule decides about the packet, so that the chain's policy applies.
    pub fn leaves_to_policy(&self, chain: &str, packet: &Packet) -> bool {
        self.walk(chain, packet, 0) == Fate::Open
    }

    fn walk(&self, chain: &str, packet: &Packet, depth: usize) -> Fate {
        // It may have been left before: what is refused from here on is not refused for sure.
        let mut left = false;
        let end = |fate: Fate, left: bool| if fate == Fate::Out && left { Fate::Open } else { fate };
        for rule in self.chains.get(chain).into_iter().flatten() {
            let answer = rule.of(packet);
            if answer == Answer::No {
                continue;
            }
            let sure = answer == Answer::Yes;
            match &rule.then {
                Then::Accept => return Fate::In,
                Then::Refuse if sure => return end(Fate::Out, left),
                Then::Return if sure => return Fate::Open,
                Then::Return => left = true,
                Then::Jump(next) if next == KUBE_FORWARD => {}
                Then::Jump(next) | Then::Goto(next) if depth < DEPTH => match self.walk(next, packet, depth + 1) {
                    Fate::In => return Fate::In,
                    Fate::Out if sure => return end(Fate::Out, left),
                    Fate::Open if sure && matches!(rule.then, Then::Goto(_)) => return Fate::Open,
                    Fate::Out | Fate::Open => {}
                },
                Then::Refuse | Then::Nothing | Then::Jump(_) | Then::Goto(_) => {}
            }
        }
        Fate::Open
    }
}

//! Evaluates packet filter rules against a packet.
//!
//! A rule may depend on something unknown here, such as a rate limit or a dynamic set. If that decides the verdict, the
//! packet counts as accepted, to avoid false reports.

use std::collections::BTreeMap;

use ipnet::IpNet;

use super::packet::{Match, Packet, Side};

/// kube-proxy's chain. It accepts only established connections and those that it has marked for a Service.
const KUBE_FORWARD: &str = "KUBE-FORWARD";

/// One condition of a rule.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Condition {
    /// The source is in these networks, or outside them with `not`. Never matches the other address family.
    Source {
        nets: Vec<IpNet>,
        not: bool,
    },
    /// The destination port is in these ranges, or outside them with `not`. Never matches a packet without a port.
    Port {
        /// The protocol; `None` for any.
        protocol: Option<u8>,
        ranges: Vec<(u16, u16)>,
        not: bool,
    },
    /// Numbers of IP protocols.
    Protocol(Vec<u8>),
    /// Names of incoming interfaces. Only a match on the loopback interface can be evaluated.
    Interface(Vec<String>),
    /// Names of outgoing interfaces. Evaluated only for pod traffic.
    OutInterface(Vec<String>),
    /// IPv4 destinations. Evaluated only for pod traffic.
    Destination(Vec<IpNet>),
    /// A connection state condition, stored as whether it matches the first packet of a connection.
    State(bool),
    Family {
        v6: bool,
    },
    /// An unknown condition that can only match this protocol.
    UnknownForProtocol(u8),
    /// Any other condition.
    Unknown,
    Not(Box<Condition>),
}

impl Condition {
    fn networks(&self) -> &[IpNet] {
        match self {
            Self::Source { nets, .. } => nets,
            Self::Not(test) => test.networks(),
            _ => &[],
        }
    }

    fn evaluate(&self, packet: &Packet) -> Match {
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
            Self::Source { nets, .. } if nets.iter().any(|net| net.addr().is_ipv6() != packet.v6) => Match::No,
            Self::Source { nets, not } => match packet.source {
                Some(source) => (nets.iter().any(|net| net.contains(&source)) != *not).into(),
                None if nets.iter().any(|net| net.prefix_len() == 0) => (!not).into(),
                None => Match::Unknown,
            },
            Self::Port { protocol: Some(protocol), .. } if *protocol != packet.protocol => Match::No,
            Self::Port { ranges, not, .. } => {
                let in_ranges = |port| ranges.iter().any(|(from, to)| (*from..=*to).contains(&port));
                packet.port.is_some_and(|port| in_ranges(port) != *not).into()
            }
            Self::Protocol(numbers) => numbers.contains(&packet.protocol).into(),
            Self::Interface(names) => match (names.iter().any(|n| n == "lo"), names.len()) {
                (true, 1) => packet.local.into(),
                (true, _) if packet.local => Match::Yes,
                (false, _) if packet.local => Match::No,
                _ => Match::Unknown,
            },
            Self::State(new) => (*new).into(),
            Self::Family { v6 } => (*v6 == packet.v6).into(),
            Self::UnknownForProtocol(protocol) if *protocol != packet.protocol => Match::No,
            Self::OutInterface(_) | Self::Destination(_) | Self::UnknownForProtocol(_) | Self::Unknown => {
                Match::Unknown
            }
            Self::Not(test) => !test.evaluate(packet),
        }
    }
}

/// The action of a rule on matching packets.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Action {
    Accept,
    Refuse,
    Jump(String),
    Goto(String),
    Return,
    /// No verdict, as with a counter.
    Nothing,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Rule {
    pub conditions: Vec<Condition>,
    pub action: Action,
}

impl Rule {
    fn evaluate(&self, packet: &Packet) -> Match {
        let mut answer = Match::Yes;
        for test in &self.conditions {
            match test.evaluate(packet) {
                Match::Yes => {}
                Match::No => return Match::No,
                Match::Unknown => answer = Match::Unknown,
            }
        }
        answer
    }
}

/// A filter table: its base chains and all chains that they can jump to.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Table {
    /// In the syntax of `nft`, such as `inet filter`.
    pub name: String,
    pub chains: BTreeMap<String, Vec<Rule>>,
    /// The base chains for incoming packets, each with whether its policy is accept.
    pub input_chains: Vec<(String, bool)>,
    /// The same for forwarded packets.
    pub forward_chains: Vec<(String, bool)>,
    /// The address family that the table applies to; `None` for both.
    pub v6: Option<bool>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Verdict {
    Accepted,
    Refused,
    /// The chain ended without a verdict.
    Undecided,
}

/// Exceeds the kernel's limit for nested jumps.
const MAX_DEPTH: usize = 17;

impl Table {
    /// The source networks that the rules match on.
    pub fn networks(&self) -> impl Iterator<Item = IpNet> {
        self.chains.values().flatten().flat_map(|rule| &rule.conditions).flat_map(Condition::networks).copied()
    }

    /// The first base chain that definitely blocks the packet.
    pub fn blocking_chain(&self, packet: &Packet) -> Option<&str> {
        if self.v6.is_some_and(|v6| v6 != packet.v6) {
            return None;
        }
        let refuses = |(chain, accepts_by_default): &&(String, bool)| match self.walk(chain, packet, 0) {
            Verdict::Accepted => false,
            Verdict::Refused => true,
            Verdict::Undecided => !accepts_by_default,
        };
        let entries =
            if packet.pod.is_some_and(|pod| pod.is_forwarded()) { &self.forward_chains } else { &self.input_chains };
        entries.iter().find(refuses).map(|(chain, _)| chain.as_str())
    }

    /// Whether no rule gives the packet a verdict, so that the chain's policy applies.
    pub fn falls_through_to_policy(&self, chain: &str, packet: &Packet) -> bool {
        self.walk(chain, packet, 0) == Verdict::Undecided
    }

    fn walk(&self, chain: &str, packet: &Packet, depth: usize) -> Verdict {
        // Set if an earlier `return` may have matched, which makes any later drop uncertain.
        let mut may_have_returned = false;
        let end = |verdict: Verdict, may_have_returned: bool| {
            if verdict == Verdict::Refused && may_have_returned { Verdict::Undecided } else { verdict }
        };
        for rule in self.chains.get(chain).into_iter().flatten() {
            let matched = rule.evaluate(packet);
            if matched == Match::No {
                continue;
            }
            let is_certain = matched == Match::Yes;
            match &rule.action {
                Action::Accept => return Verdict::Accepted,
                Action::Refuse if is_certain => return end(Verdict::Refused, may_have_returned),
                Action::Return if is_certain => return Verdict::Undecided,
                Action::Return => may_have_returned = true,
                Action::Jump(next) if next == KUBE_FORWARD => {}
                Action::Jump(next) | Action::Goto(next) if depth < MAX_DEPTH => {
                    match self.walk(next, packet, depth + 1) {
                        Verdict::Accepted => return Verdict::Accepted,
                        Verdict::Refused if is_certain => return end(Verdict::Refused, may_have_returned),
                        Verdict::Undecided if is_certain && matches!(rule.action, Action::Goto(_)) => {
                            return Verdict::Undecided;
                        }
                        Verdict::Refused | Verdict::Undecided => {}
                    }
                }
                Action::Refuse | Action::Nothing | Action::Jump(_) | Action::Goto(_) => {}
            }
        }
        Verdict::Undecided
    }
}

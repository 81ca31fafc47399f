//! The network links of a host with service networks, and the state that its agent reports for them.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

use serde::{Deserialize, Serialize};

use crate::note::Note;

/// The agent's route that returns a [`LinkState`] for each link.
pub const ROUTE: &str = "/links";

/// A link that the agent monitors.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct MonitoredLink {
    /// The name of the service network; `None` for the link that carries cluster traffic.
    pub network: Option<String>,
    /// The host's own address on it.
    pub address: IpAddr,
    /// The virtual IPs that the host must not hold while the link is down.
    pub virtual_ips: BTreeSet<IpAddr>,
    /// The hosts that are probed over it, with their addresses on it.
    pub peers: BTreeMap<String, IpAddr>,
    /// The addresses that may query the agent at a service address.
    pub allowed: BTreeSet<IpAddr>,
}

/// Why a link counts as down.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum LinkFailure {
    /// The interface has no carrier, or no interface has the address.
    NoCarrier,
    /// The interface has a carrier, but passes no traffic.
    NoTraffic,
}

impl LinkFailure {
    pub fn note(self, address: IpAddr) -> Note {
        let code = match self {
            Self::NoCarrier => "link-no-carrier",
            Self::NoTraffic => "link-no-traffic",
        };
        Note::new(code).with("address", address)
    }
}

/// The state of one link, as the host's agent sees it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct LinkState {
    /// See [`MonitoredLink::network`].
    pub network: Option<String>,
    pub address: IpAddr,
    pub carrier: bool,
    /// The peers that answered over it in the last round.
    pub reaches: BTreeSet<String>,
    pub failure: Option<LinkFailure>,
    /// This link is down, and another host's link to the same network is not.
    pub isolated: bool,
    /// A running peer is unreachable over it, and no third host shows which of the two has the fault.
    pub unconfirmed: bool,
}

impl LinkState {
    /// The state derived from the carrier alone, without probing peers.
    pub fn from_carrier(network: Option<String>, address: IpAddr, carrier: bool) -> Self {
        let failure = (!carrier).then_some(LinkFailure::NoCarrier);
        Self { network, address, carrier, reaches: BTreeSet::new(), failure, isolated: !carrier, unconfirmed: false }
    }
}

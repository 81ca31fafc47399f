//! Whether a host is reachable: the agents' probes of each other, and the reports that they exchange.

use std::collections::{BTreeMap, BTreeSet};
use std::net::{IpAddr, SocketAddr};

use serde::{Deserialize, Serialize};

use crate::maintenance::Maintenance;
use crate::note::Note;

/// With an election's name appended, names the health check that reports whether this host should keep a virtual IP
/// that another host also claims.
pub const INCUMBENT_PREFIX: &str = "incumbent-";
/// Reading key of a failed endpoint probe: the TCP connection was established, so no firewall blocks the port.
pub const CONNECTED: &str = "connected";

/// A group of hosts of which one at a time is selected as the active one. Each can be probed at its own address,
/// whether it is active or not.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ElectionGroup {
    /// Unique in its cluster.
    pub name: String,
    /// The agent's health check that shows whether a host could serve.
    pub verdict: String,
    /// The active host's virtual IP, if keepalived moves it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub address: Option<IpAddr>,
    /// No health check shows whether a candidate could serve, so a port without a listener counts against it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub by_ports: bool,
    pub candidates: Vec<Candidate>,
}

/// A host of an [`ElectionGroup`], and the addresses at which others must reach it. Every candidate lists the same services in
/// the same order.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Candidate {
    pub host: String,
    pub doors: Vec<SocketAddr>,
}

/// One agent's report at `/reach`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReachReport {
    pub host: String,
    /// The addresses that it probed, and whether each was reachable and had a listener.
    #[serde(default)]
    pub tried: BTreeMap<SocketAddr, bool>,
    /// The elections for which it could serve, disregarding the other agents' reports.
    #[serde(default)]
    pub fit: BTreeSet<String>,
    /// The elections that it yields, each with a host that is reachable where this one is not.
    #[serde(default)]
    pub yields: BTreeMap<String, String>,
    /// The hosts that it knows to be in maintenance.
    #[serde(default)]
    pub maintenance: Maintenance,
    /// This host's partial failures, by the election that they affect.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub handicaps: BTreeMap<String, Degradation>,
    /// The elections in which it is the active host.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub leads: BTreeSet<String>,
    /// Published ports on an address that it holds, which no other host can reach.
    #[serde(default)]
    pub shut: BTreeSet<String>,
    /// The generation of the cluster file that is fully applied on this host; 0 if unknown.
    #[serde(default)]
    pub generation: u64,
    /// The virtual IPs of that file, with the hosts that may hold each.
    #[serde(default)]
    pub addresses: BTreeMap<IpAddr, BTreeSet<String>>,
    /// The elections whose address a newer cluster file no longer assigns to this host, each with that file's
    /// generation.
    #[serde(default)]
    pub outdated: BTreeMap<String, u64>,
}

/// A partial failure because of which a host yields to any healthy candidate.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum Degradation {
    ImpairedNetwork,
    /// This unit is suspended repeatedly.
    Stalling(String),
}

/// The note of a host that yields an election to `other`: it is in maintenance, is degraded, or is unreachable.
pub fn yield_note(election: &str, other: &str, maintenance: bool, degradation: Option<&Degradation>) -> Note {
    let note = match (maintenance, degradation) {
        (true, _) => Note::new("maintenance-yields"),
        (false, Some(Degradation::ImpairedNetwork)) => Note::new("network-yields"),
        (false, Some(Degradation::Stalling(unit))) => Note::new("stalling-yields").with("unit", unit),
        (false, None) => Note::new("reach-yields"),
    };
    note.with("choice", election).with("host", other)
}

/// The note of a host that stays out of an election because the address is no longer assigned to it.
pub fn outdated_note(election: &str, generation: u64) -> Note {
    Note::new("reach-outdated").with("choice", election).with("generation", generation)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_report_round_trips_and_tolerates_missing_and_unknown_fields() {
        let tried = [("10.0.0.1:80", true), ("[fd00::1]:3306", false)].map(|(a, ok)| (a.parse().unwrap(), ok));
        let report =
            ReachReport { host: "a".into(), tried: tried.into(), fit: ["x".into()].into(), ..ReachReport::default() };
        let text = serde_json::to_string(&report).unwrap();
        assert!(text.contains(r#""10.0.0.1:80":true"#), "{text}");
        assert_eq!(serde_json::from_str::<ReachReport>(&text).unwrap(), report);
        // A report from an agent with fewer or additional fields.
        assert!(serde_json::from_str::<ReachReport>(r#"{"host":"a","news":1}"#).unwrap().tried.is_empty());
    }
}
